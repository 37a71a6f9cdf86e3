package dev.kelvin.process;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import com.google.common.util.concurrent.Futures;
import dev.kelvin.checker.process.NodeProcess;
import dev.kelvin.proto.etcdserverpb.KVGrpc;
import dev.kelvin.proto.etcdserverpb.PutRequest;
import dev.kelvin.proto.etcdserverpb.TxnRequest;
import dev.kelvin.store.Feed;
import io.grpc.CallOptions;
import io.grpc.ClientCall;
import io.grpc.ManagedChannelBuilder;
import io.grpc.StatusRuntimeException;
import java.net.URI;
import java.net.http.HttpClient;
import java.net.http.HttpRequest;
import java.net.http.HttpResponse;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.function.Executable;
import org.junit.jupiter.api.io.TempDir;

/** Tenants on three members with little memory, as their users and root meet them. */
@Tag("slow")
class TenantsIT {
  private static final String PASSWORD = "pencil";

  @TempDir static Path dir;
  @AutoClose static LocalCluster cluster;
  private static NodeProcess node;

  @BeforeAll
  static void start() {
    cluster =
        LocalCluster.start(
            dir,
            "--root-password=" + PASSWORD,
            "--bcrypt-cost=4",
            "--memory=512MiB",
            "--election-timeout=3s");
    node = cluster.nodes.getLast();
  }

  private static String kelvin(String user, int exit, String line, String part) {
    var environment =
        Map.of("KELVIN_ENDPOINTS", node.clientAddress(), "KELVIN_USER", user + ":" + PASSWORD);
    return InProcessCommand.run(environment, exit, line, part);
  }

  private static Scrape metrics() {
    return Scrape.of(node.httpAddress(), Logins.token(node, "root", PASSWORD));
  }

  private static void addTenant(String name, String limits) {
    Stream.of(
            "tenant add N --prefix N/ " + limits,
            "role add N",
            "role grant-permission N readwrite N/ --prefix",
            "user add N:" + PASSWORD,
            "user grant-role N N")
        .forEach(line -> kelvin("root", 0, line.replace("N", name), ""));
  }

  private static KVGrpc.KVBlockingStub kv(String user, NodeProcess at) {
    return Logins.with(Logins.token(at, user, PASSWORD), at.kv())
        .withMaxInboundMessageSize(Integer.MAX_VALUE);
  }

  private static long putMany(KVGrpc.KVBlockingStub kv, String prefix, int hundreds) {
    long revision = 0;
    for (int i = 0; i < hundreds; i++) {
      var txn = TxnRequest.newBuilder();
      for (int j = 0; j < 100; j++) {
        txn.addSuccessBuilder().setRequestPut(Feed.put(prefix + (100 * i + j), "v"));
      }
      revision = kv.txn(txn.build()).getHeader().getRevision();
    }
    return revision;
  }

  @Test
  void theCommandLineManagesTenantsAndExplainsSlips() {
    addTenant("shop", "--max-bytes 8Gi --max-keys 1 --max-leases 1 --max-read-rate 5MiB");
    kelvin("shop", 0, "put shop/color blue", "OK");
    kelvin("shop", 1, "put shop/size 10", "tenant shop is full: it has 1 of 1 keys");
    kelvin("shop", 0, "lease grant 600", "granted");
    kelvin("shop", 1, "lease grant 600", "1 of 1 leases");
    kelvin("root", 0, "tenant add other --prefix other/", "Tenant other created");
    assertEquals(
"""
NAME  PREFIX  USERS  SIZE             KEYS    LEASES  WATCHES  MAX WRITE RATE  MAX READ RATE
shop  shop/   1      14 B of 8.0 GiB  1 of 1  1 of 1  0        -               5.0 MiB/s
""",
        kelvin("shop", 0, "tenant list", ""));
    assertEquals(2, metrics().sum("kelvin_tenant_refusals_total", "shop"));
    assertEquals(5 << 20, metrics().sum("kelvin_tenant_limit", "shop", "read_bytes_per_second"));
    assertFalse(Scrape.of(node.clientAddress(), "").has("kelvin_tenant_refusals_total"));

    kelvin("shop", 1, "tenant set shop --max-keys 0", "permission denied");
    kelvin("root", 1, "tenant add all --prefix sh", "overlaps shop/");
    kelvin("root", 3, "tenant set shoop --max-keys 0", "there is no tenant shoop");
    kelvin("root", 2, "tenant set shop --max-bytes 512m", "must be a size like");
    kelvin("root", 2, "tenant add all", "needs a --prefix");
    kelvin("root", 0, "tenant set shop --max-keys 0", "updated");
    kelvin("shop", 0, "put shop/size 10", "OK");
    kelvin(
        "shop",
        0,
        "tenant list -w json",
        "\"keys\":2,\"leases\":1,\"watches\":0,\"max_bytes\":8589934592,\"max_read_bytes_per_second\":5242880,\"max_leases\":1}");
    kelvin("root", 0, "tenant remove shop", "removed");
    kelvin("shop", 0, "lease grant 600", "granted");
  }

