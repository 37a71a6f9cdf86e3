package dev.kelvin.process;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertNotEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import dev.kelvin.checker.process.NodeProcess;
import dev.kelvin.proto.care.BootstrapRequest;
import dev.kelvin.proto.care.JoinRequest;
import dev.kelvin.proto.care.LeaveRequest;
import dev.kelvin.proto.care.RecoverRequest;
import dev.kelvin.proto.care.RemoveRequest;
import dev.kelvin.proto.care.SetAsideRequest;
import dev.kelvin.proto.care.State;
import dev.kelvin.proto.care.StatusRequest;
import dev.kelvin.proto.care.StatusResponse;
import dev.kelvin.proto.care.TransferRequest;
import dev.kelvin.proto.etcdserverpb.Member;
import dev.kelvin.proto.etcdserverpb.MemberAddRequest;
import dev.kelvin.proto.etcdserverpb.MemberListRequest;
import dev.kelvin.proto.etcdserverpb.MemberPromoteRequest;
import dev.kelvin.proto.etcdserverpb.MemberRemoveRequest;
import dev.kelvin.proto.etcdserverpb.MoveLeaderRequest;
import dev.kelvin.testing.Finished;
import io.grpc.StatusRuntimeException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.EnumSet;
import java.util.List;
import java.util.stream.Stream;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.function.Executable;
import org.junit.jupiter.api.io.TempDir;

/** Changes of membership, and recovery, on real nodes. */
@Tag("beside-others")
@Tag("slow")
class ReconfigurationIT {
  private static final Duration LIMIT = Duration.ofSeconds(20);

  private static final StatusRequest STATUS = StatusRequest.getDefaultInstance();

  @TempDir static Path together;

  /** Three voters. Each test that uses them leaves three voters behind. */
  private static LocalCluster three;

  @TempDir Path dir;

  @BeforeAll
  static void start() {
    three = LocalCluster.start(together);
  }

  @BeforeEach
  void ready() {
    three.nodes.forEach(NodeProcess::awaitReady);
  }

  @AfterAll
  static void stop() {
    if (three != null) {
      three.close();
    }
  }

  @Test
  void theCommandThatBootstrapsANodeShowsItAsAVoter() throws Exception {
    try (var node = new NodeProcess(dir, "waiting").start().awaitPeerPort()) {
      var shown = KelvinCommand.of(node).ok("admin", "bootstrap", "--node", node.peerAddress());
      assertTrue(shown.startsWith("state        VOTER\n"), shown);
    }
  }

  @Test
  void aLearnerIsAddedAndPromotedThroughEtcdsApi() throws Exception {
    try (var fourth = new NodeProcess(together, "n4")) {
      var first = three.nodes.getFirst();
      var added =
          first
              .members()
              .memberAdd(
                  MemberAddRequest.newBuilder()
                      .addPeerURLs("http://" + fourth.peerAddress())
                      .setIsLearner(true)
                      .build())
              .getMember();
      assertTrue(added.getIsLearner());
      var tooEarly = MemberPromoteRequest.newBuilder().setID(added.getID()).build();
      refused(
          "etcdserver: can only promote a learner member which is in sync with leader",
          () -> first.members().memberPromote(tooEarly));
      refused(
          "etcdserver: too many learner members in cluster",
          () ->
              first
                  .members()
                  .memberAdd(
                      MemberAddRequest.newBuilder()
                          .addPeerURLs("http://127.0.0.1:1")
                          .setIsLearner(true)
                          .build()));

      fourth.start("--join", first.peerAddress(), "--exit-when-removed");
      fourth.await("in as a learner", LIMIT, () -> fourth.inState(State.LEARNER));
      assertEquals(added.getID(), fourth.care().status(STATUS).getMemberId());
      // Through a node that may not lead.
      fourth.await(
          "promoted",
          LIMIT,
          () -> succeeds(() -> three.nodes.get(1).members().memberPromote(tooEarly)));
      fourth.awaitReady();
      var four = new ArrayList<>(three.nodes);
      four.add(fourth);
      for (var node : four) {
        assertEquals(
            List.of("n1", "n2", "n3", "n4"),
            list(node).stream().map(Member::getName).sorted().toList());
      }

      var target = fourth.care().status(STATUS).getMemberId();
      var leader = three.leader();
      refused(
          "etcdserver: not leader",
          () ->
              three.nodes.stream()
                  .filter(n -> n != leader)
                  .findFirst()
                  .orElseThrow()
                  .maintenance()
                  .moveLeader(MoveLeaderRequest.newBuilder().setTargetID(target).build()));
      leader.maintenance().moveLeader(MoveLeaderRequest.newBuilder().setTargetID(target).build());
      fourth.await("leads", LIMIT, fourth::leads);

      // The leader itself: it hands over first.
      first.members().memberRemove(MemberRemoveRequest.newBuilder().setID(target).build());
      assertEquals(0, fourth.awaitExit());
      assertTrue(fourth.output().contains("was removed from cluster"), fourth.output());
      for (var node : three.nodes) {
        assertEquals(3, list(node).size());
      }
      fourth.start("--exit-when-removed");
      assertEquals(0, fourth.awaitExit());
    }
  }

