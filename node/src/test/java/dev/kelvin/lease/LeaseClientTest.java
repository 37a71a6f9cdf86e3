package dev.kelvin.lease;

import static org.junit.jupiter.api.Assertions.assertEquals;

import dev.kelvin.peer.PeerAddress;
import dev.kelvin.peer.PeerChannels;
import dev.kelvin.peer.PeerCredentials;
import dev.kelvin.proto.lease.AskRequest;
import dev.kelvin.proto.lease.AskResponse;
import dev.kelvin.proto.lease.LeaseTimesGrpc;
import dev.kelvin.proto.lease.Times;
import dev.kelvin.store.model.ClusterState;
import dev.kelvin.store.model.Member;
import dev.kelvin.transport.PortTls;
import io.grpc.netty.NettyServerBuilder;
import io.grpc.stub.StreamObserver;
import io.netty.channel.nio.NioEventLoopGroup;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.Test;

class LeaseClientTest {
  private static final long LEADER = 1;

  private static final class Leader extends LeaseTimesGrpc.LeaseTimesImplBase {
    @Override
    public void ask(AskRequest request, StreamObserver<AskResponse> answer) {
      answer.onNext(
          AskResponse.newBuilder()
              .addTimes(Times.newBuilder().setSeconds(9).setGranted(10))
              .build());
      answer.onCompleted();
    }
  }

  private static String ask(LeaseClient client) throws Exception {
    var answered = new CompletableFuture<String>();
    client.ask(
        LEADER,
        List.of(new LeaseQuery(5, true)),
        new Lessor.Answer() {
          @Override
          public void done(List<LeaseQuery.Times> times) {
            answered.complete(times.getFirst().seconds() + " s left");
          }

          @Override
          public void unknown() {
            answered.complete("unknown");
          }
        });
    return answered.get(10, TimeUnit.SECONDS);
  }

  @Test
  void aLeaderWithAnUnresolvableNameIsReachedByItsConnectionsAddress() throws Exception {
    var server =
        NettyServerBuilder.forAddress(new InetSocketAddress(InetAddress.getLoopbackAddress(), 0))
            .addService(new Leader())
            .build()
            .start();
    var loops = new NioEventLoopGroup(1);
    var leader =
        new Member(LEADER, "n1", List.of("http://nowhere.invalid:2380"), List.of(), false, 1, 1);
    try (var client =
        new LeaseClient(
            () -> new ClusterState(7, List.of(leader), Set.of(), List.of()),
            _ -> Optional.of(new PeerAddress("127.0.0.1", server.getPort())),
            () -> PeerCredentials.NONE,
            new PeerChannels(PortTls.NONE),
            loops,
            Runnable::run,
            5_000)) {
      assertEquals("unknown", ask(client));
      assertEquals("9 s left", ask(client));
      assertEquals("9 s left", ask(client));
    } finally {
      server.shutdownNow();
      loops.shutdownGracefully(0, 1, TimeUnit.SECONDS);
    }
  }

  @Test
  void aLeaderWhoseUrlIsInvalidIsUnknown() throws Exception {
    var leader = new Member(LEADER, "n1", List.of("http://n1"), List.of(), false, 1, 1);
    try (var client =
        new LeaseClient(
            () -> new ClusterState(7, List.of(leader), Set.of(), List.of()),
            _ -> Optional.empty(),
            () -> PeerCredentials.NONE,
            new PeerChannels(PortTls.NONE),
            null,
            Runnable::run,
            5_000)) {
      assertEquals("unknown", ask(client));
    }
  }
}
