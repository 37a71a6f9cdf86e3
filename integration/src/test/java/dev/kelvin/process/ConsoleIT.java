package dev.kelvin.process;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import com.google.protobuf.ByteString;
import dev.kelvin.checker.process.NodeProcess;
import dev.kelvin.proto.etcdserverpb.DeleteRangeRequest;
import dev.kelvin.proto.etcdserverpb.MemberListRequest;
import dev.kelvin.proto.etcdserverpb.RangeRequest;
import dev.kelvin.proto.etcdserverpb.StatusRequest;
import dev.kelvin.proto.history.HistoryGrpc;
import dev.kelvin.proto.history.HoldRequest;
import dev.kelvin.proto.mvccpb.KeyValue;
import dev.kelvin.store.Feed;
import dev.kelvin.testing.KeepAliveClient;
import io.grpc.stub.AbstractStub;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Collections;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.stream.IntStream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.MethodOrderer;
import org.junit.jupiter.api.Order;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.TestMethodOrder;
import org.junit.jupiter.api.io.TempDir;
import org.openqa.selenium.Keys;
import org.openqa.selenium.WindowType;

/** The console of three nodes with users, in a real browser. */
@Tag("slow")
@TestMethodOrder(MethodOrderer.OrderAnnotation.class)
class ConsoleIT {
  private static final String ROWS = "tbody .entry";
  private static final String VALUE = ".value pre";
  private static final String MARKUP = "<img src=x onerror=alert(1)>";

  @TempDir static Path dir;
  @AutoClose static Browser browser;
  @AutoClose static LocalCluster cluster;
  private static NodeProcess node;

  @BeforeAll
  static void start() {
    browser = new Browser();
    cluster =
        LocalCluster.start(
            dir,
            "--root-password=secret",
            "--bcrypt-cost=4",
            "--election-timeout=3s",
            "--auto-compaction-retention=1h");
    node = cluster.nodes.getLast();
  }

  @AfterEach
  void noScriptHasFailed() {
    assertEquals(List.of(), browser.errors());
  }

  private static <S extends AbstractStub<S>> S asRoot(S stub) {
    return Logins.with(Logins.token(node, "root", "secret"), stub);
  }

  private static void put(String key, String value) {
    asRoot(node.kv()).put(Feed.put(key, value));
  }

  private static KeyValue read(ByteString key) {
    return asRoot(node.kv()).range(RangeRequest.newBuilder().setKey(key).build()).getKvs(0);
  }

  private static String read(String key) {
    return read(Feed.bytes(key)).getValue().toStringUtf8();
  }

  private static void delete(String key) {
    asRoot(node.kv()).deleteRange(Feed.delete(key, ""));
  }

  /** The keys of a folder, without their revisions. */
  private static List<KeyValue> contents(String folder) {
    return asRoot(node.kv()).range(Feed.range(folder + "/", folder + "0")).getKvsList().stream()
        .map(kv -> kv.toBuilder().clearCreateRevision().clearModRevision().clearVersion().build())
        .toList();
  }

  private static List<String> keys(String folder) {
    return contents(folder).stream().map(kv -> kv.getKey().toStringUtf8()).toList();
  }

  private static long putWithLease(String key) {
    long lease = asRoot(node.leases()).leaseGrant(Feed.grant(0, 600)).getID();
    asRoot(node.kv()).put(Feed.put(key, "leased", lease));
    return lease;
  }

  /** Follows a link without a session, and logs in. */
  private static void open(String view, String user, String password) {
    browser.open("http://" + node.httpAddress() + "/version");
    browser.driver.executeScript("sessionStorage.clear()");
    browser.open("http://" + node.httpAddress() + "/#/" + view);
    logIn(user, password);
  }

  private static void open(String view) {
    open(view, "root", "secret");
    browser.awaitTexts("dialog");
  }

  private static void logIn(String user, String password) {
    browser.fill(".login [name=name]", user);
    browser.fill(".login [name=password]", password);
    browser.click("Log in");
  }

