package dev.kelvin.cli;

import dev.kelvin.commandline.UsageException;
import java.time.Duration;
import java.util.regex.Pattern;
import org.jspecify.annotations.NullMarked;

/** Reads and writes durations in the notation of Go, such as {@code 1m30s} or {@code 1.5s}. */
@NullMarked
public final class Durations {
  private static final Pattern PART = Pattern.compile("(\\d+\\.?\\d*|\\.\\d+)(ns|us|µs|ms|s|m|h)");

  /** A deadline that is this far away still fits into a long. */
  private static final double MOST_NANOS = 6e18;

  private Durations() {}

  /**
   * Reads a duration.
   *
   * @param what the option or variable that has the text
   * @throws UsageException if the text is no duration
   */
  public static Duration parse(String what, String text) {
    if (text.equals("0")) {
      return Duration.ZERO;
    }
    var part = PART.matcher(text);
    double nanos = 0;
    int at = 0;
    do {
      if (!part.region(at, text.length()).lookingAt()) {
        throw invalid(what, text);
      }
      nanos += Double.parseDouble(part.group(1)) * nanos(part.group(2));
      at = part.end();
    } while (at < text.length());
    if (nanos > MOST_NANOS) {
      throw invalid(what, text);
    }
    return Duration.ofNanos(Math.round(nanos));
  }

  /** Like {@link #parse}, but refuses zero. */
  public static Duration positive(String what, String text) {
    var duration = parse(what, text);
    if (duration.isZero()) {
      throw invalid(what, text);
    }
    return duration;
  }

  private static double nanos(String unit) {
    return switch (unit) {
      case "h" -> 3600e9;
      case "m" -> 60e9;
      case "s" -> 1e9;
      case "ms" -> 1e6;
      case "ns" -> 1;
      default -> 1e3;
    };
  }

  private static UsageException invalid(String what, String text) {
    return new UsageException(
        what + ": must be a duration as 500ms, 5s or 1m, got \"" + text + "\"");
  }

  /** Formats the time that has passed since a value of {@link System#nanoTime}. */
  static String since(long begin) {
    long micros = (System.nanoTime() - begin) / 1000;
    return micros / 1000.0 + "ms";
  }
}
