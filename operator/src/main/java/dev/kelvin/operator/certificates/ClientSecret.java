package dev.kelvin.operator.certificates;

import static java.nio.charset.StandardCharsets.UTF_8;

import dev.kelvin.operator.children.Children;
import dev.kelvin.operator.children.Effective;
import dev.kelvin.operator.children.Names;
import dev.kelvin.operator.crd.KvCluster;
import io.fabric8.kubernetes.api.model.Secret;
import java.time.Instant;
import java.util.Base64;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.TreeMap;
import org.jspecify.annotations.NullMarked;

/**
 * Makes the content of a Secret with all that a client of a cluster needs.
 *
 * @param nodes the files of the nodes; empty without TLS
 * @param authority the operator's CA; empty if another one makes the certificates, or if it is lost
 */
@NullMarked
public record ClientSecret(
    KvCluster cluster, Optional<CertificateFiles> nodes, Optional<CertificateFiles> authority) {
  public static final String USERNAME = "username";
  public static final String PASSWORD = "password";

  /**
   * Returns the data for a user; empty while no certificate can be had that the nodes trust.
   *
   * @param present the Secret as it is. Its certificate stays until a new one is due.
   * @param prefix beginning of the user's keys
   */
  public Optional<Map<String, String>> data(
      Optional<Secret> present, String user, String password, String prefix, Instant now) {
    return files(present, user, now)
        .map(
            files -> {
              var data = new TreeMap<>(files);
              data.put("endpoints", base64(endpoint()));
              data.put("prefix", base64(prefix));
              data.put(USERNAME, base64(user));
              data.put(PASSWORD, base64(password));
              return data;
            });
  }

  private Optional<Map<String, String>> files(Optional<Secret> present, String user, Instant now) {
    if (nodes.isEmpty()) {
      return Optional.of(Map.of());
    }
    if (!Effective.of(cluster).ownAuthority()) {
      var key = CertificateFiles.AUTHORITIES;
      return Optional.of(Map.of(key, Objects.requireNonNull(nodes.get().data().get(key))));
    }
    return UserCertificate.of(
            present.flatMap(CertificateFiles::usable), user, nodes.get(), authority, now)
        .map(CertificateFiles::data);
  }

  private String endpoint() {
    var names = Children.names(cluster);
    return "%s://%s.%s.svc:%d"
        .formatted(
            nodes.isPresent() ? "https" : "http",
            names.clientService(),
            names.namespace(),
            Names.CLIENT_PORT);
  }

  /** Returns a value of any Secret; empty if it is missing or has no text. */
  public static Optional<String> text(Secret secret, String key) {
    return Optional.ofNullable(secret.getData())
        .map(data -> data.get(key))
        .map(value -> new String(Base64.getDecoder().decode(value), UTF_8))
        .filter(value -> !value.isEmpty());
  }

  private static String base64(String text) {
    return Base64.getEncoder().encodeToString(text.getBytes(UTF_8));
  }
}
