package dev.kelvin.bench.client;

import dev.kelvin.checker.process.Poll;
import java.io.Closeable;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.concurrent.Callable;

/** A command that runs in the background, with its output in a file. */
public record Agent(Process process, Path log) implements Closeable {
  private static final Duration PATIENCE = Duration.ofMinutes(10);

  public void awaitOutput(String text) throws IOException {
    await(text, () -> Files.readString(log).contains(text));
  }

  /** Waits for something that the command brings about. */
  public void await(String what, Callable<Boolean> condition) throws IOException {
    Poll.until(() -> what, PATIENCE, () -> !process.isAlive() || condition.call());
    if (!process.isAlive()) {
      throw new IllegalStateException("ended before " + what + ": " + Files.readString(log));
    }
  }

  @Override
  public void close() {
    process.destroyForcibly().onExit().join();
  }
}
