package dev.kelvin.operator.observe;

import dev.kelvin.operator.children.Effective;
import dev.kelvin.operator.crd.KvCluster;
import dev.kelvin.operator.facts.Auth;
import dev.kelvin.operator.facts.Auth.Access;
import dev.kelvin.operator.facts.Auth.Grants;
import dev.kelvin.operator.facts.Auth.Permission;
import dev.kelvin.operator.facts.Auth.Range;
import java.nio.charset.StandardCharsets;
import java.util.HashMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.Set;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/** Translates the users of a spec, and what was read of those of the cluster, into facts. */
final class AuthFacts {
  /** etcd's range of all keys. */
  private static final Range ALL = new Range("\0", "\0");

  private AuthFacts() {}

  static Auth of(Observation seen) {
    var read = seen.auth();
    return new Auth(
        declared(seen.cluster()).map(read.passwords()::managed),
        read.present(),
        read.trouble(),
        Passwords.ofRoot(seen.cluster()),
        read.passwords().missing(),
        read.passwords().unmade(),
        seen.userSecrets().keySet());
  }

  /** The users that the spec declares, and those that the operator needs. */
  static Optional<Grants> declared(KvCluster cluster) {
    return Effective.of(cluster)
        .auth()
        .map(
            auth -> {
              Map<String, Set<Permission>> roles = new HashMap<>();
              listed(auth.roles()).forEach(r -> roles.put(r.name(), permissions(r.permissions())));
              Map<String, Set<String>> users = new HashMap<>();
              listed(auth.users()).forEach(u -> users.put(u.name(), Set.copyOf(listed(u.roles()))));
              users.put(Auth.ROOT, Set.of(Auth.ROOT));
              users.put(Auth.OPERATOR, Set.of(Auth.ROOT));
              return new Grants(roles, users);
            });
  }

  private static <T> List<T> listed(List<T> field) {
    return Objects.requireNonNullElse(field, List.of());
  }

  private static Set<Permission> permissions(List<dev.kelvin.operator.crd.Auth.Permission> all) {
    return joined(listed(all).stream().map(AuthFacts::permission));
  }

  private static Permission permission(dev.kelvin.operator.crd.Auth.Permission declared) {
    var access = Access.valueOf(declared.access().name().toUpperCase(Locale.ROOT));
    return new Permission(access, range(declared));
  }

  /** Returns one permission for each range, which allows all that those for this range allow. */
  static Set<Permission> joined(Stream<Permission> all) {
    var byRange =
        all.collect(
            Collectors.toMap(
                Permission::range, Permission::access, (a, b) -> a == b ? a : Access.READWRITE));
    return byRange.entrySet().stream()
        .map(e -> new Permission(e.getValue(), e.getKey()))
        .collect(Collectors.toSet());
  }

  private static Range range(dev.kelvin.operator.crd.Auth.Permission declared) {
    if (declared.prefix() == null) {
      var end = Objects.requireNonNullElse(declared.rangeEnd(), "");
      return new Range(bytes(declared.key()), bytes(end));
    }
    var prefix = bytes(declared.prefix());
    if (prefix.isEmpty()) {
      return ALL;
    }
    // The last byte can be increased, because no text in UTF-8 has the highest one.
    int last = prefix.length() - 1;
    return new Range(prefix, prefix.substring(0, last) + (char) (prefix.charAt(last) + 1));
  }

  /** A text in which each character is a byte of the given one in UTF-8. */
  private static String bytes(String text) {
    return new String(text.getBytes(StandardCharsets.UTF_8), StandardCharsets.ISO_8859_1);
  }
}
