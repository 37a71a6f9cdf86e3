package dev.kelvin.kubectl;

import dev.kelvin.client.Credentials;
import dev.kelvin.commandline.Given;
import dev.kelvin.error.ApiError;
import java.io.IOException;
import java.net.ConnectException;
import java.net.http.HttpRequest.BodyPublishers;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.Map;
import java.util.Optional;
import java.util.function.Consumer;
import org.jspecify.annotations.NullMarked;
import org.jspecify.annotations.Nullable;

/** The pod that serves the console, and the login there. Thread-safe. */
@NullMarked
final class Upstream implements AutoCloseable {
  /** A stream reports an expired token too late for another try, so tokens are renewed early. */
  private static final Duration TOKEN_AGE = Duration.ofMinutes(1);

  private final Cluster cluster;
  private final Given given;
  private final Consumer<String> say;
  private Optional<Credentials> credentials = Optional.empty();
  private @Nullable HttpPort port;
  private String token = "";
  private Instant renewAt = Instant.MIN;

  Upstream(Cluster cluster, Given given, Consumer<String> say) {
    this.cluster = cluster;
    this.given = given;
    this.say = say;
  }

  synchronized HttpPort port() throws IOException {
    if (port == null) {
      port = connect();
    }
    return port;
  }

  /** Reads pods and Secrets anew, because they can have changed. */
  private HttpPort connect() throws IOException {
    var failures = new ArrayList<String>();
    try (var tunnel = new PodTunnel(cluster.reread(), given)) {
      var tls = tunnel.tls();
      credentials = tunnel.credentials();
      for (var pod : tunnel.pods()) {
        var candidate =
            new HttpPort(cluster.kubectl(), pod, tls.filter(_ -> pod.hasTls()), tunnel.host(pod));
        try {
          candidate.get("/livez");
          say.accept(
              "connected to "
                  + pod.name()
                  + credentials.map(user -> " as " + user.name()).orElse(""));
          return candidate;
        } catch (IOException e) {
          candidate.close();
          failures.add(pod.name() + ": " + HttpPort.reason(e));
        }
      }
    }
    throw new IOException("no pod answers (" + String.join("; ", failures) + ")");
  }

  /** Gives up a pod that does not answer. That ends its streams, and the browser asks again. */
  void check() {
    HttpPort checked;
    synchronized (this) {
      checked = port;
    }
    if (checked != null) {
      try {
        checked.get("/livez");
      } catch (IOException e) {
        drop(checked);
      }
    }
  }

  private synchronized void drop(HttpPort failed) {
    failed.close();
    if (failed.equals(port)) {
      port = null;
    }
  }

  /** The token for the next request; empty if there is none. */
  synchronized String token() throws IOException {
    return Instant.now().isAfter(renewAt) ? logIn() : token;
  }

  /** Returns a new token. Keeps the last one while the cluster cannot check passwords. */
  synchronized String logIn() throws IOException {
    var at = port();
    if (credentials.isEmpty()) {
      return "";
    }
    renewAt = Instant.now().plus(TOKEN_AGE);
    var user = credentials.get();
    var request = Tree.of(Map.of("name", user.name(), "password", user.password()));
    var response =
        at.fetch(
            at.request("/v3/auth/authenticate")
                .header("Grpc-Metadata-Hasleader", "true")
                .POST(BodyPublishers.ofString(request.toString())));
    if (response.statusCode() == 200) {
      token = Tree.parse(response.body()).text("token");
    } else if (response.body().contains(ApiError.WRONG_PASSWORD.text())) {
      // The next request reads the Secret again.
      drop(at);
      throw new ConnectException(
          "the cluster refuses the password in the Secret of " + user.name());
    }
    return token;
  }

  @Override
  public synchronized void close() {
    if (port != null) {
      drop(port);
    }
  }
}
