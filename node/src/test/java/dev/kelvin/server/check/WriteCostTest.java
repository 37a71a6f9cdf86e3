package dev.kelvin.server.check;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import com.google.protobuf.ByteString;
import dev.kelvin.error.ApiError;
import dev.kelvin.proto.etcdserverpb.Compare;
import dev.kelvin.proto.etcdserverpb.PutRequest;
import dev.kelvin.proto.etcdserverpb.RequestOp;
import dev.kelvin.proto.etcdserverpb.TxnRequest;
import java.io.IOException;
import java.util.Arrays;
import java.util.Collections;
import org.junit.jupiter.api.Test;

class WriteCostTest {
  private static final RequestOp PUT =
      RequestOp.newBuilder()
          .setRequestPut(PutRequest.newBuilder().setKey(ByteString.copyFromUtf8("k")))
          .build();

  private static TxnRequest txn(int compares, int successes, int failures, RequestOp op) {
    return TxnRequest.newBuilder()
        .addAllCompare(Collections.nCopies(compares, Compare.getDefaultInstance()))
        .addAllSuccess(Collections.nCopies(successes, op))
        .addAllFailure(Collections.nCopies(failures, op))
        .build();
  }

  private static RequestOp nested(TxnRequest txn) {
    return RequestOp.newBuilder().setRequestTxn(txn).build();
  }

  @Test
  void allPartsCountButOnlyOneBranchIsCarriedOut() throws IOException {
    var bytes = txn(7, 2, 3, nested(txn(1, 10, 4, PUT))).toByteArray();
    assertEquals(new WriteCost(bytes.length, 7 + 5 * 16, 3 * 11, 7), WriteCost.ofTxn(bytes));
  }

  @Test
  void etcdsErrorsComeBeforeThatOfTheHeap() {
    var cost = new WriteCost(2048, Integer.MAX_VALUE, Integer.MAX_VALUE, 600);
    assertEquals(ApiError.TOO_MANY_OPS, cost.refusal(new Limits(1024, 599)));
    assertEquals(ApiError.TOO_LARGE, cost.refusal(new Limits(1024, 600)));
    assertTrue(cost.refusal(new Limits(2048, 600)).text().endsWith("more memory (--memory)"));
  }

  @Test
  void readsTransactionsAsDeepAsProtobufDoes() throws IOException {
    var txn = TxnRequest.getDefaultInstance();
    for (int depth = 0; depth < 50; depth++) {
      txn = txn(0, 1, 0, nested(txn));
    }
    assertEquals(
        50, WriteCost.ofTxn(TxnRequest.parseFrom(txn.toByteArray()).toByteArray()).parts());
    var deeper = txn(0, 1, 0, nested(txn)).toByteArray();
    assertThrows(IOException.class, () -> TxnRequest.parseFrom(deeper));
    assertThrows(IOException.class, () -> WriteCost.ofTxn(deeper));
  }

  @Test
  void aTruncatedTransactionIsUnreadable() {
    var whole = txn(0, 1, 0, nested(txn(1, 2, 2, PUT))).toByteArray();
    for (int length = 1; length < whole.length; length++) {
      var part = Arrays.copyOf(whole, length);
      assertThrows(IOException.class, () -> WriteCost.ofTxn(part), length + " bytes");
    }
  }
}
