package dev.kelvin.transport;

import java.net.SocketAddress;
import java.nio.file.Path;
import java.util.List;
import java.util.Optional;
import java.util.stream.Stream;

/**
 * The settings for the TLS of a port.
 *
 * @param own what the node shows to the clients of the port
 * @param outgoing what it shows to other nodes when it connects to them; usually the same
 * @param selfSigned makes the files of {@code own}; empty if somebody else does
 * @param protocols the versions of TLS, with Java's names
 * @param cipherSuites empty for the standard ones
 * @param optional whether the port also takes connections without TLS
 * @param plain addresses at which it does so in any case, because their URLs have {@code http://}
 *     or {@code unix://}
 */
public record TlsSettings(
    CredentialFiles own,
    CredentialFiles outgoing,
    Optional<SelfSigned> selfSigned,
    ClientRules clients,
    List<String> protocols,
    List<String> cipherSuites,
    boolean optional,
    List<SocketAddress> plain) {
  public TlsSettings {
    protocols = List.copyOf(protocols);
    cipherSuites = List.copyOf(cipherSuites);
  }

  /** Whether a connection to this address of the node may do without TLS. */
  boolean isOptionalAt(SocketAddress local) {
    return optional || ListenAddress.covers(plain, local);
  }

  List<Path> files() {
    return Stream.concat(
            Stream.of(own.certificate(), own.key(), outgoing.certificate(), outgoing.key()),
            Stream.concat(clients.trustedCa().stream(), clients.revocations().stream()))
        .distinct()
        .toList();
  }
}
