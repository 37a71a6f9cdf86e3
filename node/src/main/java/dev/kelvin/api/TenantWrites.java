package dev.kelvin.api;

import com.google.protobuf.MessageLite;
import dev.kelvin.api.call.Answers;
import dev.kelvin.api.call.Exchange;
import dev.kelvin.api.call.ForwardingExchange;
import dev.kelvin.cli.Bytes;
import dev.kelvin.error.ApiError;
import dev.kelvin.memory.MemoryPool;
import dev.kelvin.memory.Reservation;
import dev.kelvin.proto.etcdserverpb.PutRequest;
import dev.kelvin.proto.etcdserverpb.RequestOp;
import dev.kelvin.proto.etcdserverpb.TxnRequest;
import dev.kelvin.store.model.Outcome;
import dev.kelvin.store.tenant.Account;
import java.util.ArrayDeque;
import java.util.List;
import java.util.Queue;
import java.util.concurrent.atomic.LongAdder;
import java.util.function.Consumer;
import java.util.function.LongSupplier;
import org.jspecify.annotations.NullMarked;
import org.jspecify.annotations.Nullable;

/**
 * Admits the writes of one tenant on one node. It refuses those beyond the tenant's rate. It lets
 * only a few into the log at a time, so that the writes of others never wait behind many.
 * Thread-safe.
 */
@NullMarked
final class TenantWrites {
  /** What may be on its way through the log. A larger write goes alone. */
  private static final long WINDOW_BYTES = 512 << 10;

  /** What a write costs in addition to its bytes. */
  private static final int WRITE_BYTES = 1 << 10;

  private final MemoryPool pool;
  private final long maxDebtBytes;
  private final LongSupplier nanos;
  private final LongAdder refusals;
  private final Queue<Write> waiting = new ArrayDeque<>();
  private long windowBytes;

  /** Writes that have left the queue, and wait for their executors. No later one may pass them. */
  private int starting;

  /** What the admitted writes can put. */
  private long pendingBytes;

  /** What the tenant may write at once, as of {@link #seenNanos}. */
  private double balanceBytes;

  private long seenNanos;
  private long seenWrittenBytes;
  private long seenRate;

  /**
   * @param pool for the writes that wait
   */
  TenantWrites(MemoryPool pool, int maxRequestBytes, LongSupplier nanos, LongAdder refusals) {
    this.pool = pool;
    this.nanos = nanos;
    this.refusals = refusals;
    // Each member can admit a large write before it learns of the others'.
    maxDebtBytes = 3L * maxRequestBytes;
  }

  /**
   * Runs an action that answers a write when it is its turn, on the executor, or refuses the write.
   *
   * @param requestBytes size of the encoded request
   */
  void admit(
      Account account,
      MessageLite request,
      int requestBytes,
      Exchange exchange,
      Consumer<Exchange> action) {
    var write = new Write(exchange, putBytes(request), requestBytes + WRITE_BYTES, action);
    ApiError refusal;
    boolean now = false;
    synchronized (this) {
      refusal = write.putBytes == 0 ? null : checkRate(account);
      if (refusal == null) {
        now = waiting.isEmpty() && starting == 0 && fits(write);
        if (now) {
          windowBytes += write.costBytes;
        } else if (write.memory.admit(write.costBytes)) {
          waiting.add(write);
        } else {
          refusal = ApiError.TOO_MANY_REQUESTS;
        }
        pendingBytes += refusal == null ? write.putBytes : 0;
      }
    }
    if (refusal != null) {
      exchange.refuse(refusal);
    } else if (now) {
      action.accept(write);
    } else {
      startWaiting();
    }
  }

  private static long putBytes(MessageLite request) {
    return switch (request) {
      case PutRequest put -> put.getKey().size() + put.getValue().size();
      case TxnRequest txn ->
          Math.max(putBytes(txn.getSuccessList()), putBytes(txn.getFailureList()));
      default -> 0;
    };
  }

  private static long putBytes(List<RequestOp> ops) {
    long bytes = 0;
    for (var op : ops) {
      bytes += putBytes(op.hasRequestTxn() ? op.getRequestTxn() : op.getRequestPut());
    }
    return bytes;
  }

  /** Every member applies all writes, so the rate holds for the cluster as a whole. */
  private @Nullable ApiError checkRate(Account account) {
    long rate = account.row().getTenant().getMaxWriteBytesPerSecond();
    long nowNanos = nanos.getAsLong();
    long writtenBytes = account.writtenBytes();
    double earnedBytes =
        (nowNanos - seenNanos) / 1e9 * rate - Math.max(0, writtenBytes - seenWrittenBytes);
    balanceBytes =
        rate == seenRate
            ? Math.clamp(balanceBytes + earnedBytes, (double) -(rate + maxDebtBytes), (double) rate)
            : rate;
    seenNanos = nowNanos;
    seenWrittenBytes = writtenBytes;
    seenRate = rate;
    double missingBytes = pendingBytes - balanceBytes;
    if (rate == 0 || missingBytes < 0) {
      return null;
    }
    refusals.increment();
    return ApiError.tenantTooFast(
        account.name(), Bytes.size(rate), (long) (missingBytes / rate) + 1);
  }

  private boolean fits(Write write) {
    return windowBytes == 0 || windowBytes + write.costBytes <= WINDOW_BYTES;
  }

  /** Holds the lock while it hands writes to their executors, which keeps their order. */
  private synchronized void startWaiting() {
    while (!waiting.isEmpty() && fits(waiting.element())) {
      var write = waiting.remove();
      windowBytes += write.costBytes;
      starting++;
      write.executor().execute(write::start);
    }
  }

  private final class Write implements ForwardingExchange {
    private final Exchange exchange;
    private final long putBytes;
    private final long costBytes;
    private final Consumer<Exchange> action;
    private final Reservation memory = pool.reserveSmall();
    private boolean ended;

    Write(Exchange exchange, long putBytes, long costBytes, Consumer<Exchange> action) {
      this.exchange = exchange;
      this.putBytes = putBytes;
      this.costBytes = costBytes;
      this.action = action;
    }

    void start() {
      memory.close();
      synchronized (TenantWrites.this) {
        starting--;
      }
      if (exchange.gone()) {
        refuse(ApiError.TIMEOUT);
      } else {
        Answers.guarded(this, () -> action.accept(this));
      }
    }

    private void end() {
      synchronized (TenantWrites.this) {
        if (!ended) {
          ended = true;
          windowBytes -= costBytes;
          pendingBytes -= putBytes;
          startWaiting();
        }
      }
    }

    @Override
    public Exchange exchange() {
      return exchange;
    }

    /** A queue that finds the client gone can drop the request without an answer. */
    @Override
    public boolean gone() {
      boolean gone = exchange.gone();
      if (gone) {
        end();
      }
      return gone;
    }

    @Override
    public void done(Outcome outcome) {
      end();
      exchange.done(outcome);
    }

    @Override
    public void refuse(ApiError error) {
      end();
      if (ApiError.isTenantFull(error.text())) {
        refusals.increment();
      }
      exchange.refuse(error);
    }
  }
}
