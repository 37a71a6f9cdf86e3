package dev.kelvin.admin;

import dev.kelvin.datadir.Identity;
import dev.kelvin.group.RaftGroup;
import dev.kelvin.membership.MemberChanges;
import dev.kelvin.membership.NodeState;
import dev.kelvin.peer.PeerAddress;
import dev.kelvin.peer.PeerCredentials;
import dev.kelvin.peer.PeerMeters;
import dev.kelvin.store.model.ClusterState;
import dev.kelvin.store.model.Member;
import java.util.List;
import java.util.Optional;

/**
 * The node that this package reports on and changes. A change does nothing if the node is not in
 * the phase for it, for example while the node stops.
 */
public interface ManagedNode {
  Identity identity();

  NodeState state();

  PeerMeters peerMeters();

  /** Empty while no member runs on this node. */
  Optional<RaftGroup> group();

  ClusterState cluster();

  MemberChanges changes();

  long leaderSilenceMillis();

  /**
   * Milliseconds for which a member still takes part after its removal. The others may need its
   * vote once more to learn that it was removed.
   */
  long removalMillis();

  /** Whether the node asks members to admit it. */
  boolean joining();

  /** The last refusal by a member that was asked to admit this node; empty if there is none. */
  String joinRefusal();

  SnapshotRestorer restorer();

  /** Describes this node as the first member of a new cluster. */
  Member founder();

  /** What the node has found wrong with its data; empty if nothing. */
  String damage();

  /** The hash of the password that the node's options have for root. */
  Optional<String> rootHash();

  /** What the node's options let it show to other nodes. */
  PeerCredentials credentials();

  /** Makes the cluster that this node founds next serve no clients until it has so many voters. */
  void expectVoters(int voters);

  /**
   * Founds a cluster without data.
   *
   * @param rootHash if present, the cluster begins locked, with this password for root
   */
  void found(long clusterId, Optional<String> rootHash);

  /** Makes this node the first member of a cluster whose data is already on the disk. */
  void founded(long clusterId, Member self);

  /**
   * Starts to ask members to admit this node. If it asks already, it asks these from now on. A
   * member looks for the others there, while it is cut off.
   */
  void ask(List<PeerAddress> members, PeerCredentials credentials);

  /** Stops the member on this node, because the cluster has removed it. */
  void removed();

  /**
   * Sets the data of the removed member aside, so that the node can get a new identity. Only after
   * {@link #removed}, or if the data is damaged.
   */
  void setAside();

  /**
   * Makes this member the only one of a new cluster.
   *
   * @param bump number of revisions to skip, or {@code RevisionBump.AUTO}
   */
  void recover(long newClusterId, long bump);

  /** Ends the process, because a change failed halfway. Only a restart can continue. */
  void die(RuntimeException cause);
}
