package dev.kelvin.bench;

/**
 * The cost of a step.
 *
 * @param seconds the time that it took
 * @param cpuSeconds the CPU time of a cluster's nodes meanwhile
 */
record Cost(double seconds, double cpuSeconds) {
  static Cost of(LocalCluster cluster, Work work) throws InterruptedException {
    var pids = cluster.pids();
    long cpuNanos = Proc.cpuNanos(pids);
    long begin = System.nanoTime();
    work.run();
    return new Cost((System.nanoTime() - begin) / 1e9, (Proc.cpuNanos(pids) - cpuNanos) / 1e9);
  }
}
