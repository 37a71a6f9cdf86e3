package dev.kelvin.error;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.function.Executable;
import org.junit.jupiter.api.io.TempDir;

class FileErrorsTest {
  @TempDir Path dir;

  private static String reason(Path named, Executable action) {
    return FileErrors.reason(named, assertThrows(IOException.class, action));
  }

  @Test
  void theReasonIsThatOfTheOperatingSystem() throws Exception {
    var file = dir.resolve("file");
    assertEquals("No such file or directory", reason(file, () -> Files.readString(file)));
    Files.createFile(file);
    assertEquals("File exists", reason(file, () -> Files.createDirectories(file)));
    var below = file.resolve("below");
    assertEquals("Not a directory", reason(below, () -> Files.createFile(below)));
    assertEquals("Is a directory", reason(dir, () -> Files.readString(dir)));
  }

  @Test
  void anotherFileIsNamed() {
    var file = dir.resolve("file");
    assertEquals(file + ": No such file or directory", reason(dir, () -> Files.readString(file)));
  }
}
