package dev.kelvin.replica;

import dev.kelvin.amnesia.AmnesiaGuard;
import dev.kelvin.amnesia.Standing;
import dev.kelvin.amnesia.WitnessFile;
import dev.kelvin.auth.Principal;
import dev.kelvin.log.DurableLog;
import dev.kelvin.peer.PeerMessage;
import dev.kelvin.peer.Transport;
import dev.kelvin.raft.Message.InstallSnapshot;
import dev.kelvin.raft.Raft;
import dev.kelvin.raft.RaftConfig;
import dev.kelvin.raft.RaftStatus;
import dev.kelvin.replica.Replica.Barrier;
import dev.kelvin.replica.Replica.Failure;
import dev.kelvin.store.command.CommandCodec;
import dev.kelvin.store.command.CommandKind;
import dev.kelvin.store.command.GrowthCheck;
import dev.kelvin.store.command.MemberChangeCodec;
import dev.kelvin.store.model.Outcome;
import dev.kelvin.store.model.Position;
import dev.kelvin.store.model.StateMachine;
import java.util.Optional;
import java.util.concurrent.Executor;
import java.util.concurrent.atomic.AtomicReference;
import java.util.function.Consumer;
import java.util.function.LongSupplier;
import java.util.random.RandomGenerator;

/**
 * Connects the parts of a replica: Raft core, log, state machine, transport, and the loops between
 * them. This class starts no thread and has no clock of its own. In production {@link
 * ReplicaThreads} runs the loops, in tests the simulator's scheduler does.
 */
public final class RaftReplica implements Replica, Transport.Receiver {
  private final Transport transport;
  private final ReplicaConfig config;
  private final CommandCodec codec;
  private final Mailbox mailbox;
  private final PendingProposals requests;
  private final ProposalMemory memory;
  private final Reads reads;
  private final ReplicaMeter meter;
  private final WitnessFile witnessFile;
  private final AmnesiaGuard guard;
  private final RaftLoop raftLoop;
  private final LogLoop logLoop;
  private final ApplyLoop applyLoop;
  private final BackgroundLoop background;
  private final StateMachine stateMachine;
  private final DiskSpace space = new DiskSpace();
  private volatile boolean stopping;

  /** Index of the last snapshot from the leader if the disk had no space for it, otherwise 0. */
  private volatile long refusedSnapshotIndex;

