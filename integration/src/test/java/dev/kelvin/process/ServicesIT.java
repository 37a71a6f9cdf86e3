package dev.kelvin.process;

import static dev.kelvin.process.Endpoints.bytes;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;
import static org.junit.jupiter.api.Assumptions.assumeTrue;

import com.google.common.util.concurrent.ListenableFuture;
import com.google.protobuf.ByteString;
import dev.kelvin.checker.process.EtcdProcess;
import dev.kelvin.checker.process.NodeProcess;
import dev.kelvin.proto.etcdserverpb.AuthEnableRequest;
import dev.kelvin.proto.etcdserverpb.AuthGrpc;
import dev.kelvin.proto.etcdserverpb.AuthRoleGetRequest;
import dev.kelvin.proto.etcdserverpb.AuthStatusRequest;
import dev.kelvin.proto.etcdserverpb.AuthUserGetRequest;
import dev.kelvin.proto.etcdserverpb.AuthUserListRequest;
import dev.kelvin.proto.etcdserverpb.AuthenticateRequest;
import dev.kelvin.proto.etcdserverpb.CompactionRequest;
import dev.kelvin.proto.etcdserverpb.DeleteRangeRequest;
import dev.kelvin.proto.etcdserverpb.KVGrpc;
import dev.kelvin.proto.etcdserverpb.LeaseTimeToLiveRequest;
import dev.kelvin.proto.etcdserverpb.PutRequest;
import dev.kelvin.proto.etcdserverpb.RangeRequest;
import dev.kelvin.proto.etcdserverpb.RangeResponse;
import dev.kelvin.proto.etcdserverpb.RangeStreamResponse;
import dev.kelvin.proto.etcdserverpb.RequestOp;
import dev.kelvin.proto.etcdserverpb.TxnRequest;
import dev.kelvin.proto.v3electionpb.CampaignRequest;
import dev.kelvin.proto.v3electionpb.CampaignResponse;
import dev.kelvin.proto.v3electionpb.ElectionGrpc;
import dev.kelvin.proto.v3electionpb.LeaderKey;
import dev.kelvin.proto.v3electionpb.LeaderRequest;
import dev.kelvin.proto.v3electionpb.LeaderResponse;
import dev.kelvin.proto.v3electionpb.ProclaimRequest;
import dev.kelvin.proto.v3electionpb.ResignRequest;
import dev.kelvin.proto.v3lockpb.LockGrpc;
import dev.kelvin.proto.v3lockpb.LockRequest;
import dev.kelvin.proto.v3lockpb.LockResponse;
import dev.kelvin.proto.v3lockpb.UnlockRequest;
import io.grpc.Status;
import io.grpc.StatusRuntimeException;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Iterator;
import java.util.List;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.MethodSource;

/**
 * Locks, elections, users that are not there, and ranges in parts: the same is asked of Kelvin,
 * through each node in turn, and of etcd, if there is one.
 */
@Tag("beside-others")
@Tag("slow")
class ServicesIT {
  @TempDir static Path dir;

  private static LocalCluster cluster;
  private static EtcdProcess etcd;
  private static final List<Endpoints> SERVERS = new ArrayList<>();

  @BeforeAll
  static void start() throws Exception {
    cluster = LocalCluster.start(dir);
    SERVERS.add(
        new Endpoints("Kelvin", cluster.nodes.stream().map(NodeProcess::clientAddress).toList()));
    etcd = Etcd.start(dir).orElse(null);
    if (etcd != null) {
      SERVERS.add(new Endpoints("etcd", List.of(etcd.clientAddress())));
    }
  }

  @AfterAll
  static void stop() {
    SERVERS.forEach(Endpoints::close);
    if (etcd != null) {
      etcd.close();
    }
    if (cluster != null) {
      cluster.close();
    }
  }

  static List<Named> servers() {
    return List.of(new Named("Kelvin"), new Named("etcd"));
  }

