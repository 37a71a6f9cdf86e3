package dev.kelvin.replica;

import dev.kelvin.amnesia.AmnesiaGuard;
import dev.kelvin.peer.PeerMessage;
import dev.kelvin.peer.PeerMessage.Consensus;
import dev.kelvin.peer.PeerMessage.Forward;
import dev.kelvin.peer.PeerMessage.ForwardRefused;
import dev.kelvin.peer.Transport;
import dev.kelvin.raft.Effects;
import dev.kelvin.raft.Effects.Persist;
import dev.kelvin.raft.Raft;
import dev.kelvin.raft.RaftStatus;
import dev.kelvin.raft.SnapshotMeta;
import dev.kelvin.replica.Replica.Failure;
import dev.kelvin.store.model.StateMachine;
import dev.kelvin.store.model.StateMachine.Snapshot;
import java.util.ArrayDeque;
import java.util.List;
import java.util.function.Consumer;

/** Passes all inputs of a replica to its Raft core, and carries out the core's effects. */
final class RaftLoop {
  /**
   * Limit on the inputs that are taken from one queue before the core's effects are carried out.
   */
  private static final int MAX_BATCH = 512;

  /**
   * The most ticks that the core gets at once, from the awaited one on. After a long pause of the
   * process, more of them would make it campaign too early.
   */
  private static final int MAX_TICKS = 10;

  /** Interval, in ticks, at which deadlines are checked and held proposals are tried again. */
  private static final int PATROL_TICKS = 10;

  /** Heartbeats after which reads that wait for uncommitted entries ask for a new index. */
  private static final int STALL_HEARTBEATS = 5;

  private record Batch(long lastIndex, long admittedBytes) {}

  final ProposalHold hold = new ProposalHold();
  volatile boolean shortcutsAllowed = true;

  private final Raft raft;
  private final AmnesiaGuard guard;
  private final Mailbox mailbox;
  private final Proposer proposer;
  private final ForwardedProposals forwards;
  private final Reads reads;
  private final EarlyReads earlyReads;
  private final LogLoop logLoop;
  private final ApplyLoop applyLoop;
  private final BackgroundLoop background;
  private final Transport transport;
  private final StateMachine stateMachine;
  private final ReplicaEvents events;
  private final SpaceAdmission admission;
  private final ReplicaMeter meter;
  private final WriteHangDetector writes;
  private final int heartbeatTicks;
  private final CallbackBatch answers = new CallbackBatch();

  /** Writes that must wait until the current installation of a snapshot is finished. */
  private final ArrayDeque<Persist> heldWrites = new ArrayDeque<>();

  /** The log's number of syncs when proposals were last taken. */
  private long syncsWhenTaken;

  /** The batches that this leader has appended and not applied yet. */
  private final ArrayDeque<Batch> inFlight = new ArrayDeque<>();

  private final SnapshotSchedule sentSnapshots = new SnapshotSchedule();

  private Pipeline pipeline;
  private boolean installing;

  /** Whether a membership change was applied, and the log does not say yet that it is committed. */
  private boolean commitDue;

  /** A snapshot that has arrived, and that the core has not asked to install yet. */
  private LoopMessage.SnapshotArrived arrived;

  /** The last value that was passed to {@link Raft#writesHang}. */
  private volatile boolean writesHang;

  /** Whether the others go on without this member while its writes hang. */
  private volatile boolean overtaken;

  /** See {@link RaftReplica#awaitedTicks}. */
  private int awaitedTicks = 1;

  private volatile long now;
  private long applied;
  private long appliedTerm;
  private long readsMovedTick;
  private long shownTerm;
  private long shownLeader;
  private volatile boolean stopped;
  private volatile RaftStatus status;
  private volatile long leaderHeardTick = -1;

  volatile Consumer<PeerMessage.OfLeases> leaseListener = _ -> {};
  volatile Consumer<PeerMessage.Report> reportListener = _ -> {};

