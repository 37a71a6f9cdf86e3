package dev.kelvin.peer;

import dev.kelvin.proto.peer.Hello;
import dev.kelvin.raft.Message.InstallSnapshot;
import dev.kelvin.store.model.ClusterState;
import dev.kelvin.store.model.StateMachine.Snapshot;
import dev.kelvin.store.rocks.StoreException;
import dev.kelvin.store.snapshot.FileCheck;
import io.grpc.ManagedChannel;
import io.grpc.Status;
import io.netty.channel.ChannelOption;
import io.netty.channel.EventLoop;
import io.netty.channel.EventLoopGroup;
import io.netty.channel.nio.NioEventLoopGroup;
import io.netty.util.concurrent.DefaultThreadFactory;
import java.io.IOException;
import java.net.InetSocketAddress;
import java.nio.file.Path;
import java.util.HashMap;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.TimeUnit;
import java.util.function.BiConsumer;
import java.util.function.Supplier;
import org.jboss.logging.Logger;

/**
 * Sends messages and snapshots to other members over gRPC. There is a message stream to each
 * member, and each snapshot has a call of its own.
 *
 * <p>Each of two members opens a stream to the other, and both send on the newer of the two. So it
 * is enough that one of them can reach the other. This matters when a pod was moved and its name
 * does not resolve yet. Also, TCP acknowledgements then travel in the same packets as messages.
 */
public final class GrpcTransport implements Transport, AutoCloseable {
  private static final Logger LOG = Logger.getLogger("kelvin.peer");

  /**
   * Keepalive time and keepalive timeout of gRPC. So it takes up to twice this time to notice that
   * a peer's machine has vanished.
   */
  public static final int KEEPALIVE_SECONDS = 10;

  private static final int CONNECT_MILLIS = 2_000;

  /** How long {@link #close} waits for the threads that send snapshots. */
  private static final int CLOSE_SECONDS = 10;

  /** Limit for one gRPC message. The largest allowed request (15 MiB) fits into it. */
  public static final int MAX_INBOUND_BYTES = 16 << 20;

  private record Target(PeerAddress address, PeerLink link) {}

  private final PeerIdentity self;
  private final Supplier<String> ownUrl;
  private final EventLoopGroup loops;
  private final BiConsumer<Long, Status> noStream;
  private final long snapshotRate;
  private final FileCheck snapshotCheck;
  private final MessageDelivery delivery;
  private final PeerMeters meters;
  private final PeerChannels channels;

  private final ExecutorService snapshots =
      Executors.newFixedThreadPool(
          SNAPSHOTS_AT_ONCE,
          Thread.ofPlatform().name("kelvin-snapshot-send-", 1).daemon().factory());

  /**
   * Snapshots have their own connections and event loop, so that Raft messages do not wait for
   * them.
   */
  private final EventLoopGroup snapshotLoops =
      new NioEventLoopGroup(1, new DefaultThreadFactory("kelvin-snapshot", true));

  /**
   * The links by member. The map is replaced as a whole, so that {@link #send} reads it without a
   * lock.
   */
  private volatile Map<Long, Target> targets = Map.of();

  /** The addresses in this node's list of members. */
  private Map<Long, PeerAddress> listed = Map.of();

  /** The addresses of members that were found elsewhere than {@link #listed} says. */
  private final Map<Long, PeerAddress> moved = new HashMap<>();

  /** The addresses that members announced when they connected to this node. */
  private final Map<Long, PeerAddress> met = new HashMap<>();

  /**
   * The addresses from which members last connected to this node, with the ports of their URLs.
   * After a pod was moved, its name may resolve to another address, or to none, for a while. An
   * address in this map may be a translated one (NAT).
   */
  private final Map<Long, PeerAddress> origins = new ConcurrentHashMap<>();

  private boolean closed;

  /**
   * @param ownUrl the URL at which other members reach this one
   * @param snapshotRate bytes per second for each snapshot that is sent
   * @param delivery receives the frames that come back on the streams that this node opens
   * @param noStream called with the member and the reason each time such a stream breaks or cannot
   *     be opened
   */
  public GrpcTransport(
      PeerIdentity self,
      Supplier<String> ownUrl,
      EventLoopGroup loops,
      long snapshotRate,
      FileCheck snapshotCheck,
      MessageDelivery delivery,
      BiConsumer<Long, Status> noStream,
      PeerMeters meters,
      PeerChannels channels) {
    this.self = self;
    this.channels = channels;
    this.meters = meters;
    this.ownUrl = ownUrl;
    this.snapshotRate = snapshotRate;
    this.snapshotCheck = snapshotCheck;
    this.delivery = delivery;
    this.loops = loops;
    this.noStream = noStream;
  }

  @Override
  public void send(PeerMessage message) {
    var target = targets.get(message.to());
    if (target != null) {
      target.link.send(message);
    }
  }

  @Override
  public long roundTripMicros() {
    return targets.values().stream()
        .mapToLong(target -> target.link.roundTripMicros())
        .max()
        .orElse(0);
  }

