package dev.kelvin.process;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import com.google.protobuf.ByteString;
import com.google.protobuf.InvalidProtocolBufferException;
import dev.kelvin.checker.process.NodeProcess;
import dev.kelvin.proto.etcdserverpb.MoveLeaderRequest;
import dev.kelvin.proto.etcdserverpb.TxnRequest;
import dev.kelvin.proto.undo.UndoChange;
import dev.kelvin.proto.undo.UndoCursor;
import dev.kelvin.proto.undo.UndoFile;
import dev.kelvin.proto.undo.UndoGrpc;
import dev.kelvin.proto.undo.UndoRequest;
import dev.kelvin.proto.undo.UndoResponse;
import dev.kelvin.proto.undo.UndoStage;
import dev.kelvin.store.Feed;
import io.grpc.Status;
import io.grpc.StatusRuntimeException;
import java.io.IOException;
import java.net.URI;
import java.net.http.HttpClient;
import java.net.http.HttpRequest;
import java.net.http.HttpRequest.BodyPublishers;
import java.net.http.HttpResponse.BodyHandlers;
import java.nio.file.Path;
import java.time.Duration;
import java.util.Collections;
import java.util.List;
import java.util.Map;
import java.util.Random;
import java.util.TreeMap;
import java.util.concurrent.atomic.AtomicReference;
import java.util.function.IntFunction;
import java.util.stream.IntStream;
import org.jspecify.annotations.NullMarked;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.function.Executable;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** The call behind undo and import, step by step, at three members. */
@NullMarked
@Tag("slow")
class UndoStepsIT {
  @TempDir static Path dir;
  @AutoClose static LocalCluster cluster;
  private static NodeProcess node;

  @BeforeAll
  static void start() {
    cluster = LocalCluster.start(dir, "--election-timeout=3s", "--bcrypt-cost=4");
    node = cluster.nodes.getFirst();
  }

  private static UndoResponse call(NodeProcess member, UndoRequest request) {
    var response = new AtomicReference<UndoResponse>();
    member.await(
        "an answer",
        Duration.ofSeconds(30),
        () -> {
          try {
            response.set(UndoGrpc.newBlockingStub(member.kv().getChannel()).step(request));
            return true;
          } catch (StatusRuntimeException e) {
            if (e.getStatus().getCode() != Status.Code.UNAVAILABLE) {
              throw new Refusal(e);
            }
            return false;
          }
        });
    return response.get();
  }

  /** No wait swallows it. */
  private static final class Refusal extends AssertionError {
    private static final long serialVersionUID = 1;

    Refusal(StatusRuntimeException cause) {
      super(cause.getMessage(), cause);
    }
  }

  private static void assertRefused(String reason, Executable step) {
    var message = String.valueOf(assertThrows(Refusal.class, step).getMessage());
    assertTrue(message.contains(reason), message);
  }

  private static UndoRequest.Builder backTo(long revision, String prefix) {
    return UndoRequest.newBuilder().setPrefix(Feed.bytes(prefix)).setSourceRevision(revision);
  }

  private static UndoDriver undo(UndoRequest.Builder request) {
    return new UndoDriver(request, step -> call(node, step));
  }

  private static long revision() {
    return node.kv().range(Kv.range("any")).getHeader().getRevision();
  }

  private static long put(String key, String value) {
    return node.kv().put(Feed.put(key, value)).getHeader().getRevision();
  }

  private static long delete(String key) {
    return node.kv().deleteRange(Feed.delete(key, "")).getHeader().getRevision();
  }

  private static long rename(String from, String to) {
    var txn = TxnRequest.newBuilder();
    txn.addSuccessBuilder().setRequestPut(Feed.put(to, Kv.read(node, from)));
    txn.addSuccessBuilder().setRequestDeleteRange(Feed.delete(from, ""));
    return node.kv().txn(txn.build()).getHeader().getRevision();
  }

  private static long fill(String prefix, int keys, long lease, IntFunction<String> value) {
    for (int first = 0; first < keys; first += 100) {
      var txn = TxnRequest.newBuilder();
      IntStream.range(first, Math.min(keys, first + 100))
          .forEach(
              i ->
                  txn.addSuccessBuilder()
                      .setRequestPut(Feed.put(prefix + i, value.apply(i), lease)));
      node.kv().txn(txn.build());
    }
    return revision();
  }

  private static void deleteAll(String prefix) {
    node.kv().deleteRange(Feed.delete(prefix, prefix + "~"));
  }

