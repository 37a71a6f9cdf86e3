package dev.kelvin.bench.cluster;

import dev.kelvin.checker.process.FreePorts;
import dev.kelvin.checker.process.TestCa;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.net.URI;
import java.net.http.HttpClient;
import java.net.http.HttpRequest;
import java.net.http.HttpResponse;
import java.nio.file.Files;
import java.nio.file.Path;
import java.security.GeneralSecurityException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.UUID;
import java.util.stream.Collectors;
import org.bouncycastle.operator.OperatorCreationException;

/** The process of a Kubernetes API server that keeps its objects in a cluster, and its client. */
public final class ApiServer implements AutoCloseable {
  public static final String PROGRAM = "kube-apiserver";

  private static final Duration PATIENCE = Duration.ofMinutes(3);
  private static final Duration POLL = Duration.ofMillis(50);
  private static final int LAST_LINES = 10;

  private final String token = UUID.randomUUID().toString();
  private final int port = FreePorts.take();
  private final List<String> command = new ArrayList<>();
  private final Path log;
  private final HttpClient http;
  private volatile Process process;

  /**
   * Prepares an API server, without starting it.
   *
   * @param directory a new directory for its certificates and its log
   */
  public ApiServer(Path program, LocalCluster store, Path directory) throws IOException {
    log = Files.createDirectories(directory).resolve("log");
    try {
      var ca = new TestCa(directory, "ca");
      var own = ca.issue("api-server");
      var tokens =
          Files.writeString(directory.resolve("tokens"), token + ",bench,bench,system:masters");
      command.addAll(
          List.of(
              program.toString(),
              "--bind-address=127.0.0.1",
              "--advertise-address=127.0.0.1",
              "--endpoint-reconciler-type=none",
              "--secure-port=" + port,
              "--tls-cert-file=" + own.certificate(),
              "--tls-private-key-file=" + own.key(),
              "--token-auth-file=" + tokens,
              "--authorization-mode=RBAC",
              "--service-cluster-ip-range=10.96.0.0/16",
              "--service-account-issuer=https://kubernetes.default.svc",
              "--service-account-key-file=" + own.certificate(),
              "--service-account-signing-key-file=" + own.key()));
      command.addAll(storeOptions(store));
      // Over HTTP/1.1, Java's client takes less of the cores that it shares with the servers.
      http =
          HttpClient.newBuilder()
              .version(HttpClient.Version.HTTP_1_1)
              .sslContext(ca.client().context())
              .build();
    } catch (GeneralSecurityException | OperatorCreationException e) {
      throw new IOException("cannot make certificates: " + e.getMessage(), e);
    }
  }

  /** The name and the version of a program. */
  public static String version(Path program) throws IOException {
    try (var answer = new ProcessBuilder(program.toString(), "--version").start().inputReader()) {
      return answer.readLine();
    }
  }

  private static List<String> storeOptions(LocalCluster store) {
    var scheme = store.security().client().isPresent() ? "https://" : "http://";
    var options = new ArrayList<String>();
    options.add(
        store.endpoints().stream()
            .map(endpoint -> scheme + endpoint)
            .collect(Collectors.joining(",", "--etcd-servers=", "")));
    for (var option : store.security().clientOptions()) {
      options.add(option.replaceFirst("^--(ca|cert|key)(cert)?=", "--etcd-$1file="));
    }
    return options;
  }

  /** Starts the process, in place of a running one, and waits until it is ready. */
  public void start(String... options) throws InterruptedException {
    kill();
    var all = new ArrayList<>(command);
    all.addAll(List.of(options));
    try {
      process =
          Programs.start(
              new ProcessBuilder(all).redirectErrorStream(true).redirectOutput(log.toFile()));
    } catch (IOException e) {
      throw new UncheckedIOException(e);
    }
    await("/readyz");
  }

  /** Waits until a GET request succeeds. */
  public void await(String path) throws InterruptedException {
    long deadline = System.nanoTime() + PATIENCE.toNanos();
    while (true) {
      try {
        get(path);
        return;
      } catch (IllegalStateException e) {
        if (!process.isAlive() || System.nanoTime() > deadline) {
          throw new IllegalStateException(e.getMessage() + "\n" + lastOutput(), e);
        }
      }
      Thread.sleep(POLL);
    }
  }

  public String get(String path) throws InterruptedException {
    return send("GET", path, "");
  }

  /**
   * Sends a request, and returns the body of the answer.
   *
   * @throws IllegalStateException if the request does not succeed
   */
  public String send(String method, String path, String json) throws InterruptedException {
    var request =
        HttpRequest.newBuilder(URI.create("https://127.0.0.1:" + port + path))
            .header("Authorization", "Bearer " + token)
            .header("Content-Type", "application/json")
            .method(method, HttpRequest.BodyPublishers.ofString(json))
            .timeout(PATIENCE)
            .build();
    var failure = "%s: %s %s failed: ".formatted(PROGRAM, method, path);
    try {
      var answer = http.send(request, HttpResponse.BodyHandlers.ofString());
      if (answer.statusCode() / 100 != 2) {
        throw new IllegalStateException(failure + answer.body());
      }
      return answer.body();
    } catch (IOException e) {
      throw new IllegalStateException(failure + e, e);
    }
  }

  private String lastOutput() {
    try {
      var lines = Files.readAllLines(log);
      return String.join("\n", lines.subList(Math.max(0, lines.size() - LAST_LINES), lines.size()));
    } catch (IOException e) {
      return "no log: " + e;
    }
  }

  /** Ends the process, if there is one. */
  public void kill() {
    if (process != null) {
      process.destroyForcibly().onExit().join();
    }
  }

  @Override
  public void close() {
    kill();
    http.close();
  }
}