  RaftLoop(
      Raft raft,
      AmnesiaGuard guard,
      Mailbox mailbox,
      Proposer proposer,
      ForwardedProposals forwards,
      Reads reads,
      EarlyReads earlyReads,
      LogLoop logLoop,
      ApplyLoop applyLoop,
      BackgroundLoop background,
      Transport transport,
      StateMachine stateMachine,
      ReplicaEvents events,
      SpaceAdmission admission,
      ReplicaMeter meter,
      WriteHangDetector writes,
      int heartbeatTicks) {
    this.admission = admission;
    this.writes = writes;
    this.meter = meter;
    this.heartbeatTicks = heartbeatTicks;
    this.raft = raft;
    this.guard = guard;
    this.mailbox = mailbox;
    this.proposer = proposer;
    this.forwards = forwards;
    this.reads = reads;
    this.earlyReads = earlyReads;
    reads.removals(stateMachine.cluster().removed().size());
    this.logLoop = logLoop;
    this.applyLoop = applyLoop;
    this.background = background;
    this.transport = transport;
    this.stateMachine = stateMachine;
    this.events = events;
    this.applied = stateMachine.applied().index();
    this.appliedTerm = stateMachine.applied().term();
    this.status = raft.status();
    adapt(0);
  }

  private void adapt(long roundTripMicros) {
    pipeline = Pipeline.over(roundTripMicros);
    reads.limitAsked(pipeline.maxBatches());
    raft.limitReadRounds(pipeline.depth());
    raft.allowShortcuts(shortcutsAllowed && pipeline.distant());
    meter.shortcuts = raft.takesShortcuts();
  }

  RaftStatus status() {
    return status;
  }

  /** Whether the loop has stopped. All waiting requests have failed by then. */
  boolean stopped() {
    return stopped;
  }

  /** Fails the reads that this loop has not taken. Any thread may call this after the stop. */
  synchronized void failQueuedReads() {
    var failed = new CallbackBatch();
    for (var read = mailbox.reads.poll(); read != null; read = mailbox.reads.poll()) {
      var barrier = read.barrier();
      failed.add(read.executor(), () -> barrier.failed(Failure.STOPPING));
    }
    failed.flush();
  }

  /** Ticks since the start, as of the last batch. Deadlines are on the same scale. */
  long now() {
    return now;
  }

  int awaitedTicks() {
    return awaitedTicks;
  }

  boolean hasWork() {
    boolean gather = gated();
    if (gather != mailbox.proposalsGather) {
      mailbox.proposalsGather = gather;
    }
    boolean awaited =
        gather
            || reads.awaitApplied()
            || proposer.awaitsApplied()
            || appliedTerm != raft.term()
            || raft.holdsCommitted();
    if (awaited != mailbox.appliedAwaited) {
      mailbox.appliedAwaited = awaited;
    }
    return !mailbox.isEmptyButForProposals()
        || reads.due(raft)
        || proposer.due()
        || (!gather && waitingProposals() >= (hold.isActive() ? ProposalHold.ENOUGH : 1));
  }

  private int waitingProposals() {
    return mailbox.proposals.size() + forwards.size() + (proposer.largeDue() ? 1 : 0);
  }

  /**
   * Whether proposals should wait for now, to be taken in a larger batch; see {@link
   * #takeProposals}.
   */
  private boolean gated() {
    // A write may wait for disk space for a long time. Other proposals must be answered meanwhile.
    return !admission.writeWaits()
        && ((logLoop.busy() && !forwardsAtOnce()) || inFlight.size() >= pipeline.maxBatches());
  }

  /**
   * Whether this member is not the leader, and its proposals do not wait for its own log. Near the
   * leader they wait for one sync, but no longer: the log may be busy all the time with the entries
   * of the leader.
   */
  private boolean forwardsAtOnce() {
    return !raft.isLeader() && (pipeline.distant() || logLoop.syncs() != syncsWhenTaken);
  }

