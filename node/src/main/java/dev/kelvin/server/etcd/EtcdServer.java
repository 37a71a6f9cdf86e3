package dev.kelvin.server.etcd;

import dev.kelvin.memory.Pool;
import dev.kelvin.proto.etcdserverpb.AuthGrpc;
import dev.kelvin.proto.etcdserverpb.KVGrpc;
import dev.kelvin.proto.etcdserverpb.LeaseGrpc;
import dev.kelvin.proto.etcdserverpb.WatchGrpc;
import dev.kelvin.proto.v1.KeyValueGrpc;
import dev.kelvin.server.check.Limits;
import dev.kelvin.server.etcd.service.AuthService;
import dev.kelvin.server.etcd.service.HealthService;
import dev.kelvin.server.etcd.service.KeyValueService;
import dev.kelvin.server.etcd.service.KvService;
import dev.kelvin.server.etcd.service.LeaseService;
import dev.kelvin.server.etcd.service.ServiceContext;
import dev.kelvin.server.etcd.service.WatchService;
import dev.kelvin.server.etcd.wire.Call;
import dev.kelvin.server.etcd.wire.CallMeters;
import dev.kelvin.server.etcd.wire.ClientErrorLog;
import dev.kelvin.server.etcd.wire.DirectCalls;
import dev.kelvin.server.etcd.wire.DirectLocalCall;
import dev.kelvin.server.etcd.wire.UploadMemory;
import dev.kelvin.transport.ClientAcceptor;
import dev.kelvin.transport.ClientConnections;
import dev.kelvin.transport.LocalCall;
import dev.kelvin.transport.PortTls;
import io.grpc.Server;
import io.grpc.ServerServiceDefinition;
import io.grpc.netty.NettyServerBuilder;
import io.netty.channel.local.LocalAddress;
import io.netty.channel.socket.nio.NioServerSocketChannel;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.TimeUnit;
import java.util.stream.Stream;
import org.jboss.logging.Logger;

/**
 * The gRPC server of the client port: its services, threads and limits. Requests are handled on the
 * event loop of their connection, without a thread switch. Handlers must not block.
 *
 * <p>The server creates the services for keys, watches and leases, which carry the load. All others
 * are {@code @GrpcService} beans. TLS, limits and metrics belong to the server, so they apply to
 * both.
 */
public final class EtcdServer implements AutoCloseable {
  private static final Logger LOG = Logger.getLogger("kelvin.api");

  /** As in etcd: how much larger than its request a gRPC message can be, in bytes. */
  private static final int MESSAGE_OVERHEAD = 512 * 1024;

  /**
   * Metadata of one call, such as tokens and headers from proxies. etcd allows 16 MiB, which this
   * node would have to hold for every call. The server announces the limit. Clients then fail a
   * call beyond it themselves, and their other calls go on.
   */
  private static final int MAX_METADATA_BYTES = 256 * 1024;

  private static final Duration UPLOAD_PATIENCE = Duration.ofSeconds(20);

  static final long DRAIN_MILLIS = 2_000;

  private final ServiceContext context;
  private final InnerServer inner;
  private final Limits limits;
  private final HealthService health;
  private final AuthService auth;
  private final ServerAddresses addresses;
  private final PortTls tls;
  private final ConnectionSettings connections;
  private final CallMeters calls = new CallMeters();
  private final ClientErrorLog mistakes = new ClientErrorLog(System::nanoTime, LOG::info);

  /** Quarkus starts the first. A second one has the Unix sockets of a node that has ports, too. */
  private volatile List<Server> servers = List.of();

  private volatile LocalCall.Direct directCalls;

  public EtcdServer(
      ServiceContext context,
      Limits limits,
      HealthService health,
      AuthService auth,
      ServerAddresses addresses,
      PortTls tls,
      ConnectionSettings connections) {
    this.connections = connections;
    this.context = context;
    this.limits = limits;
    this.health = health;
    this.auth = auth;
    this.addresses = addresses;
    this.tls = tls;
    inner = new InnerServer();
  }

  /** Sets the threads and limits of a server. */
  private void limited(NettyServerBuilder builder) {
    builder
        .bossEventLoopGroup(context.acceptor)
        .workerEventLoopGroup(context.workers)
        .directExecutor()
        .maxInboundMessageSize(maxMessageBytes())
        .maxInboundMetadataSize(MAX_METADATA_BYTES);
  }

