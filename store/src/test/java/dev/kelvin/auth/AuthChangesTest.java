package dev.kelvin.auth;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertNull;
import static org.junit.jupiter.api.Assertions.assertSame;
import static org.junit.jupiter.api.Assertions.assertTrue;

import com.google.protobuf.ByteString;
import dev.kelvin.error.ApiError;
import dev.kelvin.proto.authpb.Permission.Type;
import dev.kelvin.proto.etcdserverpb.AuthRoleGrantPermissionRequest;
import dev.kelvin.proto.etcdserverpb.AuthUserAddRequest;
import dev.kelvin.proto.users.AuthCommand;
import dev.kelvin.proto.users.Role;
import dev.kelvin.proto.users.User;
import java.util.List;
import org.junit.jupiter.api.Test;

class AuthChangesTest {
  private AuthState state = AuthState.NONE;

  private void change(AuthCommand... changes) {
    state = Users.after(state, changes);
  }

  private void assertRefused(ApiError refusal, AuthCommand change) {
    var result = AuthChanges.apply(state, change);
    assertEquals(refusal, result.refusal());
    assertSame(state, result.state());
  }

  @Test
  void aClusterWithoutUsersHasNotUsedThem() {
    assertFalse(state.used());
    change(Users.DISABLE);
    assertFalse(state.used(), "there was nothing to switch off");
    change(Users.addRole("r"), Users.deleteRole("r"));
    assertTrue(state.used());
    assertEquals(3, state.revision());
  }

  @Test
  void authenticationNeedsARootUserWithTheRootRole() {
    assertRefused(ApiError.NO_ROOT_USER, Users.ENABLE);
    change(Users.add("root", "hash"));
    assertRefused(ApiError.NO_ROOT_ROLE, Users.ENABLE);
    change(Users.grant("root", "root"));
    long before = state.revision();
    change(Users.ENABLE, Users.ENABLE);
    assertTrue(state.enabled());
    assertEquals(before, state.revision(), "nobody has to log in again");

    change(Users.addRole("root"));
    assertRefused(ApiError.INVALID_AUTH_MANAGEMENT, Users.delete("root"));
    assertRefused(ApiError.INVALID_AUTH_MANAGEMENT, Users.revoke("root", "root"));
    assertRefused(ApiError.INVALID_AUTH_MANAGEMENT, Users.deleteRole("root"));

    before = state.revision();
    change(Users.DISABLE);
    assertEquals(before + 1, state.revision());
    change(Users.delete("root"));
  }

  @Test
  void usersComeChangeAndGo() {
    assertRefused(ApiError.USER_EMPTY, Users.add("", "hash"));
    assertRefused(ApiError.USER_NAME_TOO_LONG, Users.add("é".repeat(513), "hash"));
    change(Users.add("zoe", "hash"), Users.addWithoutPassword("cert"));
    assertRefused(ApiError.USER_EXISTS, Users.add("zoe", "hash"));
    assertEquals(List.of("cert", "zoe"), state.users().stream().map(User::getName).toList());

    change(Users.changePassword("zoe", "other"), Users.changePassword("cert", "other"));
    assertEquals("other", state.user("zoe").getPasswordHash().toStringUtf8());
    assertEquals(ByteString.EMPTY, state.user("cert").getPasswordHash());
    assertRefused(
        ApiError.NO_PASSWORD_USER,
        AuthCommand.newBuilder()
            .setUserAdd(AuthUserAddRequest.newBuilder().setName("x").setHashedPassword("no Base64"))
            .build());

    change(Users.delete("zoe"));
    assertNull(state.user("zoe"));
    for (var late : List.of(Users.delete("zoe"), Users.changePassword("zoe", "hash"))) {
      assertRefused(ApiError.USER_NOT_FOUND, late);
    }
  }

  @Test
  void rolesAreGrantedAndRevoked() {
    change(Users.add("u", "hash"), Users.addRole("r"));
    assertRefused(ApiError.ROLE_EMPTY, Users.addRole(""));
    assertRefused(ApiError.ROLE_EXISTS, Users.addRole("r"));
    assertRefused(ApiError.USER_NOT_FOUND, Users.grant("nobody", "r"));
    assertRefused(ApiError.ROLE_NOT_FOUND, Users.grant("u", "none"));
    assertRefused(ApiError.ROLE_NOT_GRANTED, Users.revoke("u", "r"));
    change(Users.grant("u", "r"));
    long before = state.revision();
    change(Users.grant("u", "r"));
    assertEquals(before, state.revision(), "it was granted already");

    change(Users.deleteRole("r"));
    assertEquals(0, state.user("u").getRolesCount());
    assertRefused(ApiError.ROLE_NOT_FOUND, Users.deleteRole("r"));
    change(Users.addRole("r"), Users.grant("u", "r"), Users.revoke("u", "r"));
    assertEquals(0, state.user("u").getRolesCount());
  }

  @Test
  void permissionsAreSortedAndReplaced() {
    change(Users.addRole("r"));
    assertRefused(
        ApiError.PERMISSION_NOT_GIVEN,
        AuthCommand.newBuilder()
            .setRoleGrantPermission(AuthRoleGrantPermissionRequest.newBuilder().setName("r"))
            .build());
    assertRefused(ApiError.INVALID_AUTH_MANAGEMENT, Users.permit("r", Type.READ, "", ""));
    assertRefused(ApiError.INVALID_AUTH_MANAGEMENT, Users.permit("r", Type.READ, "b", "a"));
    assertRefused(ApiError.ROLE_NOT_FOUND, Users.permit("none", Type.READ, "a", ""));
    change(
        Users.permit("r", Type.READ, "b", "\0"),
        Users.permit("r", Type.READ, "a", ""),
        Users.permit("r", Type.WRITE, "b", "\0"));
    assertEquals(
        Role.newBuilder()
            .setName("r")
            .addPermissions(Users.permission(Type.READ, "a", ""))
            .addPermissions(Users.permission(Type.WRITE, "b", "\0"))
            .build(),
        state.role("r"));

    assertRefused(ApiError.PERMISSION_NOT_GRANTED, Users.forbid("r", "b", "c"));
    change(Users.forbid("r", "b", "\0"));
    assertEquals(1, state.role("r").getPermissionsCount());
  }

  @Test
  void theirBytesAreLimited() {
    var longKey = "k".repeat(AuthChanges.MAX_BYTES / 2);
    change(Users.addRole("r"), Users.permit("r", Type.READ, longKey, ""));
    assertRefused(ApiError.TOO_MANY_USERS, Users.permit("r", Type.READ, longKey + "k", ""));
    change(Users.forbid("r", longKey, ""));
  }
}
