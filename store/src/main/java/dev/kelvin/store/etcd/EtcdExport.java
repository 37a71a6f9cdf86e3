package dev.kelvin.store.etcd;

import com.google.common.primitives.Longs;
import dev.kelvin.auth.AuthState;
import dev.kelvin.proto.etcdfiles.Origin;
import dev.kelvin.proto.etcdfiles.StoredLease;
import dev.kelvin.proto.mvccpb.KeyValue;
import dev.kelvin.proto.tenant.TenantRow;
import dev.kelvin.store.apply.Alarms;
import dev.kelvin.store.model.SnapshotContent;
import dev.kelvin.store.rocks.AuthRow;
import dev.kelvin.store.rocks.Database;
import dev.kelvin.store.rocks.GarbageCollector;
import dev.kelvin.store.rocks.Meta;
import dev.kelvin.store.rocks.RowFormat;
import dev.kelvin.store.rocks.StoreException;
import dev.kelvin.store.rocks.TenantRows;
import dev.kelvin.store.scan.RowIterator;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.file.Path;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.Deque;
import java.util.List;
import java.util.Queue;
import java.util.function.BooleanSupplier;
import org.rocksdb.AbstractNativeReference;
import org.rocksdb.ColumnFamilyHandle;
import org.rocksdb.ColumnFamilyOptions;
import org.rocksdb.DBOptions;
import org.rocksdb.ReadOptions;
import org.rocksdb.RocksDB;
import org.rocksdb.RocksDBException;
import org.rocksdb.RocksIterator;

/**
 * Reads a checkpoint as a snapshot of etcd, with its history, leases and users. The first page
 * names the last one, so a first pass counts the pages. Nothing is written to the disk.
 */
public final class EtcdExport implements SnapshotContent {
  private static final int OPEN_FILES = 20;
  private static final long READ_AHEAD_BYTES = 1 << 20;

  private final Deque<AbstractNativeReference> handles = new ArrayDeque<>();
  private final Queue<ByteBuffer> pages = new ArrayDeque<>();
  private final RocksIterator rows;
  private final RocksIterator events;
  private final Meta meta;
  private final AuthState users;
  private final List<TenantRow> tenants;
  private final List<byte[]> alarms;
  private final boolean hasCompactedRows;
  private final long bytes;
  private final Pass output;

  /**
   * Makes the first pass.
   *
   * @throws IllegalStateException if it is cancelled meanwhile
   */
  public EtcdExport(Path checkpoint, Origin origin, BooleanSupplier cancelled) throws IOException {
    boolean open = false;
    try {
      var families = new ArrayList<ColumnFamilyHandle>();
      var db =
          own(
              RocksDB.openReadOnly(
                  own(new DBOptions().setMaxOpenFiles(OPEN_FILES)),
                  checkpoint.toString(),
                  Database.families(own(new ColumnFamilyOptions()), own(new ColumnFamilyOptions())),
                  families));
      rows = own(db.newIterator());
      events =
          own(
              db.newIterator(
                  families.getLast(),
                  own(new ReadOptions().setFillCache(false).setReadaheadSize(READ_AHEAD_BYTES))));
      var stored = Meta.decode(db.get(Meta.ROW));
      var removal = db.get(GarbageCollector.ROW);
      // A member that waits for a snapshot can have removed more than it has compacted.
      meta =
          removal == null
              ? stored
              : stored.withRevisions(
                  stored.revision(), Math.max(stored.compact(), GarbageCollector.begun(removal)));
      users = AuthRow.decode(db.get(AuthRow.KEY)).shared();
      tenants = TenantRows.read(db, own(new ReadOptions()));
      alarms =
          Alarms.decode(db.get(Alarms.ROW)).list().stream()
              .map(alarm -> alarm.toMember().toByteArray())
              .sorted(Arrays::compareUnsigned)
              .toList();
      hasCompactedRows = GarbageCollector.done(removal) < meta.compact();
      var counting = new Pass(new BoltWriter(null), origin);
      while (counting.step()) {
        if (cancelled.getAsBoolean()) {
          throw new IllegalStateException("the store is closed");
        }
      }
      if (counting.liveKeys != origin.getKeys() || counting.leases != origin.getLeases()) {
        throw new UnusableFileException(
            checkpoint,
            "has %d keys and %d leases, but a copy of its history would have %d and %d"
                .formatted(
                    origin.getKeys(), origin.getLeases(), counting.liveKeys, counting.leases));
      }
      pages.addAll(counting.bolt.finish());
      bytes = counting.bolt.bytes();
      output = new Pass(new BoltWriter(pages), origin);
      open = true;
    } catch (RocksDBException e) {
      throw new StoreException(e);
    } finally {
      if (!open) {
        close();
      }
    }
  }

