package dev.kelvin.process;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import com.google.protobuf.ByteString;
import dev.kelvin.checker.process.NodeProcess;
import dev.kelvin.proto.etcdserverpb.DeleteRangeRequest;
import dev.kelvin.proto.etcdserverpb.PutRequest;
import dev.kelvin.proto.etcdserverpb.RequestOp;
import dev.kelvin.proto.etcdserverpb.TxnRequest;
import dev.kelvin.proto.undo.UndoResponse;
import dev.kelvin.proto.undo.UndoStage;
import dev.kelvin.testing.Finished;
import dev.kelvin.testing.Tools;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.time.Instant;
import java.time.ZoneOffset;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.Map;
import java.util.Random;
import java.util.Set;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.function.Predicate;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.MethodOrderer;
import org.junit.jupiter.api.Order;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.TestMethodOrder;
import org.junit.jupiter.api.condition.EnabledOnOs;
import org.junit.jupiter.api.condition.OS;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** {@code kelvin history}, {@code diff}, {@code undo} and {@code import} against a real node. */
@Tag("beside-others")
@Tag("slow")
@TestMethodOrder(MethodOrderer.OrderAnnotation.class)
class UndoIT {
  @TempDir static Path dir;

  private static LocalCluster cluster;
  private static NodeProcess node;

  @BeforeAll
  static void start() {
    cluster = LocalCluster.alone(dir);
    node = cluster.nodes.getFirst();
  }

  @AfterAll
  static void stop() {
    cluster.close();
  }

  /** Runs a command in this process, and checks its exit code and parts of its output. */
  private static String kelvin(int exit, String line, String... parts) {
    return InProcessCommand.run(
        Map.of("KELVIN_ENDPOINTS", node.clientAddress()), exit, line, parts);
  }

  private static long revision() {
    return node.kv().range(Kv.range("any")).getHeader().getRevision();
  }

  private static String keys(String prefix) {
    return kelvin(0, "get --prefix " + prefix).strip().replace('\n', ' ');
  }

  /** Writes numbered keys. Each value is the number, followed by the padding. */
  private static void fill(String prefix, int count, String padding) {
    var txn = TxnRequest.newBuilder();
    for (int i = 1; i <= count; i++) {
      var put =
          PutRequest.newBuilder()
              .setKey(ByteString.copyFromUtf8(prefix + i))
              .setValue(ByteString.copyFromUtf8(i + padding));
      txn.addSuccess(RequestOp.newBuilder().setRequestPut(put));
      if (i == count || i % 128 == 0 || padding.length() > 1000) {
        assertTrue(node.kv().txn(txn.build()).getSucceeded());
        txn.clear();
      }
    }
  }

  /** Returns the options that name the current state of a prefix. */
  private static String state(String prefix) {
    return " --prefix=" + prefix + " --at " + revision();
  }

  /** Writes keys and deletes them. Returns the {@link #state} before the deletion. */
  private static String lose(String prefix, int count) {
    fill(prefix, count, "");
    var state = state(prefix);
    kelvin(0, "del --prefix " + prefix);
    return state;
  }

  private static void undoOnSmallHeap(String state, int keys) {
    var shell = KelvinCommand.of(node).shell("KELVIN_JAVA_OPTS=-Xmx24m kelvin undo --yes" + state);
    var result = Finished.run(shell);
    assertEquals(0, result.exit(), result.err());
    assertTrue(result.out().contains("and " + (keys - 20) + " more"), result.out());
    assertTrue(result.out().contains("This is not atomic"), result.out());
    assertTrue(result.out().endsWith("Restored " + keys + " keys.\n"), result.out());
    assertEquals("", kelvin(0, "diff --keys-only" + state));
  }

