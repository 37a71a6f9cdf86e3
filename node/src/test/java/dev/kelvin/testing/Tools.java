package dev.kelvin.testing;

import static org.junit.jupiter.api.Assumptions.assumeTrue;

import java.io.File;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.stream.Stream;

/** Programs that some tests need, and that a machine may lack. */
public final class Tools {
  private Tools() {}

  /**
   * Skips the test if a program is missing. {@code scripts/run-tests} lists the test and the
   * reason.
   */
  public static void assumeOnPath(String... programs) {
    Stream.of(programs).forEach(Tools::find);
  }

  /** The same for one program, whose file it returns. */
  public static Path find(String program) {
    var file =
        Stream.of(System.getenv("PATH").split(File.pathSeparator))
            .map(directory -> Path.of(directory, program))
            .filter(Files::isExecutable)
            .findFirst();
    assumeTrue(file.isPresent(), program + " is not on PATH");
    return file.get();
  }
}
