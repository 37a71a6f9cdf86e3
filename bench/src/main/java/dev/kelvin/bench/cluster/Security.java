package dev.kelvin.bench.cluster;

import dev.kelvin.checker.process.TestCa;
import dev.kelvin.tls.ClientTls;
import java.io.IOException;
import java.nio.file.Path;
import java.security.GeneralSecurityException;
import java.util.List;
import java.util.Optional;
import org.bouncycastle.operator.OperatorCreationException;

/**
 * The TLS of clients and nodes.
 *
 * @param serverOptions the options of Kelvin and etcd for their certificates
 * @param clientOptions the options of etcd's tools for theirs
 * @param client the TLS of the load generator; empty if there is none
 */
public record Security(
    List<String> serverOptions, List<String> clientOptions, Optional<ClientTls> client) {
  public static final Security NONE = new Security(List.of(), List.of(), Optional.empty());

  /**
   * Makes certificates. Clients and nodes have to show theirs to each other.
   *
   * @param directory where the files go
   */
  public static Security make(Path directory) throws IOException {
    try {
      var ca = new TestCa(directory, "ca");
      var client = ca.issue("client");
      return new Security(
          ca.serverOptions(ca.issue("node")),
          ca.clientOptions(client),
          Optional.of(ca.client(client)));
    } catch (GeneralSecurityException | OperatorCreationException e) {
      throw new IOException("cannot make certificates: " + e.getMessage(), e);
    }
  }

  /** The same for clients that have a password, and show no certificate. */
  public Security withoutClientCertificates() throws IOException {
    var authority = "--cacert=";
    var trust = clientOptions.stream().filter(option -> option.startsWith(authority)).toList();
    var file = Path.of(trust.getFirst().substring(authority.length()));
    return new Security(
        serverOptions.stream().filter(option -> !option.startsWith("--trusted-ca-file=")).toList(),
        trust,
        Optional.of(ClientTls.of(Optional.of(file), Optional.empty())));
  }
}
