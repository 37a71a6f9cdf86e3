package dev.kelvin.process;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertLinesMatch;
import static org.junit.jupiter.api.Assertions.assertTrue;

import dev.kelvin.checker.process.NodeProcess;
import dev.kelvin.proto.etcdserverpb.AlarmRequest;
import dev.kelvin.proto.etcdserverpb.AlarmType;
import dev.kelvin.testing.Finished;
import dev.kelvin.testing.Tools;
import java.io.IOException;
import java.net.InetAddress;
import java.net.ServerSocket;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.stream.Stream;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** Runs the same scripts with the etcdctl of Kelvin and that of etcd, against one node. */
@Tag("beside-others")
@Tag("slow")
class OwnEtcdctlIT {
  /** Numbers that grow with each write. */
  private static final String REVISIONS = "(?i)(?<=revision(\":|\" : | ))\\d+";

  @TempDir static Path dir;

  private static NodeProcess node;

  @BeforeAll
  static void start() {
    Tools.assumeOnPath("etcdctl");
    node =
        new NodeProcess(dir, "n1")
            .start("--bootstrap", "--watch-progress-notify-interval", "200ms")
            .awaitReady();
    theirs(
        """
        $ctl put a/1 first; $ctl put a/2 two; $ctl put a/1 one; $ctl put a/3 gone; $ctl del a/3
        printf '"\\\\\\0\\a\\n\\177\\377\\303 \\303\\244\\302\\240\\360\\237\\230\\200\\363\\240\\200\\201\\342' | $ctl put odd
        $ctl role add root; $ctl role add reader; $ctl role grant-permission reader read a/ --prefix
        """);
  }

  @AfterAll
  static void stop() {
    if (node != null) {
      node.close();
    }
  }

  /**
   * Runs a script in which $ctl is the program, and returns its output without what varies by
   * chance.
   */
  private static String run(String program, String script) {
    var shell = KelvinCommand.of(node).shell("set -eo pipefail\n" + script).directory(dir.toFile());
    shell.command(Stream.concat(Stream.of("timeout", "60"), shell.command().stream()).toList());
    shell
        .environment()
        .putAll(
            Map.of(
                "ctl",
                program,
                "ETCDCTL_ENDPOINTS",
                "http://" + node.clientAddress(),
                "ETCDCTL_DIAL_TIMEOUT",
                "20s",
                "ETCDCTL_COMMAND_TIMEOUT",
                "0.5m"));
    var result = Finished.run(shell);
    assertEquals(
        0, result.exit(), () -> program + ": " + script + "\n" + result.out() + result.err());
    return result.out().replaceAll("\\d+\\.\\d+(µs|ms|s)\\b", "TIME");
  }

  private static String ours(String script) {
    return run("kelvin etcdctl", script);
  }

  /** The lines of tables become those that etcdctl had up to 3.6. */
  private static String theirs(String script) {
    return run("etcdctl", script)
        .replace('│', '|')
        .replace('─', '-')
        .replaceAll("[┌┬┐├┼┤└┴┘]", "+");
  }

  /** The lock of etcd's etcdctl leaves its lease behind. */
  @AfterEach
  void revokeLeases() {
    theirs("for id in $($ctl lease list | tail -n +2); do $ctl lease revoke $id || true; done");
  }

  private static void same(String script) {
    assertEquals(theirs(script), ours(script), script);
  }

  private static void same(String script, String except) {
    assertEquals(
        theirs(script).replaceAll(except, "…"), ours(script).replaceAll(except, "…"), script);
  }

