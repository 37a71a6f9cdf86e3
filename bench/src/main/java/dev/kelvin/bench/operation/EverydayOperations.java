package dev.kelvin.bench.operation;

import com.google.common.io.Closer;
import com.google.protobuf.ByteString;
import dev.kelvin.bench.client.Clients;
import dev.kelvin.bench.client.Expect;
import dev.kelvin.bench.client.Keys;
import dev.kelvin.bench.client.Member;
import dev.kelvin.bench.client.Parallel;
import dev.kelvin.bench.client.Recipes;
import dev.kelvin.bench.client.Watches;
import dev.kelvin.bench.client.Web;
import dev.kelvin.bench.cluster.LocalCluster;
import dev.kelvin.bench.load.Work;
import dev.kelvin.proto.etcdserverpb.ClusterGrpc;
import dev.kelvin.proto.etcdserverpb.CompactionRequest;
import dev.kelvin.proto.etcdserverpb.Compare;
import dev.kelvin.proto.etcdserverpb.HashKVRequest;
import dev.kelvin.proto.etcdserverpb.LeaseGrpc;
import dev.kelvin.proto.etcdserverpb.LeaseKeepAliveRequest;
import dev.kelvin.proto.etcdserverpb.LeaseRevokeRequest;
import dev.kelvin.proto.etcdserverpb.LeaseTimeToLiveRequest;
import dev.kelvin.proto.etcdserverpb.MemberListRequest;
import dev.kelvin.proto.etcdserverpb.RangeRequest;
import dev.kelvin.proto.etcdserverpb.RangeRequest.SortOrder;
import dev.kelvin.proto.etcdserverpb.RangeRequest.SortTarget;
import dev.kelvin.proto.etcdserverpb.SnapshotRequest;
import dev.kelvin.proto.etcdserverpb.StatusRequest;
import dev.kelvin.proto.etcdserverpb.TxnRequest;
import io.grpc.CallOptions;
import io.grpc.stub.ClientCalls;
import java.util.ArrayDeque;
import java.util.Deque;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.stream.IntStream;

/** What applications ask of etcd's API every day, at one cluster. No row needs an earlier one. */
public final class EverydayOperations {
  private static final int SMALL_BYTES = 100;
  private static final int TXN_KEYS = 100;
  private static final int VERSIONS = 200;
  private static final int CONTENDERS = 24;

  private static final Keys HALF_KB = new Keys("half-kB", 100, 500);
  private static final Keys ONE_KB = new Keys("one-kB", 100, 1000);
  private static final Keys MEDIUM = new Keys("medium", 50, 100_000);
  private static final Keys LARGE = new Keys("large", 20, 1_000_000);
  private static final Keys HOT = new Keys("hot", 100, SMALL_BYTES);
  private static final Keys SETTINGS = new Keys("settings", 50, 16);
  private static final Keys DOCUMENTS = new Keys("documents", 50, 300);
  private static final Keys ACCOUNTS = new Keys("accounts", 1000, 16);
  private static final Keys QUIET = new Keys("quiet", 100_000, 0);
  private static final Keys WATCHED = new Keys("watched", 1, 200);

  /** Keys that were put in transactions, from a revision on. */
  private record Batch(Keys keys, long firstRevision) {}

  private final Map<String, Operation> rows = new LinkedHashMap<>();
  private final Clients clients;
  private final Workload workload;
  private final Calls calls;
  private final Keys small;
  private final Keys routes;
  private final Keys services;
  private final int batchKeys;
  private final Deque<Batch> batches = new ArrayDeque<>();
  private final long[] leases;
  private int batchesMade;
  private long oldRevision;

  public EverydayOperations(Clients clients, Workload workload) {
    this.clients = clients;
    this.workload = workload;
    calls = new Calls(clients, workload);
    small = new Keys("small", Math.max(10_000, workload.scaled(200_000)), SMALL_BYTES);
    routes = new Keys("routes", Math.max(200, workload.scaled(10_000)), 2000);
    services = new Keys("services", workload.scaled(1200), 16);
    leases = new long[services.count()];
    batchKeys = workload.scaled(30_000 / TXN_KEYS) * TXN_KEYS;
    singleKeys();
    shortRanges();
    longRanges();
    transactions();
    batches();
    leases();
    watches();
    gateway();
    administration();
  }

  /** The operations by name, in the order in which they must run. */
  public Map<String, Operation> rows() {
    return rows;
  }

