package dev.kelvin.raft;

import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.List;
import java.util.Set;

/**
 * The state and the work of a leader. An object of this class exists from the election until the
 * leader steps down. Inputs only change its state. {@link #flush} then sends all messages that are
 * due, once per batch of inputs.
 */
final class Leadership {
  private record Proposal(long lastIndex, long bytes) {}

  private final RaftConfig config;
  private final RaftLog log;
  private final Outbox out;
  private final long term;
  private final RaftListener listener;
  private final WriteLag lag;

  /**
   * Index of the first entry of this term. The leader does not commit an entry before it by
   * counting replicas.
   */
  private final long firstOwnIndex;

  private final ReadRounds reads = new ReadRounds();
  private final ArrayDeque<Proposal> uncommitted = new ArrayDeque<>();
  private Membership membership;
  private Progress[] peers = new Progress[0];
  private long[] matches = new long[0];
  private long uncommittedBytes;

  /** No membership change may be proposed until the entry at this index is applied. */
  private long pendingMembership;

  /** The highest index in a {@link Message.Synced}. Followers may have committed up to it. */
  private long announced;

  private long transferTarget;
  private boolean timeoutNowSent;
  private boolean givenAway;
  private int heartbeatElapsed;
  private int electionElapsed;
  private boolean heartbeatDue = true;
  private boolean settled;

  /** The members that abstain. {@link Roles} changes this set. */
  private final Set<Long> abstaining;

  /** See {@link Raft#leadsByAll}. */
  private boolean byAll;

  /** Starts leading: appends an empty entry, which commits the entries of earlier terms. */
  Leadership(
      RaftConfig config,
      RaftLog log,
      Outbox out,
      long term,
      long termId,
      Membership membership,
      Set<Long> abstaining,
      boolean byAll,
      RaftListener listener) {
    this.abstaining = abstaining;
    this.byAll = byAll;
    this.listener = listener;
    this.config = config;
    this.log = log;
    this.out = out;
    this.term = term;
    this.lag = new WriteLag(config.electionTicks());
    this.pendingMembership = log.lastIndex();
    this.firstOwnIndex = log.lastIndex() + 1;
    this.membership = Membership.EMPTY;
    setMembers(membership);
    for (Progress peer : peers) {
      peer.active = false;
    }
    append(EntryKind.NOOP, TermHistory.firstEntryData(termId));
  }

  private int append(EntryKind kind, byte[] data) {
    var entry = new Entry(log.lastIndex() + 1, term, kind, data);
    log.append(entry);
    return entry.size();
  }

  /** Uses a new membership from now on. */
  void membershipApplied(Membership applied) {
    setMembers(applied);
    if (transferTarget != 0 && !counts(transferTarget)) {
      endTransfer();
    }
    advanceCommit();
    finishReads();
  }

  void abstentionsChanged() {
    byAll &=
        abstaining.contains(config.member())
            || !Quorum.reached(membership.voters(), voter -> !abstaining.contains(voter));
    membershipApplied(membership);
  }

  boolean byAll() {
    return byAll;
  }

  /** See {@link Raft#reconnected}. */
  void reconnected(long member) {
    Progress peer = peer(member);
    if (peer != null) {
      peer.forget(log.lastIndex());
    }
  }

  private void setMembers(Membership members) {
    var all = new ArrayList<Progress>();
    for (long member : members.voters()) {
      all.add(progressOf(member, false));
    }
    for (long member : members.learners()) {
      all.add(progressOf(member, true));
    }
    membership = members;
    peers = all.toArray(new Progress[0]);
    matches = new long[peers.length];
  }

  private Progress progressOf(long member, boolean learner) {
    Progress progress = peer(member);
    if (progress == null) {
      var inflights = new Inflights(config.maxInflightMessages(), config.maxInflightBytes());
      progress = new Progress(member, log.lastIndex() + 1, inflights);
      // A new peer has until the next quorum check to answer.
      progress.active = true;
    }
    progress.learner = learner;
    progress.abstains = abstaining.contains(member);
    return progress;
  }

  private Progress peer(long member) {
    for (Progress progress : peers) {
      if (progress.member == member) {
        return progress;
      }
    }
    return null;
  }

