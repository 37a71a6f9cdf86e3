package dev.kelvin.server.check;

import dev.kelvin.error.ApiError;
import dev.kelvin.memory.MemoryPool;
import dev.kelvin.memory.Pool;
import dev.kelvin.memory.Pools;
import dev.kelvin.server.call.Exchange;
import dev.kelvin.server.call.HoldingExchange;
import java.io.IOException;
import java.time.Duration;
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
  private final MemoryPool pool;

  public LargeTransactions(Limits limits, Pools memory) {
    this(limits, memory.pool(Pool.BULK), Duration.ofSeconds(20));
  }

  /**
   * @param patience how long a transaction may wait
   */
  LargeTransactions(Limits limits, MemoryPool pool, Duration patience) {
    this.limits = limits;
    this.patience = patience;
    this.pool = pool;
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
    var memory = pool.reserve();
    long begun = System.nanoTime();
    BooleanSupplier late = () -> System.nanoTime() - begun > patience.toNanos();
    Consumer<Boolean> begin =
        granted -> {
          if (granted) {
            action.accept(new HoldingExchange(exchange, memory));
            return;
          }
          if (late.getAsBoolean()) {
            pool.refused();
          }
          exchange.refuse(ApiError.TOO_MANY_REQUESTS);
        };
    exchange.whenAbandoned(
        memory.await(
            cost.heapBytes(),
            Math.min(cost.bytes(), MAX_WAITING_BYTES),
            () -> exchange.gone() || late.getAsBoolean(),
            granted -> exchange.executor().execute(() -> begin.accept(granted))));
  }
}
