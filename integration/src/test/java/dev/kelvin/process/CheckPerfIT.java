package dev.kelvin.process;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import dev.kelvin.checker.process.NodeProcess;
import dev.kelvin.testing.Tools;
import java.nio.file.Path;
import java.util.stream.Collectors;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** A minute of etcdctl's load. Its verdict on speed depends on the machine, and does not count. */
@Tag("slow")
@Tag("release")
class CheckPerfIT {
  @TempDir Path dir;

  @Test
  void checkPerfMeetsNoErrorAndCleansUp() {
    Tools.assumeOnPath("etcdctl");
    try (var cluster = LocalCluster.start(dir)) {
      var addresses = cluster.nodes.stream().map(NodeProcess::clientAddress);
      var all = new Etcdctl(addresses.collect(Collectors.joining(",")));

      var check = all.run("--dial-timeout=20s", "check", "perf", "--load=s", "--auto-compact");

      assertTrue(check.out().contains("Throughput"), check::toString);
      assertFalse(check.out().contains("too many errors"), check::toString);
      assertEquals("", all.ok("get", "--prefix", "/etcdctl-check-perf/", "--keys-only"));
      assertTrue(all.refused("get", "any", "--rev=2").contains("has been compacted"));
      cluster.awaitEqualHashes();
    }
  }
}
