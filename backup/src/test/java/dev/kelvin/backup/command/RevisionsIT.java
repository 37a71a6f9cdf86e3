package dev.kelvin.backup.command;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;
import static org.junit.jupiter.api.Assumptions.assumeTrue;

import dev.kelvin.checker.process.EtcdProcess;
import dev.kelvin.checker.process.NodeProcess;
import dev.kelvin.checker.process.Place;
import dev.kelvin.checker.process.ServerProcess;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.Optional;
import java.util.Random;
import java.util.stream.Stream;
import org.jspecify.annotations.NullMarked;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/**
 * A cluster comes from etcd, and then goes back in time in every way, in a random order. No
 * revision gets a second meaning, and the history that has led to the present stays readable.
 */
@NullMarked
@Tag("slow")
class RevisionsIT {
  private static final long SEED = Long.getLong("kelvin.revisions.seed", new Random().nextInt());

  private enum Way {
    SNAPSHOT,
    SNAPSHOT_OF_ETCDCTL,
    EARLIER_SNAPSHOT,
    LAST_SNAPSHOT_AGAIN,
    POINT_IN_TIME,
    RECOVERY,
    FORCED_RECOVERY,
    FAILOVER
  }

  private record Snapshot(Path file, long revision) {}

  @TempDir Path directory;

  private final Random random = new Random(SEED);
  private final RememberingClients clients = new RememberingClients(random);
  private final List<Snapshot> snapshots = new ArrayList<>();
  private final List<ServerProcess> servers = new ArrayList<>();
  private final List<Process> agents = new ArrayList<>();

  /** Has the record of who is primary, from a failover until the next restore. */
  private Optional<Backup> home = Optional.empty();

  @AfterEach
  void end() {
    agents.forEach(Process::destroyForcibly);
    servers.forEach(ServerProcess::close);
  }

  @Test
  void noRevisionHasTwoMeanings() throws Exception {
    assumeTrue(EtcdProcess.installedVersion().isPresent(), "etcd is not on PATH");
    System.out.println("To repeat this run, give -Dkelvin.revisions.seed=" + SEED);
    var node = migrate();
    var ways = new ArrayList<>(List.of(Way.values()));
    Collections.shuffle(ways, random);
    for (var way : ways) {
      System.out.println(way);
      var next = goBack(way, node);
      if (!next.equals(node)) {
        node.kill();
      }
      node = next;
      clients.comeBack(node);
      clients.write(node);
      clients.comeBack(node);
    }
    assertTrue(clients.resumed > 0 && clients.restarted > 0);
  }

  /** A live migration loses nothing. Its first snapshot stays for the restores that follow. */
  private NodeProcess migrate() throws Exception {
    var etcd = new EtcdProcess(directory, "etcd");
    servers.add(etcd);
    etcd.start(EtcdProcess.initialCluster(List.of(etcd))).awaitServing();
    clients.write(etcd);
    saveWithEtcdctl(etcd, clients.write(etcd));
    long last = clients.write(etcd);
    var node = start("--bootstrap");
    var from = "--from=" + etcd.clientAddress();
    var follower = agent(node, "migrate", "follow", from, "--work-dir=" + directory);
    node.await("the copy", Duration.ofMinutes(1), () -> revision(node) == last);
    kelvin(node, "migrate", "cutover", from, "--work-dir=" + directory);
    follower.destroyForcibly();
    etcd.kill();
    assertEquals(last, revision(node));
    clients.comeBack(node);
    return node;
  }

  private NodeProcess goBack(Way way, NodeProcess node) throws Exception {
    long revision = clients.write(node);
    return switch (way) {
      case SNAPSHOT -> {
        kelvin(node, "snapshot", "save", newSnapshot(revision).toString());
        yield restore(snapshots.getLast(), node);
      }
      case SNAPSHOT_OF_ETCDCTL -> {
        saveWithEtcdctl(node, revision);
        yield restore(snapshots.getLast(), node);
      }
      case EARLIER_SNAPSHOT -> restore(snapshots.get(random.nextInt(snapshots.size())), node);
      case LAST_SNAPSHOT_AGAIN -> {
        var first = restore(snapshots.getLast(), node);
        var second = restore(snapshots.getLast(), first);
        first.kill();
        yield second;
      }
      case POINT_IN_TIME -> restorePointInTime(node);
      case RECOVERY, FORCED_RECOVERY -> recover(node, way == Way.FORCED_RECOVERY);
      case FAILOVER -> failOver(node);
    };
  }

