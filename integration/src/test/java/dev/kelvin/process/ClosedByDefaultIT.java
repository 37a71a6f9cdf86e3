package dev.kelvin.process;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import dev.kelvin.checker.process.NodeProcess;
import dev.kelvin.testing.Finished;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.PosixFilePermissions;
import java.util.ArrayList;
import java.util.List;
import org.jspecify.annotations.NullMarked;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** What the defaults keep from strangers, and what members still manage among themselves. */
@NullMarked
@Tag("slow")
@Tag("beside-others")
class ClosedByDefaultIT {
  private static final String ROOT = "--user=root:secret";

  @TempDir Path dir;
  private final List<NodeProcess> nodes = new ArrayList<>();

  @AfterEach
  void stop() {
    nodes.forEach(NodeProcess::close);
  }

  private NodeProcess node(String name) {
    nodes.add(new NodeProcess(dir, name));
    return nodes.getLast();
  }

  /** Returns all that the commands print. They must succeed. */
  private static String shell(NodeProcess node, String commands) {
    return Finished.run(KelvinCommand.of(node).shell("set -e; exec 2>&1\n" + commands)).ok();
  }

  private static String status(NodeProcess node, String host, String request) {
    return shell(
        node,
        "curl -s -o /dev/null -w '%%{http_code}' -H 'Host: %s' %s%s"
            .formatted(host, node.clientAddress(), request));
  }

  @Test
  void aWebPageReachesNoKeyAndNobodyElseReadsTheAuditLog() throws Exception {
    var log = dir.resolve("audit.log");
    var node = node("n1").start("--bootstrap", "--request-log=" + log).awaitReady();
    var range = "/v3/kv/range -d '{\"key\":\"aw==\"}'";
    for (var host :
        List.of("news.example:2379", "localhost.example", "a.svc.example", "1.2.3.4.example")) {
      var origin = " -H 'Origin: http://" + host + "'";
      for (var request :
          List.of("/v1/kv", "/v1/watch/k", "/ui/", "/v3/../v1/kv --path-as-is", range + origin)) {
        assertEquals("421", status(node, host, request), host + request);
      }
      assertEquals("200", status(node, host, range));
      assertEquals("200", status(node, host, "/health"));
    }
    for (var host :
        List.of(
            "localhost:1",
            "[::1]:1",
            "10.0.0.1",
            "n1",
            "demo.shop.svc",
            "demo.shop.svc.cluster.local.:1")) {
      assertEquals("200", status(node, host, "/v1/kv?prefix=k"), host);
    }
    shell(node, "kelvin user add root:secret; kelvin auth enable");
    assertEquals("401", status(node, "proxy.example", "/v1/kv?prefix=k"));
    assertEquals("rw-------", PosixFilePermissions.toString(Files.getPosixFilePermissions(log)));
  }

  @Test
  void membersFindEachOtherAlsoWhenTheirSecretsDiffer() throws Exception {
    var first =
        node("n1").start("--bootstrap", "--root-password=secret", "--bcrypt-cost=4").awaitReady();
    var join = new String[] {"--join", first.peerAddress(), "--root-password=secret"};
    var second = node("n2").start(join).awaitReady();
    var third = node("n3").start(join).awaitReady();
    third.stop();
    shell(
        first, "kelvin auth disable " + ROOT + "; kelvin auth enable; kelvin put k later " + ROOT);
    second.stop();
    assertEquals(
        "later\n",
        KelvinCommand.of(third.start().awaitReady()).ok("get", "k", "--print-value-only", ROOT));

    first.stop();
    third.stop();
    Files.delete(dir.resolve("n3/secret"));
    first.start();
    third.start().awaitReady();
    assertTrue(
        shell(
                third,
                "kelvin lease keep-alive --once $(kelvin lease grant 60 %1$s | cut -d ' ' -f 2) %1$s"
                    .formatted(ROOT))
            .contains("60"));
  }

  @Test
  void aTenantReadsNothingOfItsPredecessor() throws Exception {
    var node =
        node("n1").start("--bootstrap", "--root-password=secret", "--bcrypt-cost=4").awaitReady();
    shell(
        node,
        """
        export KELVIN_USER=root:secret
        kelvin put /shop/kept hunter1; kelvin put /shop/kept found
        kelvin put /shop/hunter/key hunter2; kelvin del /shop/hunter/key
        kelvin tenant add new --prefix /shop/
        kelvin role add new; kelvin role grant-permission new readwrite /shop/ --prefix
        kelvin user add new:pw; kelvin user grant-role new new
        kelvin put /shop/kept mine""");
    var old =
        shell(
            node,
            """
            export KELVIN_USER=new:pw
            token=$(curl -s %1$s/v3/auth/authenticate -d '{"name":"new","password":"pw"}' | cut -d '"' -f 4- | sed 's/.*"token":"//; s/".*//')
            post() { curl -s -m 2 -H "Authorization: $token" %1$s/v3/$1 -d "$2" | sed 's/aHVudGVy\\|L3Nob3AvaHVudGVy/hunter/g'; echo; }
            set +e
            for revision in 2 4; do
              kelvin get --prefix /shop/ --rev $revision
              printf '\\nget /shop/ --prefix --rev=%%s\\nput /shop/x y\\n\\n\\n' $revision | kelvin txn
              post console/folder '{"prefix":"L3Nob3Av","recursive":true,"revision":'$revision'}'
            done
            for revision in 1 5; do
              timeout 20 kelvin watch --prefix /shop/ --prev-kv --rev $revision
              curl -s -m 2 -u new:pw "%1$s/v1/watch?prefix=/shop/&previous=true&from=$revision"
            done
            kelvin history /shop/kept; kelvin history --prefix /shop/
            post history/versions '{"key":"L3Nob3Ava2VwdA==","before_revision":3}'
            post history/versions '{"key":"L3Nob3AvaHVudGVyL2tleQ=="}'
            post console/usage '{"prefix":"L3Nob3Av"}'
            """
                .formatted(node.clientAddress()));
    assertFalse(old.contains("hunter"), old);
    assertTrue(old.contains("compacted") && old.contains("mine") && old.contains("\"total\""), old);
    var command = KelvinCommand.of(node);
    assertEquals(
        "found\n",
        command.ok("get", "/shop/kept", "--rev=5", "--print-value-only", "--user=new:pw"));
    assertEquals(
        "hunter1\n", command.ok("get", "/shop/kept", "--rev=2", "--print-value-only", ROOT));
  }
}
