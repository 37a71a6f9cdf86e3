package dev.kelvin.process;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;

import dev.kelvin.checker.process.NodeProcess;
import dev.kelvin.proto.etcdserverpb.LeaseGrantRequest;
import dev.kelvin.proto.etcdserverpb.SnapshotRequest;
import io.grpc.StatusRuntimeException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Set;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Real nodes, and the leader's disk does not answer for a while. */
@Tag("slow")
class HangingDiskIT {
  private static final long LEASE = 7;
  private static final int TTL_SECONDS = 4;

  /**
   * So many take longer than the lease lasts without them under a new leader, which gives it an
   * election timeout of one second more.
   */
  private static final long RENEWALS =
      TimeUnit.SECONDS.toMillis(TTL_SECONDS + 2) / LeaseKeeper.PERIOD_MILLIS;

  private static final Duration LIMIT = Duration.ofSeconds(20);

  @TempDir Path dir;

  @Test
  void aLeaderWithAHangingDiskIsReplacedAndKeptAliveLeasesSurvive() throws Exception {
    var disks = new ArrayList<LoopDisk>();
    try {
      for (var name : List.of("n1", "n2", "n3")) {
        disks.add(LoopDisk.mount(dir.resolve(name)));
      }
      try (var cluster = LocalCluster.start(dir)) {
        var leader = cluster.leader();
        int at = cluster.nodes.indexOf(leader);
        var other = cluster.nodes.get((at + 1) % 3);
        other
            .leases()
            .leaseGrant(LeaseGrantRequest.newBuilder().setID(LEASE).setTTL(TTL_SECONDS).build());
        try (var keeper = new LeaseKeeper(cluster.nodes, at, Set.of(LEASE));
            var watcher = new WatchClient(leader.clientAddress(), true, true)) {
          watcher.watch("written", 0);
          disks.get(at).freeze();
          // The others commit the first without the leader; the next one waits for another.
          Kv.put(other, "written", "at once");
          Kv.put(other, "written", "meanwhile");
          int renewed = keeper.rounds();
          other.await("renewals", LIMIT, () -> keeper.rounds() >= renewed + RENEWALS);
          assertTellsOfItsDisk(leader);
          leader.await("ends the watch", LIMIT, () -> watcher.end != null);
          assertEquals("etcdserver: no leader", watcher.end.getDescription());
          disks.get(at).thaw();
          leader.await("catches up", LIMIT, () -> leader.httpStatus("/readyz") == 200);
          assertEquals("meanwhile", Kv.read(leader, "written"));
          assertEquals(Set.of(), keeper.lost);
          assertEquals(List.of(), leader.status().getErrorsList());
        }
      }
    } finally {
      for (var disk : disks) {
        disk.close();
      }
    }
  }

  private static void assertTellsOfItsDisk(NodeProcess node) {
    var text = "kelvin: the disk of this node hangs; ask another node";
    assertEquals(List.of(text), node.status().getErrorsList());
    assertEquals(1, Scrape.of(node).sum("kelvin_disk_hangs"));
    var refusal =
        assertThrows(
            StatusRuntimeException.class,
            () -> node.maintenance().snapshot(SnapshotRequest.getDefaultInstance()).next());
    assertEquals(text, refusal.getStatus().getDescription());
  }
}
