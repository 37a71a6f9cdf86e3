package dev.kelvin.server.read;

import dev.kelvin.error.ApiError;
import dev.kelvin.memory.Pool;
import dev.kelvin.memory.Reservation;
import dev.kelvin.proto.etcdserverpb.TxnRequest;
import dev.kelvin.server.call.Answers;
import dev.kelvin.server.call.Exchange;
import dev.kelvin.server.call.ResponseLimits;
import dev.kelvin.store.Reader;
import dev.kelvin.store.apply.ReadOnlyTxn;
import dev.kelvin.store.model.Effort;
import dev.kelvin.store.model.Outcome;
import dev.kelvin.store.model.ReadBudget;
import org.jspecify.annotations.NullMarked;
import org.jspecify.annotations.Nullable;

/**
 * Answers a short transaction without a write, and does not measure its response before: on the
 * event loop, or on a thread of the pool if it reads single keys.
 */
@NullMarked
public final class TxnRead {
  private final RangeRead.Context context;
  private final Exchange exchange;
  private final Runnable otherwise;
  private final Reservation memory;

  private TxnRead(RangeRead.Context context, Exchange exchange, Runnable otherwise) {
    this.context = context;
    this.exchange = exchange;
    this.otherwise = otherwise;
    memory = context.limits().memory().pool(Pool.RESPONSES).reserve();
  }

  /**
   * Must be called on the executor of the exchange.
   *
   * @param otherwise answers if the transaction is long, or has to wait for memory
   */
  public static void start(
      RangeRead.Context context, TxnRequest txn, Exchange exchange, Runnable otherwise) {
    var member = context.node().member();
    if (member.isEmpty()) {
      exchange.refuse(ApiError.STOPPED);
      return;
    }
    var reader = member.get().reader();
    var read = new TxnRead(context, exchange, otherwise);
    var found = LoopTime.spend(context.threads(), () -> reader.txn(txn, ReadBudget.EVENT_LOOP));
    if (found != null || !ReadOnlyTxn.all(txn, range -> range.getRangeEnd().isEmpty())) {
      read.answer(found);
    } else if (!context.threads().offer(Effort.BRIEF, () -> read.onThread(reader, txn))) {
      exchange.refuse(ApiError.TOO_MANY_REQUESTS);
    }
  }

  private void onThread(Reader reader, TxnRequest txn) {
    var outcome = read(reader, txn);
    // A long response must not wait for the event loop without its memory.
    var kept = hold(outcome, 0) ? outcome : null;
    exchange.executor().execute(() -> Answers.guarded(exchange, () -> answer(kept)));
  }

  private @Nullable Outcome read(Reader reader, TxnRequest txn) {
    try {
      return exchange.gone()
          ? new Outcome.Failed(ApiError.TIMEOUT)
          : reader.txn(txn, ReadBudget.THREAD);
    } catch (RuntimeException e) {
      return new Outcome.Failed(StoreReads.failure(context.node(), e));
    }
  }

  private void answer(@Nullable Outcome outcome) {
    if (outcome == null || !hold(outcome, exchange.unread())) {
      otherwise.run();
      return;
    }
    if (memory.bytes() > 0) {
      exchange.whenLeft(context.limits().patience(), memory::close);
    }
    Answers.give(exchange, outcome);
  }

  /** A response exists twice for a while: as it is read and as it is sent. */
  private boolean hold(@Nullable Outcome outcome, int unreadBytes) {
    long bytes = outcome instanceof Outcome.Done(var response) ? response.getSerializedSize() : 0;
    return memory.bytes() > 0
        || bytes + unreadBytes <= ResponseLimits.FREE_BYTES
        || bytes == 0
        || memory.tryGrow(2 * bytes);
  }
}
