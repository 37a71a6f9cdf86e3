package dev.kelvin.backup.repository;

import java.time.Instant;
import org.jspecify.annotations.NullMarked;

/** A snapshot, as JSON shows it. */
@NullMarked
public record SnapshotSummary(
    String name, String timeline, long revision, Instant time, long bytes, boolean encrypted) {
  public static SnapshotSummary of(BackupObject snapshot) {
    var point = snapshot.extent().end();
    return new SnapshotSummary(
        snapshot.name(),
        snapshot.timeline(),
        point.revision(),
        point.time(),
        snapshot.bytes(),
        snapshot.encrypted());
  }
}