  @Override
  public void sendSnapshot(InstallSnapshot message, Snapshot snapshot, SnapshotSent done) {
    var target = targets.get(message.to());
    if (target == null) {
      done.done(false);
      return;
    }
    snapshots.execute(
        () -> {
          boolean success = false;
          try {
            new SnapshotSender(
                    () -> channel(target.address, snapshotLoops.next()),
                    () -> delivery.proofs().sign(hello(message.to())),
                    message,
                    Path.of(snapshot.path()),
                    snapshotCheck,
                    SnapshotSender.Limits.of(snapshotRate),
                    meters.of(message.to()))
                .send();
            success = true;
          } catch (IOException | StoreException e) {
            LOG.warnf(
                "snapshot to %016x at %s failed: %s", message.to(), target.address, e.getMessage());
          } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
          } finally {
            done.done(success);
          }
        });
  }

  @Override
  public synchronized void members(ClusterState cluster) {
    met.keySet().removeAll(cluster.removed());
    origins.keySet().removeAll(cluster.removed());
    moved.keySet().removeAll(cluster.removed());
    var addresses = new HashMap<Long, PeerAddress>();
    for (var member : cluster.members()) {
      PeerAddress.first(member.peerUrls())
          .ifPresent(address -> addresses.put(member.id(), address));
    }
    addresses(addresses);
  }

  /**
   * Does the same as {@link #members}, with nothing but addresses. A node that joins knows no more
   * at first.
   */
  public synchronized void addresses(Map<Long, PeerAddress> addresses) {
    moved.keySet().removeIf(member -> !Objects.equals(listed.get(member), addresses.get(member)));
    listed = Map.copyOf(addresses);
    connect();
  }

  /** Uses the address at which a member was found, until its listed address changes. */
  public synchronized void found(long member, PeerAddress address) {
    if (address.equals(listed.get(member))) {
      moved.remove(member);
    } else if (!address.equals(moved.put(member, address))) {
      LOG.infof("member %016x has moved to %s", member, address);
    }
    connect();
  }

  /**
   * Registers a member that opened a stream to this one, and its address. A node that lags may not
   * have its leader in its list of members yet. It can answer the leader only at this address. So
   * the address is kept until {@link #members} reports that the member was removed.
   *
   * @param peerUrl the member's URL; empty if the member does not announce one
   * @param origin the address from which the member connected; null if unknown
   */
  synchronized void met(
      long member, String peerUrl, InetSocketAddress origin, AcceptedStream stream) {
    PeerAddress address;
    try {
      address = PeerAddress.parse(peerUrl);
    } catch (IllegalArgumentException e) {
      // The member has no address, and cannot be answered.
      return;
    }
    met.put(member, address);
    if (origin != null) {
      var host = origin.getAddress().getHostAddress();
      origins.put(member, new PeerAddress(host, address.port(), address.tls()));
    }
    if (moved.replace(member, address) != null || !listed.containsKey(member)) {
      connect();
    }
    var target = targets.get(member);
    if (target != null) {
      target.link.accepted(stream);
    }
  }

  /**
   * Returns another address than its URL at which a member may be reached; empty if none is known.
   */
  public Optional<PeerAddress> origin(long member) {
    return Optional.ofNullable(origins.get(member));
  }

  private void connect() {
    if (closed) {
      return;
    }
    var addresses = new HashMap<>(met);
    addresses.putAll(listed);
    addresses.putAll(moved);
    var now = new HashMap<Long, Target>();
    var gone = new HashMap<Long, Target>();
    for (var old : targets.entrySet()) {
      if (old.getValue().address.equals(addresses.get(old.getKey()))) {
        now.put(old.getKey(), old.getValue());
      } else {
        gone.put(old.getKey(), old.getValue());
      }
    }
    addresses.forEach(
        (member, address) -> {
          if (member != self.member() && !now.containsKey(member)) {
            now.put(member, connect(member, address));
          }
        });
    targets = Map.copyOf(now);
    gone.forEach((member, target) -> target.link.close(now.containsKey(member)));
  }

  private Target connect(long member, PeerAddress address) {
    EventLoop loop = loops.next();
    ManagedChannel channel = channel(address, loop);
    var link =
        new PeerLink(
            hello(member),
            channel,
            loop,
            delivery,
            status -> noStream.accept(member, status),
            meters);
    link.start();
    return new Target(address, link);
  }

  private ManagedChannel channel(PeerAddress address, EventLoop loop) {
    return channels
        .to(address)
        .eventLoopGroup(loop)
        .channelFactory(DirectStreams::ofClient)
        // A pod that was moved has a new address. The timeout limits how long the old one is tried.
        .withOption(ChannelOption.CONNECT_TIMEOUT_MILLIS, CONNECT_MILLIS)
        .directExecutor()
        .flowControlWindow(8 << 20)
        .maxInboundMessageSize(MAX_INBOUND_BYTES)
        .keepAliveTime(KEEPALIVE_SECONDS, TimeUnit.SECONDS)
        .keepAliveTimeout(KEEPALIVE_SECONDS, TimeUnit.SECONDS)
        .build();
  }

  private Hello hello(long to) {
    return Hello.newBuilder()
        .setClusterId(self.clusterId())
        .setFrom(self.member())
        .setTo(to)
        .setIncarnation(self.incarnation())
        .setPeerUrl(ownUrl.get())
        .setMinFormat(MessageCodec.MIN_VERSION)
        .setMaxFormat(MessageCodec.MAX_VERSION)
        .build();
  }

  /**
   * Ends all streams. Waits until the files of snapshots are not used any more, so that the caller
   * can close and change the store.
   */
  @Override
  public void close() {
    synchronized (this) {
      closed = true;
      targets.values().forEach(target -> target.link.close(false));
      targets = Map.of();
    }
    snapshots.shutdownNow();
    try {
      if (!snapshots.awaitTermination(CLOSE_SECONDS, TimeUnit.SECONDS)) {
        LOG.warnf("a snapshot's files are still in use after %d s", CLOSE_SECONDS);
      }
    } catch (InterruptedException e) {
      Thread.currentThread().interrupt();
    }
    snapshotLoops.shutdownGracefully(0, 1, TimeUnit.SECONDS);
  }
}
