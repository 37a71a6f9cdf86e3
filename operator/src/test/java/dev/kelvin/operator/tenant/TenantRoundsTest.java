package dev.kelvin.operator.tenant;

import static java.util.Objects.requireNonNull;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertNotEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import com.fasterxml.jackson.databind.node.JsonNodeFactory;
import com.google.protobuf.ByteString;
import dev.kelvin.operator.admin.AdminException;
import dev.kelvin.operator.certificates.ClientSecret;
import dev.kelvin.operator.certificates.OwnAuthority;
import dev.kelvin.operator.crd.KvCluster;
import dev.kelvin.proto.authpb.Permission;
import dev.kelvin.proto.etcdserverpb.AuthDisableRequest;
import dev.kelvin.proto.etcdserverpb.AuthRoleAddRequest;
import dev.kelvin.proto.etcdserverpb.AuthRoleGrantPermissionRequest;
import dev.kelvin.proto.etcdserverpb.AuthUserAddRequest;
import dev.kelvin.proto.etcdserverpb.AuthUserGrantRoleRequest;
import dev.kelvin.proto.tenant.Tenant;
import io.fabric8.kubernetes.api.model.Secret;
import io.fabric8.kubernetes.client.utils.Serialization;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.time.Instant;
import java.util.Base64;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** What a KvTenant gets, and what it does not. */
class TenantRoundsTest {
  private static final String SHOP = "{name: shop, prefix: /shop/}";
  private static final String ORDERS = "shop/orders";
  private static final Set<String> RIGHTS =
      Set.of("READWRITE /shop/o/ /shop/o0", "READ compact_rev_key");

  private final Platform platform;

  TenantRoundsTest() throws IOException, AdminException {
    platform = new Platform();
    platform.allow(SHOP);
  }

  @AfterEach
  void close() {
    platform.close();
  }

  private Secret orders(String moreSpec) {
    platform.create(ORDERS, "prefix: /shop/o/, " + moreSpec);
    platform.round();
    assertEquals("AsSpecified", platform.reason(ORDERS));
    platform.node.keys.addAll(List.of("/shop/o", "/shop/o/1", "/shop/o0"));
    return platform.secret(ORDERS).orElseThrow();
  }

  private Tenant row() {
    return requireNonNull(platform.node.rows.get("shop.orders"));
  }

  private void assertNothingButKeys() throws AdminException {
    assertEquals(List.of(), platform.accounts());
    assertEquals(Set.of(), platform.node.rows.keySet());
    assertEquals(Set.of("/shop/o", "/shop/o/1", "/shop/o0"), platform.node.keys);
  }

  private void assertRefused(String id, String reason) throws AdminException {
    var accounts = platform.accounts();
    var rows = Set.copyOf(platform.node.rows.values());
    platform.round();
    assertEquals(reason, platform.reason(id));
    assertEquals("Warning " + reason, platform.events.getLast());
    assertEquals(Optional.empty(), platform.secret(id));
    assertEquals(accounts, platform.accounts());
    assertEquals(rows, Set.copyOf(platform.node.rows.values()));
  }

  @Test
  void aTenantGetsItsPrefixAndASecretAndThenNothingIsWritten() throws AdminException {
    var secret = orders("limits: {bytes: 1.5Gi, keys: 1}");
    assertEquals(RIGHTS, platform.rights(secret));
    assertEquals(
        Optional.of("http://demo-client.infra.svc:2379"), ClientSecret.text(secret, "endpoints"));
    assertEquals(3L << 29, row().getMaxBytes());
    platform.round();
    assertTrue(platform.condition(ORDERS, "AtRisk").getMessage().contains("1 of 1 keys"));
    assertEquals(List.of("Normal AsSpecified", "Warning NearLimit"), platform.events);
    long revision = platform.root.status().getAuthRevision();
    assertEquals(0, platform.round());
    assertEquals(revision, platform.root.status().getAuthRevision());
  }

