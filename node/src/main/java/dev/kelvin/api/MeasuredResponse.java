package dev.kelvin.api;

import dev.kelvin.error.ApiError;
import dev.kelvin.store.Outcome;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;

/**
 * A request whose response was measured before it is built. The data can grow in between, above all
 * on a member that lags. The growth takes memory from a budget until the client has the response.
 */
final class MeasuredResponse implements ForwardingExchange {
  private final Exchange exchange;
  private final long measuredBytes;
  private final MemoryBudget growth;
  private final Duration patience;

  /** Bytes that were taken from {@link #growth}. Guarded by this. */
  private long grownBytes;

  /** Guarded by this. */
  private boolean answered;

  /** What waits until the client has left; null if nothing does. Used only on the executor. */
  private List<Runnable> whenLeft;

  MeasuredResponse(Exchange exchange, long measuredBytes, MemoryBudget growth, Duration patience) {
    this.exchange = exchange;
    this.measuredBytes = measuredBytes;
    this.growth = growth;
    this.patience = patience;
  }

  @Override
  public Exchange exchange() {
    return exchange;
  }

  @Override
  public Outcome charge(Outcome outcome) {
    long size = outcome instanceof Outcome.Done(var response) ? response.getSerializedSize() : 0;
    long grown = size - measuredBytes;
    return grown <= RangeReads.COUNTED_BYTES || take(grown)
        ? outcome
        : new Outcome.Failed(ApiError.ANSWER_TOO_LONG);
  }

  /** A write can time out while its response is built. After a full disk, it is built again. */
  private synchronized boolean take(long bytes) {
    boolean taken = !answered && growth.take(bytes - grownBytes);
    grownBytes = taken ? bytes : grownBytes;
    return taken;
  }

  /** Returns the bytes that have to be given back. */
  private synchronized long answer() {
    long bytes = answered ? 0 : grownBytes;
    answered = true;
    return bytes;
  }

  /** Takes several actions. */
  @Override
  public void whenLeft(Duration time, Runnable action) {
    if (whenLeft != null) {
      whenLeft.add(action);
      return;
    }
    var actions = new ArrayList<>(List.of(action));
    whenLeft = actions;
    exchange.whenLeft(
        time,
        () -> {
          whenLeft = null;
          actions.forEach(Runnable::run);
        });
  }

  @Override
  public void done(Outcome outcome) {
    long bytes = answer();
    if (bytes > 0) {
      whenLeft(patience, () -> growth.giveBack(bytes));
    }
    exchange.done(outcome);
  }

  @Override
  public void refuse(ApiError error) {
    growth.giveBack(answer());
    exchange.refuse(error);
  }
}
