package dev.kelvin.group;

import com.google.protobuf.ByteString;
import dev.kelvin.amnesia.WitnessFile;
import dev.kelvin.compaction.Compactor;
import dev.kelvin.config.NodeConfig;
import dev.kelvin.config.ReplicationSettings;
import dev.kelvin.config.StorageSettings;
import dev.kelvin.datadir.ClusterSecret;
import dev.kelvin.datadir.DamageMark;
import dev.kelvin.datadir.DataCheck;
import dev.kelvin.datadir.DataDirectory;
import dev.kelvin.datadir.Identity;
import dev.kelvin.datadir.Ids;
import dev.kelvin.datadir.StartException;
import dev.kelvin.datadir.Storage;
import dev.kelvin.lease.ExpiryLog;
import dev.kelvin.lease.LeaseClient;
import dev.kelvin.lease.LeaseForwarder;
import dev.kelvin.lease.LeaseHolders;
import dev.kelvin.lease.LeaseLink;
import dev.kelvin.lease.Lessor;
import dev.kelvin.log.DurableLog;
import dev.kelvin.log.FileDisk;
import dev.kelvin.memory.MemoryPlan;
import dev.kelvin.memory.Pool;
import dev.kelvin.peer.GrpcTransport;
import dev.kelvin.peer.MemberReports;
import dev.kelvin.peer.MessageDelivery;
import dev.kelvin.peer.PeerAddress;
import dev.kelvin.peer.PeerChannels;
import dev.kelvin.peer.PeerCredentials;
import dev.kelvin.peer.PeerIdentity;
import dev.kelvin.peer.PeerMeters;
import dev.kelvin.raft.RaftConfig;
import dev.kelvin.replica.RaftReplica;
import dev.kelvin.replica.ReplicaConfig;
import dev.kelvin.replica.ReplicaEvents;
import dev.kelvin.replica.ReplicaThreads;
import dev.kelvin.space.Defragmentation;
import dev.kelvin.space.DiskReserve;
import dev.kelvin.space.DiskSpaceMonitor;
import dev.kelvin.space.Volume;
import dev.kelvin.store.Store;
import dev.kelvin.store.StoreInspection;
import dev.kelvin.store.command.CommandCodec;
import dev.kelvin.store.model.NoSpaceException;
import dev.kelvin.store.rocks.FileStoreDirectory;
import dev.kelvin.watch.WatchLimits;
import dev.kelvin.watch.Watches;
import io.grpc.Status;
import io.netty.channel.EventLoopGroup;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.NoSuchFileException;
import java.security.SecureRandom;
import java.util.HashMap;
import java.util.List;
import java.util.concurrent.ThreadLocalRandom;
import java.util.concurrent.TimeUnit;
import java.util.function.BiConsumer;
import java.util.function.LongSupplier;
import org.jboss.logging.Logger;

/**
 * The running parts of one member, connected to each other: log, store, replica, transport, watches
 * and leases.
 */
public final class RaftGroup implements AutoCloseable {
  private static final Logger LOG = Logger.getLogger("kelvin.member");

  /** Limit on the entries that are read from the log for the store, and for each follower. */
  private static final long READ_ENTRIES_BYTES = MemoryPlan.PROCESS.batchBytes();

  private final DurableLog log;
  private final WitnessFile witnessFile;
  private final Store store;
  private final FileStoreDirectory storeDirectory;
  private final GrpcTransport transport;
  private final RaftReplica replica;
  private final ReplicaThreads threads;
  private final Volume volume;
  private final DiskSpaceMonitor spaceWatch;
  private final Watches watches;
  private final LeaderTasks leaderTasks;
  private final LeaseClient leaseClient;
  private final LeaseForwarder leases;
  private final ClientUpkeep clients;
  private final Compactor compactor;
  private final DiskUpkeep disk;
  private final JournalUpkeep journal;
  private final Defragmentation defragmentation;
  private final ReplicaEvents events;
  private final MemberMetrics measures;
  private final ClusterSecret secret;

