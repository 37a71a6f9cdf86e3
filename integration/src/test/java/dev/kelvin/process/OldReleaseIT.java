package dev.kelvin.process;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertNotEquals;

import dev.kelvin.checker.process.NodeProcess;
import dev.kelvin.error.ApiError;
import java.nio.file.Path;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

@Tag("slow")
class OldReleaseIT {
  private static final String REFUSAL = ApiError.RELEASE_TOO_OLD.text();

  @TempDir Path dir;

  @Test
  void membersBeforeTheLastReleaseAreUpgradedOnlyTogether() throws Exception {
    var old = Releases.launcher(Releases.BEFORE_LAST);
    try (var cluster = LocalCluster.start(old, dir);
        var late = new NodeProcess(dir, "late")) {
      var first = cluster.nodes.getFirst();
      var last = cluster.nodes.getLast();
      last.stop();
      last.runs(NodeProcess.KELVIN).start().awaitOutput(REFUSAL);
      Kv.put(first, "k", "without the new member");
      assertNotEquals(200, last.httpStatus("/readyz"));

      // The slip can be taken back.
      last.stop();
      assertEquals("without the new member", Kv.read(last.runs(old).start().awaitReady(), "k"));

      for (var node : cluster.nodes) {
        node.stop();
      }
      cluster.nodes.forEach(node -> node.runs(NodeProcess.KELVIN).start());
      for (var node : cluster.nodes) {
        assertEquals("without the new member", Kv.read(node.awaitReady(), "k"));
      }
      late.runs(old).start("--join=" + first.peerAddress()).awaitOutput(REFUSAL);
    }
  }
}
