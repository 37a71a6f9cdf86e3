package dev.kelvin.auth;

import com.google.protobuf.ByteString;
import dev.kelvin.proto.authpb.Permission;
import dev.kelvin.proto.authpb.UserAddOptions;
import dev.kelvin.proto.etcdserverpb.AuthDisableRequest;
import dev.kelvin.proto.etcdserverpb.AuthEnableRequest;
import dev.kelvin.proto.etcdserverpb.AuthRoleAddRequest;
import dev.kelvin.proto.etcdserverpb.AuthRoleDeleteRequest;
import dev.kelvin.proto.etcdserverpb.AuthRoleGrantPermissionRequest;
import dev.kelvin.proto.etcdserverpb.AuthRoleRevokePermissionRequest;
import dev.kelvin.proto.etcdserverpb.AuthUserAddRequest;
import dev.kelvin.proto.etcdserverpb.AuthUserChangePasswordRequest;
import dev.kelvin.proto.etcdserverpb.AuthUserDeleteRequest;
import dev.kelvin.proto.etcdserverpb.AuthUserGrantRoleRequest;
import dev.kelvin.proto.etcdserverpb.AuthUserRevokeRoleRequest;
import dev.kelvin.proto.users.AuthCommand;
import java.nio.charset.StandardCharsets;
import java.util.Base64;

/** Builds changes of users and roles, and states from them. */
public final class Users {
  public static final AuthCommand ENABLE =
      AuthCommand.newBuilder().setEnable(AuthEnableRequest.getDefaultInstance()).build();
  public static final AuthCommand DISABLE =
      AuthCommand.newBuilder().setDisable(AuthDisableRequest.getDefaultInstance()).build();

  private Users() {}

  /**
   * @param hash stored as the hash of the password
   */
  public static AuthCommand add(String user, String hash) {
    return AuthCommand.newBuilder()
        .setUserAdd(AuthUserAddRequest.newBuilder().setName(user).setHashedPassword(base64(hash)))
        .build();
  }

  public static AuthCommand addWithoutPassword(String user) {
    return AuthCommand.newBuilder()
        .setUserAdd(
            AuthUserAddRequest.newBuilder()
                .setName(user)
                .setOptions(UserAddOptions.newBuilder().setNoPassword(true)))
        .build();
  }

  public static AuthCommand changePassword(String user, String hash) {
    return AuthCommand.newBuilder()
        .setUserChangePassword(
            AuthUserChangePasswordRequest.newBuilder()
                .setName(user)
                .setHashedPassword(base64(hash)))
        .build();
  }

  private static String base64(String hash) {
    return Base64.getEncoder().encodeToString(hash.getBytes(StandardCharsets.UTF_8));
  }

  public static AuthCommand delete(String user) {
    return AuthCommand.newBuilder()
        .setUserDelete(AuthUserDeleteRequest.newBuilder().setName(user))
        .build();
  }

  public static AuthCommand grant(String user, String role) {
    return AuthCommand.newBuilder()
        .setUserGrantRole(AuthUserGrantRoleRequest.newBuilder().setUser(user).setRole(role))
        .build();
  }

  public static AuthCommand revoke(String user, String role) {
    return AuthCommand.newBuilder()
        .setUserRevokeRole(AuthUserRevokeRoleRequest.newBuilder().setName(user).setRole(role))
        .build();
  }

  public static AuthCommand addRole(String role) {
    return AuthCommand.newBuilder()
        .setRoleAdd(AuthRoleAddRequest.newBuilder().setName(role))
        .build();
  }

  public static AuthCommand deleteRole(String role) {
    return AuthCommand.newBuilder()
        .setRoleDelete(AuthRoleDeleteRequest.newBuilder().setRole(role))
        .build();
  }

  /**
   * @param rangeEnd as in the API
   */
  public static AuthCommand permit(String role, Permission.Type type, String key, String rangeEnd) {
    return AuthCommand.newBuilder()
        .setRoleGrantPermission(
            AuthRoleGrantPermissionRequest.newBuilder()
                .setName(role)
                .setPerm(permission(type, key, rangeEnd)))
        .build();
  }

  public static AuthCommand forbid(String role, String key, String rangeEnd) {
    return AuthCommand.newBuilder()
        .setRoleRevokePermission(
            AuthRoleRevokePermissionRequest.newBuilder()
                .setRole(role)
                .setKey(ByteString.copyFromUtf8(key))
                .setRangeEnd(ByteString.copyFromUtf8(rangeEnd)))
        .build();
  }

  static Permission permission(Permission.Type type, String key, String rangeEnd) {
    return Permission.newBuilder()
        .setPermType(type)
        .setKey(ByteString.copyFromUtf8(key))
        .setRangeEnd(ByteString.copyFromUtf8(rangeEnd))
        .build();
  }

  /** Returns the state after changes, none of which may be refused. */
  public static AuthState after(AuthState state, AuthCommand... changes) {
    for (var change : changes) {
      var result = AuthChanges.apply(state, change);
      if (result.refusal() != null) {
        throw new AssertionError(change + " was refused: " + result.refusal());
      }
      state = result.state();
    }
    return state;
  }

  /**
   * A state in which authentication is on. The user "root" may do everything. The user "ann" may
   * read and write keys from "a" to "b", and read those from "b" to "c".
   */
  public static AuthState rootAndAnn() {
    return after(
        AuthState.NONE,
        add("root", "hash of root"),
        grant("root", "root"),
        add("ann", "hash of ann"),
        addRole("letters"),
        permit("letters", Permission.Type.READWRITE, "a", "b"),
        permit("letters", Permission.Type.READ, "b", "c"),
        grant("ann", "letters"),
        ENABLE);
  }

  /** Returns a user who was identified in a state. */
  public static Principal client(AuthState state, String user) {
    return new Principal(user, state.revision());
  }
}
