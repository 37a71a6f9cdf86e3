package dev.kelvin.store.snapshot;

import com.google.protobuf.ByteString;
import dev.kelvin.auth.RootPassword;
import dev.kelvin.format.Feature;
import dev.kelvin.proto.etcdfiles.Origin;
import dev.kelvin.proto.history.HistoryStatus;
import dev.kelvin.proto.history.Provenance;
import dev.kelvin.proto.journal.JournalState;
import dev.kelvin.store.apply.OpenStore;
import dev.kelvin.store.model.ClusterState;
import dev.kelvin.store.model.Journals;
import dev.kelvin.store.model.Lease;
import dev.kelvin.store.model.Members;
import dev.kelvin.store.model.NoSpaceException;
import dev.kelvin.store.model.Position;
import dev.kelvin.store.model.StoreMeter;
import dev.kelvin.store.model.UnknownFormatException;
import dev.kelvin.store.rocks.AuthRow;
import dev.kelvin.store.rocks.Database;
import dev.kelvin.store.rocks.FileStoreDirectory;
import dev.kelvin.store.rocks.Meta;
import dev.kelvin.store.rocks.ProvenanceRow;
import dev.kelvin.store.rocks.RowBatch;
import dev.kelvin.store.rocks.RowFormat;
import dev.kelvin.store.rocks.StoreConfig;
import dev.kelvin.store.rocks.StoreException;
import dev.kelvin.store.scan.CachedDatabase;
import dev.kelvin.store.scan.DatabaseSource;
import dev.kelvin.store.scan.LeaseRows;
import java.nio.file.Path;
import java.util.Base64;
import java.util.List;
import java.util.stream.Stream;
import org.jboss.logging.Logger;
import org.rocksdb.Env;
import org.rocksdb.RocksDBException;

/**
 * Creates the store of a new cluster from a snapshot file.
 *
 * @param file snapshot file of Kelvin or etcd
 * @param bump number of revisions to skip after that of the snapshot, because the old cluster may
 *     have used them since; or {@link RevisionBump#AUTO}
 * @param markCompacted whether every revision up to the new current one counts as compacted, so
 *     that clients that watched the old cluster are told to start again
 */
public record Restoration(Path file, long bump, boolean markCompacted) {
  /**
   * Position of the entry that stands for the creation of the cluster. Its effects are in the
   * store, and the log begins after it.
   */
  public static final Position FOUNDED = new Position(1, 1);

  private static final Logger LOG = Logger.getLogger("kelvin.member");
  private static final int MAX_ANCESTORS = 100;

  /**
   * What a new cluster has taken over.
   *
   * @param revision the one at which it goes on
   */
  public record Result(SnapshotHeader header, long revision) {}

  /**
   * Checks that both options are used together, as in etcd.
   *
   * @throws IllegalArgumentException if only one of them is set, or if {@code bump} is out of range
   */
  public Restoration {
    RevisionBump.check(bump);
    if (bump > 0 != markCompacted) {
      throw new IllegalArgumentException(
          "bump-revision and mark-compacted go together: watches of the old cluster must not go on"
              + " as if nothing had happened");
    }
  }

  /**
   * Creates the database of a cluster with one member, as of {@link #FOUNDED}. The database is
   * durable and becomes the live one of the directory. The members of the old cluster are dropped.
   * Each lease starts again with its full time to live.
   *
   * @throws BadSnapshotFileException when the file is damaged or incomplete; the live database is
   *     unchanged
   * @throws NoSpaceException when the disk is full; the live database is unchanged
   */
  public Result restore(FileStoreDirectory directory, StoreConfig config, NewCluster cluster) {
    var path = directory.fresh();
    try {
      var header = extract(file, path, config);
      long revision = prepare(directory, path, config, cluster);
      var old = directory.live();
      directory.adopt(path);
      directory.discard(old);
      return new Result(header, revision);
    } catch (RuntimeException e) {
      directory.discard(path);
      throw e;
    }
  }

  /** Makes a database of a snapshot file in either format. All its rows are indexed. */
  public static SnapshotHeader extract(Path file, String directory, StoreConfig config) {
    var header =
        EtcdSnapshots.is(file)
            ? EtcdSnapshots.extract(file, directory, config)
            : SnapshotFile.extract(file, Path.of(directory)).header();
    try {
      var meta = finishLargeCommand(directory, config);
      if (meta.revision() != header.revision()
          || meta.compact() != header.compact()
          || meta.cluster().id() != header.cluster()) {
        throw new BadSnapshotFileException(
            file + " is damaged: its header and its content are of different states");
      }
      return meta.format() == header.storeFormat()
          ? header
          : SnapshotHeaders.of(Path.of(directory), header.savedAt(), header.writer(), () -> false);
    } catch (RocksDBException e) {
      throw unusable(file, e);
    } catch (StoreException | UnknownFormatException e) {
      throw new BadSnapshotFileException(file + " is damaged: " + e.getMessage(), e);
    }
  }

  /**
   * A file of an earlier release can have been made in the middle of a large command. Opening the
   * store indexes its rows or removes them, as after a crash.
   */
  static Meta finishLargeCommand(String directory, StoreConfig config) throws RocksDBException {
    var store =
        new OpenStore(
            new CachedDatabase(Env.getDefault(), directory, config, false),
            config,
            new StoreMeter());
    try {
      store.database().flush();
      return store.meta();
    } finally {
      store.close();
    }
  }

