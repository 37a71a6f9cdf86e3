package dev.kelvin.app.server;

import dev.kelvin.app.options.Options;
import dev.kelvin.server.etcd.wire.ClientErrorLog;
import dev.kelvin.transport.PortTls;
import java.util.Optional;
import java.util.stream.Stream;
import org.jboss.logging.Logger;

/**
 * The TLS of a node's ports.
 *
 * @param client for all ports but the one for other nodes
 * @param peer for the port for other nodes
 */
public record TlsOfPorts(PortTls client, PortTls peer) implements AutoCloseable {
  private static final Logger LOG = Logger.getLogger("kelvin.tls");

  /**
   * @throws java.io.UncheckedIOException if a certificate cannot be used; the message says why
   */
  static TlsOfPorts open(Options options) {
    var mistakes = new ClientErrorLog(System::nanoTime, LOG::info);
    var tls =
        new TlsOfPorts(
            PortTls.open(options.clientTls(), mistakes::tell),
            PortTls.open(options.peerTls(), mistakes::tell));
    if (tls.peer.admitsApplications()) {
      LOG.warn(
          "the peer port accepts the certificates of applications, too; give the nodes a CA of their"
              + " own, or set --peer-cert-allowed-cn or --peer-cert-allowed-hostname");
    }
    for (var port :
        Stream.of(options.clientTls(), options.peerTls()).flatMap(Optional::stream).toList()) {
      if (!port.plain().isEmpty()) {
        LOG.warnf(
            "%s: takes connections without TLS in spite of the certificate, because the URL has http://",
            port.plain());
      }
    }
    return tls;
  }

  @Override
  public void close() {
    client.close();
    peer.close();
  }
}
