package dev.kelvin.replica;

/**
 * The wait of one part of the replica for disk space. A write that met a full disk stays in its
 * queue. It is tried again only when space may have become free. The node is informed when the wait
 * begins and when it ends. Used only by one loop's thread, except {@link #mayEnd}.
 */
final class SpaceWait {
  private final DiskSpace space;
  private final DiskSpace.Waiting where;
  private final ReplicaEvents events;
  private volatile boolean waiting;
  private volatile boolean tryAgain;

  SpaceWait(DiskSpace space, DiskSpace.Waiting where, ReplicaEvents events) {
    this.space = space;
    this.where = where;
    this.events = events;
  }

  /** Whether the loop is waiting and should not try again yet. */
  boolean on() {
    return waiting && !tryAgain;
  }

  /** Whether a write met a full disk and is not done yet. */
  boolean waits() {
    return waiting;
  }

  /** Whether the node is short of disk space; see {@link DiskSpace#isShort}. */
  boolean isShort() {
    return space.isShort();
  }

  /** See {@link DiskSpace#isTight}. */
  boolean isTight() {
    return space.isTight();
  }

  void begin(RuntimeException why) {
    tryAgain = false;
    if (!waiting) {
      waiting = true;
      space.waits(where, true);
      events.waitsForSpace(where.what(), why.getMessage());
    }
  }

  /** Called when a write has succeeded. */
  void end() {
    if (waiting) {
      waiting = false;
      space.waits(where, false);
      events.hasSpaceAgain(where.what());
    }
  }

  /** Called when space may have become free. Any thread may call this. */
  void mayEnd() {
    tryAgain = true;
  }
}