  private static void confirm(String button) {
    browser.click(button);
    browser.awaitTexts("dialog");
  }

  @Test
  void aTenantSeesItsOwnUsage() {
    var kelvin = KelvinCommand.of(node);
    for (var line :
        List.of(
            "tenant add rented --prefix rented/ --max-keys 4",
            "tenant add next --prefix next/",
            "role add rented",
            "role grant-permission rented readwrite rented/ --prefix",
            "user add renter:pencil",
            "user grant-role renter rented")) {
      kelvin.ok((line + " --user root:secret").split(" ", -1));
    }
    put("rented/key", "value");
    open("tenants", "renter", "pencil");
    browser.awaitTexts("tbody td", "rented", "rented/", "1", "15 B", "1 of 4", "0", "0", "–", "–");
  }

  @Test
  void aUserLogsInBrowsesEditsAndMeetsAConflict() {
    put("app/db/limits", "{\"id\":9007199254740993}");
    open("keys", "root", "wrong");
    browser.awaitText("[role=alert]", "Authentication failed");
    logIn("root", "secret");
    browser.click("app/");
    browser.awaitTexts(ROWS, "db/");
    put("app/new", "");
    browser.awaitTexts(ROWS, "db/", "new");
    browser.press("j" + Keys.ENTER);
    browser.click("limits");
    browser.awaitTexts(VALUE, "{\n  \"id\": 9007199254740993\n}");

    browser.press("e");
    browser.fill("textarea", "[1");
    browser.click("Save");
    browser.awaitText("[role=alert]", "This is not JSON");
    browser.type("textarea", "]" + Keys.ESCAPE);
    put("app/db/limits", "theirs");
    browser.awaitTexts(VALUE, "theirs");
    browser.click("Save");
    browser.awaitText("[role=alert]", "Somebody else has changed this key");
    browser.awaitText("dialog .diff", "+ theirs");
    var theirs = read(Feed.bytes("app/db/limits"));
    assertEquals("theirs", theirs.getValue().toStringUtf8());
    confirm("Overwrite");
    assertEquals("[1]", read("app/db/limits"));

    browser.awaitTexts("summary .action", "update", "update", "create");
    browser.click("Revision " + theirs.getModRevision());
    browser.click("Show this version");
    browser.awaitTexts(VALUE, "theirs");
    browser.open(browser.driver.getCurrentUrl());
    browser.click("Restore this state");
    confirm("Change 1 key");
    assertEquals("theirs", read("app/db/limits"));
  }

  @Test
  void aDeletedPrefixComesBack() {
    IntStream.range(100, 250).forEach(i -> put("gone/" + i, "v" + i));
    long living = putWithLease("gone/living");
    long ended = putWithLease("gone/ended");
    put("gone0", "stays");
    open("keys?prefix=gone/");
    browser.click("Next page");
    browser.awaitText(ROWS, "249");

    browser.click("Delete all");
    browser.awaitText("dialog", "Delete 152 keys");
    put("gone/late", "");
    browser.click("Delete 152 keys");
    confirm("Delete 153 keys");
    browser.awaitText("main", "No keys here");
    assertEquals("stays", read("gone0"));
    asRoot(node.leases()).leaseRevoke(Feed.revoke(ended));

    browser.click("History");
    browser.awaitText("dialog tbody tr:first-child", "153 deletions");
    confirm("Cancel");
    browser.click("Undo");
    browser.awaitText("dialog", "This is not atomic");
    browser.awaitText("dialog", "1 key whose lease has ended");
    put("gone/100", "theirs");
    put("gone/101", "came and went");
    delete("gone/101");
    browser.click("Change 152 keys");
    browser.awaitText("[role=alert]", "150 of 152 keys were written");
    assertEquals(
        true,
        browser.driver.executeScript(
            "return document.querySelector('[role=alert]').getBoundingClientRect().bottom < innerHeight"));
    browser.awaitTexts(".skips:has(+ footer) .name", "gone/100", "gone/101");
    assertEquals(
        IntStream.range(101, 250).mapToObj(i -> i == 101 ? "theirs" : "v" + i).toList(),
        asRoot(node.kv()).range(Feed.range("gone/", "gone/f")).getKvsList().stream()
            .map(each -> each.getValue().toStringUtf8())
            .toList());
    assertEquals(living, read(Feed.bytes("gone/living")).getLease());
  }