  /** For the name of the test. */
  record Named(String name) {
    Endpoints endpoints() {
      var running = SERVERS.stream().filter(server -> server.name.equals(name)).findAny();
      assumeTrue(running.isPresent(), name + " is not on PATH");
      return running.get();
    }

    @Override
    public String toString() {
      return name;
    }
  }

  private static ListenableFuture<LockResponse> lock(Endpoints endpoints, String name, long lease) {
    return LockGrpc.newFutureStub(endpoints.any())
        .lock(LockRequest.newBuilder().setName(bytes(name)).setLease(lease).build());
  }

  private static String held(ListenableFuture<LockResponse> lock) throws Exception {
    var response = lock.get(10, TimeUnit.SECONDS);
    assertTrue(response.getHeader().getRevision() > 1);
    assertTrue(response.getHeader().getClusterId() != 0);
    return response.getKey().toStringUtf8();
  }

  private static void unlock(Endpoints endpoints, String key) {
    LockGrpc.newBlockingStub(endpoints.any())
        .withDeadlineAfter(10, TimeUnit.SECONDS)
        .unlock(UnlockRequest.newBuilder().setKey(bytes(key)).build());
  }

  private static void assertUnknown(String text, ListenableFuture<?> call) {
    var failure = assertThrows(ExecutionException.class, () -> call.get(10, TimeUnit.SECONDS));
    assertRefused(Status.Code.UNKNOWN, text, (StatusRuntimeException) failure.getCause());
  }

  private static void assertRefused(Status.Code code, String text, Runnable call) {
    assertRefused(code, text, assertThrows(StatusRuntimeException.class, call::run));
  }

  private static void assertRefused(Status.Code code, String text, StatusRuntimeException refusal) {
    assertEquals(code + " " + text, refusal.getStatus().getCode() + " " + description(refusal));
  }

  private static String description(StatusRuntimeException refusal) {
    return refusal.getStatus().getDescription();
  }

  @ParameterizedTest
  @MethodSource("servers")
  void aLockIsPassedOnInTheOrderOfTheCallers(Named server) throws Exception {
    var endpoints = server.endpoints();
    long[] leases = {endpoints.grant(60), endpoints.grant(60), endpoints.grant(60)};
    var keys = new ArrayList<String>();
    var locks = new ArrayList<ListenableFuture<LockResponse>>();
    for (long lease : leases) {
      keys.add("order/" + Long.toHexString(lease));
      locks.add(lock(endpoints, "order", lease));
      endpoints.await("a place in the queue", () -> endpoints.queue("order").equals(keys));
    }
    assertEquals(keys.get(0), held(locks.get(0)));
    assertEquals(keys.get(0), held(lock(endpoints, "order", leases[0])), "the same holder again");
    assertFalse(locks.get(1).isDone());
    unlock(endpoints, keys.get(0));
    assertEquals(keys.get(1), held(locks.get(1)));
    assertFalse(locks.get(2).isDone());
    endpoints.revoke(leases[1]);
    assertEquals(keys.get(2), held(locks.get(2)));
    unlock(endpoints, keys.get(2));
    assertEquals(List.of(), endpoints.queue("order"));
  }

  @ParameterizedTest
  @MethodSource("servers")
  void aCancelledCallLeavesTheQueueForALock(Named server) throws Exception {
    var endpoints = server.endpoints();
    long[] leases = {endpoints.grant(60), endpoints.grant(60), endpoints.grant(60)};
    var first = held(lock(endpoints, "leave", leases[0]));
    var second = lock(endpoints, "leave", leases[1]);
    endpoints.await("the second", () -> endpoints.queue("leave").size() == 2);
    var third = lock(endpoints, "leave", leases[2]);
    endpoints.await("the third", () -> endpoints.queue("leave").size() == 3);
    second.cancel(true);
    endpoints.await("its leave", () -> endpoints.queue("leave").size() == 2);
    assertFalse(third.isDone());
    unlock(endpoints, first);
    assertEquals("leave/" + Long.toHexString(leases[2]), held(third));
  }

