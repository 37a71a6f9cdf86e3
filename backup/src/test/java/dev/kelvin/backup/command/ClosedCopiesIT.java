package dev.kelvin.backup.command;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import dev.kelvin.checker.process.NodeProcess;
import dev.kelvin.checker.process.TestCa;
import dev.kelvin.client.HistoryMethods;
import dev.kelvin.client.Method;
import dev.kelvin.client.ServerException;
import dev.kelvin.proto.etcdserverpb.AuthStatusRequest;
import dev.kelvin.proto.history.ChangesRequest;
import dev.kelvin.proto.history.HoldRequest;
import java.nio.file.Path;
import java.util.ArrayList;
import org.jspecify.annotations.NullMarked;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Data never flows into a more open cluster. */
@NullMarked
@Tag("slow")
class ClosedCopiesIT {
  @TempDir Path directory;

  @Test
  void aStandbyClosesWithItsPrimaryAlthoughTheBackupHasNoLogin() throws Exception {
    var shared = Backup.inDirectory(directory, "");
    try (var primary = new Site(shared, 1, "");
        var standby = new Site(shared, 1, "")) {
      primary.startWriter();
      primary.nodes.put("key", "open");
      standby.startFollower();
      standby.awaitRevision(2);
      long cluster = primary.standing().timelineId();
      var before =
          ChangesRequest.newBuilder()
              .setClusterId(cluster)
              .setAfter(
                  primary.client.call(
                      HistoryMethods.HOLD,
                      HoldRequest.newBuilder().setClusterId(cluster).setName("test").build()))
              .build();
      long process = primary.client.call(HistoryMethods.CHANGES, before).getProcessId();
      primary.succeeded(primary.kelvin("user", "add", "root:secret"));
      primary.succeeded(primary.kelvin("auth", "enable"));
      primary.succeeded(primary.kelvin("put", "key", "closed", "--user=root:secret"));
      standby.await(
          "a demand to log in",
          () ->
              standby
                  .client
                  .call(Method.AUTH_STATUS, AuthStatusRequest.getDefaultInstance())
                  .getEnabled());

      assertThrows(
          ServerException.class, () -> primary.client.call(HistoryMethods.CHANGES, before));
      var known = before.toBuilder().setProcessId(process);
      var last = primary.client.call(HistoryMethods.CHANGES, known.build());
      assertTrue(last.getRecordsList().getLast().getUserChange().hasEnable(), last::toString);
      assertEquals(last.getThrough(), last.getNow().getPosition());
      assertThrows(
          ServerException.class,
          () ->
              primary.client.call(
                  HistoryMethods.CHANGES, known.setAfter(last.getThrough()).build()));
    }
  }

  @Test
  void whatCertificatesGuardGoesIntoNoOpenCluster() throws Exception {
    var ca = new TestCa(directory, "ca");
    var options = new ArrayList<>(ca.serverOptions(ca.issue("node")));
    options.add("--bootstrap");
    try (var closed = new NodeProcess(directory, "closed")) {
      closed.start(options.toArray(String[]::new)).awaitReady();
      var shared = Backup.inDirectory(directory, closed.clientAddress());
      shared.ok("save", ca.clientOptions(ca.issueFor("app")).toArray(String[]::new));
      var timeline = shared.files(".db.zst").getFirst();
      try (var open = new Site(shared, 1, "");
          var locked = new Site(shared, 1, "secret")) {
        var id = directory.resolve("target").relativize(timeline).getName(0);
        open.failed(
            open.backup.run("restore", "--prefix=a", "--at=1", "--timeline=" + id, "--yes"),
            "demands client certificates");
        open.startFollower();
        locked.startFollower();
        open.awaitReason("ClusterRefused");
        locked.awaitRevision(1);
        assertFalse(open.standing().hasData());
      }
    }
  }
}
