package dev.kelvin.bench.load;

import dev.kelvin.proto.etcdserverpb.KVGrpc;
import dev.kelvin.proto.etcdserverpb.PutRequest;
import dev.kelvin.proto.etcdserverpb.RequestOp;
import dev.kelvin.proto.etcdserverpb.TxnRequest;
import java.util.concurrent.Semaphore;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.function.IntFunction;

/** Puts many keys in transactions, which takes less time than single puts. */
public final class BulkPuts {
  private static final int KEYS_IN_TXN = 100;
  private static final int TXNS_UNDER_WAY = 32;

  private BulkPuts() {}

  /** Like {@link #run}, but throws if a transaction fails. */
  public static void all(
      Connections connections, int from, int to, IntFunction<PutRequest.Builder> put)
      throws InterruptedException {
    int failed = run(connections, from, to, put);
    if (failed > 0) {
      throw new IllegalStateException(failed + " transactions failed");
    }
  }

  /**
   * Carries out the puts with the numbers from {@code from} (inclusive) to {@code to} (exclusive).
   *
   * @return the number of transactions that failed
   */
  public static int run(
      Connections connections, int from, int to, IntFunction<PutRequest.Builder> put)
      throws InterruptedException {
    var underWay = new Semaphore(TXNS_UNDER_WAY);
    var failed = new AtomicInteger();
    for (int first = from; first < to; first += KEYS_IN_TXN) {
      var txn = TxnRequest.newBuilder();
      for (int number = first; number < Math.min(first + KEYS_IN_TXN, to); number++) {
        txn.addSuccess(RequestOp.newBuilder().setRequestPut(put.apply(number)));
      }
      underWay.acquire();
      KVGrpc.newStub(connections.get(first / KEYS_IN_TXN))
          .txn(
              txn.build(),
              new Answer<>(
                  _ -> underWay.release(),
                  () -> {
                    failed.incrementAndGet();
                    underWay.release();
                  }));
    }
    underWay.acquire(TXNS_UNDER_WAY);
    return failed.get();
  }
}
