package dev.kelvin.peer;

import static org.junit.jupiter.api.Assertions.assertArrayEquals;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertInstanceOf;
import static org.junit.jupiter.api.Assertions.assertNotNull;
import static org.junit.jupiter.api.Assertions.assertTrue;

import com.google.protobuf.ByteString;
import dev.kelvin.checker.process.DelayProxy;
import dev.kelvin.checker.process.FreePorts;
import dev.kelvin.peer.PeerMessage.Consensus;
import dev.kelvin.peer.PeerMessage.Forward;
import dev.kelvin.raft.Membership;
import dev.kelvin.raft.Message.Heartbeat;
import dev.kelvin.raft.Message.InstallSnapshot;
import dev.kelvin.raft.SnapshotMeta;
import dev.kelvin.store.model.ClusterState;
import dev.kelvin.store.model.Member;
import dev.kelvin.store.model.StateMachine.Snapshot;
import dev.kelvin.transport.GrpcInternals;
import dev.kelvin.transport.PortTls;
import io.grpc.Server;
import io.grpc.Status;
import io.grpc.netty.NettyServerBuilder;
import io.netty.channel.EventLoopGroup;
import io.netty.channel.nio.NioEventLoopGroup;
import io.netty.channel.socket.nio.NioServerSocketChannel;
import java.io.IOException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.net.ServerSocket;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Random;
import java.util.Set;
import java.util.concurrent.BlockingQueue;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.Executors;
import java.util.concurrent.LinkedBlockingQueue;
import java.util.concurrent.ScheduledExecutorService;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicInteger;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** Messages between two members over real connections. */
class GrpcTransportTest {
  private static final long CLUSTER = 7;
  private static final int AFTERWARDS = 1_000;
  private static final int WINDOW_BYTES = 64 << 10;

  /** Where nobody listens: what a pod's name leads to while it is known nowhere yet. */
  private static final PeerAddress NOWHERE = new PeerAddress("nowhere.invalid", 1);

  private final List<Node> nodes = new ArrayList<>();

  @AfterEach
  void stop() throws InterruptedException {
    for (var node : nodes) {
      node.stop();
    }
  }

  private static final class Node implements Transport.Receiver, PeerGate {
    final long member;
    final BlockingQueue<PeerMessage> received = new LinkedBlockingQueue<>();
    final EventLoopGroup loops = new NioEventLoopGroup(1);
    final ScheduledExecutorService disk = Executors.newSingleThreadScheduledExecutor();
    final GrpcTransport transport;
    final Server server;
    final AtomicInteger losses = new AtomicInteger();
    final List<Status> failures = new CopyOnWriteArrayList<>();
    final AtomicInteger refusals = new AtomicInteger();
    volatile Status refusal;

    /** The number of messages that grpc-java has passed on. */
    final AtomicInteger throughGrpc = new AtomicInteger();

    Node(long member, GrpcInternals.Negotiator negotiator) throws IOException {
      this.member = member;
      var meters = new PeerMeters();
      var delivery =
          new MessageDelivery(
              this, new MemberProofs(() -> ByteString.EMPTY, () -> false), () -> this);
      transport =
          new GrpcTransport(
              new PeerIdentity(CLUSTER, member, incarnation()),
              () -> "http://" + NOWHERE,
              loops,
              1 << 20,
              _ -> {},
              delivery,
              (_, why) -> failures.add(why),
              meters,
              new PeerChannels(PortTls.NONE));
      server =
          negotiator
              .installIn(
                  NettyServerBuilder.forAddress(
                      new InetSocketAddress(InetAddress.getLoopbackAddress(), 0)))
              .bossEventLoopGroup(loops)
              .workerEventLoopGroup(loops)
              .channelType(NioServerSocketChannel.class)
              .flowControlWindow(WINDOW_BYTES)
              .directExecutor()
              .intercept(new CallOrigin())
              .addService(
                  new PeerService(delivery, () -> transport, () -> "", _ -> {}, disk, meters) {})
              .build()
              .start();
    }

    void reaches(Node other, boolean really) {
      transport.addresses(
          Map.of(
              other.member,
              really
                  ? new PeerAddress(
                      InetAddress.getLoopbackAddress().getHostAddress(), other.server.getPort())
                  : NOWHERE));
    }

    @Override
    public Optional<Status> refuse(PeerIdentity remote, long to) {
      assertEquals(CLUSTER, remote.clusterId());
      assertEquals(-remote.member(), remote.incarnation());
      assertEquals(member, to);
      var now = Optional.ofNullable(refusal);
      now.ifPresent(_ -> refusals.incrementAndGet());
      return now;
    }

    @Override
    public long incarnation() {
      return -member;
    }

