package dev.kelvin.cli.output;

import dev.kelvin.commandline.Given;
import dev.kelvin.commandline.UsageException;
import dev.kelvin.sizing.Units;
import java.time.Duration;
import org.jspecify.annotations.NullMarked;

/** Reads and writes durations such as {@code 1m30s}, {@code 1.5s} or {@code 7d}. */
@NullMarked
public final class Durations {
  /** A deadline that is this far away still fits into a long. */
  private static final Duration LONGEST = Duration.ofDays(70_000);

  private Durations() {}

  /**
   * Reads a duration.
   *
   * @param what the option or variable that has the text
   * @throws UsageException if the text is no duration
   */
  public static Duration parse(String what, String text) {
    return Units.duration(text)
        .filter(duration -> duration.compareTo(LONGEST) <= 0)
        .orElseThrow(() -> invalid(what, text));
  }

  /** Like {@link #parse}, but refuses zero. */
  public static Duration positive(String what, String text) {
    var duration = parse(what, text);
    if (duration.isZero()) {
      throw invalid(what, text);
    }
    return duration;
  }

  /** Reads a number of seconds, or a duration, which is rounded up to whole seconds. */
  public static long seconds(String what, String text) {
    return Units.duration(text)
        .map(duration -> duration.plusSeconds(1).minusNanos(1).toSeconds())
        .orElseGet(() -> Given.number(what, text));
  }

  private static UsageException invalid(String what, String text) {
    return new UsageException(
        "%s: must be %s, got \"%s\"".formatted(what, Units.DURATION_EXAMPLES, text));
  }

  /** Formats the time that has passed since a value of {@link System#nanoTime}. */
  public static String since(long begin) {
    long micros = (System.nanoTime() - begin) / 1000;
    return micros / 1000.0 + "ms";
  }
}
