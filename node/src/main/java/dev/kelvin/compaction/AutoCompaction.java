package dev.kelvin.compaction;

import dev.kelvin.proto.journal.JournalState;
import java.time.Duration;
import java.util.Locale;

/**
 * How much history remains after automatic compaction.
 *
 * @param retention milliseconds or revisions, depending on the mode; 0 for none
 */
public record AutoCompaction(Mode mode, long retention) {
  public static final AutoCompaction OFF = new AutoCompaction(Mode.PERIODIC, 0);
  public static final AutoCompaction AUTO = new AutoCompaction(Mode.AUTO, 0);

  /** The unit of the retention. */
  public enum Mode {
    /** The history of the last milliseconds is kept. */
    PERIODIC,
    /** The last revisions are kept. */
    REVISION,
    /** What fits beside the live data is kept. */
    SPACE,
    /** {@link #SPACE} in a cluster that began with it. Otherwise everything is kept. */
    AUTO
  }

  public AutoCompaction {
    if (retention < 0) {
      throw new IllegalArgumentException("negative retention: " + retention);
    }
  }

  /** Whether there is no retention. */
  public boolean off() {
    return retention == 0;
  }

  /** Whether somebody has asked for all history. */
  public boolean keepsAll() {
    return off() && (mode == Mode.PERIODIC || mode == Mode.REVISION);
  }

  public boolean isForSpace(JournalState journal) {
    return mode == Mode.SPACE || (mode == Mode.AUTO && journal.getCompactsForSpace());
  }

  /** Returns a text for log messages. */
  @Override
  public String toString() {
    if (keepsAll()) {
      return "off";
    }
    return switch (mode) {
      case PERIODIC ->
          Duration.ofMillis(retention).toString().substring(2).toLowerCase(Locale.ROOT);
      case REVISION -> retention + " revisions";
      case SPACE, AUTO -> mode.name().toLowerCase(Locale.ROOT);
    };
  }
}
