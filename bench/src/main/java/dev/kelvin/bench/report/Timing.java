package dev.kelvin.bench.report;

import com.google.common.collect.Streams;
import java.util.stream.DoubleStream;
import java.util.stream.Stream;
import org.jspecify.annotations.NullMarked;

/**
 * What the same work costs in two ways. A ratio is the subject's number divided by the other.
 *
 * @param firstRatio that of the times in the first round, which the other numbers leave out
 */
@NullMarked
public record Timing(
    String what,
    double referenceSeconds,
    double subjectSeconds,
    double referenceCpuSeconds,
    double subjectCpuSeconds,
    double firstRatio) {
  /** Linux counts CPU time in such steps, so a short turn can seem to take none. */
  private static final double TICK_SECONDS = 0.01;

  double timeRatio() {
    return subjectSeconds / referenceSeconds;
  }

  double cpuRatio() {
    return Math.max(TICK_SECONDS, subjectCpuSeconds) / Math.max(TICK_SECONDS, referenceCpuSeconds);
  }

  /** The name, both times and their ratio, the same for the CPU, and then further numbers. */
  public String[] cells(double... further) {
    var times = DoubleStream.of(referenceSeconds, subjectSeconds);
    var others = DoubleStream.of(timeRatio(), referenceCpuSeconds, subjectCpuSeconds, cpuRatio());
    return Streams.concat(
            Stream.of(what),
            times.mapToObj(seconds -> Table.plain(seconds, 3)),
            DoubleStream.concat(others, DoubleStream.of(further))
                .mapToObj(number -> Table.plain(number, 2)))
        .toArray(String[]::new);
  }
}
