package dev.kelvin.api.etcd;

import dev.kelvin.api.ElectionRequests;
import dev.kelvin.api.LeaseRequests;
import dev.kelvin.api.Limits;
import dev.kelvin.api.LockRequests;
import dev.kelvin.api.LockWaiters;
import dev.kelvin.api.MemoryBudget;
import dev.kelvin.api.RequestHandler;
import dev.kelvin.proto.etcdserverpb.AuthGrpc;
import dev.kelvin.proto.etcdserverpb.ClusterGrpc;
import dev.kelvin.proto.etcdserverpb.KVGrpc;
import dev.kelvin.proto.etcdserverpb.LeaseGrpc;
import dev.kelvin.proto.etcdserverpb.MaintenanceGrpc;
import dev.kelvin.proto.etcdserverpb.WatchGrpc;
import dev.kelvin.proto.v1.KeyValueGrpc;
import dev.kelvin.proto.v3electionpb.ElectionGrpc;
import dev.kelvin.proto.v3lockpb.LockGrpc;
import dev.kelvin.runtime.Node;
import dev.kelvin.transport.BoundedServerChannel;
import dev.kelvin.transport.FileDescriptors;
import dev.kelvin.transport.PortTls;
import io.grpc.Channel;
import io.grpc.Server;
import io.grpc.ServerServiceDefinition;
import io.grpc.netty.NettyServerBuilder;
import io.netty.channel.nio.NioEventLoopGroup;
import io.netty.util.concurrent.DefaultThreadFactory;
import java.net.InetSocketAddress;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.TimeUnit;
import org.jboss.logging.Logger;

/**
 * The gRPC server of the client port: its services, threads and limits. Requests are handled on the
 * event loop of their connection, without a thread switch. Handlers must not block.
 */
public final class EtcdServer implements AutoCloseable {
  private static final Logger LOG = Logger.getLogger("kelvin.api");

  /** As in etcd: how much larger than its request a gRPC message can be, in bytes. */
  private static final int MESSAGE_OVERHEAD = 512 * 1024;

  /**
   * etcd has no limit. A client that starts more calls queues them itself, so they take no memory
   * here.
   */
  private static final int MAX_STREAMS_PER_CONNECTION = 8192;

  private static final int MAX_CONNECTIONS = 8192;

  /**
   * Metadata of one call, such as tokens and headers from proxies. etcd allows 16 MiB, which this
   * node would have to hold for every call. The server announces the limit. Clients then fail a
   * call beyond it themselves, and their other calls go on.
   */
  private static final int MAX_METADATA_BYTES = 256 * 1024;

  /** {@link UploadMemory} can take the heap's size divided by this number. */
  private static final int SHARE_FOR_UPLOADS = 4;

  /** For all {@link RequestWindow}s. Less than the renewals that can wait in a node would take. */
  private static final long WINDOW_BYTES = Math.min(8 << 20, Runtime.getRuntime().maxMemory() / 32);

  private static final Duration UPLOAD_PATIENCE = Duration.ofSeconds(20);

  static final long DRAIN_MILLIS = 2_000;

  private final NioEventLoopGroup acceptor =
      new NioEventLoopGroup(1, new DefaultThreadFactory("client-accept", true));
  private final NioEventLoopGroup loops;
  private final InnerServer inner;
  private final Node node;
  private final Limits limits;
  private final RequestHandler requests;
  private final HealthService health;
  private final StreamSettings streams;
  private final ServerAddresses addresses;
  private final PortTls tls;
  private final CallMeters calls = new CallMeters();
  private final ClientErrorLog mistakes = new ClientErrorLog(System::nanoTime, LOG::info);
  private final List<SnapshotService> snapshots = new CopyOnWriteArrayList<>();
  private volatile Server server;
  private volatile LockWaiters claims;
  private volatile OpenStreams openStreams;