  @Test
  void theKeysThatAPrefixHadAreCountedInSteps() {
    putMany(kv("root", node), "old/", 250);
    addTenant("old", "--max-keys 30000");
    node.await(
        "all keys are counted",
        Duration.ofSeconds(30),
        () -> kelvin("old", 0, "tenant list", "").contains(" 25000 of 30000"));
  }

  @Test
  void theWriteRateHoldsAcrossMembers() throws Exception {
    addTenant("fast", "--max-write-rate 1KiB");
    cluster.nodes.forEach(member -> kv("fast", member).put(Feed.put("fast/k", "v")));
    kv("fast", node).put(Feed.put("fast/k", "v".repeat(500_000)));
    for (var member : cluster.nodes) {
      var kv = kv("fast", member);
      kv.range(Kv.range("fast/k"));
      var refusal =
          assertThrows(StatusRuntimeException.class, () -> kv.put(Feed.put("fast/k", "v")));
      assertTrue(
          refusal
              .getMessage()
              .startsWith("RESOURCE_EXHAUSTED: kelvin: tenant fast writes too fast"),
          refusal::getMessage);
    }
    var put =
        HttpRequest.newBuilder(URI.create("http://" + node.httpAddress() + "/v1/kv/fast/k"))
            .header("Authorization", Logins.token(node, "fast", PASSWORD))
            .PUT(HttpRequest.BodyPublishers.ofString("v"));
    try (var http = HttpClient.newBuilder().version(HttpClient.Version.HTTP_1_1).build()) {
      var response = http.send(put.build(), HttpResponse.BodyHandlers.discarding());
      assertEquals(429, response.statusCode());
      assertTrue(response.headers().firstValueAsLong("Retry-After").orElseThrow() > 400);
    }
    kelvin("fast", 0, "del fast/k", "1");
  }

  @Test
  void theReadRateHoldsForEveryWayToReadAndStopsNoUpdate() throws Exception {
    addTenant("reader", "--max-read-rate 1KiB");
    var kv = kv("reader", node);
    kv.put(Feed.put("reader/large", "v".repeat(500_000)));
    var all = Feed.range("reader/", "reader0");
    kv.rangeStream(all).forEachRemaining(_ -> {});

    var update = TxnRequest.newBuilder();
    update.addSuccessBuilder().setRequestPut(Feed.put("reader/k", "v"));
    update.addFailureBuilder().setRequestRange(Kv.range("reader/k"));
    kv.txn(update.build());
    update.addSuccessBuilder().setRequestRange(all);
    for (var read :
        List.<Executable>of(
            () -> kv.range(Kv.range("reader/k")),
            () -> kv.rangeStream(all).hasNext(),
            () -> kv.txn(update.build()))) {
      assertRefused("tenant reader reads too fast: its limit is 1.0 KiB a second on each", read);
    }
    var get =
        HttpRequest.newBuilder(URI.create("http://" + node.httpAddress() + "/v1/kv/reader/k"))
            .header("Authorization", Logins.token(node, "reader", PASSWORD));
    try (var http = HttpClient.newBuilder().version(HttpClient.Version.HTTP_1_1).build()) {
      var response = http.send(get.build(), HttpResponse.BodyHandlers.discarding());
      assertEquals(429, response.statusCode());
      assertTrue(response.headers().firstValueAsLong("Retry-After").orElseThrow() > 400);
    }
    kelvin("root", 0, "tenant set reader --max-read-rate 0", "");
    kelvin("reader", 0, "get reader/k", "v");
  }

