package dev.kelvin.server;

import com.google.protobuf.MessageLite;
import dev.kelvin.error.ApiError;
import dev.kelvin.memory.MemoryPool;
import dev.kelvin.owner.RateLimit;
import dev.kelvin.owner.Turns;
import dev.kelvin.owner.Usage;
import dev.kelvin.owner.Work;
import dev.kelvin.proto.etcdserverpb.DeleteRangeResponse;
import dev.kelvin.proto.etcdserverpb.TxnResponse;
import dev.kelvin.server.call.Answers;
import dev.kelvin.server.call.Exchange;
import dev.kelvin.server.call.ForwardingExchange;
import dev.kelvin.server.call.StreamedResponse;
import dev.kelvin.server.check.RequestMemory;
import dev.kelvin.server.check.WriteLoad;
import dev.kelvin.store.model.Outcome;
import dev.kelvin.store.tenant.Account;
import dev.kelvin.text.Bytes;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.concurrent.atomic.AtomicLong;
import java.util.concurrent.atomic.LongAdder;
import java.util.function.Consumer;
import java.util.function.LongConsumer;
import java.util.function.LongSupplier;
import org.jspecify.annotations.NullMarked;
import org.jspecify.annotations.Nullable;

/**
 * Admits the writes of one owner on one node. It refuses those beyond the rate of a tenant, and
 * lets the others into the {@link WriteWindow} in their turn. Thread-safe.
 */
@NullMarked
final class OwnerWrites {
  /** What a waiting write takes beside its request. */
  private static final int WRITE_BYTES = 1 << 10;

  /** A write that has waited longer is refused. Its client has most likely given up. */
  private static final long MAX_WAIT_NANOS = TimeUnit.SECONDS.toNanos(10);

  private final Usage usage;
  private final WriteWindow window;
  private final Turns.Lane lane;
  private final MemoryPool pool;
  private final int maxRequestBytes;
  private final LongSupplier nanos;
  private final LongAdder refusals;
  private final RateLimit rate;

  /** Writes that wait for their turn or their executors. No later one may pass them. */
  private final AtomicInteger waiting = new AtomicInteger();

  /** What the admitted writes of a tenant can put. */
  private final AtomicLong pendingBytes = new AtomicLong();

  /**
   * @param pool for the writes that wait
   */
  OwnerWrites(
      Usage usage,
      WriteWindow window,
      MemoryPool pool,
      int maxRequestBytes,
      LongSupplier nanos,
      LongAdder refusals) {
    this.usage = usage;
    this.window = window;
    this.pool = pool;
    this.maxRequestBytes = maxRequestBytes;
    this.nanos = nanos;
    this.refusals = refusals;
    lane = window.lane(usage);
    rate = new RateLimit(nanos);
  }

  /**
   * Runs an action that answers a write when it is its turn, on the executor, or refuses the write.
   *
   * @param tenant null if the owner is none
   */
  void admit(
      @Nullable Account tenant,
      MessageLite request,
      WriteLoad load,
      Exchange exchange,
      Consumer<Exchange> action) {
    long putBytes = tenant == null ? 0 : load.putBytes();
    var refusal = tenant == null || putBytes == 0 ? null : checkRate(tenant, putBytes);
    if (refusal != null) {
      exchange.refuse(refusal);
      return;
    }
    var write = new Write(exchange, putBytes, load.workNanos());
    long weight = window.weight(load.workNanos());
    long taken = waiting.get() == 0 ? lane.tryStart(weight) : 0;
    if (taken > 0) {
      write.start(taken, action);
      return;
    }
    var memory = pool.reserveSmall();
    if (!memory.admit(RequestMemory.size(request) + WRITE_BYTES)) {
      write.refuse(ApiError.TOO_MANY_REQUESTS);
      return;
    }
    waiting.incrementAndGet();
    long arrivalNanos = nanos.getAsLong();
    LongConsumer start =
        turn -> {
          memory.close();
          waiting.decrementAndGet();
          boolean late = exchange.gone() || nanos.getAsLong() - arrivalNanos > MAX_WAIT_NANOS;
          write.start(turn, late ? _ -> write.refuse(ApiError.TOO_MANY_REQUESTS) : action);
        };
    lane.add(weight, turn -> exchange.executor().execute(() -> start.accept(turn)));
  }

  /** Every member applies all writes, so the rate holds for the cluster as a whole. */
  private synchronized @Nullable ApiError checkRate(Account tenant, long putBytes) {
    long limit = tenant.row().getTenant().getMaxWriteBytesPerSecond();
    // Each member can admit a large write before it learns of the others'. A debt beyond that only
    // means that this member has caught up with the log.
    long maxDebtBytes = 3 * Math.max(maxRequestBytes, tenant.largestBatchBytes());
    long seconds = rate.waitSeconds(limit, tenant.writtenBytes(), pendingBytes.get(), maxDebtBytes);
    if (seconds == 0) {
      pendingBytes.addAndGet(putBytes);
      return null;
    }
    refusals.increment();
    return ApiError.tenantTooFast(tenant.name(), Bytes.size(limit), seconds);
  }

  private static long deletedKeys(MessageLite response) {
    return switch (response) {
      case DeleteRangeResponse deletion -> deletion.getDeleted();
      case TxnResponse txn -> {
        long keys = 0;
        for (var part : txn.getResponsesList()) {
          keys +=
              deletedKeys(
                  part.hasResponseTxn() ? part.getResponseTxn() : part.getResponseDeleteRange());
        }
        yield keys;
      }
      default -> 0;
    };
  }

  private final class Write implements ForwardingExchange {
    private final Exchange exchange;
    private final long putBytes;
    private final long workNanos;
    private final AtomicBoolean ended = new AtomicBoolean();

    /** What it holds of the window. */
    private final AtomicLong turn = new AtomicLong();

    Write(Exchange exchange, long putBytes, long workNanos) {
      this.exchange = exchange;
      this.putBytes = putBytes;
      this.workNanos = workNanos;
    }

    void start(long taken, Consumer<Exchange> action) {
      turn.set(taken);
      usage.charge(workNanos);
      Answers.guarded(this, () -> action.accept(this));
    }

    private void end() {
      if (ended.compareAndSet(false, true)) {
        if (putBytes > 0) {
          pendingBytes.addAndGet(-putBytes);
        }
        leaveWindow();
      }
    }

    @Override
    public void leaveWindow() {
      long held = turn.getAndSet(0);
      if (held > 0) {
        lane.release(held);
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
      if (outcome instanceof Outcome.Done(var response)) {
        usage.charge(Work.ofChanges(Math.max(0, deletedKeys(response) - 1), 0));
      }
      end();
      exchange.done(outcome);
    }

    @Override
    public boolean takesPieces() {
      return exchange.takesPieces();
    }

    @Override
    public void done(StreamedResponse answer) {
      usage.charge(Work.ofChanges(Math.max(0, deletedKeys(answer.frame()) - 1), 0));
      end();
      exchange.done(answer);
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
