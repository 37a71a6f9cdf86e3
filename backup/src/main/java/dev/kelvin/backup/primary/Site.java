package dev.kelvin.backup.primary;

import dev.kelvin.client.Client;
import dev.kelvin.client.StandbyMethods;
import dev.kelvin.proto.standby.Demotion;
import dev.kelvin.proto.standby.Failover;
import dev.kelvin.proto.standby.PrimaryRecord;
import dev.kelvin.proto.standby.Promotion;
import dev.kelvin.proto.standby.StandbyState;
import org.jspecify.annotations.NullMarked;

/** A cluster, as far as its role goes. A refusal causes a {@link ServerException}. */
@NullMarked
public interface Site {
  Standing standing();

  StandbyState demote(Demotion demotion);

  StandbyState promote(Promotion promotion);

  void fence(Failover failover);

  void bind(PrimaryRecord record);

  static Site of(Client client) {
    return new Site() {
      @Override
      public Standing standing() {
        return Standing.of(client);
      }

      @Override
      public StandbyState demote(Demotion demotion) {
        return client.call(StandbyMethods.DEMOTE, demotion);
      }

      @Override
      public StandbyState promote(Promotion promotion) {
        return client.call(StandbyMethods.PROMOTE, promotion);
      }

      @Override
      public void fence(Failover failover) {
        client.call(StandbyMethods.FENCE, failover);
      }

      @Override
      public void bind(PrimaryRecord record) {
        client.call(StandbyMethods.BIND, record);
      }
    };
  }
}
