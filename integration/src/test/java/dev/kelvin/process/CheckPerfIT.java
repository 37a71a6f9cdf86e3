package dev.kelvin.process;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import dev.kelvin.checker.process.NodeProcess;
import dev.kelvin.testing.Tools;
import java.nio.file.Path;
import java.util.concurrent.TimeUnit;
import java.util.stream.Collectors;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** A minute of load, of which etcdctl judges the latency. So no other test runs beside it. */
@Tag("slow")
@Tag("release")
class CheckPerfIT {
  @TempDir Path dir;

  @Test
  void theSmallLoadOfCheckPerfPasses() throws Exception {
    Tools.assumeOnPath("etcdctl");
    try (var cluster = LocalCluster.start(dir)) {
      var addresses = cluster.nodes.stream().map(NodeProcess::clientAddress);
      var all = new Etcdctl(addresses.collect(Collectors.joining(",")));
      try (var check = all.start("check", "perf", "--load=s", "--auto-compact")) {
        var said = new StringBuilder();
        assertTrue(check.process.waitFor(120, TimeUnit.SECONDS));
        while (!check.quiet()) {
          said.append(check.line()).append('\n');
        }
        assertEquals(0, check.process.exitValue(), said::toString);
        assertTrue(said.indexOf("PASS") >= 0 && said.indexOf("FAIL") < 0, said::toString);
      }
      assertFalse(all.ok("endpoint", "health").contains("unhealthy"));
    }
  }
}
