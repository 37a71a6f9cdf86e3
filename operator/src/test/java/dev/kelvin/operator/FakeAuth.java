package dev.kelvin.operator;

import dev.kelvin.error.ApiError;
import dev.kelvin.operator.admin.AdminAddress;
import dev.kelvin.proto.authpb.Permission;
import dev.kelvin.proto.etcdserverpb.AuthDisableRequest;
import dev.kelvin.proto.etcdserverpb.AuthDisableResponse;
import dev.kelvin.proto.etcdserverpb.AuthEnableRequest;
import dev.kelvin.proto.etcdserverpb.AuthEnableResponse;
import dev.kelvin.proto.etcdserverpb.AuthGrpc.AuthImplBase;
import dev.kelvin.proto.etcdserverpb.AuthRoleAddRequest;
import dev.kelvin.proto.etcdserverpb.AuthRoleAddResponse;
import dev.kelvin.proto.etcdserverpb.AuthRoleDeleteRequest;
import dev.kelvin.proto.etcdserverpb.AuthRoleDeleteResponse;
import dev.kelvin.proto.etcdserverpb.AuthRoleGetRequest;
import dev.kelvin.proto.etcdserverpb.AuthRoleGetResponse;
import dev.kelvin.proto.etcdserverpb.AuthRoleGrantPermissionRequest;
import dev.kelvin.proto.etcdserverpb.AuthRoleGrantPermissionResponse;
import dev.kelvin.proto.etcdserverpb.AuthRoleListRequest;
import dev.kelvin.proto.etcdserverpb.AuthRoleListResponse;
import dev.kelvin.proto.etcdserverpb.AuthRoleRevokePermissionRequest;
import dev.kelvin.proto.etcdserverpb.AuthRoleRevokePermissionResponse;
import dev.kelvin.proto.etcdserverpb.AuthStatusRequest;
import dev.kelvin.proto.etcdserverpb.AuthStatusResponse;
import dev.kelvin.proto.etcdserverpb.AuthUserAddRequest;
import dev.kelvin.proto.etcdserverpb.AuthUserAddResponse;
import dev.kelvin.proto.etcdserverpb.AuthUserChangePasswordRequest;
import dev.kelvin.proto.etcdserverpb.AuthUserChangePasswordResponse;
import dev.kelvin.proto.etcdserverpb.AuthUserDeleteRequest;
import dev.kelvin.proto.etcdserverpb.AuthUserDeleteResponse;
import dev.kelvin.proto.etcdserverpb.AuthUserGetRequest;
import dev.kelvin.proto.etcdserverpb.AuthUserGetResponse;
import dev.kelvin.proto.etcdserverpb.AuthUserGrantRoleRequest;
import dev.kelvin.proto.etcdserverpb.AuthUserGrantRoleResponse;
import dev.kelvin.proto.etcdserverpb.AuthUserListRequest;
import dev.kelvin.proto.etcdserverpb.AuthUserListResponse;
import dev.kelvin.proto.etcdserverpb.AuthUserRevokeRoleRequest;
import dev.kelvin.proto.etcdserverpb.AuthUserRevokeRoleResponse;
import dev.kelvin.proto.etcdserverpb.AuthenticateRequest;
import dev.kelvin.proto.etcdserverpb.AuthenticateResponse;
import io.grpc.Context;
import io.grpc.Contexts;
import io.grpc.Metadata;
import io.grpc.Server;
import io.grpc.ServerCall;
import io.grpc.ServerCallHandler;
import io.grpc.ServerInterceptors;
import io.grpc.Status;
import io.grpc.StatusRuntimeException;
import io.grpc.netty.NettyServerBuilder;
import io.grpc.stub.StreamObserver;
import java.io.IOException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.function.Supplier;
import java.util.function.UnaryOperator;

/**
 * The part of etcd's service Auth that makes and reads users. The end-to-end tests show whether a
 * node takes the same calls.
 */
public final class FakeAuth extends AuthImplBase implements AutoCloseable {
  private static final Metadata.Key<String> TOKEN =
      Metadata.Key.of("token", Metadata.ASCII_STRING_MARSHALLER);

  /** The token of a call, which is the name of the user. */
  private static final Context.Key<String> CALLER = Context.key("caller");

  private final Server server;
  private final AdminAddress address;
  private final Map<String, String> passwords = new TreeMap<>();
  private final Map<String, Set<String>> users = new TreeMap<>();
  private final Map<String, List<Permission>> roles = new TreeMap<>();
  private boolean enabled;
  private long revision = 1;

