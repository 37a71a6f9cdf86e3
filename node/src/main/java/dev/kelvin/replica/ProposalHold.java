package dev.kelvin.replica;

/**
 * Decides whether the leader holds one or two proposals for a moment, so that they share their
 * batch with the next one. A batch costs the members almost the same for one proposal as for three.
 *
 * <p>Clients that wait for each answer send no next proposal. So after each hold in vain, more
 * small batches pass without one. Used only by the raft loop.
 */
final class ProposalHold {
  /** The number of proposals that ends a hold. */
  static final int ENOUGH = 3;

  /** The most small batches that pass between two holds. */
  private static final int MAX_PAUSE = 1024;

  private enum State {
    NONE,
    HOLDING,
    EXPIRED
  }

  private State state = State.NONE;

  /** Number of small batches that pass after a hold in vain. */
  private int pause = 16;

  private int pauseLeft = pause;

  boolean isActive() {
    return state == State.HOLDING;
  }

  /** Lets the proposals that are held go on, although they are few. */
  void expire() {
    if (isActive()) {
      state = State.EXPIRED;
    }
  }

  /**
   * Returns whether the waiting proposals stay where they are, although they could be taken now.
   *
   * @param waiting the number of these proposals; 0 if this member holds none
   */
  boolean keeps(int waiting) {
    if (waiting == 0 || waiting >= ENOUGH) {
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
