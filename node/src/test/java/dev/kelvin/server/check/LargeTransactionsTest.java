package dev.kelvin.server.check;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import dev.kelvin.error.ApiError;
import dev.kelvin.memory.Plans;
import dev.kelvin.proto.etcdserverpb.RequestOp;
import dev.kelvin.proto.etcdserverpb.TxnRequest;
import dev.kelvin.server.RecordedExchange;
import dev.kelvin.server.call.Exchange;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import org.junit.jupiter.api.Test;

/** The memory of these tests is enough for one large transaction at a time. */
class LargeTransactionsTest {
  private static final Limits LIMITS = new Limits(1 << 20, 10_000);

  private LargeTransactions transactions =
      new LargeTransactions(LIMITS, Plans.pool(1 << 20), Duration.ofHours(1));
  private final List<Exchange> begun = new ArrayList<>();

  private RecordedExchange send(int operations) {
    var txn =
        TxnRequest.newBuilder()
            .addAllSuccess(Collections.nCopies(operations, RequestOp.getDefaultInstance()));
    var exchange = new RecordedExchange(false);
    transactions.admit(txn.build().toByteArray(), exchange, begun::add);
    exchange.runDue();
    return exchange;
  }

  @Test
  void theNextBeginsWhenOneIsAnsweredOrItsClientIsGone() {
    send(10_000);
    var canceled = send(10_000);
    var second = send(10_000);
    var third = send(10_000);
    assertEquals(1, begun.size());
    canceled.gone = true;
    begun.getFirst().refuse(ApiError.TIMEOUT);
    List.of(canceled, second, third).forEach(RecordedExchange::runDue);
    assertEquals(2, begun.size());
    second.gone = true;
    assertTrue(begun.getLast().gone());
    third.runDue();
    assertEquals(3, begun.size());
  }

  @Test
  void aSmallOnePassesThoseThatWait() {
    send(10_000);
    send(513);
    assertEquals(1, begun.size());
    send(512);
    assertEquals(2, begun.size());
  }

  @Test
  void oneThatFitsDoesNotWaitBehindOneThatIsCanceled() {
    send(600);
    var canceled = send(10_000);
    var last = send(600);
    assertEquals(1, begun.size());
    canceled.whenAbandoned.run();
    List.of(canceled, last).forEach(RecordedExchange::runDue);
    assertEquals(2, begun.size());
  }

  @Test
  void onlySoManyWait() {
    for (int i = 0; i < 490; i++) {
      assertEquals(List.of(), send(10_000).answers());
    }
    for (int i = 0; i < 10; i++) {
      send(10_000);
    }
    assertEquals(ApiError.TOO_MANY_REQUESTS, send(10_000).answer());
  }

  @Test
  void oneThatWaitedForTooLongIsRefusedAndKeepsNoMemory() {
    transactions = new LargeTransactions(LIMITS, Plans.pool(1 << 20), Duration.ofSeconds(1));
    send(10_000);
    assertEquals(ApiError.TOO_MANY_REQUESTS, send(10_000).answer());
    begun.getFirst().refuse(ApiError.TIMEOUT);
    send(10_000);
    assertEquals(2, begun.size());
  }
}
