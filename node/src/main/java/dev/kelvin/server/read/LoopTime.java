package dev.kelvin.server.read;

import dev.kelvin.server.call.ReadPool;
import dev.kelvin.store.model.Outcome;
import java.lang.management.ManagementFactory;
import java.lang.management.ThreadMXBean;
import java.util.concurrent.TimeUnit;
import java.util.function.LongConsumer;
import java.util.function.LongSupplier;
import java.util.function.Supplier;
import org.jspecify.annotations.NullMarked;
import org.jspecify.annotations.Nullable;

/**
 * Limits the time that an event loop spends on reads from the store. A read has a budget of its
 * own, but thousands can arrive at once. RocksDB also passes the rows of a deleted range without
 * counting them, as long as these are not merged away.
 */
@NullMarked
final class LoopTime {
  private static final long BURST_NANOS = TimeUnit.MILLISECONDS.toNanos(2);

  /** A read that takes longer than the burst keeps others away for this multiple of its time. */
  private static final int PENALTY = 25;

  private static final ThreadMXBean THREADS = ManagementFactory.getThreadMXBean();
  private static final ThreadLocal<LoopTime> OF_THREAD =
      ThreadLocal.withInitial(
          () -> new LoopTime(System::nanoTime, THREADS::getCurrentThreadCpuTime));

  private final LongSupplier clockNanos;

  /** On a full machine, the clock would count the time of other processes. */
  private final LongSupplier cpuNanos;

  private long creditNanos = BURST_NANOS;
  private long creditedAtNanos;

  LoopTime(LongSupplier clockNanos, LongSupplier cpuNanos) {
    this.clockNanos = clockNanos;
    this.cpuNanos = cpuNanos;
    creditedAtNanos = clockNanos.getAsLong();
  }

  /** Returns the result of a read, or null if this thread has spent half of its time on reads. */
  static @Nullable Outcome spend(ReadPool owner, Supplier<@Nullable Outcome> read) {
    return OF_THREAD.get().run(read, owner::charge);
  }

  @Nullable Outcome run(Supplier<@Nullable Outcome> read, LongConsumer charge) {
    long nowNanos = clockNanos.getAsLong();
    creditNanos = Math.min(BURST_NANOS, creditNanos + (nowNanos - creditedAtNanos) / 2);
    creditedAtNanos = nowNanos;
    if (creditNanos <= 0) {
      return null;
    }
    long beginNanos = cpuNanos.getAsLong();
    var outcome = read.get();
    long tookNanos = cpuNanos.getAsLong() - beginNanos;
    creditNanos -= tookNanos > BURST_NANOS ? PENALTY * tookNanos : tookNanos;
    charge.accept(tookNanos);
    return outcome;
  }
}
