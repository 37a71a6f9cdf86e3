package dev.kelvin.operator.observe;

import static dev.kelvin.operator.children.Access.OF_NEW_CLUSTER;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import com.google.protobuf.ByteString;
import dev.kelvin.operator.FakeApiServer;
import dev.kelvin.operator.FakeAuth;
import dev.kelvin.operator.act.Actor;
import dev.kelvin.operator.act.Objects;
import dev.kelvin.operator.admin.AdminClient;
import dev.kelvin.operator.admin.AdminException;
import dev.kelvin.operator.children.Children;
import dev.kelvin.operator.crd.KvCluster;
import dev.kelvin.operator.crd.KvClusterStatus;
import dev.kelvin.operator.decide.Decision;
import dev.kelvin.operator.decide.Step;
import dev.kelvin.operator.decide.Summary;
import dev.kelvin.operator.facts.Auth.Access;
import dev.kelvin.operator.facts.Auth.Permission;
import dev.kelvin.operator.facts.Auth.Present;
import dev.kelvin.operator.facts.Auth.Range;
import dev.kelvin.operator.facts.Placement;
import dev.kelvin.operator.observe.Passwords.App;
import dev.kelvin.proto.authpb.UserAddOptions;
import dev.kelvin.proto.etcdserverpb.AuthEnableRequest;
import dev.kelvin.proto.etcdserverpb.AuthRoleGrantPermissionRequest;
import dev.kelvin.proto.etcdserverpb.AuthUserAddRequest;
import dev.kelvin.proto.etcdserverpb.AuthUserDeleteRequest;
import dev.kelvin.proto.etcdserverpb.AuthUserGrantRoleRequest;
import io.fabric8.kubernetes.client.utils.Serialization;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.time.Duration;
import java.time.Instant;
import java.util.Base64;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;

/** Users are read as the steps of the operator have made them. */
class AuthObserverTest {
  private static final Instant NOON = Instant.parse("2026-01-01T12:00:00Z");
  private static final Children CHILDREN = new Children("kelvin", "1.2.3", "kelvin-system");
  private static final Permission READS = new Permission(Access.READ, new Range("/app/", "/app0"));
  private static final KvCluster CLUSTER =
      cluster(
          """
          {roles: [{name: reader, permissions: [{access: read, prefix: /app/}]}],
          users: [{name: app, roles: [reader], passwordSecret: {name: shop}}]}
          """);

  private static final Present DECLARED = new Present(true, AuthFacts.declared(CLUSTER), Set.of());

  private FakeApiServer api;
  private FakeAuth node;
  private AdminClient admin;
  private AuthObserver observer;
  private final Memory memory = new Memory();

  private static KvCluster cluster(String auth) {
    return Serialization.unmarshal(
        """
        apiVersion: kelvin.dev/v1alpha1
        kind: KvCluster
        metadata:
          {name: demo, namespace: shop, uid: u-1, creationTimestamp: "2026-01-01T00:00:00Z"}
        spec:
          auth:
            %s
        """
            .formatted(auth.strip().replace("\n", "\n    ")),
        KvCluster.class);
  }

  @BeforeEach
  void start() throws IOException {
    api = new FakeApiServer();
    node = new FakeAuth();
    admin = new AdminClient(Duration.ofSeconds(5), Duration.ofSeconds(5));
    observer = new AuthObserver(api.client(), admin);
    secret("demo-root", "first");
    secret("demo-kelvin-operator", "own");
    secret("shop", "secret");
  }

  @AfterEach
  void stop() {
    admin.close();
    node.close();
    api.close();
  }

  private void secret(String name, String password) {
    var data = Base64.getEncoder().encodeToString(password.getBytes(StandardCharsets.UTF_8));
    api.put(
        "/api/v1/namespaces/shop/secrets/" + name,
        "{apiVersion: v1, kind: Secret, metadata: {name: %s}, data: {password: %s}}"
            .formatted(name, data));
  }

  private AuthReading look() {
    return look(observer, NOON);
  }

  private AuthReading look(AuthObserver by, Instant now) {
    return by.look(CLUSTER, Optional.of(node.address()), false, memory, now);
  }

  private Present present() {
    return look().present().orElseThrow();
  }

