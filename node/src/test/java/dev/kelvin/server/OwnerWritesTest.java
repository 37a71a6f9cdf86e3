package dev.kelvin.server;

import static org.junit.jupiter.api.Assertions.assertEquals;

import com.google.protobuf.MessageLite;
import dev.kelvin.error.ApiError;
import dev.kelvin.memory.MemoryPool;
import dev.kelvin.memory.Plans;
import dev.kelvin.owner.Ledger;
import dev.kelvin.proto.tenant.Tenant;
import dev.kelvin.proto.tenant.TenantRow;
import dev.kelvin.request.Description;
import dev.kelvin.server.call.Exchange;
import dev.kelvin.server.call.ForwardingExchange;
import dev.kelvin.server.check.WriteLoad;
import dev.kelvin.store.Feed;
import dev.kelvin.store.model.Forecast;
import dev.kelvin.store.model.Outcome;
import dev.kelvin.store.tenant.Account;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicLong;
import java.util.concurrent.atomic.LongAdder;
import org.junit.jupiter.api.Test;

class OwnerWritesTest {
  private final AtomicLong nanos = new AtomicLong();
  private final MemoryPool pool = Plans.pool(1 << 20);
  private final OwnerWrites writes =
      new OwnerWrites(
          Ledger.PROCESS.own(),
          new WriteWindow(() -> 0),
          pool,
          1 << 20,
          nanos::get,
          new LongAdder());
  private final List<Exchange> inLog = new ArrayList<>();

  private static Account account(long rate) {
    var tenant =
        Tenant.newBuilder().setName("a").setPrefix(Feed.bytes("a")).setMaxWriteBytesPerSecond(rate);
    return new Account(TenantRow.newBuilder().setTenant(tenant).build());
  }

  private RecordedExchange admit(Account account, MessageLite request) {
    var exchange = new RecordedExchange(false);
    var load = WriteLoad.of(Description.of(request), request.getSerializedSize(), Forecast.NONE);
    writes.admit(account, request, load, exchange, inLog::add);
    return exchange;
  }

  private RecordedExchange put(Account account, int bytes) {
    return admit(account, Feed.put("a", "v".repeat(bytes - 1)));
  }

  @Test
  void writesBeyondTheWindowWaitInTheirOrderAndThoseBeyondTheMemoryAreRefused() {
    var account = account(0);
    put(account, 10_000_000);
    var large = put(account, 400_000);
    var small = put(account, 10);
    assertEquals(List.of(ApiError.TOO_MANY_REQUESTS), put(account, 900_000).answers());
    assertEquals(1, inLog.size());

    inLog.removeFirst().refuse(ApiError.TIMEOUT);
    var late = put(account, 10);
    assertEquals(List.of(), inLog);
    large.gone = true;
    List.of(large, small, late).forEach(RecordedExchange::runDue);
    assertEquals(
        List.of(small, late),
        inLog.stream().map(write -> ((ForwardingExchange) write).exchange()).toList());
    assertEquals(0, pool.usedBytes());
  }

  @Test
  void aWriteThatHasWaitedTooLongIsRefused() {
    var account = account(0);
    put(account, 10_000_000);
    var waiting = put(account, 10);

    nanos.addAndGet(TimeUnit.SECONDS.toNanos(11));
    inLog.removeFirst().refuse(ApiError.TIMEOUT);

    assertEquals(ApiError.TOO_MANY_REQUESTS, waiting.answer());
    assertEquals(List.of(), inLog);
  }

  @Test
  void theDebtOfAVeryLargeWriteIsNotForgiven() {
    var account = account(1 << 20);
    put(account, 10);
    inLog.removeFirst().done(new Outcome.PutDone(2));
    account.publish(account.row(), 31 << 20);

    assertEquals(List.of(ApiError.tenantTooFast("a", "1.0 MiB", 31)), put(account, 1).answers());
  }

  @Test
  void theRateCountsWhatAnyMemberHasWrittenAndNeverStopsADeletion() {
    var account = account(1000);
    put(account, 600);
    put(account, 600);
    assertEquals(1, put(account, 1).answers().size());
    inLog.forEach(write -> write.done(new Outcome.PutDone(2)));
    account.publish(account.row(), 1200 + 2300);

    assertEquals(List.of(ApiError.tenantTooFast("a", "1000 B", 3)), put(account, 1).answers());
    assertEquals(List.of(), admit(account, Feed.delete("a", "b")).answers());
    nanos.addAndGet(TimeUnit.SECONDS.toNanos(3));
    assertEquals(List.of(), put(account, 1).answers());
  }
}
