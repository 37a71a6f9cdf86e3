package dev.kelvin.process;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;

import com.google.gson.JsonElement;
import com.google.gson.JsonParser;
import com.google.protobuf.ByteString;
import com.google.protobuf.InvalidProtocolBufferException;
import com.google.protobuf.Message;
import com.google.protobuf.util.JsonFormat;
import dev.kelvin.checker.client.TokenHeader;
import dev.kelvin.checker.process.FreePorts;
import dev.kelvin.checker.process.NodeProcess;
import dev.kelvin.checker.process.Place;
import dev.kelvin.checker.process.Poll;
import dev.kelvin.format.Feature;
import dev.kelvin.peer.PeerCredentials;
import dev.kelvin.proto.care.StatusRequest;
import dev.kelvin.proto.etcdserverpb.AuthGrpc;
import dev.kelvin.proto.etcdserverpb.AuthenticateRequest;
import dev.kelvin.proto.etcdserverpb.HashKVRequest;
import dev.kelvin.proto.etcdserverpb.HashKVResponse;
import dev.kelvin.proto.etcdserverpb.LeaseTimeToLiveRequest;
import dev.kelvin.proto.etcdserverpb.MemberListRequest;
import dev.kelvin.proto.etcdserverpb.MemberListResponse;
import dev.kelvin.proto.etcdserverpb.PutRequest;
import dev.kelvin.proto.etcdserverpb.RangeRequest;
import dev.kelvin.proto.etcdserverpb.RangeResponse;
import dev.kelvin.proto.mvccpb.KeyValue;
import io.grpc.StatusRuntimeException;
import io.grpc.stub.AbstractStub;
import java.io.IOException;
import java.net.BindException;
import java.net.InetAddress;
import java.net.ServerSocket;
import java.net.URI;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.locks.LockSupport;
import java.util.zip.ZipInputStream;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.function.Executable;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.Parameter;
import org.junit.jupiter.params.ParameterizedClass;
import org.junit.jupiter.params.provider.CsvSource;

/**
 * What each release stored, opened by this build: three members of one cluster (the first was
 * stopped, the others killed), its snapshots, and what that release answered for them. From
 * 903562b5 on, there is also a killed single member that was restored from the snapshot.
 */
@Tag("beside-others")
@ParameterizedClass
@CsvSource({
  "8a728fc, false, 1, snapshot.db",
  "577604eb, true, 1, snapshot.db",
  "4eead354, true, 2, snapshot.db snapshot-etcd.db",
  "6941ef5d, true, 3, snapshot.db snapshot-etcd.db",
  "39d6f011, true, 4, snapshot.db snapshot-etcd.db",
  "903562b5, true, 4, snapshot.db snapshot-etcd.db"
})
@Tag("slow")
class ReleasedDataIT {
  /** Next to those of the members, which their data name: whoever listens here may use them. */
  private static final int CLAIM = 15_378;

  private static final ByteString ALL = ByteString.copyFrom(new byte[1]);

  @Parameter(0)
  String release;

  @Parameter(1)
  boolean withUsers;

  @Parameter(2)
  int clusterFormat;

  @Parameter(3)
  String snapshots;

  @TempDir Path dir;

  @BeforeEach
  void unpack() throws IOException {
    try (var data =
        new ZipInputStream(
            ReleasedDataIT.class.getResourceAsStream("/released/" + release + ".zip"))) {
      for (var entry = data.getNextEntry(); entry != null; entry = data.getNextEntry()) {
        var file = dir.resolve(entry.getName());
        Files.createDirectories(file.getParent());
        Files.copy(data, file);
      }
    }
  }

  @Test
  void membersGoOnWithAllThatTheyHeld() throws Exception {
    var members = parse(json("members.json"), MemberListResponse.newBuilder()).build();
    var nodes = new ArrayList<NodeProcess>();
    try (var _ = claimPorts()) {
      try {
        for (var member : members.getMembersList()) {
          var client = URI.create(member.getClientURLs(0));
          var peer = URI.create(member.getPeerURLs(0));
          var place =
              new Place(
                  List.of(), client.getHost(), client.getPort(), peer.getPort(), FreePorts.take());
          nodes.add(new NodeProcess(dir, member.getName(), place));
        }
        // The format stays until the last member has shown that it reads the newest.
        nodes.subList(1, nodes.size()).forEach(NodeProcess::start);
        holdsEverything(nodes.getLast().awaitReady(), clusterFormat);
        var status =
            KelvinCommand.of(nodes.getLast())
                .ok(
                    "admin",
                    "status",
                    "--node=" + nodes.getLast().peerAddress(),
                    "--user=root:second-root");
        assertEquals(
            !release.equals(Releases.LAST),
            status.contains(
                "(%s): start it with this release".formatted(members.getMembers(0).getName())),
            status);
        if (Feature.JOURNAL.isIn(clusterFormat)) {
          nodes.getFirst().start();
        } else {
          aBackupHasOnlySnapshotsUntil(nodes.getFirst()::start, nodes.getLast());
        }
        for (var node : nodes) {
          holdsEverything(node.awaitReady(), Feature.NEWEST_CLUSTER_FORMAT);
          holdsAuthors(node);
          var listed =
              as("root", node.members()).memberList(MemberListRequest.getDefaultInstance());
          assertEquals(members.getMembersList(), listed.getMembersList());
        }
        var put =
            PutRequest.newBuilder()
                .setKey(ByteString.copyFromUtf8("app/written"))
                .setValue(ByteString.copyFromUtf8("today"));
        as("app", nodes.getFirst().kv()).put(put.build());
        var read = as("app", nodes.getLast().kv()).range(Kv.range("app/written"));
        assertEquals(put.getValue(), read.getKvs(0).getValue());
      } finally {
        for (var node : nodes) {
          // Waits for the end, and so for the ports.
          node.kill();
        }
      }
    }
  }

