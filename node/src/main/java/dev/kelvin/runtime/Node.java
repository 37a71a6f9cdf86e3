package dev.kelvin.runtime;

import dev.kelvin.admin.LeaderAddresses;
import dev.kelvin.error.ApiError;
import dev.kelvin.membership.MemberChanges;
import dev.kelvin.membership.NodeState;
import dev.kelvin.peer.PeerMeters;
import dev.kelvin.proto.care.ActivityResponse;
import dev.kelvin.proto.care.StatusResponse;
import dev.kelvin.proto.care.Vitals;
import dev.kelvin.store.model.ClusterState;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.function.Consumer;
import java.util.function.Supplier;

/** This node, as the servers see it. Every method returns at once. */
public interface Node {
  NodeState state();

  String name();

  /** The version of the program. */
  String version();

  /** Whether this node compacts the store by itself while it leads. */
  boolean compactsAutomatically();

  /** Whether clients on other machines need a certificate. */
  boolean demandsCertificates();

  /** 0 as long as the node belongs to no cluster. */
  long memberId();

  /** 0 as long as the node belongs to no cluster. */
  long clusterId();

  /** The random number that identifies this data directory. It is written with 16 hex digits. */
  long incarnation();

  /**
   * Empty while the node waits, joins or starts, and after its removal. A node that stops still has
   * its member.
   */
  Optional<LocalMember> member();

  PeerMeters peerMeters();

  /**
   * Returns the disk space of removed data to the file system, in the background. The result tells
   * when that is done, or why it has failed.
   */
  CompletableFuture<Optional<ApiError>> defragment();

  /**
   * Frees the memory in which the store holds its latest changes, in the background, if they take
   * more than {@code keptBytes}. Does nothing while no member runs on this node.
   */
  void trimMemory(long keptBytes);

  /** Changes the members of the cluster, whichever node leads. */
  MemberChanges changes();

  /**
   * Makes a waiting node join this cluster. It joins as a learner and becomes a voter by itself.
   * Returns at once.
   *
   * @param name the name that the node must have
   * @param address the node's peer address
   * @param answer called once, on any thread; empty when the node is a member, otherwise the error
   */
  void invite(String name, String address, Consumer<Optional<ApiError>> answer);

  /**
   * Finds the leader and the address of its JSON port. Returns at once.
   *
   * @param answer called once, on any thread; empty if there is no leader
   */
  void leader(Consumer<Optional<LeaderAddresses.Leader>> answer);

  /** Finds the status of the members that answer, by their IDs. It can be a second old. */
  CompletableFuture<Map<Long, StatusResponse>> statuses();

  /** As {@link #statuses}, for what the clients of the members do. */
  CompletableFuture<Map<Long, ActivityResponse>> activities();

  /** Sets where this node's status gets its vitals from. */
  void vitalsFrom(Supplier<Optional<Vitals>> source);

  /** The members as of the last entry that this node applied. */
  ClusterState cluster();

  /**
   * Milliseconds since this node was last known to have applied everything that the cluster had
   * acknowledged; -1 if this has not happened since the start. Checked about once a second.
   */
  long caughtUpAgoMillis();

  /** Whether this is a member of a new cluster that waits for its other members. */
  default boolean isForming() {
    return false;
  }

  /** Whether the leader refuses writes that add data, because its disk is short of space. */
  boolean leaderIsShortOfSpace();

  /** Milliseconds since this node last knew a leader; 0 on the leader; -1 if it never knew one. */
  long leaderSilenceMillis();

  /** How long this node had not written its log when it started. */
  long awayMillis();
}
