package dev.kelvin.server;

import com.google.protobuf.ByteString;
import dev.kelvin.error.ApiError;
import dev.kelvin.membership.NodeState;
import dev.kelvin.proto.etcdserverpb.RangeRequest;
import dev.kelvin.raft.RaftStatus;
import dev.kelvin.runtime.Node;
import dev.kelvin.store.model.Alarm;
import dev.kelvin.transport.ClientDrain;
import java.util.List;

/**
 * Liveness and readiness of a node, as lists of checks. Some checks have etcd's names, the others
 * exist only here. All are answered at once, from memory: a probe must not wait for a disk or a
 * quorum.
 *
 * <p>A node is ready if it is a voter, has caught up, has heard from a leader within the last
 * {@value #SILENCE_MILLIS} ms, and the alarm CORRUPT is not raised. Nodes stay ready during an
 * election, which would otherwise take every pod out of service.
 */
public final class Health {
  /** How long a ready node may have heard nothing from a leader, in milliseconds. */
  public static final long SILENCE_MILLIS = 10_000;

  public static final String LINEARIZABLE_READ = "linearizable_read";

  /** How many committed entries a caught-up voter may still have to apply. */
  private static final long MAX_LAG = 5_000;

  /** Reads the smallest key that etcd allows. It does not matter whether the key exists. */
  private static final RangeRequest SOME_KEY =
      RangeRequest.newBuilder()
          .setKey(ByteString.copyFrom(new byte[1]))
          .setKeysOnly(true)
          .setLimit(1)
          .setSerializable(true)
          .build();

  /**
   * The result of one check.
   *
   * @param reason for people; empty if the check holds
   */
  public record Check(String name, boolean holds, String reason) {
    private static Check of(String name, boolean holds, String reason) {
      return new Check(name, holds, holds ? "" : reason);
    }
  }

  private Health() {}

  /**
   * The checks for liveness. They concern only this process: a node without quorum, or without data
   * yet, must not be restarted.
   */
  public static List<Check> live(Node node) {
    return List.of(serializableRead(node));
  }

  public static List<Check> ready(Node node) {
    var state = node.state();
    var corruption =
        Check.of(
            "data_corruption",
            alarms(node).stream().noneMatch(alarm -> alarm.type() == Alarm.CORRUPT),
            "alarm activated: CORRUPT");
    return List.of(
        corruption,
        serializableRead(node),
        Check.of(LINEARIZABLE_READ, readAgo(node).isEmpty(), readAgo(node)),
        Check.of("non_learner", state != NodeState.LEARNER, "not supported for learner"),
        voter(node),
        caughtUp(node),
        leader(node));
  }

  /**
   * Alarms that are raised in the cluster, as far as this node knows; none while it has no data.
   */
  public static List<Alarm> alarms(Node node) {
    return node.member().map(member -> member.reader().alarms()).orElse(List.of());
  }

  /** Checks that the store answers a read from memory. Any result counts, even none. */
  private static Check serializableRead(Node node) {
    var member = node.member();
    String trouble = "";
    if (member.isPresent()) {
      try {
        member.get().reader().lookup(SOME_KEY);
      } catch (RuntimeException e) {
        trouble = "the store does not answer: " + e.getMessage();
      }
    }
    return Check.of("serializable_read", trouble.isEmpty(), trouble);
  }

  /**
   * Returns why the last linearizable read is too long ago, or an empty string if it is not. The
   * node does one such read a second.
   */
  private static String readAgo(Node node) {
    long ago = node.caughtUpAgoMillis();
    if (ago < 0) {
      return "no linearizable read since the start";
    }
    return ago < SILENCE_MILLIS ? "" : "no linearizable read for " + ago + " ms";
  }

  private static Check voter(Node node) {
    var state = node.state();
    if (node.isForming()) {
      return Check.of("voter", false, ApiError.FORMING.text());
    }
    return state == NodeState.VOTER
        ? Check.of("voter", !ClientDrain.PROCESS.isOn(), "it sends its clients away")
        : Check.of("voter", false, "node is " + state);
  }

  private static Check caughtUp(Node node) {
    var member = node.member();
    if (member.isEmpty()) {
      return Check.of("caught-up", false, "node is " + node.state());
    }
    RaftStatus status = member.get().replica().status();
    long lag = status.commit() - status.applied();
    if (lag > MAX_LAG) {
      return Check.of("caught-up", false, lag + " committed entries are to be applied");
    }
    long ago = node.caughtUpAgoMillis();
    return Check.of(
        "caught-up",
        ago >= 0 && ago < SILENCE_MILLIS,
        ago < 0
            ? "has not caught up since its start"
            : "has not been known to be caught up for " + ago + " ms");
  }

  private static Check leader(Node node) {
    long silence = node.leaderSilenceMillis();
    return Check.of(
        "leader",
        silence >= 0 && silence < SILENCE_MILLIS,
        silence < 0 ? "no leader heard of yet" : "no leader heard for " + silence + " ms");
  }
}
