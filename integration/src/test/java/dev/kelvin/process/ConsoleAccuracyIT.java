package dev.kelvin.process;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import com.google.protobuf.ByteString;
import dev.kelvin.checker.process.NodeProcess;
import dev.kelvin.error.ApiError;
import dev.kelvin.proto.etcdserverpb.PutRequest;
import dev.kelvin.proto.migration.MigrationGrpc;
import dev.kelvin.proto.migration.ReplayRequest;
import dev.kelvin.proto.standby.Demotion;
import dev.kelvin.proto.standby.StandbyGrpc;
import dev.kelvin.store.Feed;
import io.grpc.StatusRuntimeException;
import io.grpc.stub.AbstractStub;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.time.Instant;
import java.util.List;
import java.util.Map;
import java.util.Random;
import java.util.function.IntFunction;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.jspecify.annotations.NullMarked;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.openqa.selenium.Keys;
import org.openqa.selenium.WindowType;

/** What the console shows and offers is true for the user who looks at it, in a real browser. */
@NullMarked
@Tag("slow")
class ConsoleAccuracyIT {
  private static final String[] LOGIN = {"--root-password=pencil", "--bcrypt-cost=4"};

  @TempDir static Path dir;
  @AutoClose static Browser browser;
  @AutoClose static NodeProcess node;

  @BeforeAll
  static void start() throws IOException {
    browser = new Browser();
    var key = Files.writeString(dir.resolve("jwt"), "k".repeat(32));
    node = start("shared", "--auth-token=jwt,sign-method=HS256,ttl=1h,priv-key=" + key);
  }

  private static NodeProcess start(String name, String... options) {
    var all = Stream.of(new String[] {"--bootstrap"}, LOGIN, options).flatMap(Stream::of);
    return new NodeProcess(dir, name).start(all.toArray(String[]::new)).awaitReady();
  }

  @AfterEach
  void noScriptHasFailed() {
    assertEquals(List.of(), browser.errors());
  }

  private static <S extends AbstractStub<S>> S asRoot(NodeProcess member, S stub) {
    return Logins.with(Logins.token(member, "root", "pencil"), stub);
  }

  private static long put(PutRequest request) {
    return asRoot(node, node.kv()).put(request).getHeader().getRevision();
  }

  private static void kelvin(NodeProcess member, String... lines) {
    var variables =
        Map.of("KELVIN_ENDPOINTS", member.clientAddress(), "KELVIN_USER", "root:pencil");
    Stream.of(lines).forEach(line -> InProcessCommand.run(variables, 0, line));
  }

  /** A permission is a word such as {@code read}, and a prefix. */
  private static void addUser(NodeProcess member, String name, String... permissions) {
    kelvin(
        member,
        "role add " + name,
        "user add %s:pencil".formatted(name),
        "user grant-role %1$s %1$s".formatted(name));
    for (var permission : permissions) {
      kelvin(member, "role grant-permission %s %s --prefix".formatted(name, permission));
    }
  }

  private static void open(NodeProcess member, String view, String user) {
    browser.open("http://" + member.httpAddress() + "/version");
    browser.driver.executeScript("sessionStorage.clear()");
    browser.open("http://" + member.httpAddress() + "/ui/#/" + view);
    logIn(user);
  }

  private static void logIn(String user) {
    browser.fill(".login [name=name]", user);
    browser.fill(".login [name=password]", "pencil");
    browser.click("Log in");
    browser.awaitTexts(".login");
  }

  private static void assertAbsent(String text) {
    assertFalse(browser.texts("main").getFirst().contains(text), text);
  }

  @Test
  void aUserLearnsThatTheDiskIsFull() {
    try (var small = start("small", "--disk-size=64MiB")) {
      addUser(small, "app", "readwrite app/");
      open(small, "cluster", "app");
      browser.awaitText(".notice", "Healthy");

      var token = Logins.token(small, "app", "pencil");
      var random = new Random(1);
      var value = new byte[256 << 10];
      var refusal =
          assertThrows(
              StatusRuntimeException.class,
              () -> {
                for (int i = 0; i < 1000; i++) {
                  random.nextBytes(value);
                  Logins.with(token, small.kv())
                      .put(
                          Feed.put("app/" + i, "").toBuilder()
                              .setValue(ByteString.copyFrom(value))
                              .build());
                }
              });
      assertEquals(ApiError.NO_SPACE.text(), refusal.getStatus().getDescription());

      browser.awaitText(".notice.error", "The disk of small is full, so puts can be refused");
      assertAbsent("Healthy");
    }
  }

  @Test
  void aUserWithAPartOfATenantLearnsThatItIsFull() {
    kelvin(node, "tenant add part --prefix part/ --max-keys 1");
    addUser(node, "part", "readwrite part/mine/");
    open(node, "cluster", "part");
    browser.awaitText(".notice", "Healthy");

    put(Feed.put("part/theirs", ""));

    browser.awaitText(".notice.error", "refuses your puts: the tenant part is full");
    assertAbsent("Healthy");
  }

