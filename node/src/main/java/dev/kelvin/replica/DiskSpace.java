package dev.kelvin.replica;

/**
 * Whether this node is short of disk space. This is so while the space monitor measures less than
 * the reserve, and while a write of the log or the store waits because the disk is full. A leader
 * then refuses commands that add data, and hands over to a member that has space. Thread-safe.
 */
public final class DiskSpace {
  /** The part of the replica whose write waits for disk space. */
  enum Waiting {
    LOG("the log"),
    STORE("the store"),
    BACKGROUND("the store's background work"),
    SNAPSHOT("a snapshot for another member");

    private final String what;

    Waiting(String what) {
      this.what = what;
    }

    /** Name for log messages. */
    String what() {
      return what;
    }
  }

  private final boolean[] waits = new boolean[Waiting.values().length];
  private volatile boolean belowReserve;
  private volatile boolean anyWaits;
  private volatile boolean entriesWait;

  /** Whether commands that add data must be refused. */
  public boolean isShort() {
    return belowReserve || anyWaits;
  }

  /** Whether a write is waiting for disk space now. */
  boolean anyWaits() {
    return anyWaits;
  }

  /** Whether the log or the store is waiting for disk space now. */
  boolean entriesWait() {
    return entriesWait;
  }

  /**
   * Reports the last measurement: whether the usable space is below the reserve for deletes and
   * compaction.
   */
  public void belowReserve(boolean now) {
    belowReserve = now;
  }

  synchronized void waits(Waiting where, boolean now) {
    waits[where.ordinal()] = now;
    boolean any = false;
    for (var wait : waits) {
      any |= wait;
    }
    anyWaits = any;
    entriesWait = waits[Waiting.LOG.ordinal()] || waits[Waiting.STORE.ordinal()];
  }
}
