package dev.kelvin.server.etcd;

import java.net.InetSocketAddress;
import java.net.UnixDomainSocketAddress;
import java.util.List;
import java.util.function.Supplier;

/**
 * Addresses that the server of the client port needs besides its first one.
 *
 * @param further more addresses on which it listens
 * @param sockets Unix sockets on which it listens
 * @param socketsOnly whether it must not listen on its first address
 * @param http the node's HTTP port, to which connections of HTTP/1.1 are relayed. It may open later
 *     than this server.
 */
public record ServerAddresses(
    List<InetSocketAddress> further,
    List<UnixDomainSocketAddress> sockets,
    boolean socketsOnly,
    Supplier<InetSocketAddress> http) {
  public ServerAddresses {
    further = List.copyOf(further);
  }
}
