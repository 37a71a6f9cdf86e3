package dev.kelvin.app.options;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import org.jspecify.annotations.NullMarked;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** Nothing that an editor hides becomes a part of root's password. */
@NullMarked
class PasswordFileTest {
  @TempDir Path dir;

  private String passwordIn(String text) throws IOException {
    return LoginOptionParser.passwordIn(Files.writeString(dir.resolve("password"), text));
  }

  @ParameterizedTest
  @ValueSource(
      strings = {"my word", "my word\n", "my word\n   \n", "my word\r\n\t", " \nmy word\n\n"})
  void blankLinesAreIgnored(String text) throws IOException {
    assertEquals("my word", passwordIn(text));
  }

  @ParameterizedTest
  @ValueSource(strings = {"", " \n", "hidden \n", "\thidden", "hidden\n# of root\n"})
  void anUnclearFileIsRefusedAndNotQuoted(String text) {
    var refusal = assertThrows(IllegalArgumentException.class, () -> passwordIn(text));
    var message = String.valueOf(refusal.getMessage());
    assertTrue(message.startsWith("must be a file with"), message);
    assertFalse(message.contains("hidden"), message);
  }
}
