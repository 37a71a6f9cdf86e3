package dev.kelvin.backup.command;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;
import static org.junit.jupiter.api.Assumptions.assumeTrue;

import com.google.common.base.Splitter;
import com.google.protobuf.ByteString;
import dev.kelvin.backup.writer.SteppedWriter;
import dev.kelvin.checker.process.NodeProcess;
import dev.kelvin.checker.process.ServerProcess;
import dev.kelvin.checker.process.TestCa;
import dev.kelvin.client.Client;
import dev.kelvin.client.Credentials;
import dev.kelvin.client.Endpoint;
import dev.kelvin.client.Method;
import dev.kelvin.proto.etcdserverpb.TxnRequest;
import dev.kelvin.proto.mvccpb.KeyValue;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.time.Instant;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Random;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Backups of clusters that each test has for itself. */
@Tag("slow")
class BackupCommandsIT {
  @TempDir Path directory;

  @Test
  void aHundredThousandDeletedKeysComeBackAfterACompaction() throws Exception {
    try (var nodes = new Nodes(directory, 1)) {
      var backup = Backup.inDirectory(directory, nodes.endpoints());
      long revision;
      Map<ByteString, ByteString> expected;
      try (var writer = new SteppedWriter(directory.resolve("target"), nodes.client)) {
        for (int batch = 0; batch < 1000; batch++) {
          var txn = TxnRequest.newBuilder();
          for (int i = batch * 100; i < (batch + 1) * 100; i++) {
            txn.addSuccessBuilder().setRequestPut(Nodes.putRequest("app/" + i, "value " + i));
          }
          nodes.client.call(Method.TXN, txn.build());
        }
        revision = nodes.put("app0", "old");
        nodes.put("app0", "new");
        expected = values(nodes.state());
        nodes.delete("app");
        nodes.compact(nodes.put("app/later", "x"));
        writer.upload();
      }
      var deleted = nodes.state();
      assertEquals(deleted, backup.restore());

      var history = backup.run("history", "app/99999");
      assertTrue(
          history.out().matches("(?s).* delete .* create +- +value 99999\n"), history.toString());
      var diff = backup.run("diff", "--prefix=app0", "--at=" + revision);
      assertEquals("update app0\n- old\n+ new\n", diff.out(), diff.err());
      assertEquals(2, backup.run("restore", "--at=" + revision, "--prefix=app/").exit());
      assertEquals(deleted, nodes.state());
      var result = backup.run("restore", "--at=" + revision, "--prefix=app/", "--yes");

      assertEquals(0, result.exit(), result.err());
      var restored = nodes.state();
      assertTrue(expected.equals(values(restored)));
      assertEquals(deleted.keys().getLast(), restored.keys().getLast());
    }
  }

  private static Map<ByteString, ByteString> values(State state) {
    return state.keys().stream().collect(Collectors.toMap(KeyValue::getKey, KeyValue::getValue));
  }

  @Test
  void s3WithItsOwnCaTakesALargeSnapshotAndItsRefusalsAreNamed() throws Exception {
    var ca = new TestCa(directory, "ca");
    var issued = ca.issue("127.0.0.1");
    var trust = "--s3-cacert=" + ca.file();
    try (var s3 =
            new S3Server(directory, "--cert=" + issued.certificate(), "--key=" + issued.key());
        var nodes = new Nodes(directory, 1)) {
      var backup = s3.backup("https", "s3://target/prefix/", nodes);
      backup.ok("save", trust);
      var value = new byte[1 << 20];
      for (int i = 0; i < 17; i++) {
        new Random(i).nextBytes(value);
        nodes.client.call(
            Method.PUT,
            Nodes.putRequest("key" + i, "").setValue(ByteString.copyFrom(value)).build());
      }
      assertTrue(backup.ok("save", trust).get("bytes").getAsLong() > (16 << 20));
      assertEquals(1, backup.ok("prune", trust, "--retention=1ms").get("objects").getAsInt());
      assertTrue(nodes.state().equals(backup.restore(trust)));

      backup.fails("TargetUnreachable", "certif", "list");
      s3.backup("https", "s3://target/pre", nodes).fails("NoBackup", "no backup", "verify", trust);
      s3.backup("https", "s3://absent", nodes)
          .fails("BucketMissing", "no bucket absent", "save", trust);
      System.setProperty("aws.secretAccessKey", "wrong");
      backup.fails("WrongCredentials", "refuses the credentials", "save", trust);
    }
  }