  @Test
  void valuesThatAPutKeepsCountForTheRateAndHaveALimit() {
    addTenant("kept", "--max-keys 99");
    var kv = kv("kept", node);
    var txn = TxnRequest.newBuilder();
    for (int i = 0; i < 34; i++) {
      kv.put(Feed.put("kept/" + i, "v".repeat(1_000_000)));
      txn.addSuccessBuilder()
          .getRequestPutBuilder()
          .setKey(Feed.bytes("kept/" + i))
          .setIgnoreValue(true);
    }
    assertRefused("one request can have 32.0 MiB: split it", () -> kv.txn(txn.build()));

    kelvin("root", 0, "tenant set kept --max-write-rate 64KiB", "");
    kv.txn(txn.removeSuccess(0).build());
    var refusal = assertRefused("writes too fast", () -> kv.txn(txn.build()));
    assertTrue(refusal.matches(".* again in [45]\\d\\d s"), refusal);
  }

  @Test
  void longKeysCountForTheirTenantAlsoWhenTheyAreDeleted() {
    addTenant("long", "--max-bytes 1MiB");
    addTenant("some", "--max-keys 999");
    var kv = kv("long", node);
    var stem = "long/" + "k".repeat(100_000);

    assertRefused(
        "keys of more than 1 KiB and their old versions have used up their 1.0 MiB",
        () -> {
          for (int i = 0; i < 20; i++) {
            kv.put(Feed.put(stem + i, ""));
            kv.deleteRange(Feed.delete(stem + i, ""));
          }
        });

    kv.put(Feed.put("long/short", "v"));
    // Keys that differ early take no memory, however many they are.
    var other = kv("some", node);
    IntStream.range(0, 200)
        .forEach(
            i ->
                other
                    .withDeadlineAfter(Duration.ofSeconds(30))
                    .put(Feed.put("some/" + (1000 + 3 * i) + stem, "")));
  }

  @Test
  void aUserWithoutRightsHasNoLeasesAndAStrangerNoReachToThoseOfATenant() {
    kelvin("root", 0, "user add gone:" + PASSWORD, "");
    addTenant("owner", "--max-leases 9");
    var lease = kelvin("owner", 0, "lease grant 600", "granted").split(" ", -1)[1];

    for (var line : List.of("grant 600", "revoke " + lease, "keep-alive --once " + lease)) {
      kelvin("gone", 1, "lease " + line, "permission denied");
    }
    Stream.of("role add own", "role grant-permission own readwrite own", "user grant-role gone own")
        .forEach(line -> kelvin("root", 0, line, ""));
    kelvin("gone", 0, "lease grant 600", "granted");
    kelvin("gone", 1, "lease revoke " + lease, "permission denied");
    kelvin("gone", 1, "put own v --lease " + lease, "permission denied");
    kelvin("root", 0, "put owner/k v --lease " + lease, "OK");
    kelvin("owner", 0, "lease revoke " + lease, "revoked");
  }

  private static String assertRefused(String part, Executable call) {
    var text = assertThrows(StatusRuntimeException.class, call).getMessage();
    assertTrue(text.contains(part), text);
    return text;
  }

  @Test
  void watchesAreLimitedOnAllProtocolsAndFreedAtTheirEnd() throws Exception {
    addTenant("eyes", "--max-watches 1");
    var token = Logins.token(node, "eyes", PASSWORD);
    var request =
        HttpRequest.newBuilder(
                URI.create("http://" + node.httpAddress() + "/v1/watch?prefix=eyes/"))
            .header("Authorization", token)
            .build();
    try (var http = HttpClient.newBuilder().version(HttpClient.Version.HTTP_1_1).build()) {
      var first = http.send(request, HttpResponse.BodyHandlers.ofInputStream());
      try (var events = first.body()) {
        assertTrue(events.read() >= 0);
        kelvin("eyes", 1, "watch eyes/k", "1 of 1 watches");
        assertEquals(507, http.send(request, HttpResponse.BodyHandlers.discarding()).statusCode());
      }
    }
    node.await(
        "the watch has ended",
        Duration.ofSeconds(30),
        () -> kelvin("eyes", 0, "tenant list", "").contains(" 0 of 1"));
  }

