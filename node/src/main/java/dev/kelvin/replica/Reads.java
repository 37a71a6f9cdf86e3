package dev.kelvin.replica;

import dev.kelvin.raft.Effects.ReadState;
import dev.kelvin.raft.Raft;
import dev.kelvin.replica.Replica.Barrier;
import dev.kelvin.replica.Replica.Failure;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.PriorityQueue;
import java.util.concurrent.Executor;
import java.util.concurrent.atomic.AtomicInteger;

/**
 * The linearizable reads of this node that are not confirmed yet. A read first waits until the core
 * is asked for a read index, then for the answer, and then until the entries up to that index are
 * applied. Reads that wait at the same time share one request for an index. Used only by the raft
 * loop, except {@link #admit} and {@link #giveBack}.
 */
final class Reads {
  record Read(Executor executor, Barrier barrier, long deadline) {}

  /**
   * @param removals how many members the cluster had removed when the index was asked for
   */
  private record Asked(int removals, List<Read> reads) {}

  /**
   * @param number counts the indexes that have arrived
   */
  private record Ready(long index, long number, int removals, List<Read> reads) {}

  private final AtomicInteger credit;
  private final ReplicaMeter meter;
  private final PriorityQueue<Ready> ready =
      new PriorityQueue<>((a, b) -> Long.compare(a.index, b.index));
  private final Map<Long, Asked> asked = new HashMap<>();
  private List<Read> waiting = new ArrayList<>();
  private long nextContext;
  private int maxAsked = 1;
  private long readyCount;
  private int removals;

  /** That of the last reads for which all entries were applied; -1 before the first. */
  private int caughtUpRemovals = -1;

  /** Whether the last answer had no index. To ask again at once would most likely fail, too. */
  private boolean refused;

  /**
   * @param firstContext number of the first request for a read index. It is random at each start,
   *     so that no number is used twice.
   */
  Reads(int credit, long firstContext, ReplicaMeter meter) {
    this.meter = meter;
    this.credit = new AtomicInteger(credit);
    this.nextContext = firstContext;
  }

  /** Returns false if too many reads are waiting. Any thread may call this. */
  boolean admit() {
    if (credit.decrementAndGet() < 0) {
      credit.incrementAndGet();
      return false;
    }
    return true;
  }

  /** Takes back an {@link #admit} for a read that was not added. Any thread may call this. */
  void giveBack() {
    credit.incrementAndGet();
  }

  /** Limits the requests for a read index in progress. Further reads wait for the next request. */
  void limitAsked(int requests) {
    maxAsked = requests;
  }

  void add(Read read) {
    waiting.add(read);
  }

  /** Whether {@link #ask} would make a request. */
  boolean canAsk(Raft raft) {
    return !waiting.isEmpty() && asked.size() < maxAsked && raft.leader() != 0;
  }

  /** Whether that request should not wait for the next tick. */
  boolean due(Raft raft) {
    return !refused && canAsk(raft);
  }

  /** Asks the core for a read index for all waiting reads. */
  void ask(Raft raft) {
    if (!canAsk(raft)) {
      return;
    }
    long context = nextContext++;
    asked.put(context, new Asked(removals, waiting));
    waiting = new ArrayList<>();
    raft.readIndex(context);
  }

  void decided(ReadState state, long applied, CallbackBatch batch) {
    var request = asked.remove(state.context());
    if (request == null) {
      return;
    }
    var reads = request.reads;
    refused = state.index() < 0;
    if (refused) {
      meter.readIndexesFailed.increment();
      // The request can be repeated at any time, because a read changes nothing.
      waiting.addAll(reads);
    } else {
      ready.add(new Ready(state.index(), ++readyCount, request.removals, reads));
      applied(applied, batch);
    }
  }

  /** Whether reads are waiting for more entries to be applied. */
  boolean awaitApplied() {
    return !ready.isEmpty();
  }

  void applied(long index, CallbackBatch batch) {
    while (!ready.isEmpty() && ready.peek().index <= index) {
      var entry = ready.poll();
      caughtUpRemovals = Math.max(caughtUpRemovals, entry.removals);
      release(entry.reads, batch);
    }
  }

  /** Sets how many members the cluster has removed. */
  void removals(int count) {
    removals = count;
  }

  /** Whether this process has caught up with the leader since that many members were removed. */
  boolean hasCaughtUp(int sinceRemovals) {
    return caughtUpRemovals == sinceRemovals;
  }

  /** Returns a number that stands for the reads that wait for entries now. */
  long lastReady() {
    return readyCount;
  }

  /** Lets the reads of {@link #lastReady} go on without their entries. */
  void releaseEarly(long lastNumber, CallbackBatch batch) {
    ready.stream()
        .filter(entry -> entry.number <= lastNumber)
        .forEach(entry -> release(entry.reads, batch));
    ready.removeIf(entry -> entry.number <= lastNumber);
  }

  /**
   * Gets a new index for the reads that wait for entries. A new leader may have dropped these
   * entries, and an idle log would never be that long again.
   */
  void askAgain() {
    ready.forEach(entry -> waiting.addAll(entry.reads));
    ready.clear();
  }

  /** Fails the reads whose deadline has passed. */
  void expire(long now, boolean leaderKnown, CallbackBatch batch) {
    var failure = leaderKnown ? Failure.TIMEOUT : Failure.NO_LEADER;
    if (!waiting.isEmpty()) {
      var kept = new ArrayList<Read>(waiting.size());
      for (var read : waiting) {
        if (read.deadline <= now) {
          meter.slowReadIndexes.increment();
          fail(read, failure, batch);
        } else {
          kept.add(read);
        }
      }
      waiting = kept;
    }
    for (var request : asked.values()) {
      request.reads.removeIf(
          read -> {
            boolean expired = expired(read, now, batch);
            if (expired) {
              meter.slowReadIndexes.increment();
            }
            return expired;
          });
    }
    for (var entry : ready) {
      entry.reads.removeIf(read -> expired(read, now, batch));
    }
    // Nothing is applied while the disk is full. Entries without reads would then accumulate.
    ready.removeIf(entry -> entry.reads.isEmpty());
  }

  void failAll(Failure failure, CallbackBatch batch) {
    for (var read : waiting) {
      fail(read, failure, batch);
    }
    waiting.clear();
    asked.values().forEach(request -> request.reads.forEach(read -> fail(read, failure, batch)));
    asked.clear();
    ready.forEach(entry -> entry.reads.forEach(read -> fail(read, failure, batch)));
    ready.clear();
  }

  private boolean expired(Read read, long now, CallbackBatch batch) {
    if (read.deadline > now) {
      return false;
    }
    fail(read, Failure.TIMEOUT, batch);
    return true;
  }

  private void release(List<Read> reads, CallbackBatch batch) {
    credit.addAndGet(reads.size());
    for (var read : reads) {
      batch.add(read.executor, read.barrier::reached);
    }
  }

  private void fail(Read read, Failure failure, CallbackBatch batch) {
    credit.incrementAndGet();
    batch.add(read.executor, () -> read.barrier.failed(failure));
  }
}
