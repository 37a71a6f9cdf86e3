package dev.kelvin.server.rest;

import com.google.protobuf.ByteString;
import dev.kelvin.proto.etcdserverpb.Compare;
import dev.kelvin.proto.etcdserverpb.RangeRequest;
import dev.kelvin.proto.etcdserverpb.RequestOp;
import dev.kelvin.proto.etcdserverpb.TxnRequest;
import dev.kelvin.proto.etcdserverpb.TxnResponse;
import dev.kelvin.server.RequestHandler;
import dev.kelvin.server.call.Exchange;
import dev.kelvin.server.call.InnerExchange;
import dev.kelvin.store.model.Outcome;
import java.util.List;

/**
 * A write that takes effect only if the {@link Conditions} on its key hold. It is sent as a
 * transaction, which reads the key instead if the conditions do not hold.
 */
final class ConditionalWrite {
  private final List<Compare> compares;
  private final List<Compare> misses;
  private final RequestOp look;

  /**
   * @throws ProblemException if no write can meet the conditions
   */
  ConditionalWrite(ByteString key, Conditions conditions) {
    compares = conditions.compares(key);
    misses = conditions.misses(key);
    look =
        RequestOp.newBuilder()
            .setRequestRange(RangeRequest.newBuilder().setKey(key).setKeysOnly(true))
            .build();
  }

  /**
   * Sends the write. The exchange is answered with a {@link TxnResponse}. It contains the response
   * to the write if the conditions hold, and otherwise the key without its value.
   */
  void send(RequestOp.Builder write, RequestHandler requests, Exchange exchange) {
    var txn = TxnRequest.newBuilder().addAllCompare(compares).addSuccess(write).addFailure(look);
    if (misses.isEmpty()) {
      send(txn.build(), requests, exchange);
      return;
    }
    // A transaction succeeds only if all its comparisons hold. So if If-Match has several tags, an
    // outer transaction checks that the key has none of them, and the write is in its failure
    // branch.
    var inverse =
        TxnRequest.newBuilder()
            .addAllCompare(misses)
            .addSuccess(look)
            .addFailure(RequestOp.newBuilder().setRequestTxn(txn));
    requests.admission().describe(txn.build(), exchange);
    send(
        inverse.build(),
        requests,
        new InnerExchange<>(
            exchange.executor(),
            exchange.caller(),
            TxnResponse.class,
            response -> exchange.done(new Outcome.Done(inner(response))),
            exchange::refuse));
  }

  private static void send(TxnRequest txn, RequestHandler requests, Exchange exchange) {
    requests.writes().txn(txn, txn.toByteArray(), exchange);
  }

  private static TxnResponse inner(TxnResponse inverse) {
    return inverse.getSucceeded()
        ? inverse.toBuilder().setSucceeded(false).build()
        : inverse.getResponses(0).getResponseTxn().toBuilder()
            .setHeader(inverse.getHeader())
            .build();
  }
}
