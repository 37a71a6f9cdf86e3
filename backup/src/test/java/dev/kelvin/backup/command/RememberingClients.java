package dev.kelvin.backup.command;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertNull;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import com.google.protobuf.ByteString;
import dev.kelvin.checker.process.ServerProcess;
import dev.kelvin.error.ApiError;
import dev.kelvin.format.RevisionClock;
import dev.kelvin.proto.etcdserverpb.Compare;
import dev.kelvin.proto.etcdserverpb.RangeResponse;
import dev.kelvin.proto.etcdserverpb.TxnRequest;
import dev.kelvin.proto.etcdserverpb.WatchGrpc;
import dev.kelvin.proto.etcdserverpb.WatchRequest;
import dev.kelvin.proto.mvccpb.KeyValue;
import io.grpc.StatusException;
import io.grpc.StatusRuntimeException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.NavigableMap;
import java.util.Objects;
import java.util.Random;
import java.util.TreeMap;
import java.util.stream.Collectors;
import org.jspecify.annotations.NullMarked;

/** Clients that remember all that they have seen, whatever became of the cluster that showed it. */
@NullMarked
final class RememberingClients {
  private static final String PREFIX = "k/";
  private static final String END = "k0";
  private static final int KEYS = 6;
  private static final int SAMPLES = 12;

  private final Random random;

  /** The keys at each revision that anybody has seen. */
  private final NavigableMap<Long, Map<ByteString, KeyValue>> seen = new TreeMap<>();

  /** The revisions that have led to the present one. */
  private final List<Long> ancestry = new ArrayList<>();

  private final Map<Long, List<Long>> ancestries = new HashMap<>();
  private int values;

  /** Watchers that went on across a step back, and those that were told to start again. */
  int resumed;

  int restarted;

  RememberingClients(Random random) {
    this.random = random;
  }

  /** Makes some revisions, and returns the last. */
  long write(ServerProcess server) {
    for (int i = 1 + random.nextInt(4); i > 0; i--) {
      var key = PREFIX + random.nextInt(KEYS);
      if (random.nextInt(4) == 0) {
        server.kv().deleteRange(Nodes.deleteRequest(key, ""));
      } else {
        server.kv().put(Nodes.putRequest(key, "v" + values++).build());
      }
      list(server);
    }
    return ancestry.getLast();
  }

  /** The cluster goes on from a revision, and has lost those after it. */
  void wentBackTo(long revision, ServerProcess server) {
    ancestry.clear();
    ancestry.addAll(Objects.requireNonNull(ancestries.get(revision)));
    assertEquals(seen.get(revision), keys(range(server, 0)));
    list(server);
  }

  private void list(ServerProcess server) {
    var response = range(server, 0);
    long revision = response.getHeader().getRevision();
    if (ancestry.isEmpty() || ancestry.getLast() != revision) {
      assertNull(seen.put(revision, keys(response)), "revision " + revision + " is used twice");
      ancestry.add(revision);
      ancestries.put(revision, List.copyOf(ancestry));
    }
  }

  /** Clients of random earlier moments come back. */
  void comeBack(ServerProcess server) throws InterruptedException, StatusException {
    var moments = new ArrayList<>(seen.keySet());
    var sample = random.ints(SAMPLES, 0, moments.size()).mapToObj(moments::get).toList();
    for (long revision : sample) {
      read(server, revision);
      compareAndSwap(server, revision);
    }
    // Each watcher gets an event, so that it can tell when it has them all.
    server.kv().put(Nodes.putRequest(PREFIX + 0, "v" + values++).build());
    list(server);
    for (long revision : sample) {
      watch(server, revision);
    }
  }

  private void read(ServerProcess server, long revision) {
    if (ancestry.contains(revision)) {
      assertEquals(seen.get(revision), keys(range(server, revision)));
    } else {
      var refusal = assertThrows(StatusRuntimeException.class, () -> range(server, revision));
      assertEquals(ApiError.COMPACTED.text(), refusal.getStatus().getDescription());
    }
  }

  private void compareAndSwap(ServerProcess server, long revision) {
    var now = keys(range(server, 0));
    for (var known : Objects.requireNonNull(seen.get(revision)).values()) {
      var txn = TxnRequest.newBuilder();
      txn.addCompareBuilder()
          .setKey(known.getKey())
          .setTarget(Compare.CompareTarget.MOD)
          .setModRevision(known.getModRevision());
      // It writes nothing that the others would have to know.
      txn.addSuccessBuilder().setRequestDeleteRange(Nodes.deleteRequest("none", ""));
      assertEquals(
          known.equals(now.get(known.getKey())), server.kv().txn(txn.build()).getSucceeded());
    }
  }

  /** A cache that is at a revision either reaches the present, or is told to start again. */
  private void watch(ServerProcess server, long revision)
      throws InterruptedException, StatusException {
    var cache = new HashMap<>(Objects.requireNonNull(seen.get(revision)));
    long present = ancestry.getLast();
    var stream =
        WatchGrpc.newBlockingV2Stub(server.kv().getChannel())
            .withDeadlineAfter(Duration.ofSeconds(30))
            .watch();
    try {
      var request = WatchRequest.newBuilder();
      request
          .getCreateRequestBuilder()
          .setKey(ByteString.copyFromUtf8(PREFIX))
          .setRangeEnd(ByteString.copyFromUtf8(END))
          .setStartRevision(revision + 1);
      stream.write(request.build());
      for (long at = revision; at < present; ) {
        var response = stream.read();
        if (response.getCanceled()) {
          assertTrue(response.getCompactRevision() > revision, response::toString);
          assertFalse(
              ancestry.contains(revision) && ancestry.contains(revision + 1),
              "told to start again at " + revision);
          restarted++;
          return;
        }
        for (var event : response.getEventsList()) {
          var kv = event.getKv();
          cache.compute(kv.getKey(), (_, _) -> kv.getVersion() == 0 ? null : kv);
          at = kv.getModRevision();
          assertEquals(seen.get(at), cache, "the cache from " + revision + " at " + at);
        }
      }
      resumed += present - revision >= RevisionClock.MIN_SKIP ? 1 : 0;
    } finally {
      stream.cancel("done", null);
    }
  }

  private static RangeResponse range(ServerProcess server, long revision) {
    return server.kv().range(Nodes.rangeRequest(PREFIX, END).setRevision(revision).build());
  }

  private static Map<ByteString, KeyValue> keys(RangeResponse response) {
    return response.getKvsList().stream().collect(Collectors.toMap(KeyValue::getKey, kv -> kv));
  }
}
