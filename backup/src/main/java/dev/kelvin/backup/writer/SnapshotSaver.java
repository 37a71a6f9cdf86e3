package dev.kelvin.backup.writer;

import com.google.common.util.concurrent.Uninterruptibles;
import dev.kelvin.backup.ProgressStream;
import dev.kelvin.backup.repository.BackupObject;
import dev.kelvin.backup.repository.BackupObject.Kind;
import dev.kelvin.backup.repository.Descent;
import dev.kelvin.backup.repository.DigestObject;
import dev.kelvin.backup.repository.Extent;
import dev.kelvin.backup.repository.Marks;
import dev.kelvin.backup.repository.Repository;
import dev.kelvin.backup.repository.Timeline;
import dev.kelvin.format.Feature;
import dev.kelvin.proto.history.HistoryStatus;
import dev.kelvin.proto.history.Mark;
import dev.kelvin.text.Bytes;
import java.io.IOException;
import java.nio.file.Files;
import java.time.Duration;
import java.time.Instant;
import java.util.function.Consumer;
import java.util.function.Predicate;
import org.jspecify.annotations.NullMarked;

/**
 * Uploads a snapshot with its digest, and the descent of a new timeline.
 *
 * @param warnings gets what is wrong with the clocks
 */
@NullMarked
public record SnapshotSaver(Repository repository, Cluster cluster, Consumer<String> warnings) {
  private static final Duration MARK_LIMIT = Duration.ofSeconds(3);
  private static final Duration MARK_POLL = Duration.ofMillis(50);

  /** The objects of one snapshot. */
  public record Saved(BackupObject snapshot, DigestObject digest, HistoryStatus state) {}

  /**
   * Saves all that was written before the call.
   *
   * @param timeline what the target has of this cluster
   */
  public Saved save(Timeline timeline, DigestObject.Occasion occasion, Consumer<String> progress)
      throws IOException {
    try (var file = repository.work().file()) {
      var download = cluster.download(file.path(), progress);
      var dated = download.state().toBuilder();
      dated.getNowBuilder().setTimeMillis(date(download));
      var state = dated.build();
      var id = Timeline.idOf(state.getClusterId());
      // An earlier release may have restored a cluster that has backups, without a trace.
      if (timeline.objects().isEmpty() || state.hasProvenance()) {
        Descent.of(state).write(repository, id);
      }
      var total = Bytes.size(Files.size(file.path()));
      var snapshot =
          repository.write(
              id,
              Kind.SNAPSHOT,
              out -> {
                Files.copy(
                    file.path(),
                    new ProgressStream(
                        out, size -> progress.accept("Compressing: " + size + " of " + total)));
                progress.accept("Uploading");
                return Extent.at(state.getNow());
              });
      return new Saved(
          snapshot, repository.writeDigest(state, occasion, snapshot.checksum()), state);
    }
  }

  /**
   * Returns the time of this machine, or the leader's if that is later. So nothing in the snapshot
   * was written after its date, whichever member has served it.
   */
  private long date(Cluster.Download download) {
    var state = download.state();
    long clusterMillis =
        !Feature.JOURNAL.isIn(state.getClusterFormat())
            ? state.getNow().getTimeMillis()
            : Math.max(
                state.getLastMarkTimeMillis(),
                firstMarkMillis(state.getNow().getPosition().getRevision()));
    if (Marks.isFuture(clusterMillis)) {
      warnings.accept(
          "the cluster has dated its last write %s, in the future; check the clocks of the nodes and of this machine"
              .formatted(Instant.ofEpochMilli(clusterMillis)));
      return download.receivedMillis();
    }
    return Math.max(download.receivedMillis(), clusterMillis);
  }

  /** Returns the time of the first mark that includes a revision; 0 if none comes. */
  private long firstMarkMillis(long revision) {
    Predicate<Mark> includes = mark -> mark.getPosition().getRevision() >= revision;
    long deadline = System.nanoTime() + MARK_LIMIT.toNanos();
    var mark = cluster.markBy(Long.MAX_VALUE).filter(includes);
    while (mark.isEmpty() && System.nanoTime() < deadline) {
      Uninterruptibles.sleepUninterruptibly(MARK_POLL);
      mark = cluster.markBy(Long.MAX_VALUE).filter(includes);
    }
    long millis = 0;
    while (mark.isPresent()) {
      millis = mark.get().getTimeMillis();
      mark = cluster.markBy(millis - 1).filter(includes);
    }
    return millis;
  }
}
