package dev.kelvin.bench.cluster;

import dev.kelvin.checker.process.EtcdProcess;
import dev.kelvin.checker.process.ServerProcess;
import java.io.File;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Arrays;
import java.util.List;
import java.util.Optional;

/** Three etcd nodes with etcd's default settings, except for a larger space quota. */
public final class EtcdCluster extends LocalCluster {
  private static final long QUOTA_BYTES = 8L << 30;

  private final String token;

  public EtcdCluster(Path binary, Path directory) {
    super(name -> new EtcdProcess(binary, directory, name));
    token = directory.getFileName().toString();
  }

  /** Finds a program on the {@code PATH}. */
  public static Optional<Path> program(String name) {
    return Arrays.stream(System.getenv().getOrDefault("PATH", "").split(File.pathSeparator))
        .filter(folder -> !folder.isEmpty())
        .map(folder -> Path.of(folder, name))
        .filter(file -> Files.isRegularFile(file) && Files.isExecutable(file))
        .findFirst();
  }

  @Override
  public String title() {
    return "etcd";
  }

  @Override
  public void found() {
    for (int i = 0; i < NODES; i++) {
      restart(i);
    }
    nodes.forEach(ServerProcess::awaitServing);
  }

  @Override
  public void restart(int i) {
    launch(
        i,
        List.of(
            EtcdProcess.initialCluster(nodes),
            "--initial-cluster-token=" + token,
            "--quota-backend-bytes=" + QUOTA_BYTES));
  }
}
