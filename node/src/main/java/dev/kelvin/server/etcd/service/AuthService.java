package dev.kelvin.server.etcd.service;

import static dev.kelvin.server.etcd.wire.RequestParser.parse;

import com.google.protobuf.ByteString;
import com.google.protobuf.InvalidProtocolBufferException;
import com.google.protobuf.MessageLite;
import dev.kelvin.admin.AuthProposals;
import dev.kelvin.auth.AuthChanges;
import dev.kelvin.auth.AuthState;
import dev.kelvin.error.ApiError;
import dev.kelvin.login.Authenticator;
import dev.kelvin.login.Caller;
import dev.kelvin.proto.authpb.Permission;
import dev.kelvin.proto.etcdserverpb.AuthDisableRequest;
import dev.kelvin.proto.etcdserverpb.AuthEnableRequest;
import dev.kelvin.proto.etcdserverpb.AuthGrpc;
import dev.kelvin.proto.etcdserverpb.AuthRoleAddRequest;
import dev.kelvin.proto.etcdserverpb.AuthRoleDeleteRequest;
import dev.kelvin.proto.etcdserverpb.AuthRoleGetRequest;
import dev.kelvin.proto.etcdserverpb.AuthRoleGetResponse;
import dev.kelvin.proto.etcdserverpb.AuthRoleGrantPermissionRequest;
import dev.kelvin.proto.etcdserverpb.AuthRoleListRequest;
import dev.kelvin.proto.etcdserverpb.AuthRoleListResponse;
import dev.kelvin.proto.etcdserverpb.AuthRoleRevokePermissionRequest;
import dev.kelvin.proto.etcdserverpb.AuthStatusRequest;
import dev.kelvin.proto.etcdserverpb.AuthStatusResponse;
import dev.kelvin.proto.etcdserverpb.AuthUserAddRequest;
import dev.kelvin.proto.etcdserverpb.AuthUserChangePasswordRequest;
import dev.kelvin.proto.etcdserverpb.AuthUserDeleteRequest;
import dev.kelvin.proto.etcdserverpb.AuthUserGetRequest;
import dev.kelvin.proto.etcdserverpb.AuthUserGetResponse;
import dev.kelvin.proto.etcdserverpb.AuthUserGrantRoleRequest;
import dev.kelvin.proto.etcdserverpb.AuthUserListRequest;
import dev.kelvin.proto.etcdserverpb.AuthUserListResponse;
import dev.kelvin.proto.etcdserverpb.AuthUserRevokeRoleRequest;
import dev.kelvin.proto.etcdserverpb.AuthenticateRequest;
import dev.kelvin.proto.etcdserverpb.AuthenticateResponse;
import dev.kelvin.proto.etcdserverpb.ResponseHeader;
import dev.kelvin.proto.users.AuthCommand;
import dev.kelvin.proto.users.Role;
import dev.kelvin.proto.users.User;
import dev.kelvin.runtime.Node;
import dev.kelvin.server.RequestHandler;
import dev.kelvin.server.call.Exchange;
import dev.kelvin.server.check.Access;
import dev.kelvin.server.etcd.wire.Call;
import dev.kelvin.server.etcd.wire.ResponseEncoder;
import dev.kelvin.store.command.CommandKind;
import dev.kelvin.store.model.Outcome;
import io.grpc.BindableService;
import io.grpc.ServerServiceDefinition;
import io.quarkus.grpc.GrpcService;
import java.util.HashMap;
import java.util.Map;
import java.util.function.Consumer;
import java.util.function.Function;

/**
 * The service {@code etcdserverpb.Auth}: users, roles and logins. Passwords are hashed here, and
 * only the hashes go into the log.
 */
@GrpcService
public final class AuthService implements BindableService {
  /** What the role root permits, as clients see it. */
  private static final Permission EVERYTHING =
      Permission.newBuilder()
          .setPermType(Permission.Type.READWRITE)
          .setRangeEnd(ByteString.copyFrom(new byte[1]))
          .build();

  /** Decodes a change of users or roles that contains no password. */
  private interface Change {
    AuthCommand.Builder parse(byte[] request) throws InvalidProtocolBufferException;
  }

  private final ServiceContext context;
  private final Node node;
  private final RequestHandler requests;
  private final Access access;
  private final Authenticator authenticator;
  private final ResponseEncoder answers;