  private RaftGroup(
      DurableLog log,
      WitnessFile witnessFile,
      Store store,
      FileStoreDirectory storeDirectory,
      GrpcTransport transport,
      RaftReplica replica,
      ReplicaThreads threads,
      Volume volume,
      DiskSpaceMonitor spaceWatch,
      Watches watches,
      LeaderTasks leaderTasks,
      LeaseClient leaseClient,
      LeaseForwarder leases,
      ClientUpkeep clients,
      Compactor compactor,
      DiskUpkeep disk,
      JournalUpkeep journal,
      Defragmentation defragmentation,
      ReplicaEvents events,
      MemberMetrics measures,
      ClusterSecret secret) {
    this.secret = secret;
    this.log = log;
    this.witnessFile = witnessFile;
    this.store = store;
    this.storeDirectory = storeDirectory;
    this.transport = transport;
    this.replica = replica;
    this.threads = threads;
    this.volume = volume;
    this.spaceWatch = spaceWatch;
    this.watches = watches;
    this.leaderTasks = leaderTasks;
    this.leaseClient = leaseClient;
    this.leases = leases;
    this.clients = clients;
    this.compactor = compactor;
    this.disk = disk;
    this.journal = journal;
    this.defragmentation = defragmentation;
    this.events = events;
    this.measures = measures;
  }

