package dev.kelvin.process;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import dev.kelvin.checker.process.NodeProcess;
import dev.kelvin.testing.Finished;
import java.io.FileInputStream;
import java.io.IOException;
import java.io.RandomAccessFile;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** A node whose output goes into a pipe that is full, because nobody reads it. */
@Tag("beside-others")
@Tag("slow")
class UnreadLogIT {
  private static final Duration LIMIT = Duration.ofSeconds(10);

  @TempDir Path dir;

  private static int run(String... command) throws Exception {
    return Finished.run(new ProcessBuilder(command)).exit();
  }

  private static void read(RandomAccessFile pipe, StringBuffer into) {
    try (var input = new FileInputStream(pipe.getFD())) {
      var bytes = new byte[1 << 12];
      for (int count = input.read(bytes); count > 0; count = input.read(bytes)) {
        into.append(new String(bytes, 0, count, StandardCharsets.UTF_8));
      }
    } catch (IOException e) {
      // The test is over, and has closed it.
      return;
    }
  }

  /** Creates the full pipe. It stays full as long as it is open. */
  private RandomAccessFile pipe() throws Exception {
    var log = dir.resolve("n1.log").toString();
    assertEquals(0, run("mkfifo", log));
    var pipe = new RandomAccessFile(log, "rw");
    assertTrue(run("dd", "if=/dev/zero", "of=" + log, "bs=4096", "oflag=nonblock") != 0, "full");
    return pipe;
  }

  @Test
  void servesAllTheSameAndItsLinesComeOutWhenSomebodyReads() throws Exception {
    try (var pipe = pipe();
        var node = new NodeProcess(dir, "n1")) {
      node.start("--bootstrap").awaitReady();
      Kv.put(node, "a", "1");
      assertEquals("1", Kv.read(node, "a"));
      var output = new StringBuffer();
      Thread.ofPlatform().daemon().start(() -> read(pipe, output));
      node.await("its first lines", LIMIT, () -> output.indexOf("Serving: etcd API") > 0);
      node.stop();
      node.await("its last line", LIMIT, () -> output.indexOf("Stopped\n") > 0);
    }
  }

  @Test
  void aRequestLogWithoutAReaderDropsLinesAndCountsThem() throws Exception {
    var requests = dir.resolve("requests").toString();
    assertEquals(0, run("mkfifo", requests));
    try (var node = new NodeProcess(dir, "n1")) {
      node.start("--bootstrap", "--request-log=" + requests, "--request-log-writes=*").awaitReady();
      for (int i = 0; i < 1000; i++) {
        Kv.put(node, "k".repeat(1000), "v");
      }
      var metrics = node.get("/metrics").body();
      assertTrue(
          metrics.matches("(?s).*\nkelvin_request_log_lines_dropped_total [1-9].*"), metrics);
    }
  }

  @Test
  void endsAllTheSameIfItCannotStart() throws Exception {
    // A file in place of the data directory.
    Files.createFile(dir.resolve("n1"));
    try (var _ = pipe();
        var node = new NodeProcess(dir, "n1")) {
      assertEquals(1, node.start().awaitExit());
    }
  }
}
