package dev.kelvin.app.options;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Map;
import org.jspecify.annotations.NullMarked;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** A remark or an empty variable starts no new, empty cluster. */
@NullMarked
class OptionSlipsTest {
  @TempDir Path dir;

  private Options options(String line, Map<String, String> environment) throws IOException {
    var file = Files.writeString(dir.resolve("kelvin.conf"), line);
    return OptionParser.parse(OptionSources.merge(Map.of(), environment, file));
  }

  private void assertRefused(String part, String line, Map<String, String> environment) {
    var refusal = assertThrows(OptionException.class, () -> options(line, environment));
    assertTrue(refusal.getMessage().contains(part), refusal.getMessage());
  }

  @ParameterizedTest
  @ValueSource(
      strings = {"/d  # SSD", "/d\t#SSD", "/d# SSD", "/d ; SSD", "/d // SSD", "'/d' # the 'SSD'"})
  void aRemarkAfterAValueIsRefused(String value) {
    assertRefused("has a remark", "kelvin.data-dir=" + value, Map.of());
    assertRefused("has a remark", "", Map.of("KELVIN_DATA_DIR", value));
  }

  @Test
  void theSameCharactersCanBeMeant() throws IOException {
    assertEquals(Path.of("/d # SSD"), options("kelvin.data-dir='/d # SSD'", Map.of()).dataDir());
    assertEquals(Path.of("/d#1"), options("kelvin.data-dir=/d#1", Map.of()).dataDir());
    assertEquals(Path.of("/d "), options("", Map.of("KELVIN_DATA_DIR", "'/d '")).dataDir());
  }

  @Test
  void aLineEndInAVariableNamesNoOtherDirectory() {
    assertRefused("a space or a line end", "", Map.of("KELVIN_DATA_DIR", "/d\r"));
  }

  @ParameterizedTest
  @ValueSource(strings = {"DATA_DIR", "JOIN", "INITIAL_CLUSTER", "FROM_SNAPSHOT"})
  void anEmptyVariableIsRefused(String name) {
    var variable = "KELVIN_" + name;
    assertRefused(variable + ": ", "kelvin.single-node=127.0.0.1", Map.of(variable, ""));
  }
}