  private void act(Step step) throws AdminException {
    var seen =
        new Observation(
            CLUSTER,
            "",
            null,
            null,
            List.of(),
            List.of(),
            "",
            Set.of(),
            Map.of(),
            Secrets.NONE,
            look(),
            Map.of(),
            TaskReading.NONE,
            Placement.UNKNOWN);
    var facts = seen.facts(CHILDREN, List.of(), List.of(), "", NOON, 1);
    var nothing =
        new Summary(
            Optional.empty(), Optional.empty(), List.of(), 0, Optional.empty(), Optional.empty());
    new Actor(new Objects(api.client(), CHILDREN), admin, null)
        .act(seen, facts, new Decision(step, 0, Optional.empty(), List.of(), nothing), NOON);
    memory.done(step);
  }

  private void enable() throws AdminException {
    declare();
    act(new Step.EnableAuth());
  }

  private void declare() throws AdminException {
    act(new Step.ApplyRole("reader", true, List.of(READS), List.of()));
    act(new Step.ApplyUser("app", true, false, List.of("reader"), List.of()));
    for (var user : List.of("root", "kelvin-operator")) {
      act(new Step.ApplyUser(user, true, false, List.of("root"), List.of()));
    }
    assertEquals(List.of(), node.logins);
  }

  /** Somebody makes a user anew, with {@code etcdctl user add --no-password}. */
  private void addWithoutPassword(String user, String role) throws AdminException {
    var old = AuthUserDeleteRequest.newBuilder().setName(user).build();
    var options = UserAddOptions.newBuilder().setNoPassword(true);
    var added = AuthUserAddRequest.newBuilder().setName(user).setOptions(options).build();
    var granted = AuthUserGrantRoleRequest.newBuilder().setUser(user).setRole(role).build();
    try (var session = admin.auth(node.address())) {
      if (present().enabled()) {
        session.logIn("kelvin-operator", "own");
      }
      session.call(auth -> auth.userDelete(old));
      session.call(auth -> auth.userAdd(added));
      session.call(auth -> auth.userGrantRole(granted));
    }
  }

  @Test
  void theClusterHasWhatTheSpecDeclaresAfterAllSteps() throws AdminException {
    enable();
    assertEquals(DECLARED, present());
    assertEquals(Optional.of("kelvin-operator"), look().login());
    act(new Step.DisableAuth());
    assertEquals(new Present(false, AuthFacts.declared(CLUSTER), Set.of()), present());
  }

  /** As in data that was restored, or that a migration has brought. */
  @Test
  void anAppThatSomebodyElseMadeKeepsItsPasswordAndItsRoles() throws AdminException {
    var cluster = cluster("{}");
    cluster.setStatus(
        Serialization.unmarshal(
            "access: '%s'".formatted(OF_NEW_CLUSTER.text()), KvClusterStatus.class));
    var leader = Optional.of(node.address());
    assertEquals(
        App.POSTPONED, observer.look(cluster, leader, true, new Memory(), NOON).passwords().app());
    assertEquals(
        App.MANAGED, observer.look(cluster, leader, false, new Memory(), NOON).passwords().app());

    enable();
    var read = observer.look(cluster, leader, false, new Memory(), NOON);
    assertEquals(App.FOREIGN, read.passwords().app());
    var needed = Set.of("root", "kelvin-operator");
    assertEquals(needed, read.passwords().known().keySet());
    assertEquals(needed, read.present().flatMap(Present::grants).orElseThrow().users().keySet());
    assertEquals(
        needed,
        read.passwords().managed(AuthFacts.declared(cluster).orElseThrow()).users().keySet());
  }

  /** Otherwise a client could keep the operator from doing anything for the cluster. */
  @Test
  void aPermissionOfAnUnknownTypeIsNone() throws AdminException {
    act(new Step.ApplyRole("reader", true, List.of(), List.of()));
    var permission =
        dev.kelvin.proto.authpb.Permission.newBuilder()
            .setPermTypeValue(9)
            .setKey(ByteString.copyFromUtf8("a"));
    var grant =
        AuthRoleGrantPermissionRequest.newBuilder().setName("reader").setPerm(permission).build();
    try (var session = admin.auth(node.address())) {
      session.call(auth -> auth.roleGrantPermission(grant));
    }
    assertEquals(Map.of("reader", Set.of()), present().grants().orElseThrow().roles());
  }

  @Test
  void aPermissionForAPrefixChangesBesideOneForTheSameKey() throws AdminException {
    var key = new Permission(Access.READ, new Range(READS.range().key(), ""));
    var wider = new Permission(Access.READWRITE, READS.range());
    act(new Step.ApplyRole("reader", true, List.of(key, READS), List.of()));
    act(new Step.ApplyRole("reader", false, List.of(wider), List.of()));
    assertEquals(Map.of("reader", Set.of(key, wider)), present().grants().orElseThrow().roles());
    assertEquals(List.of(), node.revocations, "clients could read all the time");
    act(new Step.ApplyRole("reader", false, List.of(READS), List.of()));
    assertEquals(Map.of("reader", Set.of(key, READS)), present().grants().orElseThrow().roles());
  }

