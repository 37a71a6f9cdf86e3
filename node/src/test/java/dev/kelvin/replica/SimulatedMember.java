package dev.kelvin.replica;

import dev.kelvin.amnesia.WitnessFile;
import dev.kelvin.log.DurableLog;
import dev.kelvin.log.LogConfig;
import dev.kelvin.log.SimDisk;
import dev.kelvin.memory.Plans;
import dev.kelvin.peer.PeerMessage;
import dev.kelvin.peer.Transport;
import dev.kelvin.raft.HardState;
import dev.kelvin.raft.Message.InstallSnapshot;
import dev.kelvin.raft.RaftConfig;
import dev.kelvin.store.SimStoreDirectory;
import dev.kelvin.store.Store;
import dev.kelvin.store.command.CommandCodec;
import dev.kelvin.store.model.ClusterState;
import dev.kelvin.store.model.StateMachine.Snapshot;
import dev.kelvin.store.rocks.StoreConfig;
import java.lang.reflect.Proxy;
import java.util.Random;
import java.util.function.Consumer;
import java.util.random.RandomGenerator;

/** The log and the store of a member, in memory, and replicas whose steps a test runs. */
final class SimulatedMember implements AutoCloseable {
  /** The member for which this one has voted in the first term. */
  static final long LEADER = 2;

  final SimDisk disk = new SimDisk(1);
  final DurableLog log =
      DurableLog.create(disk, new LogConfig(64 << 10, 1 << 10), new HardState(1, LEADER, 0), 0, 0);
  final Store store = Store.open(new SimStoreDirectory(), StoreConfig.simulated());

  long roundTripMicros;

  private final Random incarnations = new Random(1);

  /**
   * Returns the replica of a new process.
   *
   * @param messages receives what the replica sends to other members
   */
  RaftReplica replica(Consumer<PeerMessage> messages) {
    return replica(
        ReplicaConfig.defaults(1, incarnations.nextLong(), 100, Plans.pool(64 << 20)), messages);
  }

  RaftReplica replica(ReplicaConfig config, Consumer<PeerMessage> messages) {
    return new RaftReplica(
        config,
        RaftConfig.defaults(1),
        log,
        WitnessFile.open(disk),
        store,
        new MessageTransport(messages, roundTripMicros),
        CommandCodec.standard(),
        ignoredEvents(),
        System::currentTimeMillis,
        RandomGenerator.getDefault());
  }

  static ReplicaEvents ignoredEvents() {
    return (ReplicaEvents)
        Proxy.newProxyInstance(
            ReplicaEvents.class.getClassLoader(),
            new Class<?>[] {ReplicaEvents.class},
            (_, _, _) -> null);
  }

  @Override
  public void close() {
    log.close();
    store.close();
  }

  private record MessageTransport(Consumer<PeerMessage> messages, long roundTripMicros)
      implements Transport {
    @Override
    public void send(PeerMessage message) {
      messages.accept(message);
    }

    @Override
    public void sendSnapshot(InstallSnapshot message, Snapshot snapshot, SnapshotSent done) {
      throw new AssertionError("nobody asks for a snapshot");
    }

    @Override
    public void members(ClusterState cluster) {}
  }
}
