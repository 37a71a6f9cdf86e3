package dev.kelvin.operator.decide;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import dev.kelvin.operator.decide.Condition.Type;
import dev.kelvin.operator.facts.Auth;
import dev.kelvin.operator.facts.Auth.Access;
import dev.kelvin.operator.facts.Auth.Grants;
import dev.kelvin.operator.facts.Auth.Managed;
import dev.kelvin.operator.facts.Auth.Permission;
import dev.kelvin.operator.facts.Auth.Present;
import dev.kelvin.operator.facts.Auth.Range;
import dev.kelvin.operator.facts.Operation;
import dev.kelvin.operator.facts.Operation.Kind;
import dev.kelvin.operator.facts.Refusal;
import java.time.Instant;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;

class AuthenticationTest {
  private static final Range KEYS = new Range("/app/", "/app0");
  private static final Permission READS = new Permission(Access.READ, KEYS);
  private static final Permission CHANGES = new Permission(Access.READWRITE, KEYS);

  /** The names of everything that the spec declares. */
  private static final Managed ALL =
      new Managed(Set.of("reader"), Set.of("app", "root", "kelvin-operator"));

  private final Given given = Given.cluster(3);
  private final Map<String, Set<Permission>> declaredRoles = new HashMap<>();
  private final Map<String, Set<String>> declaredUsers = new HashMap<>();
  private final Map<String, Set<Permission>> roles = new HashMap<>();
  private final Map<String, Set<String>> users = new HashMap<>();
  private boolean declared = true;
  private boolean enabled = true;
  private boolean lockedOut;
  private Set<String> wrong = Set.of();
  private Set<String> unmade = Set.of();
  private Set<String> outdated = Set.of();
  private Map<String, String> missing = Map.of();

  /** Clients log in, and the cluster has what the spec declares: one user who reads. */
  @BeforeEach
  void asDeclared() {
    declaredRoles.put("reader", Set.of(READS));
    declaredUsers.put("app", Set.of("reader"));
    declaredUsers.put("root", Set.of("root"));
    declaredUsers.put("kelvin-operator", Set.of("root"));
    roles.putAll(declaredRoles);
    users.putAll(declaredUsers);
    given.managed = Optional.of(ALL);
  }

  private Given given() {
    given.auth =
        new Auth(
            declared ? Optional.of(new Grants(declaredRoles, declaredUsers)) : Optional.empty(),
            Optional.of(
                new Present(
                    enabled,
                    lockedOut ? Optional.empty() : Optional.of(new Grants(roles, users)),
                    wrong)),
            "",
            "demo-root",
            missing,
            unmade,
            outdated);
    return given;
  }

  @Test
  void usersThatAreAsDeclaredAreLeftAlone() {
    assertEquals("AsSpecified", given().waits());
    assertTrue(given().condition(Type.READY).holds());
  }

  @Test
  void nobodyHasToLogInBeforeAllUsersCan() {
    enabled = false;
    roles.clear();
    users.clear();
    given.managed = Optional.empty();
    unmade = Set.of("root", "kelvin-operator");
    assertEquals(new Step.CreatePassword("kelvin-operator"), given().step());
    unmade = Set.of("root");
    assertEquals(new Step.CreatePassword("root"), given().step());
    assertFalse(given().condition(Type.DEGRADED).holds());
    unmade = Set.of();
    assertEquals(new Step.RecordAuth(Optional.of(ALL)), given().step());
    given.managed = Optional.of(ALL);
    assertEquals(new Step.ApplyRole("reader", true, List.of(READS), List.of()), given().step());
    roles.putAll(declaredRoles);
    for (var user : List.of("app", "kelvin-operator", "root")) {
      var role = List.copyOf(declaredUsers.get(user));
      assertEquals(new Step.ApplyUser(user, true, false, role, List.of()), given().step());
      users.put(user, declaredUsers.get(user));
    }
    assertEquals(new Step.EnableAuth(), given().step());
    enabled = true;
    assertEquals("AsSpecified", given().waits());
  }

  @Test
  void aGrantReplacesTheOtherPermissionForItsRange() {
    declaredRoles.put("reader", Set.of(CHANGES));
    assertEquals(new Step.ApplyRole("reader", false, List.of(CHANGES), List.of()), given().step());
    // etcd can keep both, if the role also has a permission for a single key at the same place.
    roles.put("reader", Set.of(READS, CHANGES));
    assertEquals(new Step.ApplyRole("reader", false, List.of(), List.of(KEYS)), given().step());
  }