  @Test
  void undoTakesBackOnlyItsOwnChangeAndASmallOneIsAtomic() {
    List.of("t/a", "t/b", "t/c", "t/d").forEach(key -> put(key, "old"));
    open("keys?prefix=t/");
    browser.click("Delete all");
    confirm("Delete 4 keys");
    put("t/new", "theirs");
    put("t/a", "theirs");
    browser.click("Undo");
    browser.awaitTexts(".skips p", "t/awritten again since then");
    put("t/d", "theirs");
    browser.click("Change 3 keys");
    browser.awaitText("[role=alert]", "0 of 3 keys were written");
    assertEquals(List.of("t/a", "t/d", "t/new"), keys("t"));
    confirm("Change 2 keys");
    assertEquals(List.of("t/a", "t/b", "t/c", "t/d", "t/new"), keys("t"));
    assertEquals("theirs", read("t/a"));

    browser.awaitText(".toast", "Changed 2 keys");
    browser.driver.executeScript("document.querySelector('.toast').getAnimations()[0].finish()");
    browser.awaitTexts(".toast");
    browser.click("Delete all");
    confirm("Delete 5 keys");
    browser.awaitText(".toast", "Deleted 5 keys");
    browser.click("Leases");
    browser.awaitText("h1", "Leases");
    assertEquals(List.of(), browser.texts(".toast"));
  }

  @Test
  void aKeyWithATtlIsCreatedCopiedRenamedAndFound() {
    put("shop/config/taken", "theirs");
    put("shop/config/taken ", "");
    open("keys?prefix=shop/config/");
    browser.awaitTexts(ROWS, "taken", "taken\\x20");
    browser.click("New key");
    browser.awaitText("dialog", "New key");
    browser.press("timeout" + Keys.TAB + "600");
    confirm("Save");
    long lease = read(Feed.bytes("shop/config/timeout")).getLease();
    browser.awaitText(".facts", "%016x".formatted(lease));

    for (var verb : List.of("Copy", "Rename")) {
      browser.click(verb);
      browser.fill("[name=key]", "shop/config/taken" + Keys.ENTER);
      browser.awaitText("[role=alert]", "exists already");
      browser.fill("[name=key]", "shop/config/" + verb + "-web-0");
      confirm(verb);
      browser.awaitText("h1", verb + "-web-0");
    }
    assertEquals("theirs", read("shop/config/taken"));
    assertEquals(lease, read(Feed.bytes("shop/config/Rename-web-0")).getLease());

    browser.click("shop/");
    browser.awaitTexts(ROWS, "config/");
    browser.press("/web-0" + Keys.ENTER);
    browser.awaitTexts(ROWS + " .name", "config/Rename-web-0");
  }

  @Test
  void usageDescendsAndGroupsByColons() {
    IntStream.range(0, 70).forEach(i -> put("use/session:" + i, ""));
    put("use/registry/pods/a", "v".repeat(9000));
    put("use/registry/secrets/a", "v".repeat(7000));
    open("usage?prefix=use/");
    browser.awaitTexts(
        "tr:has(.bar) a", "use/registry/pods/", "use/registry/secrets/", "use/session:");
  }

  @Test
  void usageDescendsTwice() {
    List.of("m/big/pods/a", "m/big/pods/b").forEach(key -> put(key, "v".repeat(5000)));
    List.of("m/big/x", "m/small").forEach(key -> put(key, "v"));
    open("usage?prefix=m/");
    browser.awaitText("tr:has(.bar) a", "m/big/pods/");
  }