  private static int run(String... command) throws Exception {
    return ServerProcess.command(List.of(command)).start().waitFor();
  }

  private static int kelvin(Nodes nodes, String line) throws Exception {
    return run(
        Stream.concat(
                Stream.of(NodeProcess.KELVIN.toString(), "--endpoints=" + nodes.endpoints()),
                Splitter.on(' ').splitToStream(line))
            .toArray(String[]::new));
  }

  @Test
  void passwordsAndRightsComeBackFromTheChanges() throws Exception {
    try (var nodes = new Nodes(directory, 1);
        var root =
            new Client(
                Endpoint.parseList(nodes.endpoints()),
                Duration.ofSeconds(30),
                Optional.empty(),
                Optional.of(new Credentials("root", "secret")))) {
      var backup = Backup.inDirectory(directory, nodes.endpoints());
      try (var writer = new SteppedWriter(directory.resolve("target"), root)) {
        for (var line :
            List.of(
                "user add root:secret",
                "user add app:word",
                "role add app",
                "user grant-role app app",
                "auth enable",
                "role grant-permission app readwrite own --user=root:secret")) {
          assertEquals(0, kelvin(nodes, line), line);
        }
        // The first part ends with `auth enable`, and the writer logs in for the second.
        writer.upload();
        writer.upload();
      }
      backup.fails("ClusterRefused", "the role root", "save", "--user=app:word");
      backup.restore();
      try (var restored =
          new Nodes(directory, 1, "--from-snapshot", backup.restoredFile().toString())) {
        assertEquals(0, kelvin(restored, "put own value --user=app:word"));
        assertEquals(1, kelvin(restored, "put other value --user=app:word"));
      }
    }
  }

  @Test
  void aClusterThatWasSetBackDoesNotContinueItsOldFuture() throws Exception {
    try (var nodes = new Nodes(directory, 1)) {
      var backup = Backup.inDirectory(directory, nodes.endpoints());
      var ofRunning = Backup.inDirectory(directory.resolve("running"), nodes.endpoints());
      var target = ofRunning.directory().resolve("target");
      Files.writeString(target.resolve("target-id"), "a hold of its own");
      var copy = directory.resolve("copy");
      try (var running = new SteppedWriter(target, nodes.client)) {
        try (var writer = new SteppedWriter(directory.resolve("target"), nodes.client)) {
          nodes.copyDiskTo(copy);
          nodes.put("first future", "");
          nodes.awaitMark();
          writer.upload();
          running.upload();
        }
        var beyondSkew = Instant.now().plusSeconds(1);
        nodes.setBackTo(copy);
        nodes
            .all
            .getFirst()
            .await("a later time", Duration.ofSeconds(2), () -> Instant.now().isAfter(beyondSkew));
        backup.fails("Failed", "behind its backup", "save");
        for (int i = 0; i < 2; i++) {
          nodes.put("second future " + i, "");
          nodes.awaitMark();
        }
        // The first step finds the break, and the second one begins anew.
        running.upload();
        running.upload();
      }
      new SteppedWriter(directory.resolve("target"), nodes.client).close();
      for (var each : List.of(backup, ofRunning)) {
        assertEquals(nodes.state(), each.restore());
        assertTrue(each.run("list").out().contains("GAP"));
      }
    }
  }

