package dev.kelvin.checker.process;

import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.util.List;
import java.util.Optional;
import java.util.stream.Collectors;

/** An etcd server in a process of its own. */
public final class EtcdProcess extends ServerProcess {
  private static final Path ETCD = Path.of("etcd");

  private static final String VERSION = "etcd Version: ";

  private final Path program;

  /** An etcd on the loopback interface. It runs the {@code etcd} on the {@code PATH}. */
  public EtcdProcess(Path parent, String name) {
    this(ETCD, parent, name);
  }

  /**
   * @param parent the directory for the data directory and the log file
   */
  public EtcdProcess(Path program, Path parent, String name) {
    super(parent, name, Place.onLoopback());
    this.program = program;
  }

  /** The version of the {@code etcd} on the {@code PATH}; empty if there is none. */
  public static Optional<String> installedVersion() throws InterruptedException {
    try {
      var process = new ProcessBuilder(ETCD.toString(), "--version").start();
      var said = new String(process.getInputStream().readAllBytes(), StandardCharsets.UTF_8);
      process.waitFor();
      return said.lines()
          .filter(line -> line.startsWith(VERSION))
          .map(line -> line.substring(VERSION.length()))
          .findFirst();
    } catch (IOException e) {
      return Optional.empty();
    }
  }

  /** The option that names all members of a new cluster. */
  public static String initialCluster(List<? extends ServerProcess> members) {
    return members.stream()
        .map(member -> member.name + "=" + member.scheme() + member.advertisedPeerAddress())
        .collect(Collectors.joining(",", "--initial-cluster=", ""));
  }

  @Override
  public EtcdProcess start(String... options) {
    var client = scheme() + clientAddress();
    var peer = scheme() + peerAddress();
    run(
        List.of(
            program.toString(),
            "--name=" + name,
            "--data-dir=" + dataDirectory,
            "--listen-client-urls=" + client,
            "--advertise-client-urls=" + client,
            "--listen-peer-urls=" + peer,
            "--initial-advertise-peer-urls=" + scheme() + advertisedPeerAddress(),
            "--log-level=warn"),
        options);
    return this;
  }

  @Override
  public String httpAddress() {
    return clientAddress();
  }
}