  private NodeProcess restore(Snapshot snapshot, NodeProcess lost) {
    clients.write(lost);
    home = Optional.empty();
    var node = start("--bootstrap", "--from-snapshot=" + snapshot.file);
    clients.wentBackTo(snapshot.revision, node);
    return node;
  }

  private NodeProcess restorePointInTime(NodeProcess node) throws Exception {
    var backup =
        Backup.inDirectory(Files.createTempDirectory(directory, "backup"), node.clientAddress());
    long revision;
    try (var agent = new WriterProcess(backup, "--test-schedule=never")) {
      agent.awaitReason("Running");
      revision = clients.write(node);
      agent.awaitRevision(clients.write(node));
    }
    backup.ok("restore", "--at=" + revision, "--output=" + newSnapshot(revision));
    return restore(snapshots.getLast(), node);
  }

  /** The survivor has been away while the others wrote. */
  private NodeProcess recover(NodeProcess first, boolean forced) throws Exception {
    var second = start("--join=" + first.peerAddress());
    var survivor = start("--join=" + first.peerAddress());
    long revision = clients.write(survivor);
    long id = survivor.status().getHeader().getMemberId();
    survivor.stop();
    clients.write(first);
    first.kill();
    second.kill();
    if (forced) {
      survivor.start("--force-new-cluster");
    } else {
      survivor.start().awaitPeerPort();
      run(
          NodeProcess.KELVIN.toString(),
          "admin",
          "recover",
          "--node=" + survivor.peerAddress(),
          Long.toHexString(id));
    }
    survivor.awaitReady();
    if (home.isPresent()) {
      kelvin(survivor, home.get().argumentsOf("standby", "promote").toArray(String[]::new));
    }
    clients.wentBackTo(revision, survivor);
    return survivor;
  }

  private NodeProcess failOver(NodeProcess primary) throws Exception {
    var backup =
        Backup.inDirectory(Files.createTempDirectory(directory, "backup"), primary.clientAddress());
    var standby = start("--bootstrap");
    long revision;
    try (var agent = new WriterProcess(backup, "--test-schedule=never")) {
      agent.awaitReason("Running");
      var follower = agent(standby, backup.argumentsOf("standby", "follow").toArray(String[]::new));
      revision = clients.write(primary);
      standby.await("the copy", Duration.ofMinutes(1), () -> revision(standby) == revision);
      follower.destroyForcibly().waitFor();
    }
    clients.write(primary);
    kelvin(
        standby,
        backup.argumentsOf("standby", "promote", "--force", "--yes").toArray(String[]::new));
    home = Optional.of(backup);
    clients.wentBackTo(revision, standby);
    return standby;
  }

  private NodeProcess start(String... options) {
    var node = new NodeProcess(directory, "n" + servers.size(), Place.onLoopback().withHeap(256));
    servers.add(node);
    return node.start(options).awaitReady();
  }

  private static long revision(ServerProcess server) {
    return server.status().getHeader().getRevision();
  }

  private Path newSnapshot(long revision) {
    snapshots.add(new Snapshot(directory.resolve(snapshots.size() + ".db"), revision));
    return snapshots.getLast().file;
  }

  private void saveWithEtcdctl(ServerProcess server, long revision) throws Exception {
    run(
        "etcdctl",
        "--endpoints=" + server.clientAddress(),
        "snapshot",
        "save",
        newSnapshot(revision).toString());
  }

  private static List<String> words(NodeProcess node, String... arguments) {
    return Stream.of(
            List.of(NodeProcess.KELVIN.toString()),
            List.of(arguments),
            List.of("--endpoints=" + node.clientAddress(), "--timeout=30s"))
        .flatMap(List::stream)
        .toList();
  }

  private Process agent(NodeProcess node, String... arguments) throws IOException {
    agents.add(
        ServerProcess.command(words(node, arguments))
            .redirectErrorStream(true)
            .redirectOutput(ProcessBuilder.Redirect.DISCARD)
            .start());
    return agents.getLast();
  }

  private static void kelvin(NodeProcess node, String... arguments) throws Exception {
    run(words(node, arguments).toArray(String[]::new));
  }

  private static void run(String... words) throws Exception {
    var process = ServerProcess.command(List.of(words)).redirectErrorStream(true).start();
    var said = new String(process.getInputStream().readAllBytes(), StandardCharsets.UTF_8);
    assertEquals(0, process.waitFor(), said);
  }
}
