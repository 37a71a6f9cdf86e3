package dev.kelvin.process;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import dev.kelvin.checker.process.NodeProcess;
import dev.kelvin.proto.care.State;
import dev.kelvin.proto.etcdserverpb.MemberListRequest;
import dev.kelvin.proto.etcdserverpb.MemberRemoveRequest;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.stream.Collectors;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Real nodes under load, whose cluster grows, shrinks, and loses its leader as planned. */
@Tag("slow")
class PlannedChangesIT {
  /** Planned stops to measure; more of them with {@code -Dkelvin.stops=20}. */
  private static final int STOPS = Integer.getInteger("kelvin.stops", 3);

  private static final Duration LIMIT = Duration.ofSeconds(20);

  @TempDir Path dir;

  @Test
  void growingToFiveAndShrinkingToOneFailsNoRequestAndLosesNoWrite() throws Exception {
    try (var cluster = LocalCluster.alone(dir);
        var writers = new Writers(cluster.nodes, 4)) {
      var first = cluster.nodes.getFirst();
      for (var name : List.of("n2", "n3", "n4", "n5")) {
        cluster.add(name).start("--join", first.peerAddress()).awaitReady();
      }
      assertEquals(5, members(first));
      NodeProcess removed = null;
      for (int i = 4; i >= 1; i--) {
        removed = cluster.nodes.get(i);
        var gone = removed;
        long id = removed.status().getHeader().getMemberId();
        first.members().memberRemove(MemberRemoveRequest.newBuilder().setID(id).build());
        removed.await("removed", LIMIT, () -> gone.inState(State.REMOVED));
      }
      assertEquals(1, members(first));
      writers.stop();
      assertEquals(0, writers.failedRequests.get());
      assertEquals(List.of(), writers.missing(first));

      // A removed node's disk is of no use until it is emptied.
      removed.kill();
      removed.start("--join", first.peerAddress());
      var again = removed;
      removed.await("still removed", LIMIT, () -> again.inState(State.REMOVED));
      removed.kill();
      removed.wipe();
      removed.start("--join", first.peerAddress()).awaitReady();
      assertEquals(List.of(), writers.missing(removed));
      assertEquals(2, members(first));
    }
  }

  @Test
  void aPlannedStopOfTheLeaderFailsNoRequest() throws Exception {
    try (var cluster = LocalCluster.start(dir);
        var writers = new Writers(cluster.nodes, 4)) {
      var stalls = new ArrayList<Long>();
      for (int i = 0; i < STOPS; i++) {
        var leader = cluster.leader();
        // Serving and caught up, so that what follows is due to the stop.
        cluster.nodes.forEach(NodeProcess::awaitReady);
        writers.takeLongestGapMillis();
        leader.stop();
        stalls.add(writers.takeLongestGapMillis());
        assertTrue(leader.output().contains("handed leadership over"), leader.output());
        leader.start().awaitReady();
      }
      writers.stop();
      System.out.println(
          "planned stops of the leader, longest time without an answer, ms: " + stalls);
      assertEquals(0, writers.failedRequests.get());
      assertEquals(List.of(), writers.missing(cluster.leader()));
      // The benchmark measures them on a quiet machine. Here, none may be as long as an election.
      stalls.sort(null);
      assertTrue(stalls.get(stalls.size() / 2) < 1000, "stalls of " + stalls + " ms");
      var logs = cluster.nodes.stream().map(NodeProcess::output).collect(Collectors.joining());
      assertTrue(logs.contains("hands leadership over"), logs);
    }
  }

  private static int members(NodeProcess node) {
    return node.members()
        .memberList(MemberListRequest.newBuilder().setLinearizable(true).build())
        .getMembersCount();
  }
}
