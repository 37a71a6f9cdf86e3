package dev.kelvin.operator.facts;

import java.util.List;
import java.util.Objects;
import org.jspecify.annotations.NullMarked;
import org.jspecify.annotations.Nullable;

/** The JSON that {@code kelvin backup run} serves. What the writer does not know yet is null. */
@NullMarked
public record WriterStatus(
    boolean healthy,
    String reason,
    @Nullable String message,
    @Nullable Boolean continuous,
    @Nullable Double lagSeconds,
    @Nullable Span window,
    @Nullable List<Span> gaps,
    @Nullable List<Snapshot> snapshots,
    @Nullable String nextSnapshot,
    @Nullable TestRestore lastTest,
    @Nullable List<Timeline> unrelatedTimelines,
    boolean restored) {

  /** Of more snapshots, the writer lists only the newest. */
  public static final int MAX_SNAPSHOTS = 100;

  public WriterStatus {
    Objects.requireNonNull(reason);
  }

  public record Point(long revision, String time) {}

  public record Span(Point from, Point to) {}

  /** The backups of another cluster in the same target. */
  public record Timeline(String timeline, Point to) {}

  public record Snapshot(String name, String timeline, long revision, String time, long bytes) {}

  public record TestRestore(String time, boolean ok, boolean restored) {}
}