  private static Map<String, String> values(String prefix) {
    var values = new TreeMap<String, String>();
    node.kv()
        .range(Feed.range(prefix, prefix + "~"))
        .getKvsList()
        .forEach(kv -> values.put(kv.getKey().toStringUtf8(), kv.getValue().toStringUtf8()));
    return values;
  }

  private static long grant() {
    return node.leases().leaseGrant(Feed.grant(0, 600)).getID();
  }

  /** Returns when all members have removed what no pin keeps. */
  private static void compact() {
    for (var member : cluster.nodes) {
      member.kv().compact(Feed.compaction(put("any", "")).toBuilder().setPhysical(true).build());
    }
  }

  private static void moveLeader() {
    var leader = cluster.leader();
    var next = cluster.nodes.get((cluster.nodes.indexOf(leader) + 1) % cluster.nodes.size());
    long id = next.status().getHeader().getMemberId();
    leader.maintenance().moveLeader(MoveLeaderRequest.newBuilder().setTargetID(id).build());
  }

  private static List<String> skipped(UndoDriver undo) {
    return undo.changes.stream()
        .filter(change -> change.getAction() == UndoChange.Action.SKIP)
        .map(change -> change.getKey().toStringUtf8())
        .sorted()
        .toList();
  }

  @ParameterizedTest
  @ValueSource(ints = {1, 2, 3, 4})
  void theResultIsWhatTheStoreHasAfterLostAnswersCompactionsAndNewLeaders(int seed) {
    var random = new Random(seed);
    var prefix = "mixed" + seed + "/";
    long source = fill(prefix, 60, 0, i -> "old " + i);
    var expected = values(prefix);
    for (int i = 0; i < 150; i++) {
      var key = prefix + (random.nextInt(4) == 0 ? 0 : random.nextInt(90));
      var _ = random.nextInt(3) == 0 ? delete(key) : put(key, "new " + i);
    }
    var undo =
        new UndoDriver(
            backTo(source, prefix).setMaxTxnOps(1 + random.nextInt(12)),
            step -> call(cluster.nodes.get(random.nextInt(3)), step));
    var plan = undo.runTo(UndoStage.PLANNED).getPlan();
    var planned = undo.changes.stream().map(change -> change.getKey().toStringUtf8()).toList();
    var rivals = List.of(planned.getFirst(), planned.getLast());
    for (var key : rivals) {
      put(key, "theirs");
      expected.put(key, "theirs");
    }
    undo.step();
    compact();
    while (undo.last().getStage() != UndoStage.DONE) {
      switch (random.nextInt(8)) {
        case 0 -> compact();
        case 1 -> moveLeader();
        case 2, 3, 4 -> call(cluster.nodes.get(random.nextInt(3)), undo.next());
        default -> undo.step();
      }
    }
    assertTrue(plan.getTransactions() > 1);
    assertEquals(expected, values(prefix));
    assertEquals(rivals, skipped(undo));
    assertEquals(2, undo.last().getResult().getConflicts());
    assertEquals(planned.size() - 2, undo.last().getResult().getRestored());
    assertRefused("compacted", () -> undo(backTo(source, prefix)).step());
  }

  @ParameterizedTest
  @ValueSource(booleans = {true, false})
  void anUndoThatStoppedGoesOnAfterACompaction(boolean samePreview) {
    long source = fill("stopped/", 30, 0, i -> "v" + i);
    var expected = values("stopped/");
    deleteAll("stopped/");
    var first = undo(backTo(source, "stopped/").setMaxTxnOps(10));
    while (first.step().getResult().getRestored() == 0) {
      assertEquals(Map.of(), values("stopped/"));
    }
    compact();
    var again =
        backTo(source, "stopped/")
            .setPreviewRevision(samePreview ? first.last().getPlan().getRevision() : 0);
    var result = undo(again).runTo(UndoStage.DONE).getResult();
    assertEquals(samePreview ? 30 : 20, result.getRestored());
    assertEquals(expected, values("stopped/"));
    assertRefused("compacted", () -> undo(again).step());
  }

  @Test
  void aCompactionBeforeTheFirstWriteEndsAnUndoWithNothingWritten() {
    long source = fill("late/", 3, 0, i -> "v" + i);
    deleteAll("late/");
    var undo = undo(backTo(source, "late/").setMaxTxnOps(1));
    undo.runTo(UndoStage.PLANNED);
    compact();
    assertRefused("compacted", undo::step);
    assertEquals(Map.of(), values("late/"));
  }