  @Test
  void theLowerOfTheTenantsAndTheOwnersLimitsApplies() {
    orders("limits: {bytes: 2Gi, keys: 5, watches: 7}");
    platform.allow("{name: shop, prefix: /shop/, limits: {bytes: 500Mi, keys: 9, leases: 3}}");
    platform.change(ORDERS, "/spec/limits", "{bytes: 2Gi, keys: 5}");
    platform.round();
    assertEquals(
        List.of(500L << 20, 5L, 3L, 0L),
        List.of(
            row().getMaxBytes(), row().getMaxKeys(), row().getMaxLeases(), row().getMaxWatches()));
  }

  @ParameterizedTest
  @CsvSource(
      delimiter = '|',
      textBlock =
          """
          bank/a  | /bank/     | NamespaceNotAllowed |
          infra/a | /infra/    | NamespaceNotAllowed |
          shop/a  | /registry/ | PrefixNotAllowed    |
          shop/a  | /shop      | PrefixNotAllowed    |
          shop/a  | /shop/     | PrefixTaken         |
          shop/a  | /shop/o/x  | PrefixTaken         |
          bank/a  | /shop/old/ | PrefixTaken         | {name: shop, prefix: /shop/}, {name: bank, prefix: /}
          shop/a  | /shop/a/   | TooManyTenants      | {name: shop, prefix: /shop/, maxTenants: 1}
          """)
  void whatIsNotAllowedGetsNothing(String id, String prefix, String reason, String namespaces)
      throws AdminException {
    orders("");
    platform.round();
    platform.allow(namespaces == null ? SHOP : namespaces);
    platform.create(id, "prefix: %s, whenDeleted: Delete".formatted(prefix));
    assertRefused(id, reason);
    platform.delete(id);
    platform.round();
    assertEquals(List.of(ORDERS), platform.ids());
    assertEquals(3, platform.node.keys.size());
  }

  @Test
  void aClusterThatIsOpenGetsNoTenant() throws AdminException {
    platform.create(ORDERS, "prefix: /shop/o/");
    platform.allow(SHOP);
    platform.root.call(stub -> stub.authDisable(AuthDisableRequest.getDefaultInstance()));
    assertRefused(ORDERS, "AuthDisabled");
  }

  @Test
  void whatWasMadeByHandIsNeitherTakenOverNorDeleted() throws AdminException {
    var name = "shop.orders";
    platform.node.rows.put(
        name,
        Tenant.newBuilder().setName(name).setPrefix(ByteString.copyFromUtf8("/shop/o/")).build());
    platform.node.keys.add("/shop/o/1");
    platform.root.call(stub -> stub.userAdd(AuthUserAddRequest.newBuilder().setName(name).build()));
    platform.create(ORDERS, "prefix: /shop/o/, whenDeleted: Delete");
    assertRefused(ORDERS, "NameTaken");
    platform.delete(ORDERS);
    platform.round();
    assertEquals(List.of(), platform.ids());
    assertEquals(List.of(name), platform.accounts());
    assertEquals(Set.of(name), platform.node.rows.keySet());
    assertEquals(Set.of("/shop/o/1"), platform.node.keys);
  }

  @Test
  void rightsThatWereAddedByHandAreRevoked() throws AdminException {
    var secret = orders("");
    var account = ClientSecret.text(secret, "username").orElseThrow();
    var other = Permission.newBuilder().setKey(ByteString.copyFromUtf8("/bank/"));
    platform.root.call(
        stub -> stub.roleAdd(AuthRoleAddRequest.newBuilder().setName("bank").build()));
    for (var role : List.of("bank", account)) {
      var grant = AuthRoleGrantPermissionRequest.newBuilder().setName(role).setPerm(other).build();
      platform.root.call(stub -> stub.roleGrantPermission(grant));
    }
    var grant = AuthUserGrantRoleRequest.newBuilder().setUser(account).setRole("bank").build();
    platform.root.call(stub -> stub.userGrantRole(grant));
    platform.round();
    assertEquals(RIGHTS, platform.rights(secret));
  }

