package dev.kelvin.bench.scenario;

import dev.kelvin.bench.cluster.LocalCluster;
import dev.kelvin.bench.load.Load;
import dev.kelvin.bench.load.Op;
import dev.kelvin.bench.load.PacedPuts;
import dev.kelvin.bench.report.Verdicts;
import java.io.PrintWriter;
import java.time.Duration;
import java.util.List;

/**
 * Measures the memory, the pages of a list and the restart of nodes with a million keys. The keys
 * have 64 bytes, and the values 1 KiB.
 */
public final class Million {
  private static final int KEYS = 1_000_000;
  private static final int KEY_LENGTH = 64;
  private static final int VALUE_LENGTH = 1024;
  private static final double MEMORY_LIMIT_MIB = 1024;
  private static final double RESTART_LIMIT_MILLIS = 5000;

  /** How many revisions lists are older than the current one. */
  private static final int[] BEHIND = {0, 10_000};

  private Million() {}

  /**
   * Measures two clusters that are empty and serve requests, and adds the results to {@code
   * verdicts}.
   */
  public static void run(
      LocalCluster etcd,
      LocalCluster kelvin,
      Comparison.Settings settings,
      Verdicts verdicts,
      PrintWriter progress)
      throws InterruptedException {
    var memory = new double[2];
    var pageMillis = new double[BEHIND.length][2];
    var shortListPageMillis = new double[BEHIND.length][2];
    var restart = new double[2];
    var restartCpu = new double[2];
    var clusters = List.of(etcd, kelvin);
    for (int i = 0; i < clusters.size(); i++) {
      var cluster = clusters.get(i);
      progress.printf("%s: writing a million keys%n", cluster.title());
      progress.flush();
      var plan =
          new Load.Plan(
              Op.FILL,
              KEYS,
              KEY_LENGTH,
              VALUE_LENGTH,
              settings.clients(),
              0,
              Duration.ZERO,
              Duration.ZERO,
              cluster.pids());
      try (var connections = cluster.connect(settings.connections())) {
        Load.run(plan, connections);
      }
      memory[i] = Comparison.largestMib(cluster);
      int system = i;
      try (var others = cluster.connect(settings.connections())) {
        PacedPuts.run(
            others,
            Pages.PUTS_PER_SECOND,
            () -> {
              for (int b = 0; b < BEHIND.length; b++) {
                shortListPageMillis[b][system] =
                    Pages.millis(cluster, KEY_LENGTH, Pages.FEW_KEYS, BEHIND[b]);
                pageMillis[b][system] = Pages.millis(cluster, KEY_LENGTH, KEYS, BEHIND[b]);
              }
            });
      }
      var start = cluster.restartFollower();
      restart[i] = start.took().toMillis();
      restartCpu[i] = start.cpuSeconds();
    }
    verdicts.under(
        "1 million keys, memory of the largest node, MiB",
        memory[0],
        memory[1],
        MEMORY_LIMIT_MIB,
        0);
    for (int b = 0; b < BEHIND.length; b++) {
      var when = BEHIND[b] == 0 ? "" : ", %,d revisions behind".formatted(BEHIND[b]);
      verdicts.atMost(
          "1 million keys, a page of 500" + when + ", ms",
          pageMillis[b][0],
          pageMillis[b][1],
          Pages.TARGET,
          2);
      verdicts.under(
          "… in times of a page of 500 among 10,000 keys",
          pageMillis[b][0] / shortListPageMillis[b][0],
          pageMillis[b][1] / shortListPageMillis[b][1],
          2,
          2);
    }
    verdicts.under(
        "1 million keys, restart to serving, ms", restart[0], restart[1], RESTART_LIMIT_MILLIS, 0);
    verdicts.shown("1 million keys, restart to serving, CPU s", restartCpu[0], restartCpu[1], 2);
  }
}