  @ParameterizedTest
  @MethodSource("servers")
  void refusedLocksHaveTheErrorsOfEtcd(Named server) throws Exception {
    var endpoints = server.endpoints();
    assertUnknown("etcdserver: requested lease not found", lock(endpoints, "words", 4711));
    assertRefused(
        Status.Code.UNKNOWN, "etcdserver: key is not provided", () -> unlock(endpoints, ""));
    long lease = endpoints.grant(60);
    var first = held(lock(endpoints, "words", endpoints.grant(60)));
    var second = lock(endpoints, "words", lease);
    endpoints.await("the second", () -> endpoints.queue("words").size() == 2);
    endpoints.revoke(lease);
    unlock(endpoints, first);
    assertUnknown("mutex: session is expired", second);
  }

  @ParameterizedTest
  @MethodSource("servers")
  void aLockWithoutLeaseGetsOneOfAMinute(Named server) throws Exception {
    var endpoints = server.endpoints();
    var key = held(lock(endpoints, "minute", 0));
    assertTrue(key.matches("minute/[0-9a-f]+"), key);
    long lease = Long.parseUnsignedLong(key.substring(7), 16);
    var times =
        endpoints
            .leases()
            .leaseTimeToLive(LeaseTimeToLiveRequest.newBuilder().setID(lease).build());
    assertEquals(60, times.getGrantedTTL());
    unlock(endpoints, key);
  }

  private static ListenableFuture<CampaignResponse> campaign(
      Endpoints endpoints, String name, long lease, String value) {
    return ElectionGrpc.newFutureStub(endpoints.any())
        .campaign(
            CampaignRequest.newBuilder()
                .setName(bytes(name))
                .setLease(lease)
                .setValue(bytes(value))
                .build());
  }

  private static ElectionGrpc.ElectionBlockingStub elections(Endpoints endpoints) {
    return ElectionGrpc.newBlockingStub(endpoints.any()).withDeadlineAfter(20, TimeUnit.SECONDS);
  }

  private static LeaderRequest of(String name) {
    return LeaderRequest.newBuilder().setName(bytes(name)).build();
  }

  private static void proclaim(Endpoints endpoints, LeaderKey leader, String value) {
    elections(endpoints)
        .proclaim(ProclaimRequest.newBuilder().setLeader(leader).setValue(bytes(value)).build());
  }

  private static void assertTells(String value, LeaderKey leader, LeaderResponse response) {
    assertEquals(value, response.getKv().getValue().toStringUtf8());
    assertEquals(leader.getKey(), response.getKv().getKey());
    assertTrue(response.getHeader().getRevision() >= response.getKv().getModRevision());
  }

  @ParameterizedTest
  @MethodSource("servers")
  void anElectionIsWonObservedProclaimedAndResigned(Named server) throws Exception {
    var endpoints = server.endpoints();
    var observed = elections(endpoints).observe(of("vote"));
    long[] leases = {endpoints.grant(60), endpoints.grant(60)};
    var won = campaign(endpoints, "vote", leases[0], "a").get(10, TimeUnit.SECONDS);
    var first = won.getLeader();
    assertEquals("vote", first.getName().toStringUtf8());
    assertEquals("vote/" + Long.toHexString(leases[0]), first.getKey().toStringUtf8());
    assertEquals(leases[0], first.getLease());
    assertEquals(won.getHeader().getRevision(), first.getRev());
    assertTells("a", first, observed.next());
    assertTells("a", first, elections(endpoints).leader(of("vote")));
    proclaim(endpoints, first, "b");
    assertTells("b", first, observed.next());
    var again = campaign(endpoints, "vote", leases[0], "c").get(10, TimeUnit.SECONDS);
    assertEquals(first, again.getLeader());
    assertTells("c", first, observed.next());
    var second = campaign(endpoints, "vote", leases[1], "d");
    endpoints.await("the second", () -> endpoints.queue("vote").size() == 2);
    assertFalse(second.isDone());
    elections(endpoints).resign(ResignRequest.newBuilder().setLeader(first).build());
    var next = second.get(10, TimeUnit.SECONDS).getLeader();
    assertTells("d", next, observed.next());
    assertRefused(
        Status.Code.UNKNOWN, "election: not leader", () -> proclaim(endpoints, first, "late"));
    // Who does not lead has resigned.
    elections(endpoints).resign(ResignRequest.newBuilder().setLeader(first).build());
    endpoints.revoke(leases[1]);
    assertRefused(
        Status.Code.UNKNOWN, "election: no leader", () -> elections(endpoints).leader(of("vote")));
    var third = campaign(endpoints, "vote", endpoints.grant(60), "e").get(10, TimeUnit.SECONDS);
    assertTells("e", third.getLeader(), observed.next());
  }

