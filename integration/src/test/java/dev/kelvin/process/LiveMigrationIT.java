package dev.kelvin.process;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import dev.kelvin.checker.process.EtcdProcess;
import dev.kelvin.checker.process.NodeProcess;
import dev.kelvin.checker.process.ServerProcess;
import dev.kelvin.checker.process.TestCa;
import dev.kelvin.error.ApiError;
import dev.kelvin.proto.etcdserverpb.AlarmRequest;
import dev.kelvin.proto.etcdserverpb.AlarmType;
import dev.kelvin.proto.etcdserverpb.WatchResponse;
import dev.kelvin.proto.migration.MigrationGrpc;
import dev.kelvin.proto.migration.ReplayRequest;
import dev.kelvin.proto.mvccpb.KeyValue;
import dev.kelvin.store.Feed;
import dev.kelvin.store.RandomRequests;
import dev.kelvin.testing.Tools;
import io.grpc.StatusRuntimeException;
import io.grpc.netty.NettyChannelBuilder;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Objects;
import java.util.Random;
import java.util.concurrent.TimeUnit;
import java.util.stream.Stream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;
import org.junit.jupiter.params.provider.ValueSource;

/** {@code kelvin migrate} between a real etcd and Kelvin. */
@Tag("beside-others")
@Tag("slow")
class LiveMigrationIT {
  @TempDir Path dir;
  private EtcdProcess etcd;
  private NodeProcess node;
  private final List<String> options = new ArrayList<>();
  private final List<Process> followers = new ArrayList<>();

  @BeforeEach
  void prepare() {
    Tools.assumeOnPath("etcd", "etcdctl");
    etcd = new EtcdProcess(dir, "etcd");
    node = new NodeProcess(dir, "kelvin");
    options.addAll(List.of("--work-dir=" + dir, "--timeout=20s"));
  }

  @AfterEach
  void end() {
    followers.forEach(Process::destroyForcibly);
    Stream.of(etcd, node).filter(Objects::nonNull).forEach(ServerProcess::close);
  }

  private void startBoth() {
    node.start("--bootstrap");
    etcd.start(EtcdProcess.initialCluster(List.of(etcd))).awaitServing();
    node.awaitReady();
  }

  private static String[] words(List<String> last, String... first) {
    return Stream.concat(Stream.of(first), last.stream()).toArray(String[]::new);
  }

  private void migrate(String command, int exit, String text) {
    var result =
        KelvinCommand.of(node)
            .run(words(options, "migrate", command, "--from=" + etcd.clientAddress()));
    assertEquals(exit, result.exit(), result.err());
    assertTrue((result.err() + result.out()).contains(text), result.err() + result.out());
  }

  /** Returns when it has copied what there was. */
  private Process follow() throws IOException {
    return start("follow", "following: ");
  }

  /** Returns when the command has said a text. */
  private Process start(String command, String text) throws IOException {
    var follower =
        KelvinCommand.of(node)
            .process(words(options, "migrate", command, "--from=" + etcd.clientAddress()))
            .start();
    followers.add(follower);
    var said = new ArrayList<String>();
    assertTrue(
        follower.errorReader().lines().peek(said::add).anyMatch(line -> line.contains(text)),
        said::toString);
    return follower;
  }

  private void awaitEqualRevisions() {
    long revision = MigrationIT.revision(etcd);
    node.await(
        "etcd's revision",
        Duration.ofMinutes(1),
        () -> node.status().getHeader().getRevision() == revision);
  }

  private static void assertRefusesWrites(ServerProcess server, ApiError error) {
    assertEquals(
        error.text(),
        assertThrows(StatusRuntimeException.class, () -> server.kv().put(Feed.put("k", "")))
            .getStatus()
            .getDescription());
  }

  /** Their deletion is larger than a response of a watch, and than a request. */
  private void putLongKeys() {
    for (int i = 0; i < 30; i++) {
      etcd.kv().put(Feed.put("long/" + i + "x".repeat(100_000), ""));
    }
  }

  /** Returns a watch of all keys that the server has created. */
  private static WatchClient watch(ServerProcess server, long revision) throws Exception {
    var client = new WatchClient(server.clientAddress(), true, false);
    client.watch("", revision);
    assertTrue(next(client).getCreated());
    return client;
  }

  private static WatchResponse next(WatchClient client) throws InterruptedException {
    return Objects.requireNonNull(client.answers.poll(1, TimeUnit.MINUTES), "no answer");
  }

