package dev.kelvin.cli.history;

import com.google.protobuf.ByteString;
import dev.kelvin.cli.keys.Keys;
import dev.kelvin.cli.session.Session;
import dev.kelvin.client.Method;
import dev.kelvin.client.ServerException;
import dev.kelvin.proto.etcdserverpb.DeleteRangeRequest;
import dev.kelvin.proto.etcdserverpb.PutRequest;
import dev.kelvin.proto.etcdserverpb.RequestOp;
import dev.kelvin.proto.etcdserverpb.TxnRequest;
import dev.kelvin.proto.etcdserverpb.TxnResponse;
import org.jspecify.annotations.NullMarked;

/**
 * Asks whether the user may make a write, without making it. A member checks the rights for both
 * branches of a transaction, and without comparisons the second one never runs.
 */
@NullMarked
record WriteRights(Session session) {
  private static final Method<TxnRequest, TxnResponse> REPEATABLE_TXN =
      new Method<>(Method.TXN.path(), Method.TXN.answer(), true, true);

  boolean mayWrite(Keys.Range range) {
    var all = DeleteRangeRequest.newBuilder().setKey(range.key()).setRangeEnd(range.end());
    return permits(RequestOp.newBuilder().setRequestDeleteRange(all));
  }

  /** A lease needs the right to write all keys that it has. */
  boolean mayPut(ByteString key, long lease) {
    var put = PutRequest.newBuilder().setKey(key).setLease(lease);
    return permits(RequestOp.newBuilder().setRequestPut(put));
  }

  /** Other refusals than that of the rights are left to the write itself. */
  private boolean permits(RequestOp.Builder write) {
    try {
      session.throttling().call(REPEATABLE_TXN, TxnRequest.newBuilder().addFailure(write).build());
      return true;
    } catch (ServerException e) {
      return e.code() != ServerException.PERMISSION_DENIED;
    }
  }
}