  @Test
  void bootstrapIsForOneIncarnationAndHarmlessTwice() throws Exception {
    try (var node = new NodeProcess(dir, "n1").start()) {
      node.await("waits", LIMIT, () -> node.inState(State.WAITING));
      long incarnation = node.care().status(STATUS).getIncarnation();
      var meant =
          BootstrapRequest.newBuilder().setClusterId(77).setIncarnation(incarnation).build();
      refused(
          "kelvin: bootstrap is meant for incarnation %016x, this is %016x"
              .formatted(incarnation + 1, incarnation),
          () -> node.care().bootstrap(meant.toBuilder().setIncarnation(incarnation + 1).build()));
      var founded = node.care().bootstrap(meant);
      assertEquals(77, founded.getClusterId());
      node.awaitReady();
      assertEquals(founded.getMemberId(), node.care().bootstrap(meant).getMemberId());
      refused(
          "kelvin: this is a member of cluster %016x already".formatted(77),
          () -> node.care().bootstrap(meant.toBuilder().setClusterId(78).build()));
      Kv.put(node, "a", "1");

      // The disk is lost: what was meant for the old one founds nothing.
      node.kill();
      node.wipe();
      node.start();
      node.await("waits", LIMIT, () -> node.inState(State.WAITING));
      assertThrows(StatusRuntimeException.class, () -> node.care().bootstrap(meant));
      assertEquals(State.WAITING, node.care().status(STATUS).getState());
    }
  }

  @Test
  void aMemberThatLostItsDiskComesBackAsANewOneOnly() throws Exception {
    var first = three.nodes.getFirst();
    var second = three.nodes.get(1);
    long lost = first.care().status(STATUS).getMemberId();
    first.kill();
    first.wipe();
    first.start();
    first.await("waits without flags", LIMIT, () -> first.inState(State.WAITING));
    // The others go on, and the old identity has to go before the address can come back.
    Kv.put(second, "a", "1");
    var join = JoinRequest.newBuilder().addMembers(second.peerAddress());
    long incarnation = first.care().status(STATUS).getIncarnation();
    refused(
        "kelvin: join is meant for incarnation 0000000000000001, this is %016x"
            .formatted(incarnation),
        () -> first.care().join(join.setIncarnation(1).build()));
    first.care().join(join.setIncarnation(incarnation).build());
    first.await(
        "tells why not",
        LIMIT,
        () ->
            first
                .care()
                .status(STATUS)
                .getJoinRefusal()
                .endsWith("etcdserver: Peer URLs already exists"));
    assertEquals(State.JOINING, first.care().status(STATUS).getState());
    second.care().remove(RemoveRequest.newBuilder().setMemberId(lost).build());
    // A repeat is harmless.
    second.care().remove(RemoveRequest.newBuilder().setMemberId(lost).build());
    first.awaitReady();
    assertNotEquals(lost, first.care().status(STATUS).getMemberId());
    three.awaitEqualHashes();
  }

