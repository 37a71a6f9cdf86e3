package dev.kelvin.raft;

import java.util.List;

/** A message between replicas. {@code term} is the sender's term, except where noted. */
public sealed interface Message {
  long from();

  long to();

  long term();

  /**
   * Requests a vote.
   *
   * @param term for a pre-vote, the term in which the sender would campaign; it has not entered
   *     that term yet
   * @param preVote whether the sender only asks if it would get the vote (dissertation, 9.6)
   * @param transfer whether the leader asked for this election. The receiver then grants its vote
   *     even if it has heard the leader recently.
   * @param commit index that the sender knows to be committed. A receiver that has this entry
   *     commits it, too. In this way a member that does not know of its promotion to voter yet
   *     learns that it may campaign.
   * @param commitTerm term of the entry at {@code commit}
   */
  record VoteRequest(
      long from,
      long to,
      long term,
      long lastIndex,
      long lastTerm,
      boolean preVote,
      boolean transfer,
      long commit,
      long commitTerm)
      implements Message {}

  /**
   * Answers a {@link VoteRequest}.
   *
   * @param term for a granted pre-vote, the term of the request
   */
  record VoteResponse(long from, long to, long term, boolean preVote, boolean granted)
      implements Message {}

  /** Replicates entries that follow the entry (prevIndex, prevTerm). */
  record AppendRequest(
      long from,
      long to,
      long term,
      long prevIndex,
      long prevTerm,
      long commit,
      List<Entry> entries)
      implements Message {}

  /**
   * Answers an {@link AppendRequest} or {@link InstallSnapshot}.
   *
   * @param index if accepted, the highest index that is durable and matches the leader's log; if
   *     rejected, the {@code prevIndex} of the request
   * @param hintIndex if rejected, the highest index that may match; otherwise 0
   * @param hintTerm if rejected, the term of the receiver's entry at {@code hintIndex}; otherwise 0
   */
  record AppendResponse(
      long from, long to, long term, boolean accepted, long index, long hintIndex, long hintTerm)
      implements Message {}

  /**
   * Keeps followers from campaigning, and confirms leadership for reads.
   *
   * @param commit commit index, but never higher than what the receiver is known to have
   * @param round number of the read round that this heartbeat confirms; 0 for none
   */
  record Heartbeat(long from, long to, long term, long commit, long round) implements Message {}

  /**
   * Answers a {@link Heartbeat}.
   *
   * @param persisted index up to which the sender's log is durable
   */
  record HeartbeatResponse(long from, long to, long term, long round, long persisted)
      implements Message {}

  /**
   * Tells a follower to install a snapshot. The transport sends it with the snapshot's files, and
   * delivers it when the files are complete and verified.
   */
  record InstallSnapshot(long from, long to, long term, SnapshotMeta snapshot) implements Message {}

  /** Asks the leader for an index at which reads are linearizable. */
  record ReadIndexRequest(long from, long to, long term, long context) implements Message {}

  /**
   * Answers a {@link ReadIndexRequest}.
   *
   * @param index the read is linearizable once entries up to this index are applied. -1 means that
   *     the request was refused: ask again with a new context.
   */
  record ReadIndexResponse(long from, long to, long term, long context, long index)
      implements Message {}

  /** Tells a follower that has caught up to campaign at once (dissertation, 3.10). */
  record TimeoutNow(long from, long to, long term) implements Message {}

  /**
   * Tells a voter that the leader's log is durable up to an index, and that the two of them are a
   * quorum for these entries. It needs no answer.
   */
  record Synced(long from, long to, long term, long index) implements Message {}
}
