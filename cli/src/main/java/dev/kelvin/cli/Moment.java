package dev.kelvin.cli;

import dev.kelvin.cli.argument.ZonedTimes;
import dev.kelvin.commandline.UsageException;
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
   * Reads a revision, or a time with date and zone.
   *
   * @param option the option that has the text
   * @throws UsageException if the text is neither
   */
  static Moment parse(String option, String text) {
    if (text.matches("[1-9]\\d{0,17}")) {
      return new Revision(Long.parseLong(text));
    }
    return new Time(
        ZonedTimes.parse(option, text)
            .orElseThrow(
                () ->
                    new UsageException(
                        "%s: must be a revision from 1 on, or a time with date and zone as 2027-01-02T14:02:00Z, got \"%s\""
                            .formatted(option, text))));
  }
}
