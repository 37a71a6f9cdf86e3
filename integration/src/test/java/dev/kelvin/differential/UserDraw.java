package dev.kelvin.differential;

import com.google.protobuf.ByteString;
import dev.kelvin.proto.authpb.Permission;
import dev.kelvin.proto.authpb.UserAddOptions;
import dev.kelvin.proto.etcdserverpb.AuthDisableRequest;
import dev.kelvin.proto.etcdserverpb.AuthEnableRequest;
import dev.kelvin.proto.etcdserverpb.AuthRoleAddRequest;
import dev.kelvin.proto.etcdserverpb.AuthRoleDeleteRequest;
import dev.kelvin.proto.etcdserverpb.AuthRoleGetRequest;
import dev.kelvin.proto.etcdserverpb.AuthRoleGrantPermissionRequest;
import dev.kelvin.proto.etcdserverpb.AuthRoleListRequest;
import dev.kelvin.proto.etcdserverpb.AuthRoleRevokePermissionRequest;
import dev.kelvin.proto.etcdserverpb.AuthStatusRequest;
import dev.kelvin.proto.etcdserverpb.AuthUserAddRequest;
import dev.kelvin.proto.etcdserverpb.AuthUserChangePasswordRequest;
import dev.kelvin.proto.etcdserverpb.AuthUserDeleteRequest;
import dev.kelvin.proto.etcdserverpb.AuthUserGetRequest;
import dev.kelvin.proto.etcdserverpb.AuthUserGrantRoleRequest;
import dev.kelvin.proto.etcdserverpb.AuthUserListRequest;
import dev.kelvin.proto.etcdserverpb.AuthUserRevokeRoleRequest;
import dev.kelvin.proto.etcdserverpb.AuthenticateRequest;
import java.nio.charset.StandardCharsets;
import java.util.Base64;

/** Draws users and roles, what they may do, and who asks. */
final class UserDraw {
  /** Always has its name as password, so that it can switch users off again. */
  static final String ROOT = "root";

  private static final String[] USERS = {"alice", "bob", "jürgen"};
  private static final String[] ROLES = {"readers", "writers", "r&d"};

  /** Ranges of permissions, few enough to be revoked too. The last two are invalid. */
  private static final String[][] RANGES = {
    {"a", ""},
    {"a", "b"},
    {"b", "c"},
    {"c", "d"},
    {"a", "z"},
    {"b", "\0"},
    {"\0", "\0"},
    {"b", "a"},
    {"", ""}
  };

  private static final String OTHER_PASSWORD = "new";

  /** bcrypt's hash of the other password, as a client may send it. */
  private static final String HASH =
      Base64.getEncoder()
          .encodeToString(
              "$2a$04$m0CrhHm10qJ3lXRY.5zDGOwbJcHc.r2QwVu37BWPvJU3r.10.qSmm"
                  .getBytes(StandardCharsets.US_ASCII));

  /** Longer than bcrypt takes. */
  private static final String LONG_PASSWORD = "x".repeat(73);

  private final Draw draw;
  private final Program program;
  private boolean on;

  UserDraw(Draw draw, Program program) {
    this.draw = draw;
    this.program = program;
  }

  /** Makes users and roles, and switches them on. Root asks afterwards. */
  void begin() {
    on = true;
    draw.leaveOutEmptyRanges();
    for (int i = draw.upTo(4); i > 0; i--) {
      step();
    }
    // Refused until root is there and has its role.
    enable();
    add(ROOT);
    enable();
    grant(ROOT, ROOT);
    for (var user : USERS) {
      add(user);
    }
    for (var role : ROLES) {
      program.call(Rpc.ROLE_ADD, AuthRoleAddRequest.newBuilder().setName(role));
      allow(role);
      allow(role);
      grant(draw.of(USERS), role);
    }
    enable();
    for (var user : USERS) {
      logIn(user, user);
    }
    logIn(ROOT, ROOT);
  }

  /** Switches users off again, if there are any, and removes them. */
  void end() {
    if (!on) {
      return;
    }
    logIn(ROOT, ROOT);
    disable();
    program.add(new Step.As(""));
    delete(ROOT);
    for (var user : USERS) {
      delete(user);
    }
    deleteRole(ROOT);
    for (var role : ROLES) {
      deleteRole(role);
    }
  }

  /** Somebody else asks from now on, if there are users. */
  void change() {
    if (on) {
      program.add(new Step.As(draw.one(8) ? "" : user()));
    }
  }

  /** Root asks from now on, if there are users. */
  void root() {
    if (on) {
      program.add(new Step.As(ROOT));
    }
  }

  boolean on() {
    return on;
  }