  AuthService(ServiceContext context) {
    this.context = context;
    node = context.node;
    requests = context.requests;
    answers = context.answers;
    access = requests.access();
    authenticator = access.authenticator();
  }

  @Override
  public ServerServiceDefinition bindService() {
    return context.bind(AuthGrpc.getServiceDescriptor(), methods(), Map.of());
  }

  public Map<String, Call.Method> methods() {
    var methods = new HashMap<String, Call.Method>();
    methods.put(
        "Authenticate", (in, call) -> authenticate(parse(AuthenticateRequest.parser(), in), call));
    methods.put(
        "AuthStatus",
        (in, call) -> read(parse(AuthStatusRequest.parser(), in), call, this::status));
    methods.put("UserGet", (in, call) -> get(parse(AuthUserGetRequest.parser(), in), call));
    methods.put("RoleGet", (in, call) -> get(parse(AuthRoleGetRequest.parser(), in), call));
    methods.put(
        "UserList", (in, call) -> read(parse(AuthUserListRequest.parser(), in), call, this::users));
    methods.put(
        "RoleList", (in, call) -> read(parse(AuthRoleListRequest.parser(), in), call, this::roles));
    methods.put("UserAdd", (in, call) -> add(parse(AuthUserAddRequest.parser(), in), call));
    methods.put(
        "UserChangePassword",
        (in, call) -> changePassword(parse(AuthUserChangePasswordRequest.parser(), in), call));
    var changes =
        Map.<String, Change>of(
            "AuthEnable",
            in -> command().setEnable(parse(AuthEnableRequest.parser(), in)),
            "AuthDisable",
            in -> command().setDisable(parse(AuthDisableRequest.parser(), in)),
            "UserDelete",
            in -> command().setUserDelete(parse(AuthUserDeleteRequest.parser(), in)),
            "UserGrantRole",
            in -> command().setUserGrantRole(parse(AuthUserGrantRoleRequest.parser(), in)),
            "UserRevokeRole",
            in -> command().setUserRevokeRole(parse(AuthUserRevokeRoleRequest.parser(), in)),
            "RoleAdd",
            in -> command().setRoleAdd(parse(AuthRoleAddRequest.parser(), in)),
            "RoleDelete",
            in -> command().setRoleDelete(parse(AuthRoleDeleteRequest.parser(), in)),
            "RoleGrantPermission",
            in ->
                command()
                    .setRoleGrantPermission(parse(AuthRoleGrantPermissionRequest.parser(), in)),
            "RoleRevokePermission",
            in ->
                command()
                    .setRoleRevokePermission(parse(AuthRoleRevokePermissionRequest.parser(), in)));
    changes.forEach(
        (name, change) ->
            methods.put(name, (in, call) -> change(change.parse(in).build(), null, call)));
    return methods;
  }

  private static AuthCommand.Builder command() {
    return AuthCommand.newBuilder();
  }

  private ResponseHeader header() {
    return answers.header(node.member().orElseThrow().reader().revision());
  }

  private void read(
      MessageLite request, Exchange exchange, Function<AuthState, MessageLite> response) {
    requests
        .admission()
        .linearizable(
            request,
            exchange,
            () -> exchange.done(new Outcome.Done(response.apply(access.state()))));
  }

  private AuthStatusResponse status(AuthState state) {
    return AuthStatusResponse.newBuilder()
        .setHeader(header())
        .setEnabled(state.enabled())
        .setAuthRevision(state.revision())
        .build();
  }

  private AuthUserListResponse users(AuthState state) {
    return AuthUserListResponse.newBuilder()
        .setHeader(header())
        .addAllUsers(state.users().stream().map(User::getName).toList())
        .build();
  }

  private AuthRoleListResponse roles(AuthState state) {
    return AuthRoleListResponse.newBuilder()
        .setHeader(header())
        .addAllRoles(state.roles().stream().map(Role::getName).toList())
        .build();
  }

  private void get(AuthUserGetRequest request, Exchange exchange) {
    requests
        .admission()
        .linearizable(
            request,
            exchange,
            () -> {
              var user = access.state().user(request.getName());
              if (user == null) {
                exchange.refuse(ApiError.USER_NOT_FOUND);
                return;
              }
              var response = AuthUserGetResponse.newBuilder().setHeader(header());
              if (request.getOptions()) {
                response.getOptionsBuilder().setNoPassword(user.getNoPassword());
              }
              exchange.done(new Outcome.Done(response.addAllRoles(user.getRolesList()).build()));
            });
  }

