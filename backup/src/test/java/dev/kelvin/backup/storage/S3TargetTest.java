package dev.kelvin.backup.storage;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import com.sun.net.httpserver.HttpExchange;
import com.sun.net.httpserver.HttpHandler;
import com.sun.net.httpserver.HttpServer;
import dev.kelvin.backup.BackupException;
import dev.kelvin.checker.process.FreePorts;
import java.io.IOException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.net.URI;
import java.net.UnknownHostException;
import java.nio.charset.StandardCharsets;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CopyOnWriteArrayList;
import org.jspecify.annotations.NullMarked;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import software.amazon.awssdk.core.exception.SdkClientException;

/** Answers of S3 that a real server gives only with effort. */
@NullMarked
class S3TargetTest {
  private final List<String> requests = new CopyOnWriteArrayList<>();
  private HttpServer server;

  @BeforeEach
  void start() throws IOException {
    System.setProperty("aws.accessKeyId", "test");
    System.setProperty("aws.secretAccessKey", "testsecret");
    System.setProperty("aws.disableEc2Metadata", "true");
    server = HttpServer.create(new InetSocketAddress(InetAddress.getLoopbackAddress(), 0), 0);
    server.start();
  }

  @AfterEach
  void stop() {
    server.stop(0);
  }

  private static S3Target target(int port) throws IOException {
    var endpoint = Optional.of(URI.create("http://127.0.0.1:" + port));
    return new S3Target(
        "bucket", "", new S3Settings(endpoint, Optional.of("us-east-1"), true, Optional.empty()));
  }

  private S3Target target(HttpHandler answers) throws IOException {
    server.createContext(
        "/",
        exchange -> {
          try (exchange) {
            exchange.getRequestBody().readAllBytes();
            requests.add(exchange.getRequestMethod() + " " + exchange.getRequestURI());
            answers.handle(exchange);
          }
        });
    return target(server.getAddress().getPort());
  }

  private static void answer(HttpExchange exchange, int status, String xml) throws IOException {
    var body = xml.getBytes(StandardCharsets.UTF_8);
    exchange.sendResponseHeaders(status, body.length == 0 ? -1 : body.length);
    exchange.getResponseBody().write(body);
  }

  private static String error(String code) {
    return "<Error><Code>" + code + "</Code><Message>No.</Message></Error>";
  }

  private static void assertSays(String reason, String text, BackupException failure) {
    assertEquals(reason, failure.reason().code(), failure.getMessage());
    assertTrue(failure.getMessage().contains(text), failure.getMessage());
  }

  private static BackupException failureOfListing(S3Target target) {
    try (target) {
      return assertThrows(BackupException.class, () -> target.list("", (_, _) -> {}));
    }
  }

  @ParameterizedTest
  @CsvSource({
    "403, InvalidAccessKeyId, WrongCredentials, refuses the credentials",
    "403, SignatureDoesNotMatch, WrongCredentials, refuses the credentials",
    "404, XAdminUserNotFound, WrongCredentials, refuses the credentials",
    "401, Unauthorized, WrongCredentials, refuses the credentials",
    "400, ExpiredToken, WrongCredentials, the session token has expired",
    "403, RequestTimeTooSkewed, TargetRefused, the clocks of this machine and of S3 differ",
    "403, AccessDenied, TargetRefused, must allow s3:ListBucket",
    "403, AccountProblem, TargetRefused, refuses the request (AccountProblem: No.)",
    "403, QuotaExceeded, TargetFull, is full"
  })
  void aRefusalIsNamedByItsCode(int status, String code, String reason, String text)
      throws IOException {
    assertSays(reason, text, failureOfListing(target(any -> answer(any, status, error(code)))));
  }

  @Test
  void aClosedPortIsNamed() throws IOException {
    int port = FreePorts.take();
    assertSays(
        "TargetUnreachable",
        "the host 127.0.0.1:" + port + " cannot be reached",
        failureOfListing(target(port)));
  }

  @Test
  void anUnknownHostIsNamed() {
    var failure = SdkClientException.create("Prose of the SDK.", new UnknownHostException());
    assertSays(
        "TargetUnreachable",
        "cannot list s3://bucket/: the host s3.invalid is not known by that name",
        S3Failures.unanswered(S3Failures.Access.LIST, "s3://bucket/", () -> "s3.invalid", failure));
  }

  @ParameterizedTest
  @CsvSource({"3HL4kqtJ, the bucket bucket keeps versions", "null, versioning is suspended"})
  void aDeleteMarkerTellsWhetherVersionsAreKept(String version, String text) throws IOException {
    try (var target =
        target(
            exchange -> {
              exchange.getResponseHeaders().add("x-amz-delete-marker", "true");
              exchange.getResponseHeaders().add("x-amz-version-id", version);
              answer(exchange, 204, "");
            })) {
      target.delete("a");
      var warning = target.deletionWarning().orElseThrow();
      assertTrue(warning.startsWith(text), warning);
    }
  }

  @ParameterizedTest
  @CsvSource({"REPLICA, true", "COMPLETED, false", "PENDING, false"})
  void theServerTellsAReplica(String status, boolean replica) throws IOException {
    try (var target =
        target(
            exchange -> {
              exchange.getResponseHeaders().add("x-amz-replication-status", status);
              answer(exchange, 200, "");
            })) {
      assertEquals(replica, target.isReplica("a"));
    }
  }

  @Test
  void nothingIsWrittenToCompareWithAnEndpointThatDoesNotAnswer() throws IOException {
    try (var target = target(exchange -> answer(exchange, 200, ""))) {
      var closed = "http://127.0.0.1:" + FreePorts.take();
      assertSays(
          "TargetUnreachable",
          "cannot be reached",
          assertThrows(BackupException.class, () -> target.isAlsoAt(closed)));
      assertEquals(List.of(), requests);
    }
  }

  @Test
  void manyObjectsAreDeletedWithOneRequest() throws IOException {
    var result =
        "<DeleteResult><Deleted><Key>a</Key><DeleteMarker>true</DeleteMarker>"
            + "<DeleteMarkerVersionId>3HL4kqtJ</DeleteMarkerVersionId></Deleted></DeleteResult>";
    try (var target = target(exchange -> answer(exchange, 200, result))) {
      target.delete(List.of("a", "b"));
      assertEquals(List.of("POST /bucket?delete"), requests);
      assertTrue(target.deletionWarning().orElseThrow().contains("keeps versions"));
    }
  }

  @ParameterizedTest
  @CsvSource({
    "501, <Error><Code>NotImplemented</Code></Error>",
    "200, <DeleteResult><Error><Key>a</Key><Code>InternalError</Code></Error></DeleteResult>"
  })
  void objectsAreDeletedOneByOneIfThatRequestFails(int status, String xml) throws IOException {
    try (var target =
        target(
            exchange -> {
              boolean single = exchange.getRequestMethod().equals("DELETE");
              answer(exchange, single ? 204 : status, single ? "" : xml);
            })) {
      target.delete(List.of("a", "b"));
      assertEquals(
          List.of("POST /bucket?delete", "DELETE /bucket/a", "DELETE /bucket/b"), requests);
      assertEquals(Optional.empty(), target.deletionWarning());
    }
  }
}