  @Test
  void aSearchIsRepeatedAndSpansFolders() {
    put("find/pods/ns-9/Zz-1", "");
    open("keys");
    browser.fill("[name=prefix]", "ns-9/Zz" + Keys.ENTER);
    browser.awaitTexts(ROWS, "find/pods/ns-9/Zz-1");
    put("find/pods/ns-9/Zz-2", "");
    browser.type("[name=prefix]", Keys.ENTER);
    browser.awaitTexts(ROWS, "find/pods/ns-9/Zz-1", "find/pods/ns-9/Zz-2");
  }

  @Test
  void changesOfLeasesAndLineEndsAreShownBeforeTheyAreMade() {
    put("ends/key", "leased\r\n");
    long first = read(Feed.bytes("ends/key")).getModRevision();
    putWithLease("ends/key");
    open("keys?key=ends/key");
    browser.awaitText("summary", "gets a lease");
    browser.click("Revision " + first);
    browser.click("Restore this version");
    browser.awaitText("dialog summary", "loses its lease");
    browser.awaitText("dialog .diff", "+ leased␍");
    browser.awaitText("dialog", "The last line gets a line end");
    confirm("Cancel");

    browser.click("ends/");
    browser.click("Delete all");
    browser.awaitText("dialog", "An undo may not bring back all of this");
  }

  @Test
  void theTimeOfAChangeOpensTheStateWithIt() {
    put("timed/key", "");
    long revision = read(Feed.bytes("timed/key")).getModRevision();
    open("keys?key=timed/key");
    browser.awaitText("summary .muted", ":");
    var time = browser.texts("summary .muted").getFirst().substring(0, 19).replace(' ', 'T');
    browser.click("timed/");
    browser.click("History");
    browser.awaitText("dialog", "At a time");
    browser.driver.executeScript(
        "document.querySelector('[name=time]').value = arguments[0]", time);
    browser.click("Show");
    browser.awaitText(".notice", "Revision " + revision + ",");
  }

  @Test
  void aCopyAndARevocationNoticeWhatHasChangedSinceTheyWereShown() {
    put("source", "old");
    open("keys?key=source");
    browser.click("Copy");
    browser.fill("[name=key]", "target");
    put("source", "new");
    browser.click("Copy");
    browser.awaitText("[role=alert]", "Somebody else has changed this key");

    long lease = asRoot(node.leases()).leaseGrant(Feed.grant(0, 600)).getID();
    open("leases");
    browser.fill("[name=id]", Long.toHexString(lease) + Keys.ENTER);
    browser.awaitTexts("tbody code", "%016x".formatted(lease));
    browser.click("Revoke");
    browser.awaitText("dialog", "It has 0 keys now");
    asRoot(node.kv()).put(Feed.put("late", "stays", lease));
    browser.click("Revoke the lease");
    browser.awaitText("dialog", "It has 1 key now");
    assertEquals("stays", read("late"));
  }

  @Test
  void aPermissionIsAddedToTheOldOneAndACertificateUserGetsNoPassword() {
    var kelvin = KelvinCommand.of(node);
    for (var line :
        List.of(
            "role add robot",
            "role grant-permission robot read robot/ --prefix",
            "user add robot --no-password")) {
      kelvin.ok((line + " --user root:secret").split(" ", -1));
    }
    open("users");
    browser.fill("[type=search]", "robot");
    browser.awaitTexts("tbody small", "certificate only");
    browser.awaitTexts("tr:has(small) .actions button", "Add role", "Remove");
    browser.click("Add permission");
    browser.type("[name=permType]", "w");
    browser.fill("[name=key]", "robot/");
    confirm("Save");
    browser.awaitText("tbody", "read and write the prefix robot/");
  }

