package dev.kelvin.operator.certificates;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertNotEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.time.Duration;
import java.time.Instant;
import java.util.List;
import java.util.Optional;
import org.junit.jupiter.api.Test;

class UserCertificateTest {
  /** As long as that of a KvTenant can be. */
  private static final String USER = "u".repeat(149);

  private final Instant now = Instant.now();
  private final CertificateFiles authority = OwnAuthority.create("old", now);
  private final CertificateFiles nodes = OwnAuthority.issue(authority, "node", List.of(), now);
  private final CertificateFiles present = OwnAuthority.issue(authority, USER, List.of(), now);

  private CertificateFiles next(CertificateFiles ofNodes, CertificateFiles ca) {
    return UserCertificate.of(Optional.of(present), USER, ofNodes, Optional.of(ca), now)
        .orElseThrow();
  }

  @Test
  void aUserTrustsANewCaAtOnceAndGetsItsCertificateAfterTheNodes() {
    var other = OwnAuthority.create("new", now);
    assertEquals(present.data(), next(nodes, other).data());
    assertEquals(
        Optional.empty(),
        UserCertificate.of(Optional.empty(), USER, nodes, Optional.of(other), now));

    var both = authority.authorities().and(other.authorities());
    assertEquals(present.trusting(both).data(), next(nodes.trusting(both), other).data());

    var moved = next(OwnAuthority.issue(other, "node", List.of(), now).trusting(both), other);
    assertTrue(moved.isFrom(other.authorities()));
    assertEquals(both.digests(), moved.authorities().digests());
  }

  @Test
  void aCertificateIsReplacedLongBeforeItExpiresAndForAnotherUser() {
    var old = OwnAuthority.issue(authority, USER, List.of(), now.minus(Duration.ofDays(250)));
    var ofOther = OwnAuthority.issue(authority, "other", List.of(), now);
    for (var files : List.of(old, ofOther)) {
      assertNotEquals(
          files.data(),
          UserCertificate.of(Optional.of(files), USER, nodes, Optional.of(authority), now)
              .orElseThrow()
              .data());
    }
  }
}
