package dev.kelvin.space;

import com.google.common.collect.ImmutableList;
import java.util.List;
import org.jspecify.annotations.NullMarked;

/**
 * What a compaction would remove, at some hundred revisions of a store's history.
 *
 * @param points the oldest first, and at least one
 */
@NullMarked
public record HistorySizes(List<Point> points) {
  /**
   * The sums up to a revision, from an arbitrary start.
   *
   * @param replacedBytes the versions that were overwritten or deleted
   */
  public record Point(long revision, long replacedBytes, long writtenBytes) {}

  /** Nothing is measured after this revision. */
  public static HistorySizes at(long revision) {
    return new HistorySizes(List.of(new Point(revision, 0, 0)));
  }

  /** The last revision that was measured. */
  public long revision() {
    return points.getLast().revision();
  }

  /**
   * Adds the changes up to a later revision.
   *
   * @param stepBytes revisions that are closer together need not be told apart
   */
  public HistorySizes plus(long revision, long replacedBytes, long writtenBytes, long stepBytes) {
    var last = points.getLast();
    var before = points.get(Math.max(0, points.size() - 2));
    boolean small =
        points.size() > 1
            && last.replacedBytes() - before.replacedBytes() < stepBytes
            && last.writtenBytes() - before.writtenBytes() < stepBytes;
    return new HistorySizes(
        ImmutableList.<Point>builder()
            .addAll(small ? points.subList(0, points.size() - 1) : points)
            .add(
                new Point(
                    revision,
                    last.replacedBytes() + replacedBytes,
                    last.writtenBytes() + writtenBytes))
            .build());
  }

  /**
   * Returns what a compaction leaves. Between two points that is counted from the earlier one,
   * because a large deletion is the last change before its point.
   */
  public HistorySizes after(long compaction) {
    if (compaction >= revision()) {
      return at(compaction);
    }
    int first = 0;
    while (first + 1 < points.size() && points.get(first + 1).revision() <= compaction) {
      first++;
    }
    return new HistorySizes(List.copyOf(points.subList(first, points.size())));
  }

  /** What a compaction of all these revisions would remove. */
  public long bytes() {
    return bytesUpTo(points.getLast());
  }

  long bytesUpTo(Point point) {
    return point.replacedBytes() - points.getFirst().replacedBytes();
  }

  long writtenBytesAfter(Point point) {
    return points.getLast().writtenBytes() - point.writtenBytes();
  }
}