  /** Opens the data on the disk. Nothing runs before {@link #start}. */
  public static RaftGroup open(
      DataDirectory directory,
      NodeConfig config,
      Identity identity,
      EventLoopGroup loops,
      MessageDelivery delivery,
      BiConsumer<Long, Status> noStream,
      PeerMeters peerMeters,
      ReplicaEvents events) {
    var replication = config.replication();
    var storage = config.storage();
    DataCheck.parts(directory, identity);
    DamageMark.clear(directory);
    var secret = new ClusterSecret(directory, identity.clusterId());
    var storeDirectory =
        DataCheck.open(directory.store(), () -> FileStoreDirectory.open(directory.store()));
    if (!storeDirectory.leftovers().isEmpty()) {
      LOG.infof(
          "deleted from %s what an interrupted snapshot had left: %s",
          directory.store(), storeDirectory.leftovers());
    }
    var logDisk = new MeteredDisk(new FileDisk(directory.raft()));
    var witnessFile =
        DataCheck.open(directory.raft(), () -> WitnessFile.open(new FileDisk(directory.raft())));
    DurableLog opened = null;
    Store store;
    try {
      opened =
          DataCheck.open(directory.raft(), () -> Storage.openLog(logDisk, storage, witnessFile));
      store =
          openStore(
              directory, storeDirectory, storage, identity, opened, witnessFile.knowsOthers());
    } catch (RuntimeException e) {
      if (opened != null) {
        opened.close();
      }
      witnessFile.close();
      throw e;
    }
    var log = opened;
    var self = new PeerIdentity(identity.clusterId(), identity.memberId(), identity.incarnation());
    var channels = new PeerChannels(config.peerTls());
    var transport =
        new GrpcTransport(
            self,
            () ->
                config
                    .advertisedAddresses()
                    .peerUrlsOf(identity.memberId(), store.cluster())
                    .getFirst(),
            loops,
            replication.snapshotBytesPerSecond(),
            store.files()::verify,
            delivery,
            noStream,
            peerMeters,
            channels);
    var defaults = RaftConfig.defaults(identity.memberId());
    var raftConfig =
        new RaftConfig(
            identity.memberId(),
            replication.electionTicks(),
            replication.heartbeatTicks(),
            defaults.maxMessageBytes(),
            defaults.maxInflightMessages(),
            Math.min(defaults.maxInflightBytes(), READ_ENTRIES_BYTES),
            defaults.maxUncommittedBytes(),
            Math.min(defaults.maxApplyingBytes(), READ_ENTRIES_BYTES));
    var sizes =
        ReplicaConfig.defaults(
            identity.memberId(),
            Ids.random(),
            replication.electionTicks(),
            MemoryPlan.PROCESS.pool(Pool.WRITES));
    var replicaConfig =
        new ReplicaConfig(
            sizes.member(),
            sizes.incarnation(),
            sizes.maxRequests(),
            sizes.memory(),
            sizes.maxReads(),
            sizes.requestTimeoutTicks(),
            replication.logRetentionBytes(),
            sizes.keptEntries());
    var applying = new MeteredStateMachine(store, store.meter());
    var replica =
        DataCheck.open(
            directory.path(),
            () ->
                new RaftReplica(
                    replicaConfig,
                    raftConfig,
                    log,
                    witnessFile,
                    applying,
                    transport,
                    CommandCodec.standard(),
                    events,
                    System::currentTimeMillis,
                    // A machine that is set back with its memory would repeat a seeded sequence.
                    new SecureRandom()));
    store.anticipateUsers(log);
    store.listenForSecret(secret::accept);
    var threads = new ReplicaThreads(replica, events, loops.next());
    replica.allowShortcuts(replication.shortcuts());
    var volume = directory.volume(storage.diskSize());
    LongSupplier room = () -> room(store, volume, storage.reserve());
    LongSupplier clock = () -> TimeUnit.NANOSECONDS.toMillis(System.nanoTime());
    var journal = new JournalUpkeep(replica, store);
    // The reserve keeps merges within a given size. A node that is beyond it gets back only by
    // them.
    var defragmentation =
        new Defragmentation(store, directory.disk()::getUsableSpace, events::fatal);
    var disk =
        new DiskUpkeep(config, replica, store, volume, defragmentation, log::sizeOnDisk, clock);
    var spaceWatch =
        new DiskSpaceMonitor(
            directory.path().toString(),
            disk::step,
            replica.space(),
            () -> {
              replica.trySpaceAgain();
              store.failure().ifPresent(events::fatal);
              // The open files of a deleted directory still take writes. The interrupt comes when
              // the group closes, before its data may be set aside.
              if (Files.notExists(directory.raft()) && !Thread.currentThread().isInterrupted()) {
                events.fatal(
                    new NoSuchFileException(
                        directory.raft().toString(), null, "the log was deleted or moved"));
              }
            });
    var watches = new Watches(store, WatchLimits.STANDARD);
    watches.allowResumption(config.clients().resumeCompactedWatches());
    store.listen(watches);

    long electionMillis = replication.electionTimeout().toMillis();
    var leaderTasks = new LeaderTasks(events::fatal);
    var lessor = new Lessor(replica, store, leaderTasks, clock, electionMillis);
    var clients =
        new ClientUpkeep(
            identity.memberId(),
            replica::status,
            store,
            store::cluster,
            new MemberReports(identity.memberId(), transport::send, store::cluster, clock));
    replica.listenForReports(report -> clients.receive(report, disk::receive));
    lessor.explainWith(clients.expiries());
    store.listen(lessor.andThen(clients.holders()));
    // If a leader cannot answer within two election timeouts, another one is elected soon.
    var leaseClient =
        new LeaseClient(
            store::cluster,
            transport::origin,
            () -> PeerCredentials.observer(secret.value()),
            channels,
            loops,
            leaderTasks,
            Math.toIntExact(2 * electionMillis));
    var leaseLink =
        new LeaseLink(
            identity.memberId(),
            ThreadLocalRandom.current().nextLong(),
            transport,
            lessor::ask,
            leaseClient,
            clock);
    replica.listenForLeases(message -> leaderTasks.execute(() -> leaseLink.receive(message)));
    var leases =
        new LeaseForwarder(
            identity.memberId(),
            replica,
            lessor,
            leaseLink,
            leaderTasks,
            clock,
            replicaConfig.requestTimeoutTicks() * ReplicationSettings.TICK.toMillis());
    var measures =
        new MemberMetrics(
            logDisk,
            applying,
            replica.meter(),
            store.meter(),
            lessor,
            clients,
            log::sizeOnDisk,
            room);
    var compactor = new Compactor(config.autoCompaction(), replica, store, leaderTasks, clock);
    return new RaftGroup(
        log,
        witnessFile,
        store,
        storeDirectory,
        transport,
        replica,
        threads,
        volume,
        spaceWatch,
        watches,
        leaderTasks,
        leaseClient,
        leases,
        clients,
        compactor,
        disk,
        journal,
        defragmentation,
        events,
        measures,
        secret);
  }

  /**
   * Opens the store, and checks that it fits the member and its log.
   *
   * @param mayBeAhead whether the log may have lost entries that the store has applied
   */
  public static Store openStore(
      DataDirectory directory,
      FileStoreDirectory files,
      StorageSettings storage,
      Identity identity,
      DurableLog log,
      boolean mayBeAhead) {
    if (log.firstIndex() > 1) {
      // RocksDB takes some damage to its list of files for the end of that list, and deletes the
      // other files when it opens. That may happen only if the log has what was in them.
      var applied = DataCheck.open(directory.store(), () -> StoreInspection.applied(files));
      RaftReplica.mismatch(log, applied, true)
          .ifPresent(
              why -> {
                throw StartException.damage(why);
              });
    }
    var store = DataCheck.open(directory.store(), () -> Storage.openStore(files, storage));
    try {
      DataCheck.cluster(directory.store(), store.cluster().id(), identity);
      RaftReplica.mismatch(log, store.applied(), mayBeAhead || store.awaitsLog())
          .ifPresent(
              why -> {
                throw StartException.damage("cannot open %s: %s".formatted(directory.path(), why));
              });
      return store;
    } catch (RuntimeException e) {
      store.close();
      throw e;
    }
  }

