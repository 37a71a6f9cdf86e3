package dev.kelvin.raft;

/**
 * Limits and times of a Raft core. Times are in ticks, sizes in bytes.
 *
 * @param member this replica's ID, not 0
 * @param electionTicks the election timeout T. A follower campaigns if it hears no leader for a
 *     random time in [T, 1.5 T). A fifth of T should be enough for a message, a write and the
 *     answer.
 * @param heartbeatTicks interval between heartbeats; must be well below {@code electionTicks}
 * @param maxMessageBytes limit on the entries in one AppendRequest
 * @param maxInflightMessages limit on the AppendRequests to one follower that are not answered yet
 * @param maxInflightBytes limit on the bytes of entries in these AppendRequests
 * @param maxUncommittedBytes limit on proposals that are in the log and not committed yet. Further
 *     proposals are refused.
 * @param maxApplyingBytes limit on committed entries that are handed out and not reported as
 *     applied yet
 */
public record RaftConfig(
    long member,
    int electionTicks,
    int heartbeatTicks,
    int maxMessageBytes,
    int maxInflightMessages,
    long maxInflightBytes,
    long maxUncommittedBytes,
    long maxApplyingBytes) {

  public RaftConfig {
    if (member == 0) {
      throw new IllegalArgumentException("member must not be 0");
    }
    if (heartbeatTicks < 1 || electionTicks <= heartbeatTicks) {
      throw new IllegalArgumentException(
          "need 1 <= heartbeat < election, got " + heartbeatTicks + " and " + electionTicks);
    }
  }

  /** Ticks of 10 ms, heartbeat 100 ms, election timeout 1 s. */
  public static RaftConfig defaults(long member) {
    return new RaftConfig(member, 100, 10, 1 << 20, 256, 16L << 20, 256L << 20, 64L << 20);
  }
}
