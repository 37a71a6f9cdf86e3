package dev.kelvin.process;

import static org.junit.jupiter.api.Assertions.assertArrayEquals;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import dev.kelvin.checker.process.NodeProcess;
import dev.kelvin.testing.Finished;
import dev.kelvin.testing.Tools;
import java.io.IOException;
import java.net.InetAddress;
import java.net.ServerSocket;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.PosixFilePermissions;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.BlockingQueue;
import java.util.concurrent.LinkedBlockingQueue;
import java.util.concurrent.TimeUnit;
import java.util.regex.Pattern;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** {@code kelvin}, the command line, against three real nodes. */
@Tag("slow")
class CommandLineIT {
  private static final Duration LIMIT = Duration.ofSeconds(30);
  private static final Path DOCUMENT = Path.of("..", "docs", "cli.md");

  /** What is promised of a start, with everything that belongs to it. */
  private static final Duration START = Duration.ofMillis(300);

  @TempDir static Path dir;

  private static LocalCluster cluster;
  private static KelvinCommand kelvin;

  @BeforeAll
  static void startCluster() throws Exception {
    cluster = LocalCluster.start(dir);
    kelvin = KelvinCommand.of(cluster.nodes.toArray(NodeProcess[]::new));
  }

  @AfterAll
  static void stopCluster() {
    cluster.close();
  }

  /** A command of the document, and what is shown under it. */
  private record Shown(String command, List<String> answer) {}

  private static List<Shown> shown() throws IOException {
    var all = new ArrayList<Shown>();
    boolean input = false;
    boolean answer = false;
    for (var line : Files.readAllLines(DOCUMENT)) {
      if (!line.startsWith("    ") && !(line.isEmpty() && input)) {
        answer &= line.isEmpty();
        continue;
      }
      var text = line.isEmpty() ? "" : line.substring(4);
      if (text.startsWith("$ ")) {
        all.add(new Shown(text.substring(2), new ArrayList<>()));
        input = text.contains("<<'END'");
        answer = true;
      } else if (input) {
        var last = all.removeLast();
        all.add(new Shown(last.command + "\n" + text, last.answer));
        input = !text.equals("END");
      } else if (answer) {
        all.getLast().answer.add(text);
      }
    }
    return all;
  }

  @Test
  void theDocumentShowsWhatPeopleSee() throws Exception {
    try (var silent = new ServerSocket(0, 50, InetAddress.getLoopbackAddress())) {
      var addresses = new LinkedHashMap<String, String>();
      addresses.put("127.0.0.1:2379", cluster.nodes.get(0).clientAddress());
      addresses.put("127.0.0.1:22379", cluster.nodes.get(1).clientAddress());
      addresses.put("127.0.0.1:32379", cluster.nodes.get(2).clientAddress());
      addresses.put("10.0.0.9:2379", "127.0.0.1:" + silent.getLocalPort());
      int exit = 0;
      var shown = shown();
      assertTrue(shown.size() > 10, "the document has lost its commands");
      for (var step : shown) {
        if (step.command.equals("echo $?")) {
          assertEquals(step.answer, List.of(Integer.toString(exit)));
          continue;
        }
        var line = replaced(step.command, addresses);
        var builder = kelvin.shell(line).directory(dir.toFile()).redirectErrorStream(true);
        builder.environment().put("KELVIN_ENDPOINTS", addresses.get("127.0.0.1:2379"));
        var result = Finished.run(builder);
        exit = result.exit();
        var back = new LinkedHashMap<String, String>();
        addresses.forEach((written, real) -> back.put(real, written));
        var answer = replaced(result.out(), back).lines().filter(l -> !l.isBlank()).toList();
        assertTrue(
            like(step.answer, answer),
            () ->
                step.command
                    + "\n"
                    + String.join("\n", answer)
                    + "\nnot as shown:\n"
                    + String.join("\n", step.answer));
      }
    }
  }

  private static String replaced(String text, Map<String, String> replacements) {
    var pattern =
        Pattern.compile(
            String.join("|", replacements.keySet().stream().map(Pattern::quote).toList())
                + "(?![0-9])");
    return pattern.matcher(text).replaceAll(match -> replacements.get(match.group()));
  }

  /** An ellipsis in the document stands for anything in its line, spaces for any number of them. */
  private static boolean like(List<String> written, List<String> real) {
    if (written.size() != real.size()) {
      return false;
    }
    for (int i = 0; i < written.size(); i++) {
      var words = written.get(i).strip().split(" +");
      var pattern = new ArrayList<String>();
      for (var word : words) {
        var parts = new ArrayList<String>();
        for (var part : word.split("…", -1)) {
          parts.add(Pattern.quote(part));
        }
        pattern.add(String.join(".*", parts));
      }
      if (!real.get(i).strip().matches(String.join(" +", pattern))) {
        return false;
      }
    }
    return true;
  }

