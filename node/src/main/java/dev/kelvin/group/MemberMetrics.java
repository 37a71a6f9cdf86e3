package dev.kelvin.group;

import dev.kelvin.lease.Lessor;
import dev.kelvin.meter.Histogram;
import dev.kelvin.replica.ReplicaMeter;
import dev.kelvin.store.model.StoreMeter;
import java.util.function.LongSupplier;

/**
 * What a member has measured since its replica started. Thread-safe. Histograms of times are in
 * seconds, unless the name says otherwise.
 */
public final class MemberMetrics {
  private final MeteredDisk logDisk;
  private final MeteredStateMachine applying;
  private final ReplicaMeter replica;
  private final StoreMeter store;
  private final Lessor lessor;
  private final ClientUpkeep clients;
  private final LongSupplier logBytes;
  private final LongSupplier room;

  MemberMetrics(
      MeteredDisk logDisk,
      MeteredStateMachine applying,
      ReplicaMeter replica,
      StoreMeter store,
      Lessor lessor,
      ClientUpkeep clients,
      LongSupplier logBytes,
      LongSupplier room) {
    this.logDisk = logDisk;
    this.applying = applying;
    this.replica = replica;
    this.store = store;
    this.lessor = lessor;
    this.clients = clients;
    this.logBytes = logBytes;
    this.room = room;
  }

  public ReplicaMeter replica() {
    return replica;
  }

  public StoreMeter store() {
    return store;
  }

  /** The time of each sync of a log file. */
  public Histogram logForces() {
    return logDisk.forces();
  }

  /** The time of each write to a log file. */
  public Histogram logWrites() {
    return logDisk.writes();
  }

  /** The bytes of records and headers, without the zeros that preallocate space. */
  public long logWrittenBytes() {
    return logDisk.writtenBytes();
  }

  /** The size of the log files, with preallocated space. */
  public long logBytes() {
    return logBytes.getAsLong();
  }

  /** The time that the store took for each batch of entries. */
  public Histogram applies() {
    return applying.applies();
  }

  /** The number of batches that took the store longer than 100 ms. */
  public long slowApplies() {
    return applying.slowApplies();
  }

  public Histogram storeFlushes() {
    return applying.flushes();
  }

  public Histogram storeCheckpoints() {
    return applying.checkpoints();
  }

  /** The time of each step that removes compacted data. */
  public Histogram tidyPieceMillis() {
    return applying.tidyPieces();
  }

  /** The total time of these steps until nothing was left to remove. */
  public Histogram tidyMillis() {
    return applying.tidyWholes();
  }

  /**
   * When nothing was left to remove, in milliseconds since 1970; 0 if this has not happened since
   * the start.
   */
  public long tidiedMillis() {
    return applying.tidiedMillis();
  }

  /** Whether a snapshot is replacing the store. */
  public boolean installing() {
    return applying.installing();
  }

  public ClientUpkeep clients() {
    return clients;
  }

  public long leasesRenewed() {
    return lessor.renewed();
  }

  public long leasesExpired() {
    return lessor.expired();
  }

  /**
   * The size that the store can reach before the disk is short of space, in bytes; negative if
   * unknown.
   */
  public long roomBytes() {
    return room.getAsLong();
  }
}