  /** Does one batch of work. Returns false if there was nothing to do. */
  boolean step() {
    if (stopped || !hasWork()) {
      return false;
    }
    if (writesHang) {
      // The disk may have recovered since the last tick. The core must know this before it handles
      // messages, because one of them may ask this member to take over leadership.
      watchWrites(0);
    }
    ticks(mailbox.takeTicks());
    for (var c = mailbox.control.poll(); c != null; c = mailbox.control.poll()) {
      control(c);
    }
    if (stopped) {
      answers.flush();
      return true;
    }
    for (int i = 0; i < MAX_BATCH; i++) {
      var message = mailbox.pollPeer();
      if (message == null) {
        break;
      }
      peer(message);
    }
    for (int i = 0; i < MAX_BATCH; i++) {
      var read = mailbox.reads.poll();
      if (read == null) {
        break;
      }
      reads.add(read);
    }
    guard.step(now, applied).ifPresent(background::save);
    boolean taking =
        !gated() && !hold.keeps(raft.isLeader() && !pipeline.distant() ? waitingProposals() : 0);
    if (taking) {
      takeProposals();
    }
    reads.ask(raft);
    long before = raft.lastIndex();
    proposer.dispatch(answers);
    if (taking) {
      forwards.propose();
    }
    if (raft.isLeader() && raft.lastIndex() > before) {
      inFlight.add(new Batch(raft.lastIndex(), admission.admittedBytes()));
    } else if (inFlight.isEmpty()) {
      admission.applied(admission.admittedBytes());
    }
    carryOut(raft.effects());
    noticeLeader();
    earlyReads.step(now, applied, answers);
    planRest();
    checkInvariants();
    answers.flush();
    return true;
  }

  /**
   * Lets an idle member sleep until the next heartbeat, election or patrol. To wake it for every
   * tick would take most of the CPU of an idle cluster.
   */
  private void planRest() {
    if (raft.leader() != 0
        && applied == raft.lastIndex()
        && !logLoop.busy()
        && !reads.canAsk(raft)) {
      // No tick may come soon to show what this step has changed.
      status = raft.status();
      awaitedTicks = Math.min(raft.ticksUntilDue(), PATROL_TICKS - (int) (now % PATROL_TICKS));
    } else {
      awaitedTicks = 1;
    }
  }

  /**
   * Takes the waiting proposals. Normally the loop calls this only while the log is idle and few
   * batches of this leader are in flight; {@link #gated} has the exceptions. A proposal that
   * arrives during a write could be durable only after the next write anyway. Larger batches also
   * cost less under load: the proposals of a batch share one write, one message per peer and one
   * wake-up.
   */
  private void takeProposals() {
    syncsWhenTaken = logLoop.syncs();
    proposer.take(mailbox.proposals, MAX_BATCH);
  }

  private void ticks(int ticks) {
    now += ticks;
    int felt = Math.min(ticks, awaitedTicks - 1 + MAX_TICKS);
    if (felt > 0) {
      watchWrites(felt);
    }
    for (int i = 0; i < felt; i++) {
      raft.tick();
    }
    if (ticks > 0) {
      status = raft.status();
      if (ticks > 2 * heartbeatTicks) {
        // Only a leader's status has peers. They are the receivers of the late heartbeats.
        meter.lateHeartbeats.add(status.peers().size());
      }
      if (now / PATROL_TICKS != (now - ticks) / PATROL_TICKS) {
        adapt(transport.roundTripMicros());
        overtaken = writesHang && raft.overtaken();
        if (overtaken) {
          turnAway();
        }
        proposer.retryHeld();
        proposer.expire(now, answers);
        reads.expire(now, raft.leader() != 0, answers);
        freeStalledReads();
      }
      sendSnapshots(status);
      sentSnapshots.releaseWhoCaughtUp(status, now, background::advance, background::release);
    }
  }

  /** The leader gives a lower index if no follower can write what it has announced. */
  private void freeStalledReads() {
    if (!reads.awaitApplied() || applied < status.commit()) {
      readsMovedTick = now;
    } else if (now - readsMovedTick >= STALL_HEARTBEATS * heartbeatTicks) {
      readsMovedTick = now;
      reads.askAgain();
    }
  }

  boolean writesHang() {
    return writesHang;
  }

