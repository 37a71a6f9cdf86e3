package dev.kelvin.server.etcd.wire;

import static org.junit.jupiter.api.Assertions.assertArrayEquals;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertSame;
import static org.junit.jupiter.api.Assertions.assertThrows;

import com.google.protobuf.ByteString;
import com.google.protobuf.InvalidProtocolBufferException;
import dev.kelvin.proto.etcdserverpb.PutRequest;
import dev.kelvin.proto.etcdserverpb.RequestOp;
import dev.kelvin.proto.etcdserverpb.TxnRequest;
import java.util.ArrayList;
import java.util.HexFormat;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

class RequestParserTest {
  private static final PutRequest PUT =
      PutRequest.newBuilder().setKey(ByteString.copyFromUtf8("k")).setLease(-5).build();

  private static TxnRequest txn(PutRequest put) {
    return TxnRequest.newBuilder().addSuccess(RequestOp.newBuilder().setRequestPut(put)).build();
  }

  private static byte[] logged(byte[] sent) throws InvalidProtocolBufferException {
    var payloads = new ArrayList<byte[]>();
    RequestParser.parseWrite(TxnRequest.parser(), sent, null, (_, bytes, _) -> payloads.add(bytes));
    return payloads.getFirst();
  }

  @Test
  void anOrdinaryWriteIsNotEncodedAgain() throws Exception {
    var sent = txn(PUT).toByteArray();
    assertSame(sent, logged(sent));
  }

  /** The field 15 as a number, as bytes and as a group. */
  @ParameterizedTest
  @ValueSource(strings = {"7801", "7a020102", "7b08017c"})
  void unknownFieldsAreNeitherKeptNorLogged(String field) throws Exception {
    var sent = txn(PUT.toBuilder().mergeFrom(ByteString.fromHex(field)).build()).toByteArray();
    assertEquals(txn(PUT), RequestParser.parse(TxnRequest.parser(), sent));
    assertArrayEquals(txn(PUT).toByteArray(), logged(sent));
  }

  @ParameterizedTest
  @ValueSource(strings = {"00", "78", "7a0201", "7b0801", "7c", "7e"})
  void brokenUnknownFieldsAreRefused(String field) {
    assertThrows(
        InvalidProtocolBufferException.class, () -> logged(HexFormat.of().parseHex(field)));
  }
}
