package dev.kelvin.backup.writer;

import dev.kelvin.backup.Reason;
import dev.kelvin.backup.repository.Point;
import dev.kelvin.backup.repository.SnapshotSummary;
import dev.kelvin.backup.repository.Span;
import java.time.Instant;
import java.util.List;
import org.jspecify.annotations.NullMarked;
import org.jspecify.annotations.Nullable;

/** The JSON of {@code /status}, which docs/backup.md describes. What is not known is null. */
@NullMarked
record WriterStatus(
    boolean healthy,
    Reason reason,
    String message,
    @Nullable String timeline,
    boolean continuous,
    double lagSeconds,
    @Nullable Span window,
    List<Span> gaps,
    List<SnapshotSummary> snapshots,
    long storedBytes,
    long failures,
    @Nullable Instant nextSnapshot,
    @Nullable TestResult lastTest,
    @Nullable String hold,
    boolean restored,
    List<OtherTimeline> unrelatedTimelines,
    List<String> warnings) {
  /** The backups of another cluster in the same target. */
  record OtherTimeline(String timeline, Point from, Point to) {}

  /** The outcome of a test restore. */
  record TestResult(
      Instant time,
      boolean ok,
      boolean restored,
      long revision,
      @Nullable Long comparedRevision,
      String message) {}
}