  /** A user whose passwords cannot be checked, because too many wait. */
  public volatile String busy = "";

  /** Whether nobody gets an answer, as if packets were lost. */
  public volatile boolean mute;

  /** The users of all logins, also of those that were refused. */
  public final List<String> logins = new CopyOnWriteArrayList<>();

  /** The roles from which a permission was revoked, once for each time. */
  public final List<String> revocations = new CopyOnWriteArrayList<>();

  public FakeAuth() throws IOException {
    this(UnaryOperator.identity());
  }

  /** Lets a test add to the server. */
  public FakeAuth(UnaryOperator<NettyServerBuilder> more) throws IOException {
    server =
        more.apply(
                NettyServerBuilder.forAddress(
                    new InetSocketAddress(InetAddress.getLoopbackAddress(), 0)))
            .addService(ServerInterceptors.intercept(this, FakeAuth::withCaller))
            .build()
            .start();
    address = new AdminAddress("127.0.0.1", server.getPort());
  }

  private static <Q, A> ServerCall.Listener<Q> withCaller(
      ServerCall<Q, A> call, Metadata headers, ServerCallHandler<Q, A> next) {
    var context = Context.current().withValue(CALLER, headers.get(TOKEN));
    return Contexts.interceptCall(context, call, headers, next);
  }

  public AdminAddress address() {
    return address;
  }

  private static StatusRuntimeException refusal(ApiError error) {
    return Status.fromCodeValue(error.code()).withDescription(error.text()).asRuntimeException();
  }

  private static <A> void answer(StreamObserver<A> to, Supplier<A> answer) {
    try {
      to.onNext(answer.get());
      to.onCompleted();
    } catch (StatusRuntimeException e) {
      to.onError(e);
    }
  }

  /** Answers an administrator, or anybody while nobody has to log in. */
  private synchronized <A> void administer(StreamObserver<A> to, Supplier<A> answer) {
    var caller = CALLER.get();
    boolean allowed =
        !enabled || (caller != null && users.getOrDefault(caller, Set.of()).contains("root"));
    answer(
        to,
        allowed
            ? answer
            : () -> {
              throw Status.PERMISSION_DENIED.asRuntimeException();
            });
  }

  private <A> void change(StreamObserver<A> to, Runnable change, A answer) {
    administer(
        to,
        () -> {
          change.run();
          revision++;
          return answer;
        });
  }

  @Override
  public synchronized void authStatus(AuthStatusRequest q, StreamObserver<AuthStatusResponse> to) {
    if (mute) {
      return;
    }
    answer(
        to,
        () ->
            AuthStatusResponse.newBuilder().setEnabled(enabled).setAuthRevision(revision).build());
  }

  @Override
  public synchronized void authenticate(
      AuthenticateRequest q, StreamObserver<AuthenticateResponse> to) {
    logins.add(q.getName());
    answer(
        to,
        () -> {
          if (!enabled) {
            throw refusal(ApiError.AUTH_NOT_ENABLED);
          }
          if (q.getName().equals(busy)) {
            throw refusal(ApiError.TOO_MANY_REQUESTS);
          }
          if (!q.getPassword().equals(passwords.get(q.getName()))) {
            throw refusal(ApiError.WRONG_PASSWORD);
          }
          return AuthenticateResponse.newBuilder().setToken(q.getName()).build();
        });
  }

  @Override
  public void authEnable(AuthEnableRequest q, StreamObserver<AuthEnableResponse> to) {
    change(to, () -> enabled = true, AuthEnableResponse.getDefaultInstance());
  }

  @Override
  public void authDisable(AuthDisableRequest q, StreamObserver<AuthDisableResponse> to) {
    change(to, () -> enabled = false, AuthDisableResponse.getDefaultInstance());
  }

  @Override
  public void userAdd(AuthUserAddRequest q, StreamObserver<AuthUserAddResponse> to) {
    change(
        to,
        () -> {
          if (!q.getOptions().getNoPassword()) {
            passwords.put(q.getName(), q.getPassword());
          }
          users.put(q.getName(), new TreeSet<>());
        },
        AuthUserAddResponse.getDefaultInstance());
  }

  @Override
  public void userDelete(AuthUserDeleteRequest q, StreamObserver<AuthUserDeleteResponse> to) {
    change(
        to,
        () -> {
          if (enabled && q.getName().equals("root")) {
            throw refusal(ApiError.INVALID_AUTH_MANAGEMENT);
          }
          passwords.remove(q.getName());
          users.remove(q.getName());
        },
        AuthUserDeleteResponse.getDefaultInstance());
  }

