package dev.kelvin.operator.tenant;

import com.google.protobuf.ByteString;
import dev.kelvin.operator.admin.AdminException;
import dev.kelvin.operator.admin.AuthSession;
import dev.kelvin.proto.authpb.Permission;
import dev.kelvin.proto.etcdserverpb.AuthRoleAddRequest;
import dev.kelvin.proto.etcdserverpb.AuthRoleDeleteRequest;
import dev.kelvin.proto.etcdserverpb.AuthRoleGetRequest;
import dev.kelvin.proto.etcdserverpb.AuthRoleGrantPermissionRequest;
import dev.kelvin.proto.etcdserverpb.AuthRoleListRequest;
import dev.kelvin.proto.etcdserverpb.AuthRoleRevokePermissionRequest;
import dev.kelvin.proto.etcdserverpb.AuthUserAddRequest;
import dev.kelvin.proto.etcdserverpb.AuthUserDeleteRequest;
import dev.kelvin.proto.etcdserverpb.AuthUserGetRequest;
import dev.kelvin.proto.etcdserverpb.AuthUserGrantRoleRequest;
import dev.kelvin.proto.etcdserverpb.AuthUserListRequest;
import dev.kelvin.proto.etcdserverpb.AuthUserRevokeRoleRequest;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;

/** The users and roles that a cluster has for KvTenants, during one round. Not thread-safe. */
final class TenantAccounts {
  /** API servers of Kubernetes 1.34 and later read this key, whatever their prefix is. */
  private static final Permission COMPACTION =
      Permission.newBuilder()
          .setPermType(Permission.Type.READ)
          .setKey(ByteString.copyFromUtf8("compact_rev_key"))
          .build();

  private final AuthSession session;
  private final Map<TenantName, Set<String>> users;
  private final Map<TenantName, Set<String>> roles;

  TenantAccounts(AuthSession session) throws AdminException {
    this.session = session;
    var userList = session.call(auth -> auth.userList(AuthUserListRequest.getDefaultInstance()));
    var roleList = session.call(auth -> auth.roleList(AuthRoleListRequest.getDefaultInstance()));
    this.users = byOwner(userList.getUsersList());
    this.roles = byOwner(roleList.getRolesList());
  }

  private static Map<TenantName, Set<String>> byOwner(List<String> accounts) {
    Map<TenantName, Set<String>> owned = new HashMap<>();
    for (var account : accounts) {
      TenantName.ofAccount(account).ifPresent(owner -> of(owned, owner).add(account));
    }
    return owned;
  }

  private static Set<String> of(Map<TenantName, Set<String>> accounts, TenantName owner) {
    return accounts.computeIfAbsent(owner, _ -> new HashSet<>());
  }

  /** The KvTenants that have a user or a role. */
  Set<TenantName> owners() {
    var all = new HashSet<>(users.keySet());
    all.addAll(roles.keySet());
    all.removeIf(owner -> !exist(owner));
    return all;
  }

  boolean exist(TenantName owner) {
    return !of(users, owner).isEmpty() || !of(roles, owner).isEmpty();
  }

  /** Adds a role without permissions, unless it exists. */
  void addRole(TenantName owner, String account) throws AdminException {
    if (!of(roles, owner).contains(account)) {
      session.call(auth -> auth.roleAdd(AuthRoleAddRequest.newBuilder().setName(account).build()));
      of(roles, owner).add(account);
    }
  }

  /** Makes the account of a password the only one, with the rights for a range and no others. */
  void apply(TenantName owner, String password, ByteString key, ByteString end)
      throws AdminException {
    var account = owner.account(password);
    addRole(owner, account);
    deleteUsers(owner, Set.of(account));
    deleteRoles(owner, Set.of(account));
    var range =
        Permission.newBuilder().setPermType(Permission.Type.READWRITE).setKey(key).setRangeEnd(end);
    setPermissions(account, List.of(range.build(), COMPACTION));
    if (!of(users, owner).contains(account)) {
      var request = AuthUserAddRequest.newBuilder().setName(account).setPassword(password).build();
      session.call(auth -> auth.userAdd(request));
      of(users, owner).add(account);
    }
    setRole(account);
  }

  private void setPermissions(String role, List<Permission> wanted) throws AdminException {
    var query = AuthRoleGetRequest.newBuilder().setRole(role).build();
    var present = session.call(auth -> auth.roleGet(query)).getPermList();
    for (var permission : present) {
      if (!wanted.contains(permission)) {
        var request =
            AuthRoleRevokePermissionRequest.newBuilder()
                .setRole(role)
                .setKey(permission.getKey())
                .setRangeEnd(permission.getRangeEnd());
        session.call(auth -> auth.roleRevokePermission(request.build()));
      }
    }
    for (var permission : wanted) {
      if (!present.contains(permission)) {
        var request = AuthRoleGrantPermissionRequest.newBuilder().setName(role).setPerm(permission);
        session.call(auth -> auth.roleGrantPermission(request.build()));
      }
    }
  }

  private void setRole(String account) throws AdminException {
    var query = AuthUserGetRequest.newBuilder().setName(account).build();
    var present = session.call(auth -> auth.userGet(query)).getRolesList();
    for (var role : present) {
      if (!role.equals(account)) {
        var request = AuthUserRevokeRoleRequest.newBuilder().setName(account).setRole(role);
        session.call(auth -> auth.userRevokeRole(request.build()));
      }
    }
    if (!present.contains(account)) {
      var request = AuthUserGrantRoleRequest.newBuilder().setUser(account).setRole(account);
      session.call(auth -> auth.userGrantRole(request.build()));
    }
  }

  void deleteUsers(TenantName owner, Set<String> kept) throws AdminException {
    for (var user : List.copyOf(of(users, owner))) {
      if (!kept.contains(user)) {
        var request = AuthUserDeleteRequest.newBuilder().setName(user).build();
        session.call(auth -> auth.userDelete(request));
        of(users, owner).remove(user);
      }
    }
  }

  void deleteRoles(TenantName owner, Set<String> kept) throws AdminException {
    for (var role : List.copyOf(of(roles, owner))) {
      if (!kept.contains(role)) {
        var request = AuthRoleDeleteRequest.newBuilder().setRole(role).build();
        session.call(auth -> auth.roleDelete(request));
        of(roles, owner).remove(role);
      }
    }
  }
}
