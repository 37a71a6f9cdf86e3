package dev.kelvin.raft;

import java.util.List;
import java.util.random.RandomGenerator;

/**
 * The Raft core of one replica (Ongaro and Ousterhout, "In Search of an Understandable Consensus
 * Algorithm"; Ongaro's dissertation). Its design follows etcd-io/raft. It has no thread, clock,
 * lock or file. Inputs are method calls, all from one thread. After a batch of inputs, {@link
 * #effects} returns what the caller has to do. If an invariant is violated, a method throws {@link
 * IllegalStateException}. The replica must then stop.
 *
 * <p>The caller has these obligations:
 *
 * <ul>
 *   <li>It writes the contents of each {@link Effects.Persist} in order. When they are durable, it
 *       calls {@link #persisted} with the last entry written, or skips this call if there were no
 *       entries. Then it sends the messages in {@code after}. One sync may cover several writes.
 *   <li>If a message in {@code after} is addressed to this member itself, the caller passes it to
 *       {@link #step}. It is a candidate's own vote, which counts only once it is durable.
 *   <li>It reports applied entries with {@link #applied}, in order. For a MEMBERSHIP entry it calls
 *       {@link #membershipApplied} instead, or before, even if the entry changed nothing.
 *   <li>It answers an {@link Effects#install} with {@link #snapshotInstalled} or {@link
 *       #snapshotFailed}. The {@code install} may come with later effects than those of the step
 *       that brought the {@link Message.InstallSnapshot}, or never. It names the snapshot to
 *       install.
 * </ul>
 */
public final class Raft {
  private final RaftConfig config;
  private final RaftLog log;
  private final DurableTerm durable;
  private final Outbox out = new Outbox();
  private final Followership followership;
  private final ForwardedReads forwarded = new ForwardedReads();
  private final Roles roles;
  private long ticks;
  private long nextReadRound = 1;
  private int maxReadRounds = 1;
  private boolean shortcuts;

  /**
   * Restores a replica as a follower.
   *
   * @param log the persisted log
   * @param hardState the persisted hard state; {@link HardState#EMPTY} for a new replica
   * @param membership membership as of {@code applied}
   * @param applied index up to which the state machine has applied the log
   * @param appliedTerms the terms of the entries up to {@code applied}
   * @param random source of the random election timeouts, and of the IDs of terms
   * @param listener is informed about roles, refused votes and followers that lag
   */
  public Raft(
      RaftConfig config,
      EntrySource log,
      HardState hardState,
      Membership membership,
      long applied,
      TermHistory appliedTerms,
      RandomGenerator random,
      RaftListener listener) {
    this.config = config;
    this.log = new RaftLog(log, hardState.commit(), applied, appliedTerms);
    this.durable = new DurableTerm(hardState);
    var promises = new Promises(this.log, durable, out);
    this.followership = new Followership(config.member(), this.log, durable, out, promises);
    this.roles =
        new Roles(
            config,
            this.log,
            durable,
            out,
            promises,
            followership,
            forwarded,
            membership,
            random,
            listener);
    long lastTerm = this.log.lastTerm();
    if (lastTerm > hardState.term() && log.lastIndex() < log.firstIndex()) {
      // The replica crashed after it had installed a snapshot and before it had written the new
      // term. So it has not voted in that term.
      durable.set(lastTerm, 0);
    } else if (lastTerm > hardState.term()) {
      throw new IllegalStateException(
          "the log's last term is " + lastTerm + ", the hard state's only " + hardState.term());
    }
  }

  /** Must be called once for every 10 ms, before the inputs that come later. */
  public void tick() {
    ticks++;
    forwarded.expire(ticks, out);
    roles.tick();
  }

  /**
   * Number of ticks until a heartbeat or an election is due, at least 1. The caller can collect so
   * many ticks before it passes them on, unless another input comes.
   */
  public int ticksUntilDue() {
    return Math.max(1, roles.ticksUntilDue());
  }

  /**
   * Handles a message from another member, or a message from {@link Effects.Persist#after} that
   * this member addressed to itself. Outdated, misdirected and duplicate messages do no harm.
   */
  public void step(Message message) {
    if (message.to() != config.member()) {
      return;
    }
    if (message.from() == config.member()) {
      if (message instanceof Message.VoteResponse ballot && ballot.term() == term()) {
        // The vote cannot change again in this term, so the latest hard state is durable.
        durable.allDurable();
        roles.ownBallot(ballot);
      }
      return;
    }
    switch (message) {
      // Read messages change no term. Each gets an answer, or is one.
      case Message.ReadIndexRequest request -> handle(request);
      case Message.ReadIndexResponse response -> {
        if (forwarded.remove(response.context())) {
          out.read(response.context(), response.index());
        }
      }
      default -> {
        if (roles.admit(message)) {
          dispatch(message);
        }
      }
    }
  }

