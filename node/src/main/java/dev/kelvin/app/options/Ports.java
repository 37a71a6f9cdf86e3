package dev.kelvin.app.options;

import java.io.IOException;
import java.net.InetSocketAddress;
import java.net.ServerSocket;
import java.util.List;
import java.util.Optional;
import java.util.stream.Stream;

/**
 * Checks before the start whether the node can listen on its ports, so that this common mistake
 * gets one clear message. If another process takes a port after the check, the start fails later.
 */
public final class Ports {
  private Ports() {}

  /**
   * Returns a message of one line about the first port that cannot be used; empty if there is none.
   */
  public static Optional<String> problem(ListenAddresses addresses) {
    return problem(ServerOption.LISTEN_CLIENT, addresses.clients().stream())
        .or(() -> socketProblem(addresses.sockets()))
        .or(() -> problem(ServerOption.LISTEN_PEER, addresses.peers().stream()))
        .or(() -> problem(ServerOption.LISTEN_HTTP, addresses.allHttp().stream()))
        .or(() -> problem(ServerOption.LISTEN_METRICS, addresses.metrics().stream()))
        .or(() -> problem(ServerOption.LISTEN_CACHE, addresses.cache().stream()))
        .or(() -> problem(ServerOption.LISTEN_JSON, addresses.json().stream()));
  }

  private static Optional<String> problem(ServerOption setting, Stream<Address> addresses) {
    return addresses.flatMap(address -> problem(setting, address).stream()).findFirst();
  }

  private static Optional<String> problem(ServerOption setting, Address address) {
    var socketAddress = new InetSocketAddress(address.host(), address.port());
    if (socketAddress.isUnresolved()) {
      return Optional.of(setting.option() + ": unknown host " + address.host());
    }
    try (var socket = new ServerSocket()) {
      socket.setReuseAddress(true);
      socket.bind(socketAddress);
      return Optional.empty();
    } catch (IOException e) {
      return Optional.of(
          setting.option() + ": cannot listen on " + address + " (" + e.getMessage() + ")");
    }
  }

  private static Optional<String> socketProblem(List<UnixSocket> sockets) {
    for (var socket : sockets) {
      try {
        socket.makeFree();
      } catch (IOException e) {
        return Optional.of(
            "%s: cannot listen on %s (%s)"
                .formatted(ServerOption.LISTEN_CLIENT.option(), socket, e.getMessage()));
      }
    }
    return Optional.empty();
  }
}
