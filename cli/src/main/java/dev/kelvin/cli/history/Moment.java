package dev.kelvin.cli.history;

import dev.kelvin.cli.argument.ZonedTimes;
import dev.kelvin.commandline.UsageException;
import dev.kelvin.sizing.Units;
import java.time.Duration;
import java.time.Instant;
import org.jspecify.annotations.NullMarked;

/** A point in the history of a cluster, as a user names it. */
@NullMarked
public sealed interface Moment {
  /** The state after a revision, which is at least 1. */
  record Revision(long revision) implements Moment {}

  /** The last state that is known to have existed at a time. */
  record Time(Instant time) implements Moment {}

  /**
   * Reads a revision, a time with date and zone, or a duration that counts back from now.
   *
   * @param option the option that has the text
   * @throws UsageException if the text is none of these
   */
  static Moment parse(String option, String text) {
    if (text.matches("[1-9]\\d{0,17}")) {
      return new Revision(Long.parseLong(text));
    }
    return new Time(
        Units.duration(text)
            .filter(Duration::isPositive)
            .map(Instant.now()::minus)
            .or(() -> ZonedTimes.parse(option, text))
            .orElseThrow(
                () ->
                    new UsageException(
                        "%s: must be a revision from 1 on, a time with date and zone as 2027-01-02T14:02:00Z, or a duration before now as 30m or 7d, got \"%s\""
                            .formatted(option, text))));
  }
}
