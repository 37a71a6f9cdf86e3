package dev.kelvin.store.etcd;

import com.google.protobuf.ByteString;
import dev.kelvin.proto.etcdfiles.Origin;
import dev.kelvin.proto.etcdfiles.StoredLease;
import dev.kelvin.proto.journal.JournalState;
import dev.kelvin.store.apply.Alarms;
import dev.kelvin.store.model.Alarm;
import dev.kelvin.store.model.Change;
import dev.kelvin.store.model.ClusterState;
import dev.kelvin.store.model.Lease;
import dev.kelvin.store.model.Position;
import dev.kelvin.store.model.Version;
import dev.kelvin.store.rocks.AuthRow;
import dev.kelvin.store.rocks.Meta;
import dev.kelvin.store.rocks.RowBatch;
import dev.kelvin.store.rocks.RowFormat;
import dev.kelvin.store.rocks.StoreException;
import dev.kelvin.store.rocks.TenantRows;
import dev.kelvin.store.scan.CachedDatabase;
import dev.kelvin.store.scan.DatabaseSource;
import java.io.IOException;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.zip.CRC32C;
import org.jboss.logging.Logger;
import org.jspecify.annotations.Nullable;
import org.rocksdb.RocksDBException;

/**
 * Writes the history, leases and users of an etcd into an empty database, a batch at a time. The
 * changes keep their revisions, which requests could not give them.
 */
public final class EtcdImport {
  private static final Logger LOG = Logger.getLogger("kelvin.member");
  private static final int BATCH_BYTES = 512 << 10;
  private static final long PROGRESS_BYTES = 128 << 20;

  /** What was taken over. */
  public record Result(Meta meta, long keys, long leases) {}

  private final EtcdFile file;
  private final CachedDatabase database;
  private final RowBatch batch;

  /** The newest versions in the batch, which the database does not show yet. */
  private final Map<ByteString, Version> unwritten = new HashMap<>();

  /** Of the versions as the file has them. */
  private final CRC32C read = new CRC32C();

  private long keys;
  private long leases;
  private long orphans;
  private long readBytes;

  private EtcdImport(EtcdFile file, CachedDatabase database) {
    this.file = file;
    this.database = database;
    batch = new RowBatch(database.events());
  }

  /**
   * The database then belongs to no cluster, and is not flushed.
   *
   * @param maxLeases how many fit into the memory of this node
   */
  public static Result run(EtcdFile file, CachedDatabase database, long maxLeases)
      throws IOException {
    return new EtcdImport(file, database).load(maxLeases);
  }

  private Result load(long maxLeases) throws IOException {
    var users = file.users();
    long compact = file.compactRevision();
    boolean ofKelvin = file.origin().isPresent();
    file.leases(lease -> lease(lease, ofKelvin));
    if (leases > maxLeases) {
      throw new UnusableFileException(
          file.path,
          "has %d leases, and this node has room for %d: give all members more memory (--memory)"
              .formatted(leases, maxLeases));
    }
    long revision = versions();
    var meta =
        new Meta(
            Position.START,
            revision,
            compact,
            ClusterState.EMPTY,
            true,
            users.used(),
            JournalState.newBuilder()
                .addAllSkips(file.origin().map(Origin::getSkipsList).orElse(List.of()))
                .build());
    batch.put(Meta.ROW, meta.encode());
    if (ofKelvin) {
      file.tenants().forEach(row -> TenantRows.put(batch, row));
      batch.put(
          Alarms.ROW,
          new Alarms(
                  file.alarms().stream()
                      .map(alarm -> new Alarm(alarm.getMemberID(), alarm.getAlarmValue()))
                      .toList())
              .encode());
    }
    if (users.used()) {
      batch.put(AuthRow.KEY, users.encode());
    }
    write(0);
    requireAllVersions();
    attachKeys();

    return new Result(meta, keys, leases);
  }

