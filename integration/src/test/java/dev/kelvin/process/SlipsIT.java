package dev.kelvin.process;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import dev.kelvin.checker.process.NodeProcess;
import dev.kelvin.store.Feed;
import dev.kelvin.testing.Finished;
import java.nio.file.Path;
import org.jspecify.annotations.NullMarked;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** Empty input and empty variables destroy nothing, and what is meant can still be said. */
@NullMarked
@Tag("slow")
@Tag("beside-others")
class SlipsIT {
  @TempDir static Path dir;
  @AutoClose static LocalCluster cluster;
  private static NodeProcess node;

  @BeforeAll
  static void start() {
    cluster = LocalCluster.alone(dir);
    node = cluster.nodes.getFirst();
  }

  @BeforeEach
  void fill() {
    node.kv().put(Feed.put("app/key", "good"));
  }

  private static Finished shell(String line) {
    var shell = KelvinCommand.of(node).shell(line);
    shell.environment().put("ETCDCTL_ENDPOINTS", node.clientAddress());
    shell.environment().put("URL", "http://" + node.httpAddress() + "/v1/kv");
    return Finished.run(shell);
  }

  private static long revision() {
    return node.kv().range(Kv.range("any")).getHeader().getRevision();
  }

  @ParameterizedTest
  @CsvSource(
      delimiterString = "=>",
      quoteCharacter = '`',
      textBlock =
          """
          false | kelvin put app/key => standard input is empty
          false | kelvin etcdctl put app/key => standard input is empty
          kelvin put app/key "$V" => add --empty
          kelvin del --prefix "$V" => add --all
          kelvin del --from-key "$V" => add --all
          kelvin del --prefix $V => del needs KEY
          kelvin del --all app/ => --all contradicts
          false | kelvin txn => would do nothing
          printf '\\nput app/key ""' | kelvin txn => add --empty
          printf '\\ndel --prefix ""' | kelvin txn => add --all
          kelvin undo --yes --at 1 --prefix "$V" => add --all
          kelvin export --prefix app/ | kelvin import --yes --prune --to-prefix "$V" => add --all
          false | kelvin import --yes --prune => nothing was imported
          KELVIN_ENDPOINTS=$V kelvin del app/key => KELVIN_ENDPOINTS
          false | curl -s --fail-with-body -X PUT --data-binary @- $URL/app/key >&2 => add empty=true
          """)
  void aSlipIsRefusedWithWhatWouldBeRight(String line, String advice) {
    long before = revision();
    var result = shell(line);
    assertTrue(result.exit() != 0 && result.err().contains(advice), result.err());
    assertEquals(before, revision());
  }

  @ParameterizedTest
  @CsvSource(
      delimiterString = "=>",
      quoteCharacter = '`',
      textBlock =
          """
          kelvin put app/key '' --empty => 1
          kelvin etcdctl put app/key '' => 1
          kelvin del app/key && kelvin put app/key '' && kelvin put app/key '' => 1
          curl -sf -X PUT $URL/app/key?empty=true => 1
          kelvin del app/key && curl -sf -X PUT $URL/app/key && curl -sf -X PUT $URL/app/key => 1
          kelvin del --all => 0
          kelvin etcdctl del --prefix '' => 0
          printf '\\ndel --prefix ""' | kelvin etcdctl txn => 0
          kelvin undo --yes --at 1 --all => 0
          """)
  void whatIsMeantIsDone(String line, int emptyKeys) {
    var result = shell(line);
    assertEquals(0, result.exit(), result.err());
    var found = node.kv().range(Kv.range("app/key")).getKvsList();
    assertEquals(emptyKeys, found.size());
    assertTrue(found.stream().allMatch(kv -> kv.getValue().isEmpty()));
  }

  @Test
  void aUserWithoutAPasswordIsNotToldThatItHasANewOne() {
    var result =
        shell(
            "kelvin user add robot --no-password && echo pencil | kelvin user passwd robot --interactive=false");
    assertEquals(1, result.exit());
    assertTrue(result.err().contains("was added with --no-password"), result.err());
  }
}
