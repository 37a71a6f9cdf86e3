package dev.kelvin.backup.restore;

import static dev.kelvin.store.model.JournalPositions.isBefore;

import com.google.protobuf.ByteString;
import dev.kelvin.backup.AtomicFile;
import dev.kelvin.backup.BackupException;
import dev.kelvin.backup.ProgressStream;
import dev.kelvin.backup.Reason;
import dev.kelvin.backup.WorkDirectory;
import dev.kelvin.backup.repository.BackupObject;
import dev.kelvin.backup.repository.DigestObject;
import dev.kelvin.backup.repository.Lineages;
import dev.kelvin.backup.repository.Marks;
import dev.kelvin.backup.repository.Point;
import dev.kelvin.backup.repository.Repository;
import dev.kelvin.backup.repository.Timeline;
import dev.kelvin.error.FileErrors;
import dev.kelvin.proto.history.ChangesResponse;
import dev.kelvin.proto.history.HistoryStatus;
import dev.kelvin.proto.history.JournalPosition;
import dev.kelvin.proto.history.Lineage;
import dev.kelvin.proto.history.Mark;
import dev.kelvin.proto.history.Provenance;
import dev.kelvin.store.SnapshotReplay;
import dev.kelvin.store.snapshot.BadSnapshotFileException;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Instant;
import java.util.Optional;
import java.util.function.Consumer;
import java.util.function.Predicate;
import org.jspecify.annotations.NullMarked;
import org.jspecify.annotations.Nullable;

/** A past state of a cluster, in a temporary store. {@link Restore} makes it. */
@NullMarked
public final class RestoredStore implements AutoCloseable {
  private final Repository repository;
  private final Timeline timeline;
  private final BackupObject snapshot;
  private final WorkDirectory.Temporary directory;
  private final SnapshotReplay replay;
  private final Consumer<String> progress;
  private Goal goal;

  /** The first mark that includes the goal, or else the last one so far. */
  private Mark mark;

  /** What the live cluster had at a position that is still to come. */
  private @Nullable HistoryStatus witness;

  /** The digest of this store where it was equal to the live cluster. */
  private @Nullable HistoryStatus compared;

  private RestoredStore(
      Repository repository,
      Timeline timeline,
      BackupObject snapshot,
      WorkDirectory.Temporary directory,
      SnapshotReplay replay,
      Consumer<String> progress) {
    this.progress = progress;
    this.repository = repository;
    this.timeline = timeline;
    this.snapshot = snapshot;
    this.directory = directory;
    this.replay = replay;
    goal = Goal.at(snapshot.extent().through());
    mark = timeline.markOf(snapshot);
  }

  static RestoredStore open(
      Repository repository, Timeline timeline, BackupObject snapshot, Consumer<String> progress)
      throws IOException {
    try (var file = repository.work().file()) {
      return open(repository, timeline, snapshot, file.path(), progress);
    }
  }

  /**
   * Unpacks a snapshot into a file, and checks it as a restore would. Returns its number of leases.
   *
   * @throws BackupException if it cannot be used
   */
  public static int unpack(
      Repository repository, Timeline timeline, BackupObject snapshot, Path file)
      throws IOException {
    try (var store = open(repository, timeline, snapshot, file, _ -> {})) {
      store.advance(new Chain(repository, timeline), store.goal, _ -> {});
      return store.replay.reader().leaseCount();
    } catch (BadSnapshotFileException | MismatchException e) {
      throw snapshot.damaged("cannot be used: " + e.getMessage());
    }
  }

  private static RestoredStore open(
      Repository repository,
      Timeline timeline,
      BackupObject snapshot,
      Path file,
      Consumer<String> progress)
      throws IOException {
    var directory = repository.work().directory();
    RestoredStore store;
    try {
      try (var out = Files.newOutputStream(file)) {
        repository.read(
            snapshot,
            new ProgressStream(out, size -> progress.accept("Unpacking the snapshot: " + size)));
      }
      progress.accept("Opening the snapshot");
      var replay = SnapshotReplay.open(file, directory.path());
      store = new RestoredStore(repository, timeline, snapshot, directory, replay, progress);
    } catch (IOException | RuntimeException e) {
      directory.close();
      throw e;
    }

    var cluster = Timeline.idOf(store.replay.clusterId());
    var position = store.replay.position();
    if (!cluster.equals(timeline.id()) || !position.equals(snapshot.extent().through())) {
      store.close();
      throw snapshot.damaged(
          "is not what its name says, but revision %d of the cluster %s"
              .formatted(position.getRevision(), cluster));
    }
    return store;
  }

  /** That of the snapshot. No page may have been applied. */
  Lineage lineage() {
    var lineage = Lineage.newBuilder().setMarkTimeMillis(replay.snapshotMark().getTimeMillis());
    var store = replay.reader();
    store.changes(
        store.revision(),
        0,
        (change, _) -> {
          lineage.setEventChecksum(Lineages.checksum(change.kv()));
          return true;
        });
    return lineage.build();
  }

  /** Applies changes, and compares the store with the last digest of the cluster on the way. */
  void advance(Chain chain, Goal end, Consumer<String> faults) throws IOException {
    goal = end;
    witness = lastWitness(faults);
    var lineage = lineage();
    if (witness != null && witness.getNow().getPosition().equals(replay.position())) {
      compare(witness, lineage);
    }
    boolean there = !isBefore(replay.position(), goal.limit());
    chain.read(replay.position(), lineage, page -> !there && apply(page));
  }

