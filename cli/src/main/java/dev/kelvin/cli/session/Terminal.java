package dev.kelvin.cli.session;

import java.io.File;
import java.io.IOException;
import java.io.RandomAccessFile;
import java.nio.charset.StandardCharsets;
import java.util.Optional;

/** The terminal of this process, if somebody sits at it. */
public final class Terminal {
  /**
   * The system property that tells whether standard error is a terminal. {@code bin/kelvin} sets
   * it.
   */
  private static final String PROPERTY = "kelvin.terminal";

  /** The terminal itself, wherever the standard streams lead. */
  private static final File DEVICE = new File("/dev/tty");

  private Terminal() {}

  public static boolean isThere() {
    return Boolean.getBoolean(PROPERTY);
  }

  /**
   * Asks for a password. The terminal does not show what is typed.
   *
   * @return empty if nobody can be asked
   */
  public static Optional<String> password(String question) {
    if (!isThere()) {
      return Optional.empty();
    }
    // This is for Ctrl-C.
    var restoring = new Thread(() -> echo(true));
    Runtime.getRuntime().addShutdownHook(restoring);
    try (var terminal = new RandomAccessFile(DEVICE, "rw")) {
      if (!echo(false)) {
        return Optional.empty();
      }
      terminal.write(question.getBytes(StandardCharsets.UTF_8));
      var typed = terminal.readLine();
      terminal.write('\n');
      // Each character is one byte. After Ctrl-D, there is no line.
      var bytes = typed == null ? new byte[0] : typed.getBytes(StandardCharsets.ISO_8859_1);
      return Optional.of(new String(bytes, StandardCharsets.UTF_8));
    } catch (IOException e) {
      return Optional.empty();
    } finally {
      echo(true);
      Runtime.getRuntime().removeShutdownHook(restoring);
    }
  }

  /** Asks a question, and returns whether the answer is yes. */
  public static boolean confirms(String question) throws IOException {
    try (var terminal = new RandomAccessFile(DEVICE, "rw")) {
      terminal.write((question + " [y/N] ").getBytes(StandardCharsets.UTF_8));
      var typed = terminal.readLine();
      return typed != null && typed.strip().matches("(?i)y|yes");
    }
  }

  /** Makes the terminal show what is typed, or not. Returns whether that worked. */
  private static boolean echo(boolean on) {
    try {
      var stty = new ProcessBuilder("stty", on ? "echo" : "-echo").redirectInput(DEVICE);
      return stty.start().waitFor() == 0;
    } catch (IOException e) {
      return false;
    } catch (InterruptedException e) {
      Thread.currentThread().interrupt();
      return false;
    }
  }
}
