package dev.kelvin.operator.decide;

import dev.kelvin.operator.facts.Auth;
import dev.kelvin.operator.facts.Auth.Grants;
import dev.kelvin.operator.facts.Auth.Managed;
import dev.kelvin.operator.facts.Auth.Permission;
import dev.kelvin.operator.facts.Auth.Present;
import dev.kelvin.operator.facts.Pod;
import dev.kelvin.operator.facts.Tls;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/**
 * Makes users and roles as the spec declares them, and then has clients log in.
 *
 * <p>The operator has a user of its own, so that it can set root's password to the one in the
 * Secret, whichever of them was changed. If its own password is lost, it logs in as root. In a
 * running cluster, all users have their roles and passwords before anybody has to log in.
 */
final class Authentication implements Concern {
  /** The reason of conditions while the password of a user is not known. */
  static final String PASSWORD_MISSING = "PasswordMissing";

  /** The reason of conditions while the operator cannot log in. */
  static final String LOGIN_REFUSED = "LoginRefused";

  /** Writes the Secrets for applications. They are needed before the cluster is there. */
  static final Concern SECRETS =
      view ->
          view.facts().auth().outdated().stream()
              .sorted()
              .<Step>map(Step.ApplyUserSecret::new)
              .filter(step -> !view.waitsAsRefused(step))
              .findFirst();

  /** Waits while the users are not as the spec declares them. */
  static final Concern MISSING = Authentication::missing;

  @Override
  public Optional<Step> next(View view) {
    return steps(view).filter(step -> !view.waitsAsRefused(step)).findFirst();
  }

  /** Whether the first member of a cluster has yet to get the users that it can get. */
  static boolean isPending(View view) {
    var auth = view.facts().auth();
    if (auth.declared().isEmpty() || view.ours().count() != 1) {
      return false;
    }
    return auth.present().isEmpty()
        ? view.facts().pods().stream().noneMatch(Pod::ready)
        : new Authentication().next(view).isPresent();
  }

  /** A new cluster is locked from its first moment, so it needs root's password before. */
  static Optional<Step> beforeFounding(View view) {
    var auth = view.facts().auth();
    if (auth.declared().isEmpty() || auth.knows(Auth.ROOT)) {
      return Optional.empty();
    }
    var creation = new Step.CreatePassword(Auth.ROOT);
    return auth.unmade().contains(Auth.ROOT) && !view.waitsAsRefused(creation)
        ? Optional.of(creation)
        : View.wait(
            PASSWORD_MISSING,
            "the cluster is founded when root's password is in the Secret %s",
            auth.rootSecret());
  }

  /** All steps that are needed, in order. If one is refused, the others can continue. */
  private static Stream<Step> steps(View view) {
    var auth = view.facts().auth();
    if (auth.present().isEmpty()) {
      return Stream.empty();
    }
    var present = auth.present().get();
    Stream<Step> passwords =
        auth.unmade().stream()
            .filter(_ -> auth.declared().isPresent())
            // People use root's password, so it is not replaced when only its Secret is lost.
            .filter(
                user ->
                    user.equals(Auth.OPERATOR) || (user.equals(Auth.ROOT) && !present.enabled()))
            .sorted()
            .map(Step.CreatePassword::new);
    // A standby has the users of its primary.
    if (!Switching.role(view).isPrimary()) {
      return passwords;
    }
    return Stream.concat(
        passwords,
        present.grants().stream().flatMap(there -> changes(view, present.enabled(), there)));
  }

  private static Stream<Step> changes(View view, boolean enabled, Grants there) {
    var auth = view.facts().auth();
    var recorded = view.facts().recorded().auth();
    if (auth.declared().isEmpty()) {
      if (enabled
          && view.facts().tls().wanted() == Tls.Mode.REQUIRED
          && (view.facts().statefulSet().filter(set -> set.settled()).isEmpty()
              || view.facts().pods().stream().anyMatch(view::outdated))) {
        // Pods of an earlier template may not ask for certificates.
        return Stream.empty();
      }
      // Without a record, somebody else has switched users on.
      return recorded.stream()
          .map(_ -> enabled ? new Step.DisableAuth() : new Step.RecordAuth(Optional.empty()));
    }
    var declared = auth.declared().get();
    var managed =
        new Managed(
            union(declared.roles().keySet(), there.roles().keySet()),
            union(declared.users().keySet(), there.users().keySet()));
    if (!recorded.equals(Optional.of(managed))) {
      return Stream.of(new Step.RecordAuth(Optional.of(managed)));
    }
    List<Step> steps = new ArrayList<>();
    new TreeMap<>(declared.roles())
        .forEach((name, permissions) -> role(name, permissions, there).ifPresent(steps::add));
    new TreeMap<>(declared.users())
        .forEach((name, roles) -> user(name, roles, auth, there).ifPresent(steps::add));
    without(there.users().keySet(), declared.users().keySet())
        .forEach(name -> steps.add(new Step.DeleteUser(name)));
    without(there.roles().keySet(), declared.roles().keySet())
        .forEach(name -> steps.add(new Step.DeleteRole(name)));
    // A password can be missing because the spec misspells the name of a Secret. Its application
    // would then be locked out.
    boolean known = auth.missing().isEmpty() && auth.unmade().isEmpty();
    if (!enabled && known && there.equals(declared)) {
      steps.add(new Step.EnableAuth());
    }
    return steps.stream();
  }

