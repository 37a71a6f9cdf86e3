package dev.kelvin.group;

import dev.kelvin.meter.Histogram;
import dev.kelvin.raft.Entry;
import dev.kelvin.store.model.AppliedTerms;
import dev.kelvin.store.model.ClusterState;
import dev.kelvin.store.model.Position;
import dev.kelvin.store.model.StateMachine;
import dev.kelvin.store.model.StoreMeter;
import dev.kelvin.trace.RequestLog;
import java.util.List;
import java.util.concurrent.atomic.LongAdder;

/** Measures the slow operations of the store. The store itself must not use a clock. */
final class MeteredStateMachine implements StateMachine {

  private static final double NANOS_PER_MILLI = 1e6;

  private final StateMachine stateMachine;
  private final StoreMeter removal;

  // The buckets are etcd's, except for flushes and checkpoints, which etcd does not have.
  private final Histogram applies = Histogram.exponential(0.001, 2, 14);
  private final Histogram flushes = Histogram.exponential(0.001, 2, 16);
  private final Histogram checkpoints = Histogram.exponential(0.001, 2, 16);
  private final Histogram tidyPieces = Histogram.exponential(1, 2, 13);
  private final Histogram tidyWholes = Histogram.exponential(100, 2, 14);
  private final LongAdder slowApplies = new LongAdder();
  private volatile boolean installing;
  private volatile long tidiedMillis;

  /** Nanoseconds that the current removal has taken so far. Used by one thread. */
  private long tidying;

  /**
   * @param removal tells the removal of compacted data from other housekeeping
   */
  MeteredStateMachine(StateMachine stateMachine, StoreMeter removal) {
    this.stateMachine = stateMachine;
    this.removal = removal;
  }

  /** The time of each batch, in seconds. */
  Histogram applies() {
    return applies;
  }

  /** The number of batches that took longer than the request log allows. */
  long slowApplies() {
    return slowApplies.sum();
  }

  /** In seconds. */
  Histogram flushes() {
    return flushes;
  }

  /** In seconds. */
  Histogram checkpoints() {
    return checkpoints;
  }

  /** The time of each step that removes compacted data, in milliseconds. */
  Histogram tidyPieces() {
    return tidyPieces;
  }

  /** The total time of these steps until nothing was left to remove, in milliseconds. */
  Histogram tidyWholes() {
    return tidyWholes;
  }

  /**
   * When nothing was left to remove, in milliseconds since 1970; 0 if this has not happened yet.
   */
  long tidiedMillis() {
    return tidiedMillis;
  }

  boolean installing() {
    return installing;
  }

  @Override
  public void apply(List<Entry> entries, Listener listener) {
    long begin = System.nanoTime();
    stateMachine.apply(entries, listener);
    long took = System.nanoTime() - begin;
    applies.record(took / 1e9);
    if (RequestLog.current().applied(entries.size(), took)) {
      slowApplies.increment();
    }
  }

  @Override
  public long unflushedBytes() {
    return stateMachine.unflushedBytes();
  }

  @Override
  public void flush() {
    long begin = System.nanoTime();
    stateMachine.flush();
    flushes.recordSince(begin);
  }

  @Override
  public Snapshot checkpoint() {
    long begin = System.nanoTime();
    var snapshot = stateMachine.checkpoint();
    checkpoints.recordSince(begin);
    return snapshot;
  }

  @Override
  public void install(Snapshot snapshot) {
    installing = true;
    try {
      stateMachine.install(snapshot);
    } finally {
      installing = false;
    }
  }

  @Override
  public boolean housekeep() {
    long begin = System.nanoTime();
    long pieces = removal.removedPieces();
    long compactions = removal.removedCompactions();
    boolean worked = stateMachine.housekeep();
    if (removal.removedPieces() > pieces) {
      long took = System.nanoTime() - begin;
      tidyPieces.record(took / NANOS_PER_MILLI);
      tidying += took;
      if (removal.removedCompactions() > compactions) {
        tidyWholes.record(tidying / NANOS_PER_MILLI);
        tidying = 0;
        tidiedMillis = System.currentTimeMillis();
      }
    }
    return worked;
  }

  @Override
  public boolean awaitsLog() {
    return stateMachine.awaitsLog();
  }

  @Override
  public void logFollows() {
    stateMachine.logFollows();
  }

  @Override
  public boolean hasHousekeeping() {
    return stateMachine.hasHousekeeping();
  }

  @Override
  public Position applied() {
    return stateMachine.applied();
  }

  @Override
  public AppliedTerms terms() {
    return stateMachine.terms();
  }

  @Override
  public long exposedIndex() {
    return stateMachine.exposedIndex();
  }

  @Override
  public Position durable() {
    return stateMachine.durable();
  }

  @Override
  public ClusterState cluster() {
    return stateMachine.cluster();
  }

  @Override
  public void discard(Snapshot snapshot) {
    stateMachine.discard(snapshot);
  }

  @Override
  public void close() {
    stateMachine.close();
  }
}