  /** The document shows the revisions of a new cluster. */
  @Test
  void objectsOfKubernetesAreDecodedOnRequest() {
    node.kv().put(KubernetesValues.put("/registry/map", "ConfigMap", "blue"));
    var before = state("/registry/");
    node.kv().put(KubernetesValues.put("/registry/map", "ConfigMap", "red"));
    node.kv().put(KubernetesValues.put("/registry/secret", "Secret", "red"));
    kelvin(0, "put /registry/text \33[2J");

    kelvin(0, "get /registry/map", "k8s\0");
    kelvin(
        0,
        "get --prefix /registry/ --decode",
        "/registry/map\napiVersion: v1\n",
        "color: (hidden)",
        "/registry/text\n\\x1b[2J\n");
    kelvin(
        0,
        "get --prefix /registry/ --value-only --show-secrets",
        "web\n---\napiVersion: v1\ndata:\n  color: cmVk\n");
    kelvin(
        0,
        "history /registry/map --decode",
        "create  -\n    apiVersion: v1\n    data:\n      color: blue\n");
    kelvin(
        0,
        "diff --decode" + before,
        "update /registry/map\n- data.color: blue\n+ data.color: red\ncreate /registry/secret\n",
        "+   color: (hidden)\n");
    kelvin(2, "get /registry/map --decode -w json", "leave out -w json");
  }

  @Test
  @Order(1)
  void theDocumentShowsWhatPeopleSee() throws IOException {
    var time = "  (\\S+Z|- +)  ";
    for (var step : DocumentSession.read(Path.of("..", "docs", "undo.md"))) {
      var output = kelvin(0, step.command().substring("kelvin ".length())).strip();
      assertEquals(step.output().replaceAll(time, ""), output.replaceAll(time, ""));
    }
  }

  @Test
  void anImportWritesTheExportedRevisionAndDeletesOnlyOnRequest() {
    var file = dir.resolve("kept.jsonl");
    kelvin(0, "export " + file + lose("kept/", 2), "Exported 2 keys");
    kelvin(3, "export --prefix kept/ " + file, "no key has this prefix");
    Kv.put(node, "kept/1", "new");
    Kv.put(node, "kept/3", "new");
    kelvin(2, "import " + file, "1 to create, 1 to update, 0 to delete", "nothing was written");
    long previewed = revision();
    Kv.put(node, "kept/1", "newer");
    kelvin(4, "import --yes " + file + " --preview-revision " + previewed, "skip kept/1");
    kelvin(0, "import --yes " + file);
    assertEquals("kept/1 1 kept/2 2 kept/3 new", keys("kept/"));
    kelvin(0, "import --yes --prune " + file, "delete kept/3");
    kelvin(0, "import --yes --to-prefix moved- " + file);
    assertEquals("kept/1 1 kept/2 2", keys("kept/"));
    assertEquals("moved-1 1 moved-2 2", keys("moved-"));
  }

  @Test
  void fewChangesInALongFileAreOneTransaction() {
    fill("sparse/", 1000, "");
    var file = dir.resolve("sparse.jsonl");
    kelvin(0, "export --prefix sparse/ " + file);
    var exported = keys("sparse/");
    List.of("1", "500", "55x", "999").forEach(name -> Kv.put(node, "sparse/" + name, "new"));
    long before = revision();
    kelvin(0, "import --yes --prune " + file, "0 to create, 3 to update, 1 to delete");
    assertEquals(before + 1, revision());
    assertEquals(exported, keys("sparse/"));

    fill("sparse/", 700, "new");
    fill("sparse/5x", 300, "");
    kelvin(0, "import --yes --prune " + file, "it takes 8 transactions", "Restored 1000 keys");
    assertEquals(exported, keys("sparse/"));
  }

  @Test
  void theNewNameOfAKeyWithATtlStaysUntilTheOldOneComesBack() {
    kelvin(0, "lease grant 600 --id d");
    kelvin(0, "put renamed/old precious --lease d");
    var undo = "undo -y" + state("renamed/");
    kelvin(0, "put renamed/new precious");
    kelvin(0, "del renamed/old");
    kelvin(0, "lease revoke d");
    kelvin(0, undo, "skip renamed/new (may be the last copy", "This keeps 1 key");
    assertEquals("renamed/new precious", keys("renamed/"));
    kelvin(0, undo + " --detach-ended-leases", "Restored 2 keys");
    assertEquals("renamed/old precious", keys("renamed/"));
  }

