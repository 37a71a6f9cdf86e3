package dev.kelvin.operator.children;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import dev.kelvin.operator.crd.Auth;
import dev.kelvin.operator.crd.KvCluster;
import dev.kelvin.operator.crd.Tls.ClientCertificates;
import dev.kelvin.operator.facts.Task;
import dev.kelvin.operator.facts.Tls.Mode;
import io.fabric8.kubernetes.api.model.EnvVar;
import java.util.List;
import java.util.Optional;
import org.jspecify.annotations.NullMarked;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

@NullMarked
class AccessTest {
  private static final String OPEN = "{tls: {enabled: false}, auth: {enabled: false}}";

  private static final String EVERYTHING =
      """
      {tls: {optional: true, secretName: own, extraNames: [db], clientCertificates: Required},
        auth: {rootSecretName: r, roles: [{name: shop}], users: [{name: shop, roles: [shop]}]},
        network: {from: [{podSelector: {matchLabels: {a: b}}}]},
        tenantNamespaces: [{name: orders, prefix: /o/}]}""";

  /** A new cluster that has had these specs, one after the other. */
  private static KvCluster after(String... specs) {
    var cluster = Built.cluster("{}");
    var recorded = Access.OF_NEW_CLUSTER;
    for (var spec : specs) {
      cluster = Built.cluster("%s\nstatus: {access: '%s'}".formatted(spec, recorded.text()));
      recorded = Effective.of(cluster).access();
    }
    return cluster;
  }

  private static List<Auth.User> users(String spec) {
    return Effective.of(after(spec)).auth().orElseThrow().users();
  }

  @Test
  void anEmptySpecHasTlsAndAUserWhoIsNotRoot() {
    var effective = Effective.of(after("{}"));
    assertEquals(Mode.REQUIRED, effective.tlsMode());
    assertEquals(ClientCertificates.Optional, effective.clientCertificates());
    assertEquals(List.of(new Auth.User("app", List.of("kelvin-app"), null)), users("{}"));
    assertEquals(List.of("app"), effective.usersWithOwnSecret());
  }

  @Test
  void aDeclaredAppHasOnlyItsDeclaredRolesAndDoesNotComeBackWithMore() {
    assertEquals(
        List.of(),
        Effective.of(after("{auth: {users: [{name: app}]}}", "{auth: {users: []}}"))
            .usersWithOwnSecret());
    assertEquals(
        List.of(new Auth.User("app", null, null)), users("{auth: {users: [{name: app}]}}"));
  }

  @ParameterizedTest
  @ValueSource(
      strings = {
        "{}",
        "{tls: {}, auth: {}, network: {}}",
        "{tls: {enabled: true}, auth: {enabled: true}}"
      })
  void aMissingFieldKeepsItsValue(String less) {
    var before = after(EVERYTHING);
    var later = after(EVERYTHING, less);
    assertEquals(Effective.of(before).access(), Effective.of(later).access());
    assertEquals(Built.build(before, Built.SHAPE), Built.build(later, Built.SHAPE));
  }

  @Test
  void anEmptyValueTakesAFieldBack() {
    var effective =
        Effective.of(
            after(EVERYTHING, "{tls: {secretName: ''}, auth: {users: []}, tenantNamespaces: []}"));
    assertTrue(effective.ownAuthority());
    assertEquals(List.of("app"), effective.usersWithOwnSecret());
    assertEquals(List.of(), effective.tenantNamespaces());
  }

  @Test
  void aUserKeepsItsPasswordSecretUntilThatIsTakenBack() {
    var shop = "{auth: {users: [{name: shop, %s}]}}";
    var named = shop.formatted("passwordSecret: {name: p}");
    assertEquals(
        List.of("app"),
        Effective.of(after(named, shop.formatted("roles: []"))).usersWithOwnSecret());
    assertEquals(
        List.of("shop", "app"),
        Effective.of(after(named, shop.formatted("passwordSecret: {name: ''}")))
            .usersWithOwnSecret());
  }

  @Test
  void anOpenClusterStaysOpenUntilItsSpecAsksForMore() {
    var open = Effective.of(after(OPEN, "{}"));
    assertEquals(Mode.OFF, open.tlsMode());
    assertTrue(open.auth().isEmpty() && open.usersWithOwnSecret().isEmpty());

    var closing = Effective.of(after(OPEN, "{tls: {optional: true}}"));
    assertTrue(closing.auth().isEmpty());
    assertEquals(List.of("app"), closing.usersWithOwnSecret());
  }

  @Test
  void tlsThatComesBackIsNotOptional() {
    assertEquals(
        Mode.REQUIRED, Effective.of(after("{tls: {optional: true}}", OPEN, "{tls: {}}")).tlsMode());
  }

  @Test
  void withoutUsersClientsNeedACertificateAgain() {
    assertEquals(
        ClientCertificates.User,
        Effective.of(after("{tls: {clientCertificates: None}}", "{auth: {enabled: false}}"))
            .clientCertificates());
  }

  @ParameterizedTest
  @CsvSource({
    "OFF, User, true",
    "OPTIONAL, User, true",
    "REQUIRED, None, true",
    "REQUIRED, Optional, false"
  })
  void onlyAPodThatAsksForNoCertificateMayStartOpen(Mode tls, String clients, boolean open) {
    var cluster = after("{tls: {clientCertificates: %s}}".formatted(clients));
    var pod =
        Built.CHILDREN
            .statefulSet(cluster, "kelvin", new Shape(3, 1, false, tls))
            .getSpec()
            .getTemplate()
            .getSpec();
    assertEquals(
        open,
        pod.getContainers()
            .getFirst()
            .getEnv()
            .contains(new EnvVar("OPTIONAL_KELVIN_OPEN", "true", null)));
  }

  @Test
  void aClosedEtcdIsNotCopiedIntoAClusterThatHasStayedOpen() {
    var spec = "{bootstrap: {fromEtcd: {endpoints: ['http://etcd:2379'], userSecretName: etcd}}}";
    var cluster = after(OPEN, spec);
    var builder = new TaskBuilder(cluster, "kelvin", false, _ -> Optional.empty());
    var tasks = MigrationTasks.of(builder, Effective.of(cluster).fromEtcd().orElseThrow());
    assertTrue(
        Optional.ofNullable(tasks.get(Task.FOLLOW))
            .flatMap(TaskObject::missing)
            .orElseThrow()
            .contains("spec.auth.enabled"));
  }

  @Test
  void aMarkHasNoListThatCouldOutgrowAnAnnotation() {
    var mark = Effective.of(after(EVERYTHING)).access().mark();
    assertFalse(mark.contains("shop") || mark.contains("orders"), mark);
    assertEquals("own", Access.parse(mark).tls().secretName());
  }

  @ParameterizedTest
  @ValueSource(strings = {"", "{}", "open", "{\"tls\": {}, \"auth\": {}, \"network\": {}}"})
  void aDamagedRecordNeverMeansOpen(String text) {
    assertThrows(IllegalArgumentException.class, () -> Access.parse(text));
  }
}