  @ParameterizedTest
  @MethodSource("servers")
  void refusedElectionCallsHaveTheErrorsOfEtcd(Named server) {
    var endpoints = server.endpoints();
    var missing = "\"leader\" field must be provided";
    assertRefused(
        Status.Code.UNKNOWN,
        missing,
        () -> elections(endpoints).proclaim(ProclaimRequest.getDefaultInstance()));
    assertRefused(
        Status.Code.UNKNOWN,
        missing,
        () -> elections(endpoints).resign(ResignRequest.getDefaultInstance()));
    assertUnknown("etcdserver: requested lease not found", campaign(endpoints, "none", 4711, "x"));
    assertRefused(
        Status.Code.UNKNOWN,
        "etcdserver: key is not provided",
        () -> proclaim(endpoints, LeaderKey.newBuilder().setLease(1).build(), "x"));
  }

  @ParameterizedTest
  @MethodSource("servers")
  void aCancelledCampaignLeavesTheQueue(Named server) throws Exception {
    var endpoints = server.endpoints();
    campaign(endpoints, "quit", endpoints.grant(60), "a").get(10, TimeUnit.SECONDS);
    var second = campaign(endpoints, "quit", endpoints.grant(60), "b");
    endpoints.await("the second", () -> endpoints.queue("quit").size() == 2);
    second.cancel(true);
    endpoints.await("its leave", () -> endpoints.queue("quit").size() == 1);
  }

  @ParameterizedTest
  @MethodSource("servers")
  void aServerWithoutUsersSaysSo(Named server) {
    var auth =
        AuthGrpc.newBlockingStub(server.endpoints().any()).withDeadlineAfter(10, TimeUnit.SECONDS);
    var status = auth.authStatus(AuthStatusRequest.getDefaultInstance());
    assertTrue(status.getHeader().getRevision() > 0);
    assertFalse(status.getEnabled());
    assertEquals(1, status.getAuthRevision());
    assertEquals(0, auth.userList(AuthUserListRequest.getDefaultInstance()).getUsersCount());
    assertRefused(
        Status.Code.FAILED_PRECONDITION,
        "etcdserver: authentication is not enabled",
        () -> auth.authenticate(AuthenticateRequest.getDefaultInstance()));
    assertRefused(
        Status.Code.FAILED_PRECONDITION,
        "etcdserver: root user does not exist",
        () -> auth.authEnable(AuthEnableRequest.getDefaultInstance()));
    assertRefused(
        Status.Code.FAILED_PRECONDITION,
        "etcdserver: user name not found",
        () -> auth.userGet(AuthUserGetRequest.getDefaultInstance()));
    assertRefused(
        Status.Code.FAILED_PRECONDITION,
        "etcdserver: role name not found",
        () -> auth.roleGet(AuthRoleGetRequest.getDefaultInstance()));
  }

  private static final int KEYS = 1000;
  private static final ByteString VALUE = bytes("v".repeat(3000));

  private static RangeRequest.Builder parts() {
    return RangeRequest.newBuilder().setKey(bytes("part/")).setRangeEnd(bytes("part0"));
  }

