package dev.kelvin.app.options;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.util.Map;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

class SingleNodeTest {
  private static Options options(String host, Map<String, String> environment) {
    return OptionParser.parse(
        OptionSources.merge(Map.of(ServerOption.SINGLE_NODE, host), environment, null));
  }

  @Test
  void clientsReachItAndOtherNodesDoNot() {
    var options = options("0.0.0.0", Map.of());
    assertTrue(options.singleNode());
    assertEquals(new Address("0.0.0.0", 2379), options.listenAddresses().client());
    assertEquals(new Address("0.0.0.0", 2381), options.listenAddresses().http());
    assertEquals(new Address("127.0.0.1", 2380), options.listenAddresses().peer());
    assertEquals("http://127.0.0.1:2379", options.advertisedAddresses().clientUrls().getFirst());
  }

  @Test
  void addressesThatAreGivenWin() {
    var options =
        options(
            "::",
            Map.of("KELVIN_LISTEN_CLIENT", "0.0.0.0:1", "KELVIN_LISTEN_HTTP", "127.0.0.1:2381"));
    assertEquals(new Address("0.0.0.0", 1), options.listenAddresses().client());
    assertEquals(new Address("127.0.0.1", 2381), options.listenAddresses().http());
    assertEquals("http://127.0.0.1:1", options.advertisedAddresses().clientUrls().getFirst());
  }

  /** These start as without the option: an empty disk founds nothing, or what they say. */
  @ParameterizedTest
  @CsvSource({
    "KELVIN_JOIN, a:2380",
    "KELVIN_BOOTSTRAP, true",
    "KELVIN_LISTEN_PEER, 127.0.0.1:22380",
  })
  void itHasNoEffectOnANodeThatBelongsToOthers(String variable, String value) {
    var options = options("0.0.0.0", Map.of(variable, value));
    assertFalse(options.singleNode());
    assertEquals(new Address("127.0.0.1", 2379), options.listenAddresses().client());
  }

  @ParameterizedTest
  @ValueSource(strings = {"", "true", "a b"})
  void aHostThatIsNoneIsRefused(String host) {
    var refusal = assertThrows(OptionException.class, () -> options(host, Map.of()));
    assertTrue(refusal.getMessage().startsWith("--single-node: must be "), refusal.getMessage());
  }
}