  @Test
  void anImportReadsFilesAsPeopleSaveThemAndRefusesDamage() throws IOException {
    fill("file/", 2, "ü");
    var text = kelvin(0, "export --prefix file/");
    var file = dir.resolve("saved.jsonl");
    for (var charset : List.of(UTF_8, StandardCharsets.UTF_16LE)) {
      Files.writeString(file, "\uFEFF" + text.replace("\n", "\r\n") + "\r\n", charset);
      kelvin(0, "import " + file, "0 to create, 0 to update");
    }
    var bytes = text.getBytes(UTF_8);
    for (int i = 0; i < bytes.length - 1; i++) {
      var damaged = bytes.clone();
      damaged[i] ^= 1;
      for (var variant : List.of(damaged, ByteString.copyFrom(bytes, 0, i).toByteArray())) {
        Files.write(file, variant);
        kelvin(2, "import --yes " + file, "nothing was imported");
      }
    }
    Files.writeString(file, text + text);
    kelvin(2, "import --yes " + file, "line 5: nothing may follow");
    Files.writeString(
        file, text.replace("1ü", "edited").replaceAll("(checksum\":\")\\w+", "$1none"));
    kelvin(0, "import --yes " + file);
    assertEquals("file/1 edited file/2 2ü", keys("file/"));
  }

  @Test
  void anExportCanBeIndentedAndReorderedButHasEachKeyOnce() throws IOException {
    Kv.put(node, "edit/a", "{\n\"b\":\"}\n");
    Kv.put(node, "edit/c", "3");
    var lines = kelvin(0, "export --prefix edit/").lines().toList();
    var file = dir.resolve("edited.jsonl");
    var indented =
        Stream.of(0, 2, 1, 3)
            .map(lines::get)
            .map(line -> "{\n  " + line.substring(1, line.length() - 1) + "\n}\n")
            .collect(Collectors.joining())
            .replace("\",\"", "\",\n  \"");
    Files.writeString(file, indented);
    kelvin(0, "import " + file, "0 to create, 0 to update");
    for (int length = 0; length < indented.length() - 1; length++) {
      Files.writeString(file, indented.substring(0, length));
      kelvin(2, "import --yes " + file, "nothing was imported");
    }
    Files.writeString(file, indented.replace("edit/c", "edit/a"));
    kelvin(2, "import --yes " + file, "lines 6 and 10 have the same key");
    Files.writeString(file, indented.replace("\"3\"", "\"4\",\"value\":\"3\""));
    kelvin(2, "import --yes " + file, "line 6: must have each field once");
    Files.writeString(file, "[" + String.join(",\n", lines) + "]");
    kelvin(2, "import --yes " + file, "line 1: must be an object, and not an array");
  }

  @Test
  void aShuffledFileThatIsLargerThanTheHeapIsImported() throws IOException {
    var value = "v".repeat(20_000);
    var lines = new ArrayList<String>();
    for (int i = 0; i < 2500; i++) {
      lines.add("{\"key\":\"mixed/%d\",\"value\":\"%d%s\"}".formatted(i, i, value));
    }
    Collections.shuffle(lines, new Random(1));
    lines.addFirst("{\"format\":\"kelvin-export-1\",\"prefix\":\"mixed/\"}");
    lines.add("{\"checksum\":\"none\"}");
    var file = Files.write(dir.resolve("mixed.jsonl"), lines);
    var result =
        Finished.run(
            KelvinCommand.of(node).shell("KELVIN_JAVA_OPTS=-Xmx24m kelvin import --yes " + file));
    assertEquals(0, result.exit(), result.err());
    var exported = kelvin(0, "export --prefix mixed/").lines().toList();
    assertTrue(Set.copyOf(lines.subList(1, 2501)).equals(Set.copyOf(exported.subList(1, 2501))));

    lines.add(2400, lines.get(7));
    kelvin(2, "import " + Files.write(file, lines), "lines 8 and 2401 have the same key");
    kelvin(0, "del --prefix mixed/", "2500");
  }

  @Test
  void aHundredThousandKeysComeBackAndOtherPrefixesStay() {
    Kv.put(node, "many", "old");
    var state = lose("many/", 100_000);
    Kv.put(node, "many", "new");
    Kv.put(node, "many0", "new");
    undoOnSmallHeap(state, 100_000);
    assertEquals("100000\n", kelvin(0, "get --prefix many/ --count-only"));
    assertEquals("99999", Kv.read(node, "many/99999"));
    assertEquals("new", Kv.read(node, "many"));
    assertEquals("new", Kv.read(node, "many0"));
  }

  @Test
  void oldAndNewValuesMayExceedTheHeap() {
    var padding = "x".repeat(1 << 20);
    fill("large/old", 30, padding);
    var state = state("large/");
    kelvin(0, "del --prefix large/");
    fill("large/new", 30, padding);
    undoOnSmallHeap(state, 60);
  }

