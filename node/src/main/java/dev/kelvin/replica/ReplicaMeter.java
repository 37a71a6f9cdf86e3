package dev.kelvin.replica;

import java.util.concurrent.atomic.LongAdder;
import java.util.function.IntSupplier;

/** Counters of a replica. A successful request updates none of them. */
public final class ReplicaMeter {
  final LongAdder leaderChanges = new LongAdder();
  final LongAdder proposalsFailed = new LongAdder();
  final LongAdder readIndexesFailed = new LongAdder();
  final LongAdder slowReadIndexes = new LongAdder();
  final LongAdder lateHeartbeats = new LongAdder();
  final LongAdder snapshotsSent = new LongAdder();
  volatile boolean shortcuts;
  private final IntSupplier pending;

  /**
   * @param pending returns the number of proposals without outcome; may take some microseconds
   */
  public ReplicaMeter(IntSupplier pending) {
    this.pending = pending;
  }

  /** How often this node learned of a leader when it knew none or another one. */
  public long leaderChanges() {
    return leaderChanges.sum();
  }

  /** Proposals of this node that failed because of a timeout or because there was no leader. */
  public long proposalsFailed() {
    return proposalsFailed.sum();
  }

  /** Proposals of this node that have no outcome yet. */
  public int proposalsPending() {
    return pending.getAsInt();
  }

  /** Requests for a read index that no leader answered, or that were refused. */
  public long readIndexesFailed() {
    return readIndexesFailed.sum();
  }

  /** Reads that timed out before they got a read index. */
  public long slowReadIndexes() {
    return slowReadIndexes.sum();
  }

  /**
   * Heartbeats that this leader sent late, because its raft loop had not run for more than two
   * heartbeat intervals. Each receiver counts.
   */
  public long lateHeartbeats() {
    return lateHeartbeats.sum();
  }

  /** Snapshots that this node has sent to others, or tried to. */
  public long snapshotsSent() {
    return snapshotsSent.sum();
  }

  /** Whether this node leads, and saves its followers a round trip. */
  public boolean takesShortcuts() {
    return shortcuts;
  }
}
