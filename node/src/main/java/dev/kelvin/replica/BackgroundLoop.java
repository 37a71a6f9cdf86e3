package dev.kelvin.replica;

import dev.kelvin.amnesia.WitnessFile;
import dev.kelvin.log.DurableLog;
import dev.kelvin.peer.Transport;
import dev.kelvin.proto.amnesia.WitnessRecord;
import dev.kelvin.raft.Message.InstallSnapshot;
import dev.kelvin.raft.RaftStatus;
import dev.kelvin.store.model.NoSpaceException;
import dev.kelvin.store.model.StateMachine;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.concurrent.atomic.AtomicLong;
import java.util.concurrent.atomic.AtomicReference;
import java.util.function.BooleanSupplier;
import java.util.function.LongConsumer;
import java.util.function.Supplier;
import org.jctools.queues.SpscUnboundedArrayQueue;

/**
 * Does the slow work of a replica, so that the other loops do not wait for it: snapshots for
 * members that have fallen behind, flushes that allow the log to be truncated, new log segments,
 * the witness record, and the state machine's housekeeping.
 */
final class BackgroundLoop {
  /** What a node with little disk space keeps of its log: the newest segment, and a whole one. */
  private static final int TIGHT_SEGMENTS = 2;

  private static final long NO_TRIM = Long.MAX_VALUE;

  private record Send(long to, long term) {}

  private final ReplicaConfig config;
  private final DurableLog log;
  private final WitnessFile witnessFile;
  private final AtomicReference<WitnessRecord> unsavedRecord = new AtomicReference<>();
  private final StateMachine stateMachine;
  private final Transport transport;
  private final Mailbox mailbox;
  private final LongConsumer truncate;
  private final Supplier<List<RaftStatus.Peer>> followers;
  private final SpscUnboundedArrayQueue<Send> sends = new SpscUnboundedArrayQueue<>(16);
  private final AtomicBoolean logGrown = new AtomicBoolean();

  /** The unflushed bytes above which one flush is wanted. */
  private final AtomicLong trimBytes = new AtomicLong(NO_TRIM);

  /**
   * The members that need a snapshot, and the term in which each snapshot was requested. Used only
   * by the background thread.
   */
  private final Map<Long, Long> wanted = new LinkedHashMap<>();

  /** Members to which a snapshot is being sent. */
  private final Set<Long> onTheWay = ConcurrentHashMap.newKeySet();

  /**
   * By member, the index of its last snapshot. The log keeps the entries after this index while the
   * snapshot is being sent, and then until {@link #release}, so that the member can catch up.
   */
  private final Map<Long, Long> held = new ConcurrentHashMap<>();

  /** The size of the log when it last could not be truncated as wanted; otherwise 0. */
  private volatile long stuckBytes;

  private final SpaceWait space;

  /**
   * Snapshots wait for disk space by themselves, so that the work that frees space goes on
   * meanwhile.
   */
  private final SpaceWait snapshotSpace;

  /**
   * Whether housekeeping has removed data since the last flush that was made to free disk space.
   */
  private boolean tidied;

  final Wakeup wakeup = new Wakeup();

  /**
   * @param truncate makes the log's thread truncate the log up to an index
   */
  BackgroundLoop(
      ReplicaConfig config,
      DurableLog log,
      WitnessFile witnessFile,
      StateMachine stateMachine,
      Transport transport,
      Mailbox mailbox,
      LongConsumer truncate,
      Supplier<List<RaftStatus.Peer>> followers,
      SpaceWait space,
      SpaceWait snapshotSpace) {
    this.config = config;
    this.log = log;
    this.witnessFile = witnessFile;
    this.stateMachine = stateMachine;
    this.transport = transport;
    this.mailbox = mailbox;
    this.truncate = truncate;
    this.space = space;
    this.snapshotSpace = snapshotSpace;
    this.followers = followers;
  }

  void sendSnapshot(long to, long term) {
    sends.add(new Send(to, term));
    wakeup.wake();
  }

  /** Saves one record at a time. */
  void save(WitnessRecord record) {
    unsavedRecord.set(record);
    wakeup.wake();
  }

  /** Called after each write to the log. Wakes this loop if the log is larger than its limit. */
  void logGrown() {
    if (logIsTooLarge() && logGrown.compareAndSet(false, true)) {
      wakeup.wake();
    }
  }

  /** Tries to truncate the log although it has not grown. Any thread may call this. */
  void checkLog() {
    stuckBytes = 0;
    logGrown();
  }

  private boolean logIsTooLarge() {
    long bytes = log.sizeOnDisk();
    return bytes > maxLogBytes() && bytes != stuckBytes;
  }

  private long maxLogBytes() {
    return space.isTight()
        ? Math.min(config.maxLogBytes(), TIGHT_SEGMENTS * log.segmentBytes())
        : config.maxLogBytes();
  }

  /** The index up to which the log is too large. */
  private long surplusIndex() {
    return log.baseWithin(Math.min(maxLogBytes(), config.maxLogBytes() / 2));
  }

  /** As {@link RaftReplica#trimMemory}. */
  void trimMemory(long keptBytes) {
    trimBytes.accumulateAndGet(keptBytes, Math::min);
    wakeup.wake();
  }

