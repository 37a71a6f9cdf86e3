package dev.kelvin.operator.admin;

import dev.kelvin.tls.ClientTls;
import java.nio.charset.StandardCharsets;
import java.util.Base64;
import java.util.List;
import java.util.Optional;
import java.util.stream.Stream;

/**
 * The address of a node's admin service, or of its client port.
 *
 * @param host IPv4 or IPv6 address of the pod
 * @param name host name for which the node must have a certificate
 * @param tls empty for a node without TLS
 * @param authorization what changes show to a locked node
 */
public record AdminAddress(
    String host, int port, String name, Optional<ClientTls> tls, List<String> authorization) {
  public AdminAddress(String host, int port, String name, Optional<ClientTls> tls) {
    this(host, port, name, tls, List.of());
  }

  /** A node without TLS. */
  public AdminAddress(String host, int port) {
    this(host, port, "", Optional.empty());
  }

  /**
   * @param scheme {@code Bearer} for a token, or {@code Basic} for {@code USER:PASSWORD}
   */
  public AdminAddress showing(String scheme, String secret) {
    var value =
        scheme + " " + Base64.getEncoder().encodeToString(secret.getBytes(StandardCharsets.UTF_8));
    return new AdminAddress(
        host, port, name, tls, Stream.concat(authorization.stream(), Stream.of(value)).toList());
  }

  /** Another port of the same node. */
  public AdminAddress at(int other) {
    return new AdminAddress(host, other, name, tls);
  }

  @Override
  public String toString() {
    return (host.contains(":") ? "[" + host + "]" : host) + ":" + port;
  }
}
