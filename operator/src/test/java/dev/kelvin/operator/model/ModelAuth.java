package dev.kelvin.operator.model;

import dev.kelvin.operator.decide.Step;
import dev.kelvin.operator.facts.Auth;
import dev.kelvin.operator.facts.Auth.Access;
import dev.kelvin.operator.facts.Auth.Grants;
import dev.kelvin.operator.facts.Auth.Managed;
import dev.kelvin.operator.facts.Auth.Permission;
import dev.kelvin.operator.facts.Auth.Present;
import dev.kelvin.operator.facts.Auth.Range;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Random;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/**
 * The users of the model's cluster, the Secrets with their passwords, and what the spec declares.
 * People change all of it, but in one life only the password of root or that of the operator. So
 * one of the two must always be able to log in.
 */
final class ModelAuth {
  private static final List<String> NAMES = List.of("app", "web");

  /** Somebody made this user, and the spec never declares it. */
  private static final String VISITOR = "visitor";

  private record User(String password, Set<String> roles) {}

  private final Random random;
  private final String changed;
  private final TreeMap<String, String> secrets = new TreeMap<>();
  private final TreeMap<String, User> users = new TreeMap<>();
  private final TreeMap<String, Set<Permission>> roles = new TreeMap<>();
  private Optional<Grants> declared = Optional.empty();
  private boolean enabled;
  private int passwords;

  /** Users that are to be deleted, because they were declared. */
  private final Set<String> dismissed = new TreeSet<>();

  /** Nobody knows any more that the operator has enabled it. */
  private boolean forgotten;

  ModelAuth(long seed) {
    random = new Random(seed);
    changed = random.nextBoolean() ? Auth.ROOT : Auth.OPERATOR;
    NAMES.forEach(this::createPassword);
    users.put(VISITOR, new User("", Set.of()));
  }

  void createPassword(String user) {
    secrets.putIfAbsent(user, newPassword());
  }

  private String newPassword() {
    return "password " + ++passwords;
  }

  /**
   * People may change something.
   *
   * @param recorded for what the operator is responsible, by the status
   * @return what they changed; empty if nothing
   */
  String change(Optional<Managed> recorded) {
    var user = random.nextBoolean() ? changed : NAMES.get(random.nextInt(NAMES.size()));
    switch (random.nextInt(60)) {
      case 0, 1, 2 -> {
        declare(draw(), recorded);
        return "declares " + declared.orElseThrow();
      }
      case 3 -> {
        declared = Optional.empty();
        dismissed.clear();
        forgotten = recorded.isEmpty();
        return "declares no users";
      }
      case 4 -> {
        secrets.computeIfPresent(user, (_, _) -> newPassword());
        return "another password in the Secret of " + user;
      }
      case 5 -> {
        users.computeIfPresent(user, (_, u) -> new User(newPassword(), u.roles));
        return "another password in the cluster for " + user;
      }
      case 7 -> {
        secrets.remove(NAMES.getFirst());
        return "Secret of app lost";
      }
      case 6 -> {
        if (changed.equals(Auth.ROOT)) {
          return "";
        }
        secrets.remove(changed);
        return "Secret of the operator's user lost";
      }
      default -> {
        return "";
      }
    }
  }

  private void declare(Grants next, Optional<Managed> recorded) {
    var before = recorded.map(Managed::users).orElse(Set.of());
    declared.ifPresent(
        d -> d.users().keySet().stream().filter(before::contains).forEach(dismissed::add));
    dismissed.removeAll(next.users().keySet());
    declared = Optional.of(next);
  }

  private Grants draw() {
    Map<String, Set<Permission>> someRoles = new HashMap<>();
    for (var role : List.of("reader", "writer")) {
      var access = Access.values()[random.nextInt(Access.values().length)];
      var range = new Range("key " + random.nextInt(2), "");
      if (random.nextBoolean()) {
        someRoles.put(role, Set.of(new Permission(access, range)));
      }
    }
    Map<String, Set<String>> someUsers = new HashMap<>();
    for (var user : NAMES) {
      if (random.nextBoolean()) {
        someUsers.put(user, Set.copyOf(someRoles.keySet()));
      }
    }
    someUsers.put(Auth.ROOT, Set.of(Auth.ROOT));
    someUsers.put(Auth.OPERATOR, Set.of(Auth.ROOT));
    return new Grants(someRoles, someUsers);
  }

  /** The status is lost. */
  void forget() {
    dismissed.clear();
    forgotten |= declared.isEmpty();
  }

  /**
   * What the operator finds out.
   *
   * @param asked whether the cluster is asked, and answers
   */
  Auth facts(Optional<Managed> recorded, boolean asked) {
    if (declared.isEmpty() && recorded.isEmpty()) {
      return Auth.NONE;
    }
    var outdated =
        NAMES.stream()
            .filter(
                u ->
                    declared.filter(d -> d.users().containsKey(u)).isPresent()
                        && !secrets.containsKey(u))
            .collect(Collectors.toSet());
    return new Auth(
        declared,
        asked ? Optional.of(present(recorded)) : Optional.empty(),
        asked ? "" : "nobody was asked",
        "demo-root",
        Map.of(),
        Stream.concat(Stream.of(Auth.ROOT, Auth.OPERATOR), outdated.stream())
            .filter(u -> !secrets.containsKey(u))
            .collect(Collectors.toSet()),
        outdated);
  }

