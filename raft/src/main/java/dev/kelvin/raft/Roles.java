package dev.kelvin.raft;

import dev.kelvin.raft.RaftStatus.Role;
import java.util.HashSet;
import java.util.Set;
import java.util.random.RandomGenerator;

/**
 * Keeps this member's role (Raft paper, figure 4), and the leader that it knows. All changes of
 * role and term happen here. Their causes are the time, messages, and applied membership changes.
 */
final class Roles {
  private final RaftConfig config;
  private final RaftLog log;
  private final DurableTerm durable;
  private final Outbox out;
  private final ElectionTimer timer;
  private final Election election;
  private final Followership followership;
  private final ForwardedReads forwarded;
  private final RaftListener listener;
  private final RandomGenerator random;

  /** See {@link Raft#abstain}. */
  private final Set<Long> abstaining = new HashSet<>();

  private Membership membership;

  private long leader;
  private Role role = Role.FOLLOWER;
  private Leadership leadership;

  private boolean writesHang;
  private boolean campaignsAllowed = true;

  /**
   * Term in which the leader asked this member to take over while a membership change was not
   * applied yet. The member campaigns when it has applied the change. 0 if there is no such
   * request.
   */
  private long toldToStand;

  /**
   * Starts as a follower that knows no leader.
   *
   * @param forwarded reads that fail when the leader changes
   * @param random source of the random election timeouts
   */
  Roles(
      RaftConfig config,
      RaftLog log,
      DurableTerm durable,
      Outbox out,
      Promises promises,
      Followership followership,
      ForwardedReads forwarded,
      Membership membership,
      RandomGenerator random,
      RaftListener listener) {
    this.config = config;
    this.log = log;
    this.durable = durable;
    this.out = out;
    this.timer = new ElectionTimer(config.electionTicks(), random);
    this.election = new Election(config.member(), log, durable, out, promises, listener);
    this.listener = listener;
    this.random = random;
    this.followership = followership;
    this.forwarded = forwarded;
    this.membership = membership;
  }

  Role role() {
    return role;
  }

  /** The leader of the current term; 0 if none is known. */
  long leader() {
    return leader;
  }

  /** Null unless this member is the leader. */
  Leadership leadership() {
    return leadership;
  }

  Membership membership() {
    return membership;
  }

  int ticksUntilDue() {
    return leadership != null ? leadership.ticksUntilHeartbeat() : timer.ticksLeft();
  }

  void tick() {
    if (leadership != null) {
      boolean quorum = leadership.tick();
      if (!quorum) {
        becomeFollower(durable.term(), 0, "it heard from no quorum for an election timeout");
      } else if (leadership.overtaken(writesHang) && !leadership.giveAway()) {
        becomeFollower(durable.term(), 0, "its own disk holds the others up");
      }
      return;
    }
    timer.tick();
    boolean due = timer.expired() || (leader == 0 && alone());
    // A candidate whose own vote is not durable yet does not campaign again: the new term would
    // make that vote void.
    if (due && (role != Role.CANDIDATE || durable.durable())) {
      campaign(false);
    }
  }

  /**
   * Whether this member is a follower in a group with a single voter. If it is that voter, it does
   * not have to wait for a leader.
   */
  private boolean alone() {
    return membership.voters().size() == 1 && role == Role.FOLLOWER;
  }

  private boolean promotable() {
    return !followership.installPending() && membership.voters().contains(config.member());
  }

  /**
   * Enters the term of a message if it is higher than the current one (Raft paper, 5.1). Pre-vote
   * requests and granted pre-votes do not change the term. Returns false if the message must be
   * dropped.
   */
  boolean admit(Message message) {
    if (message.term() < durable.term()) {
      refuseStale(message);
      return false;
    }
    if (message.term() == durable.term()) {
      return true;
    }
    switch (message) {
      case Message.VoteRequest request -> {
        if (!request.transfer() && leased()) {
          listener.voteRefused(request, "a leader was heard within the election timeout");
          return false;
        }
        if (request.transfer()) {
          listener.transferStarted(request.term());
        }
        if (!request.preVote()) {
          becomeFollower(request.term(), 0, "a candidate stands in a later term");
        }
      }
      case Message.VoteResponse response -> {
        if (!response.preVote() || !response.granted()) {
          becomeFollower(response.term(), 0, "another member is in a later term");
        }
      }
      case Message.AppendRequest request -> follow(request);
      case Message.Heartbeat heartbeat -> follow(heartbeat);
      case Message.InstallSnapshot install -> follow(install);
      case Message.Synced synced -> follow(synced);
      default -> becomeFollower(message.term(), 0, "another member is in a later term");
    }
    return true;
  }