  private static void fill(Endpoints endpoints) {
    for (int from = 0; from < KEYS; from += 100) {
      var txn = TxnRequest.newBuilder();
      for (int i = from; i < from + 100; i++) {
        txn.addSuccess(
            RequestOp.newBuilder()
                .setRequestPut(
                    PutRequest.newBuilder()
                        .setKey(bytes("part/%05d".formatted(i)))
                        .setValue(VALUE)));
      }
      endpoints.kv().txn(txn.build());
    }
  }

  private static RangeResponse whole(Iterator<RangeStreamResponse> stream, int atLeast) {
    var whole = RangeResponse.newBuilder();
    int count = 0;
    while (stream.hasNext()) {
      var part = stream.next().getRangeResponse();
      // Only the last says more than keys.
      assertEquals(!stream.hasNext(), part.hasHeader());
      whole.mergeFrom(part);
      count++;
    }
    assertTrue(count >= atLeast, count + " parts");
    return whole.build();
  }

  @Test
  void aStreamedRangeCanBeSortedHoweverLarge() {
    var kelvin = SERVERS.getFirst();
    fill(kelvin);
    var request = parts().setSortTarget(RangeRequest.SortTarget.VERSION);
    kelvin.kv().put(PutRequest.newBuilder().setKey(bytes("part/00001")).setValue(VALUE).build());
    assertSame(kelvin, request.build(), 5);
  }

  private static RangeResponse plain(RangeResponse response) {
    return response.toBuilder()
        .setHeader(
            response.getHeader().toBuilder().clearMemberId().clearRaftTerm().clearClusterId())
        .build();
  }

  private static void assertSame(Endpoints endpoints, RangeRequest request, int atLeast) {
    var whole = whole(endpoints.kv().rangeStream(request), atLeast);
    assertTrue(whole.getHeader().getMemberId() != 0 && whole.getHeader().getClusterId() != 0);
    assertEquals(
        plain(
            KVGrpc.newBlockingStub(endpoints.any())
                .withMaxInboundMessageSize(32 << 20)
                .withDeadlineAfter(10, TimeUnit.SECONDS)
                .range(request)),
        plain(whole));
  }

  @ParameterizedTest
  @MethodSource("servers")
  void aRangeStreamReturnsTheSameAsARange(Named server) {
    var endpoints = server.endpoints();
    fill(endpoints);
    assertSame(endpoints, parts().build(), 5);
    assertSame(endpoints, parts().setSerializable(true).setKey(bytes("part/00990")).build(), 1);
    assertSame(endpoints, parts().setLimit(900).build(), 5);
    assertSame(endpoints, parts().setLimit(1).build(), 1);
    assertSame(endpoints, parts().setLimit(KEYS).build(), 5);
    assertSame(endpoints, parts().setLimit(KEYS + 1).build(), 5);
    assertSame(endpoints, parts().setKeysOnly(true).build(), 1);
    assertSame(endpoints, parts().setCountOnly(true).build(), 1);
    assertSame(endpoints, parts().clearRangeEnd().setKey(bytes("part/00007")).build(), 1);
    assertSame(endpoints, parts().setKey(bytes("part/x")).build(), 1);
    assertSame(endpoints, parts().setRangeEnd(bytes("part/")).build(), 1);
    assertSame(endpoints, parts().setRangeEnd(ByteString.copyFrom(new byte[1])).build(), 5);
    assertSame(endpoints, parts().setSortOrder(RangeRequest.SortOrder.ASCEND).build(), 5);
    var stream = endpoints.kv().rangeStream(parts().build());
    var first = stream.next().getRangeResponse();
    var put = PutRequest.newBuilder().setKey(bytes("part/00001x")).setValue(VALUE).build();
    long now = endpoints.kv().put(put).getHeader().getRevision();
    endpoints.kv().put(put.toBuilder().setKey(bytes("part/00999")).clearValue().build());
    endpoints
        .kv()
        .deleteRange(
            DeleteRangeRequest.newBuilder()
                .setKey(bytes("part/00500"))
                .setRangeEnd(bytes("part/00750"))
                .build());
    var rest = whole(stream, 4);
    assertEquals(KEYS, first.getKvsCount() + rest.getKvsCount());
    assertEquals(KEYS, rest.getCount());
    assertEquals(now - 1, rest.getHeader().getRevision());
    assertTrue(rest.getKvsList().stream().allMatch(kv -> kv.getValue().equals(VALUE)));
    assertSame(endpoints, parts().setRevision(now).build(), 5);
    // What to sort by, without an order; etcd sorts ten keys at a time.
    var few = parts().setKey(bytes("part/00991"));
    for (var target : RangeRequest.SortTarget.values()) {
      if (target != RangeRequest.SortTarget.UNRECOGNIZED) {
        assertSame(endpoints, few.setSortTarget(target).build(), 1);
      }
    }
    assertSame(endpoints, parts().build(), 4);
  }

