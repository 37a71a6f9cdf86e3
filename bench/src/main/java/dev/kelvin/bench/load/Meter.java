package dev.kelvin.bench.load;

import java.lang.management.ManagementFactory;
import java.util.List;
import java.util.Map;
import org.HdrHistogram.AbstractHistogram;

/** Measures time and CPU use, beginning with its creation. */
final class Meter {
  private final List<Long> pids;
  private final long begin;
  private final long serverCpu;
  private final long ownCpu = ownCpuNanos();

  /**
   * @param pids the processes whose CPU and memory are measured; may be empty
   */
  Meter(List<Long> pids) {
    this.pids = pids;
    this.serverCpu = Proc.cpuNanos(pids);
    // The clock starts last, because the first reading of CPU times is slow.
    this.begin = System.nanoTime();
  }

  LoadResult result(
      Op op, AbstractHistogram latency, Map<String, Long> errors, long comparisonsLost) {
    double seconds = (System.nanoTime() - begin) / 1e9;
    long own = ownCpuNanos() - ownCpu;
    long server = pids.isEmpty() ? -1 : Proc.cpuNanos(pids) - serverCpu;
    return new LoadResult(
        op,
        seconds,
        latency.getTotalCount(),
        errors,
        comparisonsLost,
        0,
        latency,
        server,
        Proc.residentBytes(pids),
        own);
  }

  private static long ownCpuNanos() {
    return ManagementFactory.getPlatformMXBean(com.sun.management.OperatingSystemMXBean.class)
        .getProcessCpuTime();
  }
}