  Raft.Accepted propose(List<byte[]> commands) {
    if (transferTarget != 0) {
      return Raft.Accepted.TRANSFERRING;
    }
    long bytes = 0;
    for (byte[] command : commands) {
      bytes += command.length + Entry.OVERHEAD;
    }
    if (uncommittedBytes > 0 && uncommittedBytes + bytes > config.maxUncommittedBytes()) {
      return Raft.Accepted.OVERLOADED;
    }
    for (byte[] command : commands) {
      append(EntryKind.COMMAND, command);
    }
    if (bytes > 0) {
      noteUncommitted(bytes);
    }
    return Raft.Accepted.YES;
  }

  Raft.Accepted proposeMembership(byte[] command) {
    if (transferTarget != 0) {
      return Raft.Accepted.TRANSFERRING;
    }
    if (!committedInTerm() || log.applied() < pendingMembership) {
      return Raft.Accepted.CHANGE_PENDING;
    }
    int bytes = append(EntryKind.MEMBERSHIP, command);
    pendingMembership = log.lastIndex();
    noteUncommitted(bytes);
    return Raft.Accepted.YES;
  }

  private void noteUncommitted(long bytes) {
    uncommitted.add(new Proposal(log.lastIndex(), bytes));
    uncommittedBytes += bytes;
  }

  /**
   * Whether an entry of this term is committed. Until then, the leader does not know which entries
   * of earlier terms are committed (dissertation, 6.4).
   */
  private boolean committedInTerm() {
    return log.commit() >= firstOwnIndex;
  }

  /**
   * Called once per tick.
   *
   * @return false if the leader did not hear from a quorum of voters for an election timeout. It
   *     must then step down (dissertation, 6.2).
   */
  boolean tick() {
    lag.tick(log.persistedIndex(), log.commit());
    if (lag.caughtUp()) {
      givenAway = false;
    }
    if (++heartbeatElapsed >= config.heartbeatTicks()) {
      heartbeatElapsed = 0;
      heartbeatDue = true;
    }
    if (++electionElapsed < config.electionTicks()) {
      return true;
    }
    electionElapsed = 0;
    settled = true;
    endTransfer();
    boolean quorum =
        Quorum.reached(membership.voters(), voter -> counts(voter) && active(voter))
            || (byAll && membership.voters().stream().allMatch(this::active));
    for (Progress peer : peers) {
      peer.wasActive = peer.active;
      peer.active = false;
      peer.checkLag(log.lastIndex());
    }
    return quorum;
  }

  int ticksUntilHeartbeat() {
    return config.heartbeatTicks() - heartbeatElapsed;
  }

  /** Whether a member is a voter that does not abstain. */
  private boolean counts(long member) {
    Progress peer = peer(member);
    return peer != null && peer.counts();
  }

  private boolean active(long member) {
    return member == config.member() || peer(member).active;
  }

  /** Called when {@link RaftLog#persistedIndex} of the leader's own log has changed. */
  void persisted() {
    advanceCommit();
  }

  void handle(Message.AppendResponse response) {
    Progress peer = peer(response.from());
    if (peer == null) {
      return;
    }
    peer.active = true;
    if (!response.accepted()) {
      long hint = response.hintIndex();
      if (response.hintTerm() > 0) {
        hint = log.lastIndexOfTermAtMost(hint, response.hintTerm());
      }
      if (peer.rejected(response.index(), hint)) {
        listener.probeStarted(peer.member, peer.next(), "its log differs");
      }
      return;
    }
    if (response.index() > log.lastIndex()) {
      throw LostEntriesException.ofLeader(response.from(), response.index(), log.lastIndex());
    }
    if (peer.accepted(response.index(), log.firstIndex())) {
      advanceCommit();
    }
  }

  void handle(Message.HeartbeatResponse response) {
    Progress peer = peer(response.from());
    if (peer == null) {
      return;
    }
    peer.heartbeatAnswered(log.lastIndex());
    if (peer.counts()) {
      reads.acknowledge(response.from(), response.round(), response.persisted());
      finishReads();
    }
  }

  void handle(Message.ReadIndexRequest request, boolean shortcuts) {
    if (shortcuts
        && settledTrio()
        && !stalled()
        && request.term() == term
        && counts(request.from())) {
      // The request proves what the sender's answer to a heartbeat would prove.
      answer(new ReadRounds.Read(request.from(), request.context()), readIndex());
    } else {
      read(request.from(), request.context());
    }
  }