  @ParameterizedTest
  @MethodSource("servers")
  void refusedStreamedRangesHaveTheErrorsOfEtcd(Named server) {
    var endpoints = server.endpoints();
    assertStreamRefused(
        endpoints,
        Status.Code.UNIMPLEMENTED,
        "RangeStream does not support custom sort orders",
        parts().setSortOrder(RangeRequest.SortOrder.DESCEND));
    assertStreamRefused(
        endpoints,
        Status.Code.UNIMPLEMENTED,
        "RangeStream does not support custom sort orders",
        parts()
            .setSortTarget(RangeRequest.SortTarget.CREATE)
            .setSortOrder(RangeRequest.SortOrder.ASCEND));
    assertStreamRefused(
        endpoints,
        Status.Code.UNIMPLEMENTED,
        "RangeStream does not support revision filters",
        parts().setMinModRevision(1));
    assertStreamRefused(
        endpoints,
        Status.Code.INVALID_ARGUMENT,
        "etcdserver: key is not provided",
        RangeRequest.newBuilder());
    assertStreamRefused(
        endpoints,
        Status.Code.OUT_OF_RANGE,
        "etcdserver: mvcc: required revision is a future revision",
        parts().setRevision(1_000_000));
    long now =
        endpoints
            .kv()
            .put(PutRequest.newBuilder().setKey(bytes("now")).build())
            .getHeader()
            .getRevision();
    endpoints.kv().compact(CompactionRequest.newBuilder().setRevision(now).build());
    assertStreamRefused(
        endpoints,
        Status.Code.OUT_OF_RANGE,
        "etcdserver: mvcc: required revision has been compacted",
        parts().setRevision(now - 1));
  }

  private static void assertStreamRefused(
      Endpoints endpoints, Status.Code code, String text, RangeRequest.Builder request) {
    assertRefused(code, text, () -> endpoints.kv().rangeStream(request.build()).next());
  }

  /** In etcd, the first call takes the key of both with it. */
  @Test
  void aCallThatGivesUpLeavesItsPlaceToAnotherWithTheSameLease() throws Exception {
    var node = cluster.nodes.getFirst();
    try (var one = new Endpoints("one node", List.of(node.clientAddress()))) {
      var holder = held(lock(one, "retry", one.grant(60)));
      one.await("no caller", () -> watchStreams(node) == 0);
      long lease = one.grant(60);
      var first = lock(one, "retry", lease);
      var again = lock(one, "retry", lease);
      one.await("two callers", () -> watchStreams(node) == 2);
      first.cancel(true);
      one.await("fewer callers", () -> watchStreams(node) < 2);
      var third = lock(one, "retry", one.grant(60));
      one.await("a third caller", () -> one.queue("retry").size() == 3);
      unlock(one, holder);
      unlock(one, held(again));
      held(third);
    }
  }

  /** Each waiting caller has one. */
  private static double watchStreams(NodeProcess node) {
    return Scrape.of(node).sum("etcd_debugging_mvcc_watch_stream_total");
  }
}
