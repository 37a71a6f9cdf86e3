package dev.kelvin.kubectl;

import java.io.IOException;
import java.lang.ProcessBuilder.Redirect;
import java.nio.file.Files;
import java.nio.file.Path;
import org.jspecify.annotations.NullMarked;

/** Files in a directory that only its owner can open, and that does not outlast this program. */
@NullMarked
final class TemporaryFiles implements AutoCloseable {
  /** The shell removes the directory when its input ends, so also if this program is killed. */
  private static final String GUARD = "trap '' INT HUP QUIT TERM; read -r _; rm -rf \"$1\"";

  private final Path directory;
  private final Process shell;

  TemporaryFiles() throws IOException {
    var parent = System.getenv().getOrDefault("TMPDIR", "");
    directory =
        Files.createTempDirectory(
            Path.of(parent.isEmpty() ? "/tmp" : parent).toAbsolutePath(), "kubectl-kelvin-");
    shell =
        new ProcessBuilder("/bin/sh", "-c", GUARD, "sh", directory.toString())
            .redirectError(Redirect.INHERIT)
            .start();
  }

  Path write(String name, String text) throws IOException {
    return Files.writeString(directory.resolve(name), text);
  }

  @Override
  public void close() throws IOException {
    shell.getOutputStream().close();
    shell.onExit().join();
  }
}