  public EtcdServer(
      Node node,
      Limits limits,
      StreamSettings streams,
      RequestHandler requests,
      HealthService health,
      ServerAddresses addresses,
      PortTls tls,
      int eventLoops) {
    this.node = node;
    this.limits = limits;
    this.streams = streams;
    this.requests = requests;
    this.health = health;
    this.addresses = addresses;
    this.tls = tls;
    loops = new NioEventLoopGroup(eventLoops, new DefaultThreadFactory("client", true));
    inner = new InnerServer(loops);
    // Netty starts a thread at its first use. If that failed, the node would seem to be ready.
    for (var group : List.of(acceptor, loops)) {
      group.forEach(loop -> loop.execute(() -> {}));
    }
  }

  /** Sets the threads and limits of a server. */
  private NettyServerBuilder limited(NettyServerBuilder builder) {
    return builder
        .bossEventLoopGroup(acceptor)
        .workerEventLoopGroup(loops)
        .directExecutor()
        .maxInboundMessageSize(maxMessageBytes())
        .maxInboundMetadataSize(MAX_METADATA_BYTES)
        .maxConcurrentCallsPerConnection(MAX_STREAMS_PER_CONNECTION);
  }

  /** Returns the builder of a server with all services. */
  public NettyServerBuilder server(InetSocketAddress address) {
    var eventLoops = new EventLoops(loops);
    var builder =
        limited(NettyServerBuilder.forAddress(address))
            .channelFactory(() -> new BoundedServerChannel(MAX_CONNECTIONS, FileDescriptors::take))
            // etcd's values: clients may ping every 5 s, and only during a call. The server pings
            // after 2 h.
            .permitKeepAliveTime(5, TimeUnit.SECONDS)
            .permitKeepAliveWithoutCalls(false)
            .keepAliveTime(2, TimeUnit.HOURS)
            .keepAliveTimeout(20, TimeUnit.SECONDS);
    addresses.further().forEach(builder::addListenAddress);
    var definitions = new ArrayList<ServerServiceDefinition>();
    var answers = new ResponseEncoder(node);
    var open = new OpenStreams(node, streams.electionTimeout(), acceptor);
    openStreams = open;
    var kv = new KvService(requests, answers, eventLoops, open);
    definitions.add(
        RawService.bind(
            KVGrpc.getServiceDescriptor(), kv.methods(), kv.streams(), answers, eventLoops));
    var cluster = new ClusterService(node, requests, answers).methods();
    definitions.add(
        RawService.bind(ClusterGrpc.getServiceDescriptor(), cluster, answers, eventLoops));
    var maintenance = new MaintenanceService(node, requests, answers).methods();
    var snapshot = new SnapshotService(node, requests, eventLoops, open, acceptor);
    snapshots.add(snapshot);
    definitions.add(
        RawService.bind(
            MaintenanceGrpc.getServiceDescriptor(),
            maintenance,
            snapshot.streams(),
            answers,
            eventLoops));
    var unread = new MemoryBudget(WINDOW_BYTES);
    var watch =
        new WatchService(
            node,
            requests,
            answers,
            eventLoops,
            streams,
            maxMessageBytes(),
            unread,
            open,
            acceptor);
    definitions.add(
        RawService.bind(
            WatchGrpc.getServiceDescriptor(), Map.of(), watch.streams(), answers, eventLoops));
    var leaseRequests = new LeaseRequests(node, requests, streams.electionTimeout());
    var lease = new LeaseService(node, requests, leaseRequests, answers, eventLoops, unread, open);
    definitions.add(
        RawService.bind(
            LeaseGrpc.getServiceDescriptor(),
            lease.methods(),
            lease.streams(),
            answers,
            eventLoops));
    var waiting = new LockWaiters(node, requests, leaseRequests, answers::header);
    claims = waiting;
    var locks = new LockService(new LockRequests(waiting, requests));
    definitions.add(
        RawService.bind(LockGrpc.getServiceDescriptor(), locks.methods(), answers, eventLoops));
    var elections = new ElectionService(new ElectionRequests(waiting, requests), eventLoops, open);
    definitions.add(
        RawService.bind(
            ElectionGrpc.getServiceDescriptor(),
            elections.methods(),
            elections.streams(),
            answers,
            eventLoops));
    var keyValue = new KeyValueService(requests).methods();
    definitions.add(
        RawService.bind(KeyValueGrpc.getServiceDescriptor(), keyValue, answers, eventLoops));
    var auth = new AuthService(node, requests, answers).methods();
    definitions.add(RawService.bind(AuthGrpc.getServiceDescriptor(), auth, answers, eventLoops));
    definitions.add(health.bindService());
    definitions.forEach(calls::add);
    var frequent = new HashMap<String, Call.Method>();
    kv.methods().forEach((name, method) -> frequent.put(KVGrpc.SERVICE_NAME + "/" + name, method));
    keyValue.forEach(
        (name, method) -> frequent.put(KeyValueGrpc.SERVICE_NAME + "/" + name, method));
    lease
        .methods()
        .forEach((name, method) -> frequent.put(LeaseGrpc.SERVICE_NAME + "/" + name, method));
    frequent.put(AuthGrpc.SERVICE_NAME + "/Authenticate", auth.get("Authenticate"));
    var uploads = uploads(definitions);
    for (var each : List.of(builder, limited(inner.builder()))) {
      definitions.forEach(each::addService);
      each.addStreamTracerFactory(calls);
      each.addStreamTracerFactory(uploads);
    }
    var direct = DirectCalls.negotiator(frequent, uploads, answers, calls, mistakes);
    inner.builder().protocolNegotiator(direct);
    builder.protocolNegotiator(
        tls.before(ProtocolDetector.negotiator(direct, new HttpRelay(addresses.http(), tls))));
    builder.addServices(Reflection.of(definitions));
    return builder;
  }

