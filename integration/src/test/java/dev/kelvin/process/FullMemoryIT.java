package dev.kelvin.process;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import com.fasterxml.jackson.core.JsonFactory;
import com.fasterxml.jackson.core.JsonToken;
import com.google.protobuf.ByteString;
import dev.kelvin.checker.process.FreePorts;
import dev.kelvin.checker.process.NodeProcess;
import dev.kelvin.checker.process.Place;
import dev.kelvin.memory.Pool;
import dev.kelvin.proto.etcdserverpb.KVGrpc;
import dev.kelvin.proto.etcdserverpb.PutRequest;
import dev.kelvin.proto.etcdserverpb.RangeRequest;
import dev.kelvin.proto.etcdserverpb.WatchCreateRequest;
import dev.kelvin.proto.etcdserverpb.WatchGrpc;
import dev.kelvin.proto.etcdserverpb.WatchRequest;
import dev.kelvin.store.Feed;
import dev.kelvin.store.model.Lease;
import dev.kelvin.testing.KeepAliveClient;
import java.io.IOException;
import java.net.Socket;
import java.net.URI;
import java.net.http.HttpClient;
import java.net.http.HttpRequest;
import java.net.http.HttpResponse;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.TimeUnit;
import java.util.stream.Stream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Nodes of which clients want more than they have. */
@Tag("slow")
class FullMemoryIT {
  private static final Duration LIMIT = Duration.ofSeconds(90);
  private static final ByteString KEY = ByteString.copyFromUtf8("foo");
  private static final String WATCH = "{\"create_request\":{\"key\":\"Zm9v\"}}";
  private static final String MEGABYTE = "x".repeat(1_000_000);
  private static final RangeRequest LIST = Feed.range("bulk-", "bulk.");
  private static final String LIST_JSON = "{\"key\":\"YnVsay0=\",\"range_end\":\"YnVsay4=\"}";

  private final String cache = "127.0.0.1:" + FreePorts.take();
  private final String json = "127.0.0.1:" + FreePorts.take();

  @TempDir Path dir;

  private NodeProcess node(String name, String variable) {
    return new NodeProcess(dir, name, Place.onLoopback().startedBy(List.of("env", variable)));
  }

  @Test
  void allKindsOfClientsFillOneNodeTogether() throws Exception {
    fill("KELVIN_MEMORY=512MiB", 512);
  }

  @Test
  @Tag("release")
  void allKindsOfClientsFillANodeWithAGivenHeap() throws Exception {
    fill("KELVIN_JAVA_OPTS=-Xmx256m", 768);
  }

  private void fill(String size, long processMib) throws Exception {
    try (var node = node("n1", size)) {
      node.start("--bootstrap", "--listen-cache", cache, "--listen-json", json).awaitReady();
      Bulk.write(List.of(node), 64, 2048);
      node.kv().put(Feed.put("large", MEGABYTE));
      node.leases().leaseGrant(Feed.grant(1, 600));
      // Once with all memory for the clients that stall, and once with what leases leave them.
      try (var crowd = new Crowd(node)) {
        stallReaders(node, crowd);
        stallUploads(node, crowd);
        assertServesSingleKeys(node);
      }
      awaitFree(node, 1);
      try (var crowd = new Crowd(node)) {
        crowd.leaseUntilRefused(cache);
        stallReaders(node, crowd);
        assertTrue(crowd.watchUntilRefused().endsWith("etcdserver: too many requests"));
        stallUploads(node, crowd);
        assertServesSingleKeys(node);
        assertTrue(
            Crowd.readUntil(crowd.gateway("watch", WATCH), "too many requests")
                .startsWith("HTTP/1.1 429"));
        var full = Scrape.of(node);
        assertTrue(full.sum("kelvin_leases") > 175_000);
        assertTrue(
            full.sum("kelvin_memory_used_bytes") > 0.75 * full.sum("kelvin_memory_planned_bytes"));
        for (var pool : List.of("leases", "clients", "requests")) {
          assertTrue(full.sum("kelvin_memory_refusals_total", pool) > 0, pool);
          assertTrue(node.output().contains("the memory pool \"" + pool + "\" is full"), pool);
        }
        assertTrue(
            full.sum("process_resident_memory_bytes") < processMib << 20,
            full.sum("process_resident_memory_bytes") + " bytes");
      }
      node.kv().withDeadlineAfter(LIMIT).deleteRange(Feed.delete("ttl/", "ttl0"));
      awaitFree(node, 1);
      assertFalse(node.output().contains("ERROR"), node::output);
    }
  }

  private void stallReaders(NodeProcess node, Crowd crowd) throws IOException {
    crowd.stall(
        100,
        WatchGrpc.getWatchMethod(),
        WatchRequest.newBuilder()
            .setCreateRequest(
                WatchCreateRequest.newBuilder()
                    .setKey(LIST.getKey())
                    .setRangeEnd(LIST.getRangeEnd())
                    .setStartRevision(1))
            .build(),
        true);
    for (int i = 0; i < 20; i++) {
      crowd.gateway("kv/range", LIST_JSON);
      crowd.gateway(
          "watch", "{\"create_request\":" + LIST_JSON.replace("}", ",\"start_revision\":1}}"));
      crowd.send(node.httpAddress(), Crowd.http("GET /v1/watch?prefix=bulk-&from=1", 0, ""));
      crowd.send(node.httpAddress(), Crowd.http("GET /v1/kv?prefix=bulk-", 0, "").repeat(20));
      crowd.send(cache, "\2\5\0\0\0large".repeat(20));
    }
    crowd.stall(100, KVGrpc.getRangeStreamMethod(), LIST, true);
    crowd.stall(100, KVGrpc.getRangeMethod(), LIST, true);
    crowd.stall(100, KVGrpc.getRangeMethod(), LIST.toBuilder().setLimit(25).build(), true);
    node.await(
        "lists that wait",
        LIMIT,
        () -> {
          var now = Scrape.of(node);
          return Stream.of("bulk", "responses")
              .allMatch(pool -> now.sum("kelvin_memory_waiting_requests", pool) > 0);
        });
  }