  @Test
  void theConsoleAndTheCommandLineExportTheSameFileAndImportEqualBytes() throws IOException {
    for (var hex :
        List.of(
            "00ff", "0d0a225c09", "1b5b326a", "efbbbf61", "e280a8", "f09f9491", "c29b", "eda080")) {
      var bytes = ByteString.fromHex(hex);
      var key = Feed.bytes("out/").concat(bytes);
      asRoot(node.kv()).put(Feed.put("", "").toBuilder().setKey(key).setValue(bytes).build());
    }
    put("out/", "");
    putWithLease("out/leased");
    var exported = contents("out");
    long revision = read(Feed.bytes("out/leased")).getModRevision();
    var file = dir.resolve("out-" + revision + ".jsonl");
    browser.downloadTo(dir);
    open("keys?prefix=out/&at=" + revision);
    browser.click("Export");
    confirm("Download");
    browser.await("download", () -> file.toFile().length() > 0);
    var kelvin = KelvinCommand.of(node);
    var text = kelvin.ok("export", "--prefix=out/", "--at=" + revision, "--user=root:secret");
    assertEquals(text, Files.readString(file));

    asRoot(node.kv()).deleteRange(Feed.delete("out/", "out0"));
    assertEquals(0, kelvin.pipe(text, "import", "--yes", "--user=root:secret").exit());
    assertEquals(exported, contents("out"));

    asRoot(node.kv()).deleteRange(Feed.delete("out/", "out0"));
    put("out/later", "");
    browser.click("Back to now");
    browser.click("Import");
    var damaged = Files.writeString(dir.resolve("damaged"), text.replace("leased", "leaked"));
    browser.type("[type=file]", damaged.toString());
    browser.awaitText("[role=alert]", "The checksum does not match");
    var twice = Files.writeString(dir.resolve("twice"), text.replace("out/leased", "out/"));
    browser.type("[type=file]", twice.toString());
    browser.awaitText("[role=alert]", "Lines 2 and 6 have the same key");
    var saved = Files.writeString(dir.resolve("saved"), "\uFEFF" + reorderedAndIndented(text));
    browser.type("[type=file]", saved.toString());
    browser.type("[name=prune]", " ");
    browser.click("Preview");
    browser.awaitText("dialog", "10 to create, 0 to update, 1 to delete");
    confirm("Change 11 keys");
    assertEquals(exported, contents("out"));
  }

  private static String reorderedAndIndented(String export) {
    var lines = new ArrayList<>(export.lines().toList());
    Collections.reverse(lines.subList(1, lines.size() - 1));
    return String.join("\r\n", lines).replace("{\"", "{\r\n  \"").replace("\"}", "\"\r\n}");
  }

  /** The hold would become a problem for the tests after it. */
  @Test
  @Order(Integer.MAX_VALUE - 1)
  void rootSeesABackupAndIsWarnedOfASilentOne() {
    open("cluster");
    browser.awaitText("main", "No continuous backup");
    var header = asRoot(node.kv()).range(Kv.range("any")).getHeader();
    asRoot(HistoryGrpc.newBlockingStub(node.kv().getChannel()))
        .hold(
            HoldRequest.newBuilder()
                .setClusterId(header.getClusterId())
                .setName("nightly")
                .setDestination("s3://shop/night")
                .build());
    put("unsaved", "");
    browser.awaitText(
        ".backup", "s3://shop/nightnightlyfollows" + header.getRevision() + "1 revision");
    browser.driver.executeScript(
        """
        const real = fetch;
        window.fetch = async (...request) => {
          const response = await real(...request);
          const text = (await response.text()).replace(/"age_millis":"\\d+"/g, '"age_millis":"600000"');
          return new Response(window.expired ? text.replaceAll('"holds"', '"expired_holds"') : text, response);
        }""");
    browser.awaitText(".notice", "The backup s3://shop/night was last heard of 10 min ago");
    browser.driver.executeScript("window.expired = true");
    browser.awaitText(".notice", "The backup s3://shop/night has stopped");
    browser.click("Dismiss");
    browser.awaitText(".notice", "Healthy");
  }

