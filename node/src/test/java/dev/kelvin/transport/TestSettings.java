package dev.kelvin.transport;

import dev.kelvin.checker.process.TestCa.Issued;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Optional;

/** Settings for tests, with what options have as defaults. */
final class TestSettings {
  private static final List<String> PROTOCOLS = List.of("TLSv1.3", "TLSv1.2");

  private TestSettings() {}

  /** For a port that takes only TLS, and asks for no certificate. */
  static TlsSettings of(Issued issued) {
    return settings(issued, clients(Optional.empty(), Optional.empty(), List.of(), false), false);
  }

  /** For a port that also takes connections without TLS. */
  static TlsSettings optional(Issued issued) {
    return settings(issued, clients(Optional.empty(), Optional.empty(), List.of(), false), true);
  }

  /** For a port whose clients need a certificate. */
  static TlsSettings checking(
      Issued issued, Path trustedCa, Path revocations, List<String> commonNames) {
    return settings(
        issued,
        clients(Optional.of(trustedCa), Optional.of(revocations), commonNames, false),
        false);
  }

  /** For a port whose clients need a certificate for the address from which they connect. */
  static TlsSettings checkingAddresses(Issued issued, Path trustedCa) {
    return settings(
        issued, clients(Optional.of(trustedCa), Optional.empty(), List.of(), true), false);
  }

  /** For a port whose certificate the node makes in a directory. */
  static TlsSettings selfSigned(Path directory) {
    var files = new CredentialFiles(directory.resolve("cert.pem"), directory.resolve("key.pem"));
    var selfSigned = new SelfSigned(files, List.of("127.0.0.1"), Duration.ofDays(365));
    return new TlsSettings(
        files,
        files,
        Optional.of(selfSigned),
        clients(Optional.empty(), Optional.empty(), List.of(), false),
        PROTOCOLS,
        List.of(),
        false,
        List.of());
  }

  private static ClientRules clients(
      Optional<Path> trustedCa,
      Optional<Path> revocations,
      List<String> commonNames,
      boolean sameAddress) {
    return new ClientRules(
        trustedCa, revocations, commonNames, List.of(), sameAddress, true, false, Optional.empty());
  }

  private static TlsSettings settings(Issued issued, ClientRules clients, boolean optional) {
    var files = new CredentialFiles(issued.certificate(), issued.key());
    return new TlsSettings(
        files, files, Optional.empty(), clients, PROTOCOLS, List.of(), optional, List.of());
  }
}