  @ParameterizedTest
  @ValueSource(strings = {"put start x", "get start", "--help"})
  void aCommandEndsWithinThePromisedTime(String line) {
    kelvin.ok("put", "start", "x");
    var best = Duration.ofDays(1);
    // Other builds may take the machine for a while; a start that is too slow always is.
    for (int i = 0; i < 40 && best.compareTo(START) >= 0; i++) {
      long began = System.nanoTime();
      kelvin.ok(line.split(" "));
      var took = Duration.ofNanos(System.nanoTime() - began);
      best = took.compareTo(best) < 0 ? took : best;
    }
    System.out.printf("kelvin %s: %d ms%n", line, best.toMillis());
    assertTrue(best.compareTo(START) < 0, "never under " + START + ": " + best);
  }

  @Test
  void valuesAreBytes() {
    var value = new byte[256 * 1024];
    for (int i = 0; i < value.length; i++) {
      value[i] = (byte) (i * 31);
    }
    var put = Finished.run(kelvin.process("put", "bytes/1"), value);
    assertEquals(0, put.exit(), put.err());
    var got = kelvin.run("get", "bytes/1", "--value-only").bytes();
    assertEquals(value.length + 1, got.length);
    assertArrayEquals(value, Arrays.copyOf(got, value.length));
    kelvin.ok("put", "bytes/ü", "--", "-ö");
    assertEquals("-ö\n", kelvin.ok("get", "bytes/ü", "--value-only"));
    assertEquals("bytes/1\nbytes/ü\n", kelvin.ok("get", "--prefix", "bytes/", "--keys-only"));
    assertEquals("2\n", kelvin.ok("get", "--prefix", "bytes/", "--count-only"));
    assertEquals("2\n", kelvin.ok("del", "--prefix", "bytes/"));
    assertEquals(3, kelvin.run("get", "--prefix", "bytes/").exit());
  }

  @Test
  void jsonEqualsThatOfEtcdctl() {
    Tools.assumeOnPath("etcdctl");
    var node = cluster.nodes.getFirst();
    var etcdctl = new Etcdctl(node.clientAddress());
    var one = KelvinCommand.of(node);
    one.ok("put", "json/a", "1");
    one.ok("put", "json/b", "ü\"");
    for (var line :
        List.of(
            "get json/a -w json",
            "get --prefix json/ --limit 1 -w json",
            "get json/none -w json",
            "member list -w json",
            "lease list -w json")) {
      assertEquals(etcdctl.ok(line.split(" ")), one.run(line.split(" ")).out(), line);
    }
  }

  @Test
  void usersAndRolesAreShownAsByEtcdctl() {
    Tools.assumeOnPath("etcdctl");
    var node = cluster.nodes.getFirst();
    var etcdctl = new Etcdctl(node.clientAddress());
    var one = KelvinCommand.of(node);
    one.ok("role", "add", "shown");
    one.ok("role", "grant-permission", "shown", "readwrite", "--prefix", "a/");
    one.ok("role", "grant-permission", "shown", "read", "b", "d");
    one.ok("role", "grant-permission", "shown", "write", "--from-key", "x");
    one.ok("user", "add", "shown:secret");
    one.ok("user", "grant-role", "shown", "shown");
    for (var line :
        List.of(
            "auth status",
            "auth status -w json",
            "role get shown",
            "role get shown -w json",
            "role list -w json",
            "user get shown",
            "user get shown --detail",
            "user get shown -w json",
            "user list -w json")) {
      assertEquals(etcdctl.ok(line.split(" ")), one.run(line.split(" ")).out(), line);
    }
  }

  @Test
  void leasesComeAndGo() {
    assertEquals(
        "lease 0000000000000abc granted with TTL(60s)\n",
        kelvin.ok("lease", "grant", "60", "--id", "abc"));
    kelvin.ok("put", "leased", "x", "--lease", "abc");
    assertEquals(
        "lease 0000000000000abc keepalived with TTL(60)\n",
        kelvin.ok("lease", "keep-alive", "abc", "--once"));
    var left = kelvin.ok("lease", "timetolive", "abc", "--keys");
    assertTrue(left.endsWith("attached keys([leased])\n"), left);
    assertTrue(kelvin.ok("lease", "list").contains("0000000000000abc\n"));
    assertEquals("lease 0000000000000abc revoked\n", kelvin.ok("lease", "revoke", "abc"));
    assertEquals(3, kelvin.run("get", "leased").exit());
    assertEquals(3, kelvin.run("lease", "timetolive", "abc").exit());
    assertEquals(3, kelvin.run("lease", "keep-alive", "abc").exit());
    var again = kelvin.run("lease", "revoke", "abc");
    assertEquals(3, again.exit());
    assertTrue(again.err().endsWith(" says: etcdserver: requested lease not found\n"), again.err());
  }