  @Test
  void authorsAndBusyClientsAreNamedAsText() {
    var kelvin = KelvinCommand.of(node);
    kelvin.ok("user", "add", MARKUP + ":pencil", "--user=root:secret");
    kelvin.ok("user", "grant-role", MARKUP, "root", "--user=root:secret");
    var other = Logins.with(Logins.token(node, MARKUP, "pencil"), node.kv());
    put("who/key", "first");
    other.deleteRange(Feed.delete("who/key", ""));
    open("keys?key=who/key");
    browser.awaitTexts("summary .author", MARKUP, "root");
    browser.click("Revision " + (other.range(Kv.range("any")).getHeader().getRevision() - 1));
    browser.click("Restore this version");
    confirm("Change 1 key");
    browser.awaitTexts("summary .author", "root undo", MARKUP, "root");

    browser.click("Clients");
    node.await(
        "the busy user",
        Duration.ofSeconds(30),
        () -> {
          var busy = other.withDeadlineAfter(Duration.ofSeconds(10));
          IntStream.range(0, 100).forEach(_ -> busy.range(Kv.range("any")));
          return browser
              .texts("tbody tr:first-child .name")
              .equals(List.of(MARKUP, MARKUP, "127.0.0.1"));
        });
  }

  @Test
  void aLateLeaseIsShownAndItsExpiryIsExplained() {
    open("clients");
    long lease = asRoot(node.leases()).leaseGrant(Feed.grant(0, 24)).getID();
    asRoot(node.kv()).put(Feed.put("late/key", "leased", lease));
    var token = Logins.token(node, "root", "secret");
    try (var renewals = new KeepAliveClient(node.clientAddress(), false, token)) {
      renewals.renew(lease);
      node.await(
          "it is overdue",
          Duration.ofSeconds(30),
          () -> browser.texts(".badge").contains("overdue"));
      browser.awaitText("tbody", "%016x".formatted(lease));
      node.await("it has expired", Duration.ofSeconds(30), () -> keys("late").isEmpty());
    }

    open("keys?key=late/key");
    browser.awaitText(".explanation", "the client answered pings, but stopped renewing");
  }

  @Test
  void aNewTabSharesTheSessionAndItsEnd() {
    open("users");
    var first = browser.driver.getWindowHandle();
    browser.driver.switchTo().newWindow(WindowType.TAB);
    browser.open("http://" + node.httpAddress() + "/ui/#/keys?at=999999");
    browser.awaitText("[role=alert]", "The cluster has not reached this revision yet");
    browser.click("Log out");
    browser.awaitText(".login", "Log in as a user");
    browser.driver.close();
    browser.driver.switchTo().window(first);
    browser.awaitText(".login", "Log in as a user");
  }

  @Test
  void anObjectOfKubernetesCanBeReadAlsoAfterItsDeletion() {
    var key = "/registry/configmaps/default/web";
    long first =
        asRoot(node.kv())
            .put(KubernetesValues.put(key, "ConfigMap", "true"))
            .getHeader()
            .getRevision();
    asRoot(node.kv()).put(KubernetesValues.put(key, "ConfigMap", MARKUP + "\33"));
    open("keys?key=" + key);
    var color = "color: \"" + MARKUP + "\\e\"\n";
    browser.awaitTexts(
        VALUE, "apiVersion: v1\ndata:\n  " + color + "kind: ConfigMap\nmetadata:\n  name: web\n");
    browser.click("Revision " + (first + 1));
    browser.awaitTexts(".diff div", "- data.color: \"true\"\n", "+ data." + color);
    browser.click("Edit");
    browser.awaitTexts("dialog [aria-pressed=true]", "Hex");
    confirm("Cancel");

    asRoot(node.kv()).deleteRange(DeleteRangeRequest.newBuilder().setKey(Feed.bytes(key)).build());
    browser.click("Revision " + (first + 2));
    browser.awaitText(".diff .error", "-   " + color);
    open("keys?key=" + key + "&at=" + first);
    browser.awaitText(VALUE, "color: \"true\"");

    asRoot(node.kv()).put(KubernetesValues.put("/registry/secrets/default/web", "Secret", "red"));
    open("keys?key=/registry/secrets/default/web");
    browser.awaitText(VALUE, "color: (hidden)");
    browser.click("Show secret data");
    browser.awaitText(VALUE, "color: cmVk");
  }