  @Test
  void emptyValuesAndHighBytesAreRestored() {
    Kv.put(node, "bytes/a", "");
    Kv.put(node, "bytes/ü", "1\n2");
    var state = state("bytes/");
    kelvin(0, "del bytes/a");
    Kv.put(node, "bytes/z", "");
    Kv.put(node, "bytes/ü", "3");
    long changed = revision();
    kelvin(0, "undo -y" + state, "1 to create, 1 to update, 1 to delete");
    assertEquals("bytes/a  bytes/ü 1 2", keys("bytes/"));
    kelvin(0, "undo" + state, "0 to create, 0 to update, 0 to delete");
    assertEquals(changed + 1, revision());
    kelvin(0, "diff --to " + changed + state, "update bytes/ü\n- 1\\x0a2\n+ 3\n");
    kelvin(
        0,
        "diff -w json --to " + changed + state,
        "{\"action\":\"delete\",\"key\":\"Ynl0ZXMvYQ==\",\"prev_kv\":{");
  }

  @Test
  void aBinaryPrefixIsNamedWithEscapesAndNeverMistakenForText() {
    var key = ByteString.fromHex("ff005c61");
    node.kv().put(PutRequest.newBuilder().setKey(key).build());
    var state = state("\\xff\\x00\\\\");
    node.kv().deleteRange(DeleteRangeRequest.newBuilder().setKey(key).build());
    var shown = "\\xff\\x00\\\\a";
    kelvin(2, "diff" + state, "add --escaped");
    assertFalse(kelvin(2, "undo" + state, "add --escaped").contains("0 to create"));
    kelvin(3, "history " + shown, "add --escaped");
    assertEquals("", kelvin(0, "diff --escaped=false" + state));
    kelvin(0, "diff --escaped" + state, "delete " + shown);
    kelvin(0, "history --escaped " + shown, "delete", "create");
    kelvin(0, "undo -y --escaped" + state, "create " + shown, "Restored 1 key");

    var text = lose("\\xff\\x00", 2);
    kelvin(0, "undo -y" + text, "Restored 2 keys");
    kelvin(0, "undo" + text, "0 to create", "taken as text");
  }

  @Test
  void anAtomicUndoWritesNothingIfAKeyHasChanged() {
    var state = lose("atomic/", 3);
    var confirmation = "--yes --preview-revision " + revision();
    assertFalse(kelvin(2, "undo" + state, confirmation).contains("not atomic"));
    Kv.put(node, "atomic/2", "later");
    kelvin(4, "undo " + confirmation + state, "skip atomic/2 (changed", "Restored 0 keys");
    assertEquals("atomic/2 later", keys("atomic/"));
  }

  @Test
  void changesSinceThePreviewStay() {
    var state = lose("c/", 5);
    Kv.put(node, "c/1", "wrong");
    Kv.put(node, "c/6", "wrong");
    long preview = revision();
    for (int i : new int[] {1, 2, 3, 6, 7}) {
      Kv.put(node, "c/" + i, "later");
    }
    kelvin(0, "del c/3");
    kelvin(4, "undo -y --max-txn-ops 2 --preview-revision " + preview + state, "4 keys changed");
    assertEquals("c/1 later c/2 later c/4 4 c/5 5 c/6 later c/7 later", keys("c/"));
  }

  @ParameterizedTest
  @CsvSource({"y, 0, 1", "n, 1, 0", "'', 1, 0"})
  @EnabledOnOs(OS.LINUX)
  void theTerminalAsks(String answer, int exit, String count) {
    Tools.assumeOnPath("script");
    var shell =
        KelvinCommand.of(node).shell("script -qec 'kelvin undo" + lose("ask/", 1) + "' /dev/null");
    var result = Finished.run(shell, (answer + "\n").getBytes(UTF_8));
    assertEquals(exit, result.exit(), result.out());
    assertTrue(result.out().contains("Change 1 key? [y/N]"), result.out());
    assertEquals(count, kelvin(0, "get --prefix ask/ --count-only").strip());
  }

