package dev.kelvin.backup.standby;

import com.google.common.util.concurrent.Uninterruptibles;
import dev.kelvin.backup.BackupException;
import dev.kelvin.backup.Condition;
import dev.kelvin.backup.Reason;
import dev.kelvin.backup.primary.RecordWatch;
import dev.kelvin.backup.primary.Site;
import dev.kelvin.backup.primary.Standing;
import dev.kelvin.backup.primary.Takeover;
import dev.kelvin.backup.repository.Repository;
import dev.kelvin.client.Client;
import dev.kelvin.client.StandbyMethods;
import dev.kelvin.proto.standby.Demotion;
import dev.kelvin.proto.standby.Promotion;
import java.io.IOException;
import java.time.Duration;
import java.time.Instant;
import java.util.Optional;
import java.util.function.Consumer;
import org.jspecify.annotations.NullMarked;

/** The two halves of a planned switch, in which nothing is lost. */
@NullMarked
public final class Switchover {
  private static final Duration QUICK_POLL = Duration.ofMillis(200);
  private static final Duration SLOW_POLL = Duration.ofSeconds(1);

  /** A promotion that has waited so long polls slowly. */
  private static final Duration QUICK_PERIOD = Duration.ofMinutes(1);

  private Switchover() {}

  /** Returns when a backup has the last changes of the cluster. */
  public static Standing demote(Client client, Duration limit) {
    client.call(StandbyMethods.DEMOTE, Demotion.newBuilder().setIfBackedUp(true).build());
    var deadline = Instant.now().plus(limit);
    while (true) {
      var cluster = Standing.of(client);
      if (cluster.isFenced()) {
        throw Takeover.fenced();
      }
      if (cluster.isPrimary()) {
        throw new BackupException(Reason.FAILED, "this cluster was promoted again meanwhile");
      }
      if (!cluster.state().getHandedOver()) {
        throw new BackupException(
            Reason.CLUSTER_REFUSED,
            "this cluster is a standby; give the --endpoints of the primary");
      }
      if (cluster.status().getStored()) {
        return cluster;
      }
      if (Instant.now().isAfter(deadline)) {
        throw new BackupException(
            Reason.FAILED,
            "the cluster takes no more writes, but no backup has stored its last ones; see that kelvin backup run works, or open this cluster again with kelvin standby promote");
      }
      Uninterruptibles.sleepUninterruptibly(QUICK_POLL);
    }
  }

  /**
   * Promotes a standby once it has reached a demotion.
   *
   * @param limit how long to wait while the standby makes no progress
   */
  public static Standing promote(
      Repository repository, Client client, Promotion request, Duration limit, Consumer<String> log)
      throws IOException {
    var watch = RecordWatch.of(repository);
    var takeover = new Takeover(watch, Site.of(client));
    if (Standing.of(client).isFenced()) {
      // The record opens a recovered cluster, and no other.
      return takeover.switchOver(request);
    }
    var scope = new Replicator.Scope(0, false);
    var replicator = new Replicator(repository, watch, client, () -> client, scope, log);
    var begun = Instant.now();
    var deadline = begun.plus(limit);
    while (true) {
      var round = replicator.step();
      if (round.standby().isPrimary()) {
        return round.standby();
      }
      var obstacle = round.trouble();
      if (round.current() && round.standby().state().getHandedOver()) {
        try {
          return takeover.switchOver(request);
        } catch (BackupException e) {
          e.rethrowUnless(Reason.NOT_DEMOTED, Reason.NOT_HOME, Reason.TARGET_UNREACHABLE);
          obstacle = obstacle.or(() -> Optional.of(Condition.of(e)));
        }
      } else if (round.current()) {
        obstacle = obstacle.or(() -> Optional.of(Condition.of(Takeover.notDemoted())));
      } else if (obstacle.isEmpty()) {
        deadline = Instant.now().plus(limit);
      }
      if (obstacle.isPresent() && (round.standby().isFenced() || Instant.now().isAfter(deadline))) {
        throw new BackupException(obstacle.get().reason(), obstacle.get().message());
      }
      Uninterruptibles.sleepUninterruptibly(
          Instant.now().isAfter(begun.plus(QUICK_PERIOD)) ? SLOW_POLL : QUICK_POLL);
    }
  }
}
