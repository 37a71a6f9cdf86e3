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

  /**
   * If nothing has happened for this time, one more proposal is released as a probe, because the
   * others may have been lost. More than one would swamp a cluster that is only slow.
   */
  private static final int PROBE_TICKS = 100;

  /**
   * A proposal is not released with less time than this left. Under overload, all would otherwise
   * be carried out just after their clients were told of a timeout.
   */
  private static final int NEEDED_TICKS = 200;

  private record Released(long request, int bytes, boolean probe) {}

  private final PendingProposals requests;
  private final ArrayDeque<Pending> waiting = new ArrayDeque<>();
  private final ArrayDeque<Released> released = new ArrayDeque<>();

  /** The tick of the last call of {@link #expire}. */
  private long now;

  /** The tick at which a proposal was last released or had an outcome. */
  private long progressTick;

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
    return anyWaits() && (hasRoom() || released.stream().anyMatch(this::answered));
  }

  private boolean hasRoom() {
    return !windowFull() || now - progressTick >= PROBE_TICKS;
  }

  private boolean answered(Released sent) {
    return !requests.contains(sent.request);
  }

  private boolean windowFull() {
    return released.stream().mapToLong(Released::bytes).sum() >= WINDOW_BYTES;
  }

  /** If a probe has its outcome before earlier proposals, those count as lost. */
  private void forgetAnswered() {
    int before = released.size();
    while (released.stream().anyMatch(sent -> sent.probe && answered(sent))) {
      released.remove();
    }
    released.removeIf(this::answered);
    if (released.size() < before) {
      progressTick = now;
    }
  }

  /** Passes on the proposals for which there is room, in order. */
  void release(Consumer<Pending> receiver) {
    if (anyWaits()) {
      forgetAnswered();
    }
    while (anyWaits() && hasRoom()) {
      var next = waiting.remove();
      if (requests.contains(next.request)) {
        released.add(new Released(next.request, next.command.length, windowFull()));
        progressTick = now;
        receiver.accept(next);
      }
    }
  }

  /**
   * @param late gets the waiting proposals whose deadline is too near
   */
  void expire(long tick, Consumer<Pending> late) {
    now = tick;
    waiting.stream().filter(pending -> pending.deadline <= now + NEEDED_TICKS).forEach(late);
    waiting.removeIf(pending -> !requests.contains(pending.request));
  }
}
