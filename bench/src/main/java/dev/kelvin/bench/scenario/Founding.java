package dev.kelvin.bench.scenario;

import dev.kelvin.bench.cluster.LocalCluster;
import dev.kelvin.bench.load.Proc;
import dev.kelvin.bench.report.Verdicts;
import java.io.IOException;
import java.io.PrintWriter;
import java.util.List;
import org.jspecify.annotations.NullMarked;

/** Measures the start of a new cluster, and the restart of one member. */
@NullMarked
public final class Founding {
  /** What the page of a run says about the measurement. */
  public static final String DESCRIPTION =
      """
      Three members start at once with empty disks and `--initial-cluster`. Then a follower \
      restarts. The times end when they serve linearizable reads.""";

  private Founding() {}

  /** Empties two clusters that have been started, and adds the results to {@code verdicts}. */
  public static void run(
      LocalCluster etcd, LocalCluster kelvin, int rounds, Verdicts verdicts, PrintWriter progress)
      throws IOException, InterruptedException {
    var ofEtcd = new Samples(etcd.title(), progress);
    var ofKelvin = new Samples(kelvin.title(), progress);
    for (var cluster : List.of(etcd, kelvin)) {
      cluster.wipe();
    }
    for (int round = 0; round < rounds; round++) {
      measure(etcd, ofEtcd);
      measure(kelvin, ofKelvin);
    }
    ofEtcd.judge(ofKelvin, verdicts);
  }

  private static void measure(LocalCluster cluster, Samples samples)
      throws IOException, InterruptedException {
    long begin = System.nanoTime();
    cluster.foundTogether();
    samples.shown("three new members, s", (System.nanoTime() - begin) / 1e9, 2);
    samples.shown("three new members, CPU s", Proc.cpuNanos(cluster.pids()) / 1e9, 2);
    var restart = cluster.restartFollower();
    samples.shown("restart of a follower, s", restart.took().toMillis() / 1e3, 2);
    samples.shown("restart of a follower, CPU s", restart.cpuSeconds(), 2);
    cluster.wipe();
  }
}
