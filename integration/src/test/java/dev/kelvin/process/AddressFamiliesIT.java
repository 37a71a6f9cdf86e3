package dev.kelvin.process;

import static org.junit.jupiter.api.Assumptions.assumeTrue;

import dev.kelvin.checker.process.FreePorts;
import dev.kelvin.checker.process.NodeProcess;
import dev.kelvin.checker.process.Poll;
import dev.kelvin.checker.process.ServerProcess;
import java.io.IOException;
import java.net.InetAddress;
import java.net.NetworkInterface;
import java.net.Socket;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import org.jspecify.annotations.NullMarked;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** Each listener at [::] serves all address families that its host has. */
@NullMarked
@Tag("slow")
class AddressFamiliesIT {
  @TempDir Path dir;

  private static boolean accepts(String host, int port) {
    try (var _ = new Socket(InetAddress.ofLiteral(host), port)) {
      return true;
    } catch (IOException e) {
      return false;
    }
  }

  private Process start(String name, List<String> words, boolean withIpv6) throws IOException {
    var line = new ArrayList<>(List.of(NodeProcess.KELVIN.toString()));
    line.addAll(words);
    var command = ServerProcess.command(line).redirectErrorStream(true);
    // With this, Java is as on a host without IPv6.
    command
        .environment()
        .put("KELVIN_JAVA_OPTS", "-Xmx256m -Djava.net.preferIPv4Stack=" + !withIpv6);
    return command.redirectOutput(dir.resolve(name + ".log").toFile()).start();
  }

  @ParameterizedTest
  @ValueSource(booleans = {false, true})
  void aMemberAndItsBackupAgentListenAtAllAddresses(boolean withIpv6) throws IOException {
    assumeTrue(
        !withIpv6 || NetworkInterface.getByInetAddress(InetAddress.ofLiteral("::1")) != null,
        "this host has no IPv6");
    var ports = new ArrayList<Integer>();
    var server =
        new ArrayList<>(
            List.of("server", "--bootstrap", "--open", "--data-dir=" + dir.resolve("data")));
    for (var listener : List.of("client", "peer", "http", "metrics", "cache", "json")) {
      ports.add(FreePorts.take());
      server.add("--listen-%s=[::]:%d".formatted(listener, ports.getLast()));
    }
    server.add("--advertise-peer=127.0.0.1:" + ports.get(1));
    server.add("--advertise-client=127.0.0.1:" + ports.getFirst());
    ports.add(FreePorts.take());
    var agent =
        List.of(
            "backup",
            "run",
            "file://" + Files.createDirectory(dir.resolve("backups")),
            "--work-dir=" + dir,
            "--endpoints=127.0.0.1:" + ports.getFirst(),
            "--listen=[::]:" + ports.getLast());

    var processes = List.of(start("member", server, withIpv6), start("agent", agent, withIpv6));
    try {
      for (var host : withIpv6 ? List.of("127.0.0.1", "::1") : List.of("127.0.0.1")) {
        for (int port : ports) {
          Poll.until(
              () -> "the port %d at %s; the logs are in %s".formatted(port, host, dir),
              Duration.ofMinutes(1),
              () -> accepts(host, port));
        }
      }
    } finally {
      processes.forEach(process -> process.destroyForcibly().onExit().join());
    }
  }
}
