package dev.kelvin.backup.writer;

import com.google.common.collect.Comparators;
import dev.kelvin.backup.BackupException;
import dev.kelvin.backup.Condition;
import dev.kelvin.backup.Reason;
import dev.kelvin.backup.repository.Bundler;
import dev.kelvin.backup.repository.DigestObject.Occasion;
import dev.kelvin.backup.repository.Marks;
import dev.kelvin.backup.repository.Repository;
import dev.kelvin.backup.repository.Retention;
import dev.kelvin.backup.repository.TargetSettings;
import dev.kelvin.backup.repository.Timeline;
import dev.kelvin.backup.restore.Verification;
import dev.kelvin.client.NoEndpointException;
import dev.kelvin.client.ServerException;
import dev.kelvin.text.Bytes;
import java.io.IOException;
import java.time.Duration;
import java.time.Instant;
import java.time.temporal.ChronoUnit;
import java.util.List;
import java.util.Optional;
import org.jspecify.annotations.NullMarked;

/**
 * The scheduled work of a writer. One thread does it, so the work directory needs room for one job.
 */
@NullMarked
final class Upkeep {
  private static final Duration TIDY_INTERVAL = Duration.ofMinutes(10);
  private static final Duration FAILED_TEST_INTERVAL = Duration.ofHours(1);

  /** How long a test waits for the upload of the changes that its digest includes. */
  private static final Duration UPLOAD_LIMIT = Duration.ofSeconds(30);

  private final Repository repository;
  private final WriterState state;
  private final Policy policy;
  private final TargetWatch watch;
  private final Rivals rivals = new Rivals();
  private Instant nextTidying = Instant.MIN;
  private Instant nextTest = Instant.MIN;

  /** That of this process. */
  private Instant lastSnapshot = Instant.EPOCH;

  private boolean chainDamaged;
  private boolean testFailed;

  Upkeep(Repository repository, WriterState state, Policy policy, TargetWatch watch) {
    this.repository = repository;
    this.state = state;
    this.policy = policy;
    this.watch = watch;
  }

  static SnapshotSaver.Saved saveSnapshot(
      Cluster cluster, Repository repository, Catalog catalog, WriterState state, Occasion occasion)
      throws IOException {
    state.warn(WriterState.Topic.CLOCK, Optional.empty());
    var saved =
        new SnapshotSaver(
                repository, cluster, text -> state.warn(WriterState.Topic.CLOCK, Optional.of(text)))
            .save(catalog.timeline(), occasion, _ -> {});
    var snapshot = saved.snapshot();
    catalog.add(saved.digest());
    catalog.add(snapshot);
    state.log(
        "saved a snapshot at "
            + snapshot.extent().end()
            + ", "
            + Bytes.size(snapshot.bytes())
            + (snapshot.encrypted() ? ", encrypted" : ", not encrypted"));
    return saved;
  }

  void snapshotIfDue(Cluster cluster, Catalog catalog) throws IOException {
    if (!state.hasBegun() || !isSnapshotDue(catalog.timeline())) {
      return;
    }
    // This comes first, so that the target gets no requests while the cluster is away.
    cluster.requireNotBehind(catalog.timeline());
    watch.followSettings();
    // The listing shows whether another writer has taken it, and whether the target is there.
    if (isSnapshotDue(catalog.refresh())) {
      saveSnapshot(
          cluster,
          repository,
          catalog,
          state,
          state.isContinuous() ? Occasion.LATER : Occasion.SINGLE);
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
    var recipients = repository.codec().recipients();
    if (lastSnapshot.equals(Instant.EPOCH)
        && !timeline.isFor(recipients, timeline.snapshots().getLast())) {
      return true;
    }
    var last =
        timeline.snapshots().stream()
            .filter(snapshot -> timeline.isFor(recipients, snapshot))
            .map(snapshot -> snapshot.extent().end().time())
            .filter(time -> !Marks.isFuture(time.toEpochMilli()))
            .reduce(lastSnapshot, Comparators::max);
    return policy.snapshots().next(last).isBefore(Instant.now());
  }

  void tidyIfDue(Catalog catalog) throws IOException {
    var now = Instant.now();
    if (now.isBefore(nextTidying)) {
      return;
    }
    var settings = watch.followSettings();
    var all = catalog.refreshAmongAll();
    state.survey(repository, all, catalog);
    state.rival(rivals.look(repository, all, catalog.timeline(), now));
    boolean untested = policy.tests().isPresent() && nextTest.equals(Instant.MIN);
    var period = settings.retention();
    if (period.isEmpty()) {
      state.logOnce("no retention is set, so all backups stay; --retention sets one");
    } else if (!untested && !testFailed) {
      // Until a test has passed, the old chain may be the last that can be read.
      var retention = new Retention(repository, period.get(), settings.recipientsOrNone());
      var pruned = retention.prune(catalog.timeline(), now);
      if (!pruned.isEmpty()) {
        state.log("deleted " + pruned.size() + " expired objects");
        catalog.refresh();
      }
    }
    if (Bundler.merge(repository, catalog.timeline(), now, state::log)) {
      catalog.refresh();
    }
    state.warn(WriterState.Topic.DELETIONS, repository.target().deletionWarning());
    nextTidying = now.plus(rivals.areSuspected() ? Rivals.SILENCE : TIDY_INTERVAL);
  }

  void testIfDue(Cluster cluster, Catalog catalog) throws IOException {
    if (policy.tests().isEmpty() || Instant.now().isBefore(nextTest)) {
      return;
    }
    if (state.isContinuous()) {
      saveDigest(cluster, catalog);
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
            ? "the test restored " + end + "; " + verification.comparison()
            : "the checksums are right up to " + end + "; a test restore needs --identity";
    state.tested(
        new WriterStatus.TestResult(
            now,
            ok,
            verification.restored(),
            end.revision(),
            verification.comparedRevision().orElse(null),
            ok ? success : "the test restore failed: " + verification.faults().getFirst()));
    var scheduled = policy.tests().get().next(now);
    nextTest = ok ? scheduled : Comparators.min(scheduled, now.plus(FAILED_TEST_INTERVAL));
  }

  /** Has the live cluster say what the test must find. Without that, an earlier digest counts. */
  private void saveDigest(Cluster cluster, Catalog catalog) {
    try {
      var now = cluster.status().getNow().getPosition();
      if (catalog.timeline().digests().stream()
          .anyMatch(any -> any.mark().getPosition().equals(now))) {
        return;
      }
      var live = cluster.digest();
      if (live.isPresent()
          && catalog.awaitChanges(live.get().getNow().getPosition(), UPLOAD_LIMIT)) {
        catalog.add(repository.writeDigest(live.get(), Occasion.TEST, ""));
      }
    } catch (IOException | BackupException | NoEndpointException | ServerException e) {
      state.log("the test gets no new digest: " + Condition.of(e).message());
    }
  }

  private Verification verify(Timeline timeline) throws IOException {
    try {
      var all = timeline.snapshots(timeline.windows().getLast());
      // A snapshot for another key says nothing about the writer's own.
      var recipients = policy.settings().or(TargetSettings.read(repository)).recipientsOrNone();
      var own = all.stream().filter(snapshot -> timeline.isFor(recipients, snapshot)).toList();
      var snapshots = own.isEmpty() ? all : own;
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
      return new Verification(List.of(failure.message()), false, Optional.empty());
    }
  }
}
