package dev.kelvin.server.etcd.wire;

import com.google.protobuf.InvalidProtocolBufferException;
import dev.kelvin.error.ApiError;
import dev.kelvin.login.Caller;
import dev.kelvin.server.call.Exchange;
import dev.kelvin.server.call.StreamedResponse;
import dev.kelvin.store.model.Outcome;
import dev.kelvin.trace.Trace;
import io.grpc.Metadata;
import io.grpc.ServerCall;
import io.grpc.Status;
import io.netty.handler.codec.http2.Http2Error;
import java.time.Duration;
import java.util.concurrent.Executor;
import org.jboss.logging.Logger;

/**
 * One unary call that grpc-java receives. Passes the request's bytes to its handler, and the
 * encoded response to grpc-java. Confined to the event loop of the connection, except for {@link
 * #gone}.
 */
public final class Call extends ServerCall.Listener<byte[]>
    implements Exchange, StreamedResponseSender.Owner {
  /** Handles the requests of one method. */
  public interface Method {
    void handle(byte[] request, Exchange exchange) throws InvalidProtocolBufferException;
  }

  /**
   * etcd's metadata key with which a client asks for an error instead of waiting while there is no
   * leader.
   */
  private static final Metadata.Key<String> HAS_LEADER =
      Metadata.Key.of("hasleader", Metadata.ASCII_STRING_MARSHALLER);

  private static final Logger LOG = Logger.getLogger(Call.class);

  private static final Status TOO_LONG =
      Status.RESOURCE_EXHAUSTED.withDescription(
          "grpc: received message after decompression larger than max");

  private final ServerCall<byte[], byte[]> call;
  private final Method method;
  private final ResponseEncoder answers;
  private final Executor executor;
  private final GrpcStream stream = GrpcStream.current();
  private final boolean requiresLeader;

  /** Null if the client sends no token. */
  private final Caller withToken;

  private byte[] request;
  private boolean answered;
  private Runnable abandoned;

  /** Null for a short response. */
  private StreamedResponseSender sender;

  private Runnable whenLeft;

  /** Ends the call if the client receives nothing of the response; null for a small response. */
  private StalledClientTimeout patience;

  /** Length of a response that takes no memory from a budget. */
  private int unread;

  private boolean closed;

  Call(
      ServerCall<byte[], byte[]> call,
      Metadata headers,
      Method method,
      ResponseEncoder answers,
      Executor executor) {
    this.call = call;
    this.method = method;
    this.answers = answers;
    this.executor = executor;
    requiresLeader = requiresLeader(headers);
    withToken = Callers.withToken(headers);
    // One message is allowed. Asking for two reveals a client that sends more.
    call.request(2);
  }

  public static boolean requiresLeader(Metadata headers) {
    return "true".equals(headers.get(HAS_LEADER));
  }

  @Override
  public void onMessage(byte[] message) {
    if (request != null) {
      close(Status.INTERNAL.withDescription("Too many requests"));
      return;
    }
    if (message == Bytes.TOO_LONG) {
      close(TOO_LONG);
      return;
    }
    if (!stream.upload().decompressed(message.length)) {
      refuse(ApiError.TOO_MANY_REQUESTS);
      return;
    }
    request = message;
  }

  @Override
  public void onHalfClose() {
    if (answered) {
      return;
    }
    if (request == null) {
      close(Status.INTERNAL.withDescription("Half-closed without a request"));
      return;
    }
    var bytes = request;
    request = null;
    handle(method, call.getMethodDescriptor().getFullMethodName(), bytes, this);
  }

  /** Carries out a request. An exception becomes an error for the client. */
  public static void handle(Method method, String name, byte[] request, Exchange exchange) {
    try {
      method.handle(request, exchange);
    } catch (InvalidProtocolBufferException e) {
      exchange.refuse(ApiError.UNREADABLE);
    } catch (RuntimeException e) {
      LOG.errorf(e, "Request of %s failed", name);
      exchange.refuse(ApiError.INTERNAL_ERROR);
    }
  }

  @Override
  public Executor executor() {
    return executor;
  }

  @Override
  public boolean requiresLeader() {
    return requiresLeader;
  }

  @Override
  public Caller caller() {
    return Callers.of(withToken, stream.channel(), trace());
  }

  @Override
  public Trace trace() {
    return stream.trace();
  }

  @Override
  public void whenAbandoned(Runnable action) {
    abandoned = action;
  }

  @Override
  public void onComplete() {
    closed = true;
    stream.addUnread(-unread);
    if (sender != null) {
      sender.close();
    }
    if (whenLeft != null) {
      whenLeft.run();
    }
    if (patience != null) {
      patience.end();
    }
  }

  @Override
  public int unread() {
    return stream.unread();
  }

  @Override
  public void expect(int bytes) {
    if (!closed) {
      stream.addUnread(bytes - unread);
      unread = bytes;
    }
  }

  @Override
  public void whenLeft(Duration time, Runnable action) {
    if (closed) {
      action.run();
    } else {
      whenLeft = action;
      patience = stream.watch(time, () -> answered);
    }
  }

  @Override
  public void onCancel() {
    onComplete();
    if (abandoned != null && !answered) {
      answered = true;
      abandoned.run();
    }
  }

  @Override
  public boolean gone() {
    return call.isCancelled();
  }

  @Override
  public boolean takesPieces() {
    return true;
  }

  /** Sends the message past grpc-java, which would need it as a whole. */
  @Override
  public void done(StreamedResponse answer) {
    if (answered || call.isCancelled()) {
      answer.close();
      return;
    }
    answered = true;
    trace().sends(new Outcome.Done(answer.frame()));
    sender = stream.sender(answer, answers, this);
    sender.begin();
  }

  @Override
  public void finished() {
    stream.finished(sender.length());
  }

  @Override
  public void breakOff(Http2Error error, Status.Code code) {
    stream.breakOff(error);
  }

  @Override
  public void done(Outcome outcome) {
    if (answered || call.isCancelled()) {
      return;
    }
    var bytes = answers.encode(outcome).toByteArray();
    trace().done(outcome);
    answered = true;
    if (whenLeft == null) {
      expect(bytes.length);
    }
    call.sendHeaders(new Metadata());
    call.sendMessage(bytes);
    call.close(Status.OK, new Metadata());
  }

  @Override
  public void refuse(ApiError error) {
    close(Statuses.of(error));
  }

  private void close(Status status) {
    if (!answered && !call.isCancelled()) {
      answered = true;
      call.close(status, new Metadata());
    }
  }
}
