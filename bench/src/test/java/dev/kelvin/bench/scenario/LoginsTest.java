package dev.kelvin.bench.scenario;

import static org.junit.jupiter.api.Assertions.assertEquals;

import dev.kelvin.bench.load.Connections;
import dev.kelvin.client.Endpoint;
import dev.kelvin.proto.etcdserverpb.AuthGrpc;
import dev.kelvin.proto.etcdserverpb.AuthenticateRequest;
import dev.kelvin.proto.etcdserverpb.AuthenticateResponse;
import io.grpc.Status;
import io.grpc.netty.NettyServerBuilder;
import io.grpc.stub.StreamObserver;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import org.junit.jupiter.api.Test;

class LoginsTest {
  /** Refuses two users, one of them with an error that is not from a server of etcd's API. */
  private static final class Refusing extends AuthGrpc.AuthImplBase {
    @Override
    public void authenticate(
        AuthenticateRequest request, StreamObserver<AuthenticateResponse> answer) {
      switch (request.getName()) {
        case "user0" ->
            answer.onError(
                Status.RESOURCE_EXHAUSTED
                    .withDescription("etcdserver: too many requests")
                    .asRuntimeException());
        case "user1" ->
            answer.onError(
                Status.UNAVAILABLE.withDescription("closed after 12 ms").asRuntimeException());
        default -> {
          answer.onNext(AuthenticateResponse.getDefaultInstance());
          answer.onCompleted();
        }
      }
    }
  }

  @Test
  void failedLoginsAreCountedByError() throws Exception {
    var server =
        NettyServerBuilder.forAddress(new InetSocketAddress(InetAddress.getLoopbackAddress(), 0))
            .directExecutor()
            .addService(new Refusing())
            .build()
            .start();
    var logins = new Logins(100);
    try (var connections =
        new Connections(
            List.of(new Endpoint("127.0.0.1", server.getPort())), 2, Optional.empty(), "")) {
      logins.run(connections);
    } finally {
      server.shutdownNow();
    }
    assertEquals(Map.of("etcdserver: too many requests", 100, "UNAVAILABLE", 100), logins.failed);
  }
}
