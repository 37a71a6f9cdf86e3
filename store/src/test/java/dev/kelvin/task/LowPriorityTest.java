package dev.kelvin.task;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.concurrent.Executors;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.condition.EnabledOnOs;
import org.junit.jupiter.api.condition.OS;

@EnabledOnOs(value = OS.LINUX, disabledReason = "only Linux has a priority for each thread")
class LowPriorityTest {
  /** Field 19 of the status. The name, which is field 2, can contain spaces. */
  private static int nice() throws IOException {
    var status = Files.readString(Path.of("/proc/thread-self/stat"));
    return Integer.parseInt(status.substring(status.lastIndexOf(')') + 2).split(" ")[16]);
  }

  @Test
  void onlyTheNewThreadGivesWay() throws Exception {
    int before = nice();
    try (var thread =
        Executors.newSingleThreadExecutor(LowPriority.of(Thread.ofPlatform().factory()))) {
      assertTrue(thread.submit(LowPriorityTest::nice).get() >= 10);
    }
    assertEquals(before, nice());
  }
}
