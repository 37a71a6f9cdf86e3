package dev.kelvin.cli.admin;

import com.google.protobuf.ByteString;
import dev.kelvin.cli.keys.Keys;
import dev.kelvin.cli.output.Json;
import dev.kelvin.cli.session.Exit;
import dev.kelvin.cli.session.Session;
import dev.kelvin.client.Method;
import dev.kelvin.commandline.Given;
import dev.kelvin.commandline.Similar;
import dev.kelvin.commandline.UsageException;
import dev.kelvin.proto.authpb.Permission;
import dev.kelvin.proto.etcdserverpb.AuthRoleAddRequest;
import dev.kelvin.proto.etcdserverpb.AuthRoleDeleteRequest;
import dev.kelvin.proto.etcdserverpb.AuthRoleGetRequest;
import dev.kelvin.proto.etcdserverpb.AuthRoleGrantPermissionRequest;
import dev.kelvin.proto.etcdserverpb.AuthRoleListRequest;
import dev.kelvin.proto.etcdserverpb.AuthRoleRevokePermissionRequest;
import java.io.IOException;
import java.util.List;
import java.util.Locale;

/** The command {@code role}. Its output has the same form as etcdctl's. */
public final class Roles {
  private Roles() {}

  public static int add(Given given, Session session) throws IOException {
    var name = given.parameter(0);
    var request = AuthRoleAddRequest.newBuilder().setName(name).build();
    var response = session.client().call(Method.ROLE_ADD, request);
    session.done("Role " + name + " created", response.getHeader());
    return Exit.OK;
  }

  public static int delete(Given given, Session session) throws IOException {
    var name = given.parameter(0);
    var request = AuthRoleDeleteRequest.newBuilder().setRole(name).build();
    var response = session.client().call(Method.ROLE_DELETE, request);
    session.done("Role " + name + " deleted", response.getHeader());
    return Exit.OK;
  }

  public static int get(Given given, Session session) throws IOException {
    show(given.parameter(0), session);
    return Exit.OK;
  }

  /** Asks for the permissions of a role, and prints them. */
  static void show(String role, Session session) throws IOException {
    var request = AuthRoleGetRequest.newBuilder().setRole(role).build();
    var response = session.client().call(Method.ROLE_GET, request);
    if (session.dumped(response)) {
      return;
    }
    var permissions = response.getPermList();
    if (session.json()) {
      session.println(
          Json.withHeader(response.getHeader())
              .objects("perm", permissions, Roles::permission)
              .toString());
      return;
    }
    session.println("Role " + role);
    session.println("KV Read:");
    ranges(permissions, Permission.Type.WRITE, session);
    session.println("KV Write:");
    ranges(permissions, Permission.Type.READ, session);
  }

  private static void permission(Json json, Permission permission) {
    json.number("permType", permission.getPermTypeValue())
        .bytes("key", permission.getKey())
        .bytes("range_end", permission.getRangeEnd());
  }

  /** Prints the ranges of all permissions except those of one type. */
  private static void ranges(List<Permission> permissions, Permission.Type except, Session session)
      throws IOException {
    for (var permission : permissions) {
      if (permission.getPermType() != except) {
        var range = new Keys.Range(permission.getKey(), permission.getRangeEnd());
        session.print("\t");
        print(range, session);
        if (range.isPrefix()) {
          session.print(" (prefix ");
          Keys.print(range.key(), session);
          session.print(")");
        }
        session.println("");
      }
    }
  }

  private static void print(Keys.Range range, Session session) throws IOException {
    if (range.single()) {
      Keys.print(range.key(), session);
      return;
    }
    session.print("[");
    Keys.print(range.key(), session);
    session.print(", ");
    if (range.isOpenEnded()) {
      session.print("<open ended>");
    } else {
      Keys.print(range.end(), session);
      session.print(")");
    }
  }

  public static int list(Given given, Session session) throws IOException {
    var request = AuthRoleListRequest.getDefaultInstance();
    var response = session.client().call(Method.ROLE_LIST, request);
    if (!session.dumped(response)) {
      session.names("roles", response.getRolesList(), response.getHeader());
    }
    return Exit.OK;
  }

  public static int grantPermission(Given given, Session session) throws IOException {
    var name = given.parameter(0);
    var range = Keys.Range.of(given, 2);
    var permission =
        Permission.newBuilder()
            .setPermType(type(given.parameter(1)))
            .setKey(range.key())
            .setRangeEnd(range.end());
    var request =
        AuthRoleGrantPermissionRequest.newBuilder().setName(name).setPerm(permission).build();
    var response = session.client().call(Method.ROLE_GRANT_PERMISSION, request);
    session.done("Role " + name + " updated", response.getHeader());
    return Exit.OK;
  }

  private static Permission.Type type(String text) {
    return switch (text.toLowerCase(Locale.ROOT)) {
      case "read" -> Permission.Type.READ;
      case "write" -> Permission.Type.WRITE;
      case "readwrite" -> Permission.Type.READWRITE;
      default ->
          throw new UsageException(
              "a permission must be read, write or readwrite, got \""
                  + text
                  + "\""
                  + Similar.suggestion(text, List.of("read", "write", "readwrite")));
    };
  }

  public static int revokePermission(Given given, Session session) throws IOException {
    var role = given.parameter(0);
    var range = Keys.Range.of(given, 1);
    var request =
        AuthRoleRevokePermissionRequest.newBuilder()
            .setRole(role)
            .setKey(range.key())
            .setRangeEnd(range.end())
            .build();
    var response = session.client().call(Method.ROLE_REVOKE_PERMISSION, request);
    if (session.json()) {
      session.println(Json.withHeader(response.getHeader()).toString());
    } else if (!session.dumped(response.getHeader())) {
      session.print("Permission of " + (range.single() ? "key " : "range "));
      // As it was typed: for all keys, the request has another key than an empty one.
      print(new Keys.Range(ByteString.copyFrom(given.bytes(1)), range.end()), session);
      session.println(" is revoked from role " + role);
    }
    return Exit.OK;
  }
}
