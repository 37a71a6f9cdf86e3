package dev.kelvin.operator.observe;

import dev.kelvin.operator.certificates.CertificateFiles;
import dev.kelvin.operator.certificates.ClientSecret;
import dev.kelvin.operator.children.Children;
import dev.kelvin.operator.children.Effective;
import dev.kelvin.operator.crd.KvCluster;
import dev.kelvin.operator.facts.Tls.Mode;
import io.fabric8.kubernetes.api.model.Secret;
import java.time.Instant;
import java.util.HashMap;
import java.util.Map;
import java.util.Optional;
import java.util.function.Function;
import org.jspecify.annotations.NullMarked;

/** Finds the Secrets of {@link Effective#usersWithOwnSecret} that are missing or out of date. */
@NullMarked
public final class UserSecrets {
  private UserSecrets() {}

  /**
   * A Secret that has to be written.
   *
   * @param present empty if there is none
   */
  public record Change(Optional<Secret> present, Map<String, String> data) {}

  /**
   * Returns the changes by the name of the user. The Secret of somebody else is left alone.
   *
   * @param read finds a Secret by its name
   */
  static Map<String, Change> changes(
      KvCluster cluster,
      Secrets certificates,
      Function<String, Optional<Secret>> read,
      Instant now) {
    var effective = Effective.of(cluster);
    boolean tls = effective.tlsMode() != Mode.OFF;
    var nodes = CertificateFiles.usable(tls ? certificates.nodes() : null);
    if (tls && nodes.isEmpty()) {
      return Map.of();
    }
    var authority =
        CertificateFiles.usable(tls && effective.ownAuthority() ? certificates.source() : null);
    var content = new ClientSecret(cluster, nodes, authority);
    var changes = new HashMap<String, Change>();
    for (var user : effective.usersWithOwnSecret()) {
      var present = read.apply(Children.names(cluster).password(user));
      if (present.stream().allMatch(secret -> Children.isOf(cluster, secret))) {
        var password =
            present
                .flatMap(secret -> ClientSecret.text(secret, ClientSecret.PASSWORD))
                .orElseGet(Passwords::randomText);
        content
            .data(present, user, password, "", now)
            .filter(data -> !present.map(Secret::getData).equals(Optional.of(data)))
            .ifPresent(data -> changes.put(user, new Change(present, data)));
      }
    }
    return Map.copyOf(changes);
  }
}