  @Test
  void yamlCanHaveTags() {
    put("stack", "a: !Ref b\n");
    open("keys?key=stack");
    browser.click("Edit");
    browser.fill("textarea", "a: !If [b, !Sub {c: !Ref d}");
    browser.click("Save");
    browser.awaitText("[role=alert]", "This is not YAML");
    browser.type("textarea", "]");
    confirm("Save");
    assertEquals("a: !If [b, !Sub {c: !Ref d}]", read("stack"));
  }

  @Test
  void oddKeysShowAndEditAsTheyAre() {
    var clicks = new LinkedHashMap<ByteString, List<String>>();
    clicks.put(Feed.bytes(MARKUP), List.of(MARKUP));
    clicks.put(Feed.bytes("../.."), List.of("../", ".."));
    clicks.put(Feed.bytes("/x/"), List.of("/", "x/", "the key with this folder's name"));
    clicks.put(Feed.bytes("ключ 鍵 مفتاح 🔑+%41&#?"), List.of("ключ 鍵 مفتاح 🔑+%41&#?"));
    clicks.put(Feed.bytes("\\x41"), List.of("\\x5cx41"));
    clicks.put(
        ByteString.fromHex("00ff0ae280aec3"), List.of("\\x00\\xff\\x0a\\xe2\\x80\\xae\\xc3"));
    open("keys?prefix=odd/");
    clicks.forEach(
        (name, links) -> {
          var key = Feed.bytes("odd/").concat(name);
          asRoot(node.kv()).put(Feed.put("", MARKUP).toBuilder().setKey(key).build());
          links.forEach(browser::click);
          browser.awaitTexts(VALUE, MARKUP);
          assertEquals(List.of(), browser.texts("main img"));
          browser.click("Edit");
          browser.fill("textarea", "значение");
          confirm("Save");
          assertEquals("значение", read(key).getValue().toStringUtf8());
          browser.click("odd/");
          browser.awaitTexts(VALUE);
        });

    browser.click("New key");
    browser.fill("[name=key]", "odd/\\xfe");
    browser.click("Hex");
    browser.fill("textarea", "00 ff 0d");
    confirm("Save");
    browser.awaitText(VALUE, "00 ff 0d");
    browser.click("Edit");
    browser.click("Text");
    browser.awaitText("[role=alert]", "Edit them in hex");
    browser.type("textarea", " 80");
    confirm("Save");
    assertEquals(ByteString.fromHex("00ff0d80"), read(ByteString.fromHex("6f64642ffe")).getValue());
  }

  @Test
  void anEditKeepsLineEndsAndTheLeaseAndOutlastsItsSession() {
    long lease = putWithLease("saved");
    asRoot(node.kv()).put(Feed.put("saved", "\uFEFFa: 1\r\n", lease));
    open("keys?key=saved");
    browser.driver.navigate().refresh();
    browser.click("Edit");
    browser.type("textarea", Keys.chord(Keys.CONTROL, Keys.END) + "b: 2\n");
    browser.driver.executeScript("sessionStorage.setItem(sessionStorage.key(0), 'ended')");
    browser.awaitText(".login", "Your session has ended");
    logIn("root", "secret");
    confirm("Save");
    assertEquals("\uFEFFa: 1\r\nb: 2\r\n", read("saved"));

    browser.click("%016x".formatted(lease));
    browser.awaitText("tbody tr:first-child", "saved");
    browser.click("Revoke");
    confirm("Revoke the lease");
    assertEquals(0, asRoot(node.kv()).range(Kv.range("saved")).getCount());
  }

