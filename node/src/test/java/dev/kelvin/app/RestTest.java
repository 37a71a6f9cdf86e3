package dev.kelvin.app;

import static org.junit.jupiter.api.Assertions.assertArrayEquals;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import dev.kelvin.auth.Users;
import dev.kelvin.error.ApiError;
import dev.kelvin.login.Received;
import dev.kelvin.membership.NodeState;
import dev.kelvin.server.Handlers;
import dev.kelvin.store.model.Outcome;
import io.quarkus.test.junit.QuarkusTest;
import jakarta.json.Json;
import java.io.ByteArrayInputStream;
import java.net.Socket;
import java.net.http.HttpClient;
import java.net.http.HttpRequest.BodyPublishers;
import java.net.http.HttpResponse;
import java.nio.charset.StandardCharsets;
import java.util.Base64;
import java.util.List;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** What the HTTP port answers; most of all what it refuses. */
@QuarkusTest
class RestTest extends ServerTestBase {
  RestTest() {
    super(HttpClient.Version.HTTP_1_1);
  }

  private static void assertProblem(int status, String detail, HttpResponse<byte[]> response) {
    assertEquals(status, response.statusCode(), text(response));
    assertEquals(List.of("application/problem+json"), response.headers().allValues("content-type"));
    var problem = Json.createReader(new ByteArrayInputStream(response.body())).readObject();
    assertEquals(status, problem.getInt("status"));
    assertFalse(problem.getString("title").isEmpty());
    if (detail != null) {
      assertEquals(detail, problem.getString("detail"));
    }
  }

  private static void assertJson(HttpResponse<byte[]> response) {
    var type = response.headers().firstValue("content-type").orElseThrow();
    assertTrue(type.startsWith("application/json"), type);
  }

  @ParameterizedTest
  @CsvSource(
      delimiter = '|',
      value = {
        "GET | /nothing | 404 | no such resource: /nothing",
        "GET | / | 404 | no such resource: /",
        "PUT | /v1/kv/ | 405 | not a method of /v1/kv/",
        "GET | /v1/kv/a/.. | 404 | no such resource: /v1/kv/a/..",
        "POST | /v1/kv/a | 405 | not a method of /v1/kv/a",
        "POST | /v1/watch/a | 405 | not a method of /v1/watch/a",
        "PUT | /livez | 405 | not a method of /livez",
        "PUT | /v1/kv/a?tll=5 | 400 | no such parameter: tll (there are: ttl, empty)",
        "PUT | /v1/kv/a?ttl=0 | 400 | ttl must be a number of at least 1",
        "PUT | /v1/kv/new?ttl=9000000001 | 400 | etcdserver: too large lease TTL",
        "GET | /v1/kv/a?consistency=x | 400 | consistency must be linearizable or serializable",
        "GET | /v1/kv?limit=1001 | 400 | limit must be a number from 1 to 1000",
        "GET | /v1/kv?continue=abc | 400 | continue is not what a listing of this API answered",
        "DELETE | /v1/kv | 400 | name a prefix that is not empty, or all=true for every key",
        "DELETE | /v1/kv?prefix= | 400 | name a prefix that is not empty, or all=true for every key",
        "DELETE | /v1/kv?prefix=a&all=true | 400"
            + " | name a prefix that is not empty, or all=true for every key",
        "GET | /v1/watch?from=0 | 400 | from must be a number of at least 1",
        "GET | /v1/watch/a?prefix=b | 400"
            + " | no such parameter: prefix (there are: from, previous, heartbeat)",
        "GET | /v1/kv/missing | 404 | no such key: missing"
      })
  void errorsAreProblemDocuments(String method, String path, int status, String detail)
      throws Exception {
    assertProblem(status, detail, send(method, path));
  }

  @Test
  void aConditionThatIsNoEntityTagIsRefused() throws Exception {
    assertProblem(
        400,
        "If-Match must be * or an entity tag in quotes, like \"5\"",
        send("PUT", "/v1/kv/a", "If-Match", "5"));
    assertProblem(
        400, "Last-Event-ID must be a revision", send("GET", "/v1/watch", "Last-Event-ID", "x"));
  }

  @Test
  void aBodyThatIsNotTheValueItselfIsRefused() throws Exception {
    var body = BodyPublishers.ofString("--x--");
    assertProblem(
        415,
        "the body is the value as it is: no multipart/form-data; boundary=x",
        send("PUT", "/v1/kv/a", body, "Content-Type", "multipart/form-data; boundary=x"));
    assertProblem(
        415,
        "the body is the value as it is: no content encoding gzip",
        send("PUT", "/v1/kv/a", body, "Content-Encoding", "gzip"));
  }