  private static Optional<Step> role(String name, Set<Permission> declared, Grants there) {
    var present = there.roles().getOrDefault(name, Set.of());
    boolean added = !there.roles().containsKey(name);
    var granted = without(declared, present);
    // A grant replaces the other permission for the same range.
    var revoked =
        without(present, declared).stream()
            .map(Permission::range)
            .filter(range -> granted.stream().noneMatch(g -> g.range().equals(range)))
            .toList();
    return added || !granted.isEmpty() || !revoked.isEmpty()
        ? Optional.of(new Step.ApplyRole(name, added, granted, revoked))
        : Optional.empty();
  }

  private static Optional<Step> user(String name, Set<String> declared, Auth auth, Grants there) {
    var present = there.users().getOrDefault(name, Set.of());
    boolean added = !there.users().containsKey(name);
    boolean wrong = auth.present().orElseThrow().wrong().contains(name);
    var granted = without(declared, present);
    var revoked = without(present, declared);
    boolean possible = !added || auth.knows(name);
    return possible && (added || wrong || !granted.isEmpty() || !revoked.isEmpty())
        ? Optional.of(new Step.ApplyUser(name, added, wrong, granted, revoked))
        : Optional.empty();
  }

  private static Set<String> union(Set<String> some, Set<String> others) {
    return Stream.of(some, others).flatMap(Set::stream).collect(Collectors.toSet());
  }

  /** Always in the same order, because refused steps are recognized by their text. */
  private static <T> List<T> without(Set<T> all, Set<T> others) {
    return all.stream()
        .filter(one -> !others.contains(one))
        .sorted(Comparator.comparing(Object::toString))
        .toList();
  }

  /** Whether the spec declares users, or the operator has yet to switch them off. */
  static boolean isManaged(View view) {
    return view.facts().auth().declared().isPresent() || view.facts().recorded().auth().isPresent();
  }

  private static Optional<Step> missing(View view) {
    var auth = view.facts().auth();
    if (!isManaged(view)) {
      return Optional.empty();
    }
    if (auth.present().isEmpty()) {
      return View.wait(
          "UsersUnknown", "it is unknown which users the cluster has: %s", auth.trouble());
    }
    return trouble(view).flatMap(Trouble::await);
  }

  /** What people have to do before the users can be as the spec declares them. */
  static Optional<Trouble> trouble(View view) {
    var auth = view.facts().auth();
    var enabled = auth.present().filter(Present::enabled);
    if (isManaged(view) && enabled.filter(p -> p.grants().isEmpty()).isPresent()) {
      return Optional.of(
          new Trouble(
              LOGIN_REFUSED,
              "the operator cannot log in: write root's present password to the Secret %s, where you can change it afterwards; if it is lost, kelvin admin reset-root sets another one"
                  .formatted(auth.rootSecret())));
    }
    var unknown = new TreeSet<String>();
    auth.missing().forEach((user, why) -> unknown.add("user %s: %s".formatted(user, why)));
    if (enabled.isPresent() && auth.unmade().contains(Auth.ROOT)) {
      unknown.add("user root: there is no Secret " + auth.rootSecret());
    }
    return auth.declared().isEmpty() || unknown.isEmpty()
        ? Optional.empty()
        : Optional.of(
            new Trouble(
                PASSWORD_MISSING,
                "passwords are missing%s: %s"
                    .formatted(
                        auth.present().filter(p -> !p.enabled()).isPresent()
                            ? ", and until they are there, clients do not have to log in"
                            : "",
                        String.join("; ", unknown))));
  }
}
