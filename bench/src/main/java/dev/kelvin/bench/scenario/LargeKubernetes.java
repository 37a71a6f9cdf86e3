package dev.kelvin.bench.scenario;

import dev.kelvin.bench.cluster.Cost;
import dev.kelvin.bench.cluster.LocalCluster;
import dev.kelvin.bench.load.ApiServers;
import dev.kelvin.bench.load.Compactions;
import dev.kelvin.bench.load.Connections;
import dev.kelvin.bench.load.Pause;
import dev.kelvin.bench.load.Proc;
import dev.kelvin.bench.report.Verdicts;
import java.io.PrintWriter;
import java.util.Collections;
import java.util.List;
import java.util.concurrent.Executors;
import org.HdrHistogram.Histogram;
import org.jspecify.annotations.NullMarked;

/** Measures a store under the steady load of a large Kubernetes cluster. */
@NullMarked
public final class LargeKubernetes {
  private static final int WARM_UP_INTERVALS = 3;

  /** What the page of a run says about the measurement. */
  public static final String DESCRIPTION =
      """
      The store has %,d pods of %d kB. Three clients stand in for API servers. They make %d \
      conditional writes a second to pods, events and the leases of nodes, and each watches all \
      with previous values. The warm-up takes %d s. A round takes %d s with one compaction, and \
      then lists the pods in pages of 10,000. *Memory* is that of the largest member, at the end \
      of the warm-up. *On a full machine*, the load goes on for %d s after the rounds, beside a \
      busy loop for each core."""
          .formatted(
              ApiServers.PODS,
              ApiServers.POD_BYTES / 1000,
              ApiServers.WRITES_PER_SECOND,
              WARM_UP_INTERVALS * Compactions.INTERVAL.toSeconds(),
              Compactions.INTERVAL.toSeconds(),
              Compactions.INTERVAL.toSeconds());

  private final LocalCluster cluster;
  private final ApiServers servers;
  private final Compactions compactions;
  private final Samples samples;

  private LargeKubernetes(LocalCluster cluster, Connections connections, PrintWriter progress)
      throws InterruptedException {
    this.cluster = cluster;
    servers = new ApiServers(connections);
    compactions = new Compactions(connections.get(0));
    samples = new Samples(cluster.title(), progress);
  }

  /** Measures two empty clusters, and adds the results to {@code verdicts}. */
  public static void run(
      LocalCluster etcd, LocalCluster kelvin, int rounds, Verdicts verdicts, PrintWriter progress)
      throws InterruptedException {
    try (var toEtcd = etcd.connect(LocalCluster.NODES);
        var toKelvin = kelvin.connect(LocalCluster.NODES)) {
      // The first also bears the warm-up of the generator, which must not count against etcd.
      var ofKelvin = new LargeKubernetes(kelvin, toKelvin, progress);
      ofKelvin.warmUp();
      var ofEtcd = new LargeKubernetes(etcd, toEtcd, progress);
      ofEtcd.warmUp();
      for (int round = 0; round < rounds; round++) {
        ofKelvin.round(round);
        ofEtcd.round(round);
      }
      ofKelvin.onFullMachine();
      ofEtcd.onFullMachine();
      ofEtcd.samples.judge(ofKelvin.samples, verdicts);
    }
  }

  private void warmUp() throws InterruptedException {
    var cold = servers.during(() -> compact(WARM_UP_INTERVALS));
    samples.atMost("write in the warm-up, p99 ms", millis(cold.writeNanos(), 99), 1, 1);
    samples.atMost("memory, MiB", largestMib(Proc.residentBytes(cluster.pids())), 0.6, 0);
    ownMemory("memory without mapped files, MiB");
  }

  private void onFullMachine() throws InterruptedException {
    try (var loops = Executors.newCachedThreadPool()) {
      for (int core = 0; core < Runtime.getRuntime().availableProcessors(); core++) {
        loops.execute(
            () -> {
              while (!Thread.interrupted()) {
                Thread.onSpinWait();
              }
            });
      }
      try {
        servers.during(() -> compact(1));
        ownMemory("memory of a member on a full machine, MiB");
      } finally {
        loops.shutdownNow();
      }
    }
  }

  private void ownMemory(String what) {
    samples.atMost(what, largestMib(Proc.anonymousBytes(cluster.pids())), 1.5, 0);
  }

  private void round(int number) throws InterruptedException {
    long cpuNanos = Proc.cpuNanos(cluster.pids());
    long wakeUps = Proc.wakeUps(cluster.pids());
    var steady = servers.during(() -> compact(1));
    samples.atMost("CPU s", (Proc.cpuNanos(cluster.pids()) - cpuNanos) / 1e9, 0.55, 1);
    double writes = (double) steady.writeNanos().getTotalCount();
    samples.shown("wake-ups for each write", (Proc.wakeUps(cluster.pids()) - wakeUps) / writes, 1);
    samples.atMost("write, p50 ms", millis(steady.writeNanos(), 50), 0.6, 2);
    samples.atMost("write, p99 ms", millis(steady.writeNanos(), 99), 0.3, 1);
    samples.atMost("write to watcher, p50 ms", millis(steady.eventNanos(), 50), 0.8, 2);
    var disturbed =
        servers.during(
            () -> {
              var list = Cost.of(cluster, () -> servers.listPods(number));
              samples.atMost("all pods listed, s", list.seconds(), 0.5, 2);
            });
    samples.shown("write during the list, p99 ms", millis(disturbed.writeNanos(), 99), 1);
  }

  private void compact(int intervals) {
    for (int i = 0; i < intervals; i++) {
      long end = System.nanoTime() + Compactions.INTERVAL.toNanos();
      compactions.next();
      Pause.until(end);
    }
  }

  private static double millis(Histogram nanos, double percentile) {
    return nanos.getValueAtPercentile(percentile) / 1e6;
  }

  private static double largestMib(List<Long> bytes) {
    return Collections.max(bytes) / (double) (1 << 20);
  }
}