  @Test
  void aNodeThatLearnsOfAuthenticationFromARequestChecksItsPassword() throws Exception {
    var hash = new Received<String>();
    Handlers.AUTHENTICATOR.hash("pencil", hash);
    var stored = Base64.getDecoder().decode((String) hash.await());
    var password = Users.changePassword("ann", new String(stored, StandardCharsets.UTF_8));
    fake.replica.store =
        (_, _) -> {
          fake.store.auth = Users.after(Users.rootAndAnn(), password);
          fake.replica.store = fake.store::apply;
          return new Outcome.Failed(ApiError.USER_EMPTY);
        };
    var basic = Base64.getEncoder().encodeToString("ann:pencil".getBytes(StandardCharsets.UTF_8));
    var put = send("PUT", "/v1/kv/anns", "Authorization", "Basic " + basic);
    assertEquals(200, put.statusCode(), text(put));
    assertEquals("ann", fake.replica.lastClient.user());
  }

  @Test
  void aPartIsNotTakenForTheValue() throws Exception {
    send("PUT", "/v1/kv/whole", BodyPublishers.ofString("value"));
    var part = BodyPublishers.ofString("lu");
    assertProblem(
        400,
        "the body is the whole value: no Content-Range",
        send("PUT", "/v1/kv/whole", part, "Content-Range", "bytes 2-3/5"));
    assertEquals("value", text(send("GET", "/v1/kv/whole", "Range", "bytes=2-3")));
  }

  @ParameterizedTest
  @CsvSource({
    "application/octet-stream",
    "application/x-www-form-urlencoded",
    "application/json",
    "text/plain; charset=utf-16"
  })
  void aValueIsTheBodyWhateverItsType(String type) throws Exception {
    var value = new byte[] {0, (byte) 0xff, 'a', '=', '%', '4', '1', '&', '\n'};
    var put = send("PUT", "/v1/kv/typed", BodyPublishers.ofByteArray(value), "Content-Type", type);
    assertEquals(200, put.statusCode(), text(put));
    var got = send("GET", "/v1/kv/typed");
    assertArrayEquals(value, got.body());
    assertEquals(
        List.of("application/octet-stream"), got.headers().allValues("content-type"), type);
  }

  @Test
  void aTooLargeValueIsRefusedWithAndWithoutContentLength() throws Exception {
    var large = new byte[2 << 20];
    var refused = send("PUT", "/v1/kv/large", BodyPublishers.ofByteArray(large));
    assertProblem(413, "etcdserver: request is too large", refused);
    assertEquals(List.of("close"), refused.headers().allValues("connection"));
    assertProblem(
        413,
        "etcdserver: request is too large",
        send("PUT", "/v1/kv/large", BodyPublishers.ofByteArray(new byte[(3 << 19) + 1])));
    // Without a length, in chunks.
    assertProblem(
        413,
        "etcdserver: request is too large",
        send(
            "PUT",
            "/v1/kv/large",
            BodyPublishers.ofInputStream(() -> new ByteArrayInputStream(large))));
  }

  @Test
  void aLargeValueIsReadAloneAndInAListing() throws Exception {
    var value = "x".repeat(100_000);
    send("PUT", "/v1/kv/large", BodyPublishers.ofString(value));
    for (int i = 0; i < 3; i++) {
      assertEquals(value, text(send("GET", "/v1/kv/large")));
      assertTrue(text(send("GET", "/v1/kv?prefix=large")).contains(value));
    }
  }

  @Test
  void anInternalErrorRevealsNoStackTrace() throws Exception {
    send("PUT", "/v1/kv/broken");
    fake.store.broken = true;
    var failed = send("GET", "/v1/kv/broken");
    assertProblem(500, "kelvin: internal error, see the node's log", failed);
    assertFalse(text(failed).contains("dev.kelvin"), text(failed));
  }

  @Test
  void aNodeThatServesNothingSaysSo() throws Exception {
    fake.state = NodeState.WAITING;
    for (var path : List.of("/v1/kv/a", "/v1/kv", "/v1/watch")) {
      var refused = send("GET", path);
      assertProblem(
          503,
          "kelvin: this node waits to be bootstrapped or joined and serves no requests yet",
          refused);
      assertEquals("1", refused.headers().firstValue("retry-after").orElse(null));
    }
  }