  /** Writes the keys that the operations read. */
  public void fill() throws InterruptedException {
    for (var keys : List.of(small, routes, HALF_KB, ONE_KB, ACCOUNTS)) {
      clients.fill(keys);
    }
    clients.fillSingly(LARGE);
    for (int version = 1; version <= VERSIONS; version++) {
      long revision = clients.fill(HOT);
      if (version == VERSIONS / 10) {
        oldRevision = revision;
      }
    }
  }

  private void singleKeys() {
    rows.put("put, one client", calls.of(500, 1, (member, i) -> member.put(SETTINGS.put(i))));
    rows.put("get, one client", gets(1500, 1, small));
    rows.put("get, random of %,d keys".formatted(small.count()), gets(7000, 24, small));
    rows.put("get of 1 MB", gets(250, 6, LARGE));
    rows.put("put of 100 kB", calls.of(200, 6, (member, i) -> member.put(MEDIUM.put(i))));
    rows.put("put of 1 MB", calls.of(30, 3, (member, i) -> member.put(LARGE.put(i))));
    var doomed = new Keys("doomed", workload.scaled(1500), SMALL_BYTES);
    var deletes = calls.of(1500, 12, (member, i) -> member.delete(doomed.get(i), 1));
    rows.put("deletion of one key", deletes.after(() -> clients.fill(doomed)));
  }

  private Operation gets(int count, int parallel, Keys keys) {
    return calls.of(count, parallel, (member, _) -> member.read(keys.get(keys.anyNumber()), 1));
  }

  private void shortRanges() {
    rows.put("prefix of 10 keys", calls.reading(5000, 12, small.some(10), 10));
    rows.put(
        "prefix of 10 keys, serializable",
        calls.reading(5000, 12, small.some(10).setSerializable(true), 10));
    rows.put("prefix of 100 keys", calls.reading(2000, 12, small.some(100), 100));
    rows.put("prefix of 100 keys of 500 B", calls.reading(1500, 12, HALF_KB.all(), 100));
    rows.put("prefix of 100 keys of 1 kB", calls.reading(1200, 12, ONE_KB.all(), 100));
    rows.put("prefix of 100 keys of 2 kB", calls.reading(900, 12, routes.some(100), 100));
    var hot = "prefix of 100 keys, %d versions each".formatted(VERSIONS);
    rows.put(hot, calls.reading(2000, 12, HOT.all(), 100));
    rows.put(
        hot + ", at an old revision",
        calls.of(1500, 12, (member, _) -> member.read(HOT.all().setRevision(oldRevision), 100)));
  }

  private void longRanges() {
    var many = small.some(10_000);
    int all = small.count();
    rows.put("prefix of 10,000 keys", calls.reading(36, 3, many, 10_000));
    rows.put("RangeStream of 10,000 keys", calls.of(36, 3, (member, _) -> stream(member, 10_000)));
    rows.put(
        "prefix of %,d keys of 2 kB".formatted(routes.count()),
        calls.reading(12, 3, routes.all(), routes.count()));
    rows.put("%,d keys, one response".formatted(all), calls.reading(2, 1, small.all(), all));
    rows.put(
        "%,d keys only".formatted(all), calls.reading(4, 1, small.all().setKeysOnly(true), all));
    var count = small.all().setCountOnly(true).build();
    rows.put(
        "count of %,d keys".formatted(all),
        calls.of(60, 3, (member, _) -> Expect.number(member.kv().range(count).getCount(), all)));
    var descending = many.clone().setSortOrder(SortOrder.DESCEND);
    rows.put(
        "newest of 10,000 keys",
        calls.reading(36, 3, descending.clone().setSortTarget(SortTarget.MOD).setLimit(1), 1));
    rows.put("last 10 of 10,000 keys", calls.reading(36, 3, descending.setLimit(10), 10));
  }

  private void stream(Member member, int keys) {
    long listed = 0;
    for (var parts = member.kv().rangeStream(small.some(keys).build()); parts.hasNext(); ) {
      listed += parts.next().getRangeResponse().getKvsCount();
    }
    Expect.number(listed, keys);
  }

