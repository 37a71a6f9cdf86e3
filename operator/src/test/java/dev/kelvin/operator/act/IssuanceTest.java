package dev.kelvin.operator.act;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertNotEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import dev.kelvin.operator.certificates.CertificateFiles;
import dev.kelvin.operator.certificates.OwnAuthority;
import dev.kelvin.operator.children.Children;
import dev.kelvin.operator.children.Names;
import dev.kelvin.operator.crd.KvCluster;
import dev.kelvin.operator.facts.Facts;
import dev.kelvin.operator.facts.Placement;
import dev.kelvin.operator.facts.Tls;
import dev.kelvin.operator.observe.AuthReading;
import dev.kelvin.operator.observe.Observation;
import dev.kelvin.operator.observe.Secrets;
import dev.kelvin.operator.observe.TaskReading;
import dev.kelvin.tls.CertificateNames;
import io.fabric8.kubernetes.api.model.Secret;
import io.fabric8.kubernetes.api.model.SecretBuilder;
import io.fabric8.kubernetes.client.utils.Serialization;
import java.time.Duration;
import java.time.Instant;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;

class IssuanceTest {
  private static final Instant NOON = Instant.parse("2026-01-01T12:00:00Z");
  private static final Children CHILDREN = new Children("kelvin", "1.2.3", "kelvin-system");

  private KvCluster cluster = cluster("{extraNames: [db.example.org, \"fd00::1\"]}");
  private Secret source;
  private Secret clientSource;
  private Secret nodes;
  private Secret clients;

  private static KvCluster cluster(String tls) {
    return Serialization.unmarshal(
        """
        apiVersion: kelvin.dev/v1alpha1
        kind: KvCluster
        metadata:
          {name: demo, namespace: shop, uid: u-1, creationTimestamp: "2026-01-01T00:00:00Z"}
        spec: {tls: %s}
        """
            .formatted(tls),
        KvCluster.class);
  }

  private Observation seen() {
    return new Observation(
        cluster,
        "",
        null,
        null,
        List.of(),
        List.of(),
        "",
        Set.of(),
        Map.of(),
        new Secrets(source, clientSource, nodes, clients, true, Optional.empty()),
        AuthReading.NONE,
        Map.of(),
        TaskReading.NONE,
        Placement.UNKNOWN);
  }

  private void issue(boolean renewed) {
    var made = Issuance.certificates(seen(), renewed, NOON);
    clients = made.getFirst();
    nodes = made.getLast();
  }

  private Tls facts() {
    return allFacts().tls();
  }

  private Facts allFacts() {
    return seen().facts(CHILDREN, List.of(), List.of(), "", NOON, 1);
  }

  private Set<String> trusted() {
    return facts().issued().orElseThrow().authorities();
  }

  private static CertificateFiles files(Secret secret) {
    return CertificateFiles.usable(secret).orElseThrow();
  }

  @BeforeEach
  void begin() {
    source = Issuance.authority(seen(), NOON);
    issue(true);
  }

  @Test
  void newCertificatesAreAsTheSpecSays() throws Exception {
    var issued = facts().issued().orElseThrow();
    assertEquals(facts().source().orElseThrow().origin(), issued.origin());
    assertEquals(NOON.plus(Duration.ofDays(365)), issued.end());
    var names = CertificateNames.of(files(nodes).credential().chain().getFirst());
    for (var name :
        List.of("demo-client", "*.demo-peers.shop.svc", "db.example.org", "fd00:0:0:0:0:0:0:1")) {
      assertTrue(names.contains(name), names::toString);
    }
    assertEquals(List.of(), CertificateNames.of(files(clients).credential().chain().getFirst()));
  }

  @Test
  void anOldCaStaysTrustedUntilItsCertificatesAreGone() {
    var old = trusted();
    var certificate = files(nodes).certificate();
    source = Issuance.authority(seen(), NOON.plusSeconds(1));
    var both = new HashSet<>(old);
    both.addAll(facts().source().orElseThrow().authorities());

    issue(false);
    assertEquals(both, trusted());
    assertEquals(both, files(clients).authorities().digests());
    assertEquals(certificate.text(), files(nodes).certificate().text());
    issue(true);
    assertEquals(both, trusted(), "applications may still have old certificates");
    assertNotEquals(certificate.text(), files(nodes).certificate().text());
    issue(true);
    assertEquals(facts().source().orElseThrow().authorities(), trusted());
  }

  /** A Secret of somebody else, with a certificate for these hosts. */
  private Secret given(String... hosts) {
    var now = Instant.now();
    var files = OwnAuthority.issue(OwnAuthority.create("mine", now), "mine", List.of(hosts), now);
    return Children.certificate(cluster, "mine", Map.of(), files.data());
  }

