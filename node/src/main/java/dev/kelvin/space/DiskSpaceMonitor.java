package dev.kelvin.space;

import dev.kelvin.replica.DiskSpace;
import dev.kelvin.task.PeriodicTask;
import java.io.IOException;
import java.util.concurrent.Executors;
import java.util.concurrent.ScheduledExecutorService;
import java.util.function.LongConsumer;
import java.util.function.LongSupplier;
import org.jboss.logging.Logger;

/**
 * Monitors how much of the data's {@link Volume} is usable. It checks this every 100 ms, because a
 * fast disk can fill the reserve within a second.
 *
 * <p>When less than the reserve is usable, the node is short of space. This ends when an eighth
 * more than the reserve is usable, so that the state does not change with every file.
 *
 * <p>What happens then is in {@code replica.SpaceAdmission}, which refuses writes, and in {@link
 * LowSpaceHandover}.
 */
public final class DiskSpaceMonitor implements AutoCloseable {
  private static final Logger LOG = Logger.getLogger("kelvin.member");
  private static final long PERIOD_MILLIS = 100;

  /** Writes that found the disk full are tried again once in this number of checks. */
  private static final int LOOKS_PER_TRY = 10;

  /** Measures the bytes that the node can still use. */
  public interface Usable {
    long bytes() throws IOException;
  }

  private final String where;
  private final Usable usable;
  private final LongSupplier reserve;
  private final long logBytes;
  private final LongConsumer measured;
  private final DiskSpace space;
  private final Runnable tryAgain;
  private final ScheduledExecutorService timer =
      Executors.newSingleThreadScheduledExecutor(
          Thread.ofPlatform().name("kelvin-space").daemon().factory());
  private boolean below;
  private long looks;
  private String trouble = "";

  /**
   * @param where the data directory, for log messages
   * @param reserve bytes that are kept for operations that free space
   * @param logBytes the largest size of the log
   * @param measured called after each check with the usable bytes beyond the reserve
   * @param tryAgain called about once a second, to retry writes that wait for space and to look for
   *     other failures
   */
  public DiskSpaceMonitor(
      String where,
      Usable usable,
      LongSupplier reserve,
      long logBytes,
      DiskSpace space,
      LongConsumer measured,
      Runnable tryAgain) {
    this.where = where;
    this.usable = usable;
    this.reserve = reserve;
    this.logBytes = logBytes;
    this.measured = measured;
    this.space = space;
    this.tryAgain = tryAgain;
  }

  /** Checks once before it returns, then periodically. */
  public void start() {
    look();
    PeriodicTask.start(timer, PERIOD_MILLIS, "The check of disk space", this::look);
  }

  void look() {
    try {
      // What was applied before the measurement is part of it.
      long applied = space.appliedBytes();
      long bytes = usable.bytes();
      long needed = reserve.getAsLong();
      judge(bytes, needed);
      space.tight(bytes - needed < logBytes);
      space.limit(applied + Math.min(bytes - needed, space.quotaRoomBytes()));
      measured.accept(bytes - needed);
      trouble = "";
    } catch (IOException e) {
      space.limit(Long.MAX_VALUE);
      if (!trouble.equals(e.toString())) {
        trouble = e.toString();
        LOG.warnf("cannot tell how much of %s is usable: %s", where, e);
      }
    }
    looks++;
    if (looks % LOOKS_PER_TRY == 0) {
      tryAgain.run();
    }
  }

  private void judge(long bytes, long reserve) {
    boolean now = below ? bytes < reserve + reserve / 8 : bytes < reserve && !space.makesRoom();
    if (now == below) {
      return;
    }
    below = now;
    space.belowReserve(now);
    if (now) {
      LOG.errorf(
          "disk short: %s usable in %s, reserve %s: as leader this node refuses writes that add data; free space, delete keys and compact, or give it a larger disk or --disk-size",
          mib(bytes), where, mib(reserve));
    } else {
      LOG.infof(
          "disk has space again: %s usable in %s, reserve %s", mib(bytes), where, mib(reserve));
    }
  }

  private static String mib(long bytes) {
    return "%.1f MiB".formatted(bytes / 1048576.0);
  }

  @Override
  public void close() {
    timer.shutdownNow();
  }
}