  private void transactions() {
    rows.put(
        "transaction of one compare and one get",
        calls.of(3000, 12, (member, _) -> getIf(member, exists(small.key(small.anyNumber())), 1)));
    rows.put(
        "transaction of 100 gets",
        calls.of(500, 6, (member, _) -> getIf(member, TxnRequest.newBuilder(), TXN_KEYS)));
    int half = ACCOUNTS.count() / 2;
    rows.put(
        "software transactions",
        calls.of(
            750,
            12,
            (member, i) ->
                Recipes.swap(member, ACCOUNTS.get(i % half), ACCOUNTS.get(half + i * 7 % half))));
    rows.put(
        "one lock, %d clients".formatted(CONTENDERS),
        _ ->
            () ->
                Parallel.each(
                    clients.members(CONTENDERS), CONTENDERS, (member, _) -> contend(member)));
  }

  private static TxnRequest.Builder exists(ByteString key) {
    var txn = TxnRequest.newBuilder();
    txn.addCompareBuilder()
        .setKey(key)
        .setTarget(Compare.CompareTarget.VERSION)
        .setResult(Compare.CompareResult.GREATER)
        .setVersion(0);
    return txn;
  }

  private void getIf(Member member, TxnRequest.Builder txn, int keys) {
    for (int i = 0; i < keys; i++) {
      txn.addSuccessBuilder().setRequestRange(small.get(small.anyNumber()));
    }
    var answers = member.kv().txn(txn.build()).getResponsesList();
    Expect.number(
        answers.stream().mapToInt(answer -> answer.getResponseRange().getKvsCount()).sum(), keys);
  }

  private void contend(Member member) throws InterruptedException {
    long lease = member.grant();
    for (int i = 0; i < workload.scaled(6); i++) {
      member.delete(Recipes.lock(member, lease), 1);
    }
    member.leases().leaseRevoke(LeaseRevokeRequest.newBuilder().setID(lease).build());
  }

  private void batches() {
    rows.put("transaction of 100 puts", _ -> this::putBatch);
    Operation replay =
        _ ->
            () ->
                Parallel.each(
                    clients.members(LocalCluster.NODES),
                    LocalCluster.NODES,
                    (member, _) -> replay(member));
    rows.put("replay of %,d events".formatted(batchKeys), replay.after(this::requireBatch));
    Operation deletion = _ -> () -> clients.first().delete(batches.remove().keys.all(), batchKeys);
    rows.put("deletion of %,d keys".formatted(batchKeys), deletion.after(this::requireBatch));
  }

  private void putBatch() throws InterruptedException {
    var keys = new Keys("batch-" + batchesMade++, batchKeys, SMALL_BYTES);
    batches.add(new Batch(keys, clients.first().revision() + 1));
    Parallel.each(
        clients.members(6),
        batchKeys / TXN_KEYS,
        (member, txn) ->
            member.putAll(
                IntStream.range(txn * TXN_KEYS, (txn + 1) * TXN_KEYS)
                    .mapToObj(keys::scatteredPut)
                    .toList()));
  }

  private void requireBatch() throws InterruptedException {
    if (batches.isEmpty()) {
      putBatch();
    }
  }

  private void replay(Member member) throws InterruptedException {
    var batch = batches.getLast();
    try (var watches = new Watches(member)) {
      watches.add(batch.keys.watch().setStartRevision(batch.firstRevision));
      watches.awaitEvents(batchKeys);
    }
  }

  private void leases() {
    rows.put("lease with a key", _ -> this::register);
    rows.put("renewal of a lease", calls.of(3000, 24, this::renew).after(this::requireLeases));
    rows.put("time of a lease", calls.of(3500, 24, this::askTime).after(this::requireLeases));
  }

  private void register() throws InterruptedException {
    Parallel.each(
        clients.members(24),
        leases.length,
        (member, i) -> {
          leases[i] = member.grant();
          member.put(services.put(i).setLease(leases[i]));
        });
  }

  private void requireLeases() throws InterruptedException {
    if (leases[0] == 0) {
      register();
    }
  }

  /** Opens a stream for one renewal, as {@code KeepAliveOnce} of clientv3 does. */
  private void renew(Member member, int number) {
    var request = LeaseKeepAliveRequest.newBuilder().setID(leases[number % leases.length]).build();
    var renewed =
        ClientCalls.blockingUnaryCall(
            member.channel(), LeaseGrpc.getLeaseKeepAliveMethod(), CallOptions.DEFAULT, request);
    Expect.that(renewed.getTTL() > 0, "a lease has ended");
  }

  private void askTime(Member member, int number) {
    var request = LeaseTimeToLiveRequest.newBuilder().setID(leases[number % leases.length]).build();
    Expect.that(member.leases().leaseTimeToLive(request).getTTL() > 0, "a lease has ended");
  }

