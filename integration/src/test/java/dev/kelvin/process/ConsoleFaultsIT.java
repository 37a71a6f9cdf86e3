package dev.kelvin.process;

import static org.junit.jupiter.api.Assertions.assertEquals;

import com.google.common.collect.Maps;
import dev.kelvin.checker.process.NodeProcess;
import dev.kelvin.proto.etcdserverpb.LeaseLeasesRequest;
import dev.kelvin.proto.etcdserverpb.MoveLeaderRequest;
import dev.kelvin.proto.mvccpb.KeyValue;
import dev.kelvin.store.Feed;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.Map;
import java.util.Random;
import java.util.TreeMap;
import java.util.concurrent.CompletableFuture;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import org.jspecify.annotations.NullMarked;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.openqa.selenium.Keys;

/**
 * What the console reports is what the store has, although answers are lost and the leader changes.
 * {@code -Dkelvin.console.seed} draws other faults.
 */
@NullMarked
@Tag("slow")
class ConsoleFaultsIT {
  private static final long SEED = Long.getLong("kelvin.console.seed", 1);
  private static final int ROUNDS = 2;
  private static final int MAX_TXN_OPS = 8;

  @TempDir static Path dir;
  @AutoClose static Browser browser;
  @AutoClose static LocalCluster cluster;
  @AutoClose static BrowserProxy proxy;
  private static NodeProcess node;

  private enum Fault {
    NONE,
    LOST_REQUEST,
    LOST_ANSWER,
    /** The browser may send the request again without telling the page. */
    CLOSED_CONNECTION,
    /** The request reaches the member just before the next one. */
    LATE_REQUEST,
    NEW_LEADER
  }

  private final Random random = new Random(SEED);
  private final List<Fault> faults = new ArrayList<>();
  private final Random faultRandom = new Random(SEED);
  private BrowserProxy.@Nullable Call late;

  @BeforeAll
  static void start() throws IOException {
    browser = new Browser();
    cluster = LocalCluster.start(dir, "--max-txn-ops=" + MAX_TXN_OPS, "--election-timeout=3s");
    node = cluster.nodes.getLast();
    proxy = new BrowserProxy(node.httpAddress());
  }

  @AfterEach
  void noScriptHasFailed() {
    assertEquals(List.of(), browser.errors());
  }

  private static void open(String view) {
    browser.open(proxy.url() + "/ui/#/" + view);
  }

  private static void confirm(String button) {
    browser.click(button);
    browser.awaitTexts("dialog");
  }

  private static Map<String, KeyValue> stored() {
    return node.kv().range(Feed.range("f/", "f0")).getKvsList().stream()
        .collect(Collectors.toMap(kv -> kv.getKey().toStringUtf8(), kv -> kv));
  }

  private static Map<String, String> values() {
    return new TreeMap<>(Maps.transformValues(stored(), kv -> kv.getValue().toStringUtf8()));
  }

  private static int leases() {
    return node.leases().leaseLeases(LeaseLeasesRequest.getDefaultInstance()).getLeasesCount();
  }

  private static String keys(int count) {
    return count + (count == 1 ? " key" : " keys");
  }

  /** Each fault comes once before any comes again. */
  private synchronized void disturb(BrowserProxy.Call write) {
    if (late != null) {
      late.forward();
      late = null;
      write.pass();
      return;
    }
    if (faults.isEmpty()) {
      faults.addAll(List.of(Fault.values()));
      Collections.shuffle(faults, faultRandom);
    }
    switch (faults.removeLast()) {
      case NONE -> write.pass();
      case LOST_REQUEST -> write.fail();
      case LOST_ANSWER -> {
        write.forward();
        write.fail();
      }
      case CLOSED_CONNECTION -> write.forward();
      case LATE_REQUEST -> {
        late = write;
        write.fail();
      }
      case NEW_LEADER -> {
        var forwarded = CompletableFuture.runAsync(write::forward);
        moveLeader();
        forwarded.join();
        write.fail();
      }
    }
  }

  private static void moveLeader() {
    var leader = cluster.leader();
    var next = cluster.nodes.get((cluster.nodes.indexOf(leader) + 1) % cluster.nodes.size());
    long id = next.status().getHeader().getMemberId();
    leader.maintenance().moveLeader(MoveLeaderRequest.newBuilder().setTargetID(id).build());
  }

  @Test
  void savesImportsDeletionsAndUndosAreReportedAsTheyHappened() throws IOException {
    System.out.println("seed " + SEED);
    proxy.onWrite(this::disturb);
    for (int round = 0; round < ROUNDS; round++) {
      importKeys("import " + round);
      var key = values().keySet().stream().skip(random.nextInt(MAX_TXN_OPS)).findFirst();
      edit(key.orElseThrow(), "edit " + round);
      createWithTtl("f/ttl-" + round);
      deleteAll();
      importKeys("again " + round);
    }
  }

  private void importKeys(String value) throws IOException {
    var before = values();
    var imported = new TreeMap<String, String>();
    IntStream.range(0, 2 * MAX_TXN_OPS + random.nextInt(2 * MAX_TXN_OPS))
        .forEach(i -> imported.put("f/" + i, value));
    var lines = new ArrayList<>(List.of("{\"format\":\"kelvin-export-1\",\"prefix\":\"f/\"}"));
    imported
        .keySet()
        .forEach(key -> lines.add("{\"key\":\"%s\",\"value\":\"%s\"}".formatted(key, value)));
    lines.add("{\"checksum\":\"none\"}");
    open("keys?prefix=f/");
    browser.click("Import");
    browser.type("[type=file]", Files.write(dir.resolve(value), lines).toString());
    browser.click("Preview");
    confirm("Change " + keys(imported.size()));
    browser.awaitTexts(".toast span", "Changed " + keys(imported.size()) + ".");
    var expected = new TreeMap<>(before);
    expected.putAll(imported);
    assertEquals(expected, values());
    if (!before.isEmpty()) {
      undo(before);
    }
  }

