package dev.kelvin.server.check;

import com.google.protobuf.MessageLite;
import dev.kelvin.error.ApiError;
import dev.kelvin.memory.MemoryPool;
import dev.kelvin.proto.etcdserverpb.RequestOp;
import dev.kelvin.proto.etcdserverpb.TxnRequest;
import dev.kelvin.server.call.Exchange;
import dev.kelvin.server.call.HoldingExchange;
import java.util.List;
import java.util.function.Consumer;

/**
 * Limits the memory of decoded requests that are not answered yet. The queues in which they wait
 * only limit their number.
 */
public final class RequestMemory {
  /** Approximate size of the objects for a compare or an operation, and for its response. */
  static final int PART_BYTES = 256;

  /** A request of up to this size reserves nothing. */
  private static final int FREE_BYTES = 1024;

  /** Larger requests count as this size, so that each can be served if it is the only one. */
  private static final int MAX_BYTES = 4 << 20;

  private final MemoryPool pool;

  public RequestMemory(MemoryPool pool) {
    this.pool = pool;
  }

  /** Approximate size of a decoded request. That of a transaction is many times its bytes. */
  public static int size(MessageLite request) {
    long parts = request instanceof TxnRequest txn ? parts(txn) : 0;
    return Math.clamp(request.getSerializedSize() + parts * PART_BYTES, 0, MAX_BYTES);
  }

  private static long parts(TxnRequest txn) {
    return txn.getCompareCount() + parts(txn.getSuccessList()) + parts(txn.getFailureList());
  }

  private static long parts(List<RequestOp> ops) {
    long parts = ops.size();
    for (var op : ops) {
      parts += op.hasRequestTxn() ? parts(op.getRequestTxn()) : 0;
    }
    return parts;
  }

  /** Runs an action that answers the request, or refuses the request if there is no memory. */
  public void hold(MessageLite request, Exchange exchange, Consumer<Exchange> action) {
    hold(size(request), exchange, action);
  }

  /** The same for a request of which only some bytes are kept. */
  public void hold(int keptBytes, Exchange exchange, Consumer<Exchange> action) {
    int bytes = Math.min(keptBytes, MAX_BYTES);
    if (bytes <= FREE_BYTES) {
      action.accept(exchange);
      return;
    }
    var memory = pool.reserveSmall();
    if (memory.admit(bytes)) {
      action.accept(new HoldingExchange(exchange, memory));
    } else {
      exchange.refuse(ApiError.TOO_MANY_REQUESTS);
    }
  }
}
