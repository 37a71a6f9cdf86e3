package dev.kelvin.process;

import static org.junit.jupiter.api.Assertions.assertDoesNotThrow;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;

import dev.kelvin.checker.process.NodeProcess;
import dev.kelvin.checker.process.ServerProcess;
import dev.kelvin.checker.process.TestCa;
import dev.kelvin.proto.etcdserverpb.MoveLeaderRequest;
import dev.kelvin.store.Feed;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.stream.IntStream;
import org.jspecify.annotations.NullMarked;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.function.Executable;
import org.junit.jupiter.api.io.TempDir;
import org.openqa.selenium.Keys;

/** Undo and import in a real browser, which reaches one of three members over TLS. */
@NullMarked
@Tag("slow")
class ConsoleUndoIT {
  private static final int MAX_TXN_OPS = 16;

  /**
   * Loses the answer to each transaction once. Until the test lets it go on, it holds the second.
   */
  private static final String LOSE_ANSWERS =
      """
      const real = (window.realFetch ??= fetch);
      const lost = new Set();
      const released = new Promise((resolve) => (window.release = resolve));
      window.holding = false;
      window.fetch = async (url, request) => {
        const response = await real(url, request);
        if (!url.endsWith("undo/step") || lost.has(request.body)) return response;
        if (!(await response.clone().json()).revisions) return response;
        if (lost.add(request.body).size === 2) {
          window.holding = true;
          await released;
        }
        throw new TypeError("lost");
      }\
      """;

  @TempDir static Path dir;
  @AutoClose static Browser browser;
  private static final List<NodeProcess> NODES = new ArrayList<>();
  private static final List<String> OPTIONS = new ArrayList<>();
  private static NodeProcess node;

  @BeforeAll
  static void start() throws Exception {
    var ca = new TestCa(Files.createDirectory(dir.resolve("ca")), "ca");
    var issued = ca.issue("member");
    browser = new Browser(issued.certificate());
    OPTIONS.addAll(ca.serverOptions(issued));
    // The browser has no certificate of its own.
    OPTIONS.removeIf(option -> option.startsWith("--trusted-ca-file"));
    OPTIONS.addAll(List.of("--max-txn-ops=" + MAX_TXN_OPS, "--election-timeout=3s"));
    for (var name : List.of("n1", "n2", "n3")) {
      var member = new NodeProcess(dir, name);
      NODES.add(member);
      member.connectWith(ca.client(issued));
      var options = new ArrayList<>(OPTIONS);
      options.add(NODES.size() == 1 ? "--bootstrap" : "--join=" + NODES.getFirst().peerAddress());
      member.start(options.toArray(String[]::new)).awaitPeerPort();
    }
    NODES.forEach(NodeProcess::awaitReady);
    node = NODES.getLast();
  }

  @AfterAll
  static void stop() {
    NODES.forEach(NodeProcess::close);
  }

  @AfterEach
  void noScriptHasFailed() {
    assertEquals(List.of(), browser.errors());
  }

  private static void open(String view) {
    browser.open("https://" + node.httpAddress() + "/ui/#/" + view);
  }

  private static void confirm(String button) {
    browser.click(button);
    browser.awaitTexts("dialog");
  }

  private static long put(String key, String value) {
    return node.kv().put(Feed.put(key, value)).getHeader().getRevision();
  }

  private static Map<String, String> values(String prefix) {
    var values = new TreeMap<String, String>();
    node.kv()
        .range(Feed.range(prefix, prefix + "~"))
        .getKvsList()
        .forEach(kv -> values.put(kv.getKey().toStringUtf8(), kv.getValue().toStringUtf8()));
    return values;
  }

  private static Map<String, String> numbered(String prefix, int keys) {
    var values = new TreeMap<String, String>();
    IntStream.range(1000, 1000 + keys).forEach(i -> values.put(prefix + i, "v" + i));
    return values;
  }

  private static String export(String prefix, Map<String, String> values) {
    var text =
        new StringBuilder("{\"format\":\"kelvin-export-1\",\"prefix\":\"" + prefix + "\"}\n");
    values.forEach(
        (key, value) -> text.append("{\"key\":\"%s\",\"value\":\"%s\"}\n".formatted(key, value)));
    return text + "{\"checksum\":\"none\"}\n";
  }

  private static void choose(String export) throws IOException {
    browser.type("[type=file]", Files.writeString(dir.resolve("keys.jsonl"), export).toString());
  }

  private static NodeProcess leadBy(NodeProcess member) {
    long id = member.status().getHeader().getMemberId();
    ServerProcess.awaitLeader(NODES)
        .maintenance()
        .moveLeader(MoveLeaderRequest.newBuilder().setTargetID(id).build());
    return member;
  }

  /** Clicks a button, and does something while the second transaction has no answer. */
  private static void writeWithLostAnswers(String button, Executable meanwhile) {
    browser.driver.executeScript(LOSE_ANSWERS);
    browser.click(button);
    browser.await(
        "the second transaction",
        () -> Boolean.TRUE.equals(browser.driver.executeScript("return window.holding")));
    assertDoesNotThrow(meanwhile);
    browser.driver.executeScript("window.release()");
  }

