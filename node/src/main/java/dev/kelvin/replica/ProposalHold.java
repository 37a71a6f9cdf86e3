package dev.kelvin.replica;

/**
 * Decides whether the leader holds a single proposal for a moment, so that it shares its batch with
 * the next one. A batch costs the members almost the same for one proposal as for two.
 *
 * <p>A client that waits for each answer sends no next proposal. So after each hold in vain, more
 * proposals pass without one. Used only by the raft loop.
 */
final class ProposalHold {
  /** The most single proposals that pass between two holds. */
  private static final int MAX_PAUSE = 1024;

  private enum State {
    NONE,
    HOLDING,
    EXPIRED
  }

  private State state = State.NONE;

  /** Number of single proposals that pass after a hold in vain. */
  private int pause = 16;

  private int pauseLeft = pause;

  boolean isActive() {
    return state == State.HOLDING;
  }

  /** Lets the proposal that is held go on alone. */
  void expire() {
    if (isActive()) {
      state = State.EXPIRED;
    }
  }

  /**
   * Returns whether the waiting proposals stay where they are, although they could be taken now.
   *
   * @param single whether this member is the leader, and exactly one proposal waits
   */
  boolean keeps(boolean single) {
    if (!single) {
      if (state != State.NONE) {
        pause /= 2;
      }
      state = State.NONE;
    } else if (state == State.EXPIRED) {
      pause = Math.min(MAX_PAUSE, 4 * pause + 1);
      pauseLeft = pause;
      state = State.NONE;
    } else if (pauseLeft > 0) {
      pauseLeft--;
    } else {
      state = State.HOLDING;
    }
    return isActive();
  }
}