  @Test
  void aMemberThatHangsIsNotHealthyForLong() throws Exception {
    addUser(node, "watcher", "read any/");
    open(node, "cluster", "watcher");
    browser.awaitText(".notice", "Healthy");
    node.pause();
    try {
      var limit = Instant.now().plus(Duration.ofSeconds(15));
      browser.awaitText(".notice", "The health is unknown");
      assertTrue(Instant.now().isBefore(limit));
    } finally {
      node.resume();
    }
    browser.awaitText(".notice", "Healthy");
  }

  @Test
  void theTargetOfAMigrationOffersNoWrite() {
    try (var target = start("target")) {
      addUser(target, "app", "readwrite app/");
      asRoot(target, MigrationGrpc.newBlockingStub(target.kv().getChannel()))
          .replay(ReplayRequest.newBuilder().setSourceClusterId(1).setSourceRevision(1).build());
      open(target, "cluster", "app");
      browser.awaitText(".notice", "follows an etcd, so it refuses writes");
      assertAbsent("Healthy");
      browser.click("Keys");
      browser.awaitText(".notice", "the target of a migration, so it takes no writes");
      browser.awaitText(".empty", "No keys here");
      assertAbsent("New key");
    }
  }

  @Test
  void aStandbyIsNotBlamedForWhatItsPrimaryDoes() {
    try (var standby = start("standby", "--auto-compaction-retention=0")) {
      kelvin(standby, "tenant add shop --prefix shop/");
      open(standby, "cluster", "root");
      browser.awaitText(".notice", "Nothing compacts");

      asRoot(standby, StandbyGrpc.newBlockingStub(standby.kv().getChannel()))
          .demote(Demotion.newBuilder().setIfNew(true).build());

      browser.awaitText("main", "waits for a promotion");
      browser.awaitTexts(
          ".notice strong", "This cluster is a standby, so it refuses writes. It has no copy yet.");
      assertAbsent("No continuous backup");
    }
  }

  private static String array(IntStream numbers) {
    return numbers
        .mapToObj("{\"id\":%1$d,\"name\":\"n%1$d\",\"port\":%1$d,\"zone\":\"z%1$d\"}"::formatted)
        .collect(Collectors.joining(",", "[", "]"));
  }

  private static void openChange(String key, String before, String after) {
    put(Feed.put(key, before));
    long revision = put(Feed.put(key, after));
    open(node, "keys?key=" + key, "root");
    browser.click("Revision " + revision);
  }

  private static List<String> lines(String selector) {
    return browser.texts(selector).stream().flatMap(String::lines).toList();
  }

  @Test
  void onlyLinesThatDifferAreMarked() {
    openChange(
        "diff/array",
        array(IntStream.range(0, 400)),
        array(IntStream.range(0, 400).filter(id -> id < 150 || id >= 260)));
    browser.awaitText(".diff .error", "\"n259\"");
    assertEquals(110 * 6, lines(".diff .error").size());
    assertEquals(List.of(), lines(".diff .good"));

    openChange(
        "diff/scattered",
        array(IntStream.range(0, 400)),
        array(IntStream.range(0, 400).filter(id -> id % 3 != 1)));
    browser.awaitText(".diff .error", "\"n397\"");
    assertEquals(List.of(), lines(".diff .good"));

    openChange("diff/appended", "first", "first\nsecond");
    browser.awaitTexts(".diff :is(.good, .error)", "+ second");
  }

  @Test
  void valuesThatCannotBeComparedInTimeAreShownUnmarked() {
    IntFunction<String> text =
        step ->
            IntStream.range(0, 60_000)
                .mapToObj(line -> Integer.toString(line % 2 == 0 ? line : line * step))
                .collect(Collectors.joining("\n"));
    openChange("diff/long", text.apply(1), text.apply(-1));
    browser.awaitText("details", "both values from line 2 to the last difference");
    assertEquals(List.of(), browser.texts(".diff"));
  }

  @Test
  void theOldestVersionAfterACompactionIsNoChangeOfEverything() {
    put(Feed.put("oldest", "same\nold"));
    long revision = put(Feed.put("oldest", "same\nnew"));
    put(Feed.put("other", ""));
    kelvin(node, "compact " + revision);
    open(node, "keys?key=oldest", "root");
    browser.click("Revision " + revision);
    browser.awaitText("details", "no longer has the version before");
    browser.awaitText("details pre", "new");
    assertEquals(List.of(), browser.texts(".diff"));
  }