  @Test
  void nobodyLogsInAgainWhileNothingChanges() throws AdminException {
    enable();
    look();
    node.logins.clear();
    look();
    assertEquals(List.of(), node.logins);
    secret("shop", "another");
    look();
    assertTrue(node.logins.contains("app"), node.logins::toString);
  }

  @Test
  void aNewPasswordInASecretBecomesThatOfTheUser() throws AdminException {
    enable();
    secret("shop", "another");
    secret("demo-root", "second");
    assertEquals(Set.of("app", "root"), present().wrong());
    act(new Step.ApplyUser("root", false, true, List.of(), List.of()));
    assertEquals(Set.of("app"), present().wrong());
  }

  /** etcd ignores a new password for such a user. */
  @Test
  void usersThatSomebodyAddedWithoutAPasswordGetOne() throws AdminException {
    declare();
    addWithoutPassword("root", "root");
    addWithoutPassword("app", "reader");
    act(new Step.EnableAuth());
    assertEquals(DECLARED, present());
    addWithoutPassword("app", "reader");
    assertEquals(Set.of("app"), present().wrong());
    act(new Step.ApplyUser("app", false, true, List.of(), List.of()));
    assertEquals(DECLARED, present());
  }

  /** Each try would have clients with JSON Web Tokens log in again. */
  @Test
  void rootWithoutAPasswordIsReportedWhileClientsLogIn() throws AdminException {
    enable();
    act(new Step.DisableAuth());
    addWithoutPassword("root", "root");
    try (var session = admin.auth(node.address())) {
      session.call(auth -> auth.authEnable(AuthEnableRequest.getDefaultInstance()));
    }
    assertEquals(Set.of("root"), present().wrong());
    var step = new Step.ApplyUser("root", false, true, List.of(), List.of());
    memory.refused(step, assertThrows(AdminException.class, () -> act(step)));
    assertEquals(DECLARED, present(), "nothing is left to try");
    assertEquals(Set.of("root"), look().passwords().missing().keySet());
    act(new Step.DisableAuth());
    act(new Step.EnableAuth());
    assertEquals(DECLARED, present());
    assertEquals(Map.of(), look().passwords().missing());
  }

  @Test
  void aRoleThatDoesNotExistHoldsUpNoOtherChangeOfItsUser() throws AdminException {
    enable();
    secret("shop", "another");
    var roles = List.of("missing", "root");
    assertThrows(
        AdminException.class,
        () -> act(new Step.ApplyUser("app", false, true, roles, List.of("reader"))));
    assertEquals(Set.of("root"), present().grants().orElseThrow().users().get("app"));
    assertEquals(Set.of(), present().wrong());
  }

  @Test
  void aPasswordIsSetOnlyOnceAlthoughARoleIsMissingAndLoginsCrowd() throws AdminException {
    enable();
    look();
    node.busy = "app";
    secret("shop", "another");
    var step = new Step.ApplyUser("app", false, true, List.of("missing"), List.of());
    memory.refused(step, assertThrows(AdminException.class, () -> act(step)));
    assertEquals(Set.of(), present().wrong());
  }

  /** They would keep the operator from logging in, and so from setting the password. */
  @Test
  void clientsThatTryANewPasswordDoNotDelayIt() throws AdminException {
    enable();
    look();
    node.busy = "app";
    secret("shop", "another");
    secret("demo-root", "second");
    assertEquals(Set.of("app", "root"), present().wrong());
    act(new Step.ApplyUser("root", false, true, List.of(), List.of()));
    assertEquals(Set.of("app"), present().wrong());
    act(new Step.ApplyUser("app", false, true, List.of(), List.of()));
    assertEquals(Set.of(), present().wrong(), "it is set only once");
  }

  @Test
  void aUserWithACrowdOfLoginsHoldsUpNoOtherAndIsCheckedLater() throws AdminException {
    enable();
    look();
    node.busy = "app";
    secret("demo-root", "second");
    assertEquals(Set.of("root"), present().wrong());
    node.logins.clear();
    look(observer, NOON.plusSeconds(29));
    assertEquals(List.of(), node.logins);
    look(observer, NOON.plusSeconds(30));
    assertTrue(node.logins.contains("app"), node.logins::toString);
    var restarted = observer.look(CLUSTER, Optional.of(node.address()), false, new Memory(), NOON);
    assertEquals(Optional.empty(), restarted.present(), "its password may never have been set");
  }

