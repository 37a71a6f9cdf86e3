package dev.kelvin.bench.scenario;

import com.google.common.io.MoreFiles;
import com.google.common.io.RecursiveDeleteOption;
import com.google.common.io.Resources;
import dev.kelvin.bench.client.Expect;
import dev.kelvin.bench.client.Keys;
import dev.kelvin.bench.client.Tool;
import dev.kelvin.bench.cluster.KelvinCluster;
import dev.kelvin.bench.cluster.LocalCluster;
import dev.kelvin.bench.load.BulkPuts;
import dev.kelvin.bench.load.Connections;
import dev.kelvin.bench.operation.Workload;
import dev.kelvin.bench.report.Report;
import dev.kelvin.bench.report.Table;
import dev.kelvin.bench.report.TableReport;
import dev.kelvin.checker.process.EtcdProcess;
import dev.kelvin.checker.process.FreePorts;
import dev.kelvin.checker.process.NodeProcess;
import dev.kelvin.checker.process.ServerProcess;
import dev.kelvin.client.Endpoint;
import dev.kelvin.proto.etcdserverpb.RangeRequest;
import io.grpc.StatusRuntimeException;
import java.io.IOException;
import java.io.PrintWriter;
import java.net.URI;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import org.jspecify.annotations.NullMarked;

/** Measures each way to copy a whole store, at one size and at ten times that. */
@NullMarked
public final class Copies {
  /** Fewer than other measurements have by default, because a round takes minutes. */
  public static final int ROUNDS = 2;

  private static final int KEYS = 20_000;
  private static final int VALUE_BYTES = 1024;
  private static final int GROWTH = 10;
  private static final int MAX_RATIO = 12;
  private static final Duration PATIENCE = Duration.ofMinutes(10);

  /** What the page of a run says about the measurement. */
  public static final String DESCRIPTION =
      """
      The source is one member with random values of 1 KiB, and has no other work. A migration and \
      a standby copy it into three new members. The backup destination is a directory. Each time \
      includes the start of the command. The sizes take turns, with new members in each round.""";

  private interface Step {
    void run() throws IOException, InterruptedException;
  }

  private final Path etcd;
  private final Path kelvin;
  private final Path directory;
  private final Keys keys;
  private final PrintWriter progress;
  private final Map<String, List<Double>> seconds = new LinkedHashMap<>();

  private Copies(Path etcd, Path kelvin, Path data, int keyCount, PrintWriter progress) {
    this.etcd = etcd;
    this.kelvin = kelvin;
    this.progress = progress;
    directory = data.resolve("copies").toAbsolutePath();
    keys = new Keys("copied", keyCount, VALUE_BYTES);
  }

  /** Starts its own members, which it keeps in the directory {@code data} with the copies. */
  public static Report run(
      Path etcd, Path kelvin, Path data, Workload workload, PrintWriter progress)
      throws IOException, InterruptedException {
    var small = new Copies(etcd, kelvin, data, workload.scaled(KEYS), progress);
    var large = new Copies(etcd, kelvin, data, GROWTH * workload.scaled(KEYS), progress);
    for (int round = 0; round < workload.rounds(); round++) {
      small.round();
      large.round();
    }
    var table = new Table("what", small.heading(), large.heading(), "ratio");
    int missed = 0;
    for (var what : small.seconds.keySet()) {
      double ratio = large.median(what) / small.median(what);
      table.row(
          what,
          Table.plain(small.median(what), 1),
          Table.plain(large.median(what), 1),
          Table.plain(ratio, 1));
      missed += ratio > MAX_RATIO ? 1 : 0;
    }
    return new TableReport(table, missed);
  }

  private String heading() {
    return "%,d keys, s".formatted(keys.count());
  }

  private double median(String what) {
    var times = seconds.getOrDefault(what, List.of());
    return Rounds.median(times.stream().mapToDouble(Double::doubleValue).toArray());
  }

  private void round() throws IOException, InterruptedException {
    var target = "file://" + Files.createDirectories(directory.resolve("backup"));
    try (var source = node("source").start("--bootstrap")) {
      fill(source);
      time("backup", () -> at(source).run("backup", "save", target));
      restore(target);
      standby(source, target);
    }
    migrate();
    MoreFiles.deleteRecursively(directory, RecursiveDeleteOption.ALLOW_INSECURE);
  }

