package dev.kelvin.operator.act;

import com.google.protobuf.ByteString;
import dev.kelvin.error.ApiError;
import dev.kelvin.operator.admin.AdminClient;
import dev.kelvin.operator.admin.AdminException;
import dev.kelvin.operator.admin.AuthSession;
import dev.kelvin.operator.children.Children;
import dev.kelvin.operator.crd.KvCluster;
import dev.kelvin.operator.decide.Step;
import dev.kelvin.operator.facts.Auth;
import dev.kelvin.operator.observe.AuthReading;
import dev.kelvin.operator.observe.Passwords;
import dev.kelvin.proto.authpb.Permission;
import dev.kelvin.proto.etcdserverpb.AuthDisableRequest;
import dev.kelvin.proto.etcdserverpb.AuthEnableRequest;
import dev.kelvin.proto.etcdserverpb.AuthRoleAddRequest;
import dev.kelvin.proto.etcdserverpb.AuthRoleDeleteRequest;
import dev.kelvin.proto.etcdserverpb.AuthRoleGetRequest;
import dev.kelvin.proto.etcdserverpb.AuthRoleGrantPermissionRequest;
import dev.kelvin.proto.etcdserverpb.AuthRoleRevokePermissionRequest;
import dev.kelvin.proto.etcdserverpb.AuthUserAddRequest;
import dev.kelvin.proto.etcdserverpb.AuthUserChangePasswordRequest;
import dev.kelvin.proto.etcdserverpb.AuthUserDeleteRequest;
import dev.kelvin.proto.etcdserverpb.AuthUserGetRequest;
import dev.kelvin.proto.etcdserverpb.AuthUserGrantRoleRequest;
import dev.kelvin.proto.etcdserverpb.AuthUserRevokeRoleRequest;
import io.fabric8.kubernetes.api.model.Secret;
import java.nio.charset.StandardCharsets;
import java.util.List;

/**
 * Changes the users and roles of a cluster by calls to etcd's service Auth, as the user whose login
 * succeeded when they were read.
 */
final class Accounts {

  private final AuthSession session;
  private final AuthReading seen;

  private Accounts(AuthSession session, AuthReading seen) {
    this.session = session;
    this.seen = seen;
  }

  /** Makes a Secret with a new password. */
  static Secret password(KvCluster cluster, String user) {
    return Children.password(cluster, user, Passwords.randomText());
  }

  /**
   * @throws AdminException if the cluster refuses a part of the change. Earlier parts are carried
   *     out then.
   */
  static void change(AdminClient admin, AuthReading seen, Step.AuthChange change)
      throws AdminException {
    var node = seen.node().orElseThrow(() -> AdminException.noAddress("the leader"));
    try (var session = admin.auth(node)) {
      var accounts = new Accounts(session, seen);
      if (seen.login().isPresent()) {
        accounts.logIn(seen.login().get());
      }
      accounts.change(change);
    }
  }

  private void change(Step.AuthChange change) throws AdminException {
    switch (change) {
      case Step.ApplyRole role -> apply(role);
      case Step.ApplyUser user -> apply(user);
      case Step.DeleteRole(var name) -> {
        var request = AuthRoleDeleteRequest.newBuilder().setRole(name).build();
        session.call(auth -> auth.roleDelete(request));
      }
      case Step.DeleteUser(var name) -> delete(name);
      case Step.EnableAuth _ -> {
        // Users from an earlier time can have another password, or none. Only a login would tell.
        for (var user : seen.passwords().known().keySet()) {
          renew(user);
        }
        session.call(auth -> auth.authEnable(AuthEnableRequest.getDefaultInstance()));
        logIn(Auth.OPERATOR);
      }
      case Step.DisableAuth _ ->
          session.call(auth -> auth.authDisable(AuthDisableRequest.getDefaultInstance()));
    }
  }

  private void apply(Step.ApplyRole role) throws AdminException {
    if (role.added()) {
      var request = AuthRoleAddRequest.newBuilder().setName(role.name()).build();
      session.call(auth -> auth.roleAdd(request));
    }
    for (var permission : role.granted()) {
      grant(role.name(), permission);
      // A grant replaces only the first of the permissions that begin with the same key.
      if (allowsMore(role.name(), permission)) {
        revoke(role.name(), permission.range());
        grant(role.name(), permission);
      }
    }
    for (var range : role.revoked()) {
      revoke(role.name(), range);
    }
  }

