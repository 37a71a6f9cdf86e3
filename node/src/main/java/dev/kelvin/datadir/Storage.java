package dev.kelvin.datadir;

import dev.kelvin.amnesia.WitnessFile;
import dev.kelvin.auth.AuthState;
import dev.kelvin.auth.RootPassword;
import dev.kelvin.config.StorageSettings;
import dev.kelvin.format.Feature;
import dev.kelvin.log.Disk;
import dev.kelvin.log.DurableLog;
import dev.kelvin.log.FileDisk;
import dev.kelvin.log.LogConfig;
import dev.kelvin.log.ReadOnlyDisk;
import dev.kelvin.proto.care.SwitchFormatRequest;
import dev.kelvin.raft.Entry;
import dev.kelvin.raft.EntryKind;
import dev.kelvin.raft.HardState;
import dev.kelvin.store.Store;
import dev.kelvin.store.command.CommandCodec;
import dev.kelvin.store.command.CommandKind;
import dev.kelvin.store.command.MemberChangeCodec;
import dev.kelvin.store.model.Member;
import dev.kelvin.store.model.MemberChange;
import dev.kelvin.store.model.NoSpaceException;
import dev.kelvin.store.rocks.FileStoreDirectory;
import dev.kelvin.store.rocks.StoreConfig;
import dev.kelvin.store.snapshot.NewCluster;
import dev.kelvin.store.snapshot.Restoration;
import dev.kelvin.store.snapshot.RevisionBump;
import java.io.IOException;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;

/** Creates and opens the log and the store of a data directory, with the node's settings. */
public final class Storage {
  /** Disk space for the store of a new member. It is almost empty. */
  private static final long NEW_STORE_BYTES = 8 << 20;

  private Storage() {}

  /**
   * Makes sure that the disk has space for the data of a new member. Deletes what an interrupted
   * founding or join has left.
   *
   * @throws DiskFullException if there is not enough space
   */
  public static void makeRoom(DataDirectory directory, StorageSettings settings) {
    directory.clear();
    check(directory, settings.logSegmentBytes() + NEW_STORE_BYTES, "a new member");
  }

  /**
   * Makes sure that the disk has space to recover the member of this directory: for the entries
   * that the store has in memory only, and for a segment of the log.
   *
   * @throws DiskFullException if there is not enough space
   */
  public static void checkRoomToRecover(DataDirectory directory, StorageSettings settings) {
    check(directory, settings.logSegmentBytes() + settings.storeMemtableBytes(), "a recovery");
  }

  /** Returns the space that a new member has for its data, beside its reserve. */
  public static long roomBytes(DataDirectory directory, StorageSettings settings) {
    try {
      return directory.volume(settings.diskSize()).usableBytes() - settings.reserve().baseBytes();
    } catch (IOException e) {
      throw StartException.cannot("measure the disk of", directory.path(), e);
    }
  }

  private static void check(DataDirectory directory, long needed, String purpose) {
    long usable;
    try {
      usable = directory.disk().getUsableSpace();
    } catch (IOException e) {
      throw StartException.cannot("measure the disk of", directory.path(), e);
    }
    if (usable < needed) {
      throw new DiskFullException(
          "no disk space for %s: %s has %d MiB free, and the log and the store need %d MiB"
              .formatted(purpose, directory.path(), usable >> 20, needed >> 20));
    }
  }

