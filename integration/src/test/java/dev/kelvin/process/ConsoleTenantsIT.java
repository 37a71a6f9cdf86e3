package dev.kelvin.process;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import dev.kelvin.checker.process.NodeProcess;
import dev.kelvin.proto.etcdserverpb.TxnRequest;
import dev.kelvin.store.Feed;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.stream.Stream;
import org.jspecify.annotations.NullMarked;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.openqa.selenium.By;
import org.openqa.selenium.Keys;

/** What the console does for tenants, in a real browser. */
@NullMarked
@Tag("slow")
class ConsoleTenantsIT {
  @TempDir static Path dir;
  @AutoClose static Browser browser;
  @AutoClose static LocalCluster cluster;
  private static NodeProcess node;

  @BeforeAll
  static void start() {
    browser = new Browser();
    cluster = LocalCluster.alone(dir, "--auto-compaction-retention=0");
    node = cluster.nodes.getFirst();
    Stream.of("user add root:pencil", "auth enable").forEach(line -> kelvin("root", line));
  }

  @AfterEach
  void noScriptHasFailed() {
    assertEquals(List.of(), browser.errors());
  }

  private static String kelvin(String user, String line, String... parts) {
    var environment =
        Map.of("KELVIN_ENDPOINTS", node.clientAddress(), "KELVIN_USER", user + ":pencil");
    return InProcessCommand.run(environment, 0, line, parts);
  }

  private static void addTenant(String name, String limits) {
    Stream.of(
            "tenant add N --prefix N/ " + limits,
            "role add N",
            "role grant-permission N readwrite N/ --prefix",
            "user add N:pencil",
            "user grant-role N N")
        .forEach(line -> kelvin("root", line.replace("N", name)));
  }

  /** Returns the revision after the keys. */
  private static long putMany(String prefix, int hundreds) {
    var token = Logins.token(node, "root", "pencil");
    long revision = 0;
    for (int i = 0; i < hundreds; i++) {
      var txn = TxnRequest.newBuilder();
      for (int j = 0; j < 100; j++) {
        txn.addSuccessBuilder().setRequestPut(Feed.put(prefix + (100 * i + j), "v".repeat(50)));
      }
      revision = Logins.with(token, node.kv()).txn(txn.build()).getHeader().getRevision();
    }
    return revision;
  }

  private static void open(String fragment, String user) {
    browser.open("http://" + node.httpAddress() + "/version");
    browser.driver.executeScript("sessionStorage.clear()");
    browser.open("http://" + node.httpAddress() + "/ui/" + fragment);
    browser.fill(".login [name=name]", user);
    browser.fill(".login [name=password]", "pencil");
    browser.click("Log in");
    browser.awaitTexts("dialog");
  }

  private static void confirm(String button) {
    browser.click(button);
    browser.awaitTexts("dialog");
  }

  @Test
  void anUndoChecksTheRoomFreesSpaceFirstAndWaitsForTheWriteRate() {
    addTenant("slow", "--max-write-rate 4KiB");
    long before = putMany("slow/a", 3);
    kelvin("root", "del --prefix slow/");
    putMany("slow/b", 3);
    kelvin("root", "tenant set slow --max-keys 299");
    open("#/keys?prefix=slow/&at=" + before, "slow");
    browser.click("Restore this state");
    browser.awaitText("[role=alert]", "would have 300 keys, and its limit is 299");
    assertEquals(List.of(), browser.texts("dialog .primary"));
    confirm("Close");

    kelvin("root", "tenant set slow --max-keys 300");
    browser.click("Restore this state");
    browser.click("Change 600 keys");
    browser.awaitText("dialog .notice", "Tenant slow writes too fast");
    browser.awaitTexts("dialog");
    assertEquals("", kelvin("root", "diff --prefix slow/ --at " + before));
  }

  @Test
  void aReadWaitsAsLongAsTheNodeAsks() {
    kelvin("root", "put waits/key value");
    open("#/keys", "root");
    browser.awaitText("tbody", "waits/");
    browser.driver.executeScript(
        """
        const real = fetch;
        let due;
        window.refusals = 0;
        window.fetch = async (url, request) => {
          if (!request.body.includes(btoa("waits/")) || Date.now() >= (due ??= Date.now() + 1000)) return real(url, request);
          window.refusals++;
          const message = "kelvin: tenant shop reads too fast: its limit is 1 B a second on each member; try again in 2 s";
          return Response.json({ code: 8, message }, { status: 429 });
        }\
        """);
    browser.click("waits/");
    browser.awaitText(".notice", "Tenant shop reads too fast");
    browser.awaitTexts("tbody .entry", "key");
    assertEquals(1L, browser.driver.executeScript("return window.refusals"));
  }

