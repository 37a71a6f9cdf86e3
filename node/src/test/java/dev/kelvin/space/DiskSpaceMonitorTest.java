package dev.kelvin.space;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import dev.kelvin.proto.report.DiskSizes;
import dev.kelvin.replica.DiskSpace;
import java.io.IOException;
import java.util.concurrent.atomic.AtomicInteger;
import org.junit.jupiter.api.Test;

class DiskSpaceMonitorTest {
  private final DiskSpace space = new DiskSpace();
  private final AtomicInteger tries = new AtomicInteger();
  private long free;

  private DiskSpaceMonitor.Verdict check() throws IOException {
    if (free == Long.MIN_VALUE) {
      throw new IOException("gone");
    }
    return new DiskSpaceMonitor.Verdict(
        DiskSizes.getDefaultInstance(),
        new DiskRule.Decision(0, free, false, free < 0, 0, false, false, true, false, false, 0));
  }

  @Test
  void writesAreTriedAgainOnceASecond() {
    try (var watch = new DiskSpaceMonitor("here", this::check, space, tries::incrementAndGet)) {
      for (int i = 1; i <= 20; i++) {
        watch.look();
        assertEquals(i / 10, tries.get());
      }
    }
  }

  @Test
  void theLastResultHoldsWhileTheDiskCannotBeRead() {
    try (var watch = new DiskSpaceMonitor("here", this::check, space, tries::incrementAndGet)) {
      free = 1000;
      watch.look();
      free = Long.MIN_VALUE;
      watch.look();
      assertFalse(space.isShort());
      free = -1;
      watch.look();
      free = Long.MIN_VALUE;
      watch.look();
      assertTrue(space.isShort());
    }
  }
}
