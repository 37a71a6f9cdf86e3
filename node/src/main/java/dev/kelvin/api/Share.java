package dev.kelvin.api;

import com.google.protobuf.MessageLite;
import dev.kelvin.api.call.Exchange;
import dev.kelvin.api.call.ReadPool;
import dev.kelvin.api.call.ResponseLimits;
import dev.kelvin.api.check.LargeTransactions;
import dev.kelvin.api.check.Limits;
import dev.kelvin.api.check.RequestMemory;
import dev.kelvin.api.read.RangeRead;
import dev.kelvin.api.read.StoreReads;
import dev.kelvin.api.read.WriteResponses;
import dev.kelvin.error.ApiError;
import dev.kelvin.memory.Pool;
import dev.kelvin.memory.Pools;
import dev.kelvin.runtime.Node;
import dev.kelvin.store.tenant.Account;
import dev.kelvin.store.tenant.TenantRules;
import dev.kelvin.watch.WatchRequest;
import dev.kelvin.watch.WatchStream;
import java.util.Arrays;
import java.util.concurrent.atomic.LongAdder;
import java.util.function.Consumer;
import org.jspecify.annotations.NullMarked;
import org.jspecify.annotations.Nullable;

/** The memory and the threads with which a node serves one tenant, or all other clients. */
@NullMarked
public final class Share {
  private final String tenant;
  private final LongAdder refusals = new LongAdder();
  private final Node node;
  private final ResponseLimits answers;
  private final LargeTransactions transactions;
  final StoreReads store;
  final RangeRead.Context ranges;
  final WriteResponses responses;
  final RequestMemory decoded;
  private final TenantWrites writes;

  Share(String tenant, Node node, Limits limits, ReadPool threads, ResponseLimits answers) {
    this.tenant = tenant;
    this.node = node;
    this.answers = answers;
    store = new StoreReads(node, threads);
    ranges = new RangeRead.Context(node, threads, answers, limits.maxRequestBytes());
    responses = new WriteResponses(store, answers);
    decoded = new RequestMemory(memory().pool(Pool.REQUESTS));
    transactions = new LargeTransactions(limits, memory());
    writes =
        new TenantWrites(
            memory().pool(Pool.REQUESTS), limits.maxRequestBytes(), System::nanoTime, refusals);
  }

  /** The name of the tenant; empty for all other clients. */
  public String tenant() {
    return tenant;
  }

  public Pools memory() {
    return answers.memory();
  }

  public LargeTransactions transactions() {
    return transactions;
  }

  private @Nullable Account account() {
    return tenant.isEmpty()
        ? null
        : node.member().map(member -> member.reader().tenants().named(tenant)).orElse(null);
  }

  /** As {@link TenantWrites#admit}. The writes of other clients go on at once. */
  void write(MessageLite request, int requestBytes, Exchange exchange, Consumer<Exchange> action) {
    var account = account();
    if (account == null) {
      action.accept(exchange);
    } else {
      writes.admit(account, request, requestBytes, exchange, action);
    }
  }

  /** Creates a watch that counts for this share, or returns why it cannot. */
  public @Nullable ApiError watch(WatchStream stream, WatchRequest watch) {
    stream.countFor(tenant, memory());
    return stream.tryCreate(watch, this::watchRefusal);
  }

  /** Returns why a tenant that has so many watches on this member gets no further one. */
  public @Nullable ApiError watchRefusal(int watches) {
    var account = account();
    var refusal = account == null ? null : TenantRules.ofWatch(account.row().getTenant(), watches);
    if (refusal != null) {
      refusals.increment();
    }
    return refusal;
  }

  /** The requests that were refused for a limit of the tenant, or for its part of the memory. */
  long refusals() {
    return refusals.sum()
        + Arrays.stream(Pool.values()).mapToLong(pool -> memory().pool(pool).refusals()).sum();
  }
}