  private Present present(Optional<Managed> recorded) {
    if (isLockedOut()) {
      return new Present(true, Optional.empty(), Set.of());
    }
    var there = new Grants(roles, rolesOfUsers());
    var known =
        new Grants(
            only(there.roles(), declared.map(Grants::roles), recorded.map(Managed::roles)),
            only(there.users(), declared.map(Grants::users), recorded.map(Managed::users)));
    return new Present(
        enabled,
        Optional.of(known),
        known.users().keySet().stream()
            .filter(u -> enabled && secrets.containsKey(u) && !hasPasswordOfSecret(u))
            .collect(Collectors.toSet()));
  }

  private Map<String, Set<String>> rolesOfUsers() {
    return users.entrySet().stream()
        .collect(Collectors.toMap(Map.Entry::getKey, e -> e.getValue().roles));
  }

  /** Those of the entries that are declared, or are recorded. */
  private static <T> Map<String, Set<T>> only(
      Map<String, Set<T>> all,
      Optional<Map<String, Set<T>>> declared,
      Optional<Set<String>> recorded) {
    Map<String, Set<T>> some = new HashMap<>(all);
    some.keySet()
        .removeIf(
            name ->
                declared.filter(d -> d.containsKey(name)).isEmpty()
                    && recorded.filter(r -> r.contains(name)).isEmpty());
    return some;
  }

  private boolean hasPasswordOfSecret(String user) {
    return users.containsKey(user) && users.get(user).password.equals(secrets.get(user));
  }

  /** Whether clients have to log in, and the operator cannot. */
  boolean isLockedOut() {
    return enabled
        && Stream.of(Auth.OPERATOR, Auth.ROOT)
            .noneMatch(u -> hasPasswordOfSecret(u) && users.get(u).roles.contains(Auth.ROOT));
  }

  /**
   * Carries a change out as a node would.
   *
   * @param interrupted whether the operator dies before it has done everything
   */
  void act(Step.AuthChange change, boolean interrupted) throws ModelRaft.Refused {
    if (isLockedOut()) {
      throw new ModelRaft.Refused("wrong password");
    }
    switch (change) {
      case Step.ApplyRole(var name, boolean added, var granted, var revoked) -> {
        refuse(added == roles.containsKey(name));
        var permissions = new HashSet<>(roles.getOrDefault(name, Set.of()));
        if (!interrupted) {
          granted.forEach(g -> permissions.removeIf(p -> p.range().equals(g.range())));
          permissions.addAll(granted);
          permissions.removeIf(p -> revoked.contains(p.range()));
        }
        roles.put(name, permissions);
      }
      case Step.ApplyUser(var name, boolean added, boolean password, var granted, var revoked) -> {
        refuse(added == users.containsKey(name));
        var before = added ? new User(secrets.get(name), Set.of()) : users.get(name);
        var now = new TreeSet<>(before.roles);
        if (!interrupted) {
          now.addAll(granted);
          now.removeAll(revoked);
        }
        boolean replaced = password && !interrupted;
        users.put(name, new User(replaced ? secrets.get(name) : before.password, now));
      }
      case Step.DeleteRole(var name) -> {
        roles.remove(name);
        users.replaceAll(
            (_, u) ->
                new User(
                    u.password,
                    u.roles.stream().filter(r -> !r.equals(name)).collect(Collectors.toSet())));
      }
      case Step.DeleteUser(var name) -> users.remove(name);
      case Step.EnableAuth _ -> {
        for (var user : declared.orElseThrow().users().keySet()) {
          refuse(!users.containsKey(user));
          users.put(user, new User(secrets.get(user), users.get(user).roles));
        }
        refuse(!users.get(Auth.ROOT).roles.contains(Auth.ROOT));
        enabled |= !interrupted;
      }
      case Step.DisableAuth _ -> enabled = false;
    }
  }

  private static void refuse(boolean wrong) throws ModelRaft.Refused {
    if (wrong) {
      throw new ModelRaft.Refused("not with these users and roles");
    }
  }

  /** Whether everything is as declared, now that the operator says so. */
  void asDeclared() {
    Checks.check(
        declared.isPresent() ? enabled : !enabled || forgotten,
        "says that it is done, and has enabled users: %s",
        enabled);
    declared.ifPresent(
        d -> {
          d.roles()
              .forEach(
                  (name, permissions) ->
                      Checks.check(
                          permissions.equals(roles.get(name)), "role %s is another one", name));
          d.users()
              .forEach(
                  (name, theirs) ->
                      Checks.check(
                          new User(secrets.get(name), theirs).equals(users.get(name)),
                          "user %s is another one",
                          name));
        });
    Checks.check(users.containsKey(VISITOR), "the user that somebody made is gone");
    for (var user : dismissed) {
      Checks.check(
          !users.containsKey(user), "user %s is no longer declared, and is still there", user);
    }
  }
}