  @ParameterizedTest
  @EnumSource
  void aHistoryArrivesWholeDespiteCrashesAndACompactionThatOvertakesTheFollower(EtcdRelease release)
      throws Exception {
    etcd.close();
    etcd = release.server(dir, "etcd");
    var requests = new RandomRequests(new Random(1), 5, 6, Long.MAX_VALUE - 1);
    startBoth();
    MigrationIT.write(etcd, requests);
    var first = follow();
    assertTrue(
        KelvinCommand.of(node)
            .run("snapshot", "save", dir + "/half.db")
            .err()
            .contains("take a snapshot of etcd"));
    assertRefusesWrites(node, ApiError.MIGRATING);
    putLongKeys();
    etcd.kv().deleteRange(Feed.delete("long/", "long0"));
    putLongKeys();
    awaitEqualRevisions();

    first.destroyForcibly().waitFor();
    etcd.kv().deleteRange(Feed.delete("long/", "long0"));
    MigrationIT.write(etcd, requests);
    etcd.kv().put(Feed.put("last", ""));
    long deletion = etcd.kv().deleteRange(Feed.delete("last", "")).getHeader().getRevision();
    etcd.kv().compact(Feed.compaction(deletion).toBuilder().setPhysical(true).build());
    try (var overtaken = watch(node, 0)) {
      follow();
      assertTrue(next(overtaken).getCompactRevision() > 0);
    }
    try (var incomplete = watch(node, deletion);
        var complete = watch(node, deletion + 1)) {
      assertEquals(deletion + 1, next(incomplete).getCompactRevision());
      etcd.kv().put(Feed.put("next", ""));
      assertEquals(deletion + 1, next(complete).getEvents(0).getKv().getModRevision());
    }
    node.kill();
    etcd.kill();
    node.start();
    etcd.start().awaitServing();
    MigrationIT.write(etcd, requests);
    node.awaitReady();
    awaitEqualRevisions();

    migrate("cutover", 0, "phase     done");
    assertRefusesWrites(etcd, ApiError.CORRUPT);
    var copy = MigrationIT.history(node);
    // The follower has a lease of its own.
    copy.remove("lease " + ((etcd.status().getHeader().getClusterId() & Long.MAX_VALUE) | 1));
    assertEquals(MigrationIT.history(etcd), copy);
    Kv.put(node, "k", "v");
    migrate("cutover", 0, "If etcd still runs, stop it now");
    migrate("abandon", 1, "takes writes already");
    assertRefusesWrites(etcd, ApiError.CORRUPT);
  }

  @Test
  void aDifferenceStopsTheCutoverAndAbandoningLiftsTheFenceOfAKilledOne() throws Exception {
    startBoth();
    migrate("cutover", 1, "begin with kelvin migrate follow");
    etcd.kv().put(Feed.put("k", "one"));
    follow().destroyForcibly().waitFor();
    // The new cluster has the same ID.
    etcd.kill();
    etcd.wipe();
    etcd.start(EtcdProcess.initialCluster(List.of(etcd))).awaitServing();
    etcd.kv().put(Feed.put("k", "other"));
    migrate("cutover", 1, "the key k is not the same");
    etcd.kv().put(Feed.put("k", "still taken"));

    etcd.maintenance()
        .alarm(
            AlarmRequest.newBuilder()
                .setAction(AlarmRequest.AlarmAction.ACTIVATE)
                .setAlarm(AlarmType.CORRUPT)
                .setMemberID(node.status().getHeader().getClusterId())
                .build());
    migrate("status", 0, "etcd is fenced");
    migrate("abandon", 0, "abandoned");
    assertEquals(4, etcd.kv().put(Feed.put("k", "taken again")).getHeader().getRevision());
    migrate("cutover", 1, "was abandoned");
    assertRefusesWrites(node, ApiError.MIGRATING);
  }

  @Test
  void aCutoverThatFailsBehindItsFenceLiftsIt() throws Exception {
    etcd.start(EtcdProcess.initialCluster(List.of(etcd))).awaitServing();
    node.start("--bootstrap", "--max-request-bytes=64KiB").awaitReady();
    var etcdctl = new Etcdctl(etcd.clientAddress());
    etcdctl.ok("role", "add", "large");
    etcdctl.ok("role", "grant-permission", "large", "read", "k".repeat(100_000));
    follow();
    migrate("cutover", 1, "--max-request-bytes than etcd has. etcd takes writes again");
    etcd.kv().put(Feed.put("k", "v"));
    awaitEqualRevisions();
    etcdctl.ok("role", "delete", "large");
    migrate("cutover", 0, "all 1 keys are equal");
  }

  @ParameterizedTest
  @ValueSource(booleans = {true, false})
  void aLockLastsInKelvinWhileEtcdRenewsIt(boolean withFollower) throws Exception {
    startBoth();
    etcd.leases().leaseGrant(Feed.grant(7, 4));
    etcd.kv().put(Feed.put("lock", "", 7));
    var holder =
        new ProcessBuilder(
                "etcdctl", "--endpoints=" + etcd.clientAddress(), "lease", "keep-alive", "7")
            .redirectOutput(ProcessBuilder.Redirect.DISCARD)
            .start();
    followers.add(holder);
    var keeper = follow();
    if (withFollower) {
      migrate("cutover", 0, "follow renews etcd's leases in Kelvin");
    } else {
      keeper.destroyForcibly().waitFor();
      keeper = start("cutover", "renewing etcd's leases");
    }
    node.leases().leaseGrant(Feed.grant(8, 8));
    node.kv().put(Feed.put("clock", "", 8));
    awaitExpiry("clock");
    assertEquals(1, node.kv().range(Feed.range("lock", "")).getCount());

    if (withFollower) {
      holder.destroyForcibly().waitFor();
    } else {
      etcd.kill();
    }
    assertTrue(keeper.waitFor(1, TimeUnit.MINUTES));
    assertEquals(0, keeper.exitValue());
    awaitExpiry("lock");
  }