  @ParameterizedTest
  @ValueSource(
      strings = {
        "$ctl get missing",
        "$ctl get a/ --prefix --stream; $ctl get a/ --prefix --stream --limit 1 --keys-only",
        "$ctl --limit 1 get --prefix a/ --order=DESCEND",
        "$ctl get a/ --prefix=1 --keys-only=True",
        "$ctl get a/ --prefix --min-mod-rev 4; $ctl get a/ --prefix --max-mod-rev 3",
        "$ctl get a/ --prefix --min-create-rev 3; $ctl get a/ --prefix --max-create-rev 2",
        "$ctl get '' --prefix --count-only -w fields",
        "$ctl get odd -wfields --hex",
        "$ctl get odd -w protobuf | od -c",
        "$ctl put -- -w -wsimple; $ctl del --prev-kv -- -w",
        "ETCDCTL_HEX=1 ETCDCTL_WRITE_OUT= $ctl get odd --print-value-only",
        "ETCDCTL_WRITE_OUT=json $ctl mem l --hex",
        "$ctl member -w table list --consistency s",
        "$ctl endpoint --cluster hashkv --rev 4 -w table",
        "ETCDCTL_ENDPOINTS=$ETCDCTL_ENDPOINTS/ $ctl endpoint health",
        "ETCDCTL_ENDPOINTS=:${ETCDCTL_ENDPOINTS##*:} $ctl endpoint health",
        "$ctl defrag; ETCDCTL_WRITE_OUT=json $ctl defrag --cluster",
        "printf 'value(\"a/1\") = \"x\"\\n\\n\\nget a/2\\n\\n' | $ctl txn -i",
        "$ctl get a/1 --rev 99999 || echo failed",
        "$ctl lock job -- sh -c 'echo ${ETCD_LOCK_KEY%/*} ${ETCD_LOCK_REV:+set}; exit 3' || echo $?; $ctl get job --prefix"
      })
  void scriptsGetTheSameOutput(String script) {
    same(script);
  }

  @ParameterizedTest
  @ValueSource(strings = {"simple", "json", "fields"})
  void reads(String format) {
    same(
        "export ETCDCTL_WRITE_OUT="
            + format
            + "\n"
            + """
        $ctl get a/ --prefix; $ctl member list; $ctl endpoint hashkv; $ctl endpoint --cluster health
        $ctl role list; $ctl role get reader; $ctl role get root; $ctl lease timetolive 99
        """);
  }

  @ParameterizedTest
  @ValueSource(strings = {"simple", "json", "fields", "table"})
  void status(String format) {
    var script = "$ctl endpoint --cluster status -w " + format;
    String before;
    String own;
    // The size of the store changes by itself.
    do {
      before = theirs(script);
      own = ours(script);
    } while (!before.equals(theirs(script)));
    assertEquals(before, own);
  }

  @ParameterizedTest
  @ValueSource(strings = {"simple", "json", "fields"})
  void writes(String format) {
    same(
        "export ETCDCTL_WRITE_OUT="
            + format
            + "\n"
            + """
        $ctl put w 1; $ctl put w 2 --prev-kv
        printf '\\nput w1 1\\nget w\\ndel w2\\n\\n\\n' | $ctl txn --interactive=false
        $ctl del w x --range --prev-kv
        $ctl role add r; $ctl role grant-permission r write k; $ctl role revoke-permission r k
        $ctl user add u --no-password; $ctl user grant-role u r; $ctl user delete u; $ctl role delete r
        """,
        REVISIONS);
  }

  @ParameterizedTest
  @ValueSource(strings = {"simple", "json", "fields"})
  void leases(String format) {
    same(
        "export ETCDCTL_WRITE_OUT="
            + format
            + "\n"
            + """
        $ctl lease grant 600; id=$(kelvin lease list | tail -n 1); $ctl put l v --lease $id
        $ctl lease keep-alive --once $id; $ctl lease timetolive $id --keys; $ctl lease list
        $ctl lease revoke $id
        """,
        "[0-9a-f]{16,}|\\d+");
  }

  @ParameterizedTest
  @ValueSource(strings = {"simple", "json", "fields"})
  void watches(String format) {
    same(
        "export ETCDCTL_WRITE_OUT="
            + format
            + "\n"
            + """
        $ctl watch a/3 --rev 2 --prev-kv -- sh -c 'env | grep ^ETCD_WATCH | sort; false' || echo $?
        $ctl watch quiet --progress-notify | head -n 2 || true
        """);
  }

  @ParameterizedTest
  @ValueSource(strings = {"simple", "json", "fields"})
  void alarms(String format) {
    var raise =
        AlarmRequest.newBuilder()
            .setAction(AlarmRequest.AlarmAction.ACTIVATE)
            .setMemberID(node.status().getHeader().getMemberId())
            .setAlarm(AlarmType.NOSPACE)
            .build();
    // Go's protobuf puts one or two spaces between fields, depending on the build.
    var script =
        "export ETCDCTL_WRITE_OUT="
            + format
            + "\n"
            + """
        $ctl endpoint health || echo $?
        for command in list disarm list disarm; do $ctl alarm $command | tr -s ' '; done
        """;
    assertEquals(1, node.maintenance().alarm(raise).getAlarmsCount());
    var expected = theirs(script);
    assertEquals(1, node.maintenance().alarm(raise).getAlarmsCount());
    assertEquals(expected, ours(script));
  }

