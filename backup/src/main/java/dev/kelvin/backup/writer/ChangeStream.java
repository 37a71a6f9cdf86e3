package dev.kelvin.backup.writer;

import static dev.kelvin.store.model.JournalPositions.isBefore;

import dev.kelvin.backup.repository.BackupObject.Kind;
import dev.kelvin.backup.repository.Extent;
import dev.kelvin.backup.repository.Lineages;
import dev.kelvin.backup.repository.Repository;
import dev.kelvin.client.ServerException;
import dev.kelvin.error.ApiError;
import dev.kelvin.proto.history.ChangesResponse;
import dev.kelvin.proto.history.JournalPosition;
import dev.kelvin.proto.history.Lineage;
import dev.kelvin.proto.standby.ClusterRole;
import java.io.IOException;
import java.io.OutputStream;
import java.time.Duration;
import java.time.Instant;
import java.util.HashSet;
import java.util.Set;
import org.jspecify.annotations.NullMarked;

/**
 * Copies the changes of one cluster into parts, without a break. It takes them only from processes
 * that it has checked: between two processes, the cluster may have been set back.
 */
@NullMarked
final class ChangeStream {
  private static final long PART_BYTES = 8 << 20;

  /** After a smaller part, the hold follows with its next renewal. */
  private static final long LARGE_PART_BYTES = 1 << 20;

  /** Without these empty parts, a quiet cluster would look like a lost writer. */
  private static final Duration HEARTBEAT = Duration.ofMinutes(1);

  private final Repository repository;
  private final Catalog catalog;
  private final Hold hold;
  private final TargetWatch watch;

  /** The processes that were alive before a check that the cluster has passed. */
  private final Set<Long> checkedIds = new HashSet<>();

  private Extent uploaded;

  /** Of the cluster, at the end of what is uploaded. */
  private Lineage lineage;

  private long uploadNanos = System.nanoTime();
  private Instant completeAt;

  /** What a call of {@link #copy} has found. */
  enum Progress {
    CAUGHT_UP,
    BEHIND,
    /** The cluster is no longer the primary, and the target has all its changes. */
    ENDED,
    /** The cluster does not continue this stream. Another writer may have got further. */
    BROKEN
  }

  private static final class UncheckedProcessException extends RuntimeException {
    private static final long serialVersionUID = 1;

    private final long processId;

    UncheckedProcessException(long processId) {
      this.processId = processId;
    }
  }

  ChangeStream(
      Repository repository,
      Catalog catalog,
      Hold hold,
      TargetWatch watch,
      Extent head,
      Lineage lineage) {
    this.repository = repository;
    this.catalog = catalog;
    this.hold = hold;
    this.watch = watch;
    this.lineage = lineage;
    uploaded = head;
    completeAt = head.end().time();
  }

  Catalog catalog() {
    return catalog;
  }

  JournalPosition position() {
    return uploaded.through();
  }

  /** The last time at which the target had all changes. */
  Instant completeAt() {
    return completeAt;
  }

  /**
   * Uploads at most one part, and lets the hold follow. After a failure of the cluster, it can be
   * called again.
   *
   * @param evenIfEmpty whether to upload a heartbeat before it is due
   */
  Progress copy(Cluster cluster, boolean evenIfEmpty) throws IOException {
    try {
      while (true) {
        try {
          return copyFromChecked(cluster, evenIfEmpty);
        } catch (UncheckedProcessException e) {
          hold.stay();
          if (Continuity.check(cluster, hold, catalog.timeline(), uploaded).isEmpty()) {
            return Progress.BROKEN;
          }
          checkedIds.add(e.processId);
        }
      }
    } catch (ServerException e) {
      if (Cluster.lacksPosition(e)
          || Cluster.says(e, ApiError.OTHER_CLUSTER)
          || Cluster.says(e, ApiError.STANDBY)) {
        return Progress.BROKEN;
      }
      throw e;
    }
  }

  private Progress copyFromChecked(Cluster cluster, boolean evenIfEmpty) throws IOException {
    var asked = Instant.now();
    var part = new Part(cluster);
    boolean primary = part.first.getRole() == ClusterRole.PRIMARY;
    if (!primary && !part.hasChanges()) {
      return Progress.ENDED;
    }
    if (part.hasChanges()) {
      watch.lookIfDue(catalog);
    }
    if (evenIfEmpty
        || part.hasChanges()
        || System.nanoTime() - uploadNanos >= HEARTBEAT.toNanos()) {
      var object = repository.write(catalog.id(), Kind.PART, part);
      catalog.add(object);
      uploaded = object.extent();
      lineage = part.reached;
      uploadNanos = System.nanoTime();
    }
    hold.moveTo(position());
    if (part.bytes >= LARGE_PART_BYTES) {
      hold.sendNow(cluster);
    }
    boolean caughtUp = part.isCompleteAt(uploaded);
    completeAt = caughtUp ? asked : uploaded.end().time();
    return caughtUp && primary ? Progress.CAUGHT_UP : Progress.BEHIND;
  }

  /** The pages after what is uploaded. The stream does not change while they are read. */
  private final class Part implements Repository.Content {
    private final Cluster cluster;
    private final ChangesResponse first;

    /** After the last page that was read. */
    private Lineage reached = lineage;

    private long bytes;

    Part(Cluster cluster) {
      this.cluster = cluster;
      first = read(position());
    }

    boolean hasChanges() {
      return !first.getThrough().equals(first.getAfter());
    }

    /** Whether an extent has all that the cluster had when this part began. */
    boolean isCompleteAt(Extent extent) {
      return !isBefore(extent.through(), first.getNow().getPosition());
    }

    private ChangesResponse read(JournalPosition after) {
      var page = cluster.changes(reached.getClusterId(), after);
      if (!checkedIds.contains(page.getProcessId())) {
        throw new UncheckedProcessException(page.getProcessId());
      }
      var stored = page.toBuilder().clearProcessId().clearRole().setLineage(reached);
      reached = Lineages.advance(reached, page, page.getThrough());
      // The clock of the member that has answered must neither stretch a window nor precede a mark.
      long nowMillis = Math.min(page.getNow().getTimeMillis(), System.currentTimeMillis());
      stored.getNowBuilder().setTimeMillis(Math.max(nowMillis, reached.getMarkTimeMillis()));
      return stored.build();
    }

    @Override
    public Extent writeTo(OutputStream out) throws IOException {
      var extent = new Extent(position(), position(), uploaded.mark());
      for (var page = first; ; page = read(extent.through())) {
        page.writeDelimitedTo(out);
        extent = extent.plus(page);
        bytes += page.getSerializedSize();
        if (bytes >= PART_BYTES || isCompleteAt(extent)) {
          return extent;
        }
      }
    }
  }
}
