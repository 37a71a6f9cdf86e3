package dev.kelvin.raft;

/** Measures how long a leader's own writes take after the other members have committed them. */
final class WriteLag {
  private final int toleratedTicks;
  private final int limitTicks;

  /** An index that is committed. */
  private long awaited;

  /** The ticks for which the leader's log has not been durable up to {@link #awaited}. */
  private int awaitedTicks;

  /**
   * Grows with each tick in which a write lags, and shrinks with each other one. So many writes
   * that lag a little count like one that lags long, but a disk that is sometimes the slowest does
   * not.
   */
  private int lagTicks;

  WriteLag(int electionTicks) {
    toleratedTicks = electionTicks / 5;
    limitTicks = 3 * electionTicks;
  }

  void tick(long persistedIndex, long commitIndex) {
    if (persistedIndex >= awaited) {
      awaited = commitIndex;
      awaitedTicks = 0;
    } else {
      awaitedTicks++;
    }
    lagTicks = Math.max(0, lagTicks + (awaitedTicks > toleratedTicks ? 1 : -1));
  }

  /** Whether the awaited write was durable at the last tick. */
  boolean caughtUp() {
    return awaitedTicks == 0;
  }

  /** Whether another member should lead. */
  boolean excessive() {
    return lagTicks >= limitTicks;
  }
}
