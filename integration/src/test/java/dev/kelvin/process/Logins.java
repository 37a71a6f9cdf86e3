package dev.kelvin.process;

import dev.kelvin.checker.process.NodeProcess;
import dev.kelvin.proto.etcdserverpb.AuthGrpc;
import dev.kelvin.proto.etcdserverpb.AuthenticateRequest;
import io.grpc.Metadata;
import io.grpc.stub.AbstractStub;
import io.grpc.stub.MetadataUtils;
import java.util.concurrent.TimeUnit;

/** Calls of users who have logged in. */
final class Logins {
  private Logins() {}

  static String token(NodeProcess node, String user, String password) {
    return AuthGrpc.newBlockingStub(node.kv().getChannel())
        .withDeadlineAfter(30, TimeUnit.SECONDS)
        .authenticate(AuthenticateRequest.newBuilder().setName(user).setPassword(password).build())
        .getToken();
  }

  /**
   * @param authorization empty for nobody
   */
  static Metadata headers(String authorization) {
    var headers = new Metadata();
    if (!authorization.isEmpty()) {
      headers.put(
          Metadata.Key.of("authorization", Metadata.ASCII_STRING_MARSHALLER), authorization);
    }
    return headers;
  }

  static <S extends AbstractStub<S>> S with(String token, S stub) {
    return stub.withInterceptors(MetadataUtils.newAttachHeadersInterceptor(headers(token)));
  }
}