  boolean overtaken() {
    return overtaken;
  }

  private void watchWrites(int ticks) {
    writes.passed(ticks);
    if (writes.hang() != writesHang) {
      writesHang = !writesHang;
      raft.writesHang(writesHang);
      events.writesHang(writesHang);
    }
  }

  /**
   * Fails all waiting requests. The other members go on without this member, which can apply
   * nothing while its writes hang. The clients may ask another member.
   */
  private void turnAway() {
    mailbox.proposals.clear();
    proposer.failAll(Failure.NO_LEADER, answers);
    reads.failAll(Failure.NO_LEADER, answers);
  }

  private void control(LoopMessage control) {
    switch (control) {
      case LoopMessage.Persisted(long term, long index) -> raft.persisted(term, index);
      case LoopMessage.ToSelf(var message) -> raft.step(message);
      case LoopMessage.Applied(long index, long term) -> applied(index, term);
      case LoopMessage.MembershipApplied(long index, var membership) -> {
        raft.membershipApplied(index, membership);
        commitDue = true;
      }
      case LoopMessage.ClusterChanged(var cluster) -> {
        transport.members(cluster);
        reads.removals(cluster.removed().size());
      }
      case LoopMessage.Unreachable(long member) -> {
        guard.unreachable(member);
        raft.peerUnreachable(member);
        if (member == raft.leader()) {
          raft.leaderConnectionLost(member);
        }
      }
      case LoopMessage.SnapshotSent sent -> {
        // A snapshot of an earlier term says nothing about what the member needs in this term.
        if (sent.term() == raft.term()) {
          sentSnapshots.add(sent, now);
          raft.snapshotSent(sent.to(), sent.snapshot().index(), sent.success());
        } else {
          background.release(sent.to());
        }
        meter.snapshotsSent.increment();
        events.snapshotSent(sent.to(), sent.snapshot(), sent.success());
      }
      case LoopMessage.SnapshotArrived snapshot -> snapshotArrived(snapshot);
      case LoopMessage.StoreInstalled(var snapshot, boolean success) ->
          storeInstalled(snapshot, success);
      case LoopMessage.LogReset(var snapshot) -> {
        raft.snapshotInstalled(snapshot, stateMachine.terms().history());
        applied(snapshot.index(), snapshot.term());
      }
      case LoopMessage.WitnessSaved(boolean success) -> guard.saved(success);
      case LoopMessage.Transfer(long to) -> raft.transferLeadership(to);
      case LoopMessage.Stop() -> {
        stopped = true;
        failQueuedReads();
        proposer.failAll(Failure.STOPPING, answers);
        reads.failAll(Failure.STOPPING, answers);
      }
    }
  }

  /**
   * Checks what must hold after each step. Assertions are enabled only in tests and in the
   * simulation.
   */
  private void checkInvariants() {
    // Otherwise proposals would wait for a batch that was applied already or is not in the log.
    assert inFlight.isEmpty()
            || (applied < inFlight.getFirst().lastIndex
                && inFlight.getFirst().lastIndex <= inFlight.getLast().lastIndex
                && inFlight.getLast().lastIndex <= raft.lastIndex())
        : "batches " + inFlight + " in flight, applied " + applied + ", last " + raft.lastIndex();
    // Otherwise the log would never get these writes.
    assert installing || heldWrites.isEmpty() : "writes are held back without a snapshot";
  }

  private void applied(long index, long term) {
    // Otherwise reads could be answered from an older state.
    assert index >= applied && term >= appliedTerm
        : "applied went back from " + applied + " to " + index;
    if (index <= applied) {
      return;
    }
    applied = index;
    raft.applied(index);
    reads.applied(index, answers);
    readsMovedTick = now;
    while (!inFlight.isEmpty() && inFlight.peek().lastIndex <= index) {
      admission.applied(inFlight.poll().admittedBytes);
    }
    if (term > appliedTerm) {
      appliedTerm = term;
      proposer.termApplied(term);
      reads.askAgain();
    }
  }

