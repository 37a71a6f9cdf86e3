package dev.kelvin.process;

import static org.junit.jupiter.api.Assertions.assertEquals;

import dev.kelvin.checker.process.NodeProcess;
import dev.kelvin.checker.process.Place;
import dev.kelvin.proto.etcdserverpb.MemberListRequest;
import dev.kelvin.proto.etcdserverpb.MoveLeaderRequest;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.stream.Collectors;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Members that get new addresses while they cannot hear of each other. */
@Tag("beside-others")
@Tag("slow")
class AddressChangeIT {
  @TempDir Path dir;
  private LocalCluster cluster;
  private List<NodeProcess> nodes;

  @BeforeEach
  void start() {
    cluster = LocalCluster.start(dir);
    nodes = cluster.nodes;
    Kv.put(nodes.getFirst(), "key", "before");
  }

  @AfterEach
  void stop() {
    cluster.close();
  }

  @Test
  void aMemberFindsALeaderThatMovedWhileItWasDown() {
    nodes.get(2).close();
    var leader = move(0, Place.onLoopback()).awaitReady();
    long id = leader.status().getHeader().getMemberId();
    cluster
        .leader()
        .maintenance()
        .moveLeader(MoveLeaderRequest.newBuilder().setTargetID(id).build());

    move(2, Place.onLoopback());

    assertWhole();
  }

  @Test
  void membersThatAllMovedAreToldTheNewAddresses() {
    var places = nodes.stream().map(_ -> Place.onLoopback()).toList();
    nodes.forEach(NodeProcess::close);
    var alone = move(0, places.getFirst());
    alone.awaitOutput("with the new addresses of all in --join");
    alone.awaitOutput("asked at " + nodes.getLast().peerAddress() + ": no connection");

    var all =
        places.stream().map(p -> p.host() + ":" + p.peerPort()).collect(Collectors.joining(","));
    for (int i = 0; i < 3; i++) {
      move(i, places.get(i), "--join", all);
    }

    assertWhole();
  }

  @Test
  void membersThatExchangedTheirAddressesSortThemOut() {
    var places = nodes.stream().map(node -> node.place).toList();
    nodes.forEach(NodeProcess::close);

    for (int i = 0; i < 3; i++) {
      move(i, places.get((i + 1) % 3));
    }

    assertWhole();
  }

  private NodeProcess move(int node, Place place, String... options) {
    nodes.get(node).close();
    nodes.set(node, new NodeProcess(dir, nodes.get(node).name, place));
    return nodes.get(node).start(options);
  }

  /** The list has the new addresses, and the cluster survives the loss of its leader. */
  private void assertWhole() {
    nodes.forEach(NodeProcess::awaitReady);
    var expected =
        nodes.stream()
            .map(
                n ->
                    "%s[http://%s][http://%s]"
                        .formatted(n.name, n.peerAddress(), n.clientAddress()))
            .collect(Collectors.toSet());
    var first = nodes.getFirst();
    first.await(
        "lists " + expected,
        Duration.ofSeconds(30),
        () ->
            first
                .members()
                .memberList(MemberListRequest.getDefaultInstance())
                .getMembersList()
                .stream()
                .map(m -> m.getName() + m.getPeerURLsList() + m.getClientURLsList())
                .collect(Collectors.toSet())
                .equals(expected));
    var leader = cluster.leader();
    leader.close();
    nodes.remove(leader);
    nodes.getFirst().awaitServing(Duration.ofSeconds(30));
    assertEquals("before", Kv.read(nodes.getFirst(), "key"));
  }
}
