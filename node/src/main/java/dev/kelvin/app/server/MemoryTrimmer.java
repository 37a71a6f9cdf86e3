package dev.kelvin.app.server;

import com.sun.management.HotSpotDiagnosticMXBean;
import dev.kelvin.memory.MemoryPlan;
import dev.kelvin.runtime.Node;
import dev.kelvin.task.PeriodicTask;
import java.lang.management.GarbageCollectorMXBean;
import java.lang.management.ManagementFactory;
import java.util.concurrent.Executors;
import java.util.function.LongSupplier;

/**
 * Gives the memory that a burst of requests took back to the system, when the burst is over. The
 * JVM's parallel collector shrinks the heap only in a full collection, and the store frees its
 * memtables only in a flush. A quiet node has no reason for either. The number of collections tells
 * how busy the node is. If it stays busy, a burst is over when the heap has stopped growing.
 */
final class MemoryTrimmer {
  private static final long PERIOD_MILLIS = 15_000;

  /** From this number of collections in a period on, the node is busy. */
  private static final int BUSY = 5;

  /** Up to this number, it is quiet. */
  private static final int QUIET = 1;

  /** With more in pools and caches, the pause of a full collection could cause an election. */
  private static final long MAX_LIVE_BYTES = 256 << 20;

  /**
   * A heap that has grown less since it was trimmed is not worth the pause of a full collection.
   */
  private static final long MIN_GROWTH_BYTES = 16 << 20;

  /** A larger heap is worth it anyway: what kept it large may have become garbage. */
  private static final long MAX_KEPT_BYTES = 128 << 20;

  /** The memtables take more only for the writes of one period. */
  private static final long KEPT_UNFLUSHED_BYTES = 32 << 20;

  private final LongSupplier collections;
  private final LongSupplier heapBytes;
  private final Runnable trimStore;
  private final Runnable trimHeap;
  private long counted;
  private boolean burst;
  private long trimmedBytes;
  private long lastBytes;

  /**
   * @param collections tells the number of collections since the start
   * @param heapBytes tells the size of the heap, including its free space
   */
  MemoryTrimmer(
      LongSupplier collections, LongSupplier heapBytes, Runnable trimStore, Runnable trimHeap) {
    this.collections = collections;
    this.heapBytes = heapBytes;
    this.trimStore = trimStore;
    this.trimHeap = trimHeap;
    counted = collections.getAsLong();
  }

  /** Looks after the memory until the process ends. */
  static void start(Node node) {
    var trimmer =
        new MemoryTrimmer(
            MemoryTrimmer::collections,
            Runtime.getRuntime()::totalMemory,
            () -> node.trimMemory(0),
            MemoryTrimmer::collect);
    var thread = Thread.ofPlatform().name("kelvin-memory").daemon().factory();
    PeriodicTask.start(
        Executors.newSingleThreadScheduledExecutor(thread),
        PERIOD_MILLIS,
        "The look at the memory",
        () -> {
          trimmer.look();
          node.trimMemory(KEPT_UNFLUSHED_BYTES);
        });
  }

  /** Called at the end of each period. */
  void look() {
    long recent = collections.getAsLong() - counted;
    counted += recent;
    boolean growing = heapBytes.getAsLong() > lastBytes + MIN_GROWTH_BYTES;
    burst |= recent >= BUSY;
    if (burst && recent <= QUIET) {
      burst = false;
      trimStore.run();
      trimHeapAbove(Math.min(trimmedBytes + MIN_GROWTH_BYTES, MAX_KEPT_BYTES));
    } else if (!growing) {
      trimHeapAbove(Math.max(trimmedBytes * 3 / 2, MAX_KEPT_BYTES));
    }
    lastBytes = heapBytes.getAsLong();
  }

  private void trimHeapAbove(long bytes) {
    if (heapBytes.getAsLong() > bytes) {
      trimHeap.run();
      trimmedBytes = heapBytes.getAsLong();
    }
  }

  private static long collections() {
    return ManagementFactory.getGarbageCollectorMXBeans().stream()
        .mapToLong(GarbageCollectorMXBean::getCollectionCount)
        .sum();
  }

  static boolean pauseIsShort() {
    return MemoryPlan.PROCESS.liveBytes() <= MAX_LIVE_BYTES;
  }

  /** The limit for free heap holds only for this collection. Under load it would cause more. */
  private static void collect() {
    if (!pauseIsShort()) {
      return;
    }
    var jvm = ManagementFactory.getPlatformMXBean(HotSpotDiagnosticMXBean.class);
    var least = jvm.getVMOption("MinHeapFreeRatio");
    var most = jvm.getVMOption("MaxHeapFreeRatio");
    jvm.setVMOption(least.getName(), "10");
    jvm.setVMOption(most.getName(), "30");
    System.gc();
    jvm.setVMOption(most.getName(), most.getValue());
    jvm.setVMOption(least.getName(), least.getValue());
  }
}
