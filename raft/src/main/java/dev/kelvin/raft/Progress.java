package dev.kelvin.raft;

/**
 * A leader's view of one member's log. It controls what the leader sends to that member. The states
 * are those of etcd-io/raft.
 *
 * <pre>
 *            an answer shows where the logs agree
 *   PROBE ------------------------------------------> REPLICATE
 *     ^ ^------------------------------------------------+ |
 *     |     an append is refused, messages were lost       |
 *     |                                                    |
 *     +---- sent, or failed ---- SNAPSHOT <----------------+
 *                                   ^    the log does not have the next entry any more
 *                    PROBE ---------+
 * </pre>
 *
 * <ul>
 *   <li>PROBE: the leader does not know where the logs agree. It sends one AppendRequest at a time.
 *       The next one follows after an answer to it or to a heartbeat.
 *   <li>REPLICATE: AppendRequests are pipelined, within the limits of {@link Inflights}.
 *   <li>SNAPSHOT: the leader sends no AppendRequest until it knows the outcome of the snapshot. If
 *       the member acknowledges an index from which the leader's log can continue, the state
 *       changes to REPLICATE.
 * </ul>
 */
final class Progress {
  final long member;
  final Inflights inflights;
  boolean learner;

  /** See {@link Raft#abstain}. */
  boolean abstains;

  /** Whether the member has answered since the last quorum check. */
  boolean active;

  /** Whether the member answered between the last two quorum checks. */
  boolean wasActive;

  private RaftStatus.State state = RaftStatus.State.PROBE;
  private long match;
  private long next;
  private long sentCommit;
  private long sentSynced;

  // The leader's last index at the last quorum check, and at the one before.
  private long checkedIndex;
  private long dueIndex;

  private boolean paused;
  private boolean poked = true;

  Progress(long member, long next, Inflights inflights) {
    this.member = member;
    this.next = next;
    this.inflights = inflights;
  }

  /** Whether the member counts in a majority. */
  boolean counts() {
    return !learner && !abstains;
  }

  RaftStatus.State state() {
    return state;
  }

  /**
   * Highest index up to which the member's log is known to be durable and equal to the leader's.
   */
  long match() {
    return match;
  }

  /** Index of the next entry to send. */
  long next() {
    return next;
  }

  /** Called at each quorum check. */
  void checkLag(long lastIndex) {
    dueIndex = checkedIndex;
    checkedIndex = lastIndex;
  }

  /**
   * Whether the member gets entries, and has written those that are older than two quorum checks.
   */
  boolean keepsUp() {
    return state == RaftStatus.State.REPLICATE && match >= dueIndex && !abstains;
  }

  boolean paused() {
    return state == RaftStatus.State.SNAPSHOT || paused;
  }

  /**
   * Requests an AppendRequest even if there is no entry to send. The answer shows how much of the
   * log the member has.
   */
  void poke() {
    poked = true;
  }

  /** Whether an AppendRequest is due although there is no entry to send. */
  boolean emptyAppendDue(long commit) {
    return poked
        || (state == RaftStatus.State.REPLICATE
            && commit > Math.max(sentCommit, sentSynced)
            && sentCommit < next - 1);
  }

  /**
   * Returns whether the member must be told that the leader has synced up to this index, and notes
   * that it is. The member then needs no commit index for these entries.
   */
  boolean announce(long synced) {
    if (synced <= Math.max(sentCommit, sentSynced)) {
      return false;
    }
    sentSynced = synced;
    return true;
  }

  /** Called when an AppendRequest with this number of entries was sent. */
  void sent(int entries, long bytes, long commit) {
    poked = false;
    sentCommit = commit;
    if (state == RaftStatus.State.REPLICATE) {
      if (entries > 0) {
        next += entries;
        inflights.add(next - 1, bytes);
      }
      paused = inflights.full();
    } else {
      paused = true;
    }
  }

  /**
   * Called when the member has acknowledged all entries up to {@code index}.
   *
   * @return whether {@link #match} has increased
   */
  boolean accepted(long index, long firstIndex) {
    boolean news = index > match;
    if (news) {
      match = index;
    }
    next = Math.max(next, index + 1);
    switch (state) {
      case PROBE -> {
        // The member may have sent this answer before it got a snapshot. Then the log no longer has
        // the entries after match, and REPLICATE would lead to another snapshot.
        if (index >= match && index + 1 >= firstIndex) {
          becomeReplicate();
        }
      }
      case SNAPSHOT -> {
        if (match + 1 >= firstIndex) {
          becomeReplicate();
        }
      }
      case REPLICATE -> {
        inflights.freeUpTo(index);
        paused = inflights.full();
      }
    }
    return news;
  }

  /**
   * Called when the member has rejected an AppendRequest.
   *
   * @param refused {@code prevIndex} of the rejected request
   * @param hint highest index at which the logs may agree
   * @return false if the answer is outdated and was ignored
   */
  boolean rejected(long refused, long hint) {
    if (state == RaftStatus.State.REPLICATE) {
      if (refused <= match) {
        return false;
      }
      becomeProbe();
      next = match + 1;
      return true;
    }
    if (state == RaftStatus.State.SNAPSHOT || next - 1 != refused) {
      return false;
    }
    next = Math.max(Math.min(refused, hint + 1), match + 1);
    sentCommit = Math.min(sentCommit, next - 1);
    paused = false;
    poked = true;
    return true;
  }

  /**
   * Called when the member has answered a heartbeat. It is alive, so one more AppendRequest may be
   * sent.
   */
  void heartbeatAnswered(long lastIndex) {
    active = true;
    paused = false;
    if (state == RaftStatus.State.PROBE || match < lastIndex) {
      poked = true;
    }
  }

  void becomeProbe() {
    reset(RaftStatus.State.PROBE);
    next = match + 1;
    sentCommit = Math.min(sentCommit, match);
    poked = true;
  }

  /** Begins again as after an election. A snapshot that is on its way is still awaited. */
  void forget(long lastIndex) {
    match = 0;
    if (state != RaftStatus.State.SNAPSHOT) {
      becomeProbe();
      next = lastIndex + 1;
    }
  }

  void becomeSnapshot() {
    reset(RaftStatus.State.SNAPSHOT);
    poked = false;
  }

  /**
   * Called when the outcome of a snapshot is known. The next AppendRequest waits until the member
   * answers the snapshot or a heartbeat.
   */
  void snapshotSent(long index, boolean success) {
    if (state != RaftStatus.State.SNAPSHOT) {
      return;
    }
    becomeProbe();
    if (success) {
      next = Math.max(match, index) + 1;
    }
    paused = true;
  }

  private void becomeReplicate() {
    reset(RaftStatus.State.REPLICATE);
    next = match + 1;
  }

  private void reset(RaftStatus.State newState) {
    state = newState;
    sentSynced = 0;
    paused = false;
    inflights.clear();
  }
}