  /**
   * @param log the open log. If a crash interrupted the installation of a snapshot, the log is
   *     reset to the position of the state machine.
   * @param clockMillis the time since 1970, for skips of revisions
   * @throws IllegalStateException if the log and the state machine do not belong together
   */
  public RaftReplica(
      ReplicaConfig config,
      RaftConfig raftConfig,
      DurableLog log,
      WitnessFile witnessFile,
      StateMachine stateMachine,
      Transport transport,
      CommandCodec codec,
      ReplicaEvents events,
      LongSupplier clockMillis,
      RandomGenerator random) {
    this.config = config;
    this.codec = codec;
    this.stateMachine = stateMachine;
    this.witnessFile = witnessFile;
    refuse(mismatch(log, stateMachine.applied(), true));
    var lostEnd = mismatch(log, stateMachine.applied(), stateMachine.awaitsLog());
    refuse(lostEnd.filter(_ -> !witnessFile.acceptsLostEnd(random.nextLong())));
    align(log, stateMachine.applied());
    stateMachine.logFollows();
    var raft =
        new Raft(
            raftConfig,
            log,
            log.hardState(),
            stateMachine.cluster().membership(),
            stateMachine.applied().index(),
            stateMachine.terms().history(),
            random,
            events);
    var synced = new AtomicReference<>(log.hardState());
    guard =
        new AmnesiaGuard(
            raftConfig,
            raft,
            stateMachine,
            transport,
            witnessFile.record(),
            synced::get,
            clockMillis,
            events,
            random);
    mailbox = new Mailbox(config.maxRequests(), config.maxReads());
    memory = new ProposalMemory(config.memory());
    requests = new PendingProposals(config.maxRequests(), memory.own, config.incarnation());
    meter = new ReplicaMeter(requests::count);
    reads = new Reads(config.maxReads(), random.nextLong(), meter);
    this.transport = transport;
    var admission = new SpaceAdmission(space, codec);
    background =
        new BackgroundLoop(
            config,
            log,
            witnessFile,
            stateMachine,
            transport,
            mailbox,
            this::truncate,
            () -> status().peers(),
            new SpaceWait(space, DiskSpace.Waiting.BACKGROUND, events),
            new SpaceWait(space, DiskSpace.Waiting.SNAPSHOT, events));
    logLoop =
        new LogLoop(
            config.member(),
            log,
            message -> transport.send(guard.stamp(message)),
            synced::set,
            mailbox,
            background::logGrown,
            stateMachine::logFollows,
            events,
            new SpaceWait(space, DiskSpace.Waiting.LOG, events));
    applyLoop =
        new ApplyLoop(
            stateMachine,
            mailbox,
            requests,
            config.incarnation(),
            events,
            new SpaceWait(space, DiskSpace.Waiting.STORE, events));
    var proposer =
        new Proposer(config.member(), raft, requests, transport, admission, meter, events);
    raftLoop =
        new RaftLoop(
            raft,
            guard,
            mailbox,
            proposer,
            new ForwardedProposals(raft, memory.forwarded, transport, admission),
            reads,
            new EarlyReads(
                config.member(), raft, reads, stateMachine, transport, config.incarnation()),
            logLoop,
            applyLoop,
            background,
            transport,
            stateMachine,
            events,
            admission,
            meter,
            new WriteHangDetector(logLoop, admission, raftConfig.electionTicks()),
            raftConfig.heartbeatTicks());
  }

  /**
   * Completes the installation of a snapshot after a crash. A snapshot is installed in the state
   * machine first, then in the log. After a crash in between, the log ends before the snapshot, or
   * contains entries of another leader that were never committed. This method then resets the log,
   * so that it begins after the snapshot.
   *
   * @throws IllegalStateException if the log and the state machine do not belong together
   */
  public static void align(DurableLog log, Position applied) {
    refuse(mismatch(log, applied, true));
    if (!holds(log, applied)) {
      log.reset(applied.index(), applied.term());
    }
  }

  private static void refuse(Optional<String> mismatch) {
    mismatch.ifPresent(
        why -> {
          throw new IllegalStateException(why);
        });
  }

  private static boolean holds(DurableLog log, Position applied) {
    return applied.index() <= log.lastIndex() && log.term(applied.index()) == applied.term();
  }

  /**
   * Explains why the log does not fit the position that the store has applied. Empty if it fits.
   *
   * @param awaitsLog see {@link StateMachine#awaitsLog}
   */
  public static Optional<String> mismatch(DurableLog log, Position applied, boolean awaitsLog) {
    if (applied.index() < log.firstIndex() - 1) {
      return Optional.of(
          "the store has applied entry %d, but the log begins at %d: they do not belong together, or the store's file MANIFEST-* is damaged. Put this member's store back, or remove the member and join again with an empty directory."
              .formatted(applied.index(), log.firstIndex()));
    }
    if (!awaitsLog && !holds(log, applied)) {
      return Optional.of(
          "the store has applied entry %d of term %d, but the log ends at entry %d of term %d: the log has lost what this member had promised. Put its log back, or remove the member and join again with an empty directory."
              .formatted(applied.index(), applied.term(), log.lastIndex(), log.lastTerm()));
    }
    return Optional.empty();
  }

  private void truncate(long upTo) {
    logLoop.truncate(upTo);
  }

