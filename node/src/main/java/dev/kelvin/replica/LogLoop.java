package dev.kelvin.replica;

import dev.kelvin.log.DurableLog;
import dev.kelvin.log.LogFullException;
import dev.kelvin.raft.Effects.Persist;
import dev.kelvin.raft.HardState;
import dev.kelvin.raft.Message;
import dev.kelvin.raft.SnapshotMeta;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.concurrent.atomic.AtomicLong;
import java.util.function.Consumer;
import org.jctools.queues.MpscUnboundedArrayQueue;

/**
 * Writes what the Raft core wants to be durable. Each batch appends everything that waits, syncs
 * once, and only then sends the messages that promise durability.
 */
final class LogLoop {
  private sealed interface Task {
    record Write(Persist persist) implements Task {}

    record Reset(SnapshotMeta snapshot) implements Task {}
  }

  /**
   * Limit on the waiting writes. Beyond it, writes that contain only messages are dropped. While
   * the disk is full, each heartbeat of the leader leads to one of them.
   */
  private static final int MAX_WAITING = 4096;

  private final long member;
  private final DurableLog log;
  private final Consumer<Message> peers;
  private final Consumer<HardState> synced;
  private final Mailbox mailbox;
  private final MpscUnboundedArrayQueue<Task> tasks = new MpscUnboundedArrayQueue<>(256);
  private final AtomicInteger writes = new AtomicInteger();
  private final AtomicLong progress = new AtomicLong();
  private final AtomicLong syncs = new AtomicLong();
  private final AtomicLong cutTo = new AtomicLong();
  private final AtomicBoolean sparesUnwanted = new AtomicBoolean();
  private final List<Message> after = new ArrayList<>();
  private final Runnable grown;
  private final Runnable follows;
  private final ReplicaEvents events;
  private final SpaceWait space;
  final Wakeup wakeup = new Wakeup();

  /**
   * @param synced gets the hard state after each sync
   * @param grown called after each write, so that the size of the log can be checked
   * @param follows called when the log begins after a snapshot that the state machine has installed
   */
  LogLoop(
      long member,
      DurableLog log,
      Consumer<Message> peers,
      Consumer<HardState> synced,
      Mailbox mailbox,
      Runnable grown,
      Runnable follows,
      ReplicaEvents events,
      SpaceWait space) {
    this.member = member;
    this.log = log;
    this.peers = peers;
    this.synced = synced;
    this.mailbox = mailbox;
    this.grown = grown;
    this.follows = follows;
    this.events = events;
    this.space = space;
  }

  /** Whether a write is waiting or in progress. */
  boolean busy() {
    return writes.get() > 0;
  }

  /** A number that changes with each completed append and sync. Any thread may call this. */
  long progress() {
    return progress.get();
  }

  /** Number of completed syncs. Any thread may call this. */
  long syncs() {
    return syncs.get();
  }

  void write(Persist persist) {
    boolean onlyMessages = persist.hardState() == null && persist.entries().isEmpty();
    if (onlyMessages && writes.get() >= MAX_WAITING) {
      // Messages may get lost. The other member repeats its request.
      return;
    }
    writes.incrementAndGet();
    tasks.add(new Task.Write(persist));
    wakeup.wake();
  }

  void reset(SnapshotMeta snapshot) {
    tasks.add(new Task.Reset(snapshot));
    wakeup.wake();
  }

  /** Requests that the log drop its entries up to this index. Any thread may call this. */
  void truncate(long upTo) {
    cutTo.accumulateAndGet(upTo, Math::max);
    wakeup.wake();
  }

  /** Requests {@link DurableLog#dropSpares}. Any thread may call this. */
  void dropSpares() {
    sparesUnwanted.set(true);
    wakeup.wake();
  }

  boolean hasWork() {
    return cutTo.get() > 0 || sparesUnwanted.get() || writable();
  }

  private boolean writable() {
    return !tasks.isEmpty() && !space.on();
  }

  /** Any thread may call this. */
  void spaceMayHaveCome() {
    space.mayEnd();
    wakeup.wake();
  }

  /** Does one batch of work. Returns false if there was nothing to do. */
  boolean step() {
    // The truncation does not queue behind the writes: a write may be waiting for the space that it
    // frees.
    long cut = cutTo.getAndSet(0);
    if (cut > 0) {
      truncatePrefix(cut);
    }
    if (sparesUnwanted.getAndSet(false)) {
      log.dropSpares();
    }
    if (!writable()) {
      return cut > 0;
    }
    boolean full = false;
    boolean appended = false;
    long lastIndex = 0;
    long lastTerm = 0;
    int taken = 0;
    // A task is removed from the queue only when it is done. A write that meets a full disk stays
    // first, and all later ones wait.
    for (var task = tasks.peek(); task != null && !full; task = tasks.peek()) {
      if (task instanceof Task.Reset(var snapshot)) {
        finish(appended, lastTerm, lastIndex, taken);
        appended = false;
        lastIndex = 0;
        taken = 0;
        full = !written(() -> log.reset(snapshot.index(), snapshot.term()));
        if (!full) {
          tasks.poll();
          follows.run();
          mailbox.put(new LoopMessage.LogReset(snapshot));
        }
        continue;
      }
      var persist = ((Task.Write) task).persist();
      if (persist.hardState() != null || !persist.entries().isEmpty()) {
        full = !written(() -> log.append(persist.hardState(), persist.entries()));
        if (full) {
          break;
        }
        appended = true;
      }
      tasks.poll();
      taken++;
      progress.lazySet(progress.get() + 1);
      if (!persist.entries().isEmpty()) {
        lastIndex = persist.entries().getLast().index();
        lastTerm = persist.entries().getLast().term();
      }
      after.addAll(persist.after());
    }
    finish(appended, lastTerm, lastIndex, taken);
    return !full || taken > 0;
  }

  private boolean written(Runnable write) {
    try {
      write.run();
    } catch (LogFullException e) {
      space.begin(e);
      return false;
    }
    space.end();
    return true;
  }

  private void truncatePrefix(long upTo) {
    long before = log.firstIndex();
    log.truncatePrefix(upTo, space.isTight());
    if (log.firstIndex() > before) {
      space.mayEnd();
      events.logTruncated(log.firstIndex(), log.sizeOnDisk());
    }
  }

  private void finish(boolean appended, long lastTerm, long lastIndex, int taken) {
    if (appended) {
      log.sync();
      synced.accept(log.hardState());
      progress.lazySet(progress.get() + 1);
      syncs.lazySet(syncs.get() + 1);
    }
    // Done before the raft loop learns of the sync, so that the loop can take the next proposals in
    // the same turn.
    writes.addAndGet(-taken);
    if (lastIndex > 0) {
      mailbox.put(new LoopMessage.Persisted(lastTerm, lastIndex));
    }
    for (var message : after) {
      if (message.to() == member) {
        mailbox.put(new LoopMessage.ToSelf(message));
      } else {
        peers.accept(message);
      }
    }
    after.clear();
    mailbox.wake();
    if (appended) {
      grown.run();
    }
  }
}