  private void get(AuthRoleGetRequest request, Exchange exchange) {
    requests
        .admission()
        .linearizable(
            request,
            exchange,
            () -> {
              var role = access.state().role(request.getRole());
              if (role == null) {
                exchange.refuse(ApiError.ROLE_NOT_FOUND);
                return;
              }
              var response = AuthRoleGetResponse.newBuilder().setHeader(header());
              if (role.getName().equals(AuthState.ROOT)) {
                response.addPerm(EVERYTHING);
              } else {
                response.addAllPerm(role.getPermissionsList());
              }
              exchange.done(new Outcome.Done(response.build()));
            });
  }

  private void add(AuthUserAddRequest request, Exchange exchange) {
    var user = request.toBuilder().clearPassword().clearHashedPassword();
    boolean needsNone = request.getOptions().getNoPassword();
    change(command().setUserAdd(user).build(), needsNone ? null : request.getPassword(), exchange);
  }

  /** As in etcd, a client can also send a hash that it has computed itself. */
  private void changePassword(AuthUserChangePasswordRequest request, Exchange exchange) {
    var password = request.getPassword();
    change(
        command().setUserChangePassword(request.toBuilder().clearPassword()).build(),
        password.isEmpty() ? null : password,
        exchange);
  }

  /**
   * Changes users or roles. A change that is refused, or not needed, costs no entry in the log.
   *
   * @param password the command gets its hash; null for none
   */
  private void change(AuthCommand command, String password, Exchange exchange) {
    requests.admission().describe(command, exchange);
    if (password != null && Authenticator.isTooLong(password)) {
      exchange.refuse(ApiError.PASSWORD_TOO_LONG);
      return;
    }
    requests
        .admission()
        .linearizable(
            command,
            exchange,
            () -> {
              var state = access.state();
              var result = AuthChanges.apply(state, command);
              if (result.refusal() != null) {
                exchange.refuse(result.refusal());
              } else if (result.state() == state) {
                exchange.done(new Outcome.AuthDone(header().getRevision()));
              } else if (password == null) {
                propose(command, exchange);
              } else {
                hash(command, password, exchange);
              }
            });
  }

  private void propose(AuthCommand command, Exchange exchange) {
    var entry = AuthProposals.withSecret(command);
    requests.writes().propose(CommandKind.AUTH, command, entry.toByteArray(), null, exchange);
  }

  private void hash(AuthCommand command, String password, Exchange exchange) {
    authenticator.hash(password, then(exchange, hash -> propose(with(command, hash), exchange)));
  }

  private static AuthCommand with(AuthCommand command, String hash) {
    var complete = command.toBuilder();
    if (command.hasUserAdd()) {
      complete.getUserAddBuilder().setHashedPassword(hash);
    } else {
      complete.getUserChangePasswordBuilder().setHashedPassword(hash);
    }
    return complete.build();
  }

  /**
   * Everybody may try, so only the password is checked. In contrast to etcd, a learner accepts
   * logins, because what it answers is for users.
   */
  private void authenticate(AuthenticateRequest request, Exchange exchange) {
    access.describeLogin(request.getName(), exchange.trace());
    var error = requests.admission().admit(exchange, true);
    if (error != null) {
      exchange.refuse(error);
      return;
    }
    requests
        .admission()
        .barrier(
            exchange,
            () ->
                authenticator.login(
                    access::state,
                    request.getName(),
                    request.getPassword(),
                    then(exchange, user -> issueToken(user, exchange))));
  }

  private void issueToken(Caller.LoggedIn user, Exchange exchange) {
    authenticator.token(
        access::state,
        user,
        then(
            exchange,
            token -> {
              var response = AuthenticateResponse.newBuilder().setHeader(header()).setToken(token);
              exchange.done(new Outcome.Done(response.build()));
            }));
  }

  /** Continues on the executor of an exchange, or refuses its request. */
  private static <T> Authenticator.Receiver<T> then(Exchange exchange, Consumer<T> next) {
    return new Authenticator.Receiver<>() {
      @Override
      public void done(T result) {
        exchange.executor().execute(() -> next.accept(result));
      }

      @Override
      public void refused(ApiError refusal) {
        exchange.executor().execute(() -> exchange.refuse(refusal));
      }

      @Override
      public boolean gone() {
        return exchange.gone();
      }
    };
  }
}