  @Test
  void theSecretOfSomebodyElseIsLeftAlone() throws AdminException {
    var path = Platform.secretPath("shop/mine");
    platform.api.put(path, "{kind: Secret, apiVersion: v1, metadata: {name: mine}}");
    var before = platform.api.held(path);
    platform.create(ORDERS, "prefix: /shop/o/, secretName: mine");
    assertRefused(ORDERS, "SecretTaken");
    assertEquals(before, platform.api.held(path));
  }

  @Test
  void aSecretThatCannotBeWrittenHoldsUpNoOtherTenant() {
    platform.allow(SHOP + ", {name: bank, prefix: /bank/}");
    platform.api.refuse("POST /api/v1/namespaces/bank/secrets", 403, "exceeded quota");
    platform.create("bank/a", "prefix: /bank/");
    orders("");
    assertTrue(platform.condition("bank/a", "Ready").getMessage().contains("exceeded quota"));
    assertEquals(Set.of("shop.orders"), platform.node.rows.keySet());
  }

  @Test
  void aDeletedOrEditedSecretGetsNewCredentialsAndTheOldOnesEnd() throws AdminException {
    var first = orders("");
    var path = Platform.secretPath(ORDERS + "-tenant");
    platform.api.remove(path);
    platform.round();
    var second = platform.secret(ORDERS).orElseThrow();
    assertEquals(Set.of(), platform.rights(first));
    assertEquals(RIGHTS, platform.rights(second));

    platform.set(path, "/data/username", JsonNodeFactory.instance.textNode("cm9vdA=="));
    platform.round();
    var third = platform.secret(ORDERS).orElseThrow();
    assertNotEquals(Optional.of("root"), ClientSecret.text(third, "username"));
    assertEquals(Set.of(), platform.rights(second));
    assertEquals(RIGHTS, platform.rights(third));
  }

  @Test
  void atAStandbyAnAllowedTenantHasTheSecretThatWorksAfterThePromotion() throws AdminException {
    platform.create(ORDERS, "prefix: /shop/o/");
    platform.create("bank/a", "prefix: /bank/");
    platform.api.put(
        Platform.CLUSTER,
        platform
            .api
            .held(Platform.CLUSTER)
            .replace("\"leader\"", "\"role\": \"Standby\", \"security\": \"Auth\", \"leader\""));
    platform.round();
    var secret = platform.secret(ORDERS).orElseThrow();
    assertEquals("ClusterUnavailable", platform.reason(ORDERS));
    assertEquals(Optional.empty(), platform.secret("bank/a"));
    assertEquals(List.of(), platform.accounts());

    platform.allow(SHOP);
    platform.round();
    assertEquals(RIGHTS, platform.rights(secret));
  }

  @Test
  void aMarkedSecretKeepsItsPasswordIfThatIsLongEnough() throws AdminException {
    platform.create(ORDERS, "prefix: /shop/o/");
    givePassword("short");
    platform.round();
    assertEquals("Refused", platform.reason(ORDERS));

    var password = "the same at both of the sites";
    givePassword(password);
    platform.round();
    var secret = platform.secret(ORDERS).orElseThrow();
    assertEquals(Optional.of(password), ClientSecret.text(secret, "password"));
    assertEquals(RIGHTS, platform.rights(secret));
  }

  private void givePassword(String password) {
    platform.api.put(
        Platform.secretPath(ORDERS + "-tenant"),
        """
        apiVersion: v1
        kind: Secret
        metadata:
          name: orders-tenant
          namespace: shop
          uid: given
          resourceVersion: "1"
          labels: {kelvin.dev/tenant: orders}
          annotations: {kelvin.dev/keep-password: "true"}
        data: {password: %s}
        """
            .formatted(
                Base64.getEncoder().encodeToString(password.getBytes(StandardCharsets.UTF_8))));
  }

  @Test
  void noPasswordIsSentBeforeTheLeaderHasTheTlsOfTheSpec() throws AdminException {
    platform.create(ORDERS, "prefix: /shop/o/");
    platform.cluster("tls: {}, tenantNamespaces: [%s]".formatted(SHOP), true);
    assertRefused(ORDERS, "ClusterUnreachable");
  }