  /**
   * Writes the log of a new cluster with {@code first} as its only member.
   *
   * @param rootHash if present, the cluster begins locked, with this password for root
   */
  public static void found(
      DataDirectory directory,
      StorageSettings settings,
      long clusterId,
      Member first,
      Optional<String> rootHash) {
    var codec = CommandCodec.standard();
    var founding = MemberChangeCodec.encode(new MemberChange.Found(clusterId, first));
    var entries = new ArrayList<Entry>();
    entries.add(
        new Entry(
            1,
            1,
            EntryKind.MEMBERSHIP,
            codec.encode(CommandKind.MEMBER, first.id(), 0, 0, founding)));
    for (var lock :
        rootHash.map(hash -> RootPassword.commands(AuthState.NONE, hash)).orElse(List.of())) {
      var command = codec.encode(CommandKind.AUTH, first.id(), 0, 0, lock.toByteArray());
      entries.add(new Entry(entries.size() + 1, 1, EntryKind.COMMAND, command));
    }
    var format =
        SwitchFormatRequest.newBuilder()
            .setClusterFormat(Feature.NEWEST_CLUSTER_FORMAT)
            .setCompactsForSpace(settings.compactsForSpace())
            .build();
    var raise = codec.encode(CommandKind.FORMAT, first.id(), 0, 0, format.toByteArray());
    entries.add(new Entry(entries.size() + 1, 1, EntryKind.COMMAND, raise));
    var hardState = new HardState(1, first.id(), entries.size());
    try (var log =
        DurableLog.create(new FileDisk(directory.raft()), logConfig(settings), hardState, 0, 0)) {
      log.append(null, entries);
      log.sync();
    }
  }

  /**
   * Creates the log and the store of a new cluster from a snapshot file. The log begins after the
   * entry that founds the cluster. A node that joins cannot get the file's data from the log, so
   * the leader sends it a snapshot.
   *
   * @throws dev.kelvin.store.snapshot.BadSnapshotFileException if the file is damaged or incomplete
   * @throws NoSpaceException if the disk has too little space
   */
  public static Restoration.Result restore(
      DataDirectory directory,
      StorageSettings settings,
      long clusterId,
      Member first,
      Restoration from,
      Optional<String> rootHash) {
    var result =
        from.restore(
            FileStoreDirectory.open(directory.store()),
            storeConfig(settings),
            new NewCluster(
                new MemberChange.Found(clusterId, first),
                rootHash,
                settings.compactsForSpace(),
                System.currentTimeMillis()));
    var at = Restoration.FOUNDED;
    DurableLog.create(
            new FileDisk(directory.raft()),
            logConfig(settings),
            new HardState(at.term(), first.id(), at.index()),
            at.index(),
            at.term())
        .close();
    return result;
  }

  /** Creates the empty log of a member that gets its data from the leader. */
  public static void follow(DataDirectory directory, StorageSettings settings) {
    DurableLog.create(new FileDisk(directory.raft()), logConfig(settings), HardState.EMPTY, 0, 0)
        .close();
  }

  private static LogConfig logConfig(StorageSettings settings) {
    return new LogConfig(settings.logSegmentBytes(), LogConfig.DEFAULT.cacheBytes());
  }

  private static StoreConfig storeConfig(StorageSettings settings) {
    return StoreConfig.sized(settings.storeCacheBytes(), settings.storeMemtableBytes());
  }

  public static Store openStore(FileStoreDirectory directory, StorageSettings settings) {
    return Store.open(directory, storeConfig(settings));
  }

  /** See {@link RevisionBump#apply}. */
  public static void bump(DataDirectory directory, StorageSettings settings, long revisions) {
    RevisionBump.apply(
        FileStoreDirectory.open(directory.store()),
        storeConfig(settings),
        revisions,
        System.currentTimeMillis());
  }

  /** Whether the member in a directory abstained when it last ran. */
  public static boolean abstains(DataDirectory directory) {
    try (var witnessFile = WitnessFile.open(new ReadOnlyDisk(directory.raft()))) {
      return witnessFile.record().hasAbstention();
    }
  }

  /** Also opens a log that has lost its end, if other members can give that back. */
  public static DurableLog openLog(Disk disk, StorageSettings settings, WitnessFile witnessFile) {
    return DurableLog.open(
        disk, logConfig(settings), () -> witnessFile.acceptsLostEnd(Ids.random()));
  }

  public static DurableLog openLog(Disk disk, StorageSettings settings) {
    return DurableLog.open(disk, logConfig(settings));
  }
}
