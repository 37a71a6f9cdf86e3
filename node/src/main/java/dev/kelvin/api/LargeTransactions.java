package dev.kelvin.api;

import dev.kelvin.error.ApiError;
import java.io.IOException;
import java.time.Duration;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import java.util.function.BooleanSupplier;
import java.util.function.Consumer;

/**
 * Limits the memory of transactions with very many parts. Their objects take up to a hundred times
 * their bytes, so they wait for that memory before they are decoded. Any thread.
 */
public final class LargeTransactions {
  /** More than a transaction has with the default options, unless it is nested. */
  private static final int MAX_SMALL_PARTS = 512;

  private static final int MIN_PART_BYTES = 2;

  /** Longer requests count in the memory for uploads while they wait. */
  private static final int MAX_WAITING_BYTES = 16 << 10;

  private final Limits limits;
  private final Duration patience;
  private final ResponseMemory memory;

  public LargeTransactions(Limits limits) {
    this(limits, limits.heapBytes() / 4, Duration.ofSeconds(20));
  }

  /**
   * @param patience how long a transaction may wait
   */
  LargeTransactions(Limits limits, long memoryBytes, Duration patience) {
    this.limits = limits;
    this.patience = patience;
    memory = new ResponseMemory(memoryBytes);
  }

  /**
   * Runs an action that decodes and answers a transaction, on the executor of the exchange. A
   * transaction that needs more than all the memory runs alone, if the heap allows that.
   */
  public void admit(byte[] request, Exchange exchange, Consumer<Exchange> action) {
    if (request.length <= MAX_SMALL_PARTS * MIN_PART_BYTES) {
      action.accept(exchange);
      return;
    }
    WriteCost cost;
    try {
      cost = WriteCost.ofTxn(request);
    } catch (IOException e) {
      exchange.refuse(ApiError.UNREADABLE);
      return;
    }
    if (cost.parts() <= MAX_SMALL_PARTS) {
      action.accept(exchange);
    } else {
      admitLarge(cost, exchange, action);
    }
  }

  private void admitLarge(WriteCost cost, Exchange exchange, Consumer<Exchange> action) {
    var refusal = cost.refusal(limits);
    if (refusal != null) {
      exchange.refuse(refusal);
      return;
    }
    long bytes = Math.min(cost.heapBytes(), memory.most());
    // The queue does not refer to the action, and so does not keep a canceled request.
    turn(bytes, Math.min(cost.bytes(), MAX_WAITING_BYTES), exchange)
        .thenAccept(
            granted -> exchange.executor().execute(() -> begin(granted, bytes, exchange, action)));
  }

  private void begin(boolean granted, long bytes, Exchange exchange, Consumer<Exchange> action) {
    if (granted) {
      action.accept(new HoldingExchange(exchange, () -> memory.giveBack(bytes)));
    } else {
      exchange.refuse(ApiError.TOO_MANY_REQUESTS);
      // Smaller ones may have waited only behind this one.
      memory.giveBack(0);
    }
  }

  /** Completes with whether the bytes were taken. */
  private CompletableFuture<Boolean> turn(long bytes, int waitingBytes, Exchange exchange) {
    var turn = new CompletableFuture<Boolean>();
    exchange.whenAbandoned(() -> turn.complete(false));
    BooleanSupplier gone =
        () -> {
          // Not every server tells at once that a client has canceled.
          if (exchange.gone()) {
            turn.complete(false);
          }
          return turn.isDone();
        };
    Runnable grant =
        () -> {
          if (!turn.complete(true)) {
            memory.giveBack(bytes);
          }
        };
    if (!memory.take(bytes, waitingBytes, gone, grant)) {
      turn.complete(false);
    }
    return turn.completeOnTimeout(false, patience.toMillis(), TimeUnit.MILLISECONDS);
  }
}
