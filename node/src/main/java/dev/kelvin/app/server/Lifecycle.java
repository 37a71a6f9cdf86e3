package dev.kelvin.app.server;

import dev.kelvin.login.Caller;
import dev.kelvin.server.cache.TcpServers;
import dev.kelvin.server.etcd.EtcdServer;
import dev.kelvin.transport.ClientDrain;
import io.quarkus.runtime.Quarkus;
import io.quarkus.runtime.ShutdownDelayInitiatedEvent;
import io.quarkus.runtime.ShutdownEvent;
import io.quarkus.runtime.StartupEvent;
import io.quarkus.vertx.http.HttpServerStart;
import jakarta.enterprise.event.Observes;
import jakarta.enterprise.event.ObservesAsync;
import jakarta.inject.Singleton;
import org.jboss.logging.Logger;

/** Opens the TCP ports when Quarkus has started, and waits for open requests before it stops. */
@Singleton
public class Lifecycle {
  private static final Logger LOG = Logger.getLogger(Lifecycle.class);

  /**
   * Opens the TCP ports. Throws an exception if the gRPC server does not listen, because Quarkus
   * only logs this error and continues.
   */
  void started(@Observes StartupEvent event, EtcdServer etcd, TcpServers tcp, Launch launch) {
    var addresses = launch.options().listenAddresses();
    etcd.openSockets();
    if (!etcd.open()) {
      throw new IllegalStateException(
          "cannot listen on " + addresses.describeClients() + " for clients");
    }
    var cacheUser = Caller.named(launch.options().cacheUser());
    addresses.cache().ifPresent(at -> tcp.openCache(at.socketAddress(), cacheUser));
    addresses.json().ifPresent(at -> tcp.openJson(at.socketAddress()));
  }

  /** The HTTP port opens last, so all ports are open now. */
  void serving(@ObservesAsync HttpServerStart event, Launch launch) {
    var addresses = launch.options().listenAddresses();
    LOG.infof(
        "Serving: etcd API on %s, HTTP on %s%s%s",
        addresses.describeClients(),
        FrameworkSettings.httpAddress(launch.options()),
        addresses.cache().map(at -> ", cache protocol on " + at).orElse(""),
        addresses.json().map(at -> ", JSON on " + at).orElse(""));
    launch.running().whenCaughtUp(() -> Thread.startVirtualThread(ServiceManager::ready));
    // etcd's words, for which tools wait.
    launch.running().whenCaughtUp(() -> LOG.info("ready to serve client requests"));
    launch.whenServing().run();
    if (launch.options().exitWhenRemoved()) {
      launch.running().whenRemoved(() -> Quarkus.asyncExit(0));
    }
    MemoryTrimmer.start(launch.running().node());
    OldSpaceCollector.start();
  }

  /** Transfers leadership and sends the clients away. After this, Quarkus refuses all of HTTP. */
  void leaving(@Observes ShutdownDelayInitiatedEvent event, Launch launch) {
    launch.running().handOver();
    LOG.info("Stopping: letting requests end");
    boolean hasOthers = launch.running().node().cluster().members().size() > 1;
    ClientDrain.PROCESS.stop(hasOthers && launch.options().clients().spreadConnections());
  }

  /**
   * Waits for open requests. Quarkus stops the gRPC server only after it has closed the beans,
   * which these requests need.
   */
  void stopping(@Observes ShutdownEvent event, EtcdServer etcd, TcpServers tcp) {
    tcp.drain();
    etcd.drain();
  }
}