  @Override
  public void propose(
      CommandKind kind,
      Principal client,
      byte[] payload,
      Executor executor,
      Completion completion) {
    if (stopping) {
      executor.execute(() -> completion.failed(Failure.STOPPING));
      return;
    }
    int version = CommandCodec.version(kind, client, payload);
    var refusal = version == 1 ? null : CommandCodec.refusal(version, stateMachine.cluster());
    if (refusal != null) {
      executor.execute(() -> completion.done(new Outcome.Failed(refusal)));
      return;
    }
    // Deletes go on, because they free space and locks even if they get no answer.
    if (lagsForLackOfSpace()
        && GrowthCheck.adds(
            codec, codec.encode(kind, config.member(), config.incarnation(), 0, client, payload))) {
      executor.execute(() -> completion.failed(Failure.DISK_FULL));
      return;
    }
    boolean membership =
        kind == CommandKind.MEMBER && MemberChangeCodec.decode(payload).changesMembership();
    var pending =
        requests.register(
            request ->
                codec.encode(kind, config.member(), config.incarnation(), request, client, payload),
            payload.length,
            membership,
            executor,
            completion,
            raftLoop.now() + config.requestTimeoutTicks());
    if (pending == null) {
      executor.execute(() -> completion.failed(Failure.TOO_MANY_REQUESTS));
    } else if (!mailbox.put(pending)) {
      refuse(pending, Failure.TOO_MANY_REQUESTS);
    } else if (raftLoop.stopped()) {
      refuse(pending, Failure.STOPPING);
    }
  }

  @Override
  public DiskTrouble diskTrouble() {
    return new DiskTrouble(
        waitsForSpace(), raftLoop.writesHang(), raftLoop.overtaken() || lagsForLackOfSpace());
  }

  private boolean waitsForSpace() {
    return space.entriesWait() || lacksRoomForSnapshot();
  }

  /** Whether this member needs a snapshot, and the disk had no space for the last one. */
  public boolean lacksRoomForSnapshot() {
    return status().applied() < refusedSnapshotIndex;
  }

  /**
   * Whether the others go on without this member, because its disk is full. A request that waits
   * for this member to apply an entry would then time out.
   */
  private boolean lagsForLackOfSpace() {
    if (!waitsForSpace()) {
      return false;
    }
    var status = status();
    return status.leader() != status.member()
        && status.applied() < Math.max(status.commit(), refusedSnapshotIndex);
  }

  /** Fails a proposal that is in no log, unless the raft loop has failed it already. */
  private void refuse(PendingProposals.Pending pending, Failure failure) {
    if (requests.take(pending.request) != null) {
      pending.executor.execute(() -> pending.completion.failed(failure));
    }
  }

  @Override
  public void barrier(Executor executor, Barrier barrier) {
    if (stopping) {
      executor.execute(() -> barrier.failed(Failure.STOPPING));
      return;
    }
    var read = new Reads.Read(executor, barrier, raftLoop.now() + config.requestTimeoutTicks());
    if (lagsForLackOfSpace()) {
      executor.execute(() -> barrier.failed(Failure.DISK_FULL));
    } else if (!reads.admit()) {
      executor.execute(() -> barrier.failed(Failure.TOO_MANY_REQUESTS));
    } else if (!mailbox.reads.offer(read)) {
      reads.giveBack();
      executor.execute(() -> barrier.failed(Failure.TOO_MANY_REQUESTS));
    } else {
      mailbox.wake();
      if (raftLoop.stopped()) {
        raftLoop.failQueuedReads();
      }
    }
  }

  @Override
  public long incarnation() {
    return config.incarnation();
  }

  @Override
  public RaftStatus status() {
    return raftLoop.status();
  }

  @Override
  public long leaderSilenceTicks() {
    long heard = raftLoop.leaderHeardTick();
    return heard < 0 ? -1 : raftLoop.now() - heard;
  }

  @Override
  public void transferLeadership(long to) {
    mailbox.put(new LoopMessage.Transfer(to));
  }

  @Override
  public long term() {
    return raftLoop.status().term();
  }

  @Override
  public void receive(PeerMessage message) {
    if (!stopping) {
      mailbox.put(message);
    }
  }

  @Override
  public void snapshotOffered(InstallSnapshot message, boolean fits) {
    refusedSnapshotIndex = fits ? 0 : message.snapshot().index();
  }

