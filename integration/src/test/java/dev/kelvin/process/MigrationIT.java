package dev.kelvin.process;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertNotEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import com.google.protobuf.MessageLite;
import dev.kelvin.checker.client.NoAnswer;
import dev.kelvin.checker.process.EtcdProcess;
import dev.kelvin.checker.process.NodeProcess;
import dev.kelvin.checker.process.ServerProcess;
import dev.kelvin.proto.care.State;
import dev.kelvin.proto.etcdserverpb.CompactionRequest;
import dev.kelvin.proto.etcdserverpb.DeleteRangeRequest;
import dev.kelvin.proto.etcdserverpb.LeaseGrantRequest;
import dev.kelvin.proto.etcdserverpb.LeaseLeasesRequest;
import dev.kelvin.proto.etcdserverpb.LeaseRevokeRequest;
import dev.kelvin.proto.etcdserverpb.LeaseTimeToLiveRequest;
import dev.kelvin.proto.etcdserverpb.PutRequest;
import dev.kelvin.proto.etcdserverpb.RangeRequest;
import dev.kelvin.proto.etcdserverpb.TxnRequest;
import dev.kelvin.store.EtcdSamples;
import dev.kelvin.store.Feed;
import dev.kelvin.store.RandomRequests;
import dev.kelvin.testing.Finished;
import dev.kelvin.testing.Tools;
import io.grpc.Status;
import io.grpc.StatusRuntimeException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.Random;
import java.util.Set;
import java.util.TreeMap;
import java.util.stream.Stream;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

/** Data goes from a real etcd to Kelvin and back. */
@Tag("beside-others")
@Tag("slow")
class MigrationIT {
  private static final KelvinCommand KELVIN = new KelvinCommand("");
  private static final RangeRequest ALL = Feed.range("\0", "\0");

  @TempDir Path dir;

  @BeforeEach
  void needsEtcd() {
    Tools.assumeOnPath("etcd", "etcdctl", "etcdutl");
  }

  private String shell(String line) {
    var result = Finished.run(KELVIN.shell(line).directory(dir.toFile()));
    assertEquals(0, result.exit(), () -> line + "\n" + result.err());
    return result.out();
  }

  /** The members take the tools in turn. */
  private void restore(List<String> tools, String file, List<? extends ServerProcess> members) {
    for (int i = 0; i < members.size(); i++) {
      restore(
          tools.get(i % tools.size()), file, members.get(i), EtcdProcess.initialCluster(members));
    }
  }

  private void restore(String tool, String file, ServerProcess member, String initialCluster) {
    shell(
        "%s snapshot restore %s --name %s --data-dir %3$s --initial-advertise-peer-urls http://%s %s"
            .formatted(tool, file, member.name, member.peerAddress(), initialCluster));
  }

  private static void assertRefuses(NodeProcess node, String reason, String... options)
      throws Exception {
    assertEquals(1, node.start(options).awaitExit());
    assertTrue(node.output().contains(reason), node::lastOutput);
  }

  private void leave(NodeProcess node, EtcdRelease release, EtcdProcess etcd, String login) {
    shell(
        "etcdctl --dial-timeout 20s --endpoints %s %s snapshot save back.db"
            .formatted(node.clientAddress(), login));
    assertEquals(
        shell("etcdutl snapshot status back.db"), shell("kelvin etcdutl snapshot status back.db"));
    restore(List.of(release.program("etcdutl").toString()), "back.db", List.of(etcd));
    etcd.start(EtcdProcess.initialCluster(List.of(etcd)));
  }

  static long revision(ServerProcess server) {
    return server.kv().range(Feed.range("x", "")).getHeader().getRevision();
  }

  static void write(ServerProcess server, RandomRequests requests) {
    for (int i = 0; i < 300; i++) {
      try {
        switch (requests.command(revision(server))) {
          case PutRequest put -> server.kv().put(put);
          case DeleteRangeRequest delete -> server.kv().deleteRange(delete);
          case TxnRequest txn -> server.kv().txn(txn);
          case CompactionRequest compact ->
              server
                  .kv()
                  .compact(
                      compact.toBuilder()
                          .setRevision(Math.max(1, compact.getRevision() / 2))
                          .build());
          case LeaseGrantRequest grant ->
              server.leases().leaseGrant(grant.toBuilder().setTTL(3600).build());
          case MessageLite revoke -> server.leases().leaseRevoke((LeaseRevokeRequest) revoke);
        }
      } catch (StatusRuntimeException refused) {
        assertFalse(NoAnswer.is(refused), refused::toString);
      }
    }
  }