  /**
   * Returns the revision. A file of an earlier release of Kelvin can end with a part of a large
   * command, which its cluster had not finished.
   */
  private long versions() throws IOException {
    long last = file.origin().map(Origin::getRevision).orElse(Long.MAX_VALUE);
    long revision =
        file.versions(
            (key, version) -> {
              if (version.mod() <= last) {
                change(key, version);
              }
            });
    return Math.max(Math.min(revision, last), file.compactRevision());
  }

  private void requireAllVersions() throws IOException {
    var stored = new CRC32C();
    try (var source = DatabaseSource.snapshot(database)) {
      source.events(
          0,
          0,
          change -> {
            add(stored, change);
            return true;
          });
    }
    if (stored.getValue() != read.getValue()) {
      throw new UnusableFileException(file.path, "has other versions than its copy in the store");
    }
  }

  private static void add(CRC32C checksum, Change change) {
    checksum.update(change.kv().toByteArray());
  }

  private void lease(StoredLease lease, boolean ofKelvin) {
    leases++;
    batch.put(
        RowFormat.lease(lease.getId()),
        RowFormat.leaseValue(
            new Lease(
                lease.getId(),
                lease.getTtl(),
                0,
                ofKelvin && lease.getOwn(),
                ofKelvin ? lease.getTenant() : "")));
    write(BATCH_BYTES);
  }

  private void change(ByteString key, Version version) {
    put(key, version, version.version() == 1 ? null : newest(key));
    add(read, RowFormat.change(key, version, null));
    long before = readBytes;
    readBytes += key.size() + version.valueBytes();
    if (readBytes / PROGRESS_BYTES > before / PROGRESS_BYTES) {
      LOG.infof(
          "importing: %d of at most %d MiB, revision %d",
          readBytes >> 20, file.bolt.bytes() >> 20, version.mod());
    }
  }

  private void put(ByteString key, Version version, @Nullable Version previous) {
    batch.putVersion(key, version, previous);
    if (version.deleted()) {
      batch.delete(RowFormat.now(key));
    } else {
      batch.put(RowFormat.now(key), RowFormat.nowValue(version));
    }
    unwritten.put(key, version);
    write(BATCH_BYTES);
  }

  private @Nullable Version newest(ByteString key) {
    var known = unwritten.get(key);
    if (known != null) {
      return known.deleted() ? null : known;
    }
    var row = database.get(RowFormat.now(key));
    return row == null ? null : RowFormat.nowVersion(row);
  }

  /** Counts the keys, and attaches them to the leases of their newest versions. */
  private void attachKeys() {
    try (var source = DatabaseSource.snapshot(database);
        var all = source.scan(ByteString.EMPTY, null, source.revision())) {
      for (; all.next(); keys++) {
        long lease = all.version().lease();
        if (lease != 0 && database.get(RowFormat.lease(lease)) == null) {
          detach(all.key(), source.withValue(all.version()));
        } else if (lease != 0) {
          batch.put(RowFormat.attached(lease, all.key()), RowFormat.NOTHING);
          write(BATCH_BYTES);
        }
      }
    }
    write(0);
    if (orphans > 0) {
      LOG.warnf("%d keys name leases that etcd had lost; they never expire, as in etcd", orphans);
    }
  }

  private void detach(ByteString key, Version version) {
    orphans++;
    var free =
        new Version(
            version.mod(), version.sub(), version.create(), version.version(), 0, version.value());
    var row = RowFormat.event(version.mod(), version.sub());
    try {
      var event = RowFormat.event(row, database.db().get(database.events(), row));
      // Of the previous version, only the position is written.
      put(key, free, Version.tombstone(event.previousMod(), event.previousSub()));
    } catch (RocksDBException e) {
      throw new StoreException(e);
    }
  }

  /** Writes the batch if it has at least so many bytes. */
  private void write(int minBytes) {
    if (batch.size() >= minBytes) {
      database.write(batch);
      batch.clear();
      unwritten.clear();
    }
  }
}