  @Test
  void aMemberThatStartsAgainNeverSaysThatItWaits() throws Exception {
    var restarted = three.nodes.getFirst();
    restarted.kill();
    restarted.start();
    var said = EnumSet.noneOf(State.class);
    long deadline = System.nanoTime() + Duration.ofMinutes(1).toNanos();
    while (!said.contains(State.VOTER)) {
      assertTrue(System.nanoTime() < deadline, said.toString());
      restarted.await("answers", LIMIT, () -> restarted.state().isPresent());
      restarted.state().ifPresent(said::add);
    }
    assertFalse(said.contains(State.WAITING), said.toString());
    var leader = three.leader();
    leader.await(
        "its list of members can be acted on",
        LIMIT,
        () -> leader.care().status(STATUS).getMembersSettled());
  }

  @Test
  void aMemberThatLeftCanJoinAgainAfterItsDataAreSetAside() throws Exception {
    var leader = three.leader();
    long id = leader.care().status(STATUS).getMemberId();
    var left = leader.care().leave(LeaveRequest.getDefaultInstance());
    assertEquals(State.REMOVED, left.getState());
    assertEquals(State.REMOVED, leader.care().leave(LeaveRequest.getDefaultInstance()).getState());
    var other = three.nodes.stream().filter(n -> n != leader).findFirst().orElseThrow();
    var join = JoinRequest.newBuilder().addMembers(other.peerAddress()).build();
    refused(
        "kelvin: this holds the data of removed member %016x; have them set aside first"
            .formatted(id),
        () -> leader.care().join(join));
    var aside = SetAsideRequest.newBuilder().setMemberId(id).build();
    assertEquals(State.WAITING, leader.care().setAside(aside).getState());
    assertEquals(State.WAITING, leader.care().setAside(aside).getState());
    leader.care().join(join);
    leader.awaitReady();
    assertNotEquals(id, leader.care().status(STATUS).getMemberId());
    three.awaitEqualHashes();
    var moved = other.care().transfer(TransferRequest.getDefaultInstance());
    assertNotEquals(0, moved.getLeader());
  }

  @Test
  void aSurvivorOfALostQuorumGoesOnAsAnotherCluster() throws Exception {
    try (var cluster = LocalCluster.start(dir)) {
      var survivor = cluster.nodes.getFirst();
      Kv.put(survivor, "a", "1");
      cluster.awaitEqualHashes();
      var before = survivor.care().status(STATUS);
      var recover =
          RecoverRequest.newBuilder()
              .setMemberId(before.getMemberId())
              .setClusterId(before.getClusterId())
              .setNewClusterId(99)
              .build();
      cluster.nodes.get(1).kill();
      refused(
          "kelvin: 2 of 3 voters answer, a quorum: nothing to recover from",
          () -> survivor.care().recover(recover));
      cluster.nodes.get(2).kill();
      var last = dir.resolve("last.db");
      var refused = KelvinCommand.of(survivor).run("snapshot", "save", last.toString());
      assertEquals(5, refused.exit(), refused.err());
      assertFalse(last.toFile().exists());
      var saved =
          KelvinCommand.of(survivor).run("snapshot", "save", last.toString(), "--allow-stale");
      assertEquals(0, saved.exit(), saved.err());
      assertTrue(saved.err().contains("its snapshot can lack acknowledged writes"), saved.err());
      StatusResponse after = survivor.care().recover(recover);
      assertEquals(99, after.getClusterId());
      assertEquals(List.of(before.getClusterId()), after.getAncestorsList());
      assertEquals(99, survivor.care().recover(recover).getClusterId());
      survivor.awaitReady();
      assertEquals("1", Kv.read(survivor, "a"));
      assertEquals(1, list(survivor).size());
      refused(
          "kelvin: the last voter cannot leave; let another node join first",
          () -> survivor.care().leave(LeaveRequest.getDefaultInstance()));

      // The lost members come back. They are a quorum of the old cluster.
      var lost = cluster.nodes.subList(1, 3);
      lost.forEach(NodeProcess::start);
      for (var node : lost) {
        node.await("stops its member", LIMIT, () -> node.inState(State.REMOVED));
        assertTrue(node.output().contains("was recovered without this member"), node.output());
      }
      // The recovery may have been a mistake.
      for (var node : cluster.nodes) {
        node.kill();
      }
      lost.forEach(NodeProcess::start);
      assertEquals("1", Kv.read(lost.getFirst().awaitReady(), "a"));
      survivor.start().awaitReady();
      for (var node : lost) {
        node.await("stops its member again", LIMIT, () -> node.inState(State.REMOVED));
        node.kill();
      }
      for (var node : lost) {
        node.wipe();
        node.start("--join", survivor.peerAddress()).awaitReady();
      }
      assertEquals(3, list(survivor).size());
      cluster.awaitEqualHashes();
      survivor.kill();
      survivor.start().awaitReady();
      assertEquals("1", Kv.read(survivor, "a"));
    }
  }