  @Test
  void rootMakesATenantWhoSeesOnlyItsOwn() {
    putWithLease("teams/blue/plan");
    putWithLease("teams/red/plan");
    open("users");
    browser.fill("[type=search]", "blue");
    browser.click("New role");
    browser.fill("[name=name]", "blue");
    confirm("Save");
    browser.click("Add permission");
    browser.fill("[name=key]", "teams/blue/");
    confirm("Save");
    browser.click("New user");
    browser.fill("[name=name]", "blue" + Keys.TAB + "pencil" + Keys.TAB + "pencil");
    confirm("Save");
    browser.click("Add role");
    browser.type("select", "b");
    confirm("Save");

    browser.click("Log out");
    logIn("blue", "pencil");
    browser.awaitTexts("tbody b", "blue", "blue");
    browser.awaitText("tbody", "read the prefix teams/blue/");
    browser.click("Leases");
    browser.awaitTexts("tbody a", "teams/blue/plan");
    browser.click("Usage");
    browser.awaitTexts("tbody a", "teams/blue/plan", "teams/blue/plan");
    browser.click("Keys");
    for (var only : List.of("teams/", "blue/", "planlease")) {
      browser.awaitTexts(ROWS, only);
      assertEquals(List.of(), browser.texts("main .primary"));
      browser.click(only);
    }
    browser.awaitText("main", "read-only");
    browser.open("http://" + node.httpAddress() + "/ui/#/keys?key=teams/red/plan");
    browser.awaitText("[role=alert]", "Permission denied");
  }

  @Test
  void aForeignPageChangesNothing(@TempDir Path other) {
    try (var unlocked = LocalCluster.alone(other)) {
      var target = unlocked.nodes.getFirst();
      var attempt =
          """
          const body = '{"key": "aw=="}';
          return Promise.allSettled([fetch(arguments[0] + '/v3/kv/put', {method: 'POST', mode: 'no-cors', body}),
            fetch(arguments[0] + '/v1/kv/k', {method: 'PUT', body})]).then(() => 0)""";
      for (var origin : List.of(node, target)) {
        browser.open("http://" + origin.httpAddress() + "/version");
        browser.driver.executeScript(attempt, "http://" + target.httpAddress());
      }
      assertEquals(
          2, target.kv().range(Kv.range("k")).getKvs(0).getVersion(), "the two of its own page");
      assertTrue(browser.errors().toString().contains("CORS"));
    }
  }

  @Test
  @Order(Integer.MAX_VALUE)
  void aKilledLeaderIsReplacedWithoutAReload() throws InterruptedException {
    open("cluster");
    browser.awaitText("main", "Healthy");
    browser.awaitText(".plot", "/s");
    var leader = leader();
    if (leader.equals(node)) {
      node = cluster.nodes.getFirst();
      open("cluster");
    }
    browser.awaitTexts("[data-role=leader] b", leader.name);
    leader.kill();
    browser.awaitText(".notice", leader.name + " does not answer");
    browser.awaitText(".notice", "One more failure would stop the cluster");
    browser.awaitTexts("[data-role=leader] .badge", "leader");
    browser.awaitTexts("[data-role=leader] b", leader().name);

    cluster.nodes.stream()
        .filter(other -> other.alive() && !other.equals(node))
        .findAny()
        .orElseThrow()
        .kill();
    browser.awaitText("[role=alert]", "No quorum: 1 of 3 voters");
    node.kill();
    browser.awaitText("[role=alert]", "The node does not answer");
    browser.awaitText(".notice", "The health is unknown");
  }

  private static NodeProcess leader() {
    long id = asRoot(node.maintenance()).status(StatusRequest.getDefaultInstance()).getLeader();
    var member =
        asRoot(node.members())
            .memberList(MemberListRequest.getDefaultInstance())
            .getMembersList()
            .stream()
            .filter(each -> each.getID() == id)
            .findAny()
            .orElseThrow();
    return cluster.nodes.stream()
        .filter(each -> each.name.equals(member.getName()))
        .findAny()
        .orElseThrow();
  }
}
