package dev.kelvin.bench.cluster;

import java.util.List;
import org.jspecify.annotations.NullMarked;

/**
 * What makes one machine resemble a cloud.
 *
 * @param roundTripMillis added to each round trip between nodes, but not to those of clients
 * @param syncMillis added to each fsync and fdatasync
 */
@NullMarked
public record Delays(int roundTripMillis, int syncMillis) {
  /**
   * The program that delays syncs. A preloaded library would not reach etcd, which calls the kernel
   * itself.
   */
  public static final String TRACER = "strace";

  public static final Delays NONE = new Delays(0, 0);

  /** The beginning of a node's command. Other system calls than syncs do not stop in the tracer. */
  List<String> wrapper() {
    return syncMillis == 0
        ? List.of()
        : List.of(
            TRACER,
            "--daemonize",
            "--follow-forks",
            "--seccomp-bpf",
            "--output=/dev/null",
            "--signal=none",
            "--trace=fsync,fdatasync",
            "--inject=fsync,fdatasync:delay_exit=" + syncMillis + "ms");
  }

  public String title() {
    return roundTripMillis + " ms" + (syncMillis == 0 ? "" : ", fsync " + syncMillis + " ms");
  }
}
