package dev.kelvin.transport;

import java.nio.file.Path;
import java.util.List;
import java.util.Optional;

/**
 * Which certificates a port accepts.
 *
 * @param trustedCa file with CAs; if it is given, every client needs a certificate of one of them
 * @param revocations file with a list of revoked certificates
 * @param commonNames a client's certificate needs one of these; empty for any
 * @param hostnames a client's certificate needs one of these; empty for any
 * @param sameAddress whether a client must connect from an address for which its certificate is
 * @param namesUsers whether the common name of a certificate is a user
 * @param optional whether a client that has to log in needs no certificate
 * @param applicationCa for the peer port, the file with the CAs of the ports for clients
 */
public record ClientRules(
    Optional<Path> trustedCa,
    Optional<Path> revocations,
    List<String> commonNames,
    List<String> hostnames,
    boolean sameAddress,
    boolean namesUsers,
    boolean optional,
    Optional<Path> applicationCa) {
  public ClientRules {
    commonNames = List.copyOf(commonNames);
    hostnames = List.copyOf(hostnames);
  }
}
