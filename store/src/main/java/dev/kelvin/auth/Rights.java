package dev.kelvin.auth;

import dev.kelvin.proto.authpb.Permission;
import dev.kelvin.proto.users.Role;
import java.lang.ref.Reference;
import java.lang.ref.SoftReference;
import java.util.Collection;
import java.util.EnumSet;
import java.util.List;

/**
 * What the roles of a user permit. The permissions are merged when they are first needed. The
 * merged ones can be given up when memory is short, because there can be many users with different
 * roles.
 */
final class Rights {
  private final boolean root;
  private final List<Role> roles;
  private volatile Reference<KeyRanges> readable = new SoftReference<>(null);
  private volatile Reference<KeyRanges> writable = new SoftReference<>(null);

  /**
   * @param root whether every request is permitted
   */
  Rights(boolean root, Collection<Role> roles) {
    this.root = root;
    this.roles = List.copyOf(roles);
  }

  boolean root() {
    return root;
  }

  boolean any() {
    return root || roles.stream().anyMatch(role -> role.getPermissionsCount() > 0);
  }

  KeyRanges readable() {
    var known = readable.get();
    if (known == null) {
      known = keys(Permission.Type.READ);
      readable = new SoftReference<>(known);
    }
    return known;
  }

  KeyRanges writable() {
    var known = writable.get();
    if (known == null) {
      known = keys(Permission.Type.WRITE);
      writable = new SoftReference<>(known);
    }
    return known;
  }

  private KeyRanges keys(Permission.Type wanted) {
    if (root) {
      return KeyRanges.ALL;
    }
    var types = EnumSet.of(wanted, Permission.Type.READWRITE);
    return KeyRanges.of(
        roles.stream()
            .flatMap(role -> role.getPermissionsList().stream())
            .filter(permission -> types.contains(permission.getPermType()))
            .toList());
  }
}
