package dev.kelvin.config;

import java.time.Duration;

/**
 * The timing of Raft, and the limits for its log and for the snapshots that the node sends.
 *
 * @param heartbeatInterval time between two heartbeats of a leader; a multiple of {@link #TICK}
 * @param electionTimeout time without a leader after which an election starts; a multiple of {@link
 *     #TICK}
 * @param logRetentionBytes size above which the Raft log is truncated
 * @param snapshotBytesPerSecond rate for each snapshot that is sent to another member
 * @param shortcuts whether three distant voters save their followers a round trip
 */
public record ReplicationSettings(
    Duration heartbeatInterval,
    Duration electionTimeout,
    long logRetentionBytes,
    long snapshotBytesPerSecond,
    boolean shortcuts,
    MembershipRules membership) {
  /** The unit of time in Raft. */
  public static final Duration TICK = Duration.ofMillis(10);

  public int heartbeatTicks() {
    return ticks(heartbeatInterval);
  }

  public int electionTicks() {
    return ticks(electionTimeout);
  }

  private static int ticks(Duration duration) {
    return Math.toIntExact(duration.toMillis() / TICK.toMillis());
  }
}
