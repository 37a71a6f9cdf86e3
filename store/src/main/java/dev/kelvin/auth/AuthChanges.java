package dev.kelvin.auth;

import com.google.protobuf.ByteString;
import dev.kelvin.error.ApiError;
import dev.kelvin.proto.authpb.Permission;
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
import dev.kelvin.proto.users.AuthData;
import dev.kelvin.proto.users.Role;
import dev.kelvin.proto.users.User;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.Base64;
import java.util.Comparator;
import java.util.List;
import java.util.TreeMap;

/** Changes users and roles, with etcd's rules. */
public final class AuthChanges {
  /** Limit for a user's name in bytes: log entries repeat it. */
  public static final int MAX_USER_NAME = 1024;

  /** Limit for all users and roles in bytes: each change writes all of them. */
  public static final int MAX_BYTES = 4 << 20;

  private static final Comparator<Permission> BY_KEY =
      Comparator.comparing(Permission::getKey, ByteString.unsignedLexicographicalComparator());

  private final AuthState before;
  private final TreeMap<String, User> users = new TreeMap<>();
  private final TreeMap<String, Role> roles = new TreeMap<>();
  private boolean enabled;
  private long revision;
  private long enabledRevision;

  /**
   * @param state the same as before if the change was refused or changed nothing
   * @param refusal null if the change was not refused
   */
  public record Result(AuthState state, ApiError refusal) {}

  private AuthChanges(AuthState before) {
    this.before = before;
    before.users().forEach(user -> users.put(user.getName(), user));
    before.roles().forEach(role -> roles.put(role.getName(), role));
    enabled = before.data().getEnabled();
    revision = before.revision();
    enabledRevision = before.enabledRevision();
  }

  public static Result apply(AuthState state, AuthCommand command) {
    var changes = new AuthChanges(state);
    var refusal = changes.carryOut(command);
    return refusal == null ? changes.result() : new Result(state, refusal);
  }

  /** Adds the users and roles whose names are new. The caller has checked their size. */
  public static AuthState addNew(AuthState state, AuthData added) {
    var changes = new AuthChanges(state);
    added.getUsersList().forEach(user -> changes.users.putIfAbsent(user.getName(), user));
    added.getRolesList().forEach(role -> changes.roles.putIfAbsent(role.getName(), role));
    changes.revision = Math.max(state.revision(), added.getRevision()) + 1;
    return new AuthState(changes.data());
  }

  private AuthData data() {
    return AuthData.newBuilder()
        .setEnabled(enabled)
        .setRevision(revision)
        .setEnabledRevision(enabledRevision)
        .setLocalRootHash(before.localRootHash())
        .addAllUsers(users.values())
        .addAllRoles(roles.values())
        .build();
  }

  private Result result() {
    if (revision == before.revision() && enabled == before.data().getEnabled()) {
      return new Result(before, null);
    }
    var data = data();
    int bytes = data.getSerializedSize();
    return bytes > MAX_BYTES && bytes > before.data().getSerializedSize()
        ? new Result(before, ApiError.TOO_MANY_USERS)
        : new Result(new AuthState(data), null);
  }

  private ApiError carryOut(AuthCommand command) {
    return switch (command.getRequestCase()) {
      case ENABLE -> enable();
      case DISABLE -> disable();
      case USER_ADD -> add(command.getUserAdd());
      case USER_DELETE -> delete(command.getUserDelete());
      case USER_CHANGE_PASSWORD -> changePassword(command.getUserChangePassword());
      case USER_GRANT_ROLE -> grant(command.getUserGrantRole());
      case USER_REVOKE_ROLE -> revoke(command.getUserRevokeRole());
      case ROLE_ADD -> add(command.getRoleAdd());
      case ROLE_DELETE -> delete(command.getRoleDelete());
      case ROLE_GRANT_PERMISSION -> grant(command.getRoleGrantPermission());
      case ROLE_REVOKE_PERMISSION -> revoke(command.getRoleRevokePermission());
      case REQUEST_NOT_SET -> ApiError.MALFORMED;
    };
  }

  /** As in etcd, this does not change the auth revision. */
  private ApiError enable() {
    if (enabled) {
      return null;
    }
    var root = users.get(AuthState.ROOT);
    if (root == null) {
      return ApiError.NO_ROOT_USER;
    }
    if (!root.getRolesList().contains(AuthState.ROOT)) {
      return ApiError.NO_ROOT_ROLE;
    }
    enabled = true;
    enabledRevision = revision;
    return null;
  }

  private ApiError disable() {
    if (enabled) {
      enabled = false;
      revision++;
    }
    return null;
  }

  private ApiError add(AuthUserAddRequest request) {
    var name = request.getName();
    if (name.isEmpty()) {
      return ApiError.USER_EMPTY;
    }
    if (name.getBytes(StandardCharsets.UTF_8).length > MAX_USER_NAME) {
      return ApiError.USER_NAME_TOO_LONG;
    }
    if (users.containsKey(name)) {
      return ApiError.USER_EXISTS;
    }
    var user = User.newBuilder().setName(name).setNoPassword(request.getOptions().getNoPassword());
    return put(user, request.getHashedPassword());
  }

  private ApiError changePassword(AuthUserChangePasswordRequest request) {
    var user = users.get(request.getName());
    return user == null
        ? ApiError.USER_NOT_FOUND
        : put(user.toBuilder(), request.getHashedPassword());
  }

