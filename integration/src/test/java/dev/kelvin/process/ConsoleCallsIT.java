package dev.kelvin.process;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import com.google.protobuf.Descriptors.FieldDescriptor;
import dev.kelvin.checker.process.NodeProcess;
import dev.kelvin.proto.console.ConsoleGrpc;
import dev.kelvin.proto.console.FolderRequest;
import dev.kelvin.proto.console.OverviewRequest;
import dev.kelvin.proto.standby.Demotion;
import dev.kelvin.proto.standby.StandbyGrpc;
import dev.kelvin.store.Feed;
import dev.kelvin.testing.Finished;
import java.nio.file.Path;
import java.util.List;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** What the console needs of a node, and {@code kelvin usage}, without a browser. */
@Tag("slow")
@Tag("beside-others")
class ConsoleCallsIT {
  @TempDir Path dir;
  @AutoClose NodeProcess node;

  private KelvinCommand start(String... options) {
    node = new NodeProcess(dir, "n1");
    node.start(options).awaitReady();
    return KelvinCommand.of(node);
  }

  @Test
  void theManualsSessionFilesAndLeaseIds() throws Exception {
    var kelvin = start("--bootstrap");
    for (var page : List.of("console.md", "export.md")) {
      var session = DocumentSession.read(Path.of("../docs", page));
      assertFalse(session.isEmpty());
      for (var step : session) {
        var shell = kelvin.shell(step.command()).directory(dir.toFile());
        assertEquals(step.output(), Finished.run(shell).out().stripTrailing());
      }
    }

    assertTrue(
        node.get("/ui/")
            .headers()
            .firstValue("Content-Security-Policy")
            .orElseThrow()
            .contains("default-src 'none'"));
    assertEquals(302, node.httpStatus("/ui"));
    for (var path :
        List.of(
            "/",
            "/ui/none.js",
            "/ui/keys/",
            "/ui/..%2fapplication.properties",
            "/webjars/diff/8.0.4/LICENSE")) {
      assertEquals(404, node.httpStatus(path), path);
    }

    node.leases().leaseGrant(Feed.grant(9_007_199_254_740_993L, 600));
    node.kv().put(Feed.put("k", "v", 9_007_199_254_740_993L));
    assertTrue(
        node.get("/v1/kv/k?json")
            .body()
            .contains("\"lease\":9007199254740993,\"leaseId\":\"9007199254740993\""));
  }

  @Test
  void aStandbyOffersNoWrite() {
    start("--bootstrap");
    var channel = node.kv().getChannel();
    var console = ConsoleGrpc.newBlockingStub(channel);
    assertFalse(console.overview(OverviewRequest.getDefaultInstance()).getReadOnly());
    StandbyGrpc.newBlockingStub(channel).demote(Demotion.newBuilder().setIfNew(true).build());
    assertTrue(console.overview(OverviewRequest.getDefaultInstance()).getReadOnly());
  }

  @Test
  void withoutTheConsoleItsCallsGoOnWithTheRightsOfTheirUser() throws Exception {
    var kelvin =
        start("--bootstrap", "--console=false", "--root-password=secret", "--bcrypt-cost=4");
    assertTrue(node.get("/ui/").body().contains("switched off by --console=false"));
    for (var line :
        List.of(
            "put own v",
            "put foreign v",
            "role add app",
            "role grant-permission app read own",
            "user add app:pencil",
            "user grant-role app app")) {
      kelvin.ok((line + " --user=root:secret").split(" "));
    }
    assertEquals(
        """
        {"recent_revision":0,"total":{"keys":1,"bytes":4,"versions":1,"recent_writes":1},\
        "children":[{"key":"b3du","keys":1,"bytes":4,"versions":1,"recent_writes":1}],\
        "largest_keys":[{"key":"b3du","bytes":4}]}
        """,
        kelvin.ok("usage", "-w", "json", "--user=app:pencil"));

    var console = ConsoleGrpc.newBlockingStub(node.kv().getChannel());
    var app = Logins.with(Logins.token(node, "app", "pencil"), console);
    var root = Logins.with(Logins.token(node, "root", "secret"), console);
    assertTrue(
        root.overview(OverviewRequest.getDefaultInstance()).getMembers(0).getStatus().hasVitals());
    assertEquals(
        List.of(
            "state", "term", "leader", "commit_index", "applied_index", "store_size", "standby"),
        app
            .overview(OverviewRequest.getDefaultInstance())
            .getMembers(0)
            .getStatus()
            .getAllFields()
            .keySet()
            .stream()
            .map(FieldDescriptor::getName)
            .toList());
    assertEquals(1, app.folder(FolderRequest.getDefaultInstance()).getEntriesCount());
    kelvin.ok("user", "revoke-role", "app", "app", "--user=root:secret");
    assertEquals(0, app.folder(FolderRequest.getDefaultInstance()).getEntriesCount());
  }
}
