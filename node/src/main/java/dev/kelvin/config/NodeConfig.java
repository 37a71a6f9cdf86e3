package dev.kelvin.config;

import dev.kelvin.compaction.AutoCompaction;
import dev.kelvin.peer.PeerAddress;
import dev.kelvin.store.snapshot.Restoration;
import dev.kelvin.transport.PortTls;
import java.nio.file.Path;
import java.util.List;
import java.util.Optional;

/**
 * The settings that a node starts with.
 *
 * @param version the version of the program
 * @param listenPeer the addresses on which the node listens for other nodes
 * @param bootstrap whether to found a cluster
 * @param join members to ask for admission; empty if the node does not join
 * @param initialMembers the other nodes of a new cluster, if this one is to found it. It does so
 *     when they all ask to join.
 * @param restoration snapshot file to found the cluster from. With {@code join}, the founder must
 *     have one, too.
 * @param peerTls the TLS of the port for other nodes
 */
public record NodeConfig(
    String name,
    String version,
    Path dataDirectory,
    List<PeerAddress> listenPeer,
    AdvertisedAddresses advertisedAddresses,
    boolean bootstrap,
    List<PeerAddress> join,
    List<PeerAddress> initialMembers,
    ReplicationSettings replication,
    StorageSettings storage,
    AutoCompaction autoCompaction,
    ClientSettings clients,
    Optional<Restoration> restoration,
    PortTls peerTls,
    GuardSettings guards,
    DamageSettings damage) {
  public NodeConfig {
    listenPeer = List.copyOf(listenPeer);
    join = List.copyOf(join);
    initialMembers = List.copyOf(initialMembers);
    if (replication.logRetentionBytes() < storage.logSegmentBytes()) {
      // The log has at least one segment. If that exceeded the limit, each write would cause a
      // flush of the store.
      replication =
          new ReplicationSettings(
              replication.heartbeatInterval(),
              replication.electionTimeout(),
              storage.logSegmentBytes(),
              replication.snapshotBytesPerSecond(),
              replication.shortcuts(),
              replication.membership());
    }
  }
}