  private UploadMemory uploads(List<ServerServiceDefinition> services) {
    long memory = Runtime.getRuntime().maxMemory() / SHARE_FOR_UPLOADS;
    return new UploadMemory(Math.max(memory, 2L * maxMessageBytes()), UPLOAD_PATIENCE, services);
  }

  private int maxMessageBytes() {
    return limits.maxRequestBytes() + MESSAGE_OVERHEAD;
  }

  /**
   * Connects another server of this node with the services, as {@link InnerServer} describes it.
   * Must be called at most once, after {@link #server}.
   */
  public Channel connect() {
    return inner.connect();
  }

  /** The metrics of all services except reflection. */
  public CallMeters calls() {
    return calls;
  }

  /** Sets the server that {@link #drain} stops. */
  Server opened(Server built) {
    server = built;
    return built;
  }

  /** Whether clients can connect. */
  public boolean open() {
    var current = server;
    try {
      return current != null && !current.isShutdown() && current.getPort() > 0;
    } catch (IllegalStateException notStarted) {
      return false;
    }
  }

  /**
   * Refuses new calls, ends those that could go on forever (watches, waiting for a lock), and waits
   * up to {@value #DRAIN_MILLIS} ms for the others. Then it closes the connections, as a crash
   * would. If the server reset the remaining streams instead, clients would take that for their own
   * cancellation.
   */
  public void drain() {
    var current = server;
    if (current == null) {
      return;
    }
    current.shutdown();
    inner.stop();
    claims.stop();
    openStreams.stop();
    health.stop();
    try {
      current.awaitTermination(DRAIN_MILLIS, TimeUnit.MILLISECONDS);
    } catch (InterruptedException e) {
      Thread.currentThread().interrupt();
    }
    loops.shutdownGracefully(0, 2, TimeUnit.SECONDS).awaitUninterruptibly();
  }

  /** Stops all threads. Must be called after {@link #drain}. */
  @Override
  public void close() {
    snapshots.forEach(SnapshotService::close);
    loops.shutdownGracefully(0, 2, TimeUnit.SECONDS);
    acceptor.shutdownGracefully(0, 2, TimeUnit.SECONDS);
  }
}
