package dev.kelvin.store.model;

import dev.kelvin.meter.Histogram;
import java.util.List;
import java.util.concurrent.atomic.LongAdder;

/** Counts the operations of a store since the process began. Any thread can read the counts. */
public final class StoreMeter {
  private final LongAdder ranges = new LongAdder();
  private final LongAdder puts = new LongAdder();
  private final LongAdder putBytes = new LongAdder();
  private final LongAdder deletes = new LongAdder();
  private final LongAdder txns = new LongAdder();
  private final LongAdder granted = new LongAdder();
  private final LongAdder revoked = new LongAdder();
  private final LongAdder removedVersions = new LongAdder();
  private final LongAdder removedPieces = new LongAdder();
  private final LongAdder removedCompactions = new LongAdder();

  /** The buckets are etcd's: 1 s, doubled up to 97 days. */
  private final Histogram ttls = Histogram.exponential(1, 2, 24);

  /**
   * The counts of one batch. Only one thread counts. The result is added once the batch is applied.
   */
  public static final class Batch {
    private int ranges;
    private int puts;
    private long putBytes;
    private int deletes;
    private int txns;

    public void range() {
      ranges++;
    }

    public void put(long bytes) {
      puts++;
      putBytes += bytes;
    }

    public void delete() {
      deletes++;
    }

    public void txn() {
      txns++;
    }
  }

  public void add(Batch batch) {
    add(ranges, batch.ranges);
    add(puts, batch.puts);
    add(putBytes, batch.putBytes);
    add(deletes, batch.deletes);
    add(txns, batch.txns);
  }

  private static void add(LongAdder to, long what) {
    if (what != 0) {
      to.add(what);
    }
  }

  public void range() {
    ranges.increment();
  }

  public void add(List<LeaseChange> changes) {
    for (var change : changes) {
      switch (change) {
        case LeaseChange.Granted lease -> {
          granted.increment();
          ttls.record(lease.ttl());
        }
        case LeaseChange.Gone lease -> revoked.increment();
        case LeaseChange.Checkpointed lease -> {
          // This neither grants nor ends the lease.
        }
      }
    }
  }

  /**
   * Counts one step in the removal of compacted versions.
   *
   * @param last whether nothing is left of that compaction
   */
  public void removedPiece(int versions, boolean last) {
    removedVersions.add(versions);
    removedPieces.increment();
    removedCompactions.add(last ? 1 : 0);
  }

  public long removedPieces() {
    return removedPieces.sum();
  }

  public long removedCompactions() {
    return removedCompactions.sum();
  }

  /** Returns the number of ranges read on this member, alone or in a transaction. */
  public long ranges() {
    return ranges.sum();
  }

  /** Returns the number of applied puts, alone or in a transaction. */
  public long puts() {
    return puts.sum();
  }

  /** Returns the size of the keys and values of all puts in bytes. */
  public long putBytes() {
    return putBytes.sum();
  }

  /**
   * Returns the number of deletes of a key or range, alone or in a transaction, plus the keys that
   * were deleted with their lease.
   */
  public long deletes() {
    return deletes.sum();
  }

  /** Returns the number of applied transactions. Nested transactions are not counted. */
  public long txns() {
    return txns.sum();
  }

  public long leasesGranted() {
    return granted.sum();
  }

  /** Returns the number of leases that ended, for whatever reason. */
  public long leasesRevoked() {
    return revoked.sum();
  }

  /** Returns the times to live of the granted leases, in seconds. */
  public Histogram ttls() {
    return ttls;
  }

  /** Returns the number of versions that were removed after compactions, including tombstones. */
  public long removedVersions() {
    return removedVersions.sum();
  }
}
