package dev.kelvin.server.rest;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTimeoutPreemptively;
import static org.junit.jupiter.api.Assertions.assertTrue;

import com.google.protobuf.ByteString;
import com.google.protobuf.InvalidProtocolBufferException;
import com.google.protobuf.Message;
import dev.kelvin.proto.etcdserverpb.Compare;
import dev.kelvin.proto.etcdserverpb.LeaseKeepAliveRequest;
import dev.kelvin.proto.etcdserverpb.MemberRemoveRequest;
import dev.kelvin.proto.etcdserverpb.PutRequest;
import dev.kelvin.proto.etcdserverpb.PutResponse;
import dev.kelvin.proto.etcdserverpb.RangeRequest;
import dev.kelvin.proto.etcdserverpb.RangeResponse;
import dev.kelvin.proto.etcdserverpb.RequestOp;
import dev.kelvin.proto.etcdserverpb.ResponseHeader;
import dev.kelvin.proto.etcdserverpb.ResponseOp;
import dev.kelvin.proto.etcdserverpb.TxnRequest;
import dev.kelvin.proto.etcdserverpb.TxnResponse;
import dev.kelvin.proto.mvccpb.KeyValue;
import java.time.Duration;
import java.util.List;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

/** Most texts are those of etcd's documentation. */
class GatewayJsonTest {
  private static final ByteString FOO = ByteString.copyFromUtf8("foo");
  private static final ByteString BAR = ByteString.copyFromUtf8("bar");
  private static final ResponseHeader HEADER =
      ResponseHeader.newBuilder()
          .setClusterId(Long.parseUnsignedLong("12585971608760269493"))
          .setMemberId(Long.parseUnsignedLong("13847567121247652255"))
          .setRevision(2)
          .setRaftTerm(3)
          .build();
  private static final String HEADER_JSON =
      "\"header\":{\"cluster_id\":\"12585971608760269493\","
          + "\"member_id\":\"13847567121247652255\",\"revision\":\"2\",\"raft_term\":\"3\"}";
  private static final KeyValue PAIR =
      KeyValue.newBuilder()
          .setKey(FOO)
          .setValue(BAR)
          .setCreateRevision(2)
          .setModRevision(2)
          .setVersion(1)
          .build();
  private static final String PAIR_JSON =
      "{\"key\":\"Zm9v\",\"create_revision\":\"2\",\"mod_revision\":\"2\",\"version\":\"1\","
          + "\"value\":\"YmFy\"}";

  private static List<Message> read(String json, Message type, boolean several)
      throws InvalidProtocolBufferException {
    return GatewayJson.read(ByteString.copyFromUtf8(json), type, several);
  }

  private static void assertRequest(Message expected, String json) throws Exception {
    assertEquals(List.of(expected), read(json, expected.getDefaultInstanceForType(), false));
  }

  private static void assertResponse(String expected, Message response) {
    assertEquals(expected, ResponseJsonTest.translate(response, 1));
  }

  @Test
  void requestsOfTheDocumentationAreRead() throws Exception {
    var put = PutRequest.newBuilder().setKey(FOO).setValue(BAR).build();
    assertRequest(put, "{\"key\": \"Zm9v\", \"value\": \"YmFy\"}");
    assertRequest(
        RangeRequest.newBuilder().setKey(FOO).setRangeEnd(ByteString.copyFromUtf8("fop")).build(),
        "{\"key\": \"Zm9v\", \"range_end\": \"Zm9w\"}");
    assertRequest(
        TxnRequest.newBuilder()
            .addCompare(
                Compare.newBuilder()
                    .setTarget(Compare.CompareTarget.CREATE)
                    .setKey(FOO)
                    .setCreateRevision(2))
            .addSuccess(RequestOp.newBuilder().setRequestPut(put))
            .build(),
        "{\"compare\":[{\"target\":\"CREATE\",\"key\":\"Zm9v\",\"createRevision\":\"2\"}],"
            + "\"success\":[{\"requestPut\":{\"key\":\"Zm9v\",\"value\":\"YmFy\"}}]}");
  }

