package dev.kelvin.raft;

/** The kind of a log entry. Its code is stored on disk and sent between members. */
public enum EntryKind {
  /**
   * The first entry of a new leader. It commits the entries of earlier terms (dissertation, 3.6.2).
   */
  NOOP(0),
  /** A command for the state machine. */
  COMMAND(1),
  /**
   * A command that changes the voters or learners when it is applied. At most one is in progress.
   */
  MEMBERSHIP(2);

  private final int code;

  EntryKind(int code) {
    this.code = code;
  }

  public int code() {
    return code;
  }

  /**
   * Returns the kind for a code that was read from disk or from a message.
   *
   * @throws IllegalArgumentException if this version does not know the code
   */
  public static EntryKind of(int code) {
    return switch (code) {
      case 0 -> NOOP;
      case 1 -> COMMAND;
      case 2 -> MEMBERSHIP;
      default -> throw new IllegalArgumentException("unknown entry kind " + code);
    };
  }
}
