package dev.kelvin.backup.command;

import static org.junit.jupiter.api.Assertions.assertTrue;

import dev.kelvin.checker.process.FreePorts;
import dev.kelvin.checker.process.Poll;
import dev.kelvin.checker.process.ServerProcess;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.net.InetAddress;
import java.net.Socket;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.function.BooleanSupplier;

/** A process that listens on a port of loopback. It can be killed and started again. */
class Daemon implements AutoCloseable {
  final int port = FreePorts.take();
  private final Path log;
  private ProcessBuilder command;
  private Process process;

  Daemon(Path directory) throws IOException {
    log = Files.createTempFile(directory, "daemon", ".log");
  }

  final void start(List<String> words, Map<String, String> variables) throws Exception {
    command =
        ServerProcess.command(words)
            .redirectErrorStream(true)
            .redirectOutput(ProcessBuilder.Redirect.appendTo(log.toFile()));
    command.environment().keySet().removeIf(name -> name.startsWith("AWS_"));
    command.environment().putAll(variables);
    startAgain();
  }

  final void startAgain() throws Exception {
    process = command.start();
    await(
        "listening",
        () -> {
          try (var socket = new Socket(InetAddress.getLoopbackAddress(), port)) {
            return socket.isConnected();
          } catch (IOException e) {
            return false;
          }
        });
  }

  final void await(String what, BooleanSupplier condition) throws Exception {
    await(what, Duration.ofSeconds(90), condition);
  }

  final void await(String what, Duration limit, BooleanSupplier condition) throws Exception {
    Poll.until(
        () -> what + "\n" + output(),
        limit,
        () -> {
          boolean alive = process.isAlive();
          boolean holds = condition.getAsBoolean();
          assertTrue(holds || alive, () -> "not " + what + "\n" + output());
          return holds;
        });
  }

  final String output() {
    try {
      return Files.readString(log);
    } catch (IOException e) {
      throw new UncheckedIOException(e);
    }
  }

  /** Sends SIGTERM, and returns the exit code. */
  final int stop() throws InterruptedException {
    process.destroy();
    return process.waitFor();
  }

  final void kill() {
    process.destroyForcibly().onExit().join();
  }

  @Override
  public final void close() {
    kill();
  }
}