  @Test
  void responsesAreAsInTheDocumentation() throws Exception {
    assertResponse("{" + HEADER_JSON + "}", PutResponse.newBuilder().setHeader(HEADER).build());
    assertResponse(
        "{" + HEADER_JSON + ",\"kvs\":[" + PAIR_JSON + "],\"count\":\"1\"}",
        RangeResponse.newBuilder().setHeader(HEADER).addKvs(PAIR).setCount(1).build());
    var put = PutResponse.newBuilder().setHeader(ResponseHeader.newBuilder().setRevision(3));
    assertResponse(
        "{"
            + HEADER_JSON
            + ",\"succeeded\":true,"
            + "\"responses\":[{\"response_put\":{\"header\":{\"revision\":\"3\"}}}]}",
        TxnResponse.newBuilder()
            .setHeader(HEADER)
            .setSucceeded(true)
            .addResponses(ResponseOp.newBuilder().setResponsePut(put))
            .build());
  }

  @ParameterizedTest
  @ValueSource(
      strings = {
        "{\"key\": \"+/8=\"}",
        "{\"key\": \"-_8\"}",
        "{\"key\": \"-_8=\", \"nonsense\": [{\"a\": 1}], \"range_end\": null}",
        "{\"key\": \"+/8\", \"sort_order\": \"SIDEWAYS\", \"limit\": 0} and more"
      })
  void base64ForUrlsAndUnknownNamesAreFineAsInEtcd(String json) throws Exception {
    var key = ByteString.copyFrom(new byte[] {(byte) 0xfb, (byte) 0xff});
    assertRequest(RangeRequest.newBuilder().setKey(key).build(), json);
  }

  @Test
  void aRequestForAStreamIsAnyNumberOfMessages() throws Exception {
    var type = LeaseKeepAliveRequest.getDefaultInstance();
    var one = LeaseKeepAliveRequest.newBuilder().setID(1).build();
    var two = LeaseKeepAliveRequest.newBuilder().setID(2).build();
    assertEquals(List.of(one, two), read("{\"ID\": 1}\n{\"ID\": \"2\"}", type, true));
    assertEquals(List.of(), read(" ", type, true));
    assertEquals(List.of(type), read("", type, false));
    assertEquals(100, read("{}".repeat(100), type, true).size());
    assertThrows(InvalidProtocolBufferException.class, () -> read("{}".repeat(101), type, true));
  }

  /** A message takes memory even if it is empty. */
  @Test
  void manyShortMessagesCountAsMuchAsALongOne() {
    var txn = "{\"success\": [" + "{},".repeat(10_000) + "{}]}";
    assertTrue(GatewayJson.memory(ByteString.copyFromUtf8(txn)) > 1_000_000);
    var put = "{\"value\": \"" + "QUJD".repeat(10_000) + "\"}";
    assertTrue(GatewayJson.memory(ByteString.copyFromUtf8(put)) < 50_000);
  }

  @ParameterizedTest
  @CsvSource(
      delimiter = '|',
      value = {
        "[] | $",
        "{\"ID\": \"x\"} | $.ID",
        "{\"ID\": 1e500000000} | $.ID",
        "{\"ID\": -1} | $.ID",
        "{\"ID\": {}} | $.ID",
        "{\"ID\": 1 | $.ID"
      })
  void anInvalidRequestIsRefusedAtOnce(String json, String place) {
    var refusal =
        assertTimeoutPreemptively(
            Duration.ofSeconds(5),
            () ->
                assertThrows(
                    InvalidProtocolBufferException.class,
                    () -> read(json, MemberRemoveRequest.getDefaultInstance(), false)));
    var start = "the request is not valid JSON for MemberRemoveRequest, at " + place + ": ";
    assertTrue(refusal.getMessage().startsWith(start), refusal.getMessage());
  }

  @ParameterizedTest
  @CsvSource(
      delimiter = '|',
      value = {
        "{key: 1} | check the quotes, commas and brackets",
        "{\"key\": \"!!\"} | must be base64",
        "{\"limit\": \"x\"} | must be a whole number that fits the field"
      })
  void anErrorSaysWhatWouldBeRight(String json, String reason) {
    var type = RangeRequest.getDefaultInstance();
    var refusal = assertThrows(InvalidProtocolBufferException.class, () -> read(json, type, false));
    assertTrue(refusal.getMessage().endsWith(reason), refusal.getMessage());
  }

  @Test
  void anErrorRepeatsLittleOfALongRequest() {
    var json = "{\"ID\": \"" + "x".repeat(1 << 20) + "\"}";
    var type = MemberRemoveRequest.getDefaultInstance();
    var refusal = assertThrows(InvalidProtocolBufferException.class, () -> read(json, type, false));
    int length = refusal.getMessage().length();
    assertTrue(length <= 500, "length " + length);
  }
}
