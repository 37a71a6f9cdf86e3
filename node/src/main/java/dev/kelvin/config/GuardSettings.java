package dev.kelvin.config;

import java.nio.file.Path;
import java.util.Optional;
import org.jspecify.annotations.NullMarked;

/**
 * Who may join and change a cluster that is closed to clients.
 *
 * @param rootPassword locks a cluster that is not locked; empty for none
 * @param open whether clients beyond this machine may do without a credential
 * @param peerOpen whether everybody may
 * @param peerTokenFile file with a secret that counts as a node's certificate
 */
@NullMarked
public record GuardSettings(
    String rootPassword,
    Clients clients,
    boolean open,
    boolean peerOpen,
    Optional<Path> peerTokenFile) {
  /** Who reaches the keys if there are no users. */
  public enum Clients {
    /** Whoever reaches the peer port, too. */
    ANYBODY,
    /** Only programs on this machine, although others reach the peer port. */
    LOCAL,
    /** From other machines, only those with a certificate. */
    CERTIFIED
  }

  /** Returns the options for the log, without the password. */
  @Override
  public String toString() {
    return (rootPassword.isEmpty() ? "" : " root-password")
        + (open ? " open" : "")
        + (peerOpen ? " peer-open" : "")
        + peerTokenFile.map(file -> " peer-token-file=" + file).orElse("");
  }
}