  /** A request about users and roles, mostly of root. Anybody asks afterwards. */
  void step() {
    if (draw.one(5)) {
      change();
    } else {
      root();
    }
    switch (draw.upTo(17)) {
      case 0 -> add(user());
      case 1 -> delete(user());
      case 2 -> changePassword(user());
      case 3 -> grant(user(), role());
      case 4 ->
          program.call(
              Rpc.USER_REVOKE_ROLE,
              AuthUserRevokeRoleRequest.newBuilder().setName(user()).setRole(role()));
      case 5 -> program.call(Rpc.USER_GET, AuthUserGetRequest.newBuilder().setName(user()));
      case 6 -> program.call(Rpc.USER_LIST, AuthUserListRequest.newBuilder());
      case 7 -> program.call(Rpc.ROLE_ADD, AuthRoleAddRequest.newBuilder().setName(role()));
      case 8 -> deleteRole(role());
      case 9, 10 -> allow(role());
      case 11 -> forbid(role());
      case 12 -> program.call(Rpc.ROLE_GET, AuthRoleGetRequest.newBuilder().setRole(role()));
      case 13 -> program.call(Rpc.ROLE_LIST, AuthRoleListRequest.newBuilder());
      case 14 -> program.call(Rpc.AUTH_STATUS, AuthStatusRequest.newBuilder());
      case 15 -> pause();
      default -> {
        var user = user();
        logIn(user, draw.one(4) ? draw.of(OTHER_PASSWORD, "wrong", "") : user);
      }
    }
    change();
  }

  private String user() {
    return draw.one(6) ? draw.of(ROOT, "") : draw.of(USERS);
  }

  private String role() {
    return draw.one(6) ? draw.of(ROOT, "") : draw.of(ROLES);
  }

  private void enable() {
    program.call(Rpc.AUTH_ENABLE, AuthEnableRequest.newBuilder());
  }

  private void disable() {
    program.call(Rpc.AUTH_DISABLE, AuthDisableRequest.newBuilder());
  }

  /** Nobody needs a token for a while. Then the old ones are no longer valid. */
  private void pause() {
    disable();
    for (int i = draw.upTo(3); i > 0; i--) {
      step();
    }
    enable();
    logIn(ROOT, ROOT);
  }

  private void logIn(String user, String password) {
    program.call(
        Rpc.AUTHENTICATE, AuthenticateRequest.newBuilder().setName(user).setPassword(password));
    program.add(new Step.As(user));
  }

  /** Mostly the user's name. */
  private String password(String user) {
    return user.equals(ROOT) || !draw.one(10) ? user : draw.of(OTHER_PASSWORD, LONG_PASSWORD, "");
  }

  private void add(String user) {
    var request = AuthUserAddRequest.newBuilder().setName(user).setPassword(password(user));
    if (!user.equals(ROOT) && draw.one(8)) {
      // A hash has no effect here.
      request
          .setHashedPassword(HASH)
          .setOptions(UserAddOptions.newBuilder().setNoPassword(draw.one(2)));
    }
    program.call(Rpc.USER_ADD, request);
  }

  private void changePassword(String user) {
    var request = AuthUserChangePasswordRequest.newBuilder().setName(user);
    if (!user.equals(ROOT) && draw.one(4)) {
      request.setHashedPassword(HASH);
    } else {
      request.setPassword(password(user));
    }
    program.call(Rpc.USER_CHANGE_PASSWORD, request);
  }

  private void delete(String user) {
    program.call(Rpc.USER_DELETE, AuthUserDeleteRequest.newBuilder().setName(user));
  }

  private void deleteRole(String role) {
    program.call(Rpc.ROLE_DELETE, AuthRoleDeleteRequest.newBuilder().setRole(role));
  }

  private void grant(String user, String role) {
    program.call(
        Rpc.USER_GRANT_ROLE, AuthUserGrantRoleRequest.newBuilder().setUser(user).setRole(role));
  }

  private void allow(String role) {
    var request = AuthRoleGrantPermissionRequest.newBuilder().setName(role);
    if (!draw.one(10)) {
      var range = draw.of(RANGES);
      request.setPerm(
          Permission.newBuilder()
              .setPermTypeValue(draw.one(40) ? 9 : draw.upTo(3))
              .setKey(ByteString.copyFromUtf8(range[0]))
              .setRangeEnd(ByteString.copyFromUtf8(range[1])));
    }
    program.call(Rpc.ROLE_GRANT_PERMISSION, request);
  }

  private void forbid(String role) {
    var range = draw.of(RANGES);
    program.call(
        Rpc.ROLE_REVOKE_PERMISSION,
        AuthRoleRevokePermissionRequest.newBuilder()
            .setRole(role)
            .setKey(ByteString.copyFromUtf8(range[0]))
            .setRangeEnd(ByteString.copyFromUtf8(range[1])));
  }
}