  private void aBackupHasOnlySnapshotsUntil(Runnable upgrade, NodeProcess node) throws Exception {
    var kelvin = KelvinCommand.of(node);
    var backups = "file://" + Files.createDirectory(dir.resolve("backups"));
    var run = new ArrayList<>(List.of("backup", "run", backups));
    if (withUsers) {
      run.add("--user=root:second-root");
    }
    var log = dir.resolve("agent.log");
    var command = kelvin.process(run.toArray(String[]::new)).redirectErrorStream(true);
    var agent = command.redirectOutput(log.toFile()).start();
    try {
      awaitSaid(log, "only snapshots");
      upgrade.run();
      awaitSaid(log, "snapshots and changes");
    } finally {
      agent.destroy();
    }
    assertEquals(0, agent.waitFor());
    assertEquals(0, kelvin.run("backup", "verify", backups).exit());
  }

  private static void awaitSaid(Path log, String text) {
    Poll.until(() -> text, Duration.ofMinutes(1), () -> Files.readString(log).contains(text));
  }

  private void keepsTheHistoryBeforeSkippedRevisions() throws Exception {
    long restored = revisionOf("now.json");
    long revision = revisionOf("skipped.json");
    try (var node = new NodeProcess(dir, "skipped")) {
      node.start().awaitReady();
      assertEquals(expectedKeys("skipped.json"), keys(node, 0));
      assertEquals(expectedKeys("now.json"), keys(node, restored));
      long earlier = json("facts.json").getAsJsonObject().get("at").getAsLong();
      assertEquals(expectedKeys("at.json"), keys(node, earlier));
      assertRefused(
          "etcdserver: mvcc: required revision has been compacted", () -> keys(node, restored + 1));
      var put = PutRequest.newBuilder().setKey(ByteString.copyFromUtf8("app/written")).build();
      assertEquals(revision + 1, as("app", node.kv()).put(put).getHeader().getRevision());
    }
  }

  private long revisionOf(String file) throws IOException {
    return parse(json(file), RangeResponse.newBuilder()).getHeader().getRevision();
  }

  @Test
  void aClusterIsFoundedFromEachSnapshot() throws Exception {
    for (var snapshot : snapshots.split(" ")) {
      try (var node = new NodeProcess(dir, "founded-from-" + snapshot)) {
        node.start("--bootstrap", "--from-snapshot=" + dir.resolve(snapshot), "--bump-revision=0");
        holdsEverything(node.awaitReady(), Feature.NEWEST_CLUSTER_FORMAT);
        if (!snapshot.contains("etcd")) {
          holdsAuthors(node);
        }
        takesTheExport(node);
      }
    }
    if (Files.exists(dir.resolve("skipped"))) {
      keepsTheHistoryBeforeSkippedRevisions();
    }
  }

