package dev.kelvin.cli;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import dev.kelvin.cli.session.Exit;
import dev.kelvin.testing.Tools;
import java.io.ByteArrayInputStream;
import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.io.InputStream;
import java.io.PrintStream;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.condition.EnabledOnOs;
import org.junit.jupiter.api.condition.OS;

/** The commands for users and roles, and the options to log in. */
class UsersTest {
  private static final Path DOCUMENT = Path.of("..", "docs", "cli.md");

  private final ByteArrayOutputStream out = new ByteArrayOutputStream();
  private final Map<String, String> environment = new HashMap<>();
  private AuthServer server;
  private InputStream in = InputStream.nullInputStream();

  @BeforeEach
  void start() throws IOException {
    server = new AuthServer();
    environment.put("KELVIN_ENDPOINTS", server.endpoint());
    environment.put("ETCDCTL_ENDPOINTS", server.endpoint());
  }

  @AfterEach
  void stop() {
    server.close();
  }

  /** Runs a command, in which '' stands for an empty argument. Returns the exit code. */
  private int run(String line) {
    out.reset();
    var words = Arrays.stream(line.split(" ")).map(word -> word.equals("''") ? "" : word);
    return Main.run(
        words.toArray(String[]::new),
        environment,
        in,
        out,
        new PrintStream(out, true, StandardCharsets.UTF_8));
  }

  private String out() {
    return out.toString(StandardCharsets.UTF_8);
  }

  private String ok(String line) {
    assertEquals(Exit.OK, run(line), this::out);
    return out();
  }

  private String refused(String line) {
    assertEquals(Exit.FAILURE, run(line), this::out);
    return out();
  }

  private void enable() {
    ok("user add root:secret");
    ok("auth enable");
  }

  /** {@code CommandLineIT} runs the same session against real nodes. */
  @Test
  void theSessionOfTheDocumentRunsWithASmallServer() throws IOException {
    var written = Files.readString(DOCUMENT);
    var begin = written.indexOf("\n## Users and roles\n");
    var section = written.substring(begin, written.indexOf("\n## ", begin + 1));
    var session =
        section.lines().filter(line -> line.startsWith("    ")).map(String::strip).toList();
    assertTrue(session.size() > 10, "the document has lost its session");
    var shown = new ArrayList<String>();
    for (var line : session) {
      if (line.startsWith("$ kelvin ")) {
        shown.add(line);
        run(line.substring("$ kelvin ".length()));
        var answer = out().replace(server.endpoint(), "127.0.0.1:2379");
        answer.lines().map(String::strip).forEach(shown::add);
      }
    }
    assertEquals(String.join("\n", session), String.join("\n", shown));
  }

  @Test
  void usersAreAddedChangedAndDeleted() {
    assertEquals("User app created\n", ok("user add app --new-user-password a:b"));
    assertEquals("User host created\n", ok("user add host --no-password"));
    in = new ByteArrayInputStream("from stdin\r\nmore\n".getBytes(StandardCharsets.UTF_8));
    assertEquals("User job created\n", ok("user add job --interactive=false"));
    assertEquals(Map.of("app", "a:b", "host", "", "job", "from stdin"), server.passwords);
    in = new ByteArrayInputStream("new".getBytes(StandardCharsets.UTF_8));
    assertEquals("Password updated\n", ok("user passwd app --interactive=false"));
    assertEquals("new", server.passwords.get("app"));
    assertEquals("app\nhost\njob\n", ok("user list"));
    assertEquals("User job deleted\n", ok("user delete job"));
    assertEquals("{\"users\":[\"app\",\"host\"]}", withoutHeader(ok("user list -w json")));
    assertTrue(refused("user get job").endsWith(" says: etcdserver: user name not found\n"), out());
    assertEquals(Exit.USAGE, run("user add job:" + "x".repeat(73)));
  }

  /** The small server sends no header. */
  private static String withoutHeader(String json) {
    return json.strip().replaceFirst("\"header\":\\{},?", "");
  }

  @Test
  void rolesAreShownAsEtcdctlShowsThem() {
    ok("role add all");
    ok("role grant-permission all READWRITE '' --prefix");
    ok("role add some");
    ok("role grant-permission some read a");
    ok("role grant-permission some write b c");
    ok("role grant-permission some readwrite --from-key x");
    assertEquals("Role some updated\n", ok("role grant-permission some read --prefix dir/"));
    var some =
        "Role some\n"
            + "KV Read:\n\ta\n\t[x, <open ended>\n\t[dir/, dir0) (prefix dir/)\n"
            + "KV Write:\n\t[b, c) (prefix b)\n\t[x, <open ended>\n";
    assertEquals(some, ok("role get some"));
    assertEquals("all\nsome\n", ok("role list"));
    ok("user add app:secret");
    assertEquals("User: app\nRoles:\n", ok("user get app"));
    ok("user grant-role app some");
    ok("user grant-role app all");
    assertEquals("User: app\nRoles: all some\n", ok("user get app"));
    assertEquals("{\"roles\":[\"all\",\"some\"]}", withoutHeader(ok("user get app -w json")));
    assertEquals("Role all is revoked from user app\n", ok("user revoke-role app all"));
    assertEquals("User: app\n\n" + some, ok("user get app --detail"));
    assertEquals(
        "{\"perm\":[{\"permType\":2,\"key\":\"AA==\",\"range_end\":\"AA==\"}]}",
        withoutHeader(ok("role get all -w json")));
    assertEquals(
        "Permission of range [, <open ended> is revoked from role all\n",
        ok("role revoke-permission all '' --prefix"));
    assertEquals(
        "Permission of key a is revoked from role some\n", ok("role revoke-permission some a"));
    assertEquals(
        "Permission of range [dir/, dir0) is revoked from role some\n",
        ok("role revoke-permission some --prefix dir/"));
    assertEquals("Role all deleted\n", ok("role delete all"));
  }

