package dev.kelvin.process;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import com.google.protobuf.ByteString;
import dev.kelvin.checker.process.EtcdProcess;
import dev.kelvin.checker.process.NodeProcess;
import dev.kelvin.proto.etcdserverpb.MemberListRequest;
import dev.kelvin.proto.etcdserverpb.PutRequest;
import dev.kelvin.proto.etcdserverpb.RangeRequest;
import dev.kelvin.testing.Tools;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.PosixFilePermissions;
import java.time.Duration;
import java.util.List;
import org.jspecify.annotations.NullMarked;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** What the program {@code etcd} does with the files, names and processes of its host. */
@NullMarked
@Tag("beside-others")
@Tag("slow")
class EtcdHostsIT {
  private static final ByteString KEY = ByteString.copyFromUtf8("k");

  /** Returns a node without a temporary directory. */
  private static EtcdProcess node(Path dir, String name) throws IOException {
    var program =
        Files.writeString(
            dir.resolve(name + ".sh"),
            """
            #!/bin/sh
            export KELVIN_MEMORY=512MiB KELVIN_JAVA_OPTS="$KELVIN_JAVA_OPTS -Djava.io.tmpdir=/dev/null/tmp"
            exec '%s' etcd "$@"
            """
                .formatted(NodeProcess.KELVIN));
    assertTrue(program.toFile().setExecutable(true));
    return new EtcdProcess(program, dir, name);
  }

  private static void put(EtcdProcess node) {
    node.kv().put(PutRequest.newBuilder().setKey(KEY).build());
  }

  private static long keys(EtcdProcess node) {
    return node.kv().range(RangeRequest.newBuilder().setKey(KEY).build()).getCount();
  }

  private static void assertRefused(EtcdProcess node, String text) throws InterruptedException {
    assertEquals(1, node.awaitExit());
    assertTrue(node.output().contains(text), node::output);
  }

  @Test
  void aHardenedHostFindsTheProcessAndAllLogs(@TempDir Path dir) throws Exception {
    var logs = List.of(dir.resolve("one.log"), dir.resolve("two.log"));
    try (var node = node(dir, "n1")) {
      node.start(
              "--log-level=info",
              "--log-outputs=%s,stdout,stderr,%s".formatted(logs.getFirst(), logs.getLast()))
          .awaitReady();
      assertEquals(200, node.get("/ui/").statusCode());
      var process = Path.of("/proc/" + node.pid());
      assertEquals("etcd\n", Files.readString(process.resolve("comm")));
      assertTrue(Files.readString(process.resolve("cmdline")).startsWith("etcd\0"));
      assertEquals(
          "rwx------",
          PosixFilePermissions.toString(Files.getPosixFilePermissions(dir.resolve("n1"))));
      assertEquals(0, node.stop());
      assertEquals(2, node.output().lines().filter(line -> line.contains("n1: stopped")).count());
      for (var log : logs) {
        assertTrue(Files.readString(log).contains("n1: stopped"));
      }
    }
  }

  @Test
  void theLogIsOnItsOwnDiskAndOnlyItsMemberRunsOnIt(@TempDir Path dir) throws Exception {
    var wal = dir.resolve("fast/wal");
    try (var node = node(dir, "n1");
        var copy = node(dir, "copy")) {
      node.start("--wal-dir=" + wal).awaitReady();
      put(node);
      try (var files = Files.walk(dir)) {
        var segments = files.filter(file -> file.toString().endsWith(".seg")).toList();
        assertFalse(segments.isEmpty());
        assertTrue(segments.stream().allMatch(file -> file.startsWith(wal)), segments::toString);
      }
      assertEquals(
          0,
          new ProcessBuilder("cp", "-a", "n1", "copy").directory(dir.toFile()).start().waitFor());
      assertRefused(copy.start("--wal-dir=" + wal), "in use by another process");
      node.kill();
      assertRefused(copy.start("--wal-dir=" + wal), "belongs to " + dir.resolve("n1"));
      assertRefused(node.start(), "start it with --wal-dir " + wal);
      var moved = Files.move(wal, dir.resolve("moved"));
      assertRefused(node.start("--wal-dir=" + wal), "mount that disk");
      node.start("--wal-dir=" + moved).awaitReady();
      assertEquals(1, keys(node));
      node.kill();
      node.wipe();
      node.start("--wal-dir=" + moved).awaitReady();
      assertEquals(0, keys(node));
    }
  }

  @ParameterizedTest
  @ValueSource(strings = {"wal", "n1/member/wal"})
  void etcdsFilesCanGoAfterAnImport(String place, @TempDir Path dir) throws Exception {
    Tools.assumeOnPath("etcd");
    var wal = "--wal-dir=" + dir.resolve(place);
    try (var etcd = new EtcdProcess(dir, "n1");
        var node = node(dir, "n1")) {
      etcd.start(wal, EtcdProcess.initialCluster(List.of(etcd))).awaitReady();
      put(etcd);
      etcd.stop();
      node.start(wal).awaitReady();
      node.stop();
      var cleanUp = new ProcessBuilder("rm", "-rf", "n1/member/snap.etcd", "n1/member/wal/");
      assertEquals(0, cleanUp.directory(dir.toFile()).start().waitFor());
      node.start(wal).awaitReady();
      assertEquals(1, keys(node));
    }
  }

  @Test
  void membersKeepTheNamesOfTheList(@TempDir Path dir) throws Exception {
    try (var first = node(dir, "n1");
        var second = node(dir, "n2")) {
      var list =
          EtcdProcess.initialCluster(List.of(first, second)).replace("127.0.0.1", "localhost");
      first.start(list);
      second.start(list).awaitReady();
      put(second);
      var urls = peerUrls(second);
      assertTrue(
          urls.stream().allMatch(url -> url.startsWith("http://localhost:")), urls::toString);
      first.stop();
      first.start(list, "--name=renamed").awaitReady();
      first.await(
          "the new name",
          Duration.ofSeconds(30),
          () ->
              first
                  .members()
                  .memberList(MemberListRequest.getDefaultInstance())
                  .toString()
                  .contains("renamed"));
      assertEquals(urls, peerUrls(first));
      assertEquals(1, keys(first));
    }
  }

  private static List<String> peerUrls(EtcdProcess node) {
    return node
        .members()
        .memberList(MemberListRequest.getDefaultInstance())
        .getMembersList()
        .stream()
        .flatMap(member -> member.getPeerURLsList().stream())
        .toList();
  }
}
