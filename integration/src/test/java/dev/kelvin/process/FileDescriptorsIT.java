package dev.kelvin.process;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import dev.kelvin.checker.process.FreePorts;
import dev.kelvin.checker.process.NodeProcess;
import dev.kelvin.checker.process.Place;
import dev.kelvin.testing.Tools;
import java.net.Socket;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.regex.Pattern;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** A node that may open few files. */
@Tag("slow")
class FileDescriptorsIT {
  private static final int LIMIT = 512;
  private static final Pattern CACHE_REFUSALS =
      Pattern.compile("kelvin_tcp_connections_total.door=\"cache\",outcome=\"refused\". [1-9]");

  private final Place place = Place.onLoopback().startedBy(List.of("prlimit", "--nofile=" + LIMIT));

  @TempDir Path dir;

  @BeforeAll
  static void needsPrlimit() {
    Tools.assumeOnPath("prlimit");
  }

  @Test
  void idleConnectionsLeaveEnoughForTheLog() throws Exception {
    var idle = new ArrayList<Socket>();
    try (var node = new NodeProcess(dir, "n1", place)) {
      int cachePort = FreePorts.take();
      var cache = "--listen-cache=%s:%d".formatted(place.host(), cachePort);
      node.start("--bootstrap", "--log-segment-size=1MiB", cache).awaitReady();
      Kv.put(node, "key", "connected");
      try {
        for (int i = 0; i < LIMIT; i++) {
          idle.add(new Socket(place.host(), place.clientPort()));
          idle.add(new Socket(place.host(), place.httpPort()));
          idle.add(new Socket(place.host(), cachePort));
          idle.add(new Socket(place.host(), place.peerPort()));
        }
        node.awaitOutput("raise ulimit -n");
        node.awaitOutput("Refusing connections to the peer port");
        assertEquals(200, node.httpStatus("/readyz"));
        for (int i = 0; i < 20; i++) {
          Kv.put(node, "key", "x".repeat(200_000));
        }
      } finally {
        for (var socket : idle) {
          socket.close();
        }
      }
      node.await(
          "takes connections", Duration.ofSeconds(20), () -> node.httpStatus("/readyz") == 200);
      assertEquals("OK\n", KelvinCommand.of(node).ok("put", "key", "again"));
      var metrics = node.get("/metrics").body();
      assertTrue(CACHE_REFUSALS.matcher(metrics).find(), metrics);
    }
  }

  @Test
  void aMemberJoinsWhileClientsHaveAllThatTheyCanGet() throws Exception {
    var idle = new ArrayList<Socket>();
    try (var node = new NodeProcess(dir, "n1", place);
        var joining = new NodeProcess(dir, "n2")) {
      node.start("--bootstrap").awaitReady();
      for (int i = 0; i < LIMIT; i++) {
        idle.add(new Socket(place.host(), place.clientPort()));
      }
      node.awaitOutput("raise ulimit -n");
      joining.start("--join", node.peerAddress()).awaitReady();
      assertEquals("OK\n", KelvinCommand.of(joining).ok("put", "key", "joined"));
    } finally {
      for (var socket : idle) {
        socket.close();
      }
    }
  }
}
