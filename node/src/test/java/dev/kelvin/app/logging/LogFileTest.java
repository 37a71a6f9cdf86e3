package dev.kelvin.app.logging;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;

import dev.kelvin.app.options.LogTarget;
import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.FileTime;
import java.util.List;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class LogFileTest {
  @TempDir Path dir;

  @ParameterizedTest
  @CsvSource({"1, 0", "0, 7"})
  void aFullFileIsRenamedAndOnlyOldLogsAreDeleted(int maxFiles, int maxDays) throws IOException {
    var path = Files.writeString(dir.resolve("etcd.log"), "one\n");
    var old = Files.createFile(dir.resolve("etcd-2020-01-01T00-00-00.000.log"));
    var other = Files.createFile(dir.resolve("etcd-audit.log"));
    for (var file : List.of(old, other)) {
      Files.setLastModifiedTime(file, FileTime.fromMillis(0));
    }
    var console = new ByteArrayOutputStream();
    var log = new LogFile(path, new LogTarget.Rotation(10, maxFiles, maxDays), console, true);
    log.write("two\n".getBytes(UTF_8));
    log.write("three\n".getBytes(UTF_8));

    assertEquals("two\nthree\n", console.toString(UTF_8));
    assertFalse(Files.exists(old));
    try (var files = Files.list(dir)) {
      var left = files.sorted().toList();
      assertEquals(List.of(other, path), left.subList(1, left.size()));
      assertEquals("one\ntwo\nthree\n", Files.readString(left.getFirst()) + Files.readString(path));
    }
  }

  @Test
  void theConsoleGetsOnlyWhatTheFileDoesNotTake() throws IOException {
    var console = new ByteArrayOutputStream();
    for (var path : List.of(dir.resolve("etcd.log"), Path.of("/dev/full"))) {
      new LogFile(path, new LogTarget.Rotation(0, 0, 0), console, false)
          .write(path.toString().getBytes(UTF_8));
    }
    assertEquals("/dev/full", console.toString(UTF_8));
  }
}
