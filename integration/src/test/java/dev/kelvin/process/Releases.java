package dev.kelvin.process;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.junit.jupiter.api.Assertions.assertEquals;

import dev.kelvin.checker.process.NodeProcess;
import java.io.IOException;
import java.nio.file.Path;
import java.util.List;

/** The programs of releases, built from their commits. */
final class Releases {
  static final String LAST = "903562b5";
  static final String BEFORE_LAST = "39d6f011";

  private Releases() {}

  static Path launcher(String commit) throws IOException, InterruptedException {
    var builds = NodeProcess.KELVIN.resolveSibling("../scripts/released").toString();
    var build =
        NodeProcess.command(List.of(builds, commit))
            .redirectError(ProcessBuilder.Redirect.INHERIT)
            .start();
    var checkout = new String(build.getInputStream().readAllBytes(), UTF_8).strip();
    assertEquals(0, build.waitFor(), commit + " cannot be built; it said why");
    return Path.of(checkout, "bin", "kelvin");
  }
}
