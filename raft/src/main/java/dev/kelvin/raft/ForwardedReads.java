package dev.kelvin.raft;

import java.util.LinkedHashMap;
import java.util.SequencedMap;

/**
 * Reads of a follower for which it has asked the leader for a read index. Each read ends in exactly
 * one {@link Effects.ReadState}. It contains the leader's answer, or -1 if the leader changes or
 * does not answer in time.
 */
final class ForwardedReads {
  /** Further reads are refused while this many are pending. */
  private static final int MAX_PENDING = 1 << 16;

  /** The deadline of each pending read, by context. The first deadline is the earliest. */
  private final SequencedMap<Long, Long> pending = new LinkedHashMap<>();

  /**
   * @return false if too many reads are pending
   */
  boolean add(long context, long deadlineTick) {
    if (pending.size() >= MAX_PENDING) {
      return false;
    }
    if (pending.putIfAbsent(context, deadlineTick) != null) {
      throw new IllegalStateException("read context " + context + " is in use");
    }
    return true;
  }

  /**
   * @return whether the read was pending
   */
  boolean remove(long context) {
    return pending.remove(context) != null;
  }

  /** Fails the reads whose deadline has passed. */
  void expire(long tick, Outbox out) {
    while (!pending.isEmpty() && pending.firstEntry().getValue() <= tick) {
      out.read(pending.pollFirstEntry().getKey(), -1);
    }
  }

  void failAll(Outbox out) {
    for (long context : pending.keySet()) {
      out.read(context, -1);
    }
    pending.clear();
  }
}
