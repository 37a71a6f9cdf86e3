package dev.kelvin.store.etcd;

import com.google.common.primitives.Longs;
import dev.kelvin.proto.etcdfiles.StoredLease;
import dev.kelvin.proto.mvccpb.KeyValue;
import dev.kelvin.store.model.StoreMeter;
import dev.kelvin.store.rocks.AuthRow;
import dev.kelvin.store.rocks.Database;
import dev.kelvin.store.rocks.GarbageCollector;
import dev.kelvin.store.rocks.Meta;
import dev.kelvin.store.rocks.RowFormat;
import java.io.IOException;
import java.nio.channels.FileChannel;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import java.util.List;
import org.rocksdb.ReadOptions;
import org.rocksdb.RocksDBException;
import org.rocksdb.Slice;

/** Writes a database as a snapshot of etcd, with its history, leases and users. */
public final class EtcdExport {
  private static final int REMOVED_EVENTS = 10_000;

  private EtcdExport() {}

  /**
   * Writes the file durably.
   *
   * @param database a copy, because what is compacted is removed from it
   * @param file exists, and is empty
   */
  public static void write(Database database, Path file) throws IOException {
    var meta = Meta.decode(database.get(Meta.ROW));
    var collector = new GarbageCollector(database, REMOVED_EVENTS, new StoreMeter());
    while (collector.done() < meta.compact()) {
      collector.piece(meta.compact());
    }
    try (var channel = FileChannel.open(file, StandardOpenOption.WRITE)) {
      var bolt = new BoltWriter(channel);
      List.of("alarm", "cluster", "members", "members_removed", EtcdFile.META)
          .forEach(bolt::bucket);
      if (meta.compact() > 0) {
        for (var name : EtcdFile.COMPACTIONS) {
          bolt.bucket(EtcdFile.META).put(name, new RevisionKey(meta.compact(), 0, false).encode());
        }
      }
      EtcdUsers.write(AuthRow.decode(database.get(AuthRow.KEY)), bolt);
      leases(database, bolt.bucket(EtcdFile.LEASES));
      changes(database, meta.revision(), bolt.bucket(EtcdFile.KEYS));
      bolt.finish();
    } catch (RocksDBException e) {
      throw Database.failure(e);
    }
    EtcdFile.seal(file);
  }

  private static void leases(Database database, BoltWriter.Tree bucket)
      throws IOException, RocksDBException {
    try (var rows = database.db().newIterator()) {
      for (rows.seek(RowFormat.lease(0));
          rows.isValid() && rows.key()[0] == RowFormat.LEASE;
          rows.next()) {
        var lease = RowFormat.lease(rows.key(), rows.value());
        bucket.put(
            Longs.toByteArray(lease.id()),
            StoredLease.newBuilder().setId(lease.id()).setTtl(lease.ttl()).build().toByteArray());
      }
      rows.status();
    }
  }

  private static void changes(Database database, long revision, BoltWriter.Tree bucket)
      throws IOException, RocksDBException {
    long lastRevision = 1;
    try (var end = new Slice(RowFormat.event(revision + 1, 0));
        var options = new ReadOptions().setIterateUpperBound(end).setFillCache(false);
        var rows = database.db().newIterator(database.events(), options)) {
      for (rows.seekToFirst(); rows.isValid(); rows.next()) {
        var event = RowFormat.event(rows.key(), rows.value());
        var version = event.version();
        var kv =
            version.deleted()
                ? KeyValue.newBuilder().setKey(event.key()).build()
                : version.toKeyValue(event.key());
        bucket.put(
            new RevisionKey(version.mod(), version.sub(), version.deleted()).encode(),
            kv.toByteArray());
        lastRevision = version.mod();
      }
      rows.status();
    }
    if (lastRevision < revision) {
      // etcdutl takes the last row for the current revision.
      bucket.put(new RevisionKey(revision, 0, false).encode(), new byte[0]);
    }
  }
}