  @Test
  void keysOfEndedLeasesComeBackOnlyOnRequest() throws IOException {
    for (var id : new String[] {"a", "b", "c"}) {
      kelvin(0, "lease grant 600 --id " + id);
      kelvin(0, "put lease/" + id + " v --lease " + id);
    }
    var state = state("lease/");
    kelvin(0, "del --prefix lease/");
    kelvin(0, "lease revoke b");
    Predicate<UndoResponse> revokes =
        step -> {
          if (step.getStage() == UndoStage.PLANNED) {
            kelvin(0, "lease revoke c");
          }
          return false;
        };
    try (var proxy = LossyProxy.ofUndo(node.connect(), revokes)) {
      kelvin(
          4,
          "undo -y --endpoints " + proxy.address() + state,
          "skip lease/c (lease ended since",
          "Restored 0 keys");
    }
    kelvin(0, "put lease/lock v --lease a");
    kelvin(
        0,
        "undo -y" + state,
        "skip lease/b (lease ended)",
        "delete lease/lock (has a live lease)",
        "Skipped 2 keys");
    assertEquals("lease/a v", keys("lease/"));
    kelvin(0, "undo -y --detach-ended-leases" + state, "never expire", "Restored 2 keys");
    kelvin(0, "lease revoke a");
    assertEquals("lease/b v lease/c v", keys("lease/"));
  }

  /** Loses the answer to one transaction, after something else has happened. */
  private static Predicate<UndoResponse> losesWrite(int number, Runnable before) {
    var writes = new AtomicInteger();
    return step -> {
      boolean lost = step.getRevisionsCount() > 0 && writes.incrementAndGet() == number;
      if (lost) {
        before.run();
      }
      return lost;
    };
  }

  @Test
  void aWriteWithoutAnAnswerIsNotRepeatedOverALaterDeletion() throws IOException {
    var state = lose("lost/", 3);
    try (var proxy =
        LossyProxy.ofUndo(node.connect(), losesWrite(1, () -> kelvin(0, "del lost/1")))) {
      kelvin(
          4, "undo -y --max-txn-ops 2 --endpoints " + proxy.address() + state, "Restored 2 keys");
    }
    assertEquals("lost/2 2 lost/3 3", keys("lost/"));
    assertEquals(1, node.kv().range(Kv.range("lost/2")).getKvs(0).getVersion());
  }

  @Test
  void anUndoThatLosesTheClusterSaysHowToGoOn() throws IOException {
    var undo = "undo -y --max-txn-ops 1" + lose("stop/", 3);
    var resume = " --preview-revision " + revision();
    var channel = node.connect();
    try (var proxy = LossyProxy.ofUndo(channel, losesWrite(2, channel::shutdown))) {
      kelvin(
          6, undo + " --timeout 2s --endpoints " + proxy.address(), "at least 1 of 3 keys", resume);
    }
    kelvin(0, undo + resume, "Restored 3 keys");
    assertEquals("stop/1 1 stop/2 2 stop/3 3", keys("stop/"));
  }

  @Test
  void aBrokenStreamContinuesAfterItsLastKey() throws IOException {
    var state = state("cut/");
    fill("cut/", 9, "x".repeat(300_000));
    var diff = "diff --keys-only" + state;
    try (var proxy = new LossyProxy(node.connect(), "RangeStream", n -> n == 3)) {
      assertEquals(
          kelvin(0, diff, "create cut/9"), kelvin(0, diff + " --endpoints " + proxy.address()));
      assertTrue(proxy.responses.get() > 3);
    }
  }

  @Test
  void aKeyThatCameAndWentSinceThePreviewStaysDeleted() {
    var undo = "undo -y --max-txn-ops 1" + lose("blind/", 2) + " --preview-revision " + revision();
    lose("blind/", 1);
    kelvin(4, undo, "skip blind/1");
    assertEquals("blind/2 2", keys("blind/"));
  }

  @Test
  void keysAreNotLookedUpOneByOne() throws IOException {
    var state = lose("calls/", 300);
    try (var proxy = new LossyProxy(node.connect(), "Step", _ -> false)) {
      kelvin(0, "undo -y --endpoints " + proxy.address() + state);
      assertTrue(proxy.responses.get() < 15, proxy.responses + " steps");
    }
  }

