package dev.kelvin.app.server;

import java.io.IOException;
import org.jboss.logging.Logger;

/** Tells systemd that the node serves, if the node runs as a service of the type notify. */
final class ServiceManager {
  private static final Logger LOG = Logger.getLogger(ServiceManager.class);

  private ServiceManager() {}

  /** By default, systemd heeds only a message from the main process. */
  static void ready() {
    var socket = System.getenv().getOrDefault("NOTIFY_SOCKET", "");
    if (socket.isEmpty()) {
      return;
    }
    try {
      UnixDatagram.send(socket, "READY=1");
    } catch (IOException e) {
      LOG.warnf("cannot tell systemd at %s that this node serves: %s", socket, e.getMessage());
    }
  }
}
