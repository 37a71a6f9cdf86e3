package dev.kelvin.cli;

import static org.junit.jupiter.api.Assertions.assertEquals;

import dev.kelvin.cli.session.Exit;
import dev.kelvin.error.ApiError;
import dev.kelvin.proto.etcdserverpb.LeaseGrpc;
import dev.kelvin.proto.etcdserverpb.LeaseKeepAliveRequest;
import dev.kelvin.proto.etcdserverpb.LeaseKeepAliveResponse;
import dev.kelvin.proto.etcdserverpb.LeaseTimeToLiveRequest;
import dev.kelvin.proto.etcdserverpb.LeaseTimeToLiveResponse;
import io.grpc.Server;
import io.grpc.Status;
import io.grpc.netty.NettyServerBuilder;
import io.grpc.stub.StreamObserver;
import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.io.InputStream;
import java.io.PrintStream;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.stream.Collectors;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;

class LeasesTest {
  private final List<Server> servers = new ArrayList<>();

  /** Renews every lease, unless it is a learner. Every lease is in its last second. */
  private static final class Node extends LeaseGrpc.LeaseImplBase {
    private final boolean learner;

    Node(boolean learner) {
      this.learner = learner;
    }

    @Override
    public StreamObserver<LeaseKeepAliveRequest> leaseKeepAlive(
        StreamObserver<LeaseKeepAliveResponse> answers) {
      return new StreamObserver<>() {
        @Override
        public void onNext(LeaseKeepAliveRequest request) {
          if (learner) {
            answers.onError(
                Status.FAILED_PRECONDITION
                    .withDescription(ApiError.LEARNER.text())
                    .asRuntimeException());
          } else {
            answers.onNext(
                LeaseKeepAliveResponse.newBuilder().setID(request.getID()).setTTL(60).build());
            answers.onCompleted();
          }
        }

        @Override
        public void onError(Throwable e) {
          // The client is done.
        }

        @Override
        public void onCompleted() {
          // The answer to the only request has ended the call.
        }
      };
    }

    @Override
    public void leaseTimeToLive(
        LeaseTimeToLiveRequest request, StreamObserver<LeaseTimeToLiveResponse> answers) {
      answers.onNext(
          LeaseTimeToLiveResponse.newBuilder().setID(request.getID()).setGrantedTTL(60).build());
      answers.onCompleted();
    }
  }

  private void start(Node node) throws IOException {
    servers.add(
        NettyServerBuilder.forAddress(new InetSocketAddress(InetAddress.getLoopbackAddress(), 0))
            .addService(node)
            .build()
            .start());
  }

  @AfterEach
  void stop() {
    servers.forEach(Server::shutdownNow);
  }

  private String ok(String... words) {
    var out = new ByteArrayOutputStream();
    var err = new ByteArrayOutputStream();
    var endpoints =
        servers.stream().map(s -> "127.0.0.1:" + s.getPort()).collect(Collectors.joining(","));
    int exit =
        Main.run(
            words,
            Map.of("KELVIN_ENDPOINTS", endpoints),
            InputStream.nullInputStream(),
            out,
            new PrintStream(err, true, StandardCharsets.UTF_8));
    assertEquals(Exit.OK, exit, () -> err.toString(StandardCharsets.UTF_8));
    return out.toString(StandardCharsets.UTF_8);
  }

  @Test
  void aLeaseIsRenewedByAnotherNodeThanALearner() throws Exception {
    start(new Node(true));
    start(new Node(false));
    assertEquals(
        "lease 0000000000000abc keepalived with TTL(60)\n",
        ok("lease", "keep-alive", "abc", "--once"));
  }

  @Test
  void jsonShowsThatNoWholeSecondIsLeft() throws Exception {
    start(new Node(false));
    assertEquals(
        "{\"id\":10,\"ttl\":0,\"granted-ttl\":60,\"keys\":null}\n",
        ok("lease", "timetolive", "a", "-w", "json"));
  }
}
