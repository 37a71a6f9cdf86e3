package dev.kelvin.raft;

import java.util.random.RandomGenerator;

/**
 * Decides when a member campaigns. The timer counts the ticks since the member heard a leader,
 * voted or started an election. When the count reaches a random timeout, the member campaigns. T is
 * {@link RaftConfig#electionTicks}. The timeout is drawn from one of these ranges:
 *
 * <ul>
 *   <li>[T, 1.5 T) after the member heard a leader (Raft paper, 5.2).
 *   <li>[1, T / 5] after the connection to the leader broke. This range is wide enough that two
 *       members that notice the loss at the same moment seldom campaign at the same moment.
 *   <li>[T / 5, 2 T / 5) after a candidacy that did not succeed. T is long because a leader that is
 *       only slow must not be replaced, but here there is no leader to protect. The wait only has
 *       to cover one election, which takes a round trip and a voter's write (Raft paper, 5.6: the
 *       timeout must exceed the broadcast time), and to separate candidates that started at the
 *       same moment. So a split vote costs a fraction of T. After a lost connection, an election
 *       with one split vote ends before 0.6 T, and one with two split votes in a row before T.
 * </ul>
 *
 * <p>A pre-vote does not disturb other members, so it is repeated after a short wait as often as
 * needed. A candidacy raises the term, and may end an election of another member that is only slow.
 * Therefore a candidate waits for a whole timeout again after {@value #SOON} candidacies without a
 * leader. So elections also succeed where disks or links are slower than T / 5, as they do with
 * Raft's own timeouts.
 */
final class ElectionTimer {
  /**
   * Number of candidacies that are followed by a short wait. The count starts again when a leader
   * is known.
   */
  private static final int SOON = 3;

  private enum Wait {
    WHOLE,
    SUSPICION,
    AGAIN
  }

  private final int electionTicks;
  private final RandomGenerator random;
  private Wait wait = Wait.WHOLE;
  private int elapsed;
  private int timeout;
  private int candidacies;

  ElectionTimer(int electionTicks, RandomGenerator random) {
    this.electionTicks = electionTicks;
    this.random = random;
    start(Wait.WHOLE);
  }

  private void start(Wait next) {
    int fifth = Math.max(1, electionTicks / 5);
    wait = next;
    elapsed = 0;
    timeout =
        switch (next) {
          case WHOLE -> electionTicks + random.nextInt(Math.max(1, electionTicks / 2));
          case SUSPICION -> 1 + random.nextInt(fifth);
          case AGAIN -> fifth + random.nextInt(fifth);
        };
  }

  void tick() {
    elapsed++;
  }

  int ticksLeft() {
    return timeout - elapsed;
  }

  boolean expired() {
    return elapsed >= timeout;
  }

  /**
   * Whether this member heard a leader so recently that it ignores vote requests (dissertation,
   * 4.2.3).
   */
  boolean leased() {
    return wait == Wait.WHOLE && elapsed < electionTicks;
  }

  /**
   * Starts the current timeout again, without a new random value. Called when this member voted.
   */
  void restart() {
    elapsed = 0;
  }

  /** Switches to a short timeout because the connection to the leader broke. */
  void suspect() {
    if (wait == Wait.WHOLE) {
      start(Wait.SUSPICION);
    }
  }

  /**
   * Called when this member requests pre-votes. After a lost connection the wait stays very short,
   * because other members may notice the loss only a little later.
   */
  void preVote() {
    start(wait == Wait.SUSPICION ? Wait.SUSPICION : Wait.AGAIN);
  }

  /** Called when this member's own vote is durable and its vote requests are being sent. */
  void candidacy() {
    candidacies++;
    start(candidacies <= SOON ? Wait.AGAIN : Wait.WHOLE);
  }

  /** Called when a leader is known: this member heard it, or was elected itself. */
  void heard() {
    candidacies = 0;
    elapsed = 0;
    if (wait != Wait.WHOLE) {
      start(Wait.WHOLE);
    }
  }

  /** Starts a whole timeout, and ends any suspicion against the leader. */
  void reset() {
    start(Wait.WHOLE);
  }
}