  @Test
  void aSearchLeavesAFolderThatHasNoMatch() {
    put(Feed.put("default/other", ""));
    put(Feed.put("/registry/pods/default/web-0", ""));
    open(node, "keys", "root");
    browser.fill("[name=prefix]", "default/web-0" + Keys.ENTER);
    browser.awaitTexts("tbody .entry", "/registry/pods/default/web-0");
  }

  private static long grant(String key, long ttlSeconds) {
    long lease = asRoot(node, node.leases()).leaseGrant(Feed.grant(0, ttlSeconds)).getID();
    put(Feed.put(key, "", lease));
    return lease;
  }

  @Test
  void anExpiredLeaseIsExplainedToWhoeverMayReadItsKey() {
    addUser(node, "reader", "read brief/");
    addUser(node, "stranger", "read elsewhere/");
    var view = "leases?search=%016x".formatted(grant("brief/key", 5));
    open(node, view, "root");
    browser.awaitText(".empty", "it was never renewed");
    browser.awaitTexts(".empty a", "brief/key");
    open(node, view, "reader");
    browser.awaitText(".empty", "This lease has expired");
    open(node, view, "stranger");
    browser.awaitText(".empty", "No such lease");

    open(node, "keys?prefix=brief/", "reader");
    browser.click("History");
    browser.awaitText("dialog .explanation", "it was never renewed");
  }

  @Test
  void revokeIsOfferedOnlyForALeaseThatIsAskedForAndMayBeRevoked() {
    addUser(node, "mixed", "read held/", "readwrite held/own/");
    var own = "%016x".formatted(grant("held/own/key", 600));
    var foreign = "%016x".formatted(grant("held/foreign", 600));
    open(node, "leases?search=" + own, "mixed");
    browser.awaitTexts("tbody button", "Revoke");
    browser.fill("[name=id]", "no ID" + Keys.ENTER);
    browser.awaitText("[role=alert]", "16 hexadecimal digits");
    assertEquals(List.of(), browser.texts("tbody tr"));
    browser.fill("[name=id]", foreign + Keys.ENTER);
    browser.awaitTexts("tbody code", foreign);
    assertEquals(List.of(), browser.texts("tbody button"));
  }

  @Test
  void aLoginInOneTabOpensTheOther() {
    open(node, "users", "root");
    browser.driver.navigate().refresh();
    var first = browser.driver.getWindowHandle();
    browser.driver.switchTo().newWindow(WindowType.TAB);
    try {
      browser.open("http://" + node.httpAddress() + "/ui/#/users");
      browser.click("New role");
      browser.fill("[name=name]", "tabs");
      browser.click("Save");
      browser.awaitText(".login", "ends all JSON Web Tokens");
      logIn("root");
      var token = browser.driver.executeScript("return Object.values(sessionStorage)");
      var second = browser.driver.getWindowHandle();

      browser.driver.switchTo().window(first);
      browser.awaitText("tbody", "tabs");
      assertEquals(token, browser.driver.executeScript("return Object.values(sessionStorage)"));
      // The tab that has the password gets the next token for both.
      browser.click("New role");
      browser.fill("[name=name]", "tabs-again");
      browser.click("Save");
      browser.awaitText("tbody", "tabs-again");
      browser.awaitTexts("dialog");
      browser.driver.switchTo().window(second);
    } finally {
      browser.driver.close();
      browser.driver.switchTo().window(browser.driver.getWindowHandles().iterator().next());
    }
  }

  @Test
  void theNextUserStartsAtItsOwnKeys() {
    for (var name : List.of("earlier", "later")) {
      kelvin(node, "tenant add %1$s --prefix %1$s/".formatted(name));
      addUser(node, name, "readwrite %s/".formatted(name));
    }
    open(node, "keys?key=earlier/private", "earlier");
    browser.click("Log out");
    logIn("later");
    browser.awaitText("h1", "later/");

    browser.driver.navigate().refresh();
    browser.awaitText("h1", "later/");
    browser.driver.executeScript("sessionStorage.setItem(sessionStorage.key(0), 'ended')");
    logIn("earlier");
    browser.awaitText("h1", "earlier/");
  }

  @Test
  void aLongNameHidesNoButtonAndAQuestionNamesItsPermission() {
    var name = "n".repeat(200);
    addUser(node, name, "read " + name);
    open(node, "users", "root");
    browser.fill("[type=search]", name);
    browser.awaitText("tbody", "read the prefix " + name);
    var inSight =
        """
        return [...document.querySelectorAll(arguments[0])].every(button => {
          const {x, y, width, height} = button.getBoundingClientRect();
          return document.elementFromPoint(x + width / 2, y + height / 2) === button;
        })\
        """;
    assertEquals(true, browser.driver.executeScript(inSight, "tbody button"));

    browser.type("[aria-label='Take this permission']", Keys.ENTER);
    browser.awaitText("#dialog-title", "the permission to read the prefix " + name);
    assertEquals(true, browser.driver.executeScript(inSight, "dialog button"));
  }
}