  private void watches() {
    rows.put(
        "new watches",
        calls.over(
            Watches::new,
            4000,
            LocalCluster.NODES,
            (watches, i) -> watches.add(Watches.of(QUIET.get(i)))));
    rows.put("puts to 1,000 watches", afterwards -> fanOut(1000, workload.scaled(60), afterwards));
  }

  private Work fanOut(int watchers, int puts, Closer afterwards) throws InterruptedException {
    var streams =
        clients.members(LocalCluster.NODES).stream()
            .map(member -> afterwards.register(new Watches(member)))
            .toList();
    for (int i = 0; i < watchers; i++) {
      streams.get(i % streams.size()).add(Watches.of(WATCHED.get(0)));
    }
    return () -> {
      Parallel.each(clients.members(1), puts, (member, _) -> member.put(WATCHED.put(0)));
      for (int i = 0; i < streams.size(); i++) {
        streams.get(i).awaitEvents(puts * Math.ceilDiv(watchers - i, streams.size()));
      }
    };
  }

  private void gateway() {
    rows.put("JSON: put", calls.over(clients::web, 1000, 12, EverydayOperations::putJson));
    rows.put("JSON: prefix of 10 keys", rangesInJson(1200, 12, small.some(10), 10));
    rows.put(
        "JSON: %,d keys of 2 kB".formatted(routes.count()),
        rangesInJson(3, 3, routes.all(), routes.count()));
  }

  private static void putJson(Web web, int number) {
    var json =
        "{\"key\":\"%s\",\"value\":\"%s\"}"
            .formatted(Web.base64(DOCUMENTS.key(number)), Web.base64(DOCUMENTS.newValue()));
    Expect.occurrences(web.call("kv/put", json), "\"revision\"", 1);
  }

  private Operation rangesInJson(int count, int parallel, RangeRequest.Builder range, int keys) {
    var json =
        "{\"key\":\"%s\",\"range_end\":\"%s\"}"
            .formatted(Web.base64(range.getKey()), Web.base64(range.getRangeEnd()));
    return calls.over(
        clients::web,
        count,
        parallel,
        (web, _) -> Expect.occurrences(web.call("kv/range", json), "\"key\"", keys));
  }

  private void administration() {
    rows.put(
        "new client, one get",
        calls.of(
            clients.hasUser() ? 90 : 400,
            6,
            (member, i) -> clients.reconnect(member, again -> again.read(small.get(i), 1))));
    rows.put("status and members", calls.of(2000, 6, EverydayOperations::survey));
    rows.put("/metrics and /health", calls.over(clients::web, 90, 3, (web, _) -> probe(web)));
    rows.put("hash of the store", calls.of(2, 1, (member, _) -> hash(member)));
    rows.put("snapshot", calls.of(1, 1, (member, _) -> snapshot(member)));
    var overwritten = new Keys(small.folder(), batchKeys, SMALL_BYTES);
    rows.put(
        "compaction of %,d versions".formatted(batchKeys),
        _ -> {
          var all = CompactionRequest.newBuilder().setRevision(clients.fill(overwritten));
          return () -> clients.first().kv().compact(all.setPhysical(true).build());
        });
  }

  private static void survey(Member member, int number) {
    var members =
        ClusterGrpc.newBlockingStub(member.channel())
            .memberList(MemberListRequest.newBuilder().setLinearizable(true).build());
    Expect.number(members.getMembersCount(), LocalCluster.NODES);
    if (number % 100 == 0) {
      var status = member.maintenance().status(StatusRequest.getDefaultInstance());
      Expect.that(status.getLeader() != 0, "no leader");
    }
  }

  private static void probe(Web web) {
    Expect.occurrences(web.probe("/metrics"), "\netcd_server_has_leader 1", 1);
    Expect.occurrences(web.probe("/health"), "\"health\":\"true\"", 1);
  }

  private static void hash(Member member) {
    var hash = member.maintenance().hashKV(HashKVRequest.getDefaultInstance());
    Expect.number(hash.getHashRevision(), member.revision());
  }

  private void snapshot(Member member) {
    long bytes = 0;
    for (var parts = member.maintenance().snapshot(SnapshotRequest.getDefaultInstance());
        parts.hasNext(); ) {
      bytes += parts.next().getBlob().size();
    }
    Expect.that(bytes > (long) small.count() * SMALL_BYTES, "a snapshot smaller than its values");
  }
}