  @Test
  void rootLogsInIfTheOperatorsOwnPasswordIsLost() throws AdminException {
    enable();
    secret("demo-kelvin-operator", "another");
    assertEquals(Optional.of("root"), look().login());
    act(new Step.ApplyUser("kelvin-operator", false, true, List.of(), List.of()));
    assertEquals(Optional.of("kelvin-operator"), look().login());
  }

  @Test
  void withoutAnyRightPasswordNothingIsKnownButThatClientsLogIn() throws AdminException {
    enable();
    secret("demo-kelvin-operator", "another");
    secret("demo-root", "another");
    assertEquals(new Present(true, Optional.empty(), Set.of()), present());
    assertThrows(AdminException.class, () -> act(new Step.DisableAuth()));
  }

  @Test
  void aNodeThatDoesNotAnswerIsNamed() {
    node.close();
    var read = look();
    assertEquals(Optional.empty(), read.present());
    assertTrue(read.trouble().startsWith(node.address().toString()), read::trouble);
  }

  /** Each round would have to wait for it, and so everything else that the cluster needs. */
  @Test
  @Timeout(30)
  void aPortThatDoesNotAnswerIsLeftAloneForAWhile() {
    node.mute = true;
    try (var hasty = new AdminClient(Duration.ofMillis(100), Duration.ofMinutes(1))) {
      var read = look(new AuthObserver(api.client(), hasty), NOON);
      assertEquals(node.address() + " does not answer", read.trouble());
    }
    node.mute = false;
    assertEquals(Optional.empty(), look(observer, NOON.plusSeconds(29)).present());
    assertTrue(look(observer, NOON.plusSeconds(30)).present().isPresent());
  }

  /** The operator still does everything else for the cluster. */
  @Test
  void withoutTheRightToReadSecretsNothingIsKnown() {
    api.refuse("GET /api/v1/namespaces/shop/secrets/demo-root", 403);
    var read = look();
    assertEquals(Optional.empty(), read.present());
    assertEquals("says the test", read.trouble());
  }

  @Test
  void whatIsWrongWithASecretIsSaid() {
    api.remove("/api/v1/namespaces/shop/secrets/shop");
    api.remove("/api/v1/namespaces/shop/secrets/demo-root");
    assertEquals(Map.of("app", "there is no Secret shop"), look().passwords().missing());
    assertEquals(Set.of("root"), look().passwords().unmade());
    api.put("/api/v1/namespaces/shop/secrets/shop", "{kind: Secret, apiVersion: v1}");
    assertEquals(Map.of("app", "Secret shop has no password"), look().passwords().missing());
  }

  /** Nobody could use the volumes that stay otherwise. */
  @Test
  void aPasswordThatTheOperatorMakesOutlivesTheKvCluster() throws AdminException {
    act(new Step.CreatePassword("root"));
    var written = api.writes.getFirst();
    assertEquals("POST /api/v1/namespaces/shop/secrets", written.toString());
    assertEquals("demo-root", written.body().at("/metadata/name").asText());
    assertTrue(written.body().at("/metadata/ownerReferences").isEmpty(), written.body()::toString);
    var options = written.body().at("/metadata/annotations/argocd.argoproj.io~1sync-options");
    assertTrue(options.asText().contains("Prune=false"), options::toString);
    assertEquals("kubernetes.io/basic-auth", written.body().at("/type").asText());
    assertEquals(32, written.body().at("/stringData/password").asText().length());
  }

  private static Set<Permission> permissions(String declared) {
    var role = "{roles: [{name: r, permissions: [%s]}]}".formatted(declared);
    return AuthFacts.declared(cluster(role)).orElseThrow().roles().get("r");
  }

  @Test
  void permissionsAreRangesAsInEtcd() {
    assertEquals(Set.of(READS), permissions("{access: read, prefix: /app/}"));
    assertEquals(
        Set.of(new Permission(Access.WRITE, new Range("a", ""))),
        permissions("{access: write, key: a}"));
    assertEquals(
        Set.of(new Permission(Access.READWRITE, new Range("a", "c"))),
        permissions("{access: read, key: a, rangeEnd: c}, {access: write, key: a, rangeEnd: c}"));
    assertEquals(
        Set.of(new Permission(Access.READ, new Range("\0", "\0"))),
        permissions("{access: read, prefix: ''}"));
    assertEquals(
        Set.of(new Permission(Access.READ, new Range("\u00c3\u00a9", "\u00c3\u00aa"))),
        permissions("{access: read, prefix: é}"));
  }
}