  @Test
  void withAnotherCaTheSecretHasNoKeyOfTheCluster() throws Obstacle {
    platform.cluster("tls: {secretName: own}", true);
    platform.create(ORDERS, "prefix: /shop/o/");
    var now = Instant.now();
    var nodes = OwnAuthority.issue(OwnAuthority.create("own", now), "node", List.of(), now);
    TenantSecret.write(
        platform.api.client(),
        platform.tenant(ORDERS),
        new ClientSecret(
            Serialization.unmarshal(platform.api.held(Platform.CLUSTER), KvCluster.class),
            Optional.of(nodes),
            Optional.empty()),
        now);
    var data = platform.api.writes.getFirst().body().get("data");
    assertEquals(
        List.of("ca.crt", "endpoints", "password", "prefix", "username"),
        data.propertyStream().map(Map.Entry::getKey).toList());
    assertEquals(nodes.data().get("ca.crt"), data.get("ca.crt").asText());
  }

  @Test
  void restoredObjectsContinueWithTheTenantAndTheCredentials() throws AdminException {
    var secret = orders("");
    platform.set(
        Platform.secretPath(ORDERS + "-tenant"),
        "/metadata/ownerReferences",
        JsonNodeFactory.instance.arrayNode());
    platform.create(ORDERS, "prefix: /shop/o/");
    platform.round();
    assertEquals("AsSpecified", platform.reason(ORDERS));
    assertEquals(RIGHTS, platform.rights(secret));
    assertEquals(
        platform.tenant(ORDERS).getMetadata().getUid(),
        platform
            .secret(ORDERS)
            .orElseThrow()
            .getMetadata()
            .getOwnerReferences()
            .getFirst()
            .getUid());
  }

  @Test
  void aWithdrawnNamespaceLosesItsAccessAndCannotDeleteItsKeys() throws AdminException {
    var secret = orders("whenDeleted: Delete");
    platform.allow("");
    platform.round();
    assertEquals("NamespaceNotAllowed", platform.reason(ORDERS));
    assertNothingButKeys();
    platform.allow(SHOP);
    platform.round();
    assertEquals(RIGHTS, platform.rights(secret));
    platform.allow("");
    platform.delete(ORDERS);
    platform.round();
    assertNothingButKeys();
  }

  @Test
  void anUnreadableSpecWithdrawsNothing() throws AdminException {
    var secret = orders("");
    platform.cluster("replicas: many", true);
    platform.round();
    assertEquals("ClusterUnreachable", platform.reason(ORDERS));
    assertEquals(RIGHTS, platform.rights(secret));
  }

  @Test
  void aDeletionWaitsUntilTheAccessHasEnded() throws AdminException {
    orders("");
    platform.delete(ORDERS);
    platform.answers.set(0);
    platform.round();
    assertEquals("ClusterUnreachable", platform.reason(ORDERS));
    platform.answers.set(Integer.MAX_VALUE);
    platform.round();
    assertEquals(List.of(), platform.ids());
    assertNothingButKeys();
  }

  @Test
  void aTenantThatIsDeletedWhileTheClusterIsDownEndsWhenItIsBack() throws AdminException {
    orders("");
    platform.cluster("tenantNamespaces: [%s]".formatted(SHOP), false);
    platform.delete(ORDERS);
    platform.round();
    assertEquals(List.of(), platform.ids());
    platform.allow(SHOP);
    platform.round();
    assertNothingButKeys();
  }

  @Test
  void theDeletionOfKeysWaitsForTheClusterAndTakesOnlyThePrefix() {
    orders("whenDeleted: Delete");
    platform.cluster("tenantNamespaces: [%s]".formatted(SHOP), false);
    platform.delete(ORDERS);
    platform.round();
    assertEquals("ClusterUnavailable", platform.reason(ORDERS));
    platform.allow(SHOP);
    platform.round();
    assertEquals(List.of(), platform.ids());
    assertEquals(Set.of("/shop/o", "/shop/o0"), platform.node.keys);
  }

