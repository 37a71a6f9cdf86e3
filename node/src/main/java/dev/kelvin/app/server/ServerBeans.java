package dev.kelvin.app.server;

import dev.kelvin.app.logging.LogOutput;
import dev.kelvin.app.options.Address;
import dev.kelvin.app.options.UnixSocket;
import dev.kelvin.memory.MemoryPlan;
import dev.kelvin.memory.ThreadCounts;
import dev.kelvin.runtime.Node;
import dev.kelvin.server.LeaseRequests;
import dev.kelvin.server.RequestHandler;
import dev.kelvin.server.TtlWrites;
import dev.kelvin.server.cache.TcpServers;
import dev.kelvin.server.call.ReadPool;
import dev.kelvin.server.call.ResponseLimits;
import dev.kelvin.server.check.Limits;
import dev.kelvin.server.etcd.EtcdServer;
import dev.kelvin.server.etcd.ServerAddresses;
import dev.kelvin.server.etcd.service.AuthService;
import dev.kelvin.server.etcd.service.HealthService;
import dev.kelvin.server.etcd.service.ServiceContext;
import dev.kelvin.server.etcd.stream.StreamSettings;
import dev.kelvin.server.rest.BrowserRules;
import dev.kelvin.server.rest.ConsoleRoutes;
import dev.kelvin.server.rest.GatewayRoutes;
import dev.kelvin.server.rest.HealthSettings;
import dev.kelvin.transport.LocalCall;
import dev.kelvin.transport.PortTls;
import io.netty.channel.local.LocalAddress;
import io.prometheus.client.CollectorRegistry;
import io.quarkus.arc.DefaultBean;
import io.quarkus.arc.Unremovable;
import io.quarkus.grpc.GrpcService;
import io.vertx.ext.web.Router;
import jakarta.enterprise.event.Observes;
import jakarta.enterprise.inject.Disposes;
import jakarta.enterprise.inject.Produces;
import jakarta.inject.Singleton;
import java.net.InetSocketAddress;
import org.jboss.logging.Logger;

/**
 * Creates the servers and the objects that they share. The container closes them in no particular
 * order, after {@link Lifecycle} has waited for open requests.
 */
@Singleton
public class ServerBeans {
  private static final Logger LOG = Logger.getLogger(ServerBeans.class);

  private static final int READ_QUEUE = 1024;

  @Produces
  @Singleton
  @DefaultBean
  Launch launch() {
    return Launch.current();
  }

  @Produces
  @Singleton
  Node node(Launch launch) {
    LOG.infof("Options: %s", launch.options().describe());
    var storage = launch.options().storage();
    var threads = ThreadCounts.PROCESS;
    LOG.infof(
        "Memory in MiB: heap %d (%s), block cache %d, memtables %d; threads: %d event loops, %d readers, %d for the store",
        MemoryPlan.PROCESS.heapBytes() >> 20,
        MemoryPlan.PROCESS,
        storage.storeCacheBytes() >> 20,
        storage.storeMemtableBytes() >> 20,
        threads.eventLoops(),
        threads.readers(),
        threads.storeJobs());
    long volumeBytes =
        Math.min(
            storage.diskSize().plannedBytes(), launch.options().dataDir().toFile().getTotalSpace());
    LOG.infof(
        "Disk in MiB: volume %d, reserve %d%s, log %d in segments of %d",
        volumeBytes >> 20,
        storage.reserve().baseBytes() >> 20,
        storage.reserve().fixed() ? "" : " and room for merges",
        launch.options().replication().logRetentionBytes() >> 20,
        storage.logSegmentBytes() >> 20);
    if (volumeBytes > 0
        && storage.reserve().baseBytes()
                + 2 * storage.logSegmentBytes()
                + storage.storeMemtableBytes()
            >= volumeBytes) {
      LOG.warn(
          "the reserve, the memtables and two segments of the log leave no room for keys on this volume: give it 128MiB at least, and lower --disk-reserve, --log-segment-size and --store-memtable-size or leave them out");
    }
    return launch.running().node();
  }

  void close(@Disposes Node node, Launch launch) {
    LOG.info("Stopping the node");
    launch.running().close();
    LOG.info("Stopped");
    LogOutput.end();
  }