  @Test
  void theNewNameStaysIfTheOldOneIsWrittenAgain() {
    long source = put("again/conf", "precious");
    long renamed = rename("again/conf", "again/conf.bak");
    put("again/conf", "fresh");
    var undo = undo(backTo(source, "again/").addRevisions(renamed));
    assertEquals(1, undo.runTo(UndoStage.DONE).getPlan().getLastCopies());
    assertEquals(Map.of("again/conf", "fresh", "again/conf.bak", "precious"), values("again/"));
  }

  @ParameterizedTest
  @ValueSource(strings = {"a", "z"})
  void aValueStaysThroughEditsAndRenamesIfItsOldKeyCannotGetItsLease(String name) {
    var prefix = "ended-" + name + "/";
    long lease = grant();
    node.kv().put(Feed.put(prefix + "m", "first", lease));
    long source = revision();
    node.kv().put(Feed.put(prefix + "m", "second", lease));
    rename(prefix + "m", prefix + "n");
    put(prefix + name, "second");
    delete(prefix + "n");
    put(prefix + name, "third");
    put(prefix + "other", "goes");
    node.leases().leaseRevoke(Feed.revoke(lease));

    var undo = undo(backTo(source, prefix));
    assertEquals(1, undo.runTo(UndoStage.DONE).getResult().getLastCopies());
    assertEquals(Map.of(prefix + name, "third"), values(prefix));
    undo(backTo(source, prefix).setDetachLeases(true)).runTo(UndoStage.DONE);
    assertEquals(Map.of(prefix + "m", "first"), values(prefix));
  }

  @ParameterizedTest
  @ValueSource(ints = {0, 1, 2})
  void theNewNameStaysIfTheOldOneIsWrittenDuringTheUndo(int steps) {
    var prefix = "during" + steps + "/";
    put(prefix + "x", "other");
    long source = put(prefix + "y", "precious");
    rename(prefix + "x", prefix + "b");
    rename(prefix + "y", prefix + "a");
    var undo = undo(backTo(source, prefix).setMaxTxnOps(3));
    undo.runTo(UndoStage.PLANNED);
    IntStream.rangeClosed(0, steps).forEach(_ -> undo.step());
    put(prefix + "y", "theirs");
    undo.runTo(UndoStage.DONE);
    assertEquals(List.of(prefix + "a", prefix + "y"), skipped(undo));
    assertEquals(
        Map.of(prefix + "a", "precious", prefix + "x", "other", prefix + "y", "theirs"),
        values(prefix));
  }

  @Test
  void aFullTenantGetsAKeyWithATtlBackUnderItsOldName() throws IOException, InterruptedException {
    var timed = URI.create("http://" + node.httpAddress() + "/v1/kv/full/z?ttl=600");
    try (var http = HttpClient.newHttpClient()) {
      var request = HttpRequest.newBuilder(timed).PUT(BodyPublishers.ofString("precious"));
      http.send(request.build(), BodyHandlers.discarding());
    }
    long source = put("full/y", "old");
    long lease = node.kv().range(Kv.range("full/z")).getKvs(0).getLease();
    node.kv().put(Feed.put("full/a", "precious", lease));
    delete("full/z");
    delete("full/y");
    put("full/b", "new");
    var endpoints = Map.of("KELVIN_ENDPOINTS", node.clientAddress());
    InProcessCommand.run(endpoints, 0, "tenant add full --prefix full/ --max-keys 2");
    undo(backTo(source, "full/").setMaxTxnOps(2)).runTo(UndoStage.DONE);
    assertEquals(Map.of("full/y", "old", "full/z", "precious"), values("full/"));
  }

  @Test
  void moreRenamesThanACursorHoldsLoseNoValue() {
    long lease = grant();
    long source = fill("lots/old", 1500, lease, i -> "v" + i);
    fill("lots/new", 1500, 0, i -> "v" + i);
    deleteAll("lots/old");
    node.leases().leaseRevoke(Feed.revoke(lease));
    var expected = values("lots/");
    put("lots/later", "goes");
    var undo = undo(backTo(source, "lots/"));
    assertTrue(undo.runTo(UndoStage.PLANNED).getCursor().size() < 32 << 10);
    undo.runTo(UndoStage.DONE);
    assertEquals(expected, values("lots/"));
  }

