package dev.kelvin.app;

import static org.junit.jupiter.api.Assertions.assertArrayEquals;
import static org.junit.jupiter.api.Assertions.assertEquals;

import com.google.protobuf.ByteString;
import dev.kelvin.proto.etcdserverpb.KVGrpc;
import dev.kelvin.proto.etcdserverpb.PutRequest;
import dev.kelvin.proto.etcdserverpb.RangeRequest;
import dev.kelvin.server.FakeNode;
import io.grpc.Status;
import io.quarkus.test.junit.QuarkusTest;
import org.junit.jupiter.api.Test;

/** etcdserverpb.KV on an open port. */
@QuarkusTest
class KvServiceTest extends ServerTestBase {
  private static PutRequest put(String key, String value) {
    return PutRequest.newBuilder()
        .setKey(ByteString.copyFromUtf8(key))
        .setValue(ByteString.copyFromUtf8(value))
        .build();
  }

  private static RangeRequest range(String key) {
    return RangeRequest.newBuilder().setKey(ByteString.copyFromUtf8(key)).build();
  }

  @Test
  void aPutIsReadBackWithTheFullHeader() {
    var kv = KVGrpc.newBlockingStub(channel);
    var put = kv.put(put("a", "1"));
    assertEquals(FakeNode.CLUSTER, put.getHeader().getClusterId());
    assertEquals(FakeNode.MEMBER, put.getHeader().getMemberId());
    assertEquals(FakeNode.TERM, put.getHeader().getRaftTerm());
    var got = kv.range(range("a"));
    assertEquals(put.getHeader(), got.getHeader());
    assertEquals("1", got.getKvs(0).getValue().toStringUtf8());
    assertEquals(1, got.getCount());
  }

  @Test
  void theRequestGoesToTheLogAsItArrived() {
    var request = put("exact", "bytes").toBuilder().setLease(5).build();
    KVGrpc.newBlockingStub(channel).put(request);
    assertArrayEquals(request.toByteArray(), fake.replica.lastPayload);
  }

  @Test
  void aReadThatTouchesTheDiskIsAnsweredToo() {
    var kv = KVGrpc.newBlockingStub(channel);
    kv.put(put("cold", "value"));
    fake.store.cold = true;
    assertEquals("value", kv.range(range("cold")).getKvs(0).getValue().toStringUtf8());
  }

  @Test
  void aRefusalHasEtcdsCodeAndText() {
    assertRefused(
        Status.Code.INVALID_ARGUMENT,
        "etcdserver: key is not provided",
        () -> KVGrpc.newBlockingStub(channel).put(PutRequest.getDefaultInstance()));
  }
}
