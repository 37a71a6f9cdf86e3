package dev.kelvin.operator.children;

import dev.kelvin.operator.crd.Auth;
import java.util.List;
import java.util.Objects;
import java.util.Set;
import java.util.function.Function;
import java.util.stream.Stream;
import org.jspecify.annotations.NullMarked;
import org.jspecify.annotations.Nullable;

/**
 * The user that a cluster has for its applications, so that they do not have to be root. Restored
 * or migrated data can have a user of this name, which keeps its password and its roles.
 */
@NullMarked
public final class AppUser {
  public static final String NAME = "app";

  /** Restored data can have a role {@code app}, whose users must not get all keys. */
  private static final Auth.Role ROLE =
      new Auth.Role(
          "kelvin-app", List.of(new Auth.Permission(Auth.Access.readwrite, null, "", null)));

  private static final Auth.User USER = new Auth.User(NAME, List.of(ROLE.name()), null);

  private AppUser() {}

  /** Whether a user {@code app} with these roles was made by somebody else. */
  public static boolean isForeign(Set<String> roles) {
    return !roles.isEmpty() && !roles.contains(ROLE.name());
  }

  /** Adds the user and its role, each unless one with its name is declared. */
  static Auth addTo(Auth auth) {
    return new Auth(
        auth.enabled(),
        auth.rootSecretName(),
        including(auth.roles(), ROLE, Auth.Role::name),
        including(auth.users(), USER, Auth.User::name));
  }

  private static <T> List<T> including(
      @Nullable List<T> declared, T added, Function<T, String> name) {
    var listed = Objects.requireNonNullElse(declared, List.<T>of());
    return listed.stream().map(name).anyMatch(name.apply(added)::equals)
        ? listed
        : Stream.concat(listed.stream(), Stream.of(added)).toList();
  }
}
