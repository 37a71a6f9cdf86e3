package dev.kelvin.backup.writer;

import static dev.kelvin.store.model.JournalPositions.isBefore;

import dev.kelvin.backup.repository.BackupObject.Kind;
import dev.kelvin.backup.repository.Extent;
import dev.kelvin.backup.repository.Lineages;
import dev.kelvin.backup.repository.Repository;
import dev.kelvin.proto.history.ChangesResponse;
import dev.kelvin.proto.history.JournalPosition;
import dev.kelvin.proto.history.Lineage;
import java.io.IOException;
import java.io.OutputStream;
import java.time.Duration;
import java.time.Instant;
import java.util.OptionalLong;
import org.jspecify.annotations.NullMarked;

/** Copies the changes of one cluster into parts, without a break. */
@NullMarked
final class ChangeStream {
  private static final long PART_BYTES = 8 << 20;

  /** Without these empty parts, a quiet cluster would look like a lost writer. */
  private static final Duration HEARTBEAT = Duration.ofMinutes(1);

  private final Repository repository;
  private final Catalog catalog;
  private Extent uploaded;

  /** Of the cluster, after the last page that was read. */
  private Lineage lineage;

  /** Of the node that has answered so far. */
  private OptionalLong processId = OptionalLong.empty();

  private long uploadNanos = System.nanoTime();
  private Instant completeAt;

  /** Thrown when another process answers. The cluster may have been set back meanwhile. */
  static final class OtherProcessException extends RuntimeException {
    private static final long serialVersionUID = 1;
  }

  ChangeStream(Repository repository, Catalog catalog, Extent head, Lineage lineage) {
    this.repository = repository;
    this.catalog = catalog;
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
   * Uploads at most one part. Returns whether the target has caught up.
   *
   * @param evenIfEmpty whether to upload a heartbeat before it is due
   */
  boolean copy(Cluster cluster, boolean evenIfEmpty) throws IOException {
    var asked = Instant.now();
    var first = read(cluster, position());
    if (evenIfEmpty
        || !first.getThrough().equals(position())
        || System.nanoTime() - uploadNanos >= HEARTBEAT.toNanos()) {
      var part = repository.write(catalog.id(), Kind.PART, out -> writePages(cluster, first, out));
      catalog.add(part);
      uploaded = part.extent();
      uploadNanos = System.nanoTime();
    }
    boolean caughtUp = !isBefore(position(), first.getNow().getPosition());
    completeAt = caughtUp ? asked : uploaded.end().time();
    return caughtUp;
  }

  private ChangesResponse read(Cluster cluster, JournalPosition after) {
    var page = cluster.changes(lineage.getClusterId(), after);
    if (processId.orElse(page.getProcessId()) != page.getProcessId()) {
      throw new OtherProcessException();
    }
    processId = OptionalLong.of(page.getProcessId());
    var stored = page.toBuilder().clearProcessId().setLineage(lineage);
    lineage = Lineages.advance(lineage, page, page.getThrough());
    // The clock of the member that has answered must neither stretch a window nor precede a mark.
    long nowMillis = Math.min(page.getNow().getTimeMillis(), System.currentTimeMillis());
    stored.getNowBuilder().setTimeMillis(Math.max(nowMillis, lineage.getMarkTimeMillis()));
    return stored.build();
  }

  private Extent writePages(Cluster cluster, ChangesResponse first, OutputStream out)
      throws IOException {
    var extent = new Extent(position(), position(), uploaded.mark());
    long bytes = 0;
    for (var page = first; ; page = read(cluster, extent.through())) {
      page.writeDelimitedTo(out);
      extent = extent.plus(page);
      bytes += page.getSerializedSize();
      if (bytes >= PART_BYTES || !isBefore(extent.through(), first.getNow().getPosition())) {
        return extent;
      }
    }
  }
}
