package dev.kelvin.app.server;

import java.io.IOException;
import org.jboss.logging.Logger;

/** Tells systemd that the node serves, if the node runs as a service of the type notify. */
final class ServiceManager {
  private static final Logger LOG = Logger.getLogger(ServiceManager.class);

  private ServiceManager() {}

  /** Runs systemd's own program, because Java has no datagram sockets of the kind it needs. */
  static void ready() {
    if (System.getenv("NOTIFY_SOCKET") == null) {
      return;
    }
    try {
      new ProcessBuilder("systemd-notify", "--ready").inheritIO().start();
    } catch (IOException e) {
      LOG.warnf("cannot tell systemd that this node serves: %s", e.getMessage());
    }
  }
}