  private void follow(Message ofLeader) {
    becomeFollower(ofLeader.term(), ofLeader.from(), "a leader of a later term was heard");
  }

  /**
   * Whether this member leads, or has heard a leader so recently that it must not help to elect
   * another one (dissertation, 4.2.3).
   */
  private boolean leased() {
    return leadership != null || (leader != 0 && timer.leased());
  }

  /** Tells the sender of an outdated message the current term, if the sender needs to know it. */
  private void refuseStale(Message message) {
    switch (message) {
      // With pre-vote, an outdated leader would otherwise never learn the current term (etcd issue
      // 8501).
      case Message.AppendRequest stale -> followership.refuse(stale.from());
      case Message.Heartbeat stale -> followership.refuse(stale.from());
      case Message.InstallSnapshot stale -> followership.refuse(stale.from());
      case Message.VoteRequest stale -> election.refuse(stale);
      default -> {}
    }
  }

  /** See {@link Raft#writesHang}. */
  void writesHang(boolean hang) {
    writesHang = hang;
    // Drops an earlier request to take over: the leader gives up sooner than a hanging disk
    // recovers.
    toldToStand = 0;
  }

  /** Called for every message from the leader of the current term. */
  void hear(long from) {
    if (leadership != null) {
      throw new IllegalStateException(
          "member " + from + " leads term " + durable.term() + ", which this member leads");
    }
    if (role != Role.FOLLOWER || leader != from) {
      if (leader != 0 && leader != from) {
        throw new IllegalStateException(
            "members " + leader + " and " + from + " both lead term " + durable.term());
      }
      becomeFollower(durable.term(), from, "the leader of this term was heard");
    }
    timer.heard();
    if (abstains() && durable.vote() == 0) {
      // The vote that this member has forgotten may have elected this leader.
      durable.set(durable.term(), from);
    }
  }

  private boolean abstains() {
    return !abstaining.isEmpty() && abstaining.contains(config.member());
  }

  /** See {@link Raft#abstain}. */
  void abstain(long member, boolean abstains) {
    if (!(abstains ? abstaining.add(member) : abstaining.remove(member))) {
      return;
    }
    if (abstains && member == config.member() && role != Role.FOLLOWER) {
      becomeFollower(durable.term(), 0, "it has forgotten what it had promised");
    } else if (leadership != null) {
      leadership.abstentionsChanged();
    }
  }

  void allowCampaigns(boolean allowed) {
    campaignsAllowed = allowed;
  }

  /** See {@link Raft#reconnected}. */
  void reconnected(long member) {
    election.forgetVotesOfOthers();
    if (leadership != null) {
      leadership.reconnected(member);
    }
  }

  /** See {@link Raft#discardFrom}. */
  void discardFrom(long index) {
    if (role != Role.FOLLOWER) {
      becomeFollower(durable.term(), 0, "another member contradicts the end of its log");
    }
    log.truncate(index);
  }

  /** See {@link Raft#leaderConnectionLost}. */
  void connectionLost(long member) {
    if (member != 0 && member == leader && leadership == null) {
      timer.suspect();
    }
  }

  void handle(Message.VoteRequest request) {
    if (election.answer(request, leader, followership.installPending())) {
      timer.restart();
    }
  }

  void handle(Message.VoteResponse response) {
    boolean expected =
        response.preVote()
            ? role == Role.PRE_CANDIDATE
                && (!response.granted() || response.term() == durable.term() + 1)
            : role == Role.CANDIDATE;
    if (expected) {
      election.record(response);
      decideElection();
    }
  }

