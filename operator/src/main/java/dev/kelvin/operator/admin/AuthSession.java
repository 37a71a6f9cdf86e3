package dev.kelvin.operator.admin;

import dev.kelvin.error.ApiError;
import dev.kelvin.proto.etcdserverpb.AuthGrpc;
import dev.kelvin.proto.etcdserverpb.AuthGrpc.AuthBlockingStub;
import dev.kelvin.proto.etcdserverpb.AuthStatusRequest;
import dev.kelvin.proto.etcdserverpb.AuthStatusResponse;
import dev.kelvin.proto.etcdserverpb.AuthenticateRequest;
import dev.kelvin.proto.etcdserverpb.KVGrpc;
import dev.kelvin.proto.etcdserverpb.KVGrpc.KVBlockingStub;
import dev.kelvin.proto.tenant.TenantsGrpc;
import dev.kelvin.proto.tenant.TenantsGrpc.TenantsBlockingStub;
import io.grpc.ManagedChannel;
import io.grpc.Metadata;
import io.grpc.StatusRuntimeException;
import io.grpc.stub.AbstractStub;
import io.grpc.stub.MetadataUtils;
import java.time.Duration;
import java.util.Optional;
import java.util.concurrent.TimeUnit;
import java.util.function.Function;

/**
 * A connection to etcd's service Auth on one node, and to others of its client port. Each call has
 * a deadline. Not thread-safe.
 *
 * <p>{@link dev.kelvin.client.Client} cannot be used for this. It connects to the host for which
 * the node has a certificate, and the operator to the address of the pod.
 */
public final class AuthSession implements AutoCloseable {
  private static final Metadata.Key<String> TOKEN =
      Metadata.Key.of("token", Metadata.ASCII_STRING_MARSHALLER);

  private final AdminAddress node;
  private final ManagedChannel channel;
  private final Duration statusDeadline;
  private final Duration deadline;
  private Metadata headers = new Metadata();

  /**
   * @param statusDeadline deadline for {@link #status}
   * @param deadline deadline for all other calls
   */
  AuthSession(
      AdminAddress node, ManagedChannel channel, Duration statusDeadline, Duration deadline) {
    this.node = node;
    this.channel = channel;
    this.statusDeadline = statusDeadline;
    this.deadline = deadline;
  }

  /**
   * Makes all later calls those of a user.
   *
   * @throws AdminException if the password is wrong, or if clients do not have to log in
   */
  public void logIn(String user, String password) throws AdminException {
    headers = new Metadata();
    var request = AuthenticateRequest.newBuilder().setName(user).setPassword(password).build();
    headers.put(TOKEN, call(auth -> auth.authenticate(request)).getToken());
  }

  /** Asks whether clients have to log in, and for the revision of users and roles. */
  public AuthStatusResponse status() throws AdminException {
    return call(auth -> auth.authStatus(AuthStatusRequest.getDefaultInstance()), statusDeadline);
  }

  public <A> A call(Function<AuthBlockingStub, A> call) throws AdminException {
    return call(call, deadline);
  }

  public <A> A callTenants(Function<TenantsBlockingStub, A> call) throws AdminException {
    return call(TenantsGrpc.newBlockingStub(channel), call, deadline);
  }

  public <A> A callKeys(Function<KVBlockingStub, A> call) throws AdminException {
    return call(KVGrpc.newBlockingStub(channel), call, deadline);
  }

  private <A> A call(Function<AuthBlockingStub, A> call, Duration limit) throws AdminException {
    return call(AuthGrpc.newBlockingStub(channel), call, limit);
  }

  private <S extends AbstractStub<S>, A> A call(S stub, Function<S, A> call, Duration limit)
      throws AdminException {
    try {
      return call.apply(
          stub.withInterceptors(MetadataUtils.newAttachHeadersInterceptor(headers))
              .withDeadlineAfter(limit.toMillis(), TimeUnit.MILLISECONDS));
    } catch (StatusRuntimeException e) {
      throw new AdminException(node, e.getStatus());
    }
  }

  /**
   * Asks for something that may not exist.
   *
   * @param notFound the error that says so
   */
  public <A> Optional<A> find(ApiError notFound, Function<AuthBlockingStub, A> call)
      throws AdminException {
    try {
      return Optional.of(call(call));
    } catch (AdminException e) {
      if (e.is(notFound)) {
        return Optional.empty();
      }
      throw e;
    }
  }

  @Override
  public void close() {
    channel.shutdownNow();
  }
}
