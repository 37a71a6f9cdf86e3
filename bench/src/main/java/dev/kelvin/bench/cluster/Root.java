package dev.kelvin.bench.cluster;

import dev.kelvin.proto.etcdserverpb.AuthEnableRequest;
import dev.kelvin.proto.etcdserverpb.AuthGrpc;
import dev.kelvin.proto.etcdserverpb.AuthUserAddRequest;
import dev.kelvin.proto.etcdserverpb.AuthUserGrantRoleRequest;
import dev.kelvin.proto.etcdserverpb.AuthenticateRequest;
import org.jspecify.annotations.NullMarked;

/** The user who may do everything. */
@NullMarked
public final class Root {
  public static final String NAME = "root";
  public static final String PASSWORD = "secret";

  private Root() {}

  /** Adds this user, and enables authentication. Returns a token of the user. */
  public static String enableAuth(AuthGrpc.AuthBlockingStub auth) {
    auth.userAdd(AuthUserAddRequest.newBuilder().setName(NAME).setPassword(PASSWORD).build());
    auth.userGrantRole(AuthUserGrantRoleRequest.newBuilder().setUser(NAME).setRole(NAME).build());
    auth.authEnable(AuthEnableRequest.getDefaultInstance());
    var login = AuthenticateRequest.newBuilder().setName(NAME).setPassword(PASSWORD);
    return auth.authenticate(login.build()).getToken();
  }
}
