package dev.kelvin.server;

import com.google.protobuf.MessageLite;
import dev.kelvin.error.ApiError;
import dev.kelvin.memory.Pool;
import dev.kelvin.memory.Pools;
import dev.kelvin.owner.Holding;
import dev.kelvin.owner.RateLimit;
import dev.kelvin.owner.Usage;
import dev.kelvin.proto.tenant.Tenant;
import dev.kelvin.runtime.Node;
import dev.kelvin.server.call.Exchange;
import dev.kelvin.server.call.ReadPool;
import dev.kelvin.server.call.ResponseLimits;
import dev.kelvin.server.check.LargeTransactions;
import dev.kelvin.server.check.Limits;
import dev.kelvin.server.check.LongKeyQuota;
import dev.kelvin.server.check.RequestMemory;
import dev.kelvin.server.check.WriteLoad;
import dev.kelvin.server.read.RangeRead;
import dev.kelvin.server.read.StoreReads;
import dev.kelvin.server.read.WriteResponses;
import dev.kelvin.store.tenant.Account;
import dev.kelvin.store.tenant.TenantRules;
import dev.kelvin.text.Bytes;
import dev.kelvin.watch.WatchRequest;
import dev.kelvin.watch.WatchStream;
import java.util.Arrays;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.concurrent.atomic.LongAdder;
import java.util.function.Consumer;
import org.jspecify.annotations.NullMarked;
import org.jspecify.annotations.Nullable;

/** The memory, the threads and the turns with which a node serves one owner. */
@NullMarked
public final class Share {
  private final Usage usage;
  private final LongAdder refusals = new LongAdder();
  private final Node node;
  private final ResponseLimits answers;
  private final LargeTransactions transactions;
  final StoreReads store;
  final RangeRead.Context ranges;
  final WriteResponses responses;
  final RequestMemory decoded;
  final Holding leases = new Holding();
  final LongKeyQuota longKeys = new LongKeyQuota();

  /** The owner's reads that wait for the leader. */
  final AtomicInteger barriers = new AtomicInteger();

  private final OwnerWrites writes;
  private final RateLimit readRate = new RateLimit(System::nanoTime);

  /** The owner's work when {@link #isIdle} was last asked. */
  private long seenWorkNanos = -1;

  Share(
      Usage usage,
      Node node,
      Limits limits,
      ReadPool threads,
      WriteWindow window,
      ResponseLimits answers) {
    this.usage = usage;
    this.node = node;
    this.answers = answers;
    store = new StoreReads(node, threads, answers.patience());
    ranges = new RangeRead.Context(node, threads, answers, limits.maxRequestBytes());
    responses = new WriteResponses(store, answers);
    decoded = new RequestMemory(memory().pool(Pool.REQUESTS));
    transactions = new LargeTransactions(limits, memory());
    writes =
        new OwnerWrites(
            usage,
            window,
            memory().pool(Pool.REQUESTS),
            limits.maxRequestBytes(),
            System::nanoTime,
            refusals);
  }

  public Usage usage() {
    return usage;
  }

  /** The name of the tenant; empty for other owners. */
  public String tenant() {
    return usage.owner().tenant();
  }

  public Pools memory() {
    return answers.memory();
  }

  public LargeTransactions transactions() {
    return transactions;
  }

  private @Nullable Account account() {
    return tenant().isEmpty()
        ? null
        : node.member().map(member -> member.reader().tenants().named(tenant())).orElse(null);
  }

  /** The limits of the owner. Only a tenant has any. */
  Tenant limits() {
    var account = account();
    return account == null ? Tenant.getDefaultInstance() : account.row().getTenant();
  }

  /** As {@link OwnerWrites#admit}. */
  void write(MessageLite request, WriteLoad load, Exchange exchange, Consumer<Exchange> action) {
    writes.admit(account(), request, load, exchange, action);
  }

  /** Returns why a tenant may read nothing more for now. */
  @Nullable ApiError readRefusal() {
    if (tenant().isEmpty()) {
      return null;
    }
    long limit = limits().getMaxReadBytesPerSecond();
    long seconds;
    synchronized (readRate) {
      seconds = readRate.waitSeconds(limit, usage.readBytes(), 0, Long.MAX_VALUE);
    }
    if (seconds == 0) {
      return null;
    }
    refusals.increment();
    return ApiError.tenantReadsTooFast(tenant(), Bytes.size(limit), seconds);
  }

  /** Creates a watch that counts for this share, or returns why it cannot. */
  public @Nullable ApiError watch(WatchStream stream, WatchRequest watch) {
    stream.countFor(usage, memory());
    return stream.tryCreate(watch, firstWatchedRevision(), this::watchRefusal);
  }

  /** The events before it are not those of this tenant. */
  public long firstWatchedRevision() {
    long first = limits().getFirstRevision();
    return first == 0 ? 0 : first + 1;
  }

  /** Returns why a tenant that has so many watches on this member gets no further one. */
  public @Nullable ApiError watchRefusal(int watches) {
    var refusal = TenantRules.ofWatch(limits(), watches);
    if (refusal != null) {
      refusals.increment();
    }
    return refusal;
  }

  /** Whether the owner holds no memory, and has caused no work since the last call. */
  boolean isIdle() {
    long before = seenWorkNanos;
    seenWorkNanos = usage.workNanos();
    return seenWorkNanos == before
        && Arrays.stream(Pool.values()).allMatch(pool -> memory().pool(pool).usedBytes() == 0);
  }

  /** The requests that were refused for a limit of the tenant, or for its part of the memory. */
  long refusals() {
    return refusals.sum()
        + Arrays.stream(Pool.values()).mapToLong(pool -> memory().pool(pool).refusals()).sum();
  }
}