  /**
   * Called when this member's own vote in the current term is durable. Its requests to the other
   * voters are sent at the same time.
   */
  void ownBallot(Message.VoteResponse ballot) {
    if (role == Role.CANDIDATE) {
      timer.candidacy();
    }
    handle(ballot);
  }

  /** Handles the leader's request to take over. */
  void toldToStand() {
    if (!writesHang && promotable() && log.membershipUnapplied()) {
      toldToStand = durable.term();
    } else {
      campaign(true);
    }
  }

  /**
   * Campaigns, unless this member is the leader or must not campaign.
   *
   * @param transfer whether the leader asked for it. The member then skips the pre-vote.
   */
  void campaign(boolean transfer) {
    if (leadership != null
        || writesHang
        || !campaignsAllowed
        || !promotable()
        || log.membershipUnapplied()) {
      return;
    }
    if (transfer) {
      listener.transferStarted(durable.term() + 1);
      becomeCandidate(true, "the leader hands over to it");
    } else {
      becomePreCandidate();
    }
  }

  private void decideElection() {
    switch (election.verdict(membership, abstaining)) {
      case WON -> {
        if (role == Role.PRE_CANDIDATE) {
          becomeCandidate(false, "a quorum would vote for it");
        } else {
          becomeLeader();
        }
      }
      case LOST -> {
        if (role == Role.PRE_CANDIDATE) {
          // The members that refused have a more complete log. One of them should campaign.
          becomeFollower(durable.term(), 0, "no quorum would vote for it");
        } else {
          // Usually other members are candidates in this term, too. The timer is not reset: if none
          // of them is elected, this member soon tries again.
          enter(durable.term(), 0);
          changeRole(Role.FOLLOWER, "no quorum voted for it");
        }
      }
      case PENDING -> {}
    }
  }

  private void enter(long newTerm, long newLeader) {
    if (newTerm != durable.term()) {
      durable.set(newTerm, 0);
    }
    if (leadership != null) {
      leadership.abandon();
      leadership = null;
    }
    if (newLeader != leader) {
      forwarded.failAll(out);
      leader = newLeader;
    }
  }

  private void changeRole(Role newRole, String reason) {
    role = newRole;
    listener.roleChanged(newRole, durable.term(), reason);
  }

  private void becomeFollower(long newTerm, long newLeader, String reason) {
    enter(newTerm, newLeader);
    changeRole(Role.FOLLOWER, reason);
    timer.reset();
  }

  private void becomePreCandidate() {
    enter(durable.term(), 0);
    timer.preVote();
    changeRole(Role.PRE_CANDIDATE, "it knows no leader");
    election.askPreVotes(membership);
    decideElection();
  }

  private void becomeCandidate(boolean transfer, String reason) {
    timer.reset();
    enter(durable.term() + 1, 0);
    changeRole(Role.CANDIDATE, reason);
    election.askVotes(membership, transfer);
  }

  private void becomeLeader() {
    enter(durable.term(), config.member());
    timer.heard();
    changeRole(Role.LEADER, "a quorum voted for it");
    leadership =
        new Leadership(
            config,
            log,
            out,
            durable.term(),
            random.nextLong(),
            membership,
            abstaining,
            !election.hasMajority(membership, abstaining),
            listener);
  }

  /** Called when a membership change was applied. */
  void membershipApplied(Membership applied) {
    adopt(applied);
    if (toldToStand == durable.term() && !log.membershipUnapplied()) {
      toldToStand = 0;
      campaign(true);
    }
  }

  /** Uses a new membership from now on. */
  void adopt(Membership adopted) {
    membership = adopted;
    boolean voter = adopted.voters().contains(config.member());
    if (leadership != null && voter) {
      leadership.membershipApplied(adopted);
    } else if (role != Role.FOLLOWER) {
      if (voter) {
        decideElection();
      } else {
        // This member was removed or demoted, so another member must lead (dissertation, 4.2.2).
        becomeFollower(durable.term(), 0, "it is no voter any more");
      }
    }
  }
}
