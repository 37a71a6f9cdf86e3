package dev.kelvin.app.options;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import dev.kelvin.config.GuardSettings.Clients;
import java.nio.file.Path;
import java.util.HashMap;
import java.util.Locale;
import java.util.Map;
import org.jspecify.annotations.NullMarked;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

@NullMarked
class ExposureTest {
  @TempDir Path dir;

  private Options options(String line) {
    var variables = new HashMap<>(Map.of("KELVIN_DATA_DIR", dir.toString()));
    for (var word : line.replace("TLS", "cert-file=c key-file=k").split(" ", -1)) {
      var pair = word.split("=", 2);
      variables.put("KELVIN_" + pair[0].toUpperCase(Locale.ROOT).replace('-', '_'), pair[1]);
    }
    return OptionParser.parse(OptionSources.merge(Map.of(), variables, null));
  }

  @ParameterizedTest
  @ValueSource(
      strings = {
        "single-node=0.0.0.0",
        "listen-client=127.0.0.1:1,10.0.0.1:1",
        "listen-peer=10.0.0.1:1",
        "listen-http=[::]:1",
        "listen-cache=10.0.0.1:1",
        "listen-json=10.0.0.1:1",
        "listen-client=10.0.0.1:1 TLS",
        "listen-client=10.0.0.1:1 TLS trusted-ca-file=a tls-optional=true",
        "listen-client=https://127.0.0.1:1,http://10.0.0.1:1 TLS trusted-ca-file=a"
      })
  void aNewMemberThatWouldLetEverybodyInIsRefused(String line) {
    var refusal = assertThrows(OptionException.class, () -> Exposure.check(options(line)));
    assertTrue(String.valueOf(refusal.getMessage()).contains("--open"), refusal::toString);
  }

  @ParameterizedTest
  @CsvSource(
      delimiter = '|',
      value = {
        "single-node=localhost | ANYBODY",
        "listen-client=[::1]:1 listen-metrics=0.0.0.0:2 | ANYBODY",
        "listen-http=0.0.0.0:1 http-metrics-only=true | ANYBODY",
        "single-node=0.0.0.0 open=true | ANYBODY",
        "single-node=0.0.0.0 root-password=secret | ANYBODY",
        "listen-peer=10.0.0.1:1 open=true | ANYBODY",
        "listen-peer=10.0.0.1:1 root-password=secret | LOCAL",
        "listen-client=10.0.0.1:1 TLS trusted-ca-file=a | CERTIFIED",
        "listen-client=https://10.0.0.1:1,http://127.0.0.1:1 TLS trusted-ca-file=a | CERTIFIED"
      })
  void othersStart(String line, Clients clients) {
    var options = options(line);
    Exposure.check(options);
    assertEquals(clients, options.guards().clients());
  }
}