  @Override
  public void userChangePassword(
      AuthUserChangePasswordRequest q, StreamObserver<AuthUserChangePasswordResponse> to) {
    change(
        to,
        () -> passwords.replace(q.getName(), q.getPassword()),
        AuthUserChangePasswordResponse.getDefaultInstance());
  }

  @Override
  public void userGrantRole(
      AuthUserGrantRoleRequest q, StreamObserver<AuthUserGrantRoleResponse> to) {
    change(
        to,
        () -> {
          if (!q.getRole().equals("root") && !roles.containsKey(q.getRole())) {
            throw refusal(ApiError.ROLE_NOT_FOUND);
          }
          users.get(q.getUser()).add(q.getRole());
        },
        AuthUserGrantRoleResponse.getDefaultInstance());
  }

  @Override
  public void userRevokeRole(
      AuthUserRevokeRoleRequest q, StreamObserver<AuthUserRevokeRoleResponse> to) {
    change(
        to,
        () -> users.get(q.getName()).remove(q.getRole()),
        AuthUserRevokeRoleResponse.getDefaultInstance());
  }

  @Override
  public void userGet(AuthUserGetRequest q, StreamObserver<AuthUserGetResponse> to) {
    administer(
        to,
        () -> {
          if (!users.containsKey(q.getName())) {
            throw refusal(ApiError.USER_NOT_FOUND);
          }
          return AuthUserGetResponse.newBuilder().addAllRoles(users.get(q.getName())).build();
        });
  }

  @Override
  public void userList(AuthUserListRequest q, StreamObserver<AuthUserListResponse> to) {
    administer(to, () -> AuthUserListResponse.newBuilder().addAllUsers(users.keySet()).build());
  }

  @Override
  public void roleList(AuthRoleListRequest q, StreamObserver<AuthRoleListResponse> to) {
    administer(to, () -> AuthRoleListResponse.newBuilder().addAllRoles(roles.keySet()).build());
  }

  @Override
  public void roleDelete(AuthRoleDeleteRequest q, StreamObserver<AuthRoleDeleteResponse> to) {
    change(
        to,
        () -> {
          roles.remove(q.getRole());
          users.values().forEach(held -> held.remove(q.getRole()));
        },
        AuthRoleDeleteResponse.getDefaultInstance());
  }

  @Override
  public void roleAdd(AuthRoleAddRequest q, StreamObserver<AuthRoleAddResponse> to) {
    change(
        to,
        () -> roles.put(q.getName(), new ArrayList<>()),
        AuthRoleAddResponse.getDefaultInstance());
  }

  @Override
  public void roleGrantPermission(
      AuthRoleGrantPermissionRequest q, StreamObserver<AuthRoleGrantPermissionResponse> to) {
    change(
        to,
        () -> grant(roles.get(q.getName()), q.getPerm()),
        AuthRoleGrantPermissionResponse.getDefaultInstance());
  }

  /** As in etcd, only the first permission that begins with the same key can be replaced. */
  private static void grant(List<Permission> all, Permission granted) {
    int at = all.stream().map(Permission::getKey).toList().indexOf(granted.getKey());
    if (at >= 0 && all.get(at).getRangeEnd().equals(granted.getRangeEnd())) {
      all.set(at, granted);
    } else {
      all.add(granted);
    }
  }

  @Override
  public void roleRevokePermission(
      AuthRoleRevokePermissionRequest q, StreamObserver<AuthRoleRevokePermissionResponse> to) {
    revocations.add(q.getRole());
    change(
        to,
        () ->
            roles
                .get(q.getRole())
                .removeIf(
                    p -> p.getKey().equals(q.getKey()) && p.getRangeEnd().equals(q.getRangeEnd())),
        AuthRoleRevokePermissionResponse.getDefaultInstance());
  }

  @Override
  public void roleGet(AuthRoleGetRequest q, StreamObserver<AuthRoleGetResponse> to) {
    administer(
        to,
        () -> {
          if (!roles.containsKey(q.getRole())) {
            throw refusal(ApiError.ROLE_NOT_FOUND);
          }
          return AuthRoleGetResponse.newBuilder().addAllPerm(roles.get(q.getRole())).build();
        });
  }

  @Override
  public void close() {
    server.shutdownNow();
  }
}