  @Test
  void aKeyWithTheValueOfAnExpiredOneIsNoCopy() {
    long lease = grant();
    long source = fill("expired/a", 1, lease, _ -> "up");
    put("expired/b", "up");
    node.leases().leaseRevoke(Feed.revoke(lease));
    undo(backTo(source, "expired/")).runTo(UndoStage.DONE);
    assertEquals(Map.of(), values("expired/"));
  }

  @Test
  void aStepEndsAmongTheManyVersionsOfOneKey() {
    long source = put("busy/key", "good");
    IntStream.range(0, 4200).parallel().forEach(i -> put("busy/key", "v" + i));
    var request = backTo(source, "busy/");
    for (long revision = revision(); revision > source; revision--) {
      request.addRevisions(revision);
    }
    var undo = undo(request);
    assertEquals(UndoStage.SURVEYING, undo.step().getStage());
    undo.runTo(UndoStage.DONE);
    assertEquals(Map.of("busy/key", "good"), values("busy/"));
  }

  @Test
  void aUserPinsAndWritesOnlyWithTheRightAndNoCursorLeadsElsewhere()
      throws InvalidProtocolBufferException {
    put("secret", "hidden");
    long source = put("rights/key", "v");
    delete("rights/key");
    delete("secret");
    var root = Map.of("KELVIN_ENDPOINTS", node.clientAddress(), "KELVIN_USER", "root:pencil");
    List.of(
            "user add root:pencil",
            "user add app:pencil",
            "role add app",
            "user grant-role app app",
            "role grant-permission app read --prefix rights/",
            "auth enable")
        .forEach(line -> InProcessCommand.run(root, 0, line));
    try {
      var undo = new UndoDriver(backTo(source, "rights/"), step -> asApp().step(step));
      assertFalse(undo.runTo(UndoStage.PLANNED).getPlan().getWritable());
      assertCode(Status.Code.PERMISSION_DENIED, undo.next());
      assertCode(Status.Code.INVALID_ARGUMENT, undo.next().toBuilder().clearWrite().build());

      InProcessCommand.run(root, 0, "role grant-permission app readwrite --prefix rights/");
      undo.step();
      var cursor = UndoCursor.parseFrom(undo.step().getCursor()).toBuilder();
      cursor.getPendingBuilder(0).setKey(Feed.bytes("secret"));
      assertCode(
          Status.Code.INVALID_ARGUMENT,
          undo.next().toBuilder().setCursor(cursor.build().toByteString()).build());
      undo.runTo(UndoStage.DONE);
      InProcessCommand.run(root, 0, "history rights/key", "app[undo]");
    } finally {
      InProcessCommand.run(root, 0, "auth disable");
    }
  }

  private static UndoGrpc.UndoBlockingStub asApp() {
    return Logins.with(
        Logins.token(node, "app", "pencil"), UndoGrpc.newBlockingStub(node.kv().getChannel()));
  }

  private static void assertCode(Status.Code code, UndoRequest request) {
    var refusal = assertThrows(StatusRuntimeException.class, () -> asApp().step(request));
    assertEquals(code, refusal.getStatus().getCode(), refusal.getMessage());
  }

  @Test
  void aWrongRequestIsToldWhatWouldBeRight() {
    long now = revision();
    var unsorted = UndoFile.newBuilder();
    List.of("b", "a").forEach(key -> unsorted.addEntriesBuilder().setSuffix(Feed.bytes(key)));
    var nameless = UndoFile.newBuilder().addEntries(UndoFile.Entry.getDefaultInstance());
    Map.of(
            "source_revision must be at least 1", backTo(0, "k"),
            "future revision", backTo(Long.MAX_VALUE, "k"),
            "only one of file, author", backTo(now, "k").setAuthor("ann").addRevisions(1),
            "neither prefix nor file", backTo(now, "k").addKeys(Feed.bytes("k")),
            "no empty key", backTo(now, "").addKeys(ByteString.EMPTY),
            "up to 128 keys", backTo(now, "").addAllKeys(Collections.nCopies(129, Feed.bytes("k"))),
            "that of the last response", backTo(now, "k").setCursor(Feed.bytes("nonsense")),
            "in the order of their keys", backTo(0, "k").setFile(unsorted),
            "is only its prefix", backTo(0, "").setFile(nameless))
        .forEach((advice, request) -> assertRefused(advice, () -> call(node, request.build())));
  }
}
