package dev.kelvin.backup.writer;

import com.google.common.collect.Comparators;
import dev.kelvin.backup.Condition;
import dev.kelvin.backup.Reason;
import dev.kelvin.backup.repository.Bundler;
import dev.kelvin.backup.repository.Extent;
import dev.kelvin.backup.repository.Repository;
import dev.kelvin.backup.repository.Retention;
import dev.kelvin.backup.repository.Timeline;
import dev.kelvin.backup.restore.Verification;
import dev.kelvin.cli.Bytes;
import java.io.IOException;
import java.time.Duration;
import java.time.Instant;
import java.time.temporal.ChronoUnit;
import java.util.List;
import org.jspecify.annotations.NullMarked;

/**
 * The scheduled work of a writer. One thread does it, so the work directory needs room for one job.
 */
@NullMarked
final class Upkeep {
  private static final Duration TIDY_INTERVAL = Duration.ofMinutes(10);
  private static final Duration FAILED_TEST_INTERVAL = Duration.ofHours(1);

  private final Repository repository;
  private final WriterState state;
  private final Policy policy;
  private Instant nextTidying = Instant.MIN;
  private Instant nextTest = Instant.MIN;

  /** By this machine's clock. That of the cluster dates the snapshots, and can be behind. */
  private Instant lastSnapshot = Instant.EPOCH;

  private boolean chainDamaged;
  private boolean testFailed;

  Upkeep(Repository repository, WriterState state, Policy policy) {
    this.repository = repository;
    this.state = state;
    this.policy = policy;
  }

  static Extent saveSnapshot(
      Cluster cluster, Repository repository, Catalog catalog, WriterState state)
      throws IOException {
    var snapshot = cluster.saveSnapshot(repository, _ -> {});
    catalog.add(snapshot);
    state.log(
        "saved a snapshot at "
            + snapshot.extent().end()
            + ", "
            + Bytes.size(snapshot.bytes())
            + (snapshot.encrypted() ? ", encrypted" : ", not encrypted"));
    return snapshot.extent();
  }

  void snapshotIfDue(Cluster cluster, Catalog catalog) throws IOException {
    // The listing shows whether another writer has taken it, and whether the target is there.
    if (isSnapshotDue(catalog.timeline()) && isSnapshotDue(catalog.refresh())) {
      cluster.requireNotBehind(catalog.timeline());
      saveSnapshot(cluster, repository, catalog, state);
      lastSnapshot = Instant.now();
      chainDamaged = false;
      nextTidying = Instant.MIN;
    }
  }

  /** A new snapshot also mends a chain of which objects are damaged or were deleted. */
  private boolean isSnapshotDue(Timeline timeline) {
    var windows = timeline.windows();
    if (chainDamaged
        || windows.isEmpty()
        || !windows.getLast().extent().touches(timeline.extent().through())) {
      return true;
    }
    var newest = timeline.snapshots().getLast();
    var last = Comparators.max(lastSnapshot, newest.extent().end().time());
    return newest.encrypted() != repository.codec().encrypts()
        || policy.snapshots().next(last).isBefore(Instant.now());
  }

  void tidyIfDue(Catalog catalog) throws IOException {
    var now = Instant.now();
    if (now.isBefore(nextTidying)) {
      return;
    }
    boolean untested = policy.tests().isPresent() && nextTest.equals(Instant.MIN);
    // The old chain may be the last that can be read.
    if (!untested && !testFailed) {
      var pruned = new Retention(repository, policy.retention()).prune(catalog.refresh(), now);
      if (!pruned.isEmpty()) {
        state.log("deleted " + pruned.size() + " expired objects");
      }
    }
    Bundler.merge(repository, catalog.refresh(), now, state::log);
    catalog.refresh();
    nextTidying = now.plus(TIDY_INTERVAL);
  }

  void testIfDue(Catalog catalog) throws IOException {
    if (policy.tests().isEmpty() || Instant.now().isBefore(nextTest)) {
      return;
    }
    var timeline = catalog.refresh();
    if (timeline.snapshots().isEmpty()) {
      return;
    }
    var verification = verify(timeline);
    var now = Instant.now().truncatedTo(ChronoUnit.MILLIS);
    var end = timeline.extent().end();
    boolean ok = verification.faults().isEmpty();
    // If a new snapshot does not help, further ones would only fill the target.
    chainDamaged |= !ok && !testFailed;
    testFailed = !ok;
    var success =
        verification.restored()
            ? "the test restored " + end
            : "the checksums are right up to " + end + "; a test restore needs --identity";
    state.tested(
        new WriterStatus.TestResult(
            now,
            ok,
            verification.restored(),
            end.revision(),
            ok ? success : "the test restore failed: " + verification.faults().getFirst()));
    var scheduled = policy.tests().get().next(now);
    nextTest = ok ? scheduled : Comparators.min(scheduled, now.plus(FAILED_TEST_INTERVAL));
  }

  private Verification verify(Timeline timeline) throws IOException {
    try {
      var window = timeline.windows().getLast().extent();
      var snapshots =
          timeline.snapshots().stream()
              .filter(snapshot -> window.touches(snapshot.extent().after()))
              .toList();
      var newest = Verification.from(repository, timeline, snapshots.getLast());
      if (testFailed || snapshots.size() < 2 || !newest.faults().isEmpty()) {
        return newest;
      }
      // Few changes follow a snapshot that was just taken.
      return Verification.from(repository, timeline, snapshots.get(snapshots.size() - 2));
    } catch (IOException | RuntimeException e) {
      var failure = Condition.of(e);
      if (failure.reason() == Reason.TARGET_UNREACHABLE) {
        throw e;
      }
      return new Verification(List.of(failure.message()), false);
    }
  }
}
