package dev.kelvin.runtime;

import static org.junit.jupiter.api.Assertions.assertEquals;

import dev.kelvin.checker.process.Poll;
import dev.kelvin.config.ClientSettings;
import dev.kelvin.config.DamageSettings;
import dev.kelvin.config.GuardSettings;
import dev.kelvin.config.NodeConfig;
import dev.kelvin.error.ApiError;
import dev.kelvin.peer.PeerAddress;
import dev.kelvin.proto.peer.JoinRequest;
import dev.kelvin.proto.peer.JoinResponse;
import dev.kelvin.proto.peer.PeerGrpc;
import dev.kelvin.server.Handlers;
import io.grpc.Server;
import io.grpc.Status;
import io.grpc.netty.NettyServerBuilder;
import io.grpc.stub.StreamObserver;
import java.io.IOException;
import java.net.InetSocketAddress;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.function.BooleanSupplier;
import java.util.function.LongFunction;

/** Nodes on free ports, and members of a cluster that can admit them. */
final class LocalNodes implements AutoCloseable {
  /** The ID of the cluster that the members belong to. */
  static final long CLUSTER = 7;

  private static final int PATIENCE_SECONDS = 30;

  private final List<Throwable> fatal = new CopyOnWriteArrayList<>();
  private final List<Server> members = new ArrayList<>();

  NodeRuntime start(Path directory, boolean bootstrap) {
    var valid = StartRefusalTest.config(directory);
    return start(
        new NodeConfig(
            valid.name(),
            valid.version(),
            valid.dataDirectory(),
            List.of(new PeerAddress("127.0.0.1", 0)),
            valid.advertisedAddresses(),
            bootstrap,
            valid.join(),
            valid.initialMembers(),
            valid.replication(),
            valid.storage(),
            valid.autoCompaction(),
            new ClientSettings(true, true),
            Optional.empty(),
            valid.peerTls(),
            new GuardSettings("", GuardSettings.Clients.ANYBODY, false, false, Optional.empty()),
            new DamageSettings(Duration.ZERO, false)));
  }

  NodeRuntime start(NodeConfig config) {
    return NodeRuntime.start(config, Handlers.AUTHENTICATOR, fatal::add);
  }

  /**
   * Starts a member.
   *
   * @param refusal returns the error for the incarnation that asks to join; null to admit it
   */
  PeerAddress member(LongFunction<ApiError> refusal) throws IOException {
    var service =
        new PeerGrpc.PeerImplBase() {
          @Override
          public void join(JoinRequest request, StreamObserver<JoinResponse> answer) {
            var error = refusal.apply(request.getIncarnation());
            if (error == null) {
              answer.onNext(JoinResponse.newBuilder().setClusterId(CLUSTER).setMemberId(5).build());
              answer.onCompleted();
            } else {
              var status = Status.fromCodeValue(error.code()).withDescription(error.text());
              answer.onError(status.asException());
            }
          }
        };
    var server =
        NettyServerBuilder.forAddress(new InetSocketAddress("127.0.0.1", 0))
            .addService(service)
            .build()
            .start();
    members.add(server);
    return new PeerAddress("127.0.0.1", server.getPort());
  }

  /** Waits until the node belongs to a cluster. */
  static void awaitCluster(NodeRuntime node) {
    await("the node belongs to a cluster", () -> node.clusterId() != 0);
  }

  static void await(String what, BooleanSupplier condition) {
    Poll.until(() -> what, Duration.ofSeconds(PATIENCE_SECONDS), condition::getAsBoolean);
  }

  /** Stops the members, and checks that no node has failed. */
  @Override
  public void close() {
    members.forEach(Server::shutdownNow);
    assertEquals(List.of(), fatal);
  }
}
