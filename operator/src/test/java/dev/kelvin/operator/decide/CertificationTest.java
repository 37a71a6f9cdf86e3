package dev.kelvin.operator.decide;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertNotEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import dev.kelvin.operator.decide.Condition.Type;
import dev.kelvin.operator.facts.Tls;
import dev.kelvin.operator.facts.Tls.Certificates;
import dev.kelvin.operator.facts.Tls.Mode;
import java.time.Duration;
import java.util.Optional;
import java.util.Set;
import org.junit.jupiter.api.Test;

class CertificationTest {
  private static final Duration DAY = Duration.ofDays(1);

  /** Certificates of the first CA for a year, of which so many days are over. */
  private static Certificates certificates(int daysOver, String origin, String... authorities) {
    var begin = Given.NOW.minus(DAY.multipliedBy(daysOver));
    return new Certificates(
        Set.of(authorities),
        Set.of(authorities[0]),
        origin,
        begin,
        begin.plus(DAY.multipliedBy(365)));
  }

  private static Certificates fresh(String... authorities) {
    return certificates(0, "names", authorities);
  }

  private static Tls tls(
      Mode wanted, Mode there, Certificates source, Certificates issued, boolean inUse) {
    return new Tls(
        wanted,
        there,
        Set.of(there),
        true,
        "",
        Optional.ofNullable(source),
        Optional.ofNullable(issued),
        inUse,
        false);
  }

  private static Given given(Tls tls) {
    var given = Given.cluster(3);
    given.tls = tls;
    return given;
  }

  private static Given issued(Certificates source, Certificates issued, boolean inUse) {
    return given(tls(Mode.REQUIRED, Mode.REQUIRED, source, issued, inUse));
  }

  @Test
  void aNewClusterGetsItsCertificatesBeforeItsPods() {
    var given = Given.unfounded(3);
    given.set = false;
    given.pods.clear();
    given.claims.clear();
    given.tls = tls(Mode.REQUIRED, Mode.OFF, null, null, false);
    assertEquals(new Step.CreateAuthority(), given.step());
    given.tls = tls(Mode.REQUIRED, Mode.OFF, fresh("a"), null, false);
    assertEquals(new Step.ApplyCertificates(true), given.step());
    given.tls =
        new Tls(
            Mode.REQUIRED,
            Mode.OFF,
            Set.of(),
            true,
            "",
            Optional.of(fresh("a")),
            Optional.of(fresh("a")),
            false,
            false);
    assertEquals(new Step.ApplyChildren(3, 10, false, Mode.REQUIRED), given.step());
  }

  /** What the pod template is to have, if a cluster with one kind of pods is to have another. */
  private static Mode next(Mode there, Mode wanted) {
    var given = given(tls(wanted, there, fresh("a"), fresh("a"), true));
    return given.step() instanceof Step.ApplyChildren apply ? apply.tls() : there;
  }

  @Test
  void aRunningClusterChangesByPodsThatTakeBoth() {
    assertEquals(Mode.OPTIONAL, next(Mode.OFF, Mode.REQUIRED));
    assertEquals(Mode.REQUIRED, next(Mode.OPTIONAL, Mode.REQUIRED));
    assertEquals(Mode.OPTIONAL, next(Mode.REQUIRED, Mode.OFF));
    assertEquals(Mode.OFF, next(Mode.OPTIONAL, Mode.OFF));
    assertEquals(Mode.OPTIONAL, next(Mode.OFF, Mode.OPTIONAL));
  }

  @Test
  void theSecondChangeWaitsForTheLastPodOfTheFirst() {
    var given = Given.cluster(3);
    given.outdated(0);
    given.tls =
        new Tls(
            Mode.REQUIRED,
            Mode.OPTIONAL,
            Set.of(Mode.OFF, Mode.OPTIONAL),
            true,
            "",
            Optional.of(fresh("a")),
            Optional.of(fresh("a")),
            true,
            false);
    assertFalse(given.step() instanceof Step.ApplyChildren, given.step()::toString);
  }

  @Test
  void aNewStatefulSetFitsThePodsOfTheLastOne() {
    var given =
        given(
            new Tls(
                Mode.OFF,
                Mode.OFF,
                Set.of(Mode.REQUIRED, Mode.OPTIONAL),
                true,
                "",
                Optional.of(fresh("a")),
                Optional.of(fresh("a")),
                true,
                false));
    given.set = false;
    assertEquals(new Step.ApplyChildren(3, 10, false, Mode.OPTIONAL), given.step());
  }

  @Test
  void podsThatGiveUpTlsStillMountCertificates() {
    var given = given(tls(Mode.OFF, Mode.REQUIRED, fresh("a"), null, false));
    assertEquals(new Step.ApplyCertificates(true), given.step());
  }