  private boolean apply(ChangesResponse page) {
    var live = witness;
    if (live != null && !isBefore(page.getThrough(), live.getNow().getPosition())) {
      var position = live.getNow().getPosition();
      replay.apply(page, position);
      compare(live, Lineages.advance(page.getLineage(), page, position));
    }
    if (isBefore(page.getAfter(), goal.limit())) {
      replay.apply(page, goal.limit());
    }
    for (var next : Marks.of(page)) {
      if (!isDated()) {
        mark = Marks.later(mark, next);
      }
    }
    progress.accept(
        "Replaying: revision "
            + replay.reached().getRevision()
            + " of "
            + goal.limit().getRevision());
    return isBefore(page.getThrough(), goal.limit()) || !isDated();
  }

  /**
   * Applies the changes of a prefix, as {@link SnapshotReplay#keepHistoryOf} describes it.
   *
   * @return whether it has reached the end, or a point that is far enough
   */
  boolean followHistory(
      Chain chain, ByteString prefix, JournalPosition end, Predicate<Point> farEnough)
      throws IOException {
    replay.keepHistoryOf(prefix);
    chain.read(
        replay.position(),
        lineage(),
        page -> {
          replay.apply(page, end);
          Marks.of(page).forEach(next -> mark = Marks.later(mark, next));
          progress.accept(
              "Reading: revision " + replay.reached().getRevision() + " of " + end.getRevision());
          return !farEnough.test(point());
        });
    return !isBefore(replay.position(), end) || farEnough.test(point());
  }

  private boolean isDated() {
    return !isBefore(mark.getPosition(), goal.least());
  }

  private @Nullable HistoryStatus lastWitness(Consumer<String> faults) throws IOException {
    for (var digest : timeline.digests().reversed()) {
      if (isOnTheWay(digest)) {
        try {
          var status = repository.readDigest(digest);
          if (status.hasDigest() && status.getClusterId() == replay.clusterId()) {
            return status;
          }
        } catch (BackupException e) {
          e.rethrowUnless(Reason.DAMAGED, Reason.WRONG_IDENTITY);
          if (e.reason() == Reason.DAMAGED) {
            faults.accept(String.valueOf(e.getMessage()));
          }
        }
      }
    }
    return null;
  }

  /** In cluster format 1, snapshots at one position can have different leases and users. */
  private boolean isOnTheWay(DigestObject digest) {
    var position = digest.mark().getPosition();
    return position.equals(replay.position())
        ? digest.isOf(snapshot) || digest.occasion() == DigestObject.Occasion.TEST
        : isBefore(replay.position(), position) && !isBefore(goal.limit(), position);
  }

  /** A digest of another history says nothing about this one. */
  private void compare(HistoryStatus live, Lineage here) {
    witness = null;
    var there = Lineage.newBuilder().setMarkTimeMillis(live.getLastMarkTimeMillis()).build();
    if (replay.reached().equals(live.getNow().getPosition()) && !Lineages.differ(here, there)) {
      progress.accept("Comparing all keys with the digest of the cluster");
      Comparison.require("the restore", replay.reader().digest(), "the cluster", live);
      compared = live;
    }
  }

  boolean isComplete() {
    return !isBefore(replay.reached(), goal.least());
  }

  public Point point() {
    return new Point(replay.reader().revision(), Instant.ofEpochMilli(mark.getTimeMillis()));
  }

  /** The revision at which keys, leases and users were found equal to those of the live cluster. */
  public Optional<Long> comparedRevision() {
    return Optional.ofNullable(compared).map(live -> live.getNow().getPosition().getRevision());
  }

  public SnapshotReplay replay() {
    return replay;
  }

  /**
   * Writes a snapshot file, and closes this store. The file gets its name when a cluster that is
   * founded from it has the state of this store.
   *
   * @param bumpedRevision and the provenance as for {@link SnapshotReplay#finish}
   */
  public void save(Path file, long bumpedRevision, Provenance provenance) throws IOException {
    progress.accept("Reading all keys for a digest");
    var state =
        compared != null && compared.getNow().getPosition().equals(replay.reached())
            ? compared
            : replay.reader().digest();
    var expected = state.toBuilder();
    var position = expected.getNowBuilder().getPositionBuilder();
    position.setRevision(Math.max(position.getRevision(), bumpedRevision));
    replay.finish(bumpedRevision, provenance);
    AtomicFile.write(
        file,
        out ->
            replay.save(
                new ProgressStream(out, size -> progress.accept("Writing the file: " + size))),
        part -> {
          progress.accept("Founding a store from the file, and comparing all keys");
          close();
          try (var founded = repository.work().directory()) {
            Comparison.require(
                "a cluster from the restored file",
                SnapshotReplay.found(part, founded.path()),
                "the backup",
                expected.build());
          } catch (BadSnapshotFileException | MismatchException e) {
            throw new BackupException(Reason.DAMAGED, FileErrors.reason(e));
          }
        });
  }

  @Override
  public void close() throws IOException {
    try (directory) {
      replay.close();
    }
  }
}
