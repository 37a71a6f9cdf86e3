package dev.kelvin.cli;

import dev.kelvin.commandline.UsageException;
import java.time.DateTimeException;
import java.time.Instant;
import java.time.OffsetDateTime;
import org.jspecify.annotations.NullMarked;

/** A point in the history of a cluster, as a user names it. */
@NullMarked
public sealed interface Moment {
  /** The state after a revision, which is at least 1. */
  record Revision(long revision) implements Moment {}

  /** The last state that is known to have existed at a time. */
  record Time(Instant time) implements Moment {}

  /**
   * Reads a revision, or a time of RFC 3339, whose seconds can be left out.
   *
   * @param option the option that has the text
   * @throws UsageException if the text is neither
   */
  static Moment parse(String option, String text) {
    if (text.matches("[1-9]\\d{0,17}")) {
      return new Revision(Long.parseLong(text));
    }
    // Java also reads years with a sign, whose milliseconds may not fit into a long.
    if (text.startsWith("+") || text.startsWith("-")) {
      throw invalid(option, text);
    }
    try {
      return new Time(OffsetDateTime.parse(text.replace(' ', 'T')).toInstant());
    } catch (DateTimeException e) {
      throw invalid(option, text);
    }
  }

  private static UsageException invalid(String option, String text) {
    if (text.matches("\\d{4}-\\d\\d-\\d\\d[T ]\\d\\d:[\\d:.]+")) {
      var local = text.replace(' ', 'T');
      return new UsageException(
          "%s: the time needs a zone, as in %sZ for UTC or %s+01:00"
              .formatted(option, local, local));
    }
    return new UsageException(
        "%s: must be a revision from 1 on, or a time with date and zone as 2027-01-02T14:02:00Z, got \"%s\""
            .formatted(option, text));
  }
}