  @Test
  void aTenantNeedsRightsOnlyForItsPrefix() {
    var state = lose("tenant/", 2) + " --user app:secret";
    kelvin(0, "user add root:secret");
    kelvin(0, "user add app:secret");
    kelvin(0, "role add app");
    kelvin(0, "user grant-role app app");
    kelvin(0, "role grant-permission app read --prefix tenant/");
    kelvin(0, "role grant-permission app write tenant/1");
    kelvin(0, "auth enable");
    try {
      kelvin(0, "undo --dry-run" + state, "2 to create");
      kelvin(1, "undo -y --max-txn-ops 1" + state, "needs readwrite");
      kelvin(1, "diff --prefix t --at 1 --user app:secret", "permission denied");
      kelvin(0, "role grant-permission app readwrite --prefix tenant/ --user root:secret");
      kelvin(0, "undo -y --max-txn-ops 1" + state, "Restored 2 keys");
      kelvin(0, "history tenant/1 --user app:secret");
      kelvin(1, "history other --user app:secret", "permission denied");
      kelvin(0, "diff --prefix tenant/ --user app:secret --at " + Instant.now());
    } finally {
      kelvin(0, "auth disable --user root:secret");
    }
  }

  @Test
  void theTimeThatHistoryShowsLeadsBackToItsVersion() {
    Kv.put(node, "time", "good");
    node.await(
        "a time",
        Duration.ofSeconds(10),
        () -> kelvin(0, "history time -w json").contains("\"time\":"));
    var time = Instant.parse(kelvin(0, "history time").replaceAll("(?s).* (\\S+Z) .*", "$1"));
    Kv.put(node, "time", "bad");
    kelvin(0, "undo -y --prefix time --at " + time.atOffset(ZoneOffset.ofHours(2)));
    assertEquals("good", Kv.read(node, "time"));
  }

  @Test
  void historyGoesBackToTheCompaction() {
    var state = state("long/");
    for (int i = 0; i < 8; i++) {
      fill("long/", 1, "x".repeat(400_000));
    }
    assertEquals(8, kelvin(0, "history long/1 -w json").lines().count());
    assertEquals(5, kelvin(0, "history long/1 -w json --limit 5").lines().count());
    kelvin(0, "compact " + revision());
    kelvin(3, "history never", "before revision " + revision() + " is compacted");
    kelvin(1, "undo -y" + state, "is compacted", "kelvin backup restore");
  }

  @Test
  void lowerLimitsAreKeptOrNamed() throws IOException {
    try (var old = new NodeProcess(dir, "old")) {
      old.start("--bootstrap", "--max-txn-ops=2", "--max-request-bytes=4096").awaitReady();
      var there = " --endpoints " + old.clientAddress();
      Kv.put(old, "a".repeat(3000), "1");
      Kv.put(old, "b", "2");
      Kv.put(old, "c", "3");
      Kv.put(old, "d", "4");
      kelvin(0, "del a z" + there);
      var undo = "undo -y --all" + there;
      kelvin(
          1,
          undo + " --at 5",
          "aaa (too large",
          "it takes 2 transactions",
          "Restored 3 keys",
          "higher --max-request-bytes");
      kelvin(1, undo + " --at 5", "0 to create", "higher --max-request-bytes for 1 key");
      var file =
          Files.writeString(
              dir.resolve("large.jsonl"),
              """
          {"format":"kelvin-export-1","prefix":""}
          {"key":"e","value":"%s"}
          {"key":"f","value":"small"}
          {"checksum":"none"}
          """
                  .formatted("x".repeat(1 << 20)));
      kelvin(1, "import -y " + file + there, "skip e (too large", "Restored 1 key");
    }
  }

  @ParameterizedTest
  @CsvSource({
    "2, undo --at 1, give one --prefix",
    "2, undo --at 1 --prefix a --prefix b, give one --prefix",
    "2, diff --prefix a, give one --at",
    "2, diff --at 1 --escaped --prefix a\\xf, two hex digits",
    "2, diff --at 1 --prefix \ufffd, add --escaped",
    "2, undo --prefix a --at 2027-01-02T14:02, 2027-01-02T14:02Z for UTC",
    "2, undo --prefix a --at 14:02, with date and zone",
    "2, undo --prefix a --at 0, from 1 on",
    "2, undo --prefix a --at 1 --preview-revision 0, at least 1",
    "1, undo --prefix a --at 999999999, in the future",
    "1, undo --prefix a --at 2999-01-01T00:00Z, in the future"
  })
  void wrongInputIsExplained(int exit, String line, String advice) {
    kelvin(exit, line, advice);
  }
}