  @Test
  void anImportAndItsUndoOutlastLostAnswersAKilledLeaderAndACompaction() throws IOException {
    var imported = numbered("faults/", 4 * MAX_TXN_OPS);
    put("faults/1000", "old");
    put("faults/pruned", "old");
    var before = values("faults/");
    var leader = leadBy(NODES.getFirst());
    open("keys?prefix=faults/");
    browser.click("Import");
    choose(export("faults/", imported));
    browser.type("[name=prune]", " ");
    browser.click("Preview");
    writeWithLostAnswers("Change 65 keys", leader::kill);
    browser.awaitTexts(".toast span", "Changed 65 keys.");
    assertEquals(imported, values("faults/"));

    browser.click("Undo");
    leader.start(OPTIONS.toArray(String[]::new)).awaitReady();
    writeWithLostAnswers(
        "Change 65 keys",
        () -> {
          node.kv().compact(Feed.compaction(put("any", "")).toBuilder().setPhysical(true).build());
          leadBy(leader);
        });
    browser.awaitTexts("dialog");
    browser.awaitTexts(".toast span", "Changed 65 keys.");
    assertEquals(before, values("faults/"));
  }

  @Test
  void onlyTheKeyOfAnotherClientIsReportedAsSkipped() {
    var expected = numbered("rival/", 3 * MAX_TXN_OPS);
    expected.forEach(ConsoleUndoIT::put);
    open("keys?prefix=rival/");
    browser.click("Delete all");
    confirm("Delete 48 keys");
    browser.click("Undo");
    writeWithLostAnswers("Change 48 keys", () -> put("rival/1040", "theirs"));
    browser.awaitText("dialog [role=alert]", "47 of 48 keys were written");
    browser.awaitText("dialog", "There is nothing to write");
    browser.awaitTexts(
        ".skips p", "rival/1040written again since then", "rival/1040changed since the preview");
    browser.awaitTexts(".toast span", "Changed 47 keys. Skipped 1.");
    expected.put("rival/1040", "theirs");
    assertEquals(expected, values("rival/"));
  }

  @Test
  void whoeverStopsWaitingIsToldHowManyKeysMayHaveBeenWritten() throws IOException {
    open("keys?prefix=stop/");
    browser.click("Import");
    choose(export("stop/", numbered("stop/", 3 * MAX_TXN_OPS)));
    browser.click("Preview");
    writeWithLostAnswers(
        "Change 48 keys",
        () ->
            browser.driver.executeScript(
                "window.fetch = (url, request) => request.body.includes('\"write\":true') ? Promise.reject() : realFetch(url, request)"));
    browser.click("Stop waiting");
    browser.awaitText("dialog [role=alert]", "16 of 48 keys were written. Up to 16 more may have");
    assertEquals(32, values("stop/").size());

    browser.driver.executeScript("window.fetch = realFetch");
    confirm("Change 16 keys");
    assertEquals(numbered("stop/", 48), values("stop/"));
  }

  private static void rename(String from, String to, boolean dropsLease) {
    open("keys?key=" + from);
    browser.click("Rename");
    browser.fill("[name=key]", to);
    if (dropsLease) {
      browser.type("[name=lease]", " ");
    }
    confirm("Rename");
  }

  @Test
  void theUndoOfARenameKeepsTheOnlyCopy() {
    put("r/conf", "precious");
    rename("r/conf", "r/conf.bak", false);
    browser.click("Undo");
    browser.awaitText("dialog", "1 to create, 0 to update, 1 to delete");
    confirm("Change 2 keys");
    assertEquals(Map.of("r/conf", "precious"), values("r/"));

    rename("r/conf", "r/conf.bak", false);
    put("r/conf", "fresh");
    browser.click("Undo");
    browser.awaitTexts(".skips .name", "r/conf", "r/conf.bak");
    browser.awaitText("dialog", "There is nothing to write");
  }

  @Test
  void theUndoOfARenameWithoutTheLeaseKeepsTheOnlyCopy() {
    long lease = node.leases().leaseGrant(Feed.grant(0, 600)).getID();
    node.kv().put(Feed.put("ttl/old", "precious", lease));
    rename("ttl/old", "ttl/new", true);
    node.leases().leaseRevoke(Feed.revoke(lease));
    browser.click("Undo");
    browser.awaitTexts(".skips .name", "ttl/new", "ttl/old");
    browser.type("dialog [type=checkbox]", " ");
    confirm("Change 2 keys");
    assertEquals(Map.of("ttl/old", "precious"), values("ttl/"));
  }

  @Test
  void theMatchesOfASearchOfferNoActionOnTheTypedText() {
    long revision = put("find/pods/web-0", "old");
    put("find/web", "later");
    open("keys?prefix=find/&at=" + revision);
    browser.awaitText(".notice", "Restore this state");
    browser.fill("[name=prefix]", "find/web" + Keys.ENTER);
    browser.awaitTexts("tbody .entry .name", "pods/web-0");
    var offered = browser.texts("main button");
    assertFalse(
        offered.contains("History") || offered.contains("Restore this state"), "" + offered);
  }

  @Test
  void aCorrectedFileIsReadAgainAndKeepsTheBeginningOfItsNames() throws IOException {
    var export = export("q2", Map.of("q2/a", "1"));
    open("keys?prefix=test/");
    browser.click("Import");
    choose(export.replace("none", "00000000"));
    browser.awaitText("[role=alert]", "Choose the file again");
    choose(export);
    browser.click("Preview");
    browser.awaitText("dialog .diff", "+ 1");
    confirm("Change 1 key");
    assertEquals(Map.of("test/q2/a", "1"), values("test/"));
  }

  @Test
  void theHistoryReachesBackBeforeALongImport() throws IOException {
    put("long/z", "stays");
    open("keys?prefix=long/");
    browser.click("Import");
    choose(export("long/", numbered("long/", 40 * MAX_TXN_OPS)));
    browser.click("Preview");
    confirm("Change 640 keys");
    browser.click("History");
    browser.awaitText("dialog tbody tr:last-child", "long/z");
    browser.type("dialog tbody tr:nth-last-child(2) button", Keys.ENTER);
    confirm("Change 640 keys");
    assertEquals(Map.of("long/z", "stays"), values("long/"));
  }
}
