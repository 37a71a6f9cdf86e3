package dev.kelvin.operator.children;

import dev.kelvin.operator.crd.Storage;
import dev.kelvin.sizing.MemoryShares;
import io.fabric8.kubernetes.api.model.EnvVar;
import io.fabric8.kubernetes.api.model.Quantity;
import java.util.Map;
import java.util.Optional;
import java.util.regex.Pattern;

/**
 * Divides the memory limit of a container between the parts of its node, so that the node stays
 * below the limit under load.
 *
 * @param heap maximum size of the Java heap in bytes
 * @param memtable bytes for data that the store has not flushed
 * @param cache bytes for blocks read from the store
 */
record MemoryBudget(long heap, long memtable, long cache) {
  private static final long MIB = 1 << 20;
  private static final String JAVA_OPTIONS = "JDK_JAVA_OPTIONS";
  private static final Pattern HEAP_OPTION = Pattern.compile("-Xm[sx]|HeapSize=");

  /** Divides a limit, which is given in bytes. */
  static MemoryBudget of(long limit) {
    var shares = new MemoryShares(limit);
    return new MemoryBudget(
        shares.defaultHeapBytes(), shares.memtableBytes(), shares.blockCacheBytes());
  }

  /** The budget of a cluster's nodes; empty if their memory is not limited. */
  static Optional<MemoryBudget> of(Effective effective) {
    // A node needs several times its memtables as free disk space.
    long fitting = Math.max(4 * MIB, effective.storageBytes() / 32);
    return limitBytes(effective)
        .map(limit -> of(limit - dataBytes(effective, limit)))
        .map(
            shares ->
                new MemoryBudget(shares.heap, Math.min(shares.memtable, fitting), shares.cache));
  }

  static Optional<Long> limitBytes(Effective effective) {
    return Optional.ofNullable(MemberResources.of(effective))
        .map(resources -> resources.getLimits())
        .map(limits -> limits.get("memory"))
        .map(limit -> Quantity.getAmountInBytes(limit).longValue());
  }

  /**
   * The part of the limit for data that is kept in memory: at most half. A larger {@code
   * storage.size} was not chosen for this limit, because the default size is meant for disks.
   */
  static long dataBytes(Effective effective, long limitBytes) {
    return effective.storage().ephemeral() == Storage.Ephemeral.Memory
        ? Math.min(effective.storageBytes(), limitBytes / 2)
        : 0;
  }

  /** The environment variables that tell a node its budget. */
  Map<String, String> variables() {
    return Map.of(
        JAVA_OPTIONS,
        heapOption(),
        "KELVIN_STORE_MEMTABLE_SIZE",
        memtable / MIB + "MiB",
        "KELVIN_STORE_CACHE_SIZE",
        cache / MIB + "MiB");
  }

  /**
   * Adds the heap to a user's options for the JVM, unless they size it. Returns other variables as
   * they are.
   */
  EnvVar completed(EnvVar own) {
    var options = own.getValue();
    return JAVA_OPTIONS.equals(own.getName())
            && options != null
            && !HEAP_OPTION.matcher(options).find()
        ? new EnvVar(JAVA_OPTIONS, heapOption() + " " + options, null)
        : own;
  }

  private String heapOption() {
    return "-Xmx" + heap / MIB + "m";
  }
}