  @Test
  void whatTheSpecNoLongerDeclaresIsDeletedAndThenForgotten() {
    declaredRoles.clear();
    declaredUsers.remove("app");
    assertEquals(new Step.DeleteUser("app"), given().step());
    users.remove("app");
    var rest = new Managed(Set.of("reader"), Set.of("root", "kelvin-operator"));
    assertEquals(new Step.RecordAuth(Optional.of(rest)), given().step());
    given.managed = Optional.of(rest);
    assertEquals(new Step.DeleteRole("reader"), given().step());
  }

  @Test
  void clientsDoNotHaveToLogInAfterTheSpecDeclaresNoUsers() {
    declared = false;
    assertEquals(new Step.DisableAuth(), given().step());
    enabled = false;
    assertEquals(new Step.RecordAuth(Optional.empty()), given().step());
    given.managed = Optional.empty();
    assertEquals("AsSpecified", given().waits());
    enabled = true;
    assertEquals("AsSpecified", given().waits(), "somebody else has enabled it");
  }

  @Test
  void aPasswordFollowsItsSecret() {
    wrong = Set.of("root");
    assertEquals(new Step.ApplyUser("root", false, true, List.of(), List.of()), given().step());
  }

  @Test
  void aLostSecretIsReportedAndRootKeepsItsPassword() {
    unmade = Set.of("root");
    assertEquals("PasswordMissing", given().waits());
    var stalled = given().condition(Type.STALLED);
    assertTrue(stalled.holds());
    assertTrue(stalled.message().contains("there is no Secret demo-root"), stalled.message());
    unmade = Set.of("kelvin-operator");
    assertEquals(
        new Step.CreatePassword("kelvin-operator"), given().step(), "nobody else uses this one");
  }

  @Test
  void anOperatorThatCannotLogInSaysWhatToDo() {
    lockedOut = true;
    assertEquals("LoginRefused", given().waits());
    var degraded = given().condition(Type.DEGRADED);
    assertTrue(degraded.message().contains("to the Secret demo-root"), degraded.message());
    assertTrue(given().condition(Type.AVAILABLE).holds());
    declared = false;
    assertEquals("LoginRefused", given().waits(), "clients still have to log in");
  }

  /** The applications of a running cluster work without a login until then. */
  @Test
  void nobodyHasToLogInWhileAPasswordIsMissing() {
    enabled = false;
    users.remove("app");
    missing = Map.of("app", "there is no Secret app");
    assertEquals("PasswordMissing", given().waits());
    var degraded = given().condition(Type.DEGRADED).message();
    assertTrue(degraded.contains("clients do not have to log in"), degraded);
    assertTrue(degraded.contains("user app: there is no Secret app"), degraded);
  }

  @Test
  void aMissingPasswordHoldsUpNoOtherUser() {
    users.remove("app");
    missing = Map.of("app", "there is no Secret app");
    wrong = Set.of("root");
    assertEquals(new Step.ApplyUser("root", false, true, List.of(), List.of()), given().step());
    wrong = Set.of();
    assertEquals("PasswordMissing", given().waits());
  }

  @Test
  void aRefusedChangeHoldsUpNoOtherOne() {
    declaredUsers.put("app", Set.of("unknown"));
    wrong = Set.of("root");
    var refused = given().step();
    given.refusals.add(
        new Refusal(refused.toString(), Refusal.Reason.REFUSED, "role name not found", 1, false));
    assertEquals(new Step.ApplyUser("root", false, true, List.of(), List.of()), given().step());
    wrong = Set.of();
    assertTrue(given().condition(Type.DEGRADED).message().contains("role name not found"));
  }

  @Test
  void theSecretOfAUserIsWrittenWithoutALeader() {
    outdated = Set.of("app");
    given.lose(0);
    given.lose(1);
    assertEquals(new Step.ApplyUserSecret("app"), given().step());
  }

  /** People wait for the condition, and then log in. */
  @Test
  void aNewClusterIsAvailableOnlyWithItsUsers() {
    given.operation =
        Optional.of(new Operation(Kind.FOUND, "a cluster", 3, "recorded", Given.NOW, Instant.MAX));
    for (int ordinal : new int[] {1, 2}) {
      given.removeMember(ordinal);
      given.addWaiting(ordinal);
    }
    users.remove("app");
    assertEquals("UsersPending", given().condition(Type.AVAILABLE).reason());
    users.putAll(declaredUsers);
    assertTrue(given().condition(Type.AVAILABLE).holds());

    given.operation = Optional.empty();
    users.remove("app");
    assertTrue(given().condition(Type.AVAILABLE).holds(), "a later user takes nothing away");
  }
}
