package dev.kelvin.config;

import java.nio.file.Path;
import java.util.Optional;
import org.jspecify.annotations.NullMarked;

/**
 * Who may join and change a cluster while authentication is on.
 *
 * @param rootPassword locks a cluster that is not locked; empty for none
 * @param peerOpen whether everybody may
 * @param peerTokenFile file with a secret that counts as a node's certificate
 */
@NullMarked
public record GuardSettings(String rootPassword, boolean peerOpen, Optional<Path> peerTokenFile) {
  /** Returns the options for the log, without the password. */
  @Override
  public String toString() {
    return (rootPassword.isEmpty() ? "" : " root-password")
        + (peerOpen ? " peer-open" : "")
        + peerTokenFile.map(file -> " peer-token-file=" + file).orElse("");
  }
}
