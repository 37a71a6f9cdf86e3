package dev.kelvin.app.options;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.io.StringReader;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Map;
import java.util.Properties;
import org.junit.jupiter.api.Test;

/** The configuration file that packages install. */
class PackagedConfigurationTest {
  private static final Path FILE = Path.of("..", "packaging", "kelvin.conf");

  @Test
  void itIsValidAndRunsASingleNode() {
    var options = OptionParser.parse(OptionSources.merge(Map.of(), Map.of(), FILE));
    assertTrue(options.singleNode());
    assertEquals(Path.of("/var/lib/kelvin"), options.dataDir());
  }

  @Test
  void theLinesToUncommentHaveTheDefaults() throws Exception {
    var lines = Files.readAllLines(FILE).stream().filter(line -> line.startsWith("#kelvin."));
    var properties = new Properties();
    properties.load(new StringReader(String.join("\n", lines.map(l -> l.substring(1)).toList())));
    assertTrue(properties.size() > 5);
    properties.forEach(
        (name, value) ->
            assertEquals(
                ServerOption.byKey(name.toString().replaceFirst("^kelvin[.]", ""))
                    .orElseThrow()
                    .standard(),
                value,
                name.toString()));
  }
}
