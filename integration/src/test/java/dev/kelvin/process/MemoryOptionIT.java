package dev.kelvin.process;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import dev.kelvin.checker.process.NodeProcess;
import dev.kelvin.checker.process.Place;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.regex.Pattern;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

@Tag("slow")
class MemoryOptionIT {
  @TempDir Path dir;

  private NodeProcess node(String... launcher) {
    return new NodeProcess(dir, "n1", Place.onLoopback().startedBy(List.of(launcher)));
  }

  @ParameterizedTest
  @CsvSource({
    "-Dx=y, kelvin.memory=2GiB, 768, 224, 128",
    "-Xmx300m, kelvin.memory=2GiB kelvin.store-cache-size=8MiB, 300, 8, 128",
    "-Xmx300m, '', 300, 64, 64"
  })
  void explicitSizesWin(String javaOption, String lines, int heapMib, int cacheMib, int memtableMib)
      throws Exception {
    var file = Files.write(dir.resolve("my node.conf"), List.of(lines.split(" ")));
    try (var node = node("env", "KELVIN_JAVA_OPTS=" + javaOption)) {
      node.start("--bootstrap", "--config", file.toString()).awaitReady();
      var line =
          Pattern.compile(
                  "heap (\\d+) .*block cache %d, memtables %d;".formatted(cacheMib, memtableMib))
              .matcher(node.output());
      assertTrue(line.find(), node::output);
      // The JVM leaves a survivor space out.
      assertEquals(heapMib, Integer.parseInt(line.group(1)), heapMib / 8.0);
      assertEquals(143, node.stop());
    }
  }

  @Test
  void optionsFromAPipeAreNotLostSilently() throws Exception {
    try (var node = node("sh", "-c", "echo kelvin.root-password=secret | \"$@\"", "sh")) {
      node.start("--bootstrap", "--memory", "1GiB", "--config", "/dev/stdin");
      assertEquals(1, node.awaitExit());
      assertTrue(node.output().contains("put them into a file, not a pipe"), node::output);
    }
  }
}
