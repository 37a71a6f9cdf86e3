package dev.kelvin.runtime;

import dev.kelvin.error.ApiError;
import dev.kelvin.peer.DirectStreams;
import dev.kelvin.peer.PeerCredentials;
import dev.kelvin.proto.care.StatusRequest;
import dev.kelvin.proto.peer.JoinRequest;
import dev.kelvin.runtime.PeerRights.Level;
import dev.kelvin.transport.PortTls;
import io.grpc.Context;
import io.grpc.ForwardingServerCallListener.SimpleForwardingServerCallListener;
import io.grpc.Metadata;
import io.grpc.ServerCall;
import io.grpc.ServerCallHandler;
import io.grpc.ServerInterceptor;
import io.grpc.Status;
import java.security.cert.X509Certificate;
import java.util.List;
import java.util.concurrent.Executor;
import java.util.concurrent.Semaphore;
import org.jspecify.annotations.NullMarked;

/**
 * Applies {@link PeerRights} to all single calls of the peer port. The streams of Raft have their
 * own admission.
 */
@NullMarked
final class PeerGuard implements ServerInterceptor {

  private static final int MAX_CHECKS = 256;

  private final PeerRights rights;
  private final Executor loop;
  private final Semaphore checks = new Semaphore(MAX_CHECKS);

  /**
   * @param loop the thread of all calls
   */
  PeerGuard(PeerRights rights, Executor loop) {
    this.rights = rights;
    this.loop = loop;
  }

  @Override
  public <Q, A> ServerCall.Listener<Q> interceptCall(
      ServerCall<Q, A> call, Metadata headers, ServerCallHandler<Q, A> next) {
    if (!call.getMethodDescriptor().getType().clientSendsOneMessage()) {
      return next.startCall(call, headers);
    }
    var traced = new TracedCall<>(call);
    return new Check<>(traced, PeerCredentials.in(headers), next.startCall(traced, headers));
  }

  /** Holds back the end of the request, at which grpc-java calls the service. */
  private final class Check<Q> extends SimpleForwardingServerCallListener<Q> {
    private final TracedCall<Q, ?> call;
    private final PeerCredentials shown;
    private Level level = Level.OWNER;
    private Object request = new Object();
    private boolean optional;
    private List<X509Certificate> chain = List.of();

    Check(TracedCall<Q, ?> call, PeerCredentials shown, ServerCall.Listener<Q> service) {
      super(service);
      this.call = call;
      this.shown = shown;
    }

    @Override
    public void onMessage(Q message) {
      request = message;
      chain = DirectStreams.readingConnection().map(PortTls::clientCertificate).orElse(List.of());
      super.onMessage(message);
    }

    @Override
    public void onHalfClose() {
      // These services decide by themselves what a caller without a credential gets.
      optional = request instanceof JoinRequest || request instanceof StatusRequest;
      level = rights.level(request);
      if (rights.hasAtOnce(level, shown)) {
        proceed(true);
      } else if (checks.tryAcquire()) {
        Thread.startVirtualThread(this::check);
      } else {
        call.close(
            Status.RESOURCE_EXHAUSTED.withDescription(ApiError.TOO_MANY_REQUESTS.text()),
            new Metadata());
      }
    }

    private void check() {
      try {
        boolean allowed = rights.has(level, shown, chain);
        loop.execute(() -> proceed(allowed));
      } finally {
        checks.release();
      }
    }

    private void proceed(boolean allowed) {
      call.begin(request, rights.user(shown), !allowed && !optional && shown.user().isPresent());
      if (allowed || optional) {
        Context.current()
            .withValues(PeerCredentials.VOUCHED, allowed, PeerCredentials.OF_CALL, shown)
            .run(super::onHalfClose);
      } else {
        call.close(rights.refusal(level), new Metadata());
      }
    }
  }
}
