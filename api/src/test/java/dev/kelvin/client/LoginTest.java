package dev.kelvin.client;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import com.google.protobuf.ByteString;
import dev.kelvin.proto.etcdserverpb.AuthGrpc;
import dev.kelvin.proto.etcdserverpb.AuthenticateRequest;
import dev.kelvin.proto.etcdserverpb.AuthenticateResponse;
import dev.kelvin.proto.etcdserverpb.KVGrpc;
import dev.kelvin.proto.etcdserverpb.MaintenanceGrpc;
import dev.kelvin.proto.etcdserverpb.PutRequest;
import dev.kelvin.proto.etcdserverpb.PutResponse;
import dev.kelvin.proto.etcdserverpb.SnapshotRequest;
import dev.kelvin.proto.etcdserverpb.SnapshotResponse;
import dev.kelvin.proto.etcdserverpb.StatusRequest;
import dev.kelvin.proto.etcdserverpb.StatusResponse;
import io.grpc.Metadata;
import io.grpc.Server;
import io.grpc.ServerCall;
import io.grpc.ServerCallHandler;
import io.grpc.ServerInterceptor;
import io.grpc.Status;
import io.grpc.netty.NettyServerBuilder;
import io.grpc.stub.StreamObserver;
import java.io.IOException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.net.ServerSocket;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.function.Supplier;
import java.util.stream.Stream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** Clients that log in, against grpc-java's server. */
class LoginTest {
  private static final Duration PATIENCE = Duration.ofSeconds(10);
  private static final Credentials USER = new Credentials("name", "password");
  private static final PutRequest PUT =
      PutRequest.newBuilder().setKey(ByteString.copyFromUtf8("k")).build();
  private static final Metadata.Key<String> TOKEN =
      Metadata.Key.of("token", Metadata.ASCII_STRING_MARSHALLER);

  private final AtomicInteger logins = new AtomicInteger();
  private final AtomicInteger puts = new AtomicInteger();
  private Server server;

  /** The only token that is accepted; empty while authentication is not enabled. */
  private volatile String valid = "first";

  /** The error for another token. */
  private volatile String refusal = "etcdserver: invalid auth token";

  private volatile boolean refusesAll;
  private volatile boolean hasLeader = true;

  /** Logins wait for it. */
  private volatile CountDownLatch open = new CountDownLatch(0);

  private final class Auth extends AuthGrpc.AuthImplBase {
    @Override
    public void authenticate(
        AuthenticateRequest request, StreamObserver<AuthenticateResponse> answers) {
      logins.incrementAndGet();
      try {
        open.await();
      } catch (InterruptedException e) {
        Thread.currentThread().interrupt();
      }
      if (!hasLeader) {
        answers.onError(
            Status.UNAVAILABLE.withDescription("etcdserver: no leader").asRuntimeException());
      } else if (valid.isEmpty()) {
        answers.onError(
            Status.FAILED_PRECONDITION
                .withDescription("etcdserver: authentication is not enabled")
                .asRuntimeException());
      } else if (request.getName().equals("name") && request.getPassword().equals("password")) {
        answers.onNext(AuthenticateResponse.newBuilder().setToken(valid).build());
        answers.onCompleted();
      } else {
        answers.onError(Status.INVALID_ARGUMENT.withDescription("wrong").asRuntimeException());
      }
    }
  }

  private final class Kv extends KVGrpc.KVImplBase {
    @Override
    public void put(PutRequest request, StreamObserver<PutResponse> answers) {
      puts.incrementAndGet();
      answers.onNext(PutResponse.getDefaultInstance());
      answers.onCompleted();
    }
  }

  private static final class Maintenance extends MaintenanceGrpc.MaintenanceImplBase {
    @Override
    public void status(StatusRequest request, StreamObserver<StatusResponse> answers) {
      answers.onNext(StatusResponse.getDefaultInstance());
      answers.onCompleted();
    }

    @Override
    public void snapshot(SnapshotRequest request, StreamObserver<SnapshotResponse> answers) {
      answers.onNext(SnapshotResponse.newBuilder().setRemainingBytes(1).build());
      answers.onCompleted();
    }
  }

  /** Refuses calls with another token than the valid one. */
  private final class Door implements ServerInterceptor {
    @Override
    public <Q, A> ServerCall.Listener<Q> interceptCall(
        ServerCall<Q, A> call, Metadata headers, ServerCallHandler<Q, A> next) {
      var token = headers.get(TOKEN);
      var asked = call.getMethodDescriptor().getServiceName();
      boolean accepted = !refusesAll && valid.equals(token == null ? "" : token);
      if (accepted || asked.equals(AuthGrpc.SERVICE_NAME)) {
        return next.startCall(call, headers);
      }
      var status = token == null ? Status.INVALID_ARGUMENT : Status.UNAUTHENTICATED;
      call.close(
          status.withDescription(token == null ? "etcdserver: user name is empty" : refusal),
          new Metadata());
      return new ServerCall.Listener<>() {};
    }
  }

  @BeforeEach
  void start() throws IOException {
    server =
        NettyServerBuilder.forAddress(new InetSocketAddress(InetAddress.getLoopbackAddress(), 0))
            .addService(new Auth())
            .addService(new Kv())
            .addService(new Maintenance())
            .intercept(new Door())
            .build()
            .start();
  }

  @AfterEach
  void stop() {
    server.shutdownNow();
  }

  private Endpoint endpoint() {
    return new Endpoint("127.0.0.1", server.getPort());
  }

  private Client client(Credentials user) {
    return new Client(List.of(endpoint()), PATIENCE, Optional.empty(), Optional.of(user));
  }