  private void stallUploads(NodeProcess node, Crowd crowd) throws IOException {
    crowd.stall(40, KVGrpc.getPutMethod(), Feed.put("upload", MEGABYTE), false);
    for (int i = 0; i < 20; i++) {
      crowd.send(node.httpAddress(), Crowd.http("PUT /v1/kv/upload", 1 << 20, MEGABYTE));
      crowd.send(node.clientAddress(), Crowd.http("POST /v3/kv/put", 1 << 20, MEGABYTE));
      crowd.send(cache, "\1\1\0\0\0u\0\0\20\0" + MEGABYTE);
      crowd.send(json, "{" + MEGABYTE);
    }
  }

  /** On new connections, too. */
  private void assertServesSingleKeys(NodeProcess node) throws Exception {
    node.kv().put(Feed.put("foo", "bar"));
    assertEquals(1, node.kv().range(Feed.range("bulk-00000001", "")).getCount());
    assertTrue(node.get("/v1/kv/foo").body().contains("bar"));
    try (var late = new Crowd(node);
        var renewals = new KeepAliveClient(node.clientAddress(), false)) {
      Crowd.readUntil(late.gateway("kv/range", "{\"key\":\"Zm9v\"}"), "YmFy");
      Crowd.readUntil(late.gateway("lease/keepalive", "{\"ID\":1}"), "\"TTL\":\"600\"");
      Crowd.readUntil(late.send(cache, "\2\3\0\0\0foo"), "bar");
      Crowd.readUntil(late.send(json, "{\"op\":\"get\",\"key\":\"foo\"}\n"), "bar");
      renewals.renew(1);
      assertEquals(600, renewals.answers.poll(10, TimeUnit.SECONDS).getTTL());
    }
  }

  private static void awaitFree(NodeProcess node, int leases) {
    for (var pool : Pool.values()) {
      long keptBytes =
          switch (pool) {
            case LEASES -> (long) leases * Lease.HEAP_BYTES;
            // The connections of this test.
            case CLIENTS -> 24 << 10;
            default -> 0;
          };
      node.await(
          "the memory of " + pool,
          LIMIT,
          () -> Scrape.of(node).sum("kelvin_memory_used_bytes", pool.label()) <= keptBytes);
    }
  }

  @Test
  void aNodeGivesUpWatchesForTheLeasesThatAnotherHasGranted() throws Exception {
    try (var leader = node("n1", "KELVIN_JAVA_OPTS=-Xmx96m");
        var other = node("n2", "KELVIN_JAVA_OPTS=-Xmx96m");
        var crowd = new Crowd(leader)) {
      leader.start("--bootstrap").awaitReady();
      other.start("--join", leader.peerAddress(), "--listen-cache", cache).awaitReady();
      crowd.watchUntilRefused();
      crowd.leaseUntilRefused(cache);
      assertTrue(Scrape.of(leader).sum("kelvin_leases") > 70_000);
      assertEquals(0, Scrape.of(leader).sum("etcd_debugging_mvcc_watcher_total"));
      assertTrue(leader.output().contains("Ending watches"));
    }
  }

  @Test
  void theGatewayServesThousandsOfWatchesAndARangeOfAnyLength() throws Exception {
    try (var node = node("n1", "KELVIN_JAVA_OPTS=-Xmx256m")) {
      node.start("--bootstrap").awaitReady();
      int keys = 3200;
      Bulk.write(List.of(node), 100, keys);
      try (var crowd = new Crowd(node)) {
        var watches = new ArrayList<Socket>();
        for (int i = 0; i < 5000; i++) {
          watches.add(crowd.gateway("watch", WATCH));
          Crowd.readUntil(watches.getLast(), "\"created\":true}}\n");
        }
        node.kv()
            .put(
                PutRequest.newBuilder()
                    .setKey(KEY)
                    .setValue(ByteString.copyFrom(new byte[30_000]))
                    .build());
        for (var watch : watches) {
          assertTrue(Crowd.readUntil(watch, "}]}}\n").contains("A".repeat(40_000)));
        }
        assertEquals(keys, listedKeys(node));
      }
      awaitFree(node, 0);
    }
  }

  private static int listedKeys(NodeProcess node) throws Exception {
    var request =
        HttpRequest.newBuilder(URI.create("http://" + node.clientAddress() + "/v3/kv/range"))
            .POST(HttpRequest.BodyPublishers.ofString(LIST_JSON))
            .build();
    int keys = 0;
    try (var http = HttpClient.newHttpClient();
        var parser =
            new JsonFactory()
                .createParser(
                    http.send(request, HttpResponse.BodyHandlers.ofInputStream()).body())) {
      for (var token = parser.nextToken(); token != null; token = parser.nextToken()) {
        if (token == JsonToken.VALUE_STRING && parser.currentName().equals("value")) {
          assertEquals(32 << 10, parser.getBinaryValue().length);
          keys++;
        }
      }
    }
    return keys;
  }
}