  /** All keys at all revisions, and the keys of all leases. */
  static Map<String, Object> history(ServerProcess server) {
    var history = new TreeMap<String, Object>();
    for (long revision = revision(server); revision > 0; revision--) {
      try {
        history.put(
            "revision " + revision,
            server.kv().range(ALL.toBuilder().setRevision(revision).build()).getKvsList());
      } catch (StatusRuntimeException e) {
        assertEquals(Status.Code.OUT_OF_RANGE, e.getStatus().getCode());
      }
    }
    for (var lease :
        server.leases().leaseLeases(LeaseLeasesRequest.getDefaultInstance()).getLeasesList()) {
      var keys = LeaseTimeToLiveRequest.newBuilder().setID(lease.getID()).setKeys(true).build();
      history.put(
          "lease " + lease.getID(),
          Set.copyOf(server.leases().leaseTimeToLive(keys).getKeysList()));
    }
    return history;
  }

  @ParameterizedTest
  @CsvSource({"V3_5, 1", "V3_6, 2", "V3_7, 3"})
  void aRandomHistoryGoesFromAStoppedEtcdToKelvinAndBack(EtcdRelease release, int seed)
      throws Exception {
    var requests = new RandomRequests(new Random(seed), 5, 6, Long.MAX_VALUE - 1);
    try (var etcd = release.server(dir, "etcd");
        var node = new NodeProcess(dir, "etcd");
        var back = release.server(dir, "back")) {
      etcd.start(EtcdProcess.initialCluster(List.of(etcd))).awaitServing();
      write(etcd, requests);
      new Etcdctl(etcd.clientAddress()).ok("user", "add", "ann:pencil");
      var before = history(etcd);
      var alone = EtcdProcess.initialCluster(List.of(node));
      assertRefuses(node, "stop etcd first", alone);
      etcd.stop();
      assertRefuses(node, "is for a cluster of 1", "--join=" + back.peerAddress());
      var files = shell("cksum etcd/member/*/*");
      node.start(alone).awaitReady();
      assertEquals(before, history(node));
      write(node, requests);
      var after = history(node);
      node.kill();
      node.start(alone).awaitReady();
      leave(node, release, back, "");
      back.awaitServing();
      assertEquals(after, history(back));
      assertEquals("ann\n", new Etcdctl(back.clientAddress()).ok("user", "list"));
      assertTrue(shell("! kelvin revert-import etcd 2>&1").contains("in use"));

      node.stop();
      assertNotEquals(0, etcd.start().awaitExit());
      shell("kelvin revert-import etcd");
      // No etcd has run, so the member goes on, and locks it out again.
      node.start(alone).awaitReady();
      assertEquals(after, history(node));
      node.stop();
      assertNotEquals(0, etcd.start().awaitExit());
      shell("kelvin revert-import etcd");
      assertEquals(files, shell("cksum etcd/member/*/*"));
      etcd.start().awaitServing();
      etcd.kv().put(Feed.put("after the way back", ""));
      etcd.stop();
      assertRefuses(node, "a database that it has not imported", alone);
      assertTrue(shell("! kelvin inspect etcd").contains("it has not imported"));
    }
  }