  boolean hasWork() {
    return !sends.isEmpty()
        || unsavedRecord.get() != null
        || (!snapshotSpace.on() && nextReceiver().isPresent())
        || (!space.on()
            && (logGrown.get()
                || trimBytes.get() != NO_TRIM
                || spareDue()
                || stateMachine.hasHousekeeping()
                || reclaims()));
  }

  /** Any thread may call this. */
  void spaceMayHaveCome() {
    space.mayEnd();
    snapshotSpace.mayEnd();
    wakeup.wake();
  }

  /** Does one piece of work. Returns false if there was nothing to do, or no disk space for it. */
  boolean step() {
    for (var send = sends.poll(); send != null; send = sends.poll()) {
      wanted.put(send.to, send.term);
    }
    var record = unsavedRecord.getAndSet(null);
    if (record != null) {
      mailbox.put(new LoopMessage.WitnessSaved(witnessFile.save(record)));
      return true;
    }
    return attempt(this::sendNext, snapshotSpace) || attempt(this::tidy, space);
  }

  /**
   * Does a piece of work, unless work of its kind waits for disk space. Work stays in its queue
   * until it is done. If it meets a full disk, it is tried again later.
   */
  private static boolean attempt(BooleanSupplier work, SpaceWait space) {
    if (space.on()) {
      return false;
    }
    try {
      boolean worked = work.getAsBoolean();
      space.end();
      return worked;
    } catch (NoSpaceException e) {
      space.begin(e);
      return false;
    }
  }

  private boolean sendNext() {
    var to = nextReceiver();
    to.ifPresent(member -> send(member, wanted.get(member)));
    return to.isPresent();
  }

  private boolean tidy() {
    if (logGrown.get()) {
      cutLog();
      logGrown.set(false);
      return true;
    }
    if (spareDue()) {
      log.prepareSpare();
      return true;
    }
    if (stateMachine.housekeep()) {
      tidied = true;
      return true;
    }
    if (reclaims()) {
      // Removed data occupies disk space until the removals themselves are flushed.
      stateMachine.flush();
      tidied = false;
      return true;
    }
    long keptBytes = trimBytes.getAndSet(NO_TRIM);
    if (keptBytes != NO_TRIM && !space.isShort() && stateMachine.unflushedBytes() > keptBytes) {
      stateMachine.flush();
      return true;
    }
    return false;
  }

  /** A log that is about to be truncated gets spares from that, without writing a file of zeros. */
  private boolean spareDue() {
    return log.spareWanted() && !logIsTooLarge();
  }

  private boolean reclaims() {
    return tidied && space.isShort();
  }

  /**
   * The next member that gets a snapshot. Only a few snapshots are sent at the same time, because
   * each keeps files on the disk in addition to the live ones. A member receives one snapshot at a
   * time.
   */
  private Optional<Long> nextReceiver() {
    return onTheWay.size() >= Transport.SNAPSHOTS_AT_ONCE
        ? Optional.empty()
        : wanted.keySet().stream().filter(to -> !onTheWay.contains(to)).findFirst();
  }

  private void send(long to, long term) {
    var snapshot = stateMachine.checkpoint();
    wanted.remove(to);
    var meta = snapshot.meta();
    onTheWay.add(to);
    held.put(to, meta.index());
    transport.sendSnapshot(
        new InstallSnapshot(config.member(), to, term, meta),
        snapshot,
        success -> {
          try {
            stateMachine.discard(snapshot);
          } finally {
            onTheWay.remove(to);
            mailbox.put(new LoopMessage.SnapshotSent(to, term, meta, success));
            wakeup.wake();
          }
        });
  }

  /**
   * The log no longer has to be kept for this member, unless another snapshot is being sent to it.
   * Any thread may call this.
   */
  void release(long member) {
    // The check and the removal are one step for the map. So a snapshot that is sent at the same
    // moment keeps its index.
    held.computeIfPresent(member, (to, index) -> onTheWay.contains(to) ? index : null);
    stuckBytes = 0;
  }

  /** The log need not be kept for what a member has by now. Any thread may call this. */
  void advance(RaftStatus.Peer peer) {
    held.computeIfPresent(peer.member(), (_, index) -> Math.max(index, peer.match()));
  }

  private void cutLog() {
    try {
      // Large values make the store flush by itself. Another flush would add a small file, and with
      // it merges.
      if (stateMachine.durable().index() < surplusIndex()) {
        stateMachine.flush();
      }
    } catch (NoSpaceException e) {
      // Entries that are durable in the state machine already may take the space that is missing.
      cutDurable();
      throw e;
    }
    cutDurable();
  }

  private void cutDurable() {
    long durable = stateMachine.durable().index();
    long wanted = Math.min(durable, Math.max(durable - config.keptEntries(), surplusIndex()));
    long upTo = wanted;
    for (long index : held.values()) {
      upTo = Math.min(upTo, index);
    }
    // A follower that only lags may have no room for a snapshot.
    long overLimit = log.baseWithin(config.maxLogBytes());
    for (var follower : followers.get()) {
      if (follower.active() && follower.match() >= overLimit) {
        upTo = Math.min(upTo, follower.match());
      }
    }
    // Otherwise every further write would try again, until the next segment begins.
    stuckBytes = upTo < wanted || wanted < log.firstIndex() ? log.sizeOnDisk() : 0;
    if (upTo >= log.firstIndex()) {
      truncate.accept(upTo);
    }
  }
}
