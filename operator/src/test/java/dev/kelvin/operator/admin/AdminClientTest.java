package dev.kelvin.operator.admin;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import com.google.protobuf.Message;
import dev.kelvin.operator.certificates.OwnAuthority;
import dev.kelvin.operator.children.Names;
import dev.kelvin.proto.care.BootstrapRequest;
import dev.kelvin.proto.care.CareGrpc.CareImplBase;
import dev.kelvin.proto.care.JoinRequest;
import dev.kelvin.proto.care.MembersResponse;
import dev.kelvin.proto.care.PromoteRequest;
import dev.kelvin.proto.care.RecoverRequest;
import dev.kelvin.proto.care.RemoveRequest;
import dev.kelvin.proto.care.Routing;
import dev.kelvin.proto.care.SetAsideRequest;
import dev.kelvin.proto.care.SkipRevisionsRequest;
import dev.kelvin.proto.care.Snapshot;
import dev.kelvin.proto.care.StatusRequest;
import dev.kelvin.proto.care.StatusResponse;
import dev.kelvin.proto.care.TransferRequest;
import dev.kelvin.proto.care.TransferResponse;
import io.grpc.Server;
import io.grpc.Status;
import io.grpc.netty.GrpcSslContexts;
import io.grpc.netty.NettyServerBuilder;
import io.grpc.stub.StreamObserver;
import io.netty.handler.ssl.ClientAuth;
import io.netty.handler.ssl.SslContext;
import io.netty.handler.ssl.SslContextBuilder;
import java.io.IOException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.net.ServerSocket;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;

class AdminClientTest {
  /** Notes what it is asked; refuses to remove anybody. */
  private static final class Node extends CareImplBase {
    final List<Message> asked = new CopyOnWriteArrayList<>();

    private <T> void answer(Message request, T response, StreamObserver<T> to) {
      asked.add(request);
      to.onNext(response);
      to.onCompleted();
    }

    @Override
    public void status(StatusRequest request, StreamObserver<StatusResponse> to) {
      answer(request, StatusResponse.newBuilder().setName("demo-0").build(), to);
    }

    @Override
    public void bootstrap(BootstrapRequest request, StreamObserver<StatusResponse> to) {
      answer(request, StatusResponse.getDefaultInstance(), to);
    }

    @Override
    public void join(JoinRequest request, StreamObserver<StatusResponse> to) {
      answer(request, StatusResponse.getDefaultInstance(), to);
    }

    @Override
    public void promote(PromoteRequest request, StreamObserver<MembersResponse> to) {
      answer(request, MembersResponse.getDefaultInstance(), to);
    }

    @Override
    public void remove(RemoveRequest request, StreamObserver<MembersResponse> to) {
      asked.add(request);
      to.onError(Status.UNAVAILABLE.withDescription("etcdserver: unhealthy cluster").asException());
    }

    @Override
    public void transfer(TransferRequest request, StreamObserver<TransferResponse> to) {
      answer(request, TransferResponse.getDefaultInstance(), to);
    }

    @Override
    public void setAside(SetAsideRequest request, StreamObserver<StatusResponse> to) {
      answer(request, StatusResponse.getDefaultInstance(), to);
    }

    @Override
    public void skipRevisions(SkipRevisionsRequest request, StreamObserver<StatusResponse> to) {
      answer(request, StatusResponse.getDefaultInstance(), to);
    }

    @Override
    public void recover(RecoverRequest request, StreamObserver<StatusResponse> to) {
      answer(request, StatusResponse.getDefaultInstance(), to);
    }
  }

  private final List<Server> servers = new ArrayList<>();
  private final Node node = new Node();
  private AdminAddress address;
  private AdminClient client;

  @BeforeEach
  void start() throws IOException {
    address = serve(node);
    client = new AdminClient(Duration.ofSeconds(2), Duration.ofSeconds(5));
  }

  @AfterEach
  void stop() throws InterruptedException {
    client.close();
    for (var server : servers) {
      server.shutdownNow().awaitTermination(5, TimeUnit.SECONDS);
    }
  }

  private AdminAddress serve(CareImplBase service) throws IOException {
    return serve(service, null);
  }

  private AdminAddress serve(CareImplBase service, SslContext tls) throws IOException {
    var server =
        NettyServerBuilder.forAddress(new InetSocketAddress(InetAddress.getLoopbackAddress(), 0))
            .sslContext(tls)
            .addService(service)
            .build()
            .start();
    servers.add(server);
    return new AdminAddress("127.0.0.1", server.getPort());
  }

  @Test
  void nodesThatDoNotAnswerAreMissingInTheResult() throws Exception {
    try (var silent = new ServerSocket(0, 1, InetAddress.getLoopbackAddress())) {
      // Takes the connection, and never says a word.
      var addresses =
          Map.of(
              "a", address,
              "b", new AdminAddress("127.0.0.1", silent.getLocalPort()),
              "c", new AdminAddress("127.0.0.1", closedPort()));
      var quick = new AdminClient(Duration.ofMillis(2000), Duration.ofSeconds(5));
      long began = System.nanoTime();
      var answers = quick.statuses(addresses, Set.of(), "");
      long millis = TimeUnit.NANOSECONDS.toMillis(System.nanoTime() - began);
      quick.close();
      assertEquals(1, answers.size());
      assertEquals("demo-0", answers.get("a").getName());
      assertTrue(millis < 5000, "took " + millis + " ms");
    }
  }