  private <H extends AbstractNativeReference> H own(H handle) {
    handles.push(handle);
    return handle;
  }

  @Override
  public long bytes() {
    return bytes;
  }

  @Override
  public ByteBuffer next() throws IOException {
    while (pages.isEmpty()) {
      if (!output.step()) {
        output.bolt.finish();
      }
    }
    return pages.remove();
  }

  @Override
  public void close() {
    handles.forEach(AbstractNativeReference::close);
  }

  /** Whether an event only waits for the {@link GarbageCollector}. */
  private boolean isCompacted(RowFormat.Event event) {
    var version = event.version();
    if (!hasCompactedRows || version.mod() > meta.compact()) {
      return false;
    }
    if (version.deleted()) {
      return version.mod() < meta.compact();
    }
    var prefix = RowFormat.historyPrefix(event.key());
    rows.seekForPrev(RowFormat.history(prefix, meta.compact(), -1));
    RowIterator.check(rows);
    return !rows.isValid()
        || !Arrays.equals(rows.key(), RowFormat.history(prefix, version.mod(), version.sub()));
  }

  private final class Pass {
    private final BoltWriter bolt;
    private final BoltWriter.Tree keys;
    private boolean hasLeases = true;
    private long lastRevision = 1;
    private long leases;

    /** The keys that a reader of the file has after the events so far. */
    private long liveKeys;

    Pass(BoltWriter bolt, Origin origin) throws IOException {
      this.bolt = bolt;
      keys = bolt.bucket(EtcdFile.KEYS);
      List.of(
              EtcdFile.ALARMS,
              "cluster",
              "members",
              "members_removed",
              EtcdFile.META,
              EtcdFile.LEASES)
          .forEach(bolt::bucket);
      if (meta.compact() > 0) {
        for (var name : EtcdFile.COMPACTIONS) {
          bolt.bucket(EtcdFile.META).put(name, new RevisionKey(meta.compact(), 0, false).encode());
        }
      }
      bolt.bucket(EtcdFile.ORIGIN)
          .put(
              EtcdFile.ORIGIN,
              origin.toBuilder().addAllSkips(meta.skips().all()).build().toByteArray());
      for (var alarm : alarms) {
        bolt.bucket(EtcdFile.ALARMS).put(alarm, new byte[0]);
      }
      for (var row : tenants) {
        bolt.bucket(EtcdFile.TENANTS).put(row.getTenant().getName(), row.toByteArray());
      }
      EtcdUsers.write(users, bolt);
      rows.seek(RowFormat.lease(0));
      events.seekToFirst();
    }

    /** Adds the next lease or event. Returns false after the last one. */
    boolean step() throws IOException {
      hasLeases = hasLeases && addLease();
      return hasLeases || addEvent();
    }

    private boolean addLease() throws IOException {
      if (!rows.isValid() || rows.key()[0] != RowFormat.LEASE) {
        RowIterator.check(rows);
        return false;
      }
      var lease = RowFormat.lease(rows.key(), rows.value());
      bolt.bucket(EtcdFile.LEASES)
          .put(
              Longs.toByteArray(lease.id()),
              StoredLease.newBuilder()
                  .setId(lease.id())
                  .setTtl(lease.ttl())
                  .setOwn(lease.own())
                  .setTenant(lease.tenant())
                  .build());
      leases++;
      rows.next();
      return true;
    }

    private boolean addEvent() throws IOException {
      if (!events.isValid()) {
        RowIterator.check(events);
        if (lastRevision < meta.revision()) {
          // etcdutl takes the last row for the current revision.
          keys.put(new RevisionKey(meta.revision(), 0, false).encode(), new byte[0]);
        }
        return false;
      }
      var event = RowFormat.event(events.key(), events.value());
      if (!isCompacted(event)) {
        var version = event.version();
        keys.put(
            new RevisionKey(version.mod(), version.sub(), version.deleted()).encode(),
            version.deleted()
                ? KeyValue.newBuilder().setKey(event.key()).build()
                : version.toKeyValue(event.key()));
        lastRevision = version.mod();
        boolean replaces = event.previousMod() != 0 && version.mod() > meta.compact();
        liveKeys += (version.deleted() ? 0 : 1) - (replaces ? 1 : 0);
      }
      events.next();
      return true;
    }
  }
}
