package dev.kelvin.app.options;

import java.util.List;
import java.util.Optional;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/**
 * The addresses on which a node listens.
 *
 * @param clients addresses for etcd's gRPC API; at least one, unless there are sockets
 * @param sockets Unix sockets that offer the same
 * @param peers addresses for other nodes and for {@code kelvin admin}, at least one
 * @param allHttp addresses for health, metrics and REST, at least one; with port 0, the system
 *     chooses a free port
 * @param metrics more addresses for health and metrics
 * @param cache address for the binary cache protocol; empty if that port is closed
 * @param json address for JSON lines; empty if that port is closed
 */
public record ListenAddresses(
    List<Address> clients,
    List<UnixSocket> sockets,
    List<Address> peers,
    List<Address> allHttp,
    List<Address> metrics,
    Optional<Address> cache,
    Optional<Address> json) {
  public ListenAddresses {
    clients = List.copyOf(clients);
    peers = List.copyOf(peers);
  }

  public Address client() {
    return clients.getFirst();
  }

  public Address http() {
    return allHttp.getFirst();
  }

  public Address peer() {
    return peers.getFirst();
  }

  /** Lists all addresses and sockets for clients. */
  public String describeClients() {
    return Stream.concat(clients.stream(), sockets.stream())
        .map(Object::toString)
        .collect(Collectors.joining(","));
  }
}
