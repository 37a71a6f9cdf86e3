package dev.kelvin.backup.writer;

import dev.kelvin.backup.BackupException;
import dev.kelvin.backup.Condition;
import dev.kelvin.backup.Reason;
import dev.kelvin.backup.primary.RecordWatch;
import dev.kelvin.backup.primary.Standing;
import dev.kelvin.backup.repository.Repository;
import java.io.IOException;
import java.time.Duration;
import java.util.Optional;
import org.jspecify.annotations.NullMarked;

/**
 * Looks at the record of primaries in time, and no more often: a bucket bills that. Thread-safe.
 */
@NullMarked
final class RoleWatch {
  static final Duration INTERVAL = Duration.ofSeconds(5);

  /** For an idle primary whose target has never had a standby. */
  private static final Duration IDLE_INTERVAL = Duration.ofMinutes(1);

  private final RecordWatch watch;
  private final WriterState state;
  private volatile Optional<Look> last = Optional.empty();
  private volatile boolean inTouch = true;

  private record Look(Standing cluster, RecordWatch.Duty duty, long nanos) {
    boolean holdsFor(Standing now) {
      boolean idle = now.isPrimary() && !now.hasHome() && now.position().equals(cluster.position());
      return now.hasRoleOf(cluster)
          && System.nanoTime() - nanos < (idle ? IDLE_INTERVAL : INTERVAL).toNanos();
    }
  }

  RoleWatch(Repository repository, WriterState state) {
    watch = RecordWatch.of(repository);
    this.state = state;
  }

  /** False from a failed call to the cluster until the next look, whatever that finds. */
  boolean isInTouch() {
    return inTouch;
  }

  RecordWatch.Duty duty(Cluster cluster) throws IOException {
    boolean answered = false;
    try {
      var now = cluster.standing();
      answered = true;
      if (!now.hasOwnChanges()) {
        return RecordWatch.Duty.REST;
      }
      var known = last.filter(look -> look.holdsFor(now));
      return known.isPresent() ? known.get().duty() : look(cluster, now);
    } finally {
      inTouch = answered;
    }
  }

  /** The backup goes on beside a damaged record. */
  private RecordWatch.Duty look(Cluster cluster, Standing before) throws IOException {
    long nanos = System.nanoTime();
    var look = new Look(before, RecordWatch.Duty.STORE, nanos);
    Optional<String> warning;
    try {
      var verdict = watch.look(cluster.site());
      look = new Look(verdict.cluster(), verdict.duty(), nanos);
      warning = verdict.warning().map(Condition::message);
    } catch (BackupException e) {
      e.rethrowUnless(Reason.DAMAGED);
      warning = Optional.ofNullable(e.getMessage());
    }
    if (before.isPrimary() && !look.cluster().isPrimary()) {
      state.log(
          look.cluster().isFenced()
              ? "fenced the cluster, because another one is the primary"
              : "the cluster takes no more writes, because it is not the primary of this destination");
    }
    state.warn(WriterState.Topic.RECORD, warning);
    last = Optional.of(look);
    return look.duty();
  }
}