  @ParameterizedTest
  @ValueSource(strings = {"simple", "json --hex"})
  void aNewMember(String format) throws IOException {
    try (var peer = new ServerSocket(0, 50, InetAddress.getLoopbackAddress())) {
      var script =
          """
          $ctl member add n2 --learner --peer-urls http://127.0.0.1:%d -w %s
          $ctl member remove $($ctl member list | grep unstarted | cut -d, -f1) -w %2$s
          """
              .formatted(peer.getLocalPort(), format);
      assertEquals(pieces(theirs(script)), pieces(ours(script)));
    }
  }

  /** Members are ordered by their IDs, which are random. */
  private static List<String> pieces(String output) {
    return Stream.of(output.replaceAll(" *[0-9a-f]{10,}", " ID").split("[,\"\\[\\]{}\n]+"))
        .sorted()
        .toList();
  }

  @Test
  void theVersionIsThatOfNodes() {
    same("$ctl version", "\\d+");
    assertTrue(ours("$ctl version").contains(": " + node.status().getVersion() + "\n"));
  }

  @Test
  void aLockOutlastsItsTtlAndKeepsEtcdctlOutUntilASignal() {
    assertEquals(
        "waits\n0\nnext\n",
        ours(
            """
        coproc { exec $ctl lock shared --ttl 3; }
        holder=$!; read -r key <&${COPROC[0]}
        timeout 4 etcdctl lock shared echo too early || echo waits
        kill $holder; wait $holder; echo $?
        $ctl get $key; etcdctl lock shared echo next
        """));
  }

  @Test
  void aCommandThatLosesItsLockFails() {
    var script =
        "$ctl lock lost -- sh -c 'etcdctl lease revoke ${ETCD_LOCK_KEY#*/} >&2' || echo $?";
    assertEquals("1\n", ours(script));
  }

  @Test
  void anElectionHasOneLeaderAtATime() {
    same(
        """
        exec 3< <(exec $ctl elect -l office); observer=$!
        exec 4< <(exec $ctl elect office first); first=$!
        read -r key <&4; read -r value <&4; echo ${key%/*} $value
        read -r key <&3; read -r value <&3; echo $value
        exec 5< <(exec $ctl elect office second); second=$!
        read -t 2 -r key <&5 || echo waits
        kill $first; read -r key <&5; read -r value <&5; echo $value
        read -r key <&3; read -r value <&3; echo $value
        kill $second $observer; cat <&5; $ctl get office --prefix
        """);
  }

  @Test
  void aMirrorCopiesKeysAndFollowsTheirChanges() {
    same(
        """
        copy() { until [ "$(etcdctl get to/$1 --print-value-only)" = "$2" ]; do sleep 0.1; done; }
        for i in 1 2 3; do etcdctl put from/$i $i; done
        $ctl make-mirror --prefix from/ --dest-prefix to/ --max-txn-ops 2 $ETCDCTL_ENDPOINTS &
        copy 3 3; etcdctl del from/ --prefix; etcdctl put from/4 4; copy 4 4; kill $!
        etcdctl get to/ --prefix; etcdctl del to/4; etcdctl del from/4
        """);
  }

  @Test
  void linesOfInputStartWatches() {
    same(
        """
        coproc { exec $ctl watch -i; }
        echo 'watch a/ --prefix --rev 5' >&${COPROC[1]}; head -n 6 <&${COPROC[0]}
        echo 'watch "a/2" --rev 1' >&${COPROC[1]}; head -n 3 <&${COPROC[0]}; kill $COPROC_PID
        """);
  }

  @Test
  void aCheckLeavesNoKeysAndTouchesNoOthers() {
    assertLinesMatch(
        Stream.of("Start data scale .*", "PASS: Approximate system memory .*", "0", "2", "one"),
        ours("""
            $ctl check datascale; $ctl get /etcdctl --prefix --count-only
            $ctl check perf --prefix a/ || echo $?; $ctl get a/1 --print-value-only
            """)
            .lines());
  }

  @Test
  void aSnapshotHasTheHashOfItsNode() {
    var lines =
        ours("""
            $ctl snapshot save hashed.db >&2; $ctl endpoint hashkv --rev 4 | cut -d , -f 2,3
            echo " $(kelvin etcdutl hashkv hashed.db --rev 4 | cut -d , -f 1,2)"
            """)
            .lines()
            .toList();
    assertEquals(2, lines.size(), lines::toString);
    assertEquals(lines.getFirst(), lines.getLast());
  }
}
