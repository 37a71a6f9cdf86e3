package dev.kelvin.testing;

import static java.nio.charset.StandardCharsets.UTF_8;

import java.io.IOException;
import java.io.InputStream;
import java.io.UncheckedIOException;
import java.time.Duration;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.FutureTask;

/** A program that a test has run to its end. */
@SuppressWarnings("ArrayRecordComponent")
public record Finished(int exit, byte[] bytes, String err) {
  private static final Duration PATIENCE = Duration.ofMinutes(5);

  /** What it wrote to standard output. */
  public String out() {
    return new String(bytes, UTF_8);
  }

  /** What it wrote to standard output. It must have succeeded. */
  public String ok() {
    if (exit != 0) {
      throw new AssertionError(toString());
    }
    return out();
  }

  @Override
  public String toString() {
    return "exit code %d: %s%s".formatted(exit, out(), err);
  }

  /**
   * Runs a program without input.
   *
   * @throws UncheckedIOException if it cannot be started
   */
  public static Finished run(ProcessBuilder program) {
    return run(program, new byte[0]);
  }

  /** A program that hangs is killed with its children, and fails the test. */
  public static Finished run(ProcessBuilder program, byte[] input) {
    try {
      var process = program.start();
      var out = read(process.getInputStream());
      var err = read(process.getErrorStream());
      try (var in = process.getOutputStream()) {
        in.write(input);
      }
      if (!process.waitFor(PATIENCE)) {
        process.descendants().forEach(ProcessHandle::destroyForcibly);
        process.destroyForcibly();
        throw new AssertionError("hangs: " + program.command());
      }
      return new Finished(process.exitValue(), out.get(), new String(err.get(), UTF_8));
    } catch (IOException e) {
      throw new UncheckedIOException(e);
    } catch (InterruptedException | ExecutionException e) {
      throw new AssertionError(e);
    }
  }

  private static FutureTask<byte[]> read(InputStream stream) {
    var bytes = new FutureTask<>(stream::readAllBytes);
    Thread.ofPlatform().daemon().start(bytes);
    return bytes;
  }
}