  @Test
  void aLearnerIsRecoveredIfItHasTheMostAndItsClientsAreToldToStartAgain() throws Exception {
    try (var cluster = LocalCluster.start(dir)) {
      var lagging = cluster.nodes.getLast();
      var first = cluster.nodes.getFirst();
      var learner = cluster.add("n4");
      var add = MemberAddRequest.newBuilder().addPeerURLs("http://" + learner.peerAddress());
      long id = first.members().memberAdd(add.setIsLearner(true).build()).getMember().getID();
      learner.start("--join", first.peerAddress());
      learner.await("catches up", LIMIT, () -> learner.inState(State.LEARNER));
      lagging.await("knows the learner", LIMIT, () -> list(lagging).size() == 4);
      lagging.stop();
      Kv.put(first, "a", "1");
      learner.await("has the key", LIMIT, () -> learner.care().status(STATUS).getRevision() == 2);
      first.kill();
      cluster.nodes.get(1).kill();
      lagging.start().await("answers", LIMIT, () -> lagging.inState(State.VOTER));

      var worse = recover(lagging, lagging.care().status(STATUS).getMemberId());
      assertEquals(1, worse.exit());
      assertTrue(worse.err().contains("%016x (n4) has more data".formatted(id)), worse.err());
      assertEquals(2, recover(learner, id, "--bump-revision=many").exit());
      var recovered = recover(learner, id, "--bump-revision=1000");
      assertEquals(0, recovered.exit(), recovered.err());
      learner.awaitReady();
      assertEquals("1", Kv.read(learner, "a"));
      assertEquals(1002, learner.care().status(STATUS).getRevision());
      refused(
          "etcdserver: mvcc: required revision has been compacted",
          () -> learner.kv().range(Kv.range("a").toBuilder().setRevision(3).build()));

      lagging.await("stops its member", LIMIT, () -> lagging.inState(State.REMOVED));
      long old = lagging.care().status(STATUS).getMemberId();
      lagging.care().setAside(SetAsideRequest.newBuilder().setMemberId(old).build());
      lagging.care().join(JoinRequest.newBuilder().addMembers(learner.peerAddress()).build());
      Kv.put(lagging.awaitReady(), "a", "2");
      assertEquals(1003, learner.kv().range(Kv.range("a")).getKvs(0).getModRevision());
    }
  }

  private static Finished recover(NodeProcess node, long member, String... options) {
    var command =
        Stream.of("admin", "recover", "--node", node.peerAddress(), Long.toHexString(member));
    return KelvinCommand.of(node)
        .run(Stream.concat(command, Stream.of(options)).toArray(String[]::new));
  }

  @Test
  void twoClustersOnTheSameAddressesNeverMix() throws Exception {
    try (var cluster = LocalCluster.start(dir)) {
      var stranger = cluster.nodes.get(2);
      var member = cluster.nodes.getFirst();
      stranger.kill();
      stranger.wipe();
      stranger.start("--bootstrap").awaitReady();
      Kv.put(stranger, "a", "stranger's");
      Kv.put(member, "a", "members'");
      member.await(
          "refused by cluster ID",
          LIMIT,
          () -> member.output().contains("n3") && member.output().contains("this is cluster"));
      assertEquals("stranger's", Kv.read(stranger, "a"));
      assertEquals("members'", Kv.read(member, "a"));
      assertEquals(1, list(stranger).size());
      assertEquals(3, list(member).size());
    }
  }

  private static List<Member> list(NodeProcess node) {
    return node.members()
        .memberList(MemberListRequest.newBuilder().setLinearizable(true).build())
        .getMembersList();
  }

  private static void refused(String text, Executable call) {
    var e = assertThrows(StatusRuntimeException.class, call);
    assertEquals(text, e.getStatus().getDescription());
  }

  private static boolean succeeds(Runnable call) {
    try {
      call.run();
      return true;
    } catch (StatusRuntimeException e) {
      return false;
    }
  }
}
