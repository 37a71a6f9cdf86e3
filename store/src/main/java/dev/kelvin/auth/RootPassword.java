package dev.kelvin.auth;

import dev.kelvin.proto.etcdserverpb.AuthDisableRequest;
import dev.kelvin.proto.etcdserverpb.AuthEnableRequest;
import dev.kelvin.proto.etcdserverpb.AuthUserAddRequest;
import dev.kelvin.proto.etcdserverpb.AuthUserChangePasswordRequest;
import dev.kelvin.proto.etcdserverpb.AuthUserDeleteRequest;
import dev.kelvin.proto.etcdserverpb.AuthUserGrantRoleRequest;
import dev.kelvin.proto.users.AuthCommand;
import java.util.ArrayList;
import java.util.List;
import org.jspecify.annotations.NullMarked;

/** Locks a cluster: root gets a password, and authentication is switched on. */
@NullMarked
public final class RootPassword {
  private RootPassword() {}

  /** Returns the commands that lock a cluster with these users. */
  public static List<AuthCommand> commands(AuthState state, String hash) {
    var commands = new ArrayList<AuthCommand.Builder>();
    var root = state.user(AuthState.ROOT);
    if (root != null && root.getNoPassword()) {
      // Such a user can never get a password.
      commands.add(command().setDisable(AuthDisableRequest.getDefaultInstance()));
      commands.add(
          command().setUserDelete(AuthUserDeleteRequest.newBuilder().setName(AuthState.ROOT)));
    }
    commands.add(
        root == null || root.getNoPassword()
            ? command()
                .setUserAdd(
                    AuthUserAddRequest.newBuilder().setName(AuthState.ROOT).setHashedPassword(hash))
            : change(hash).toBuilder());
    commands.add(
        command()
            .setUserGrantRole(
                AuthUserGrantRoleRequest.newBuilder()
                    .setUser(AuthState.ROOT)
                    .setRole(AuthState.ROOT)));
    commands.add(command().setEnable(AuthEnableRequest.getDefaultInstance()));
    return commands.stream().map(AuthCommand.Builder::build).toList();
  }

  /** Returns the command that only changes root's password. */
  public static AuthCommand change(String hash) {
    return command()
        .setUserChangePassword(
            AuthUserChangePasswordRequest.newBuilder()
                .setName(AuthState.ROOT)
                .setHashedPassword(hash))
        .build();
  }

  /**
   * Returns the users after the {@link #commands}.
   *
   * @throws IllegalStateException if the users are at their limit
   */
  public static AuthState apply(AuthState state, String hash) {
    var next = state;
    for (var command : commands(state, hash)) {
      var result = AuthChanges.apply(next, command);
      if (result.refusal() != null) {
        throw new IllegalStateException("cannot set root's password: " + result.refusal().text());
      }
      next = result.state();
    }
    return next;
  }

  private static AuthCommand.Builder command() {
    return AuthCommand.newBuilder();
  }
}