  @Test
  void authenticationIsSwitchedOnWithARootRoleAndOff() {
    var refusal = refused("auth enable");
    assertTrue(refusal.endsWith(" says: etcdserver: root user does not exist\n"), refusal);
    // Of an earlier attempt.
    ok("role add root");
    ok("user add root:secret");
    assertEquals("Authentication Enabled\n", ok("auth enable"));
    assertEquals("Authentication Status: true\nAuthRevision: 7\n", ok("auth status"));
    assertEquals("{\"enabled\":true,\"authRevision\":7}", withoutHeader(ok("auth status -w json")));
    assertTrue(refused("auth disable").endsWith("; log in with --user NAME[:PASSWORD]\n"), out());
    assertEquals("Authentication Disabled\n", ok("auth disable --user root:secret"));
  }

  @Test
  void usersAndPasswordsComeFromOptionsOrVariables() {
    enable();
    ok("user add a:b --new-user-password c --user root:secret");
    assertTrue(refused("user list --user root:wrong").contains("invalid user ID or password"));
    assertTrue(refused("user list --user a:b --password c").contains("permission denied"));
    ok("user list --user root --password secret");
    environment.put("ETCDCTL_USER", "root:secret");
    ok("user list");
    ok("etcdctl user list");
    environment.put("KELVIN_USER", "root");
    environment.put("KELVIN_PASSWORD", "wrong");
    refused("user list");
    ok("user list --user root:secret");
    environment.put("KELVIN_PASSWORD", "secret");
    ok("user list");
  }

  @Test
  void scriptsForEtcdctlMayNameAUserWithoutAPassword() {
    ok("etcdctl --user root user list");
    ok("etcdctl --user : user list");
    ok("etcdctl --password x user list");
    environment.put("ETCDCTL_USER", "root");
    ok("etcdctl user list");
    ok("user list");
    enable();
    assertTrue(refused("user list").endsWith("; log in with --user NAME[:PASSWORD]\n"), out());
  }

  @Test
  void aNodeIsHealthyAlsoForAUserWithoutPermissions() {
    enable();
    ok("user add probe:secret --user root:secret");
    var answer = ok("etcdctl endpoint health --user probe:secret");
    assertTrue(answer.startsWith(server.endpoint() + " is healthy: "), answer);
    assertTrue(refused("etcdctl endpoint health").contains("user name is empty"), out());
  }

  /** {@code script} makes a terminal for the command. */
  @Test
  @EnabledOnOs(OS.LINUX)
  void passwordsAreAskedForOnTheTerminalWithoutEcho() throws Exception {
    Tools.assumeOnPath("script");
    var java = Path.of(System.getProperty("java.home"), "bin", "java").toString();
    var command =
        "\"$JAVA\" --sun-misc-unsafe-memory-access=allow -Dkelvin.terminal=true -cp \"$CLASSES\" "
            + Main.class.getName()
            + " user add app </dev/null";
    var builder = new ProcessBuilder("script", "-qec", command, "/dev/null");
    builder.redirectErrorStream(true).environment().putAll(environment);
    builder.environment().put("JAVA", java);
    builder.environment().put("CLASSES", System.getProperty("java.class.path"));
    var process = builder.start();
    var shown = new StringBuilder();
    try (var screen = process.inputReader(StandardCharsets.UTF_8);
        var keyboard = process.outputWriter(StandardCharsets.UTF_8)) {
      for (var question :
          List.of("Password of app: ", "Type password of app again for confirmation: ")) {
        while (!shown.toString().endsWith(question)) {
          int next = screen.read();
          assertTrue(next >= 0, shown::toString);
          shown.append((char) next);
        }
        keyboard.write("grün\n");
        keyboard.flush();
      }
      screen.lines().forEach(shown::append);
    }
    assertEquals(0, process.waitFor(), shown::toString);
    assertTrue(shown.toString().endsWith("User app created"), shown::toString);
    assertFalse(shown.toString().contains("grün"), shown::toString);
    assertEquals("grün", server.passwords.get("app"));
  }
}
