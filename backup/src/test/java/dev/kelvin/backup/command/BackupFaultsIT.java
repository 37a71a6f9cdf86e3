package dev.kelvin.backup.command;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import dev.kelvin.checker.process.ServerProcess;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Collections;
import java.util.Random;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** A backup under load, while the leader, the writer and S3 fail. */
@Tag("slow")
class BackupFaultsIT {
  /** Longer than the interval at which a writer moves its hold. */
  private static final int OUTAGE_SECONDS = Integer.getInteger("kelvin.outage.seconds", 15);

  @TempDir Path directory;

  @Test
  void restoresEqualTheHistory() throws Exception {
    try (var s3 = new S3Server(directory);
        var nodes = new Nodes(directory, 3)) {
      var backup = s3.backup("http", "s3://target/a b/c", nodes);
      CheckingClient history;
      try (var writer = new WriterProcess(backup, "--schedule=* * * * *")) {
        writer.awaitReason("Running");
        history = new CheckingClient(nodes);
        try (history) {
          causeFaults(nodes, s3, writer);
        }
        writer.await("on schedule", () -> writer.status().getAsJsonArray("snapshots").size() > 1);
        assertEquals("[]", writer.status().get("gaps").toString());
        assertEquals(0, writer.stop());
      }
      try (var left = Files.newDirectoryStream(directory, "kelvin-backup-*")) {
        assertFalse(left.iterator().hasNext(), "temporary files of the killed writer");
      }
      assertTrue(backup.ok("verify").get("restored").getAsBoolean());
      compare(backup, history);
      backup.restore();
      try (var restored =
          new Nodes(
              directory, 1, "--from-snapshot=" + backup.restoredFile(), "--bump-revision=0")) {
        assertEquals(nodes.state(), restored.state());
      }
    }
  }

  private static void causeFaults(Nodes nodes, S3Server s3, WriterProcess writer) throws Exception {
    writer.awaitRevision(20);
    killLeader(nodes);
    writer.kill();
    writer.startAgain();
    writer.awaitReason("Running");
    s3.kill();
    writer.awaitReason("TargetUnreachable");
    killLeader(nodes);
    writer.await(
        "lagging", () -> writer.status().get("lagSeconds").getAsDouble() > OUTAGE_SECONDS + 2);
    s3.startAgain();
    writer.awaitReason("Running");
  }

  private static void killLeader(Nodes nodes) throws InterruptedException {
    var leader = ServerProcess.awaitLeader(nodes.all);
    leader.kill();
    leader.start().awaitReady();
  }

  private static void compare(Backup backup, CheckingClient history) throws IOException {
    var states = new ArrayList<>(history.states.values());
    Collections.shuffle(states, new Random(1));
    for (var state : states.subList(0, 10)) {
      assertEquals(state, backup.restore("--at=" + state.revision()));
    }
    var times =
        new ArrayList<>(
            history.revisions.tailMap(history.revisions.firstKey().plusSeconds(11)).keySet());
    Collections.shuffle(times, new Random(1));
    for (var time : times.subList(0, 5)) {
      // Marks have whole milliseconds.
      var restored = backup.restore("--at=" + time.minusMillis(1));
      assertTrue(restored.revision() <= history.revisions.get(time), "written after " + time);
      assertTrue(
          restored.revision() >= history.revisions.floorEntry(time.minusSeconds(10)).getValue(),
          "long before " + time);
      assertEquals(history.states.get(restored.revision()).keys(), restored.keys());
    }
  }
}