  /** Whether a role has more access to the range of a permission than this permission gives. */
  private boolean allowsMore(String role, Auth.Permission permission) throws AdminException {
    if (permission.access() == Auth.Access.READWRITE) {
      return false;
    }
    var wanted = encode(permission);
    var request = AuthRoleGetRequest.newBuilder().setRole(role).build();
    return session.call(auth -> auth.roleGet(request)).getPermList().stream()
        .filter(p -> p.getKey().equals(wanted.getKey()))
        .filter(p -> p.getRangeEnd().equals(wanted.getRangeEnd()))
        .anyMatch(p -> p.getPermType() != wanted.getPermType());
  }

  private void grant(String role, Auth.Permission permission) throws AdminException {
    var request =
        AuthRoleGrantPermissionRequest.newBuilder()
            .setName(role)
            .setPerm(encode(permission))
            .build();
    session.call(auth -> auth.roleGrantPermission(request));
  }

  private void revoke(String role, Auth.Range range) throws AdminException {
    var request =
        AuthRoleRevokePermissionRequest.newBuilder()
            .setRole(role)
            .setKey(bytes(range.key()))
            .setRangeEnd(bytes(range.end()))
            .build();
    session.call(auth -> auth.roleRevokePermission(request));
  }

  private static Permission encode(Auth.Permission permission) {
    return Permission.newBuilder()
        .setPermType(Permission.Type.valueOf(permission.access().name()))
        .setKey(bytes(permission.range().key()))
        .setRangeEnd(bytes(permission.range().end()))
        .build();
  }

  private static ByteString bytes(String key) {
    return ByteString.copyFrom(key, StandardCharsets.ISO_8859_1);
  }

  private void apply(Step.ApplyUser user) throws AdminException {
    if (user.added()) {
      var request =
          AuthUserAddRequest.newBuilder()
              .setName(user.name())
              .setPassword(password(user.name()))
              .build();
      session.call(auth -> auth.userAdd(request));
    }
    AdminException refusal = null;
    for (var role : user.granted()) {
      var request =
          AuthUserGrantRoleRequest.newBuilder().setUser(user.name()).setRole(role).build();
      try {
        session.call(auth -> auth.userGrantRole(request));
      } catch (AdminException e) {
        if (!e.isFinal()) {
          throw e;
        }
        // The role does not exist. That changes nothing about the rest.
        refusal = e;
      }
    }
    for (var role : user.revoked()) {
      var request =
          AuthUserRevokeRoleRequest.newBuilder().setName(user.name()).setRole(role).build();
      session.call(auth -> auth.userRevokeRole(request));
    }
    if (user.password()) {
      changePassword(user.name());
    }
    if (refusal != null) {
      throw refusal;
    }
  }

  private void changePassword(String user) throws AdminException {
    var request =
        AuthUserChangePasswordRequest.newBuilder()
            .setName(user)
            .setPassword(password(user))
            .build();
    session.call(auth -> auth.userChangePassword(request));
    try {
      logIn(user);
    } catch (AdminException e) {
      if (e.is(ApiError.WRONG_PASSWORD)) {
        // etcd accepts a new password also for a user that was added without one, and ignores it.
        logIn(seen.login().orElseThrow());
        renew(user);
      } else if (e.isFinal()) {
        throw e;
      }
      // Otherwise other logins of the user were in the way. The next reading checks it again.
    }
  }

  /** Deletes a user, and adds it again with the password in its Secret and the same roles. */
  private void renew(String user) throws AdminException {
    var request = AuthUserGetRequest.newBuilder().setName(user).build();
    var roles = session.call(auth -> auth.userGet(request)).getRolesList();
    delete(user);
    apply(new Step.ApplyUser(user, true, false, roles, List.of()));
  }

  private void delete(String user) throws AdminException {
    var request = AuthUserDeleteRequest.newBuilder().setName(user).build();
    session.call(auth -> auth.userDelete(request));
  }

  private void logIn(String user) throws AdminException {
    session.logIn(user, password(user));
  }

  /** The password in the Secret of a user. No step needs one that is not known. */
  private String password(String user) {
    return seen.passwords().known().get(user);
  }
}
