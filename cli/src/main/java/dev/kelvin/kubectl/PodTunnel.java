package dev.kelvin.kubectl;

import static java.nio.charset.StandardCharsets.UTF_8;

import dev.kelvin.cli.session.Exit;
import dev.kelvin.cli.session.FailedException;
import dev.kelvin.cli.session.Tunnel;
import dev.kelvin.client.Credentials;
import dev.kelvin.client.Endpoint;
import dev.kelvin.commandline.Given;
import dev.kelvin.commandline.Option;
import dev.kelvin.commandline.UsageException;
import dev.kelvin.tls.ClientTls;
import dev.kelvin.tls.Credential;
import dev.kelvin.tls.Pem;
import java.io.IOException;
import java.util.Base64;
import java.util.Comparator;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.regex.Pattern;
import org.jspecify.annotations.NullMarked;

/** Finds the pods, the certificate and the password of a cluster. Secrets stay in memory. */
@NullMarked
final class PodTunnel implements Tunnel, AutoCloseable {
  static final Option LOGIN =
      Option.value(
          "--login",
          "USER",
          "root",
          "Logs in as app or a user of spec.auth, with the password in its Secret.");
  static final Option NO_LOGIN =
      Option.flag("--no-login", "Reads no password, and does not log in.");
  static final Option POD = Option.value("--pod", "POD", "Asks only this pod.");

  private final Cluster cluster;
  private final Given given;
  private final List<Pod> pods;
  private final Map<String, PortForward> forwards = new HashMap<>();

  PodTunnel(Cluster cluster, Given given) {
    if (given.has(LOGIN.name()) && given.flag(NO_LOGIN.name())) {
      throw new UsageException("give --login or --no-login, not both");
    }
    this.cluster = cluster;
    this.given = given;
    var leader = cluster.resource().text("status.leader");
    var only = given.text(POD.name());
    pods =
        cluster.pods().stream()
            .filter(pod -> pod.runs() && (only.isEmpty() || pod.name().equals(only)))
            .sorted(
                Comparator.comparing((Pod pod) -> !pod.isReady())
                    .thenComparing(pod -> !pod.name().equals(leader)))
            .toList();
    if (pods.isEmpty()) {
      cluster.requireAwake();
      throw new FailedException(
          Exit.NO_ENDPOINT,
          "%s has no running %s; \"kubectl kelvin status\" shows its pods"
              .formatted(cluster.name(), ("pod " + only).strip()));
    }
  }

  /** The pods that run: the ready ones first, and among them the leader. */
  List<Pod> pods() {
    return pods;
  }

  /** The name for which the certificate of a pod is valid. */
  String host(Pod pod) {
    return pod.name() + domain();
  }

  private String domain() {
    return ".%s-peers.%s.svc".formatted(cluster.name(), cluster.namespace());
  }

  /** Waits for the port-forwards here, so that their start does not count for a timeout. */
  @Override
  public List<Endpoint> open() {
    var failures = new LinkedHashMap<Pod, String>();
    var preferred =
        pods.stream().filter(pod -> pod.isReady() == pods.getFirst().isReady()).toList();
    var started = preferred.stream().map(pod -> Map.entry(pod, forward(pod.name()))).toList();
    for (var forward : started) {
      try {
        forward.getValue().port();
      } catch (IOException e) {
        failures.put(forward.getKey(), e.getMessage());
      }
    }
    if (failures.size() == pods.size()) {
      throw new FailedException(Exit.NO_ENDPOINT, String.join("; ", failures.values()));
    }
    return pods.stream()
        .sorted(Comparator.comparing(failures::containsKey))
        .map(pod -> new Endpoint(host(pod), Pod.CLIENT_PORT, pod.hasTls()))
        .toList();
  }

  @Override
  public Endpoint to(Endpoint node) throws IOException {
    if (!node.host().matches(Pattern.quote(cluster.name()) + "-[0-9]+" + Pattern.quote(domain()))) {
      throw new IOException("it is no pod of " + cluster.name());
    }
    return new Endpoint(PortForward.HOST, forward(node.host().replace(domain(), "")).port());
  }

  private synchronized PortForward forward(String pod) {
    return forwards.compute(
        pod,
        (_, last) ->
            last != null && last.isOpen()
                ? last
                : PortForward.start(cluster.kubectl(), pod, Pod.CLIENT_PORT));
  }

  @Override
  public Optional<ClientTls> tls() {
    if (pods.stream().noneMatch(Pod::hasTls)) {
      return Optional.empty();
    }
    var secret = certificate();
    try {
      return Optional.of(
          ClientTls.of(
              pem(secret, "ca.crt").certificates(),
              Credential.of(pem(secret, "tls.crt"), pem(secret, "tls.key"))));
    } catch (IOException e) {
      throw new FailedException(Exit.FAILURE, e.getMessage());
    }
  }

  /** The Secret with the certificate to show, and with the CAs. */
  Tree certificate() {
    // With a certificate from the spec, the operator makes or renews none for clients.
    var ofClients =
        cluster.effective().text("spec.tls.secretName").isEmpty()
            ? cluster.kubectl().find("secret", cluster.name() + "-client-tls")
            : Optional.<Tree>empty();
    return ofClients.orElseGet(() -> secret(cluster.name() + "-node-tls"));
  }

  @Override
  public Optional<Credentials> credentials() {
    if (given.flag(NO_LOGIN.name())
        || (cluster.enabled("auth").isEmpty() && !given.has(LOGIN.name()))) {
      return Optional.empty();
    }
    var auth = cluster.effective().at("spec.auth");
    var name = given.text(LOGIN.name());
    var declared =
        auth.list("users").stream().filter(one -> one.text("name").equals(name)).findFirst();
    if (declared.isEmpty() && !List.of("root", "app").contains(name)) {
      throw new UsageException(
          "--login: must be root, app or a user in spec.auth.users, got \"" + name + "\"");
    }
    var named = declared.map(user -> user.at("passwordSecret")).filter(from -> from.has("name"));
    var secret =
        name.equals("root") && auth.has("rootSecretName")
            ? auth.text("rootSecretName")
            : named.map(from -> from.text("name")).orElse(cluster.name() + "-" + name);
    return Optional.of(
        new Credentials(
            name, value(secret(secret), named.map(from -> from.text("key")).orElse("password"))));
  }

  /** Never fails with {@link Exit#NOT_FOUND}, which a script would take for a missing key. */
  private Tree secret(String name) {
    return cluster
        .kubectl()
        .find("secret", name)
        .orElseThrow(
            () ->
                new FailedException(
                    Exit.FAILURE,
                    "there is no Secret %s; \"kubectl kelvin status\" says what to do"
                        .formatted(name)));
  }

  private static Pem pem(Tree secret, String key) {
    return new Pem(key + " of the Secret " + secret.name(), value(secret, key));
  }

  static String value(Tree secret, String key) {
    var encoded = secret.at("data").field(key).text();
    if (encoded.isEmpty()) {
      throw new FailedException(
          Exit.FAILURE, "the Secret %s has no %s".formatted(secret.name(), key));
    }
    return new String(Base64.getDecoder().decode(encoded), UTF_8);
  }

  @Override
  public synchronized void close() {
    forwards.values().forEach(PortForward::close);
  }
}