  /** Returns the revision at which the cluster goes on. */
  private long prepare(
      FileStoreDirectory directory, String path, StoreConfig config, NewCluster cluster) {
    var rootHash = cluster.rootHash();
    CachedDatabase database;
    try {
      database = new CachedDatabase(directory.env(), path, config, false);
    } catch (RocksDBException e) {
      throw unusable(file, e);
    }
    try {
      // The data may have been damaged on the disk before the snapshot was taken. Only RocksDB's
      // own checksums show this.
      database.db().verifyChecksum();
      var meta = Meta.decode(database.get(Meta.ROW));
      var batch = new RowBatch(database.events());
      var provenance = ProvenanceRow.decode(database.get(ProvenanceRow.KEY));
      var journal =
          provenance.hasRole()
              ? journalOfStandby(meta, cluster, provenance, batch)
              : journal(meta, cluster, batch);
      try (var rows = DatabaseSource.latest(database, meta)) {
        renewLeases(rows, batch);
      }
      var users = AuthRow.decode(database.get(AuthRow.KEY));
      if (rootHash.isPresent() && provenance.hasRole()) {
        var hash = ByteString.copyFrom(Base64.getDecoder().decode(rootHash.get()));
        batch.put(AuthRow.KEY, users.withLocalRoot(hash).encode());
      } else if (rootHash.isPresent()) {
        batch.put(AuthRow.KEY, RootPassword.apply(users.shared(), rootHash.get()).encode());
      } else if (!users.localRootHash().isEmpty()) {
        batch.put(AuthRow.KEY, users.shared().encode());
      }
      batch.put(ProvenanceRow.KEY, provenance(meta, provenance).toByteArray());
      var founded = skipped(founded(meta, cluster, journal), provenance, cluster);
      batch.put(Meta.ROW, founded.encode());
      database.write(batch);
      database.flush();
      if (!database.durableMeta().equals(founded)) {
        throw new BadSnapshotFileException(
            "the copy of " + file + " did not reach the disk whole; try again");
      }
      return founded.revision();
    } catch (RocksDBException e) {
      throw unusable(file, e);
    } catch (StoreException | UnknownFormatException e) {
      throw new BadSnapshotFileException(file + " is damaged: " + e.getMessage(), e);
    } finally {
      database.retire();
    }
  }

  static void renewLeases(DatabaseSource rows, RowBatch batch) {
    new LeaseRows(rows)
        .leases(
            lease ->
                batch.put(
                    RowFormat.lease(lease.id()),
                    RowFormat.leaseValue(
                        new Lease(lease.id(), lease.ttl(), 0, lease.own(), lease.tenant()))));
  }

  private static RuntimeException unusable(Path file, RocksDBException e) {
    return Database.failure(e) instanceof NoSpaceException full
        ? full
        : new BadSnapshotFileException(
            file + " is damaged: its database cannot be opened: " + e.getMessage(), e);
  }

  private Provenance provenance(Meta meta, Provenance earlier) {
    HistoryStatus old = meta.status();
    long parent =
        EtcdSnapshots.is(file)
            ? EtcdSnapshots.origin(file).map(Origin::getClusterId).orElse(0L)
            : old.getClusterId();
    return Provenance.newBuilder()
        .setRestoredRevision(meta.revision())
        .addAllClusterIds(
            Stream.of(List.of(parent), old.getAncestorsList(), earlier.getClusterIdsList())
                .flatMap(List::stream)
                .filter(id -> id != 0)
                .distinct()
                .limit(MAX_ANCESTORS)
                .toList())
        .build();
  }

  private static Meta founded(Meta meta, NewCluster cluster, JournalState journal) {
    return new Meta(
        FOUNDED,
        meta.revision(),
        meta.compact(),
        Members.apply(ClusterState.EMPTY, cluster.first()).cluster(),
        meta.indexed(),
        meta.users() || cluster.rootHash().isPresent(),
        journal);
  }

  private Meta skipped(Meta meta, Provenance provenance, NewCluster cluster) {
    if (provenance.hasRole()) {
      return meta;
    }
    return bump == RevisionBump.AUTO
        ? RevisionBump.skipped(meta, provenance.getHighestRevision(), cluster.nowMillis())
        : RevisionBump.bumped(meta, bump);
  }

  /** The destination of the backup has a primary, so the cluster goes on in that one's timeline. */
  private JournalState journalOfStandby(
      Meta meta, NewCluster cluster, Provenance provenance, RowBatch batch) {
    LOG.warn(
        "the backup destination of this snapshot has a primary, so this cluster takes no writes; kelvin standby status says what to do");
    return journal(meta, cluster, batch).toBuilder()
        .setSequence(provenance.getSequence())
        .setLastMark(meta.journal().getLastMark())
        .setStandby(provenance.getRole())
        .build();
  }

  /** Of the old cluster's journal, only the times, authors and skips of its revisions stay. */
  private static JournalState journal(Meta meta, NewCluster cluster, RowBatch batch) {
    var old = meta.journal();
    if (Journals.isOn(old)) {
      batch.deleteAll(RowFormat.JOURNAL);
      batch.deleteAll(RowFormat.STAGED);
    }
    var journal =
        JournalState.newBuilder()
            .addAllSkips(old.getSkipsList())
            .setClusterFormat(Feature.NEWEST_CLUSTER_FORMAT)
            .setCompactsForSpace(cluster.compactsForSpace())
            .setFirstRevision(old.hasLastMark() ? old.getFirstRevision() : meta.revision());
    journal
        .getLastMarkBuilder()
        .getPositionBuilder()
        .setRevision(old.getLastMark().getPosition().getRevision());
    return journal.build();
  }
}
