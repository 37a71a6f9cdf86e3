package dev.kelvin.replica;

import dev.kelvin.memory.MemoryPool;

/**
 * Limits of a replica.
 *
 * @param member this replica's ID
 * @param incarnation random number that identifies this run of the process. The outcomes of
 *     commands from an earlier run are ignored, because no client waits for them any more.
 * @param maxRequests limit on the proposals of clients that are not answered yet; a power of two
 * @param memory has the bytes of these proposals, and of those that other members have forwarded
 * @param maxReads limit on the linearizable reads that are waiting; a power of two
 * @param requestTimeoutTicks time after which a request without outcome fails, in ticks of 10 ms
 * @param maxLogBytes size of the log above which it is truncated to half of this size or less
 * @param keptEntries number of entries that the log keeps for followers that lag, although the
 *     state machine has made them durable. Fewer are kept if they do not fit into half of {@code
 *     maxLogBytes}.
 */
public record ReplicaConfig(
    long member,
    long incarnation,
    int maxRequests,
    MemoryPool memory,
    int maxReads,
    int requestTimeoutTicks,
    long maxLogBytes,
    long keptEntries) {

  /** This number is so high that in production only the size of the log counts. */
  private static final long KEPT_ENTRIES = 10_000_000;

  /** Limits for production. The request timeout is etcd's: 5 s plus two election timeouts. */
  public static ReplicaConfig defaults(
      long member, long incarnation, int electionTicks, MemoryPool memory) {
    return new ReplicaConfig(
        member,
        incarnation,
        8192,
        memory,
        16384,
        500 + 2 * electionTicks,
        256L << 20,
        KEPT_ENTRIES);
  }
}