  @Test
  void aNodeMarkedAsSilentDelaysNoRequest() throws Exception {
    try (var silent = new ServerSocket(0, 1, InetAddress.getLoopbackAddress());
        var patient = new AdminClient(Duration.ofSeconds(30), Duration.ofSeconds(5))) {
      var addresses =
          Map.of("a", address, "b", new AdminAddress("127.0.0.1", silent.getLocalPort()));
      long began = System.nanoTime();
      assertEquals(Set.of("a"), patient.statuses(addresses, Set.of("b"), "").keySet());
      long seconds = TimeUnit.NANOSECONDS.toSeconds(System.nanoTime() - began);
      assertTrue(seconds < 15, "took " + seconds + " s");
    }
  }

  @Test
  void theStatusIsAskedWithTheSeenPositionAndASkipNamesItsCluster() throws Exception {
    client.statuses(Map.of("a", address), Set.of(), "seen");
    client.skipRevisions(address, 7);
    assertEquals(
        List.of(
            StatusRequest.newBuilder().setSeenPosition("seen").setWithVitals(true).build(),
            SkipRevisionsRequest.newBuilder().setClusterId(7).build()),
        node.asked);
  }

  private static int closedPort() throws IOException {
    try (var socket = new ServerSocket(0, 1, InetAddress.getLoopbackAddress())) {
      return socket.getLocalPort();
    }
  }

  @Test
  void requestsArriveUnchanged() throws Exception {
    client.bootstrap(address, -7, 1000, Optional.empty(), "");
    client.join(address, 1000, List.of("a:2380", "b:2380"));
    client.promote(address, 7, 12);
    client.transfer(address, 7, 13);
    client.setAside(address, 14);
    client.recover(address, 15, 7, 8, Optional.of(0L));
    assertEquals(
        List.of(
            BootstrapRequest.newBuilder().setClusterId(-7).setIncarnation(1000).build(),
            JoinRequest.newBuilder()
                .addMembers("a:2380")
                .addMembers("b:2380")
                .setIncarnation(1000)
                .build(),
            PromoteRequest.newBuilder()
                .setMemberId(12)
                .setRouting(Routing.newBuilder().setClusterId(7))
                .build(),
            TransferRequest.newBuilder()
                .setTo(13)
                .setRouting(Routing.newBuilder().setClusterId(7))
                .build(),
            SetAsideRequest.newBuilder().setMemberId(14).build(),
            RecoverRequest.newBuilder()
                .setMemberId(15)
                .setClusterId(7)
                .setNewClusterId(8)
                .setBumpRevision(0)
                .build()),
        node.asked);
  }

  @Test
  void aNodeJoinsAlthoughTheAddressOfAMemberIsInvalid() throws Exception {
    client.join(address, 1000, List.of("no valid address", "under_score:2380", "a:2380"));
    assertEquals(
        List.of(JoinRequest.newBuilder().addMembers("a:2380").setIncarnation(1000).build()),
        node.asked);
  }

  @Test
  void aNodeChoosesTheRevisionsToSkipUnlessItIsTold() throws Exception {
    client.bootstrap(address, 7, 1000, Optional.of(Snapshot.getDefaultInstance()), "");
    client.recover(address, 15, 7, 8, Optional.empty());

    assertFalse(((BootstrapRequest) node.asked.get(0)).getSnapshot().hasBumpRevision());
    assertFalse(((RecoverRequest) node.asked.get(1)).hasBumpRevision());
  }

  @Test
  void aRefusalSaysWhoAndWhy() {
    var refused = assertThrows(AdminException.class, () -> client.remove(address, 7, 12));
    assertEquals(Status.Code.UNAVAILABLE, refused.code());
    assertEquals(address + ": etcdserver: unhealthy cluster", refused.getMessage());
  }

  @Test
  void aConnectionThatFailsIsExplained() throws IOException {
    var closed = new AdminAddress("127.0.0.1", closedPort());
    var failure = assertThrows(AdminException.class, () -> client.remove(closed, 7, 12));
    assertTrue(failure.getMessage().contains("Connection refused"), failure::toString);
  }

  @Test
  void aNodeThatNeverAnswersIsGivenUpOn() throws IOException {
    var silent =
        serve(
            new CareImplBase() {
              @Override
              public void join(JoinRequest request, StreamObserver<StatusResponse> to) {
                node.asked.add(request);
              }
            });
    try (var hasty = new AdminClient(Duration.ofMillis(500), Duration.ofMillis(500))) {
      var late = assertThrows(AdminException.class, () -> hasty.join(silent, 1, List.of("a:1")));
      assertEquals(Status.Code.DEADLINE_EXCEEDED, late.code());
    }
  }

  @Test
  void aNodeWithTlsGetsACertificateAndMustHaveOneForItsName() throws Exception {
    var authority = OwnAuthority.create("demo", Instant.now());
    var hosts = new Names("demo", "shop").hosts();
    var files = OwnAuthority.issue(authority, "demo-node", hosts, Instant.now());
    var tls =
        GrpcSslContexts.configure(
                SslContextBuilder.forServer(files.credential().key(), files.credential().chain())
                    .trustManager(authority.credential().chain())
                    .clientAuth(ClientAuth.REQUIRE))
            .build();
    int port = serve(node, tls).port();
    var security = Optional.of(files.tls());
    client.setAside(
        new AdminAddress("127.0.0.1", port, "demo-0.demo-peers.shop.svc", security), 14);
    assertEquals(1, node.asked.size());
    var other = new AdminAddress("127.0.0.1", port, "demo-0.demo-peers.bank.svc", security);
    var refused = assertThrows(AdminException.class, () -> client.setAside(other, 14));
    assertTrue(refused.getMessage().contains("not for demo-0.demo-peers.bank"), refused::toString);
  }

  @Test
  void addressesOfBothFamiliesAreWritten() {
    assertEquals("10.0.0.1:2380", new AdminAddress("10.0.0.1", 2380).toString());
    assertEquals("[fd00::1]:2380", new AdminAddress("fd00::1", 2380).toString());
  }
}
