package dev.kelvin.backup.standby;

import com.google.common.util.concurrent.Uninterruptibles;
import dev.kelvin.backup.Condition;
import dev.kelvin.backup.primary.RecordWatch;
import dev.kelvin.backup.primary.Site;
import dev.kelvin.backup.primary.Standing;
import dev.kelvin.backup.primary.Takeover;
import dev.kelvin.backup.repository.Repository;
import dev.kelvin.backup.storage.TimedTarget;
import dev.kelvin.client.Client;
import dev.kelvin.proto.standby.Promotion;
import java.time.Duration;
import java.util.Optional;
import java.util.function.Consumer;
import org.jspecify.annotations.NullMarked;

/** A failover. It takes all that the target has, as long as answers arrive. */
@NullMarked
public final class ForcedPromotion {
  /** Rounds in a row that fail, after which the rest of the target stays unchecked. */
  private static final int MAX_FAILURES = 3;

  private static final Duration PAUSE = Duration.ofMillis(100);

  private final Takeover takeover;
  private final Replicator replicator;

  public ForcedPromotion(
      Repository untimed, Client client, Duration silenceLimit, Consumer<String> log) {
    var repository =
        new Repository(
            new TimedTarget(untimed.target(), silenceLimit), untimed.codec(), untimed.work());
    var watch = RecordWatch.of(repository);
    takeover = new Takeover(watch, Site.of(client));
    replicator =
        new Replicator(
            repository, watch, client, () -> client, new Replicator.Scope(0, false), log);
  }

  /**
   * Gives a standby the last changes in the target. A cluster with changes of its own keeps those.
   *
   * @return why it may lack some of them
   */
  public Optional<Condition> catchUp() {
    var unreadable = takeover.checkDestination();
    var cluster = takeover.site().standing();
    if (cluster.isPrimary() || cluster.isFenced()) {
      return unreadable;
    }
    var position = cluster.position();
    for (int failures = unreadable.isPresent() ? MAX_FAILURES - 1 : 0; ; ) {
      var round = replicator.step();
      boolean stuck = round.standby().position().equals(position);
      position = round.standby().position();
      failures = stuck ? failures + (round.trouble().isPresent() ? 1 : 0) : 0;
      if (round.current() || round.standby().isPrimary() || failures == MAX_FAILURES) {
        return round.trouble().or(takeover::unseenPrimary);
      }
      Uninterruptibles.sleepUninterruptibly(PAUSE);
    }
  }

  public Takeover.Forced open(Standing standby, Promotion request) {
    return takeover.failOver(standby, request);
  }
}