  @Test
  void aCertificateThatTheSpecNamesIsForTheNodesAlone() {
    var before = files(clients).certificate().text();
    cluster = cluster("{secretName: mine}");
    source = given("*.demo-peers.shop.svc");
    assertEquals("", facts().trouble());
    var made = Issuance.certificates(seen(), true, NOON);
    assertEquals(1, made.size());
    assertEquals(files(source).certificate().text(), files(made.getFirst()).certificate().text());
    assertEquals(before, files(clients).certificate().text());
  }

  @Test
  void aCertificateThatNodesWouldRefuseIsNotTaken() {
    cluster = cluster("{secretName: mine}");
    source = given("demo-0.demo-peers.shop.svc", "demo-1.demo-peers.shop.svc");
    assertEquals(
        "tls.crt of Secret mine is for demo-0.demo-peers.shop.svc, demo-1.demo-peers.shop.svc,"
            + " and must also be for demo-2.demo-peers.shop.svc",
        facts().trouble());
    source = null;
    assertEquals("there is no Secret mine", facts().trouble());
    assertEquals(Optional.empty(), facts().source());
  }

  @Test
  void aCertificateThatLacksTheSpareIsARisk() {
    cluster = cluster("{secretName: mine}");
    source = given("*.demo-peers.shop.svc");
    assertFalse(allFacts().wanted().slips().toString().contains("SpareNotCertified"));
    source =
        given(
            "demo-0.demo-peers.shop.svc",
            "demo-1.demo-peers.shop.svc",
            "demo-2.demo-peers.shop.svc");
    var said = allFacts().wanted().slips().getLast().message();
    assertTrue(said.endsWith("add the name demo-3.demo-peers.shop.svc"), said);
  }

  /** What people do last when they change to another CA. */
  @Test
  void aCaThatIsRemovedFromTheSecretOfTheSpecIsNoLongerTrusted() {
    cluster = cluster("{secretName: mine}");
    var next = given("*.demo-peers.shop.svc");
    var both = files(given()).authorities().and(files(next).authorities());
    source = Children.certificate(cluster, "mine", Map.of(), files(next).trusting(both).data());
    issue(true);
    assertTrue(trusted().containsAll(both.digests()));
    source = next;
    assertEquals(both.digests(), facts().issued().orElseThrow().issuers());
    assertEquals(files(next).authorities().digests(), facts().source().orElseThrow().issuers());
    issue(true);
    assertEquals(files(next).authorities().digests(), trusted());
  }

  /** Otherwise applications that still have a certificate of the old CA would be locked out. */
  @Test
  void secretsOfAnEarlierOperatorKeepTheOldCa() {
    cluster = cluster("{secretName: mine}");
    source = given("*.demo-peers.shop.svc");
    var files = files(source);
    var both = files.authorities().and(files(clients).authorities());
    var marks =
        Map.of(
            Names.ORIGIN, Children.digest(List.of(files.certificate().text())),
            Names.ISSUERS, String.join(",", files.authorities().digests()));
    nodes = Children.certificate(cluster, "demo-node-tls", marks, files.trusting(both).data());
    assertEquals(
        facts().source().orElseThrow().origin(),
        facts().issued().orElseThrow().origin(),
        "they are not written again");
    assertEquals(files.authorities().digests(), facts().issued().orElseThrow().issuers());
    assertEquals(both.digests(), trusted());
  }

  @Test
  void aSecretOfSomebodyElseIsNotOverwritten() {
    cluster = cluster("{issuerRef: {name: ours}}");
    clients =
        new SecretBuilder()
            .withNewMetadata()
            .withName("demo-client-tls")
            .withLabels(Map.of("app", "another"))
            .endMetadata()
            .build();
    assertTrue(facts().trouble().startsWith("Secret demo-client-tls is there already"));
  }

  @Test
  void certificatesOfCertManagerAreTakenWhenBothAreThere() {
    cluster = cluster("{issuerRef: {name: ours}}");
    source = null;
    assertEquals("", facts().trouble(), "it takes its time");
    source = given("*.demo-peers.shop.svc");
    assertEquals(Optional.empty(), facts().source());
    clientSource = given();
    var issued = facts().issued().orElseThrow();
    assertNotEquals(facts().source().orElseThrow().origin(), issued.origin());
    issue(true);
    assertEquals(facts().source().orElseThrow().origin(), facts().issued().orElseThrow().origin());
    assertEquals(files(clientSource).certificate().text(), files(clients).certificate().text());
    assertTrue(
        trusted().containsAll(files(clientSource).authorities().digests()),
        "nodes admit applications whose certificate is from another CA");
  }

  @Test
  void applicationsWhoseSecretIsGoneGetANewOne() {
    clients = null;
    var issued = facts().issued().orElseThrow();
    assertNotEquals(facts().source().orElseThrow().origin(), issued.origin());
    issue(true);
    assertEquals(facts().source().orElseThrow().origin(), facts().issued().orElseThrow().origin());
  }
}
