package dev.kelvin.backup.writer;

import static dev.kelvin.store.model.JournalPositions.isBefore;

import dev.kelvin.backup.repository.BackupObject.Kind;
import dev.kelvin.backup.repository.Extent;
import dev.kelvin.backup.repository.Repository;
import dev.kelvin.proto.history.ChangesResponse;
import dev.kelvin.proto.history.JournalPosition;
import java.io.IOException;
import java.io.OutputStream;
import java.time.Duration;
import java.time.Instant;
import org.jspecify.annotations.NullMarked;

/** Copies the changes of one cluster into parts, without a break. */
@NullMarked
final class ChangeStream {
  private static final long PART_BYTES = 8 << 20;

  /** Without these empty parts, a quiet cluster would look like a lost writer. */
  private static final Duration HEARTBEAT = Duration.ofMinutes(1);

  private final Repository repository;
  private final Catalog catalog;
  private final long clusterId;
  private Extent uploaded;
  private Instant completeAt;

  ChangeStream(Repository repository, Catalog catalog, long clusterId, Extent head) {
    this.repository = repository;
    this.catalog = catalog;
    this.clusterId = clusterId;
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
    var first = cluster.changes(clusterId, position());
    long quietMillis = first.getNow().getTimeMillis() - uploaded.mark().getTimeMillis();
    if (evenIfEmpty
        || !first.getThrough().equals(position())
        || quietMillis >= HEARTBEAT.toMillis()) {
      var part = repository.write(catalog.id(), Kind.PART, out -> writePages(cluster, first, out));
      catalog.add(part);
      uploaded = part.extent();
    }
    boolean caughtUp = !isBefore(position(), first.getNow().getPosition());
    completeAt = caughtUp ? asked : uploaded.end().time();
    return caughtUp;
  }

  private Extent writePages(Cluster cluster, ChangesResponse first, OutputStream out)
      throws IOException {
    var extent = new Extent(position(), position(), uploaded.mark());
    long bytes = 0;
    for (var page = first; ; page = cluster.changes(clusterId, extent.through())) {
      page.writeDelimitedTo(out);
      extent = extent.plus(page);
      bytes += page.getSerializedSize();
      if (bytes >= PART_BYTES || !isBefore(extent.through(), first.getNow().getPosition())) {
        return extent;
      }
    }
  }
}