  private void dispatch(Message message) {
    switch (message) {
      case Message.VoteRequest request -> roles.handle(request);
      case Message.VoteResponse response -> roles.handle(response);
      case Message.AppendRequest request -> {
        roles.hear(request.from());
        followership.handle(request);
      }
      case Message.Heartbeat heartbeat -> {
        roles.hear(heartbeat.from());
        followership.handle(heartbeat);
      }
      case Message.InstallSnapshot install -> {
        roles.hear(install.from());
        followership.handle(install);
      }
      case Message.Synced synced -> {
        roles.hear(synced.from());
        followership.handle(synced);
      }
      case Message.AppendResponse response -> {
        if (isLeader()) {
          leadership().handle(response);
        }
      }
      case Message.HeartbeatResponse response -> {
        if (isLeader()) {
          leadership().handle(response);
        }
      }
      case Message.TimeoutNow now -> roles.toldToStand();
      case Message.ReadIndexRequest request -> handle(request);
      case Message.ReadIndexResponse response -> {}
    }
  }

  private void handle(Message.ReadIndexRequest request) {
    if (isLeader()) {
      leadership().handle(request, shortcuts);
    } else {
      out.send(
          new Message.ReadIndexResponse(
              config.member(), request.from(), term(), request.context(), -1));
    }
  }

  /** Result of a proposal. */
  public enum Accepted {
    YES,
    NOT_LEADER,
    /** A leadership transfer is in progress. Keep the proposals for the next leader. */
    TRANSFERRING,
    /** Too many bytes are uncommitted. */
    OVERLOADED,
    /**
     * Only for membership changes: another change is in progress, the leader has not committed an
     * entry of its term yet, or it has not applied all entries from before its election yet.
     */
    CHANGE_PENDING
  }

  /** Appends either all commands, in order, or none. */
  public Accepted propose(List<byte[]> commands) {
    return isLeader() ? leadership().propose(commands) : Accepted.NOT_LEADER;
  }

  /**
   * Appends a membership change. It takes effect when the caller reports it with {@link
   * #membershipApplied}. The core does not read the command. A change may add, remove, promote or
   * demote one member.
   */
  public Accepted proposeMembership(byte[] command) {
    return isLeader() ? leadership().proposeMembership(command) : Accepted.NOT_LEADER;
  }

  /**
   * Requests an index at which a local read is linearizable. Each request ends in exactly one
   * {@link Effects.ReadState}.
   *
   * @param context a number that this member has never used before, not even before a restart.
   *     Other members may not have noticed the restart.
   */
  public void readIndex(long context) {
    if (isLeader()) {
      leadership().read(config.member(), context);
    } else if (leader() != 0) {
      if (forwarded.add(context, ticks + config.electionTicks())) {
        out.send(new Message.ReadIndexRequest(config.member(), leader(), term(), context));
      } else {
        out.read(context, -1);
      }
    } else {
      out.read(context, -1);
    }
  }

  /**
   * Starts a leadership transfer to a voter (dissertation, 3.10). The leader gives it up after an
   * election timeout.
   *
   * @return whether a transfer to that member is now in progress
   */
  public boolean transferLeadership(long to) {
    return isLeader() && leadership().transfer(to);
  }

  /** Starts a pre-vote now, unless this member is the leader or must not campaign. */
  public void campaign() {
    roles.campaign(false);
  }

  /**
   * Hint that the connection to a member broke. If that member is the leader, this member no longer
   * ignores vote requests, and soon starts a pre-vote. A new message from the leader ends both.
   */
  public void leaderConnectionLost(long member) {
    roles.connectionLost(member);
  }

  /** Sets how many rounds of heartbeats may confirm reads at the same time. At first it is one. */
  public void limitReadRounds(int rounds) {
    maxReadRounds = rounds;
  }

  /**
   * Sets whether this member, as the leader of three voters, saves its followers a round trip for
   * reads and writes. All members should know {@link Message.Synced} then. It is safe to change
   * this at any time.
   */
  public void allowShortcuts(boolean allowed) {
    shortcuts = allowed;
  }

  /** Whether this member leads, and takes the shortcuts now. */
  public boolean takesShortcuts() {
    return shortcuts && isLeader() && leadership().mayAnnounce();
  }

  /**
   * Sets whether a member, which may be this one, has forgotten promises. It then gets entries and
   * answers as usual, but counts only in a quorum of all voters.
   */
  public void abstain(long member, boolean abstains) {
    roles.abstain(member, abstains);
  }

  /** Sets whether this member may campaign. At first it may. */
  public void allowCampaigns(boolean allowed) {
    roles.allowCampaigns(allowed);
  }

  /**
   * Reports that a member may have restarted or gone back. A leader forgets how much of the log
   * that member has, and a candidate forgets the votes of all others.
   */
  public void reconnected(long member) {
    roles.reconnected(member);
  }

  /**
   * Drops entries that are not committed here, from an index on, because the leader or a committed
   * entry contradicts them. Not while a snapshot is being installed.
   */
  public void discardFrom(long index) {
    roles.discardFrom(index);
  }

  /**
   * Whether this member leads by the votes of all voters, because those that do not abstain are no
   * majority. Entries that none of them has may have been committed before.
   */
  public boolean leadsByAll() {
    return isLeader() && leadership().byAll();
  }

