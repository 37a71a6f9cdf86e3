package dev.kelvin.bench.cluster;

import dev.kelvin.bench.load.Proc;
import dev.kelvin.bench.load.Work;

/**
 * The cost of a step.
 *
 * @param seconds the time that it took
 * @param cpuSeconds the CPU time of a cluster's nodes meanwhile
 */
public record Cost(double seconds, double cpuSeconds) {
  public static Cost of(LocalCluster cluster, Work work) throws InterruptedException {
    var pids = cluster.pids();
    long cpuNanos = Proc.cpuNanos(pids);
    long begin = System.nanoTime();
    work.run();
    return new Cost((System.nanoTime() - begin) / 1e9, (Proc.cpuNanos(pids) - cpuNanos) / 1e9);
  }
}