  @Test
  void noDeletionWaitsForAClusterThatIsGone() {
    orders("whenDeleted: Delete");
    platform.api.remove(Platform.CLUSTER);
    platform.round();
    assertEquals("ClusterNotFound", platform.reason(ORDERS));
    platform.delete(ORDERS);
    platform.round();
    assertEquals(List.of(), platform.ids());
  }

  @Test
  void aWatchThatLagsBehindEndsNoAccess() throws AdminException {
    var secret = orders("");
    platform.hide(ORDERS);
    platform.round();
    assertEquals(RIGHTS, platform.rights(secret));
  }

  @Test
  void aBusyTenantCausesNoWriteUntilItIsNearItsLimit() {
    orders("limits: {keys: 3}");
    assertEquals(0, platform.round());
    platform.node.keys.add("/shop/o/2");
    assertEquals(0, platform.round());
    platform.node.keys.add("/shop/o/3");
    platform.round();
    assertTrue(platform.condition(ORDERS, "AtRisk").getMessage().contains("3 of 3 keys"));
  }

  @Test
  void aTenantIsAtRiskAtTheSameShareAsInTheAlert() {
    orders("limits: {keys: 7}");
    for (int i = 2; i <= 6; i++) {
      platform.node.keys.add("/shop/o/" + i);
    }
    platform.round();
    assertTrue(platform.condition(ORDERS, "AtRisk").getMessage().contains("6 of 7 keys"));
  }

  @ParameterizedTest
  @CsvSource({
    "0.5Gi, 536870912",
    "1048576, 1048576",
    "'\"1e6\"', 1000000",
    "1E, 1000000000000000000",
    "+.5k, 500"
  })
  void aSizeIsAQuantity(String size, long bytes) {
    orders("limits: {bytes: %1$s, writeBytesPerSecond: %1$s}".formatted(size));
    assertEquals(bytes, row().getMaxBytes());
    assertEquals(bytes, row().getMaxWriteBytesPerSecond());
    assertEquals(0, platform.round());
  }

  @Test
  void aReadLimitIsSentOnlyIfItChanges() {
    orders("limits: {keys: 5}");
    assertEquals(0, row().getMaxReadBytesPerSecond());

    platform.change(ORDERS, "/spec/limits", "{keys: 4, readBytesPerSecond: 2Mi}");
    platform.round();
    assertEquals(4, row().getMaxKeys());
    assertEquals("AsSpecified", platform.reason(ORDERS));
    assertEquals(2 << 20, row().getMaxReadBytesPerSecond());
    assertEquals(0, platform.round());

    platform.allow("{name: shop, prefix: /shop/, limits: {readBytesPerSecond: 1Mi}}");
    platform.round();
    assertEquals(1 << 20, row().getMaxReadBytesPerSecond());

    platform.allow(SHOP);
    platform.change(ORDERS, "/spec/limits", "{keys: 4}");
    platform.round();
    assertEquals(0, row().getMaxReadBytesPerSecond());
  }

  @Test
  void anotherNamespaceDoesNotLearnWhetherTheClusterExists() {
    platform.create("bank/a", "prefix: /bank/");
    platform.create("infra/a", "prefix: /infra/");
    platform.round();
    var told = platform.tenant("bank/a").getStatus();
    platform.cluster("replicas: many", true);
    platform.round();
    assertEquals(told, platform.tenant("bank/a").getStatus());
    platform.api.remove(Platform.CLUSTER);
    platform.round();
    assertEquals(told, platform.tenant("bank/a").getStatus());
    assertEquals("ClusterNotFound", platform.reason("infra/a"));
  }

  @Test
  void theSecretGetsBackTheLabelByWhichItIsWatched() {
    orders("");
    platform.set(
        Platform.secretPath(ORDERS + "-tenant"),
        "/metadata/labels",
        JsonNodeFactory.instance.objectNode().put("team", "a"));
    platform.round();
    assertEquals(
        Map.of("team", "a", "kelvin.dev/tenant", "orders"),
        platform.secret(ORDERS).orElseThrow().getMetadata().getLabels());
  }
}
