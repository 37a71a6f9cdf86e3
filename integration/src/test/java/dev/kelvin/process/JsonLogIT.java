package dev.kelvin.process;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import dev.kelvin.checker.process.NodeProcess;
import dev.kelvin.checker.process.Place;
import java.nio.file.Path;
import java.util.List;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

@Tag("beside-others")
class JsonLogIT {
  @TempDir Path dir;

  /** Quarkus warns of an unknown setting before it has configured its log. */
  @Test
  void everyLineIsJsonAlsoThoseOfQuarkus() throws Exception {
    var launcher = List.of("env", "KELVIN_JAVA_OPTS=-Dquarkus.no-such-setting=1");
    try (var node = new NodeProcess(dir, "n1", Place.onLoopback().startedBy(launcher))) {
      node.start("--log-json", "--bootstrap").awaitReady();
      node.stop();
      assertTrue(node.output().contains("quarkus.no-such-setting"), node.output());
      assertEquals(
          List.of(), node.output().lines().filter(line -> !line.startsWith("{\"")).toList());
    }
  }
}