  /**
   * @param hash in Base64; ignored for a user without a password
   */
  private ApiError put(User.Builder user, String hash) {
    if (!user.getNoPassword()) {
      try {
        user.setPasswordHash(ByteString.copyFrom(Base64.getDecoder().decode(hash)));
      } catch (IllegalArgumentException e) {
        return ApiError.NO_PASSWORD_USER;
      }
    }
    put(user.build());
    return null;
  }

  private void put(User user) {
    users.put(user.getName(), user);
    revision++;
  }

  private ApiError delete(AuthUserDeleteRequest request) {
    if (enabled && request.getName().equals(AuthState.ROOT)) {
      return ApiError.INVALID_AUTH_MANAGEMENT;
    }
    if (users.remove(request.getName()) == null) {
      return ApiError.USER_NOT_FOUND;
    }
    revision++;
    return null;
  }

  private ApiError grant(AuthUserGrantRoleRequest request) {
    var user = users.get(request.getUser());
    if (user == null) {
      return ApiError.USER_NOT_FOUND;
    }
    // As in etcd, the role root need not exist.
    if (!request.getRole().equals(AuthState.ROOT) && !roles.containsKey(request.getRole())) {
      return ApiError.ROLE_NOT_FOUND;
    }
    if (user.getRolesList().contains(request.getRole())) {
      return null;
    }
    var names = new ArrayList<String>(user.getRolesList());
    names.add(request.getRole());
    names.sort(Comparator.naturalOrder());
    put(user.toBuilder().clearRoles().addAllRoles(names).build());
    return null;
  }

  private ApiError revoke(AuthUserRevokeRoleRequest request) {
    if (enabled
        && request.getName().equals(AuthState.ROOT)
        && request.getRole().equals(AuthState.ROOT)) {
      return ApiError.INVALID_AUTH_MANAGEMENT;
    }
    var user = users.get(request.getName());
    if (user == null) {
      return ApiError.USER_NOT_FOUND;
    }
    if (!user.getRolesList().contains(request.getRole())) {
      return ApiError.ROLE_NOT_GRANTED;
    }
    put(without(user, request.getRole()));
    return null;
  }

  private static User without(User user, String role) {
    var names = user.getRolesList().stream().filter(name -> !name.equals(role)).toList();
    return user.toBuilder().clearRoles().addAllRoles(names).build();
  }

  private ApiError add(AuthRoleAddRequest request) {
    if (request.getName().isEmpty()) {
      return ApiError.ROLE_EMPTY;
    }
    if (roles.containsKey(request.getName())) {
      return ApiError.ROLE_EXISTS;
    }
    put(Role.newBuilder().setName(request.getName()).build());
    return null;
  }

  private void put(Role role) {
    roles.put(role.getName(), role);
    revision++;
  }

  private ApiError delete(AuthRoleDeleteRequest request) {
    if (enabled && request.getRole().equals(AuthState.ROOT)) {
      return ApiError.INVALID_AUTH_MANAGEMENT;
    }
    if (roles.remove(request.getRole()) == null) {
      return ApiError.ROLE_NOT_FOUND;
    }
    users.replaceAll((_, user) -> without(user, request.getRole()));
    revision++;
    return null;
  }

  private ApiError grant(AuthRoleGrantPermissionRequest request) {
    if (!request.hasPerm()) {
      return ApiError.PERMISSION_NOT_GIVEN;
    }
    var granted = request.getPerm();
    if (!isRange(granted.getKey(), granted.getRangeEnd())) {
      return ApiError.INVALID_AUTH_MANAGEMENT;
    }
    var role = roles.get(request.getName());
    if (role == null) {
      return ApiError.ROLE_NOT_FOUND;
    }
    var permissions = new ArrayList<>(role.getPermissionsList());
    int at = 0;
    while (at < permissions.size() && BY_KEY.compare(permissions.get(at), granted) < 0) {
      at++;
    }
    // As in etcd, only the first permission for the key can be replaced.
    if (at < permissions.size()
        && isFor(permissions.get(at), granted.getKey(), granted.getRangeEnd())) {
      permissions.set(at, granted);
    } else {
      permissions.add(granted);
      permissions.sort(BY_KEY);
    }
    put(with(role, permissions));
    return null;
  }

  private static boolean isRange(ByteString key, ByteString rangeEnd) {
    return !key.isEmpty()
        && (rangeEnd.isEmpty()
            || KeyRanges.isOpen(rangeEnd)
            || ByteString.unsignedLexicographicalComparator().compare(key, rangeEnd) < 0);
  }

  private static boolean isFor(Permission permission, ByteString key, ByteString rangeEnd) {
    return permission.getKey().equals(key) && permission.getRangeEnd().equals(rangeEnd);
  }

  private static Role with(Role role, List<Permission> permissions) {
    return role.toBuilder().clearPermissions().addAllPermissions(permissions).build();
  }

  private ApiError revoke(AuthRoleRevokePermissionRequest request) {
    var role = roles.get(request.getRole());
    if (role == null) {
      return ApiError.ROLE_NOT_FOUND;
    }
    var left =
        role.getPermissionsList().stream()
            .filter(permission -> !isFor(permission, request.getKey(), request.getRangeEnd()))
            .toList();
    if (left.size() == role.getPermissionsCount()) {
      return ApiError.PERMISSION_NOT_GRANTED;
    }
    put(with(role, left));
    return null;
  }
}