  /** Returns the size that the store can reach until only the reserve is left on the disk. */
  private static long room(Store store, Volume volume, DiskReserve reserve) {
    try {
      var sizes = store.files().sizes();
      long free = volume.usableBytes() - reserve.bytes(sizes);
      return sizes.totalBytes() + Math.max(0, free);
    } catch (IOException e) {
      return -1;
    }
  }

  public Volume volume() {
    return volume;
  }

  public void start(Identity identity) {
    if (store.cluster().members().isEmpty()) {
      var seeds = new HashMap<Long, PeerAddress>();
      for (var seed : identity.seeds().entrySet()) {
        PeerAddress.first(List.of(seed.getValue()))
            .ifPresent(address -> seeds.put(seed.getKey(), address));
      }
      transport.addresses(seeds);
    } else {
      transport.members(store.cluster());
    }
    spaceWatch.start();
    disk.start();
    watches.start(events::fatal);
    threads.start();
    clients.start(disk::sizes);
    leaderTasks.every(ExpiryLog.PERIOD_MILLIS, clients.expiries()::step);
    leaderTasks.every(LeaseForwarder.PERIOD, leases::step);
    leaderTasks.every(LeaseForwarder.PERIOD, compactor::step);
    leaderTasks.every(JournalUpkeep.PERIOD_MILLIS, journal::mark);
    leaderTasks.every(FormatUpgrade.PERIOD_MILLIS, new FormatUpgrade(replica, store)::step);
    leaderTasks.every(TenantCounting.PERIOD_MILLIS, new TenantCounting(replica, store)::step);
    leaderTasks.every(LeaseForwarder.PERIOD, watches::fitToMemory);
  }

  public Store store() {
    return store;
  }

  public ByteString secret() {
    return secret.value();
  }

  public PeerCredentials observerCredentials() {
    return PeerCredentials.observer(secret.value());
  }

  public LeaseForwarder leases() {
    return leases;
  }

  public LeaseHolders leaseHolders() {
    return clients.holders();
  }

  public Defragmentation defragmentation() {
    return defragmentation;
  }

  /** Whether the history gives way to live data. */
  public boolean compactsForSpace() {
    return disk.compactsForSpace();
  }

  /** The part of the store that would give way to live data; 0 unless {@link #compactsForSpace}. */
  public long reclaimableBytes() {
    return disk.reclaimableBytes();
  }

  /** How many bytes of keys and values fit while the history stays from a revision on. */
  public long roomBytesKeeping(long revision) {
    return disk.roomBytesKeeping(revision);
  }

  public Watches watches() {
    return watches;
  }

  public MemberMetrics measures() {
    return measures;
  }

  public GrpcTransport transport() {
    return transport;
  }

  public RaftReplica replica() {
    return replica;
  }

  public DurableLog log() {
    return log;
  }

  public FileStoreDirectory storeDirectory() {
    return storeDirectory;
  }

  /** Whether the cluster has removed the member with this identity. */
  public boolean removed(Identity identity) {
    return store.cluster().removed().contains(identity.memberId());
  }

  @Override
  public void close() {
    spaceWatch.close();
    disk.close();
    defragmentation.close();
    clients.close();
    leases.close();
    try {
      threads.stop();
    } catch (InterruptedException e) {
      Thread.currentThread().interrupt();
    }
    leaderTasks.execute(leaseClient::close);
    leaderTasks.close();
    transport.close();
    replica.releaseMemory();
    watches.close();
    try {
      store.flush();
    } catch (NoSpaceException e) {
      LOG.warnf(
          "disk full: what the store could not write is taken from the log again (%s)",
          e.getMessage());
    }
    store.close();
    log.close();
    try (witnessFile) {
      replica.saveWitness();
    }
  }
}
