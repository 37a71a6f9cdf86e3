package dev.kelvin.operator.children;

import dev.kelvin.operator.crd.Auth;
import java.util.List;
import java.util.Set;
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

  /** Whether a declared user has the name and the role that {@code app} has by default. */
  public static boolean isDefault(Auth.User user) {
    return user.name().equals(NAME) && USER.roles().equals(user.roles());
  }

  /** Whether a declared role stands in the place of the one that grants all keys. */
  public static boolean replacesDefault(Auth.Role role) {
    return role.name().equals(ROLE.name());
  }

  static boolean isDeclared(Auth auth) {
    return listed(auth.users()).anyMatch(user -> user.name().equals(NAME));
  }

  /** Adds the user if asked to, and its role if a user has that and it is not declared. */
  static Auth complete(Auth auth, boolean withUser) {
    var users = Stream.concat(listed(auth.users()), Stream.of(USER).filter(_ -> withUser)).toList();
    boolean withRole =
        users.stream().flatMap(user -> listed(user.roles())).anyMatch(ROLE.name()::equals)
            && listed(auth.roles()).noneMatch(role -> role.name().equals(ROLE.name()));
    var roles = Stream.concat(listed(auth.roles()), Stream.of(ROLE).filter(_ -> withRole)).toList();
    return new Auth(auth.enabled(), auth.rootSecretName(), roles, users);
  }

  private static <T> Stream<T> listed(@Nullable List<T> field) {
    return Stream.ofNullable(field).flatMap(List::stream);
  }
}