  @Override
  public void receiveSnapshot(InstallSnapshot message, String path) {
    mailbox.put(new LoopMessage.SnapshotArrived(message, path));
  }

  @Override
  public void unreachable(long member) {
    mailbox.put(new LoopMessage.Unreachable(member));
  }

  /** Forbids or allows the shortcuts for three distant voters. They are allowed at first. */
  public void allowShortcuts(boolean allowed) {
    raftLoop.shortcutsAllowed = allowed;
  }

  /** Sets who gets the messages about leases. It must return at once. */
  public void listenForLeases(Consumer<PeerMessage.OfLeases> listener) {
    raftLoop.leaseListener = listener;
  }

  /** As {@link #listenForLeases}, for what members report about their clients. */
  public void listenForReports(Consumer<PeerMessage.Report> listener) {
    raftLoop.reportListener = listener;
  }

  public Standing standing() {
    return guard.standing();
  }

  /** Saves what this member has last seen of the others, when the loops have stopped. */
  public void saveWitness() {
    witnessFile.save(guard.lastRecord());
  }

  /** Counters of this replica since it was created. */
  public ReplicaMeter meter() {
    return meter;
  }

  /** The state of the disk space. The space monitor reports its measurements to this object. */
  public DiskSpace space() {
    return space;
  }

  @Override
  public boolean isShortOfSpace() {
    return space.isShort();
  }

  @Override
  public boolean makesRoom() {
    return space.makesRoom();
  }

  /**
   * Lets the loops that wait for disk space try again, and gives up log if space is tight. Must be
   * called from time to time.
   */
  public void trySpaceAgain() {
    if (space.isTight()) {
      logLoop.dropSpares();
      background.checkLog();
    }
    if (space.anyWaits()) {
      logLoop.spaceMayHaveCome();
      applyLoop.spaceMayHaveCome();
      background.spaceMayHaveCome();
    }
  }

  /**
   * Has the state machine flushed in the background, which frees the memory of its latest changes.
   * Does nothing if they take at most {@code keptBytes}, or if the disk is short of space.
   */
  public void trimMemory(long keptBytes) {
    background.trimMemory(keptBytes);
  }

  /** Must be called once for every 10 ms, before the next {@link #raftStep}. */
  public void tick() {
    mailbox.tick();
  }

  /**
   * Number of ticks after the last {@link #raftStep} at which the next one is due, if no input
   * comes before. Only for the thread of the raft loop.
   */
  public int awaitedTicks() {
    return raftLoop.awaitedTicks();
  }

  /**
   * Whether proposals wait for more after the last {@link #raftStep}. The caller decides how long,
   * with {@link #endHold}. Only for the thread of the raft loop.
   */
  public boolean holdsProposals() {
    return raftLoop.hold.isActive();
  }

  /** Lets the next {@link #raftStep} take the proposals that are held. Only for its thread. */
  public void endHold() {
    raftLoop.hold.expire();
  }

  /** Refuses all new requests. The raft loop's next batch fails all waiting requests. */
  public void stop() {
    stopping = true;
    mailbox.put(new LoopMessage.Stop());
  }

  /** Does one batch of the raft loop. Returns false if there was nothing to do. */
  public boolean raftStep() {
    return raftLoop.step();
  }

  boolean stopped() {
    return raftLoop.stopped();
  }

  boolean raftHasWork() {
    return raftLoop.hasWork();
  }

  public boolean logStep() {
    return logLoop.step();
  }

  public boolean applyStep() {
    return applyLoop.step();
  }

  public boolean backgroundStep() {
    return background.step();
  }

  Mailbox mailbox() {
    return mailbox;
  }

  LogLoop logLoop() {
    return logLoop;
  }

  ApplyLoop applyLoop() {
    return applyLoop;
  }

  BackgroundLoop background() {
    return background;
  }

  /** Gives back the memory of proposals, when the loops have stopped. */
  public void releaseMemory() {
    memory.close();
  }
}
