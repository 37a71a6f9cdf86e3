package dev.kelvin.api;

import dev.kelvin.error.ApiError;
import java.io.IOException;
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
  private final ResponseMemory memory;

  public LargeTransactions(Limits limits) {
    this.limits = limits;
    memory = new ResponseMemory(limits.heapBytes() / 4);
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
    var held = new HoldingExchange(exchange, () -> memory.giveBack(bytes));
    Runnable begin = () -> exchange.executor().execute(() -> action.accept(held));
    if (!memory.take(bytes, Math.min(cost.bytes(), MAX_WAITING_BYTES), exchange::gone, begin)) {
      exchange.refuse(ApiError.TOO_MANY_REQUESTS);
    }
  }
}
