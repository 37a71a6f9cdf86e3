package dev.kelvin.server.etcd.service;

import dev.kelvin.runtime.Node;
import dev.kelvin.server.RequestHandler;
import dev.kelvin.server.check.Limits;
import dev.kelvin.server.etcd.ConnectionSettings;
import dev.kelvin.server.etcd.EtcdServer;
import dev.kelvin.server.etcd.ServerAddresses;
import dev.kelvin.server.etcd.stream.StreamSettings;
import dev.kelvin.transport.PortTls;
import io.grpc.BindableService;
import io.grpc.Server;
import io.grpc.netty.NettyServerBuilder;
import java.io.IOException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.time.Duration;
import java.util.stream.Stream;

/** An open client port on loopback with all its services, without Quarkus. */
public final class ClientPort implements AutoCloseable {
  public final HealthService health = new HealthService();
  public final EtcdServer etcd;
  public final Server server;
  private final SnapshotService snapshots;

  public ClientPort(
      Node node, Limits limits, RequestHandler requests, ServerAddresses addresses, PortTls tls)
      throws IOException {
    var streams = new StreamSettings(Duration.ofMinutes(10), Duration.ofSeconds(1));
    var context = new ServiceContext(node, requests, streams, 1);
    var auth = new AuthService(context);
    snapshots = new SnapshotService(context);
    var beans =
        Stream.of(
            health,
            auth,
            new MaintenanceService(context, snapshots),
            new ClusterService(context),
            new LockService(context),
            new ElectionService(context));
    etcd =
        new EtcdServer(
            context,
            limits,
            health,
            auth,
            addresses,
            tls,
            new ConnectionSettings(
                Duration.ofSeconds(5), Duration.ZERO, Duration.ofSeconds(20), Integer.MAX_VALUE));
    var address = new InetSocketAddress(InetAddress.getLoopbackAddress(), 0);
    var builder = NettyServerBuilder.forAddress(address);
    server = etcd.build(builder, beans.map(BindableService::bindService).toList()).start();
  }

  public int number() {
    return server.getPort();
  }

  @Override
  public void close() {
    snapshots.close();
    etcd.close();
  }
}