  @Test
  void rootIsWarnedOfFullTenantsAndOfAClusterThatNothingCompacts() {
    kelvin("root", "tenant add full --prefix full/ --max-keys 100", "nothing compacts this");
    kelvin("root", "tenant add near --prefix near/ --max-keys 106");
    putMany("full/", 1);
    long revision = putMany("near/", 1);
    open("", "root");
    browser.awaitText(".notice.error", "The tenant full is full: it has 100 of 100 keys");
    browser.awaitText(".notice.warning", "The tenant near is nearly full");
    browser.awaitText(".notice.warning", "Nothing compacts this cluster");
    browser.click("Tenants");
    browser.awaitTexts("tr:has(.bar.error) a", "full/");
    browser.awaitTexts("tr:has(.bar.warning) a", "near/");
    browser.click("near/");
    browser.awaitText("h1", "near/");

    kelvin("root", "compact " + revision);
    assertFalse(kelvin("root", "tenant add late --prefix late/").contains("compacts"));
  }

  @Test
  void aTenantStartsInItsPrefixAndItsNameTakesOneLine() {
    addTenant("a-long-name", "--max-keys 9");
    kelvin("a-long-name", "put a-long-name/key value");
    open("", "a-long-name");
    browser.awaitTexts("tbody .entry", "key");
    browser.click("History");
    browser.awaitTexts("dialog .author", "a-long-name");
    var size = browser.driver.findElement(By.cssSelector("dialog .author .name")).getSize();
    assertTrue(size.width > 3 * size.height, size.toString());
    confirm("Cancel");
    browser.click("Tenants");
    browser.awaitTexts("tbody .name", "a-long-name/");
    size = browser.driver.findElement(By.cssSelector("tbody .name")).getSize();
    assertTrue(size.width > 3 * size.height, size.toString());
  }

  @Test
  void anUndoNamesTheKeyWhoseLeaseIsSharedAndBringsTheOthersBack() {
    addTenant("team", "--max-keys 999");
    var lease = kelvin("root", "lease grant 600").split(" ", -1)[1];
    kelvin("root", "put elsewhere up --lease " + lease);
    kelvin("root", "put team/20-shared up --lease " + lease);
    long before = putMany("team/", 3);
    open("#/keys?prefix=team/", "team");
    browser.click("Delete all");
    confirm("Delete 301 keys");
    browser.click("Undo");
    browser.awaitTexts(".skips p", "team/20-sharedlease of another prefix");
    confirm("Change 300 keys");
    browser.awaitText(".toast", "Changed 300 keys. Skipped 1.");

    kelvin("team", "del --prefix team/");
    kelvin(
        "team",
        "undo --yes --prefix team/ --at " + before,
        "Restored 300 keys",
        "Skipped 1 key whose lease has ended or belongs to another prefix");

    kelvin("root", "del elsewhere");
    open("#/keys?prefix=team/&at=" + before, "team");
    browser.click("Restore this state");
    browser.awaitText("dialog", "1 to create");
    kelvin("root", "put elsewhere up --lease " + lease);
    browser.click("Change 1 key");
    browser.awaitText(".skips", "lease of another prefix since the preview");
  }

  @Test
  void aTenantSeesItsLeaseWithoutKeysAndARefusedSaveLeavesNone() {
    addTenant("brim", "--max-keys 1");
    kelvin("brim", "put brim/only value");
    var lease = kelvin("brim", "lease grant 600").split(" ", -1)[1];
    open("#/keys?prefix=brim/", "brim");
    browser.click("New key");
    browser.fill("[name=key]", "brim/second" + Keys.TAB + "600");
    browser.click("Save");
    browser.awaitText("dialog [role=alert]", "brim");
    confirm("Cancel");
    browser.click("Leases");
    browser.awaitTexts("tbody code", lease);
  }

  @Test
  void neitherACopyNorAnImportTakesATenantsLease() {
    addTenant("holder", "--max-keys 9");
    var lease = kelvin("holder", "lease grant 600").split(" ", -1)[1];
    kelvin("holder", "put holder/web-0 up --lease " + lease);
    var file = dir.resolve("holder.jsonl");
    kelvin("root", "export --prefix holder/ " + file);

    open("#/keys?key=holder/web-0", "root");
    browser.click("Copy");
    browser.fill("[name=key]", "copied/web-0");
    browser.click("Copy");
    browser.awaitText("[role=alert]", "The lease belongs to another tenant");
    browser.type("[name=lease]", " ");
    confirm("Copy");

    browser.click("copied/");
    browser.click("Import");
    browser.type("[type=file]", file.toString());
    browser.awaitText("dialog", "The file has 1 key");
    assertEquals(
        "copied/",
        browser.driver.executeScript(
            "return document.querySelector('dialog [name=prefix]').value"));
    browser.fill("dialog [name=prefix]", "imported/");
    browser.click("Preview");
    browser.awaitTexts(".skips p", "imported/web-0lease of another prefix");
    browser.type("dialog [type=checkbox]", " ");
    confirm("Change 1 key");
    kelvin("root", "get imported/web-0", "up");
    kelvin("holder", "lease keep-alive --once " + lease, "600");
  }
}
