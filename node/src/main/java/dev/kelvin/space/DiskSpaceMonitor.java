package dev.kelvin.space;

import dev.kelvin.proto.report.DiskSizes;
import dev.kelvin.replica.DiskSpace;
import dev.kelvin.task.PeriodicTask;
import java.io.IOException;
import java.util.concurrent.Executors;
import java.util.concurrent.ScheduledExecutorService;
import org.jboss.logging.Logger;

/**
 * Has the {@link DiskRule} evaluated every 100 ms, because a fast disk can fill the reserve within
 * a second, and tells the replica what follows for writes and the log.
 *
 * <p>What happens when the node is short of space is in {@code replica.SpaceAdmission}, which
 * refuses writes, and in {@link LowSpaceHandover}.
 */
public final class DiskSpaceMonitor implements AutoCloseable {
  private static final Logger LOG = Logger.getLogger("kelvin.member");
  public static final long PERIOD_MILLIS = 100;

  /** Writes that found the disk full are tried again once in this number of checks. */
  private static final int LOOKS_PER_TRY = 10;

  /** A decision, and the sizes for which it was made. */
  public record Verdict(DiskSizes sizes, DiskRule.Decision decision) {}

  /** Measures and decides. */
  public interface Check {
    Verdict run() throws IOException;
  }

  private final String where;
  private final Check check;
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
   * @param tryAgain called about once a second, to retry writes that wait for space and to look for
   *     other failures
   */
  public DiskSpaceMonitor(String where, Check check, DiskSpace space, Runnable tryAgain) {
    this.where = where;
    this.check = check;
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
      var verdict = check.run();
      var decision = verdict.decision();
      space.makesRoom(decision.writesWait());
      space.belowReserve(decision.refusesWrites());
      space.tight(decision.shortensLog());
      space.limit(applied + decision.admittedBytes());
      report(decision.refusesWrites(), verdict.sizes());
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

  private void report(boolean now, DiskSizes sizes) {
    if (now == below) {
      return;
    }
    below = now;
    long reserve = sizes.getReserveBytes();
    long bytes = sizes.getFreeBytes() + reserve;
    if (now) {
      LOG.errorf(
          "disk short: %s usable in %s, reserve %s: as leader this node refuses writes that add data; free space, delete keys and compact, or give it a larger disk or --disk-size",
          mib(bytes), where, mib(reserve));
    } else {
      LOG.infof(
          "disk has space again: %s usable in %s, reserve %s%s",
          mib(bytes),
          where,
          mib(reserve),
          bytes < reserve ? "; history gives way to the next writes" : "");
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
