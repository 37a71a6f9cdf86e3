package dev.kelvin.store.apply;

import com.google.protobuf.ByteString;
import dev.kelvin.store.model.Version;
import dev.kelvin.store.rocks.Meta;
import dev.kelvin.store.rocks.RowBatch;
import dev.kelvin.store.rocks.RowFormat;
import dev.kelvin.store.scan.CachedDatabase;
import dev.kelvin.store.scan.DatabaseSource;
import dev.kelvin.store.scan.LeaseRows;
import java.util.function.BiConsumer;
import java.util.function.ToLongFunction;

/**
 * Executes one command that changes more than should be held in memory. Its versions and events are
 * written to the database during the execution. Nobody reads them there before their revision is
 * the current one. If the command is executed again, it writes the same rows. The rows of newest
 * versions and of leases' keys are not changed yet ({@link Meta#indexed}).
 */
final class StreamedWrite extends WriteTxn implements AutoCloseable {
  private final CachedDatabase database;
  private final DatabaseSource before;
  private final DatabaseSource after;
  private final LeaseBatch leases;
  private final RowBatch rows;
  private final long partBytes;

  /** Lease of all versions that were replaced so far; has no meaning if their leases differ. */
  private long previousLease;

  private boolean previousLeasesDiffer;
  private boolean superseded;

  /** Number of changes so far. */
  private long changes;

  /** Whether these are all deletions, in key order. */
  private boolean deletesInOrder = true;

  private boolean deletedRange;

  /** Whether the keys of the lease that the command has ended are neighbours; null without one. */
  private Boolean leaseOfNeighbours;

  private ByteString firstKey;
  private ByteString lastKey;

  /**
   * @param leases belongs to the batch that publishes this command
   * @param rows buffer for the rows that are written before that
   */
  StreamedWrite(
      CachedDatabase database, Meta meta, LeaseBatch leases, RowBatch rows, long partBytes) {
    super(meta);
    this.database = database;
    this.leases = leases;
    this.rows = rows;
    this.partBytes = partBytes;
    before = DatabaseSource.latest(database, meta);
    after =
        DatabaseSource.latest(
            database,
            new Meta(
                meta.applied(),
                meta.revision() + 1,
                meta.compact(),
                meta.cluster(),
                false,
                meta.users(),
                meta.journal()));
  }

  @Override
  void admitRange(ByteString from, ByteString end) {
    // There is no limit.
  }

  @Override
  void admit(long bytes) {
    // There is no limit.
  }

  @Override
  public Version at(ByteString key, long at) {
    return source(at).at(key, at);
  }

  @Override
  public Scan scan(ByteString from, ByteString end, long at) {
    return source(at).scan(from, end, at);
  }

  private DatabaseSource source(long at) {
    if (at <= before.revision() || changes == 0) {
      return before;
    }
    flush();
    return after;
  }

  @Override
  boolean changedSince(long revision, ChangeVisitor visitor) {
    return changedSince(before, revision, visitor);
  }

  @Override
  boolean scansDirectly(long revision) {
    return revision == before.revision();
  }

  @Override
  PinnedSource pin(long revision, int changesSoFar) {
    return new PinnedSource(DatabaseSource.snapshot(database, source(revision).meta()), revision);
  }

  @Override
  public Version withValue(Version version) {
    return before.withValue(version);
  }

  @Override
  void leaseKeys(long lease, BiConsumer<ByteString, Version> visitor) {
    // A command that ends a lease does nothing else, so all keys of the lease are unchanged.
    leaseOfNeighbours = new LeaseRows(before).versions(lease, visitor);
  }

  @Override
  void write(ByteString key, Version version, Version previous) {
    if (version.lease() != 0 && (previous == null || previous.lease() != version.lease())) {
      leases.share(version.lease());
    }
    if (previous != null) {
      previousLeasesDiffer |= superseded && previous.lease() != previousLease;
      previousLease = previous.lease();
      superseded = true;
    }
    rows.putVersion(key, version, previous);
    if (changes++ == 0) {
      firstKey = key;
    } else {
      deletesInOrder &= ByteString.unsignedLexicographicalComparator().compare(lastKey, key) < 0;
    }
    deletesInOrder &= version.deleted() && previous != null;
    lastKey = key;
    if (rows.size() >= partBytes) {
      flush();
    }
  }

  /**
   * Returns a function that tells the lease of the version that an event replaced. If all these
   * versions had the same lease, the function needs no lookups.
   */
  ToLongFunction<RowFormat.Event> previousLeases() {
    if (deletedRange) {
      return _ -> 0;
    }
    return previousLeasesDiffer
        ? new LeaseRows(after)::previousLease
        : event -> event.previousMod() == 0 ? 0 : previousLease;
  }

  /**
   * Adds the changes of the rows of newest versions and of leases' keys to a batch, if two records
   * can hold them. This is so if the command has only deleted neighbouring keys with the same lease
   * or with none. The end of a lease always removes the rows of its keys so.
   *
   * @return false if the rows of newest versions are still to be changed
   */
  boolean indexAsRange(RowBatch batch) {
    // A single key can have a lease of its own, which would have to end.
    if (changes < 2 || !deletesInOrder || previousLeasesDiffer) {
      return false;
    }
    boolean neighbours = leaseOfNeighbours == null ? changedNeighbours() : leaseOfNeighbours;
    if (neighbours) {
      batch.delete(RowFormat.now(firstKey), RowFormat.now(lastKey));
    }
    deletedRange = neighbours || leaseOfNeighbours != null;
    if (deletedRange && previousLease != 0) {
      batch.delete(
          RowFormat.attached(previousLease, firstKey), RowFormat.attached(previousLease, lastKey));
    }
    return neighbours;
  }

  /** Returns whether no other key lies among the deleted ones. */
  private boolean changedNeighbours() {
    try (var keys = before.onceFrom(firstKey.toByteArray())) {
      for (long i = 0; i < changes; i++) {
        keys.next();
      }
      return keys.key().equals(lastKey);
    }
  }

  /** Writes the rows collected so far to the database. */
  void flush() {
    database.write(rows);
    rows.clear();
  }

  @Override
  void publish() {
    database.versions().clear();
    database.counts().forget();
    database.gaps().forget(revision());
    if (deletedRange) {
      // Every scan would pass the deleted rows that are still in the memtable, without noticing it.
      database.requestFlush();
    }
  }

  @Override
  public void close() {
    before.close();
    after.close();
  }
}