  private void holdsEverything(NodeProcess node, int format) throws IOException {
    var facts = json("facts.json").getAsJsonObject();
    long earlier = facts.get("at").getAsLong();
    long compacted = facts.get("compacted").getAsLong();
    var care = PeerCredentials.password("root", "second-root").attachTo(node.care());
    node.await(
        "format " + format,
        Duration.ofSeconds(20),
        () -> care.status(StatusRequest.getDefaultInstance()).getClusterFormat() == format);
    assertEquals(expectedKeys("now.json"), keys(node, 0));
    assertEquals(expectedKeys("at.json"), keys(node, earlier));

    assertRefused(
        "etcdserver: mvcc: required revision has been compacted", () -> keys(node, compacted - 1));
    var hash = as("root", node.maintenance()).hashKV(HashKVRequest.getDefaultInstance());
    for (var line : json("hash.json").getAsJsonArray()) {
      var then = parse(line.getAsJsonObject().get("HashKV"), HashKVResponse.newBuilder());
      assertEquals(then.getHeader().getRevision(), hash.getHeader().getRevision());
      // The hashes of format 1 have the history, too.
      if (Feature.JOURNAL.isIn(format) == Feature.JOURNAL.isIn(clusterFormat)) {
        assertEquals(then.getHash(), hash.getHash());
      }
      assertEquals(then.getCompactRevision(), hash.getCompactRevision());
    }

    long lease = Long.parseUnsignedLong(facts.get("lease").getAsString(), 16);
    var leased =
        as("root", node.leases())
            .leaseTimeToLive(
                LeaseTimeToLiveRequest.newBuilder().setID(lease).setKeys(true).build());
    assertEquals(1_000_000_000, leased.getGrantedTTL());
    assertEquals(
        List.of("session/1", "session/2"),
        leased.getKeysList().stream().map(ByteString::toStringUtf8).toList());

    if (withUsers) {
      var app = as("app", node.kv());
      assertEquals(1, app.range(Kv.range("app/config/1")).getCount());
      assertRefused("etcdserver: permission denied", () -> app.range(Kv.range("session/1")));
      assertRefused("etcdserver: user name is empty", () -> node.kv().range(Kv.range("session/1")));
    }
    if (Feature.JOURNAL.isIn(clusterFormat)) {
      var reader = Logins.with(Logins.token(node, "reader", "third-reader"), node.kv());
      var put = PutRequest.newBuilder().setKey(ByteString.copyFromUtf8("third/stays")).build();
      assertEquals(1, reader.range(Kv.range("third/stays")).getCount());
      assertRefused("etcdserver: permission denied", () -> reader.put(put));
    }
    if (Feature.TENANTS.isIn(clusterFormat)) {
      assertEquals(text("tenants.json"), asRoot(node, "tenant", "list", "-w", "json"));
      var shop = Logins.with(Logins.token(node, "shop", "fourth-shop"), node.kv());
      assertEquals(1, shop.range(Kv.range("shop/leased")).getCount());
      assertRefused("etcdserver: permission denied", () -> shop.range(Kv.range("session/1")));
    }
  }

  private void holdsAuthors(NodeProcess node) throws IOException {
    if (Feature.AUTHORS.isIn(clusterFormat)) {
      assertEquals(
          text("history.json"), asRoot(node, "history", "--prefix", "shop/", "-w", "json"));
    }
  }

  private void takesTheExport(NodeProcess node) throws IOException {
    if (Feature.TENANTS.isIn(clusterFormat)) {
      var keys = asRoot(node, "get", "--prefix", "shop/");
      assertEquals(
          keys.lines().filter(line -> line.startsWith("shop/")).count() + "\n",
          asRoot(node, "del", "--prefix", "shop/"));
      asRoot(node, "import", dir.resolve("shop.export").toString(), "--yes");
      assertEquals(keys, asRoot(node, "get", "--prefix", "shop/"));
    }
  }

  private static String asRoot(NodeProcess node, String... arguments) {
    var words = new ArrayList<>(List.of(arguments));
    words.add("--user=root:second-root");
    var result = KelvinCommand.of(node).run(words.toArray(String[]::new));
    assertEquals(0, result.exit(), result.err());
    return result.out();
  }

  private static void assertRefused(String text, Executable call) {
    assertEquals(
        text, assertThrows(StatusRuntimeException.class, call).getStatus().getDescription());
  }

  /** Logs in, if the data have users. */
  private <S extends AbstractStub<S>> S as(String user, S stub) {
    if (!withUsers) {
      return stub;
    }
    var login = AuthenticateRequest.newBuilder().setName(user).setPassword("second-" + user);
    var auth = AuthGrpc.newBlockingStub(stub.getChannel()).withDeadlineAfter(10, TimeUnit.SECONDS);
    return stub.withInterceptors(TokenHeader.with(auth.authenticate(login.build()).getToken()));
  }

  private List<KeyValue> keys(NodeProcess node, long revision) {
    var request =
        RangeRequest.newBuilder()
            .setKey(ALL)
            .setRangeEnd(ALL)
            .setRevision(revision)
            .setSerializable(true);
    return roundedLeases(as("root", node.kv()).range(request.build()));
  }

  private List<KeyValue> expectedKeys(String file) throws IOException {
    return roundedLeases(parse(json(file), RangeResponse.newBuilder()).build());
  }

  /** The files have the numbers of leases as a double holds them. */
  private static List<KeyValue> roundedLeases(RangeResponse response) {
    return response.getKvsList().stream()
        .map(kv -> kv.toBuilder().setLease((long) (double) kv.getLease()).build())
        .toList();
  }

  private static <B extends Message.Builder> B parse(JsonElement json, B builder)
      throws InvalidProtocolBufferException {
    JsonFormat.parser().ignoringUnknownFields().merge(json.toString(), builder);
    return builder;
  }

  private JsonElement json(String file) throws IOException {
    return JsonParser.parseString(text(file));
  }

  private String text(String file) throws IOException {
    return Files.readString(dir.resolve(file));
  }

  private static ServerSocket claimPorts() throws IOException {
    long deadline = System.nanoTime() + Duration.ofMinutes(2).toNanos();
    while (true) {
      try {
        return new ServerSocket(CLAIM, 1, InetAddress.getLoopbackAddress());
      } catch (BindException e) {
        if (System.nanoTime() > deadline) {
          throw e;
        }
        LockSupport.parkNanos(TimeUnit.MILLISECONDS.toNanos(100));
      }
    }
  }
}