  @ParameterizedTest
  @ValueSource(booleans = {false, true})
  void eachOfThreeMembersIsRestoredAndPasswordsWorkThereAndBack(boolean withKelvin)
      throws Exception {
    var tools =
        withKelvin
            ? List.of("kelvin etcdutl", "etcdutl")
            : Stream.of(EtcdRelease.values())
                .map(release -> release.program("etcdutl").toString())
                .toList();
    EtcdSamples.unpack("3.4.23", dir);
    try (var a = new NodeProcess(dir, "a");
        var b = new NodeProcess(dir, "b");
        var c = new NodeProcess(dir, "c");
        var back = new EtcdProcess(dir, "back")) {
      var nodes = List.of(a, b, c);
      restore(tools, "snapshot.db --bump-revision 1000 --mark-compacted", nodes);
      assertRefuses(a, "is for a cluster of 3", "--bootstrap");
      // As in the manifests of kubeadm, each knows only those that were there before it.
      a.start(EtcdProcess.initialCluster(List.of(a)));
      b.start("--join=" + a.peerAddress());
      c.start("--join=" + a.peerAddress() + "," + b.peerAddress());
      nodes.forEach(
          node -> node.await("a voter", Duration.ofMinutes(1), () -> node.inState(State.VOTER)));
      leave(c, EtcdRelease.V3_7, back, "--user root:secret");
      for (var server : List.of(a, b, c, back)) {
        var etcdctl = new Etcdctl(server.clientAddress());
        var answer = etcdctl.ok("--user=ann:pencil", "get", "config/colour", "-w", "json");
        assertTrue(answer.contains("\"revision\":1072,") && answer.contains("\"count\":1"), answer);
        assertTrue(etcdctl.refused("get", "config/colour").contains("user name is empty"));
      }
      // etcd takes the whole tree apart.
      var etcdctl = new Etcdctl(back.clientAddress());
      etcdctl.ok("--user=root:secret", "del", "", "--prefix");
      etcdctl.ok("--user=root:secret", "compact", "--physical", "1073");
    }
  }

  @ParameterizedTest
  @CsvSource({"etcdutl, false", "etcdutl, true", "kelvin etcdutl, false", "kelvin etcdutl, true"})
  void aRestoredMemberServesAloneWhateverItsFlagsList(String tool, boolean forced)
      throws Exception {
    EtcdSamples.unpack("3.7.3-bumped", dir);
    var program = Files.createSymbolicLink(dir.resolve("etcd"), NodeProcess.KELVIN);
    try (var node = new EtcdProcess(program, dir, "a");
        var b = new NodeProcess(dir, "b");
        var c = new NodeProcess(dir, "c")) {
      var all = EtcdProcess.initialCluster(List.of(node, b, c));
      restore(tool, "snapshot.db", node, forced ? all : EtcdProcess.initialCluster(List.of(node)));
      node.start(all, forced ? "--force-new-cluster" : "--initial-cluster-state=existing");
      node.awaitServing();
      assertTrue(revision(node) > 1000);
      node.stop();
      node.start("--initial-cluster=other=http://127.0.0.1:1").awaitServing();
    }
  }

  @Test
  void theStatusOfASnapshotLooksAsWithEtcdutl() throws Exception {
    EtcdSamples.unpack("3.7.3", dir);
    for (var form : List.of("simple", "table", "json", "fields")) {
      var line = "etcdutl --write-out %s snapshot status snapshot.db".formatted(form);
      // Kelvin draws tables as etcd did before 3.7.
      var expected = shell(line).replace('─', '-').replace('│', '|').replaceAll("[┌-┼]", "+");
      assertEquals(expected, shell("kelvin " + line));
      assertEquals(expected, shell("kelvin etcdctl snapshot status snapshot.db -w " + form));
    }
  }

  @Test
  void noClusterIsFoundedEmptyOrFromAnotherSnapshotThanAMemberHas() throws Exception {
    EtcdSamples.unpack("3.7.3-bumped", dir);
    try (var a = new NodeProcess(dir, "a");
        var b = new NodeProcess(dir, "b")) {
      var nodes = Stream.of(a, b).sorted(Comparator.comparing(NodeProcess::peerAddress)).toList();
      var founder = nodes.getFirst();
      var both = EtcdProcess.initialCluster(nodes);
      restore(List.of("kelvin etcdutl"), "snapshot.db", nodes);
      shell("cd %s && mv member member.restoring".formatted(founder.name));
      assertRefuses(founder, "restore again", both);
      founder.wipe();
      nodes.getLast().start(both).awaitPeerPort();
      assertRefuses(founder, "restore the same snapshot here", both);

      EtcdSamples.unpack("3.7.3-empty", dir.resolve("other"));
      founder.wipe();
      restore("etcdutl", "other/snapshot.db", founder, both);
      assertRefuses(founder, "were restored from different snapshots", both);
    }
  }
}