  @Test
  void aKeyIsAnyBytes() throws Exception {
    for (var key : List.of("%00%FF%2Fx", "a//b", "/a", "a%20+b", "%E2%82%AC", "a%3Fb", "..%2Fa")) {
      assertEquals(200, send("PUT", "/v1/kv/" + key, BodyPublishers.ofString(key)).statusCode());
      assertEquals(key, text(send("GET", "/v1/kv/" + key)));
    }
    var json = text(send("GET", "/v1/kv/%00%FF%2Fx?json"));
    assertTrue(json.startsWith("{\"keyBase64\":\"AP8veA==\",\"valueBase64\""), json);
  }

  @Test
  void entityTagsPreventTheTransferOfAKnownVersion() throws Exception {
    var put = send("PUT", "/v1/kv/tagged", BodyPublishers.ofString("value"));
    var tag = put.headers().firstValue("etag").orElseThrow();
    assertEquals(tag, send("GET", "/v1/kv/tagged").headers().firstValue("etag").orElseThrow());
    var same = send("GET", "/v1/kv/tagged", "If-None-Match", tag);
    assertEquals(304, same.statusCode());
    assertEquals(tag, same.headers().firstValue("etag").orElseThrow());
    assertEquals(200, send("GET", "/v1/kv/tagged", "If-None-Match", "\"1\"").statusCode());
    var lines = new String[] {"If-None-Match", "\"1\"", "If-None-Match", tag};
    assertEquals(304, send("GET", "/v1/kv/tagged", lines).statusCode());
    assertProblem(412, null, send("GET", "/v1/kv/tagged", "If-Match", "\"1\""));
    var head = send("HEAD", "/v1/kv/tagged");
    assertEquals(200, head.statusCode());
    assertEquals(tag, head.headers().firstValue("etag").orElseThrow());
  }

  @Test
  void theEntryComesInJsonIfThatIsWhatIsAccepted() throws Exception {
    send("PUT", "/v1/kv/entry", BodyPublishers.ofString("value"));
    var json = send("GET", "/v1/kv/entry", "Accept", "application/json");
    assertJson(json);
    assertTrue(text(json).contains("\"value\":\"value\""), text(json));
    assertEquals("value", text(send("GET", "/v1/kv/entry", "Accept", "*/*")));
  }

  @ParameterizedTest
  @CsvSource(
      delimiter = '|',
      value = {
        "APPLICATION/JSON | true",
        "text/html, application/json;charset=utf-8;q=0.9, */* | true",
        "application/json;q=0, */* | false",
        "application/*;q=0.5 | false"
      })
  void jsonIsSentOnlyIfTheAcceptHeaderNamesIt(String accept, boolean json) throws Exception {
    send("PUT", "/v1/kv/entry", BodyPublishers.ofString("value"));
    assertEquals(!json, text(send("GET", "/v1/kv/entry", "Accept", accept)).equals("value"));
  }

  @Test
  void theEntryInJsonHasAnotherTagThanTheValue() throws Exception {
    var put = send("PUT", "/v1/kv/forms", BodyPublishers.ofString("value"));
    var tag = put.headers().firstValue("etag").orElseThrow();
    var json = send("GET", "/v1/kv/forms?json", "If-None-Match", tag);
    assertJson(json);
    var other = json.headers().firstValue("etag").orElseThrow();
    assertEquals(304, send("GET", "/v1/kv/forms?json", "If-None-Match", other).statusCode());
    assertEquals(200, send("GET", "/v1/kv/forms", "If-None-Match", other).statusCode());
  }

  @Test
  void responsesMustBeRevalidatedByCaches() throws Exception {
    for (var path : List.of("/v1/kv/missing", "/v1/kv", "/livez", "/nothing")) {
      var cached = send("GET", path).headers().allValues("cache-control");
      assertEquals(List.of("no-cache"), cached, path);
    }
  }

  @Test
  void aWatchFromACompactedOrUnknownRevisionIsRefused() throws Exception {
    send("PUT", "/v1/kv/a", BodyPublishers.ofString("1"));
    send("PUT", "/v1/kv/a", BodyPublishers.ofString("2"));
    long now = fake.store.revision();
    fake.store.compactRevision = now;
    var compacted = "the next changes for this watch have been compacted";
    assertProblem(410, compacted, send("GET", "/v1/watch/a?from=" + (now - 1)));
    assertProblem(410, compacted, send("GET", "/v1/watch", "Last-Event-ID", "0"));
    assertProblem(
        410,
        "the data are of an earlier time than what was heard of: begin anew",
        send("GET", "/v1/watch/a", "Last-Event-ID", Long.toString(now + 1)));
  }

