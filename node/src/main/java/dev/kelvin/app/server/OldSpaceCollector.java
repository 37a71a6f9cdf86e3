package dev.kelvin.app.server;

import java.lang.management.ManagementFactory;
import java.lang.management.MemoryPoolMXBean;
import java.util.function.LongSupplier;
import javax.management.NotificationEmitter;
import org.jspecify.annotations.NullMarked;

/**
 * Collects old space when most of it may be garbage. Under a heavy load, requests outlive young
 * space. The JVM would let old space grow with them up to the size of the heap, which is gigabytes
 * without a memory limit.
 */
@NullMarked
final class OldSpaceCollector {
  /** Less growth is not worth the pause of a full collection. */
  private static final long MIN_GROWTH_BYTES = 96 << 20;

  /** The node works at least this multiple of a pause before the next one. */
  private static final int WORK_PER_PAUSE = 7;

  private final LongSupplier nanos;
  private final Runnable collect;
  private long earliestNanos;

  OldSpaceCollector(LongSupplier nanos, Runnable collect) {
    this.nanos = nanos;
    this.collect = collect;
    earliestNanos = nanos.getAsLong();
  }

  /** Looks after each collection, until the process ends. */
  static void start() {
    var collector = new OldSpaceCollector(System::nanoTime, System::gc);
    for (var pool : ManagementFactory.getMemoryPoolMXBeans()) {
      if (pool.getName().equals("PS Old Gen")) {
        for (var bean : ManagementFactory.getGarbageCollectorMXBeans()) {
          ((NotificationEmitter) bean)
              .addNotificationListener((_, _) -> collector.look(pool), null, null);
        }
      }
    }
  }

  private void look(MemoryPoolMXBean old) {
    if (MemoryTrimmer.pauseIsShort()) {
      look(old.getUsage().getUsed(), old.getCollectionUsage().getUsed());
    }
  }

  /** Takes what old space holds now, and what it held after the last full collection. */
  void look(long usedBytes, long liveBytes) {
    long beginNanos = nanos.getAsLong();
    if (usedBytes - liveBytes > Math.max(MIN_GROWTH_BYTES, liveBytes)
        && beginNanos - earliestNanos >= 0) {
      collect.run();
      long endNanos = nanos.getAsLong();
      earliestNanos = endNanos + WORK_PER_PAUSE * (endNanos - beginNanos);
    }
  }
}
