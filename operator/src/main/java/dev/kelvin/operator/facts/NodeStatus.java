package dev.kelvin.operator.facts;

import java.time.Duration;
import java.util.List;
import java.util.Optional;

/**
 * The status that a node reports. An ID is 0 if it does not exist.
 *
 * @param ancestors clusters that this one was recovered from, the latest first
 * @param leader member that leads, as far as the node knows
 * @param settled whether the node is a leader whose member list is settled. This means that it has
 *     applied everything that it found in its log, an entry of its own term, and every membership
 *     change since then. Before that, the list may lack a change that an earlier leader committed,
 *     or a change may still be in progress although its requester gave up.
 * @param commit index of the last committed entry, as far as the node knows
 * @param lag number of committed entries that the node has not applied yet
 * @param refusal if the node is joining, the last answer of the member that it asked; if it is
 *     waiting, why it could not found a cluster from a snapshot; if it is damaged, what it has
 *     found; otherwise empty
 * @param shortOfSpace whether the free space on its disk is below the reserve
 * @param alarms active alarms of the cluster, as of the last entry that the node applied
 * @param silence time since the node last heard from a leader; empty if it never did
 * @param format newest format of log entries that the node can read
 * @param certificates digest of the certificates that the node uses; empty without TLS
 * @param members members as of the last entry that the node applied
 * @param fillsUp whether the store, without the history that would give way, cannot grow by half
 *     before the disk is short of space
 */
public record NodeStatus(
    State state,
    long incarnation,
    long member,
    long cluster,
    List<Long> ancestors,
    long term,
    long leader,
    boolean settled,
    long commit,
    long lag,
    long lastTerm,
    long lastIndex,
    String refusal,
    boolean shortOfSpace,
    List<Alarm> alarms,
    Optional<Duration> silence,
    String version,
    int format,
    String certificates,
    List<Member> members,
    boolean fillsUp,
    Disk disk,
    Migration.Progress migration,
    Standby standby,
    Drain drain,
    History history)
    implements Answer {
  /**
   * An alarm. It is active until somebody disarms it.
   *
   * @param member member ID that was given when the alarm was raised; there may be no such member
   * @param type name of the type in etcd, for example NOSPACE
   */
  public record Alarm(long member, String type) {}

  /**
   * The disk space of the node.
   *
   * @param sizeBytes the size of its file system, or its limit if that is less; 0 if it is unknown
   * @param neededBytes the least size at which it takes writes; 0 if it does not count its files
   * @param fileSystemBytes the size of its file system
   * @param storeBytes the size of its store; 0 while it runs no member
   */
  public record Disk(
      long sizeBytes,
      long neededBytes,
      long fileSystemBytes,
      boolean compactsForSpace,
      long storeBytes) {
    public static final Disk UNKNOWN = new Disk(0, 0, 0, false, 0);
  }

  /** Whether the node sends its clients away. Its pod is not ready meanwhile. */
  public enum Drain {
    NONE,
    BEGUN,
    DONE
  }

  /** The states in {@code care.proto}. */
  public enum State {
    WAITING,
    /** The node has no data yet, and founds a cluster from a snapshot. */
    RESTORING,
    JOINING,
    STARTING,
    LEARNER,
    VOTER,
    REMOVED,
    DAMAGED,
    STOPPING
  }

  public NodeStatus {
    ancestors = List.copyOf(ancestors);
    alarms = List.copyOf(alarms);
    members = List.copyOf(members);
  }

  /** Whether the node has an empty disk, without data of any cluster. */
  public boolean blank() {
    return state == State.WAITING || state == State.RESTORING || state == State.JOINING;
  }

  public boolean drains() {
    return state == State.VOTER && (drain == Drain.BEGUN || drain == Drain.DONE);
  }

  /** Whether its member neither votes nor answers clients, because its volume went back in time. */
  public boolean abstains() {
    return !history.abstention().isEmpty();
  }

  /** Whether this node says that it leads. */
  public boolean leads() {
    return state == State.VOTER && member != 0 && leader == member;
  }
}