    @Override
    public boolean isShortOfSpace() {
      return false;
    }

    @Override
    public long term() {
      return 1;
    }

    @Override
    public void receive(PeerMessage message) {
      if (StackWalker.getInstance()
          .walk(calls -> calls.anyMatch(call -> call.getClassName().endsWith("MessageDeframer")))) {
        throughGrpc.incrementAndGet();
      }
      received.add(message);
    }

    @Override
    public void snapshotOffered(InstallSnapshot message, boolean fits) {
      // Nothing here has clients to send away.
    }

    @Override
    public void receiveSnapshot(InstallSnapshot message, String path) {
      throw new AssertionError("no snapshots here");
    }

    @Override
    public void unreachable(long lost) {
      losses.incrementAndGet();
    }

    void stop() throws InterruptedException {
      transport.close();
      server.shutdownNow().awaitTermination();
      disk.shutdownNow();
      loops.shutdownGracefully(0, 1, TimeUnit.SECONDS);
    }
  }

  private Node node(long member) throws IOException {
    return node(member, DirectStreams.ofServer());
  }

  private Node node(long member, GrpcInternals.Negotiator negotiator) throws IOException {
    var node = new Node(member, negotiator);
    nodes.add(node);
    return node;
  }

  /** Until a stream is there, messages may be lost: consensus says them again as well. */
  private static void talks(Node from, Node to) throws InterruptedException {
    PeerMessage arrived = null;
    for (int i = 1; arrived == null && i <= 200; i++) {
      from.transport.send(new Consensus(new Heartbeat(from.member, to.member, 1, 0, i)));
      arrived = to.received.poll(50, TimeUnit.MILLISECONDS);
    }
    assertNotNull(arrived, "nothing came from " + from.member + " to " + to.member);
    assertEquals(from.member, arrived.from());
  }

  @Test
  void twoMembersCommunicateIfEitherCanConnect() throws Exception {
    for (boolean smallerReaches : new boolean[] {true, false}) {
      var smaller = node(1);
      var larger = node(2);
      smaller.reaches(larger, smallerReaches);
      larger.reaches(smaller, !smallerReaches);

      talks(smaller, larger);
      talks(larger, smaller);

      // What cannot be opened is tried on, and consensus is not disturbed by it.
      var unable = smallerReaches ? larger : smaller;
      int losses = unable.losses.get();
      int failures = unable.failures.size();
      while (unable.failures.size() < failures + 2) {
        talks(unable, smallerReaches ? smaller : larger);
      }
      assertEquals(losses, unable.losses.get());
      assertEquals(
          Optional.of(new PeerAddress("127.0.0.1", 1)),
          unable.transport.origin(smallerReaches ? 1 : 2));
    }
  }

  @Test
  void theOtherMemberReconnectsIfTheFirstNoLongerCan() throws Exception {
    var first = node(1);
    var second = node(2);
    first.reaches(second, true);
    second.reaches(first, true);
    talks(first, second);
    talks(second, first);

    first.reaches(second, false);

    talks(first, second);
    talks(second, first);
  }

  /** A proxy may accept a connection and then do nothing with it. */
  @Test
  void aConnectionThatIsNeverAnsweredIsClosedAndOpenedAgain() throws Exception {
    var node = node(1);
    try (var mute = new ServerSocket(0, 0, InetAddress.getLoopbackAddress())) {
      mute.setSoTimeout(30_000);
      node.transport.addresses(Map.of(2L, new PeerAddress("127.0.0.1", mute.getLocalPort())));
      try (var first = mute.accept()) {
        first.setSoTimeout(30_000);
        first.getInputStream().readAllBytes();
      }
      mute.accept().close();
    }
    assertEquals(
        "it accepts a connection, but does not answer within 5 s",
        node.failures.getFirst().getDescription());
  }

  @Test
  void bothMembersLearnTheirDistanceAndFormat() throws Exception {
    var client = node(1);
    var server = node(2);
    int port = FreePorts.take();
    var address = new InetSocketAddress("127.0.0.1", server.server.getPort());
    try (var _ = new DelayProxy(address, port, Duration.ofMillis(10))) {
      server.reaches(client, false);
      client.transport.addresses(Map.of(2L, new PeerAddress("127.0.0.1", port)));
      for (var node : List.of(client, server)) {
        for (int i = 0; i < 500 && node.transport.roundTripMicros() == 0; i++) {
          talks(client, server);
          talks(server, client);
        }
        long micros = node.transport.roundTripMicros();
        assertTrue(micros >= 10_000, micros + " µs");
      }
    }
  }

