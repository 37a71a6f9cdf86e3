package dev.kelvin.process;

import static org.junit.jupiter.api.Assertions.assertTrue;

import dev.kelvin.checker.process.NodeProcess;
import dev.kelvin.testing.Finished;
import dev.kelvin.testing.Tools;
import java.nio.file.Path;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** The programs in examples/, with the commands of docs/examples.md, on a real node. */
@Tag("beside-others")
@Tag("slow")
@Timeout(360)
class ExamplesIT {
  @TempDir static Path dir;
  @AutoClose private static NodeProcess node;

  @BeforeAll
  static void start() {
    node = new NodeProcess(dir, "n1");
    node.start("--bootstrap").awaitReady();
  }

  @ParameterizedTest
  @CsvSource({"go, go", "java, mvn", "python, python3"})
  void printsWhatTheManualShows(String language, String tool) throws Exception {
    Tools.assumeOnPath(tool);
    var steps = DocumentSession.read(Path.of("..", "docs", "examples.md"));
    var step = steps.stream().filter(s -> s.command().startsWith(tool)).findAny().orElseThrow();
    var command = step.command().replace("127.0.0.1:2379", node.clientAddress());
    var shell =
        new ProcessBuilder("sh", "-c", "rm -rf target && " + command)
            .directory(Path.of("..", "examples", language).toFile());
    // Go then needs no C compiler, and reuses what it has compiled for etcd's own programs.
    shell.environment().put("CGO_ENABLED", "0");
    shell.environment().put("JDK_JAVA_OPTIONS", "-XX:TieredStopAtLevel=1 -XX:+UseSerialGC");
    var printed = Finished.run(shell).ok();
    // The build tools can print something first.
    assertTrue(printed.strip().endsWith(steps.getFirst().output()), printed);
  }
}
