package dev.kelvin.client;

import com.google.protobuf.MessageLite;
import dev.kelvin.proto.migration.MigrationState;
import dev.kelvin.proto.migration.ReplayRequest;
import dev.kelvin.proto.standby.Demotion;
import dev.kelvin.proto.standby.Failover;
import dev.kelvin.proto.standby.InstallRequest;
import dev.kelvin.proto.standby.PrimaryRecord;
import dev.kelvin.proto.standby.Progress;
import dev.kelvin.proto.standby.Promotion;
import dev.kelvin.proto.standby.StandbyState;
import dev.kelvin.proto.standby.StandbyStatus;
import dev.kelvin.proto.standby.StandbyStatusRequest;
import org.jspecify.annotations.NullMarked;

/** The methods of Kelvin's service {@code kelvin.standby.v1.Standby}. */
@NullMarked
public final class StandbyMethods {
  private static final String SERVICE = "/kelvin.standby.v1.Standby/";

  public static final Method<StandbyStatusRequest, StandbyStatus> STATUS =
      new Method<>(SERVICE + "Status", StandbyStatus.parser(), true, true);
  public static final Method<Demotion, StandbyState> DEMOTE = change("Demote");
  public static final Method<Promotion, StandbyState> PROMOTE = change("Promote");
  public static final Method<Failover, StandbyState> FENCE = change("Fence");
  public static final Method<PrimaryRecord, StandbyState> BIND = change("Bind");
  public static final Method<InstallRequest, StandbyState> INSTALL = change("Install");
  public static final Method<Progress, StandbyState> REPORT = change("Report");

  /** A repetition changes nothing, but can be refused. */
  public static final Method<ReplayRequest, MigrationState> REPLAY =
      new Method<>(SERVICE + "Replay", MigrationState.parser(), true, true);

  private StandbyMethods() {}

  private static <Q extends MessageLite> Method<Q, StandbyState> change(String name) {
    return new Method<>(SERVICE + name, StandbyState.parser(), true, true);
  }
}