  @Produces
  @Singleton
  Limits limits(Launch launch) {
    return launch.options().limits();
  }

  @Produces
  @Singleton
  HealthSettings healthSettings(Launch launch) {
    return new HealthSettings(launch.options().strictReadiness());
  }

  @Produces
  @Singleton
  BrowserRules browserRules(Launch launch) {
    return launch.options().browsers();
  }

  /**
   * The registry for Quarkus's metrics of the JVM. Without this bean, {@link
   * dev.kelvin.app.metrics.Metrics} could not read them.
   */
  @Produces
  @Singleton
  CollectorRegistry jvm() {
    return new CollectorRegistry(true);
  }

  @Produces
  @Singleton
  ReadPool readPool() {
    return new ReadPool(ThreadCounts.PROCESS.readers(), READ_QUEUE);
  }

  void close(@Disposes ReadPool pool) {
    pool.close();
  }

  @Produces
  @Singleton
  RequestHandler requests(Node node, Limits limits, ReadPool pool, Launch launch) {
    return new RequestHandler(
        node, limits, pool, ResponseLimits.standard(), launch.running().authenticator());
  }

  @Produces
  @Singleton
  TtlWrites timedWrites(Node node, RequestHandler requests, Launch launch) {
    var electionTimeout = launch.options().replication().electionTimeout();
    var leases = new LeaseRequests(node, requests, electionTimeout);
    return new TtlWrites(leases);
  }

  /** For all ports but the one for other nodes, which is open already. */
  @Produces
  @Singleton
  PortTls clientTls(Launch launch) {
    return launch.running().tls().client();
  }

  @Produces
  @Singleton
  ServiceContext serviceContext(Node node, RequestHandler requests, Launch launch) {
    var options = launch.options();
    var streams =
        new StreamSettings(
            options.watchProgressInterval(), options.replication().electionTimeout());
    return new ServiceContext(node, requests, streams, ThreadCounts.PROCESS.eventLoops());
  }

  /**
   * {@link dev.kelvin.server.etcd.EtcdServerProvider} looks this bean up at runtime, so Quarkus
   * must not remove it as unused.
   */
  @Produces
  @Singleton
  @Unremovable
  EtcdServer etcdServer(
      ServiceContext context,
      Launch launch,
      Limits limits,
      @GrpcService HealthService health,
      @GrpcService AuthService auth,
      PortTls tls) {
    var options = launch.options();
    // Event loops connect to the HTTP port, and must not wait for a DNS lookup.
    var http = options.listenAddresses().http().toConnectTo().getAddress();
    var addresses =
        new ServerAddresses(
            options.listenAddresses().clients().stream()
                .skip(1)
                .map(Address::socketAddress)
                .toList(),
            options.listenAddresses().sockets().stream().map(UnixSocket::address).toList(),
            options.listenAddresses().clients().isEmpty(),
            () -> new InetSocketAddress(http, FrameworkSettings.httpAddress(options).port()));
    return new EtcdServer(context, limits, health, auth, addresses, tls, options.connections());
  }

  void close(@Disposes EtcdServer etcd) {
    etcd.close();
  }

  /** For the JSON gateway, which asks for it at its first request. */
  @Produces
  @Singleton
  LocalAddress innerAddress(EtcdServer etcd) {
    return etcd.startInner();
  }

  @Produces
  @Singleton
  LocalCall.Direct directCalls(EtcdServer etcd) {
    return etcd.directCalls();
  }

  void addGateway(@Observes Router http, GatewayRoutes gateway, Launch launch) {
    if (launch.options().grpcGateway()) {
      gateway.addTo(http);
    }
  }

  void addConsole(@Observes Router http, Launch launch) {
    var options = launch.options();
    if (options.console() && options.grpcGateway()) {
      ConsoleRoutes.addTo(http);
    } else {
      ConsoleRoutes.addRefusalTo(http, options.console() ? "--enable-grpc-gateway" : "--console");
    }
  }

  /** {@link Lifecycle} opens the ports. */
  @Produces
  @Singleton
  TcpServers tcpServers(Node node, RequestHandler requests, PortTls tls) {
    return new TcpServers(node, requests, tls, ThreadCounts.PROCESS.eventLoops());
  }

  void close(@Disposes TcpServers servers) {
    servers.close();
  }
}