  @Test
  void aFullTenantIsPutBackToAnEarlierRevision() {
    addTenant("full", "--max-keys 300");
    var kv = kv("full", node);
    long before = putMany(kv, "full/a", 3);
    kv.deleteRange(Feed.delete("full/", "full0"));
    putMany(kv, "full/b", 3);
    var undo = "undo --prefix full/ --yes --at " + before;
    kelvin("root", 0, "tenant set full --max-keys 299", "");
    kelvin("full", 1, undo, "would have 300 keys, and its limit is 299");
    kelvin("root", 0, "tenant set full --max-keys 300 --max-bytes 2900", "");
    kelvin("full", 1, undo, "29 B are for small updates");
    kelvin("root", 0, "tenant set full --max-bytes 2920", "");
    kelvin("full", 0, undo, "Restored 600 keys");
  }

  @Test
  void anImportTakesNobodysLease() throws Exception {
    addTenant("holder", "--max-keys 9");
    addTenant("copy", "--max-keys 9");
    var lease = kelvin("holder", 0, "lease grant 600", "granted").split(" ", -1)[1];
    kelvin("holder", 0, "put holder/web-0 up --lease " + lease, "OK");
    var file = dir.resolve("holder.jsonl");
    kelvin("root", 0, "export --prefix holder/ " + file, "Exported 1 key");
    var moved = "import --yes --to-prefix copy/ " + file;
    kelvin("root", 0, moved, "skip copy/web-0 (lease of another prefix)");
    // As a file of another cluster, in which the tenant had a lease with this ID.
    var other =
        Files.writeString(
            dir.resolve("copy.jsonl"),
            Files.readString(file)
                .replace("holder/", "copy/")
                .replaceAll("(checksum\":\")\\w+", "$1none"));
    kelvin("root", 0, "import --yes " + other, "skip copy/web-0 (lease of another prefix)");
    kelvin("root", 0, moved + " --detach-ended-leases", "Restored 1 key");
    assertEquals(0, kv("copy", node).range(Kv.range("copy/web-0")).getKvs(0).getLease());
    kelvin("holder", 0, "lease keep-alive --once " + lease, "600");

    kelvin("holder", 0, "del holder/web-0", "1");
    kelvin("root", 0, "import --yes " + file, "Restored 1 key");
    kelvin("holder", 0, "lease timetolive --keys " + lease, "holder/web-0");
  }

  /** The flood's clients read no responses, which would otherwise take all memory for them. */
  @Test
  void aFloodOfWritesAndListsFailsNoRequestOfAnotherTenant() throws Exception {
    addTenant("loud", "--max-bytes 40MiB");
    addTenant("calm", "--max-bytes 40MiB");
    var calm = kv("calm", node);
    var large = "v".repeat(1_000_000);
    var loud = kv("loud", node);
    for (int i = 0; i < 8; i++) {
      loud.put(Feed.put("loud/list/" + i, large));
    }
    var channel = ManagedChannelBuilder.forTarget(node.clientAddress()).usePlaintext().build();
    try {
      var token = Logins.token(node, "loud", PASSWORD);
      for (int i = 0; i < 1000; i++) {
        var list = channel.newCall(KVGrpc.getRangeMethod(), CallOptions.DEFAULT);
        list.start(new ClientCall.Listener<>() {}, Logins.headers(token));
        list.sendMessage(Feed.range("loud/list/", "loud/list0"));
        list.halfClose();
      }
      var writer = Logins.with(token, KVGrpc.newFutureStub(loud.getChannel()));
      var value = Feed.bytes(large);
      var flood =
          Futures.successfulAsList(
              IntStream.range(0, 200)
                  .mapToObj(
                      i ->
                          writer.put(
                              PutRequest.newBuilder()
                                  .setKey(Feed.bytes("loud/" + i))
                                  .setValue(value)
                                  .build()))
                  .toList());
      for (int i = 0; i < 5 || !flood.isDone(); i++) {
        var patient = calm.withDeadlineAfter(Duration.ofSeconds(15));
        patient.put(Feed.put("calm/" + i % 5, large));
        assertEquals(Math.min(i + 1, 5), patient.range(Feed.range("calm/", "calm0")).getKvsCount());
      }
      assertTrue(flood.get().contains(null));
      var page = metrics();
      assertEquals(0, page.sum("kelvin_memory_refusals_total"));
      assertEquals(0, page.sum("kelvin_tenant_refusals_total", "calm"));
      assertTrue(page.sum("kelvin_tenant_usage", "loud", "bytes") <= 40 << 20);
    } finally {
      channel.shutdownNow();
    }
  }
}
