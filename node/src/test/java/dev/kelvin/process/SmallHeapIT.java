package dev.kelvin.process;

import static org.junit.jupiter.api.Assertions.assertEquals;

import dev.kelvin.checker.process.NodeProcess;
import dev.kelvin.checker.process.Place;
import java.nio.file.Path;
import java.util.List;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** A node with the smallest heap that the operator gives. */
class SmallHeapIT {
  @TempDir Path dir;

  @Test
  void takesMoreDataThanItsHeapWithALargerCache() throws Exception {
    var launcher = List.of("env", "KELVIN_JAVA_OPTS=-Xmx96m");
    try (var node = new NodeProcess(dir, "n1", Place.onLoopback().startedBy(launcher))) {
      node.start("--bootstrap", "--store-cache-size", "1GiB").awaitReady();
      int keys = 4096;
      Bulk.write(List.of(node), 128, keys);
      assertEquals(1 + keys, node.status().getHeader().getRevision());
    }
  }
}