  /** Whether the group has three voters and nobody else, and no change of that is in progress. */
  private boolean settledTrio() {
    return membership.voters().size() == 3
        && membership.learners().isEmpty()
        && membersSettled()
        && !byAll;
  }

  /**
   * Reads wait until what is announced is committed. With one follower in trouble, the disk of the
   * other one could otherwise stop them.
   */
  private boolean allKeepUp() {
    for (Progress peer : peers) {
      if (peer.member != config.member() && !peer.keepsUp()) {
        return false;
      }
    }
    return true;
  }

  /** Whether announced entries wait for followers that are in trouble. */
  private boolean stalled() {
    return announced > log.commit() && !allKeepUp();
  }

  /** Whether followers may commit by themselves, if the caller allows shortcuts. */
  boolean mayAnnounce() {
    return settledTrio() && allKeepUp();
  }

  /** No member has committed more than this, unless there is a later leader. */
  private long readIndex() {
    return Math.max(log.commit(), announced);
  }

  /**
   * Handles a read of this member or of another one. The read ends in a {@link Effects.ReadState}
   * or in a {@link Message.ReadIndexResponse}.
   */
  void read(long member, long context) {
    if (committedInTerm() && soleVoter() && !byAll) {
      answer(new ReadRounds.Read(member, context), readIndex());
    } else if (!reads.add(member, context)) {
      answer(new ReadRounds.Read(member, context), -1);
    }
  }

  private boolean soleVoter() {
    return membership.voters().size() == 1 && membership.voters().contains(config.member());
  }

  private void finishReads() {
    while (reads.confirmed(membership.voters(), config.member())) {
      long index = reads.index();
      if (index > log.commit() && stalled()) {
        // The entries may never be committed. A follower has committed only what it has written.
        long persisted = reads.persistedByOthers(membership.voters(), config.member());
        if (persisted < 0) {
          return;
        }
        index = Math.clamp(persisted, log.commit(), index);
      }
      for (ReadRounds.Read read : reads.finish()) {
        answer(read, index);
      }
    }
  }

  private void answer(ReadRounds.Read read, long index) {
    if (read.member() == config.member()) {
      out.read(read.context(), index);
    } else {
      out.send(
          new Message.ReadIndexResponse(
              config.member(), read.member(), term, read.context(), index));
    }
  }

  /** Ends this leadership. All reads fail, because they can no longer be confirmed. */
  void abandon() {
    for (ReadRounds.Read read : reads.abandon()) {
      answer(read, -1);
    }
  }

  boolean transfer(long to) {
    if (!counts(to) || to == config.member()) {
      return false;
    }
    if (to != transferTarget) {
      transferTarget = to;
      timeoutNowSent = false;
      // The transfer may take one election timeout from now.
      electionElapsed = 0;
      peer(to).poke();
      // The target takes over only after it has acknowledged this entry. This excludes a target
      // whose disk hangs: it could never write its own vote.
      append(EntryKind.NOOP, new byte[0]);
    }
    return true;
  }

  /**
   * Starts a transfer to the voter that has most of the log. It does so only once until this
   * leader's own writes have caught up.
   *
   * @return whether a transfer is in progress
   */
  boolean giveAway() {
    if (transferTarget == 0 && !givenAway) {
      givenAway = true;
      listener.overtaken();
      Progress successor = null;
      for (Progress peer : peers) {
        boolean may = peer.counts() && peer.member != config.member();
        if (may && (successor == null || peer.match() > successor.match())) {
          successor = peer;
        }
      }
      return successor != null && transfer(successor.member);
    }
    return transferTarget != 0;
  }

  /**
   * Whether the other members commit entries that this leader has not written, because its writes
   * hang or are much slower than theirs. If nothing is committed without this leader, it stays: no
   * other member could be elected without its vote.
   */
  boolean overtaken(boolean writesHang) {
    return log.commit() > log.persistedIndex() && (writesHang || lag.excessive());
  }

  private void endTransfer() {
    transferTarget = 0;
    timeoutNowSent = false;
  }

  long transferTarget() {
    return transferTarget;
  }

  void peerUnreachable(long member) {
    Progress peer = peer(member);
    if (peer != null && peer.state() == RaftStatus.State.REPLICATE) {
      peer.becomeProbe();
      listener.probeStarted(member, peer.next(), "messages to it were lost");
    }
  }

  void snapshotSent(long to, long index, boolean success) {
    Progress peer = peer(to);
    if (peer != null) {
      peer.snapshotSent(index, success);
    }
  }