  private void restore(String target) throws IOException, InterruptedException {
    var file = directory.resolve("restored.db");
    var tool = new Tool(kelvin, List.of("--work-dir=" + directory));
    time(
        "restore to a file, with its checks",
        () -> tool.run("backup", "restore", target, "--output=" + file));
    try (var node = node("restored")) {
      time(
          "new member from that file",
          () -> node.start("--bootstrap", "--from-snapshot=" + file).awaitServing(PATIENCE));
      requireAllKeys(node);
    }
  }

  private void standby(NodeProcess primary, String target)
      throws IOException, InterruptedException {
    var address = "127.0.0.1:" + FreePorts.take();
    try (var backups =
            at(primary)
                .start(
                    log(),
                    "backup",
                    "run",
                    target,
                    "--test-schedule=never",
                    "--listen=" + address);
        var standby = cluster("standby")) {
      standby.found();
      backups.await("a running backup", () -> isRunning(address));
      time(
          "first copy of a standby",
          () -> {
            try (var follow =
                at(standby.nodes.getFirst()).start(log(), "standby", "follow", target)) {
              follow.await("a copy", () -> standby.nodes.stream().allMatch(this::hasLastKey));
            }
          });
      standby.nodes.forEach(this::requireAllKeys);
    }
  }

  private void migrate() throws IOException, InterruptedException {
    try (var source = new EtcdProcess(etcd, directory, "etcd");
        var destination = cluster("migrated")) {
      fill(source.start(EtcdProcess.initialCluster(List.of(source))));
      destination.found();
      var tool = at(destination.nodes.getFirst());
      var from = "--from=" + source.clientAddress();
      time(
          "migration from etcd, first copy",
          () -> {
            try (var follow = tool.start(log(), "migrate", "follow", from)) {
              follow.awaitOutput("following:");
            }
          });
      time("migration from etcd, cutover", () -> tool.run("migrate", "cutover", from));
      requireAllKeys(destination.nodes.getFirst());
    }
  }

  private NodeProcess node(String name) {
    return new NodeProcess(directory, name).runs(kelvin);
  }

  private LocalCluster cluster(String name) {
    return new KelvinCluster(kelvin, directory.resolve(name));
  }

  private Tool at(ServerProcess node) {
    return new Tool(
        kelvin, List.of("--endpoints=" + node.clientAddress(), "--work-dir=" + directory));
  }

  private Path log() throws IOException {
    return Files.createTempFile(directory, "agent-", ".log");
  }

  private void fill(ServerProcess source) throws InterruptedException {
    source.awaitServing();
    var endpoint = Endpoint.parse(source.clientAddress(), false);
    try (var connections = new Connections(List.of(endpoint), 1, Optional.empty(), "")) {
      BulkPuts.all(connections, 0, keys.count(), keys::scatteredPut);
    }
  }

  private static boolean isRunning(String agentAddress) {
    try {
      var status = URI.create("http://" + agentAddress + "/status").toURL();
      return Resources.toString(status, StandardCharsets.UTF_8).contains("Running");
    } catch (IOException beforeItListens) {
      return false;
    }
  }

  private boolean hasLastKey(ServerProcess node) {
    try {
      return count(node, keys.get(keys.count() - 1)) == 1;
    } catch (StatusRuntimeException whileItInstallsTheCopy) {
      return false;
    }
  }

  private void requireAllKeys(ServerProcess node) {
    Expect.number(count(node, keys.all()), keys.count());
  }

  /** A standby serves only serializable reads. */
  private static long count(ServerProcess node, RangeRequest.Builder range) {
    return node.kv().range(range.setCountOnly(true).setSerializable(true).build()).getCount();
  }

  private void time(String what, Step step) throws IOException, InterruptedException {
    long beginNanos = System.nanoTime();
    step.run();
    double took = (System.nanoTime() - beginNanos) / 1e9;
    seconds.computeIfAbsent(what, _ -> new ArrayList<>()).add(took);
    progress.printf("%s, %s: %.1f%n", what, heading(), took);
    progress.flush();
  }
}
