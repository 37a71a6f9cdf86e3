package dev.kelvin.differential;

import dev.kelvin.checker.process.EtcdProcess;
import dev.kelvin.checker.process.NodeProcess;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.Comparator;
import java.util.List;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.concurrent.locks.LockSupport;
import java.util.regex.Pattern;

/**
 * A fresh etcd and a fresh Kelvin, one process each, with the same settings. Data is kept in memory
 * where the machine has a file system for that: nothing here is about disks.
 */
final class Pair implements AutoCloseable {
  private static final Path MEMORY = Path.of("/dev/shm");
  private static final String NAME = "one";

  /** The least that bcrypt allows: a login then takes about a millisecond. */
  private static final String BCRYPT_COST = "--bcrypt-cost=4";

  private static final AtomicInteger COUNT = new AtomicInteger();

  /** etcd's count of watches that have not caught up. */
  private static final Pattern SLOW =
      Pattern.compile("(?m)^etcd_debugging_mvcc_slow_watcher_total (\\S+)$");

  /** Those whose processes run: they end with this process, whatever ends it. */
  private static final Set<Pair> RUNNING = ConcurrentHashMap.newKeySet();

  static {
    Runtime.getRuntime().addShutdownHook(new Thread(() -> RUNNING.forEach(Pair::end)));
  }

  private final Path directory;
  private final EtcdProcess etcdProcess;
  private final NodeProcess node;
  final Server etcd;
  final Server kelvin;

  private Pair(Path directory) {
    this.directory = directory;
    // With the same name, so in different directories.
    etcdProcess = new EtcdProcess(directory.resolve("etcd"), NAME);
    node = new NodeProcess(directory.resolve("kelvin"), NAME);
    RUNNING.add(this);
    try {
      etcdProcess.start(EtcdProcess.initialCluster(List.of(etcdProcess)), BCRYPT_COST);
      // ResumptionModelTest has the watches that only Kelvin accepts.
      node.start("--bootstrap", "--resume-compacted-watches=false", BCRYPT_COST).awaitReady();
      etcdProcess.awaitServing();
      etcd = new Server("etcd", etcdProcess.clientAddress(), etcdProcess.peerAddress());
      kelvin = new Server("kelvin", node.clientAddress(), node.peerAddress());
    } catch (RuntimeException e) {
      end();
      throw e;
    }
  }

  /** Whether the command {@code etcd} is there, of the version that Kelvin is compared with. */
  static boolean etcdIsThere() throws InterruptedException {
    return EtcdProcess.installedVersion().filter(v -> v.startsWith("3.7.")).isPresent();
  }

  /** Starts both, and returns when both serve. */
  static Pair start() {
    try {
      var parent = Files.isWritable(MEMORY) ? MEMORY : Path.of("target").toAbsolutePath();
      var directory =
          parent.resolve(
              "kelvin-differential-" + ProcessHandle.current().pid() + "-" + COUNT.addAndGet(1));
      return new Pair(Files.createDirectories(directory));
    } catch (IOException e) {
      throw new UncheckedIOException(e);
    }
  }

  /** Waits until etcd has no watch that catches up; false if that takes too long. */
  boolean awaitEtcdCaughtUp() {
    long deadline = System.nanoTime() + Duration.ofSeconds(20).toNanos();
    while (System.nanoTime() < deadline) {
      var slow = SLOW.matcher(etcdMetrics());
      if (slow.find() && Double.parseDouble(slow.group(1)) == 0) {
        return true;
      }
      LockSupport.parkNanos(TimeUnit.MILLISECONDS.toNanos(10));
    }
    return false;
  }

  /** Empty if there is no answer. */
  private String etcdMetrics() {
    try {
      return etcdProcess.get("/metrics").body();
    } catch (IOException e) {
      return "";
    }
  }

  /** Why one of them no longer runs; empty if both do. */
  String death() {
    if (etcdProcess.endedByItself()) {
      return "etcd ended by itself:\n" + etcdProcess.lastOutput();
    }
    return node.endedByItself() ? "the Kelvin node ended by itself:\n" + node.lastOutput() : "";
  }

  private void end() {
    if (!RUNNING.remove(this)) {
      return;
    }
    node.close();
    etcdProcess.close();
    try (var files = Files.walk(directory)) {
      for (var file : files.sorted(Comparator.reverseOrder()).toList()) {
        Files.delete(file);
      }
    } catch (IOException e) {
      throw new UncheckedIOException(e);
    }
  }

  @Override
  public void close() {
    etcd.close();
    kelvin.close();
    end();
  }
}