  private void snapshotArrived(LoopMessage.SnapshotArrived snapshot) {
    if (raft.installPending() || !guard.admits(snapshot.message())) {
      // Only one snapshot is handled at a time, until the log begins after it. The leader sends
      // another one if this member still needs it.
      discard(snapshot);
      return;
    }
    arrived = snapshot;
    raft.step(snapshot.message());
    if (!raft.installPending()) {
      discard(snapshot);
      arrived = null;
    }
  }

  private void storeInstalled(SnapshotMeta snapshot, boolean success) {
    installing = false;
    if (success) {
      // This node did not apply the entries that the snapshot covers, so it does not know their
      // outcome.
      proposer.overtaken(snapshot.term(), answers);
      logLoop.reset(snapshot);
    } else {
      raft.snapshotFailed();
    }
    for (var write = heldWrites.poll(); write != null; write = heldWrites.poll()) {
      logLoop.write(write);
    }
  }

  private void peer(PeerMessage message) {
    switch (message) {
      case Consensus consensus -> {
        if (guard.admits(consensus)) {
          raft.step(consensus.message());
        }
      }
      case PeerMessage.Session report -> guard.receive(report);
      case Forward forward -> forwards.add(forward);
      case PeerMessage.Report report -> reportListener.accept(report);
      case PeerMessage.OfLeases ofLeases -> leaseListener.accept(ofLeases);
      case PeerMessage.ExposureRequest request -> earlyReads.asked(request);
      case PeerMessage.ExposureResponse response -> earlyReads.answered(response, now, answers);
      case ForwardRefused(long from, long to, long term, var reason, var refused) ->
          proposer.refused(term, reason, refused, answers);
    }
  }

  private void carryOut(Effects effects) {
    for (var message : effects.messages()) {
      transport.send(guard.stamp(message));
    }
    if (effects.install() != null) {
      install(effects.install());
    }
    if (effects.persist() != null) {
      write(effects.persist());
    }
    if (commitDue) {
      // Otherwise, after a crash, the last voter could need the vote of a member that was removed.
      commitDue = false;
      write(new Persist(raft.hardState(), List.of(), List.of()));
    }
    if (!effects.committed().isEmpty()) {
      applyLoop.apply(effects.committed());
    }
    for (var read : effects.reads()) {
      reads.decided(read, applied, answers);
    }
    if (!effects.snapshotsTo().isEmpty()) {
      var current = raft.status();
      effects.snapshotsTo().forEach(to -> sentSnapshots.ask(to, current, now));
      sendSnapshots(current);
    }
  }

  private void write(Persist persist) {
    if (installing) {
      heldWrites.add(persist);
    } else {
      logLoop.write(persist);
    }
  }

  private void sendSnapshots(RaftStatus current) {
    for (long to : sentSnapshots.takeDue(current, now)) {
      background.sendSnapshot(to, current.term());
    }
  }

  private void install(SnapshotMeta meta) {
    if (arrived == null || !arrived.message().snapshot().equals(meta)) {
      throw new IllegalStateException("asked to install a snapshot that is not here: " + meta);
    }
    installing = true;
    applyLoop.install(meta, arrived.path());
    arrived = null;
  }

  private void discard(LoopMessage.SnapshotArrived snapshot) {
    stateMachine.discard(new Snapshot(snapshot.message().snapshot(), snapshot.path()));
  }

  private void noticeLeader() {
    if (!raft.isLeader()) {
      inFlight.clear();
    }
    if (raft.leader() != shownLeader || raft.term() != shownTerm) {
      boolean changed = raft.leader() != shownLeader;
      shownLeader = raft.leader();
      shownTerm = raft.term();
      status = raft.status();
      proposer.retryHeld();
      if (changed && shownLeader != 0) {
        meter.leaderChanges.increment();
      }
      if (changed || shownLeader != 0) {
        events.leader(shownTerm, shownLeader);
      }
    }
    if (shownLeader != 0) {
      leaderHeardTick = now;
    }
  }

  /** Tick at which a leader was last known; -1 if none was ever known. */
  long leaderHeardTick() {
    return leaderHeardTick;
  }
}
