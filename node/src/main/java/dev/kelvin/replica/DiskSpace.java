package dev.kelvin.replica;

import java.util.concurrent.atomic.LongAdder;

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
  private final LongAdder refusals = new LongAdder();
  private volatile boolean belowReserve;
  private volatile boolean tight;
  private volatile long appliedBytes;
  private volatile long limitBytes = Long.MAX_VALUE;
  private volatile boolean makesRoom;
  private volatile boolean anyWaits;
  private volatile boolean entriesWait;

  /** Whether commands that add data must be refused. */
  public boolean isShort() {
    return belowReserve || anyWaits;
  }

  /** Whether the node is short of space, or would be with a whole log. It then keeps less of it. */
  public boolean isTight() {
    return tight || isShort();
  }

  /** Whether a command that finds no room waits for a compaction, instead of being refused. */
  public boolean makesRoom() {
    return makesRoom && !isShort();
  }

  /** Reports whether space is coming back as writes need it. */
  public void makesRoom(boolean now) {
    makesRoom = now;
  }

  /** How often a command has found no room. One that waits counts at each try. */
  public long refusals() {
    return refusals.sum();
  }

  void refused() {
    refusals.increment();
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

  /**
   * Reports the last measurement: whether the space beyond the reserve is less than a whole log.
   */
  public void tight(boolean now) {
    tight = now;
  }

  /** The bytes of all commands that this node has admitted as a leader, and that it has applied. */
  public long appliedBytes() {
    return appliedBytes;
  }

  void applied(long bytes) {
    appliedBytes = bytes;
  }

  /**
   * Sets up to how many bytes of commands a leader admits in all. A fast disk could otherwise fill
   * between two measurements.
   */
  public void limit(long bytes) {
    limitBytes = bytes;
  }

  long limitBytes() {
    return limitBytes;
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
