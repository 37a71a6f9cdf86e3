package dev.kelvin.log;

/**
 * Thrown when durable data of the log is missing or damaged, or when a later version of Kelvin
 * wrote the log. The message says what to do.
 */
public final class CorruptLogException extends RuntimeException {
  private static final long serialVersionUID = 1;
  private static final String REMEDY =
      "restore this member: stop it, move its data directory away, remove the member from the"
          + " cluster and join it again";

  private final boolean damage;

  CorruptLogException(String file, long offset, String what) {
    this(true, "log file " + file + ", offset " + offset + ": " + what + "; " + REMEDY);
  }

  private CorruptLogException(boolean damage, String message) {
    super(message);
    this.damage = damage;
  }

  /** False if a later version wrote the log. */
  public boolean isDamage() {
    return damage;
  }

  static CorruptLogException missing(long segment) {
    return new CorruptLogException(
        true, "log file " + Segment.name(segment) + " is missing; put it back, or " + REMEDY);
  }

  static CorruptLogException newerFormat(String file, int version) {
    return new CorruptLogException(
        false,
        "log file "
            + file
            + " has format version "
            + version
            + "; this build reads version "
            + SegmentHeader.VERSION
            + "; start the version of Kelvin that wrote it, or a later one");
  }
}
