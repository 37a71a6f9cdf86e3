package dev.kelvin.server.read;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertSame;

import com.google.protobuf.ByteString;
import dev.kelvin.error.ApiError;
import dev.kelvin.memory.Plans;
import dev.kelvin.proto.etcdserverpb.PutRequest;
import dev.kelvin.proto.etcdserverpb.PutResponse;
import dev.kelvin.proto.mvccpb.KeyValue;
import dev.kelvin.server.FakeNode;
import dev.kelvin.server.Handlers;
import dev.kelvin.server.RecordedExchange;
import dev.kelvin.server.RequestHandler;
import dev.kelvin.server.call.ReadPool;
import dev.kelvin.server.call.ResponseLimits;
import dev.kelvin.server.check.Limits;
import dev.kelvin.store.model.Outcome;
import java.time.Duration;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** Responses that are measured as empty, and of which the budget holds two. */
class MeasuredResponseTest {
  private static final int BUDGET = 250_000;
  private static final Duration PATIENCE = Duration.ofSeconds(20);
  private static final Outcome GROWN =
      new Outcome.Done(
          PutResponse.newBuilder()
              .setPrevKv(KeyValue.newBuilder().setValue(ByteString.copyFrom(new byte[100_000])))
              .build());

  private final FakeNode node = new FakeNode();
  private final ReadPool pool = new ReadPool(1, 1);
  private final RequestHandler requests =
      Handlers.of(
          node, new Limits(100, 4), pool, new ResponseLimits(Plans.fixed(BUDGET), PATIENCE));

  @AfterEach
  void close() {
    pool.close();
  }

  private RecordedExchange put(int unread) {
    var put = PutRequest.newBuilder().setKey(ByteString.copyFromUtf8("k")).setPrevKv(true).build();
    var exchange = new RecordedExchange(false);
    exchange.unread = unread;
    requests.writes().put(put, put.toByteArray(), exchange);
    return exchange;
  }

  /** With many unread responses, a short one takes memory before it is built. */
  @ParameterizedTest
  @ValueSource(ints = {0, 100_000})
  void theirGrowthIsLimitedUntilClientsHaveThem(int unread) {
    node.replica.outcome = GROWN;
    var first = put(unread);
    assertSame(GROWN, first.answer());
    assertSame(GROWN, put(unread).answer());
    assertEquals(ApiError.ANSWER_TOO_LONG, put(unread).answer());
    first.whenLeft.run();
    assertSame(GROWN, put(unread).answer());
  }

  @Test
  void aResponseThatIsBuiltAgainCountsOnceAndNotAfterATimeout() {
    var growth = Plans.pool(BUDGET).reserve();
    var response = new MeasuredResponse(new RecordedExchange(false), 0, growth, PATIENCE);
    for (int attempt = 0; attempt < 3; attempt++) {
      assertSame(GROWN, response.charge(GROWN));
    }
    response.refuse(ApiError.TIMEOUT);
    response.charge(GROWN);
    assertEquals(0, growth.bytes());
  }
}