  private void awaitExpiry(String key) {
    node.await(
        "the expiry of " + key,
        Duration.ofMinutes(1),
        () -> node.kv().range(Feed.range(key, "")).getCount() == 0);
  }

  @Test
  void readsAreRefusedWhileTheCopyLacksKeys() {
    node.start("--bootstrap").awaitReady();
    var channel = NettyChannelBuilder.forTarget(node.clientAddress()).usePlaintext().build();
    try {
      var migration = MigrationGrpc.newBlockingStub(channel);
      var request = ReplayRequest.newBuilder().setSourceClusterId(1).setSourceRevision(9);
      migration.replay(request.build());
      var kv =
          KeyValue.newBuilder()
              .setKey(Feed.bytes("k"))
              .setCreateRevision(5)
              .setModRevision(5)
              .setVersion(1);
      request.setAfterRevision(1).addRecordsBuilder().setRevision(5).setCompactedRevision(5);
      request.addRecordsBuilder().setRevision(5).setEvent(kv);
      migration.replay(request.build());
      var refusal = assertThrows(StatusRuntimeException.class, () -> Kv.read(node, "k"));
      assertEquals(ApiError.INCOMPLETE_COPY.text(), refusal.getStatus().getDescription());

      request
          .setAfterRevision(5)
          .clearRecords()
          .addRecordsBuilder()
          .setRevision(6)
          .setEvent(kv.setModRevision(6).setVersion(2));
      migration.replay(request.build());
      assertEquals("", Kv.read(node, "k"));
    } finally {
      channel.shutdownNow();
    }
  }

  @Test
  void aClusterThatHasTakenWritesIsRefused() {
    startBoth();
    Kv.put(node, "k", "mine");
    migrate("follow", 1, "needs a new one");
    Kv.put(node, "k", "still mine");
  }

  @Test
  void usersAndLeasesComeAlongOverTlsButOnlyIntoALockedCluster() throws Exception {
    var ofEtcd = secure(etcd, EtcdProcess.initialCluster(List.of(etcd)).replace("http:", "https:"));
    var ofKelvin = secure(node, "--bootstrap");
    options.addAll(ofKelvin);
    ofEtcd.forEach(word -> options.add(word.replaceFirst("^--", "--from-")));
    var old = new Etcdctl("https://" + etcd.clientAddress());
    var kelvin = new Etcdctl("https://" + node.clientAddress());
    etcd.leases().leaseGrant(Feed.grant(6, 6000));
    etcd.leases().leaseGrant(Feed.grant(7, 600));
    etcd.kv().put(Feed.put("k", "v", 7));
    old.ok(words(ofEtcd, "user", "add", "root:old"));
    old.ok(words(ofEtcd, "auth", "enable"));
    migrate("follow", 1, "--from-user for etcd");
    options.addAll(List.of("--from-user=root:old", "--user=root:new"));
    migrate("follow", 1, "Lock Kelvin first");
    kelvin.ok(words(ofKelvin, "user", "add", "root:new"));
    kelvin.ok(words(ofKelvin, "auth", "enable"));
    follow();
    for (var line :
        List.of(
            "user add ann:pencil",
            "role add r",
            "role grant-permission r read k",
            "user grant-role ann r")) {
      old.ok(words(ofEtcd, ("--user=root:old " + line).split(" ")));
    }
    migrate("cutover", 0, "follow renews etcd's leases in Kelvin");
    assertEquals("k\nv\n", kelvin.ok(words(ofKelvin, "--user=ann:pencil", "get", "k")));
    kelvin.ok(words(ofKelvin, "--user=root:new", "lease", "revoke", "7"));
    assertEquals("", kelvin.ok(words(ofKelvin, "--user=ann:pencil", "get", "k")));
  }

  /** Starts a server with a CA of its own, and returns the options for its clients. */
  private List<String> secure(ServerProcess server, String founding) throws Exception {
    var ca = new TestCa(Files.createDirectory(dir.resolve(server.name + "-ca")), server.name);
    var issued = ca.issue("localhost");
    server.connectWith(ca.client(issued));
    server.start(words(ca.serverOptions(issued), founding, "--bcrypt-cost=4")).awaitServing();
    return ca.clientOptions(issued);
  }
}
