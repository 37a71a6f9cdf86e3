package dev.kelvin.bench.load;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import dev.kelvin.bench.Bench;
import dev.kelvin.bench.TinyServer;
import dev.kelvin.checker.process.TestCa;
import io.grpc.TlsServerCredentials;
import java.io.IOException;
import java.io.PrintWriter;
import java.io.StringWriter;
import java.net.InetAddress;
import java.net.ServerSocket;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;
import java.util.stream.Stream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** Against a KV service in this process. */
class LoadTest {
  private static final int KEYS = 500;

  private final StringWriter printed = new StringWriter();
  @TempDir private Path folder;
  private TinyServer server;
  private Connections connections;

  @BeforeEach
  void start() throws IOException {
    server = new TinyServer();
    connections = server.connect(2);
  }

  @AfterEach
  void stop() {
    connections.close();
    server.close();
  }

  private LoadResult run(Op op, double rate) {
    return Load.run(
        new Load.Plan(
            op,
            KEYS,
            16,
            32,
            8,
            rate,
            Duration.ofMillis(50),
            Duration.ofMillis(300),
            List.of(ProcessHandle.current().pid())),
        connections);
  }

  @Test
  void fillWritesEveryKeyOnceAlsoThroughRefusals() {
    server.putsToRefuse.set(5);
    var result = run(Op.FILL, 0);
    assertEquals(KEYS, result.done());
    assertEquals(Map.of("UNAVAILABLE", 5L), result.errors());
    assertEquals(KEYS, server.data.size());
    assertTrue(server.data.containsKey("k000000000000499"), server.data.lastKey());
  }

  @Test
  void aClosedLoopMeasuresRateLatencyAndCpu() {
    var result = run(Op.PUT, 0);
    assertTrue(result.done() > 10, result.json());
    assertEquals(0, result.failed() + result.unanswered());
    assertTrue(result.millis(50) > 0 && result.millis(50) <= result.millis(99), result.json());
    assertTrue(result.serverCpuMicros() > 0, result.json());
  }

  @Test
  void anOpenLoopKeepsItsRate() {
    var result = run(Op.PUT, 200);
    // 60 are due in the window. A busy machine may push many across its edges, and make it longer.
    assertTrue(result.done() >= 10 && result.done() <= 300, result.json());
  }

  @Test
  void aReadThatFindsNothingIsAnError() {
    var result = run(Op.GET, 0);
    assertEquals(0, result.done());
    assertTrue(result.errors().get("ABSENT") > 0, result.json());
  }

  @Test
  void compareAndPutKnowsTheRevisionsFromTheStart() {
    run(Op.FILL, 0);
    var result = run(Op.CAS, 0);
    assertTrue(result.done() > 10, result.json());
    // Two of the eight clients may meet on one of the keys, no more.
    assertTrue(result.lost() < result.done() / 4, result.json());
  }

  @Test
  void theCommandPrintsJson() {
    var out = new StringWriter();
    int exit =
        Bench.execute(
            new PrintWriter(out),
            "load",
            "fill",
            "--keys=50",
            "--endpoints=" + server.endpoint(),
            "--json");
    assertEquals(0, exit);
    assertTrue(out.toString().startsWith("{\"op\":\"fill\","), out.toString());
    assertTrue(out.toString().contains("\"operations\":50,"), out.toString());
  }

  @ParameterizedTest
  @ValueSource(
      strings = {
        "--endpoints=localhost",
        "--endpoints=127.0.0.1:x",
        "--connections=0",
        "--clients=0",
        "--keys=0",
        "--key-size=5",
        "--server-pids=99999999"
      })
  void aWrongOptionIsAUsageError(String option) {
    assertEquals(2, put(option));
  }

  @Test
  void anHttpsEndpointGetsTlsAndTheMeasurementWaitsForItsAnswer() throws Exception {
    try (var silent = new ServerSocket(0, 1, InetAddress.getLoopbackAddress())) {
      silent.setSoTimeout(30_000);
      var endpoint = "--endpoints=https://127.0.0.1:" + silent.getLocalPort();
      var exit = CompletableFuture.supplyAsync(() -> put(endpoint, "--connections=1"));
      try (var accepted = silent.accept()) {
        int tlsHandshake = 22;
        assertEquals(tlsHandshake, accepted.getInputStream().read());
        assertThrows(TimeoutException.class, () -> exit.get(3, TimeUnit.SECONDS));
      }
      assertEquals(1, exit.get());
      // Only calls that end within the measurement are counted.
      assertTrue(printed.toString().contains("UNAVAILABLE"), printed.toString());
    }
  }

  @Test
  void aLedgerIsWrittenAndVerifiedWithAClientCertificate() throws Exception {
    var ca = new TestCa(folder, "ca");
    var own = ca.issue("both");
    var security =
        TlsServerCredentials.newBuilder()
            .keyManager(own.certificate().toFile(), own.key().toFile())
            .trustManager(ca.file().toFile())
            .clientAuth(TlsServerCredentials.ClientAuth.REQUIRE);
    try (var secure = new TinyServer(security.build())) {
      var common =
          List.of(
              folder.resolve("ledger").toString(),
              "--endpoints=" + secure.endpoint(),
              "--cacert=" + ca.file(),
              "--cert=" + own.certificate(),
              "--key=" + own.key());
      assertEquals(
          0, execute(common, "ledger", "--duration=1", "--attempt=30000", "--patience=30000"));
      assertFalse(secure.data.isEmpty());
      assertEquals(0, execute(common, "verify"), printed::toString);
    }
  }

  private int put(String... options) {
    return execute(List.of(options), "load", "put", "--warm-up=0", "--duration=2");
  }

  private int execute(List<String> last, String... first) {
    var arguments = Stream.concat(Stream.of(first), last.stream());
    return Bench.execute(new PrintWriter(printed), arguments.toArray(String[]::new));
  }

  @Test
  void aLedgerIsVerifiedAndALostWriteIsFound() throws IOException {
    var file = folder.resolve("ledger").toString();
    server.putsToRefuse.set(3);
    var out = new StringWriter();
    var write =
        Bench.execute(
            new PrintWriter(out),
            "ledger",
            file,
            "--endpoints=" + server.endpoint(),
            "--duration=0.3");
    assertEquals(0, write);
    assertTrue(out.toString().contains("given up      0"), out.toString());
    assertEquals(0, verify(file));

    synchronized (server) {
      server.data.remove(Files.readAllLines(Path.of(file)).getFirst().split(" ")[0]);
    }
    assertEquals(1, verify(file));
  }

  private int verify(String file) {
    var out = new StringWriter();
    int exit =
        Bench.execute(new PrintWriter(out), "verify", file, "--endpoint=" + server.endpoint());
    assertFalse(out.toString().isEmpty());
    return exit;
  }
}