  /**
   * Commits the entries that a majority has, if the last of them is of this term (Raft paper,
   * 5.4.2).
   */
  private void advanceCommit() {
    int count = 0;
    long ofAll = Long.MAX_VALUE;
    for (Progress peer : peers) {
      if (!peer.learner) {
        matches[count++] = peer.abstains ? 0 : match(peer);
        ofAll = Math.min(ofAll, match(peer));
      }
    }
    long index = byAll ? ofAll : Quorum.committed(matches, count);
    if (index < firstOwnIndex || index <= log.commit()) {
      return;
    }
    log.commitTo(index);
    while (!uncommitted.isEmpty() && uncommitted.peek().lastIndex() <= index) {
      uncommittedBytes -= uncommitted.remove().bytes();
    }
  }

  private long match(Progress peer) {
    return peer.member == config.member() ? log.persistedIndex() : peer.match();
  }

  /**
   * Sends what is due: entries, a new synced or commit index, heartbeats, the start of a read
   * round, and the {@link Message.TimeoutNow} of a transfer.
   *
   * @param nextRound number for the next read round
   * @return whether the number was used
   */
  boolean flush(long nextRound, int maxRounds, boolean shortcuts) {
    boolean announces = shortcuts && mayAnnounce();
    boolean roundStarted = false;
    // A stalled round may be over, because its entries are committed.
    finishReads();
    if (committedInTerm() && !byAll && reads.startable(maxRounds)) {
      reads.start(nextRound, readIndex());
      roundStarted = true;
      finishReads();
    }
    for (Progress peer : peers) {
      if (peer.member == config.member()) {
        continue;
      }
      if (heartbeatDue || (roundStarted && reads.round() != 0)) {
        long commit = Math.min(peer.match(), log.commit());
        out.send(new Message.Heartbeat(config.member(), peer.member, term, commit, reads.round()));
      }
      if (announces && peer.announce(log.persistedIndex())) {
        announced = log.persistedIndex();
        out.send(new Message.Synced(config.member(), peer.member, term, announced));
      }
      replicate(peer);
      if (peer.member == transferTarget && !timeoutNowSent && peer.match() == log.lastIndex()) {
        timeoutNowSent = true;
        out.send(new Message.TimeoutNow(config.member(), peer.member, term));
      }
    }
    heartbeatDue = false;
    return roundStarted;
  }

  private void replicate(Progress peer) {
    while (!peer.paused()) {
      long prev = peer.next() - 1;
      if (prev >= log.lastIndex() && !peer.emptyAppendDue(log.commit())) {
        return;
      }
      List<Entry> entries;
      long prevTerm;
      try {
        prevTerm = log.term(prev);
        entries =
            peer.inflights.full() ? List.of() : log.entries(peer.next(), config.maxMessageBytes());
      } catch (CompactedException gone) {
        // A member that does not answer could not receive a snapshot either.
        if (peer.active) {
          listener.snapshotNeeded(peer.member, peer.next());
          peer.becomeSnapshot();
          out.snapshot(peer.member);
        }
        return;
      }
      if (entries.isEmpty() && !peer.emptyAppendDue(log.commit())) {
        return;
      }
      out.send(
          new Message.AppendRequest(
              config.member(), peer.member, term, prev, prevTerm, log.commit(), entries));
      long bytes = 0;
      for (Entry entry : entries) {
        bytes += entry.size();
      }
      peer.sent(entries.size(), bytes, log.commit());
      if (prev < log.persistedIndex()) {
        // These entries may have been read from the disk. The rest follows with the next flush, so
        // that the other members do not wait for further reads.
        return;
      }
    }
  }

  /** See {@link RaftStatus}. */
  boolean settled() {
    return settled;
  }

  /** See {@link RaftStatus}. */
  boolean membersSettled() {
    return log.applied() >= Math.max(firstOwnIndex, pendingMembership);
  }

  List<RaftStatus.Peer> status() {
    var status = new ArrayList<RaftStatus.Peer>();
    for (Progress peer : peers) {
      if (peer.member != config.member()) {
        status.add(
            new RaftStatus.Peer(
                peer.member,
                peer.learner,
                peer.match(),
                peer.next(),
                peer.state(),
                (peer.active || peer.wasActive) && !peer.abstains));
      }
    }
    return status;
  }
}
