package dev.kelvin.cli.admin;

import dev.kelvin.cli.output.Json;
import dev.kelvin.cli.session.Exit;
import dev.kelvin.cli.session.FailedException;
import dev.kelvin.cli.session.Session;
import dev.kelvin.cli.session.Terminal;
import dev.kelvin.client.Method;
import dev.kelvin.commandline.Given;
import dev.kelvin.commandline.UsageException;
import dev.kelvin.proto.authpb.UserAddOptions;
import dev.kelvin.proto.etcdserverpb.AuthUserAddRequest;
import dev.kelvin.proto.etcdserverpb.AuthUserChangePasswordRequest;
import dev.kelvin.proto.etcdserverpb.AuthUserDeleteRequest;
import dev.kelvin.proto.etcdserverpb.AuthUserGetRequest;
import dev.kelvin.proto.etcdserverpb.AuthUserGrantRoleRequest;
import dev.kelvin.proto.etcdserverpb.AuthUserListRequest;
import dev.kelvin.proto.etcdserverpb.AuthUserRevokeRoleRequest;
import java.io.BufferedReader;
import java.io.IOException;
import java.io.InputStreamReader;
import java.nio.charset.StandardCharsets;
import java.util.stream.Collectors;

/** The command {@code user}. Its output has the same form as etcdctl's. */
public final class Users {
  /** Nodes store passwords with bcrypt, which takes no longer ones. */
  private static final int LONGEST_PASSWORD_BYTES = 72;

  private Users() {}

  public static int add(Given given, Session session) throws IOException {
    var typed = given.parameter(0);
    var password = given.text("--new-user-password");
    boolean none = given.flag("--no-password");
    if (none && !password.isEmpty()) {
      throw new UsageException("--no-password and --new-user-password contradict each other");
    }
    // As with etcdctl, a colon belongs to the name if there is an option for the password.
    int colon = none || !password.isEmpty() ? -1 : typed.indexOf(':');
    var name = colon < 0 ? typed : typed.substring(0, colon);
    if (name.isEmpty()) {
      throw new UsageException("NAME must not be empty");
    }
    var request = AuthUserAddRequest.newBuilder().setName(name);
    if (none) {
      request.setOptions(UserAddOptions.newBuilder().setNoPassword(true));
    } else if (colon < 0 && password.isEmpty()) {
      request.setPassword(newPassword(name, given, session));
    } else {
      request.setPassword(checked(colon < 0 ? password : typed.substring(colon + 1)));
    }
    var response = session.client().call(Method.USER_ADD, request.build());
    session.done("User " + name + " created", response.getHeader());
    return Exit.OK;
  }

  public static int changePassword(Given given, Session session) throws IOException {
    var name = given.parameter(0);
    var request =
        AuthUserChangePasswordRequest.newBuilder()
            .setName(name)
            .setPassword(newPassword(name, given, session))
            .build();
    if (!session.etcdctl()) {
      requirePasswordUser(name, session);
    }
    var response = session.client().call(Method.USER_CHANGE_PASSWORD, request);
    session.done("Password updated", response.getHeader());
    return Exit.OK;
  }

  /** As in etcd, a member accepts a password for the other users, and forgets it. */
  private static void requirePasswordUser(String name, Session session) {
    var request = AuthUserGetRequest.newBuilder().setName(name).setOptions(true).build();
    if (session.client().call(Method.USER_GET, request).getOptions().getNoPassword()) {
      throw new FailedException(
          Exit.FAILURE,
          name + " was added with --no-password; delete the user, and add it with a password");
    }
  }

  /** Asks twice for a password, or reads it from standard input. */
  private static String newPassword(String name, Given given, Session session) throws IOException {
    if (!given.flag("--interactive")) {
      var in = new BufferedReader(new InputStreamReader(session.in(), StandardCharsets.UTF_8));
      var line = in.readLine();
      return checked(line == null ? "" : line);
    }
    var password = checked(ask("Password of " + name + ": "));
    if (!password.equals(ask("Type password of " + name + " again for confirmation: "))) {
      throw new UsageException("the two passwords are different");
    }
    return password;
  }

  private static String ask(String question) {
    return Terminal.password(question)
        .orElseThrow(
            () ->
                new UsageException(
                    "there is no terminal to ask for the new password: with --interactive=false, it"
                        + " is read from standard input"));
  }

  private static String checked(String password) {
    int bytes = password.getBytes(StandardCharsets.UTF_8).length;
    if (bytes == 0 || bytes > LONGEST_PASSWORD_BYTES) {
      throw new UsageException(
          "a new password must have 1 to " + LONGEST_PASSWORD_BYTES + " bytes, got " + bytes);
    }
    return password;
  }

  public static int delete(Given given, Session session) throws IOException {
    var name = given.parameter(0);
    var request = AuthUserDeleteRequest.newBuilder().setName(name).build();
    var response = session.client().call(Method.USER_DELETE, request);
    session.done("User " + name + " deleted", response.getHeader());
    return Exit.OK;
  }

  public static int get(Given given, Session session) throws IOException {
    var name = given.parameter(0);
    var request = AuthUserGetRequest.newBuilder().setName(name).build();
    var response = session.client().call(Method.USER_GET, request);
    var roles = response.getRolesList();
    if (given.flag("--detail")) {
      session.println("User: " + name);
      for (var role : roles) {
        session.println("");
        Roles.show(role, session);
      }
    } else if (session.json()) {
      session.println(Json.withHeader(response.getHeader()).strings("roles", roles).toString());
    } else {
      session.println("User: " + name);
      session.println("Roles:" + roles.stream().map(r -> " " + r).collect(Collectors.joining()));
    }
    return Exit.OK;
  }

  public static int list(Given given, Session session) throws IOException {
    var request = AuthUserListRequest.getDefaultInstance();
    var response = session.client().call(Method.USER_LIST, request);
    session.names("users", response.getUsersList(), response.getHeader());
    return Exit.OK;
  }

  public static int grantRole(Given given, Session session) throws IOException {
    var user = given.parameter(0);
    var role = given.parameter(1);
    var request = AuthUserGrantRoleRequest.newBuilder().setUser(user).setRole(role).build();
    var response = session.client().call(Method.USER_GRANT_ROLE, request);
    session.done("Role " + role + " is granted to user " + user, response.getHeader());
    return Exit.OK;
  }

  public static int revokeRole(Given given, Session session) throws IOException {
    var user = given.parameter(0);
    var role = given.parameter(1);
    var request = AuthUserRevokeRoleRequest.newBuilder().setName(user).setRole(role).build();
    var response = session.client().call(Method.USER_REVOKE_ROLE, request);
    session.done("Role " + role + " is revoked from user " + user, response.getHeader());
    return Exit.OK;
  }
}