  @Test
  void aWatchFromALaterRevisionCanReconnectBeforeItsFirstEvent() throws Exception {
    long later = fake.store.revision() + 5;
    var request =
        "GET /v1/watch/a?from=%d HTTP/1.1\r\nHost: x\r\nLast-Event-ID: %d\r\n\r\n"
            .formatted(later, later - 1);
    try (var socket = new Socket("localhost", httpPort())) {
      socket.setSoTimeout(10_000);
      socket.getOutputStream().write(request.getBytes(StandardCharsets.US_ASCII));
      var status = new String(socket.getInputStream().readNBytes(12), StandardCharsets.US_ASCII);
      assertEquals("HTTP/1.1 200", status);
    }
  }

  @Test
  void anEventSourceIsRefusedSoThatItAsksAgain() throws Exception {
    fake.state = NodeState.STARTING;
    var refused = send("GET", "/v1/watch/a", "Accept", "text/event-stream");
    assertEquals(200, refused.statusCode());
    assertEquals(List.of("text/event-stream"), refused.headers().allValues("content-type"));
    assertEquals(
        "event: end\ndata: {\"detail\":\"kelvin: this node opens its data and serves no requests"
            + " yet\"}\n\n",
        text(refused));
  }

  @ParameterizedTest
  @CsvSource({
    "kelvin, 200",
    "kelvin:2381, 200",
    "a&b, 200",
    "127.0.0.1:2381, 200",
    "[::1]:2381, 200",
    "a%41b, 200",
    "%zz, 400",
    "kelvi%, 400",
    "kelvin:99999999999, 400"
  })
  void aRequestIsAnsweredWhateverItsHostHeader(String host, int status) throws Exception {
    var answer = raw("GET /livez HTTP/1.1\r\nHost: " + host + "\r\nConnection: close\r\n\r\n");
    assertTrue(answer.startsWith("HTTP/1.1 " + status), answer);
  }

  @Test
  void invalidAndTooLongUrlsAreRefusedWithoutHtml() throws Exception {
    var tooLong = raw("GET /v1/kv/" + "a".repeat(20_000) + " HTTP/1.1\r\nHost: x\r\n\r\n");
    assertTrue(tooLong.matches("(?s)HTTP/1.[01] 414 .*"), tooLong);
    var none = raw("GET /v1/kv/%zz HTTP/1.1\r\nHost: x\r\nConnection: close\r\n\r\n");
    assertTrue(none.startsWith("HTTP/1.1 400 "), none);
  }

  @Test
  void aConnectionGoesOnBehindABodyThatNobodyReads() throws Exception {
    var body = "x".repeat(200_000);
    var refused =
        "PUT /v1/kv/a HTTP/1.1\r\nHost: x\r\nContent-Encoding: gzip\r\nContent-Length: "
            + body.length()
            + "\r\n\r\n";
    var next = "GET /v1/kv/missing HTTP/1.1\r\nHost: x\r\nConnection: close\r\n\r\n";
    var answers = raw(refused + body + next);
    assertTrue(answers.startsWith("HTTP/1.1 415 "), answers);
    assertTrue(answers.contains("HTTP/1.1 404 "), answers);
  }

  @Test
  void manyPipelinedRequestsAreAllAnswered() throws Exception {
    var put = "PUT /v1/kv/piped HTTP/1.1\r\nHost: x\r\nTransfer-Encoding: chunked\r\n\r\n";
    var body = "2\r\nab\r\n1\r\nc\r\n0\r\n\r\n";
    var get = "GET /v1/kv/piped HTTP/1.1\r\nHost: x\r\n";
    var answers = raw((put + body + get + "\r\n").repeat(200) + get + "Connection: close\r\n\r\n");
    assertEquals(401, answers.split("HTTP/1.1 20", -1).length - 1, answers);
    assertEquals(201, answers.split("\r\n\r\nabc", -1).length - 1, answers);
  }

  private static String raw(String request) throws Exception {
    try (var socket = new Socket("localhost", httpPort())) {
      socket.setSoTimeout(10_000);
      socket.getOutputStream().write(request.getBytes(StandardCharsets.US_ASCII));
      var answer = new String(socket.getInputStream().readAllBytes(), StandardCharsets.UTF_8);
      assertFalse(answer.contains("<html"), answer);
      return answer;
    }
  }

  @Test
  void theOpenApiDocumentIsServed() throws Exception {
    var document = send("GET", "/openapi");
    assertJson(document);
    assertTrue(
        Json.createReader(new ByteArrayInputStream(document.body()))
            .readObject()
            .containsKey("paths"));
  }
}