  private void edit(String key, String value) {
    var before = values();
    long version = stored().get(key).getVersion();
    open("keys?key=" + key);
    browser.click("Edit");
    browser.fill("textarea", value);
    confirm("Save");
    var saved = stored().get(key);
    browser.awaitTexts(".toast span", "Saved as revision " + saved.getModRevision() + ".");
    assertEquals(value, saved.getValue().toStringUtf8());
    assertEquals(version + 1, saved.getVersion());
    undo(before);
  }

  private static void createWithTtl(String key) {
    int leases = leases();
    open("keys?prefix=f/");
    browser.click("New key");
    browser.fill("[name=key]", key + Keys.TAB + "3600");
    confirm("Save");
    browser.awaitTexts(
        ".toast span", "Saved as revision " + stored().get(key).getModRevision() + ".");
    assertEquals(leases + 1, leases());
  }

  private void deleteAll() {
    var before = values();
    open("keys?prefix=f/");
    browser.click("Delete all");
    confirm("Delete " + keys(before.size()));
    browser.awaitTexts(".toast span", "Deleted " + keys(before.size()) + ".");
    assertEquals(Map.of(), values());
    undo(before);
  }

  /** Of several changed keys, somebody else writes one again first. */
  private void undo(Map<String, String> before) {
    var expected = new TreeMap<>(before);
    var now = values();
    var changed = new ArrayList<>(Maps.difference(before, now).entriesDiffering().keySet());
    changed.addAll(Maps.difference(before, now).entriesOnlyOnLeft().keySet());
    changed.addAll(Maps.difference(before, now).entriesOnlyOnRight().keySet());
    boolean rival = changed.size() > 1;
    if (rival) {
      var theirs = changed.remove(random.nextInt(changed.size()));
      node.kv().put(Feed.put(theirs, "theirs"));
      expected.put(theirs, "theirs");
    }
    browser.click("Undo");
    confirm("Change " + keys(changed.size()));
    browser.awaitTexts(
        ".toast span", "Changed " + keys(changed.size()) + (rival ? ". Skipped 1." : "."));
    assertEquals(expected, values());
  }

  @Test
  void aSaveIsFoundAlthoughSomebodyElseHasWrittenTheKeySince() {
    long revision = node.kv().put(Feed.put("raced", "old")).getHeader().getRevision();
    proxy.onWrite(
        write -> {
          write.forward();
          node.kv().put(Feed.put("raced", "theirs"));
          write.fail();
        });
    open("keys?key=raced");
    browser.click("Edit");
    browser.fill("textarea", "mine");
    confirm("Save");
    browser.awaitTexts(".toast span", "Saved as revision " + (revision + 1) + ".");
    assertEquals("theirs", Kv.read(node, "raced"));
  }

  @ParameterizedTest
  @CsvSource({"false, ''", "true, ''", "true, more"})
  void aSaveWithoutAnAnswerCanBeRepeated(boolean made, String addition) {
    var key = "repeated-" + made + addition;
    node.kv().put(Feed.put(key, "old"));
    var first = new CompletableFuture<BrowserProxy.Call>();
    proxy.onWrite(
        write -> {
          first.complete(write);
          write.fail();
        });
    open("keys?key=" + key);
    browser.click("Edit");
    browser.fill("textarea", "mine");
    browser.click("Save");
    browser.click("Stop waiting");
    browser.awaitText("dialog [role=alert]", "The change may have been made");
    if (made) {
      first.join().forward();
    }

    proxy.onWrite(BrowserProxy.Call::pass);
    browser.type("textarea", addition + Keys.chord(Keys.CONTROL, Keys.ENTER));

    browser.awaitTexts("dialog");
    var saved = node.kv().range(Kv.range(key)).getKvs(0);
    assertEquals("mine" + addition, saved.getValue().toStringUtf8());
    assertEquals(addition.isEmpty() ? 2 : 3, saved.getVersion());
    browser.awaitTexts(".toast span", "Saved as revision " + saved.getModRevision() + ".");
  }

  @Test
  void aShortcutDoesNotRepeatAWriteWhoseOutcomeIsUnknown() {
    node.kv().put(Feed.put("copied", "value"));
    proxy.onWrite(BrowserProxy.Call::fail);
    open("keys?key=copied");
    browser.click("Copy");
    browser.fill("[name=key]", "copy");
    browser.click("Copy");
    browser.click("Stop waiting");
    browser.awaitTexts("dialog button", "Close");
    browser.type("[name=key]", Keys.chord(Keys.CONTROL, Keys.ENTER));
    browser.type("[name=key]", "typed later");
    browser.awaitText("dialog [role=alert]", "The change may have been made");
    browser.awaitTexts("dialog button", "Close");
  }

  @Test
  void aNewRoleIsNoDuplicateOfItself() {
    proxy.onWrite(
        write -> {
          write.forward();
          write.fail();
        });
    open("users");
    browser.click("New role");
    browser.fill("[name=name]", "once");
    confirm("Save");
    browser.awaitTexts("tbody b", "once");
  }

  @Test
  void whoeverStopsWaitingIsToldThatTheOutcomeIsUnknown() {
    node.kv().put(Feed.put("unanswered", "old"));
    proxy.onWrite(BrowserProxy.Call::fail);
    open("keys?key=unanswered");
    browser.click("Delete");
    browser.click("Delete 1 key");
    browser.click("Stop waiting");
    browser.awaitText("dialog [role=alert]", "The change may have been made");
    browser.awaitTexts("dialog button", "Close");
  }
}