  @Test
  void allCallsHaveTheTokenOfOneLogin() {
    try (var client = client(USER)) {
      client.call(Method.PUT, PUT);
      client.call(Method.PUT, PUT);
    }
    assertEquals(1, logins.get());
    assertEquals(2, puts.get());
  }

  @ParameterizedTest
  @ValueSource(
      strings = {"etcdserver: invalid auth token", "etcdserver: revision of auth store is old"})
  void aTokenThatIsNotValidAnyMoreIsReplaced(String error) {
    refusal = error;
    try (var client = client(USER)) {
      client.call(Method.PUT, PUT);
      valid = "second";
      client.call(Method.PUT, PUT);
    }
    assertEquals(2, logins.get());
    assertEquals(2, puts.get());
  }

  @Test
  void aServerThatRefusesEveryTokenIsAskedWithPausesUntilTheTimeLimit() {
    refusesAll = true;
    try (var client = client(USER)) {
      var limit = Duration.ofSeconds(1);
      assertThrows(RuntimeException.class, () -> client.call(Method.PUT, PUT, limit));
    }
    assertTrue(logins.get() > 1 && logins.get() < 20, logins::toString);
  }

  @Test
  void aClientGoesOnWithoutATokenUntilAuthenticationIsEnabled() {
    valid = "";
    try (var client = client(USER)) {
      client.call(Method.PUT, PUT);
      valid = "first";
      client.call(Method.PUT, PUT);
    }
    assertEquals(2, puts.get());
  }

  @Test
  void aCallThatNeedsNoLeaderNeedsNoLogin() throws Exception {
    valid = "";
    hasLeader = false;
    var patience = Duration.ofSeconds(1);
    var user = Optional.of(USER);
    try (var client = new Client(List.of(endpoint()), patience, Optional.empty(), user)) {
      client.call(Method.STATUS, StatusRequest.getDefaultInstance());
      try (var snapshot =
          client.open(Method.SNAPSHOT, SnapshotRequest.getDefaultInstance(), true)) {
        assertEquals(1, snapshot.next().getRemainingBytes());
      }
      assertThrows(NoEndpointException.class, () -> client.call(Method.PUT, PUT));
    }
    assertEquals(0, puts.get());
  }

  @Test
  void aStreamThatNeedsATokenReportsWhyTheLoginFailed() {
    hasLeader = false;
    var patience = Duration.ofSeconds(1);
    try (var client =
            new Client(List.of(endpoint()), patience, Optional.empty(), Optional.of(USER));
        var snapshot = client.open(Method.SNAPSHOT, SnapshotRequest.getDefaultInstance(), true)) {
      var e = assertThrows(NoEndpointException.class, snapshot::next);
      assertTrue(e.getMessage().endsWith("says \"etcdserver: no leader\""), e::getMessage);
    }
  }

  @Test
  void theLoginOfAStreamMayTakeMoreThanHalfOfTheTimeLimit() throws Exception {
    open = new CountDownLatch(1);
    CompletableFuture.delayedExecutor(2100, TimeUnit.MILLISECONDS).execute(open::countDown);
    var patience = Duration.ofSeconds(4);
    try (var client =
            new Client(List.of(endpoint()), patience, Optional.empty(), Optional.of(USER));
        var snapshot = client.open(Method.SNAPSHOT, SnapshotRequest.getDefaultInstance(), true)) {
      assertEquals(1, snapshot.next().getRemainingBytes());
    }
  }

  @Test
  void withoutCredentialsTheRefusalIsShown() {
    try (var client = new Client(List.of(endpoint()), PATIENCE)) {
      var e = assertThrows(ServerException.class, () -> client.call(Method.PUT, PUT));
      assertEquals("etcdserver: user name is empty", e.getMessage());
    }
    assertEquals(0, logins.get());
  }

  @Test
  void nothingIsSentAfterAWrongPassword() {
    try (var client = client(new Credentials("name", "other"))) {
      var e = assertThrows(ServerException.class, () -> client.call(Method.PUT, PUT));
      assertEquals("wrong", e.getMessage());
    }
    assertEquals(0, puts.get());
  }

  @Test
  void aLoginTriesTheNextEndpointLikeAnyOtherCall() throws Exception {
    int nobody;
    try (var socket = new ServerSocket(0, 1, InetAddress.getLoopbackAddress())) {
      nobody = socket.getLocalPort();
    }
    var endpoints = List.of(new Endpoint("127.0.0.1", nobody), endpoint());
    try (var client = new Client(endpoints, PATIENCE, Optional.empty(), Optional.of(USER))) {
      client.call(Method.PUT, PUT);
      assertEquals(endpoint(), client.endpoint());
    }
  }

  @Test
  void eachStreamBeginsWithAValidToken() throws Exception {
    try (var client = client(USER)) {
      for (var token : List.of("first", "second", "third")) {
        valid = token;
        try (var snapshot =
            client.open(Method.SNAPSHOT, SnapshotRequest.getDefaultInstance(), true)) {
          assertEquals(1, snapshot.next().getRemainingBytes());
        }
      }
    }
    assertEquals(3, logins.get());
  }

  @Test
  void threadsThatNeedATokenShareOneLogin() {
    open = new CountDownLatch(20);
    try (var client = client(USER)) {
      Supplier<String> token =
          () -> {
            open.countDown();
            return client.token(null);
          };
      var tokens =
          Stream.generate(() -> CompletableFuture.supplyAsync(token, Thread.ofVirtual()::start))
              .limit(20)
              .toList();
      tokens.forEach(t -> assertEquals("first", t.join()));
    }
    assertEquals(1, logins.get());
  }

  @Test
  void credentialsDoNotShowThePassword() {
    assertFalse(USER.toString().contains(USER.password()), USER::toString);
  }
}