  @Test
  void certificatesAreRenewedLongBeforeTheyExpire() {
    var source = fresh("a");
    assertEquals("AsSpecified", issued(source, certificates(200, "names", "a"), false).waits());
    var due = issued(source, certificates(250, "names", "a"), false);
    assertEquals(new Step.ApplyCertificates(true), due.step(), "nobody has to be waited for");
    var renamed = issued(source, certificates(1, "other names", "a"), false);
    assertEquals(new Step.ApplyCertificates(true), renamed.step());
  }

  @Test
  void aNewCaIsTrustedByAllBeforeItCertifiesAnybody() {
    var source = fresh("b");
    assertEquals(new Step.ApplyCertificates(false), issued(source, fresh("a"), true).step());
    assertEquals("AsSpecified", issued(source, fresh("a", "b"), true).waits());
    var due = certificates(250, "names", "a", "b");
    assertEquals("AsSpecified", issued(source, due, false).waits());
    assertEquals(new Step.ApplyCertificates(true), issued(source, due, true).step());
  }

  /** A certificate in a Secret of somebody else, whose {@code ca.crt} has these CAs. */
  private static Certificates provided(String origin, String... authorities) {
    var all = Set.of(authorities);
    return new Certificates(all, all, origin, Given.NOW, Given.NOW.plus(DAY.multipliedBy(365)));
  }

  private static Given copied(Certificates source, Certificates issued, boolean inUse) {
    var mode = Mode.REQUIRED;
    return given(
        new Tls(
            mode,
            mode,
            Set.of(mode),
            false,
            "",
            Optional.of(source),
            Optional.of(issued),
            inUse,
            false));
  }

  @Test
  void aProvidedCertificateWaitsUntilAllTrustTheCaThatCameWithIt() {
    var source = provided("second", "a", "b");
    var trusting = certificates(1, "first", "a", "b");
    assertEquals("AsSpecified", copied(source, trusting, false).waits());
    var next = new Step.ApplyCertificates(true);
    assertEquals(next, copied(source, trusting, true).step());
    assertEquals(next, copied(source, provided("first", "a", "b"), false).step());
  }

  @Test
  void aCaThatIsRemovedFromAProvidedCertificateIsRemovedEverywhere() {
    var given = copied(provided("first", "b"), provided("first", "a", "b"), true);
    assertEquals(new Step.ApplyCertificates(true), given.step());
  }

  @Test
  void aNodeThatStaysAwayHoldsUpNoNewCa() {
    var given = issued(fresh("b"), certificates(250, "names", "a", "b"), true);
    var next = new Step.ApplyCertificates(true);
    given.lose(2);
    assertNotEquals(next, given.step(), "it may be back at once");
    given.pod(2).unreachable = Given.NOW.minus(DAY);
    assertEquals(next, given.step());
    given.pod(1).unreachable = Given.NOW.minus(DAY);
    assertNotEquals(next, given.step(), "the operator may be cut off");
  }

  /** People delete their Secret to have all certificates renewed. */
  @Test
  void applicationsWithoutACertificateWaitForNoSilentNode() {
    var given = issued(fresh("b"), certificates(1, "", "a", "b"), true);
    given.lose(2);
    assertEquals(new Step.ApplyCertificates(true), given.step());
  }

  @Test
  void expiredCertificatesAreReplacedWithoutWaitingForNodes() {
    var expired = certificates(366, "names", "a", "b");
    assertEquals(new Step.ApplyCertificates(true), issued(fresh("b"), expired, false).step());
  }

  @Test
  void aCaThatIsOldIsReplaced() {
    var old = certificates(250, "names", "a");
    assertEquals(new Step.CreateAuthority(), issued(old, fresh("a"), true).step());
  }

  @Test
  void certificatesThatExpireSoonAreReported() {
    var given = issued(fresh("b"), certificates(350, "names", "a", "b"), false);
    var degraded = given.condition(Type.DEGRADED);
    assertTrue(degraded.holds());
    assertEquals("CertificatesExpire", degraded.reason());
  }

  @Test
  void aClusterWithoutUsableCertificatesStaysAsItIsAndSaysWhy() {
    var given =
        given(
            new Tls(
                Mode.REQUIRED,
                Mode.OFF,
                Set.of(Mode.OFF),
                true,
                "Secret demo-ca-tls is somebody else's",
                Optional.empty(),
                Optional.empty(),
                false,
                false));
    assertEquals("CertificatesUnusable", given.waits());
    assertTrue(given.condition(Type.STALLED).holds());
    assertTrue(given.condition(Type.AVAILABLE).holds());
  }
}
