package dev.kelvin.app.options;

import dev.kelvin.config.GuardSettings.Clients;
import dev.kelvin.datadir.EtcdDirectory;
import dev.kelvin.datadir.MemberFolder;
import dev.kelvin.transport.TlsSettings;
import java.net.InetSocketAddress;
import java.util.List;
import java.util.Optional;
import java.util.stream.Stream;
import org.jspecify.annotations.NullMarked;

/** Which ports of a node other machines reach, and whether they need a certificate there. */
@NullMarked
public record Exposure(ListenAddresses listen, boolean httpMetricsOnly, Optional<TlsSettings> tls) {
  /**
   * Checks the options of {@code kelvin server}.
   *
   * @throws OptionException if a new member would let everybody in, and nobody has said so
   */
  public static void check(Options options) {
    var exposure =
        new Exposure(options.listenAddresses(), options.httpMetricsOnly(), options.clientTls());
    var guards = options.guards();
    if (guards.open() || !guards.rootPassword().isEmpty() || exposure.demandsCertificates()) {
      return;
    }
    var exposed =
        Stream.concat(exposure.withKeys(), exposure.listen.peers().stream())
            .filter(address -> !isLocal(address.socketAddress()))
            .findFirst();
    if (exposed.isPresent() && !EtcdDirectory.isMember(MemberFolder.locate(options.dataDir()))) {
      throw new OptionException(
          "everybody who reaches %s could read and change all data. Give root a password (--root-password-file or KELVIN_ROOT_PASSWORD), demand client certificates (--trusted-ca-file), or start without either (--open or KELVIN_OPEN=true), which opens no cluster that has users"
              .formatted(exposed.get()));
    }
  }

  Clients clients(boolean open) {
    if (demandsCertificates()) {
      return Clients.CERTIFIED;
    }
    return !open && isOnlyForPeers() ? Clients.LOCAL : Clients.ANYBODY;
  }

  private boolean demandsCertificates() {
    return tls.filter(port -> port.clients().trustedCa().isPresent() && !port.optional())
        .filter(
            port ->
                port.plain().stream()
                    .allMatch(at -> !(at instanceof InetSocketAddress socket) || isLocal(socket)))
        .isPresent();
  }

  private boolean isOnlyForPeers() {
    return withKeys().map(Address::socketAddress).allMatch(Exposure::isLocal)
        && !listen.peers().stream().map(Address::socketAddress).allMatch(Exposure::isLocal);
  }

  private Stream<Address> withKeys() {
    return Stream.of(
            listen.clients(),
            httpMetricsOnly ? List.<Address>of() : listen.allHttp(),
            listen.cache().stream().toList(),
            listen.json().stream().toList())
        .flatMap(List::stream);
  }

  private static boolean isLocal(InetSocketAddress address) {
    return !address.isUnresolved() && address.getAddress().isLoopbackAddress();
  }
}
