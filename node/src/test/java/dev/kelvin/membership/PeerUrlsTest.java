package dev.kelvin.membership;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;

import dev.kelvin.store.model.ClusterState;
import dev.kelvin.store.model.Member;
import java.util.Collections;
import java.util.List;
import java.util.Set;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class PeerUrlsTest {
  @ParameterizedTest
  @CsvSource({
    "http://n1.example:2380, true",
    "http://127.0.0.1:2380, true",
    "http://[::1]:2380, true",
    "http://n1.example:2380/, false",
    "http://n1.example, false",
    "http://node_1:2380, true",
    "http://3f2a91:2380, true",
    "http://user@n1:2380, false",
    "https://n1.example:2380, true",
    "ftp://n1.example:2380, false",
    "n1.example:2380, false"
  })
  void onlyASchemeAHostAndAPort(String url, boolean valid) {
    assertEquals(valid, PeerUrls.valid(List.of(url)));
  }

  @Test
  void noneAndTooManyAndTooLongOnes() {
    assertFalse(PeerUrls.valid(List.of()));
    assertFalse(PeerUrls.valid(Collections.nCopies(101, "http://n1:2380")));
    assertFalse(PeerUrls.valid(List.of("http://" + "n".repeat(70_000) + ":2380")));
  }

  @Test
  void aMemberIsKnownByTheUrlThatItHadWithoutTls() {
    var member = new Member(1, "n1", List.of("http://n1:2380"), List.of(), false, 0, 0);
    var cluster = new ClusterState(1, List.of(member), Set.of(), List.of());
    assertEquals(
        List.of("http://n1:2380", "https://n2:2380"),
        PeerUrls.asKnown(List.of("https://n1:2380", "https://n2:2380"), cluster));
  }
}
