package dev.kelvin.bench.cluster;

import dev.kelvin.checker.process.FreePorts;
import dev.kelvin.checker.process.NodeProcess;
import dev.kelvin.checker.process.ServerProcess;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.lang.ProcessBuilder.Redirect;
import java.net.URISyntaxException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;

/** Three Kelvin nodes with the default settings, started from a built checkout. */
public final class KelvinCluster extends LocalCluster {
  private final Path launcher;
  private List<String> cacheEndpoints = List.of();
  private List<String> jsonEndpoints = List.of();
  private Duration slowestEmptyStart = Duration.ZERO;
  private double emptyStartCpuSeconds;

  public KelvinCluster(Path launcher, Path directory) {
    super(name -> new NodeProcess(directory, name).runs(launcher));
    this.launcher = launcher;
  }

  /**
   * Enables the cache protocol, which is off by default. This must be called before the first start
   * of a node.
   */
  public KelvinCluster withCacheProtocol() {
    cacheEndpoints = freeEndpoints();
    return this;
  }

  /** Enables JSON lines in the same way. */
  public KelvinCluster withJsonLines() {
    jsonEndpoints = freeEndpoints();
    return this;
  }

  private List<String> freeEndpoints() {
    return nodes.stream().map(node -> "127.0.0.1:" + FreePorts.take()).toList();
  }

  /** The addresses of the nodes' ports for JSON lines. */
  public List<String> jsonEndpoints() {
    return jsonEndpoints;
  }

  /** The addresses of the nodes' cache ports. */
  public List<String> cacheEndpoints() {
    return cacheEndpoints;
  }

  /**
   * Finds the checkout that contains this jar, or otherwise the one that contains the working
   * directory.
   */
  public static Optional<Path> checkout() {
    return around(jar()).or(() -> around(Path.of("").toAbsolutePath()));
  }

  /** The path of {@code bin/kelvin} in a checkout. */
  public static Path launcher(Path checkout) {
    return checkout.resolve("bin").resolve("kelvin");
  }

  /** The program that runs the nodes, and is also the command line. */
  public Path launcher() {
    return launcher;
  }

  private static Path jar() {
    try {
      return Path.of(
          KelvinCluster.class.getProtectionDomain().getCodeSource().getLocation().toURI());
    } catch (URISyntaxException e) {
      throw new IllegalStateException(e);
    }
  }

  private static Optional<Path> around(Path start) {
    for (Path folder = start; folder != null; folder = folder.getParent()) {
      if (Files.isExecutable(launcher(folder))) {
        return Optional.of(folder);
      }
    }
    return Optional.empty();
  }

  @Override
  public String title() {
    return "Kelvin";
  }

  /**
   * Asks the launcher for the version of Kelvin. The API is of no use for this, because a node
   * reports the version of etcd's API there.
   */
  @Override
  public String version() {
    try {
      var asked = ServerProcess.command(List.of(launcher.toString(), "--version"));
      try (var answer = asked.redirectError(Redirect.INHERIT).start().inputReader()) {
        return answer.readLine().replaceFirst("^kelvin ", "");
      }
    } catch (IOException e) {
      throw new UncheckedIOException(e);
    }
  }

  /**
   * The longest time that a node with an empty disk needed from its start until it served requests.
   */
  public Duration slowestEmptyStart() {
    return slowestEmptyStart;
  }

  /** The most CPU time that such a start took, in seconds. */
  public double emptyStartCpuSeconds() {
    return emptyStartCpuSeconds;
  }

  @Override
  public void found() {
    for (int i = 0; i < NODES; i++) {
      if (i == 0) {
        start(i, "--bootstrap");
      } else {
        start(i, "--join", nodes.getFirst().peerAddress());
      }
      Duration took = awaitServing(i);
      slowestEmptyStart = took.compareTo(slowestEmptyStart) > 0 ? took : slowestEmptyStart;
      emptyStartCpuSeconds = Math.max(emptyStartCpuSeconds, cpuSeconds(i));
    }
    nodes.forEach(ServerProcess::awaitReady);
  }

  @Override
  public void restart(int i) {
    start(i);
  }

  private void start(int i, String... options) {
    var all = new ArrayList<>(List.of(options));
    if (!cacheEndpoints.isEmpty()) {
      all.addAll(List.of("--listen-cache", cacheEndpoints.get(i), "--cache-user", Root.NAME));
    }
    if (!jsonEndpoints.isEmpty()) {
      all.addAll(List.of("--listen-json", jsonEndpoints.get(i)));
    }
    launch(i, all);
  }
}