  /** Opens one stream, from the first member to the second. */
  private static void connect(Node client, Node server) throws InterruptedException {
    client.reaches(server, true);
    server.reaches(client, false);
    talks(client, server);
    talks(server, client);
  }

  private static Forward forward(Node from, Node to, long number, byte[] command) {
    return new Forward(from.member, to.member, 1, false, new long[] {number}, List.of(command));
  }

  /** Checks that a message is the next one to arrive, apart from those of {@link #talks}. */
  private static void arrives(Forward sent, Node to) throws InterruptedException {
    PeerMessage arrived;
    do {
      arrived = to.received.poll(30, TimeUnit.SECONDS);
    } while (arrived instanceof Consensus);
    var got = assertInstanceOf(Forward.class, arrived);
    assertArrayEquals(sent.requests(), got.requests());
    assertArrayEquals(sent.commands().getFirst(), got.commands().getFirst());
  }

  /** Together, they take more than the windows of flow control. */
  @Test
  void shortMessagesPassWithoutGrpcJava() throws Exception {
    var nodes = List.of(node(1), node(2));
    connect(nodes.getFirst(), nodes.getLast());
    for (var way : List.of(nodes, nodes.reversed())) {
      var to = way.getLast();
      for (int i = 0; i < 1_000; i++) {
        var message = forward(way.getFirst(), to, i, new byte[10_000]);
        way.getFirst().transport.send(message);
        arrives(message, to);
      }
      assertTrue(to.throughGrpc.get() < 10, to.throughGrpc + " messages");
    }
  }

  /** A server without direct streams is one of an earlier release. */
  @ParameterizedTest
  @ValueSource(booleans = {true, false})
  void messagesOfAllSizesKeepTheirOrder(boolean direct) throws Exception {
    var negotiator = direct ? DirectStreams.ofServer() : GrpcInternals.plaintext(_ -> {});
    var nodes = List.of(node(1), node(2, negotiator));
    connect(nodes.getFirst(), nodes.getLast());
    var random = new Random(1);
    for (var way : List.of(nodes, nodes.reversed())) {
      var sent = new ArrayDeque<Forward>();
      for (int i = 0; i < 3_000; i++) {
        // Some are about as long as a DATA frame.
        int size = i % 7 == 0 ? 16_300 + random.nextInt(100) : random.nextInt(1 << i % 19);
        var command = new byte[size];
        random.nextBytes(command);
        sent.add(forward(way.getFirst(), way.getLast(), i, command));
        way.getFirst().transport.send(sent.getLast());
        for (int left = random.nextInt(20); sent.size() > left; ) {
          arrives(sent.remove(), way.getLast());
        }
      }
      for (var message : sent) {
        arrives(message, way.getLast());
      }
    }
  }

  @Test
  void anInvalidUrlInTheListOfMembersConcernsNoOtherMember() throws Exception {
    var first = node(1);
    var second = node(2);
    var url = "http://127.0.0.1:" + second.server.getPort();
    var members =
        List.of(
            new Member(3, "n3", List.of("http://n3"), List.of(), false, 0, 1),
            new Member(2, "n2", List.of(url), List.of(), false, 0, 1));
    first.transport.members(new ClusterState(CLUSTER, members, Set.of(), List.of()));
    talks(first, second);
  }

  @Test
  void afterTheCloseNoSnapshotIsBeingSent(@TempDir Path files) throws Exception {
    var node = node(1);
    node.transport.addresses(Map.of(2L, NOWHERE));
    var meta = new SnapshotMeta(1, 1, Membership.of(List.of(1L, 2L), List.of()));
    var outcomes = new CopyOnWriteArrayList<Boolean>();
    node.transport.sendSnapshot(
        new InstallSnapshot(1, 2, 1, meta), new Snapshot(meta, files.toString()), outcomes::add);
    node.transport.close();
    assertEquals(List.of(false), outcomes);
  }

  @Test
  void aMemberThatIsNotLetInAnyMoreIsNotHeardOnEitherStream() throws Exception {
    var first = node(1);
    var second = node(2);
    first.reaches(second, true);
    second.reaches(first, false);
    talks(second, first);

    first.refusal = Status.PERMISSION_DENIED;
    // What was on its way before may still come.
    for (int i = 0; first.refusals.get() < 3; i++) {
      assertTrue(i < 1_000, "nothing of it was refused");
      second.transport.send(new Consensus(new Heartbeat(2, 1, 1, 0, AFTERWARDS + i)));
      var heard = first.received.poll(20, TimeUnit.MILLISECONDS);
      assertTrue(
          heard == null
              || (heard instanceof Consensus(Heartbeat heartbeat, _)
                  && heartbeat.round() < AFTERWARDS));
    }
  }
}