  @Test
  void aDiskWithoutTheHoldDoesNotContinueEither() throws Exception {
    try (var nodes = new Nodes(directory, 1)) {
      var backup = Backup.inDirectory(directory, nodes.endpoints());
      nodes.copyDiskTo(directory.resolve("copy"));
      try (var writer = new SteppedWriter(directory.resolve("target"), nodes.client)) {
        nodes.put("first future", "");
        nodes.awaitMark();
        writer.upload();
      }
      nodes.setBackTo(directory.resolve("copy"), "--max-request-bytes", "15728640");
      nodes.put("second future", "x".repeat(12 << 20));
      nodes.put("second future, too", "");
      nodes.awaitMark();
      try (var writer = new SteppedWriter(directory.resolve("target"), nodes.client)) {
        nodes.put("second future", "y".repeat(12 << 20));
        writer.upload();
      }

      assertTrue(nodes.state().equals(backup.restore()));
      assertTrue(backup.run("list").out().contains("GAP"));
      Files.delete(backup.files(".db.zst").getLast());
      backup.fails("Damaged", "is missing", "verify");
    }
  }

  @Test
  void aCopyOfTheTargetGetsAHoldOfItsOwn() throws IOException {
    try (var nodes = new Nodes(directory, 1);
        var writer =
            new SteppedWriter(Files.createDirectory(directory.resolve("target")), nodes.client)) {
      nodes.put("key", "before the copy");
      writer.upload();
      var copy = Backup.inDirectory(directory.resolve("copy"), nodes.endpoints());
      Backup.copy(directory.resolve("target"), copy.directory().resolve("target"));
      try (var second = new SteppedWriter(copy.directory().resolve("target"), nodes.client)) {
        nodes.put("key", "after the copy");
        var last = nodes.state();
        nodes.awaitMark();
        writer.upload();
        writer.moveHold();
        nodes.compact(last.revision());
        second.upload();

        assertEquals(last, copy.restore());
        assertEquals(1, copy.files(".db.zst").size());
      }
    }
  }

  @Test
  void aWriterMakesRoomInAFullTargetAndTheTargetRemembersItsRetention() throws Exception {
    var volume = Files.createDirectory(directory.resolve("target")).toString();
    assumeTrue(
        run("mount", "-t", "tmpfs", "-o", "size=3m", "kelvin-test", volume) == 0,
        "cannot mount a tmpfs (run as root, or under unshare -rm)");
    try (var nodes = new Nodes(directory, 1)) {
      var backup = Backup.inDirectory(directory, nodes.endpoints());
      var value = new byte[900_000];
      new Random(1).nextBytes(value);
      nodes.client.call(
          Method.PUT, Nodes.putRequest("key", "").setValue(ByteString.copyFrom(value)).build());
      for (int i = 0; i < 3; i++) {
        backup.ok("save");
      }
      backup.fails("TargetFull", "shorten the retention", "save");
      var cramped = new Backup(Path.of(volume), backup.target(), nodes.endpoints());
      cramped.fails("Failed", "--work-dir needs", "save");
      cramped.fails("Failed", "--work-dir needs", "restore", "--output=" + backup.restoredFile());

      try (var writer = new WriterProcess(backup, "--retention=1s")) {
        writer.awaitReason("Running");
      }
      assertEquals(nodes.state(), backup.restore());
      backup.ok("prune");
    } finally {
      run("umount", "-l", volume);
    }
  }

  @Test
  void aWriterWaitsForItsTargetAndStoresTheLastWrite() throws Exception {
    try (var nodes = new Nodes(directory, 1)) {
      var backup = Backup.inDirectory(directory, nodes.endpoints());
      nodes.put("key", "in the snapshot");
      Files.delete(directory.resolve("target"));
      try (var writer = new WriterProcess(backup)) {
        writer.awaitReason("BucketMissing");
        Files.createDirectory(directory.resolve("target"));
        writer.awaitReason("Running");
        writer.await(
            "tested",
            () -> writer.get("/metrics").contains("\nkelvin_backup_last_test_success 1.0\n"));
        nodes.put("key", "just before the end");
        assertEquals(0, writer.stop());
      }
      assertEquals(nodes.state(), backup.restore());
      assertEquals("", backup.run("verify").err());
    }
  }
}
