package dev.kelvin.cli.admin;

import dev.kelvin.cli.output.Json;
import dev.kelvin.cli.session.Exit;
import dev.kelvin.cli.session.Session;
import dev.kelvin.client.Client;
import dev.kelvin.client.Method;
import dev.kelvin.client.ServerException;
import dev.kelvin.commandline.Given;
import dev.kelvin.error.ApiError;
import dev.kelvin.proto.etcdserverpb.AuthDisableRequest;
import dev.kelvin.proto.etcdserverpb.AuthEnableRequest;
import dev.kelvin.proto.etcdserverpb.AuthRoleAddRequest;
import dev.kelvin.proto.etcdserverpb.AuthStatusRequest;
import dev.kelvin.proto.etcdserverpb.AuthUserGrantRoleRequest;
import java.io.IOException;

/** The command {@code auth}. Its output has the same form as etcdctl's. */
public final class Authentication {
  /** The name of the user who may do everything, and of the role that allows it. */
  private static final String ROOT = "root";

  private Authentication() {}

  /** Switches authentication on. Like etcdctl, it grants the role root to the user root before. */
  public static int enable(Given given, Session session) throws IOException {
    var client = session.client();
    var request = AuthEnableRequest.getDefaultInstance();
    try {
      client.call(Method.AUTH_ENABLE, request);
    } catch (ServerException e) {
      if (!ApiError.NO_ROOT_ROLE.text().equals(e.getMessage())) {
        throw e;
      }
      grantRoot(client);
      client.call(Method.AUTH_ENABLE, request);
    }
    session.println("Authentication Enabled");
    return Exit.OK;
  }

  private static void grantRoot(Client client) {
    try {
      client.call(Method.ROLE_ADD, AuthRoleAddRequest.newBuilder().setName(ROOT).build());
    } catch (ServerException e) {
      if (!ApiError.ROLE_EXISTS.text().equals(e.getMessage())) {
        throw e;
      }
    }
    client.call(
        Method.USER_GRANT_ROLE,
        AuthUserGrantRoleRequest.newBuilder().setUser(ROOT).setRole(ROOT).build());
  }

  public static int disable(Given given, Session session) throws IOException {
    session.client().call(Method.AUTH_DISABLE, AuthDisableRequest.getDefaultInstance());
    session.println("Authentication Disabled");
    return Exit.OK;
  }

  public static int status(Given given, Session session) throws IOException {
    var request = AuthStatusRequest.getDefaultInstance();
    var response = session.client().call(Method.AUTH_STATUS, request);
    if (session.json()) {
      session.println(
          Json.withHeader(response.getHeader())
              .flag("enabled", response.getEnabled())
              .unsigned("authRevision", response.getAuthRevision())
              .toString());
    } else {
      session.println("Authentication Status: " + response.getEnabled());
      session.println("AuthRevision: " + Long.toUnsignedString(response.getAuthRevision()));
    }
    return Exit.OK;
  }
}
