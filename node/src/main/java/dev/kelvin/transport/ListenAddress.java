package dev.kelvin.transport;

import java.net.InetSocketAddress;
import java.net.SocketAddress;
import java.util.List;
import org.jspecify.annotations.NullMarked;

/** Tells at which of a server's addresses a connection has arrived. */
@NullMarked
public final class ListenAddress {
  private ListenAddress() {}

  /** Whether a connection with this local address was accepted at one of the listening ones. */
  public static boolean covers(List<? extends SocketAddress> listening, SocketAddress local) {
    return listening.stream()
        .anyMatch(address -> address.equals(local) || isWildcardFor(address, local));
  }

  private static boolean isWildcardFor(SocketAddress listening, SocketAddress local) {
    return listening instanceof InetSocketAddress address
        && local instanceof InetSocketAddress at
        && !address.isUnresolved()
        && address.getAddress().isAnyLocalAddress()
        && address.getPort() == at.getPort();
  }
}