  /** Hint that messages to a member were lost. The leader then probes that member's log again. */
  public void peerUnreachable(long member) {
    if (isLeader()) {
      leadership().peerUnreachable(member);
    }
  }

  /**
   * Reports whether this member's own writes hang: none has become durable for at least an election
   * timeout. While they hang, this member does not campaign. If it is the leader, it transfers its
   * leadership as soon as the other members commit entries that it cannot write.
   */
  public void writesHang(boolean hang) {
    roles.writesHang(hang);
  }

  /**
   * Whether other members have committed entries that are not known to be durable on this member.
   */
  public boolean overtaken() {
    return log.commit() > log.persistedIndex();
  }

  /**
   * Reports that a write and all writes before it are durable.
   *
   * @param term term of the last entry written
   * @param index index of the last entry written
   */
  public void persisted(long term, long index) {
    long mark = log.persisted(term, index);
    if (mark >= 0) {
      durable.durableUpTo(mark);
      if (isLeader()) {
        leadership().persisted();
      }
    }
  }

  /** Reports that all entries up to this index are applied. */
  public void applied(long index) {
    log.appliedTo(index);
  }

  /**
   * Whether committed entries are held back until the caller reports more entries as {@link
   * #applied}.
   */
  public boolean holdsCommitted() {
    return log.holdsCommitted();
  }

  /**
   * Reports that the MEMBERSHIP entry at this index, and all entries before it, are applied.
   *
   * @param membership the membership from now on
   */
  public void membershipApplied(long index, Membership membership) {
    log.appliedTo(index);
    roles.membershipApplied(membership);
  }

  /**
   * Reports the outcome of a snapshot that {@link Effects#snapshotsTo} requested.
   *
   * @param index index of the snapshot that was sent
   * @param success whether the whole snapshot arrived
   */
  public void snapshotSent(long to, long index, boolean success) {
    if (isLeader()) {
      leadership().snapshotSent(to, index, success);
    }
  }

  /**
   * Reports that the snapshot of {@link Effects#install} has replaced the state machine and the
   * log.
   *
   * @param terms the terms of the entries that the snapshot contains
   */
  public void snapshotInstalled(SnapshotMeta snapshot, TermHistory terms) {
    followership.installed(snapshot, terms);
    roles.adopt(snapshot.membership());
    if (leader() != 0 && !isLeader()) {
      followership.accept(leader(), snapshot.index());
    }
  }

  /**
   * Reports that the snapshot of {@link Effects#install} could not be installed. The state machine
   * and the log must be unchanged.
   */
  public void snapshotFailed() {
    followership.installEnded();
  }

  /**
   * Whether a snapshot is waiting to be installed or is being installed. Meanwhile, other snapshots
   * are ignored.
   */
  public boolean installPending() {
    return followership.installPending();
  }

  /** Returns what the caller has to do because of all inputs since the last call. */
  public Effects effects() {
    if (isLeader() && leadership().flush(nextReadRound, maxReadRounds, shortcuts)) {
      nextReadRound++;
    }
    followership.commitSynced();
    SnapshotMeta install = followership.takeInstall();
    Effects.Persist persist = takePersist();
    List<Entry> committed =
        followership.installPending() ? List.of() : log.takeCommitted(config.maxApplyingBytes());
    return new Effects(
        out.takeMessages(), persist, committed, out.takeReads(), out.takeSnapshots(), install);
  }

  private Effects.Persist takePersist() {
    if (log.held()) {
      return null;
    }
    if (log.quiet() && durable.durable()) {
      out.releaseAfter();
    }
    boolean write = durable.changed() || log.hasUnwritten();
    if (!write && !out.hasAfter()) {
      return null;
    }
    HardState hardState = write ? durable.take(log.commit()) : null;
    return new Effects.Persist(hardState, log.takeUnwritten(durable.mark()), out.takeAfter());
  }

  public RaftStatus status() {
    return new RaftStatus(
        config.member(),
        roles.role(),
        term(),
        leader(),
        log.commit(),
        log.applied(),
        log.firstIndex(),
        log.lastIndex(),
        roles.membership(),
        isLeader() ? leadership().transferTarget() : 0,
        isLeader() ? leadership().status() : List.of(),
        isLeader() && leadership().settled(),
        isLeader() && leadership().membersSettled());
  }

  public long term() {
    return durable.term();
  }

  /**
   * The current term and vote, and the commit index as far as the log is persisted. The caller may
   * write this after the effects that it has taken. It does so after a membership change, because a
   * new commit index alone does not cause a write.
   */
  public HardState hardState() {
    long commit = Math.min(log.commit(), log.persistedIndex());
    return new HardState(durable.term(), durable.vote(), commit);
  }

  /** The leader of the current term; 0 if none is known. */
  public long leader() {
    return roles.leader();
  }

  /** Index of the last entry, persisted or not. */
  public long lastIndex() {
    return log.lastIndex();
  }

  public long commit() {
    return log.commit();
  }

  /** The terms of all entries, persisted or not. It is a new object after each change. */
  public TermHistory terms() {
    return log.terms();
  }

  public boolean isLeader() {
    return leadership() != null;
  }

  private Leadership leadership() {
    return roles.leadership();
  }
}