  @Test
  void snapshotsAreSavedAndVerified() throws IOException {
    var file = dir.resolve("saved.db").toString();
    var saved = kelvin.ok("snapshot", "save", file);
    assertTrue(saved.startsWith("Snapshot saved at " + file + ", "), saved);
    assertTrue(kelvin.ok("snapshot", "status", file).contains("total keys"));
    try (var files = Files.list(dir)) {
      assertTrue(files.noneMatch(f -> f.toString().endsWith(".part")));
    }
    assertEquals(
        "rw-------", PosixFilePermissions.toString(Files.getPosixFilePermissions(Path.of(file))));
  }

  @Test
  void leadershipMoves() {
    var leader = cluster.leader();
    var next = cluster.nodes.stream().filter(n -> n != leader).findFirst().orElseThrow();
    var id = Long.toHexString(next.status().getHeader().getMemberId());
    var said = kelvin.ok("move-leader", id);
    assertTrue(said.endsWith(" to " + id + "\n"), said);
    assertTrue(next.leads());
    assertEquals(3, kelvin.ok("member", "list").lines().filter(l -> l.contains("voter")).count());
  }

  @Test
  void completionKnowsWhatComesNext() {
    assertEquals("get", completed("kelvin ge"));
    assertEquals("promote", completed("kelvin member pr"));
    assertEquals("--prefix --prev-kv", completed("kelvin del a --pre"));
    assertEquals("json", completed("kelvin get a --output js"));
    assertEquals("--log-json", completed("kelvin server --log-j"));
  }

  private static String completed(String line) {
    var words = List.of(line.split(" "));
    var script =
        // What the shell allows only while it completes.
        "compopt() { :; }; source <(kelvin completion bash); COMP_WORDS=("
            + line
            + "); COMP_CWORD="
            + (words.size() - 1)
            + "; _complete_kelvin; printf '%s\\n' \"${COMPREPLY[@]}\" | sort | paste -sd ' '";
    var result = Finished.run(kelvin.shell(script));
    assertEquals("", result.err());
    return result.out().strip();
  }

  /** All lines of a process, as they come. */
  private static BlockingQueue<String> lines(Process process) {
    var lines = new LinkedBlockingQueue<String>();
    Thread.ofVirtual()
        .start(
            () -> {
              try (var reader = process.inputReader(StandardCharsets.UTF_8)) {
                reader.lines().forEach(lines::add);
              } catch (IOException e) {
                lines.add("cannot be read: " + e);
              }
            });
    return lines;
  }

  /** Kills the leader, which is watched and asked first. */
  @Test
  void putsAndWatchesSurviveAKilledLeader() throws Exception {
    var leader = cluster.leader();
    var first = new ArrayList<>(List.of(leader));
    cluster.nodes.stream().filter(n -> n != leader).forEach(first::add);
    var leaderFirst = KelvinCommand.of(first.toArray(NodeProcess[]::new));
    leaderFirst.ok("put", "watched/0", "0");
    var watch =
        leaderFirst
            .process("watch", "--prefix", "watched/", "-w", "table")
            .redirectError(ProcessBuilder.Redirect.to(dir.resolve("watch.err").toFile()))
            .start();
    try {
      var seen = lines(watch);
      // Begun when it shows something; what it shows first tells from where on.
      int put = 0;
      String line;
      do {
        leaderFirst.ok("put", "watched/" + ++put, "" + put);
        line = seen.poll(100, TimeUnit.MILLISECONDS);
      } while (line == null && put < 200);
      assertTrue(line != null, "the watch shows nothing");
      int shown = number(line);
      int last = put + 10;
      for (int i = put + 1; i <= last; i++) {
        if (i == put + 5) {
          leader.kill();
        }
        leaderFirst.ok("put", "watched/" + i, "" + i);
      }
      while (shown < last) {
        var next = seen.poll(LIMIT.toSeconds(), TimeUnit.SECONDS);
        assertTrue(next != null, "after " + shown + " nothing more is shown");
        assertEquals(shown + 1, number(next));
        shown++;
      }
      assertTrue(seen.isEmpty(), seen::toString);
      assertTrue(
          Files.readString(dir.resolve("watch.err")).contains(leader.clientAddress()),
          "says nothing of the node it lost");
      var status = leaderFirst.run("status");
      assertEquals(1, status.exit());
      assertTrue(status.out().contains("no answer"), status.out());
      assertEquals(
          "kelvin: " + leader.clientAddress() + " refused the connection", status.err().strip());
    } finally {
      watch.destroyForcibly();
      leader.start().awaitReady();
    }
  }

  private static int number(String line) {
    assertTrue(line.matches("PUT +\\d+ +watched/(\\d+) +\\1"), line);
    return Integer.parseInt(line.substring(line.lastIndexOf(' ') + 1));
  }
}
