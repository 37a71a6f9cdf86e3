package dev.kelvin.replica;

import dev.kelvin.replica.PendingProposals.Pending;
import java.util.ArrayDeque;
import java.util.function.Consumer;

/**
 * Lets only a few large proposals be on their way at once. Small proposals, reads and Raft's own
 * messages share the connection to the leader with them, and would otherwise wait behind all. Used
 * only by the raft loop.
 */
final class LargeProposals {
  /** A proposal is large if it has more bytes than this. */
  private static final int SMALL_BYTES = 64 << 10;

  /** No further proposal is released while this many bytes have no outcome. */
  private static final long WINDOW_BYTES = 4 << 20;

  /** After this time, a proposal no longer holds up others. It may have been lost. */
  private static final int LOST_TICKS = 100;

  private record Released(long request, int bytes, long tick) {}

  private final PendingProposals requests;
  private final ArrayDeque<Pending> waiting = new ArrayDeque<>();
  private final ArrayDeque<Released> released = new ArrayDeque<>();

  /** The tick of the last call of {@link #expire}. */
  private long now;

  LargeProposals(PendingProposals requests) {
    this.requests = requests;
  }

  /** Takes a proposal if it is large, and returns whether it is. */
  boolean offer(Pending pending) {
    return pending.command != null && pending.command.length > SMALL_BYTES && waiting.add(pending);
  }

  boolean anyWaits() {
    return !waiting.isEmpty();
  }

  /** Whether {@link #release} has something to do. */
  boolean due() {
    return anyWaits() && bytesOnTheWay() < WINDOW_BYTES;
  }

  private long bytesOnTheWay() {
    return released.stream()
        .filter(sent -> requests.contains(sent.request))
        .mapToLong(Released::bytes)
        .sum();
  }

  /** Passes on the proposals for which there is room, in order. */
  void release(Consumer<Pending> receiver) {
    while (due()) {
      var next = waiting.remove();
      if (requests.contains(next.request)) {
        released.removeIf(sent -> !requests.contains(sent.request));
        released.add(new Released(next.request, next.command.length, now));
        receiver.accept(next);
      }
    }
  }

  /**
   * @param late gets the waiting proposals whose deadline has passed
   */
  void expire(long tick, Consumer<Pending> late) {
    now = tick;
    released.removeIf(sent -> now - sent.tick >= LOST_TICKS);
    waiting.stream().filter(pending -> pending.deadline <= now).forEach(late);
    waiting.removeIf(pending -> !requests.contains(pending.request));
  }
}
