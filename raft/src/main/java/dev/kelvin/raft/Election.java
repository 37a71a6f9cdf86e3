package dev.kelvin.raft;

import java.util.Set;

/**
 * Requests, gives and counts votes (Raft paper, 5.2 and 5.4.1) and pre-votes (dissertation, 9.6).
 * {@link Roles} decides whether this member may campaign, and what follows from the result.
 */
final class Election {
  private final long member;
  private final RaftLog log;
  private final DurableTerm durable;
  private final Outbox out;
  private final Promises promises;
  private final RaftListener listener;
  private Votes votes = new Votes();

  Election(
      long member,
      RaftLog log,
      DurableTerm durable,
      Outbox out,
      Promises promises,
      RaftListener listener) {
    this.member = member;
    this.log = log;
    this.durable = durable;
    this.out = out;
    this.promises = promises;
    this.listener = listener;
  }

  /** Asks the other voters whether they would vote for this member in the next term. */
  void askPreVotes(Membership membership) {
    votes = new Votes();
    votes.record(member, true);
    for (long voter : membership.voters()) {
      if (voter != member) {
        out.send(request(voter, durable.term() + 1, true, false));
      }
    }
  }

  /** Votes for this member in the current term, and requests the votes of the other voters. */
  void askVotes(Membership membership, boolean transfer) {
    votes = new Votes();
    durable.set(durable.term(), member);
    // The requests are sent only after the write, like this member's own vote. After a crash, this
    // member must not campaign in the same term again, and its log must not be shorter than the log
    // for which it requested votes.
    out.sendAfter(new Message.VoteResponse(member, member, durable.term(), false, true));
    for (long voter : membership.voters()) {
      if (voter != member) {
        out.sendAfter(request(voter, durable.term(), false, transfer));
      }
    }
  }

  private Message.VoteRequest request(long voter, long term, boolean preVote, boolean transfer) {
    return new Message.VoteRequest(
        member,
        voter,
        term,
        log.lastIndex(),
        log.lastTerm(),
        preVote,
        transfer,
        log.commit(),
        log.termOrZero(log.commit()));
  }

  /** Records a response in the current election or pre-vote. */
  void record(Message.VoteResponse response) {
    votes.record(response.from(), response.granted());
  }

  void forgetVotesOfOthers() {
    votes.retain(member);
  }

  /** Where the votes of those that do not abstain are no majority, it takes all voters. */
  Quorum.Verdict verdict(Membership membership, Set<Long> abstaining) {
    var verdict = votes.verdict(membership.voters());
    boolean counts =
        hasMajority(membership, abstaining)
            || membership.voters().stream().allMatch(votes::granted);
    return verdict == Quorum.Verdict.WON && !counts ? Quorum.Verdict.PENDING : verdict;
  }

  /** Whether a majority has voted for this member, and neither it nor they abstain. */
  boolean hasMajority(Membership membership, Set<Long> abstaining) {
    return !abstaining.contains(member)
        && Quorum.reached(
            membership.voters(), voter -> votes.granted(voter) && !abstaining.contains(voter));
  }

  /** Refuses a candidate of an earlier term, and tells it the current term. */
  void refuse(Message.VoteRequest stale) {
    listener.voteRefused(stale, "its term is over");
    promises.send(
        new Message.VoteResponse(member, stale.from(), durable.term(), stale.preVote(), false));
  }

  /**
   * Answers a candidate of the current term, or a pre-vote request.
   *
   * @param leader leader of the current term; 0 if none is known
   * @param installing whether a snapshot is being installed. It may have replaced the persisted log
   *     already, so the candidate's commit index is ignored.
   * @return whether this member gave its vote; false for a pre-vote
   */
  boolean answer(Message.VoteRequest request, long leader, boolean installing) {
    if (!installing
        && request.commit() > log.commit()
        && log.matches(request.commit(), request.commitTerm())) {
      log.commitTo(request.commit());
    }
    boolean free =
        durable.vote() == request.from()
            || (durable.vote() == 0 && leader == 0)
            || (request.preVote() && request.term() > durable.term());
    boolean upToDate = log.upToDate(request.lastIndex(), request.lastTerm());
    boolean granted = free && upToDate;
    if (!granted) {
      listener.voteRefused(
          request,
          free ? "its log is behind" : "this member voted, or knows a leader, in that term");
    }
    boolean given = granted && !request.preVote();
    if (given) {
      durable.set(durable.term(), request.from());
    }
    long answered = granted ? request.term() : durable.term();
    promises.send(
        new Message.VoteResponse(member, request.from(), answered, request.preVote(), granted));
    return given;
  }
}
