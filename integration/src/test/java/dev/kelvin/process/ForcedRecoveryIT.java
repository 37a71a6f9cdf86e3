package dev.kelvin.process;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertNotEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import dev.kelvin.checker.process.NodeProcess;
import java.nio.file.Path;
import org.jspecify.annotations.NullMarked;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

@NullMarked
@Tag("slow")
class ForcedRecoveryIT {
  private static final String FORCE = "--force-new-cluster";

  private static long cluster(NodeProcess node) {
    return node.status().getHeader().getClusterId();
  }

  @Test
  void aForgottenFlagDoesNotSplitTheClusterAfterAPowerFailure(@TempDir Path dir) throws Exception {
    try (var survivor = new NodeProcess(dir, "n1");
        var other = new NodeProcess(dir, "n2")) {
      survivor.start("--bootstrap").awaitReady();
      survivor.kill();
      survivor.start(FORCE).awaitReady();
      assertTrue(
          survivor.status().getHeader().getRevision() > 1_000_000,
          "even a lone member skips revisions");
      other.start("--join", survivor.peerAddress()).awaitReady();
      long id = cluster(survivor);

      survivor.kill();
      other.kill();
      survivor.start(FORCE).awaitOutput("it has worked already");
      other.start().awaitReady();
      survivor.awaitReady();
      assertEquals(id, cluster(survivor));

      survivor.kill();
      survivor.start().awaitReady();
      other.kill();
      survivor.kill();
      survivor.start(FORCE).awaitReady();
      assertNotEquals(id, cluster(survivor));
    }
  }
}