  /**
   * Builds the server, without starting it. Must be called once.
   *
   * @param builder has the first address
   * @param beans the services that this class does not create
   */
  public Server build(NettyServerBuilder builder, List<ServerServiceDefinition> beans) {
    builder.channelFactory(
        () -> ClientAcceptor.install(new NioServerSocketChannel(), ClientConnections.PROCESS));
    var outer = new ArrayList<NettyServerBuilder>();
    if (!addresses.socketsOnly()) {
      outer.add(builder);
    }
    UnixServer.builder(addresses.sockets()).ifPresent(outer::add);
    addresses.further().forEach(builder::addListenAddress);
    var node = context.node;
    var requests = context.requests;
    var answers = context.answers;
    var eventLoops = context.eventLoops;
    var open = context.openStreams;
    var unread = requests.memory().pool(Pool.EVENTS).reserve();
    var kv = new KvService(requests, answers, eventLoops, open);
    var watch =
        new WatchService(
            node,
            requests,
            answers,
            eventLoops,
            context.streams,
            maxMessageBytes(),
            unread,
            open,
            context.acceptor);
    var lease = new LeaseService(node, requests, context.leases, answers, eventLoops, unread, open);
    var keyValue = new KeyValueService(requests).methods();
    var definitions = new ArrayList<>(beans);
    definitions.add(context.bind(KVGrpc.getServiceDescriptor(), kv.methods(), kv.streams()));
    definitions.add(context.bind(WatchGrpc.getServiceDescriptor(), Map.of(), watch.streams()));
    definitions.add(
        context.bind(LeaseGrpc.getServiceDescriptor(), lease.methods(), lease.streams()));
    definitions.add(context.bind(KeyValueGrpc.getServiceDescriptor(), keyValue, Map.of()));
    definitions.forEach(calls::add);
    var frequent = new HashMap<String, Call.Method>();
    kv.methods().forEach((name, method) -> frequent.put(KVGrpc.SERVICE_NAME + "/" + name, method));
    keyValue.forEach(
        (name, method) -> frequent.put(KeyValueGrpc.SERVICE_NAME + "/" + name, method));
    lease
        .methods()
        .forEach((name, method) -> frequent.put(LeaseGrpc.SERVICE_NAME + "/" + name, method));
    frequent.put(AuthGrpc.SERVICE_NAME + "/Authenticate", auth.methods().get("Authenticate"));
    directCalls = DirectLocalCall.of(context.unaryMethods(), answers, calls);
    var uploads =
        new UploadMemory(
            requests.memory(),
            caller -> requests.shares().of(caller.get()).memory(),
            UPLOAD_PATIENCE,
            definitions);
    for (var each : Stream.concat(outer.stream(), Stream.of(inner.builder())).toList()) {
      limited(each);
      each.maxConcurrentCallsPerConnection(uploads.maxCalls());
      definitions.forEach(each::addService);
      each.addStreamTracerFactory(calls);
      each.addStreamTracerFactory(uploads);
    }
    var direct =
        DirectCalls.negotiator(
            frequent, uploads, requests.shares()::ownerOf, answers, calls, mistakes);
    direct.installIn(inner.builder());
    var negotiator =
        tls.before(ProtocolDetector.negotiator(direct, new HttpRelay(addresses.http(), tls)));
    for (var each : outer) {
      negotiator
          .installIn(each)
          .maxConcurrentCallsPerConnection(Math.min(connections.maxStreams(), uploads.maxCalls()))
          .permitKeepAliveTime(connections.minPingInterval().toMillis(), TimeUnit.MILLISECONDS)
          // As in etcd, clients may ping only during a call.
          .permitKeepAliveWithoutCalls(false)
          .keepAliveTime(
              connections.pingInterval().isZero()
                  ? Long.MAX_VALUE
                  : connections.pingInterval().toNanos(),
              TimeUnit.NANOSECONDS)
          .keepAliveTimeout(connections.pingTimeout().toMillis(), TimeUnit.MILLISECONDS)
          .addServices(Reflection.of(definitions));
    }
    servers = outer.stream().map(NettyServerBuilder::build).toList();
    return servers.getFirst();
  }

  /** Opens the Unix sockets, unless they belong to the server that {@link #build} has returned. */
  public void openSockets() {
    try {
      if (servers.size() > 1) {
        servers.getLast().start();
      }
    } catch (IOException e) {
      throw new UncheckedIOException(e);
    }
  }

  private int maxMessageBytes() {
    return limits.maxRequestBytes() + MESSAGE_OVERHEAD;
  }

  /**
   * Offers the services to other servers of this node, as {@link InnerServer} describes it. Must be
   * called at most once, after {@link #build}.
   */
  public LocalAddress startInner() {
    return inner.start();
  }

  /** Offers the unary methods to other servers of this node. Null before {@link #build}. */
  public LocalCall.Direct directCalls() {
    return directCalls;
  }

  /** The metrics of all services except reflection. */
  public CallMeters calls() {
    return calls;
  }

  /** Whether clients can connect. */
  public boolean open() {
    try {
      return !servers.isEmpty()
          && servers.stream().noneMatch(s -> s.isShutdown() || s.getListenSockets().isEmpty());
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
    if (servers.isEmpty()) {
      return;
    }
    servers.forEach(Server::shutdown);
    inner.stop();
    context.lockWaiters.stop();
    context.openStreams.stop();
    health.stop();
    try {
      long deadline = System.nanoTime() + TimeUnit.MILLISECONDS.toNanos(DRAIN_MILLIS);
      for (var server : servers) {
        server.awaitTermination(deadline - System.nanoTime(), TimeUnit.NANOSECONDS);
      }
    } catch (InterruptedException e) {
      Thread.currentThread().interrupt();
    }
    context.workers.shutdownGracefully(0, 2, TimeUnit.SECONDS).awaitUninterruptibly();
  }

  /** Stops all threads. Must be called after {@link #drain}. */
  @Override
  public void close() {
    context.workers.shutdownGracefully(0, 2, TimeUnit.SECONDS);
    context.acceptor.shutdownGracefully(0, 2, TimeUnit.SECONDS);
  }
}
