package dev.kelvin.server.etcd.wire;

import com.google.common.collect.Maps;
import dev.kelvin.error.ApiError;
import dev.kelvin.login.Caller;
import dev.kelvin.proto.etcdserverpb.RangeResponse;
import dev.kelvin.server.call.Exchange;
import dev.kelvin.server.call.StreamedResponse;
import dev.kelvin.store.model.Outcome;
import dev.kelvin.trace.Trace;
import dev.kelvin.transport.GrpcFraming;
import dev.kelvin.transport.LocalCall;
import io.grpc.Status;
import io.netty.buffer.ByteBuf;
import io.netty.buffer.Unpooled;
import java.time.Duration;
import java.util.Map;
import java.util.Objects;
import java.util.concurrent.Executor;
import org.jspecify.annotations.NullMarked;
import org.jspecify.annotations.Nullable;

/**
 * A call of the JSON gateway that goes straight to the handler of its method, as a {@link
 * DirectCall} does. Confined to its event loop, except for {@link #gone}.
 */
@NullMarked
public final class DirectLocalCall implements Exchange, LocalCall {
  private final long beginNanos = System.nanoTime();
  private final DirectCalls.Method method;
  private final Client client;
  private final Executor executor;
  private final Listener listener;
  private final ResponseEncoder answers;
  private final CallMeters meters;
  private final Trace trace;
  private final Caller caller;
  private volatile boolean over;
  private Runnable whenLeft = () -> {};
  private Runnable whenAbandoned = () -> {};

  /** Null until the response begins. */
  private @Nullable ByteBuf unsent;

  private int responseBytes;
  private long windowBytes = WINDOW_BYTES;

  /** Null for a short response. */
  private @Nullable Pieces pieces;

  /** Whether the listener is being called, or a piece is being read. */
  private boolean busy;

  private record Pieces(StreamedResponse response, OutlineEncoding encoding) {}

  private DirectLocalCall(
      DirectCalls.Method method,
      Client client,
      Executor executor,
      Listener listener,
      ResponseEncoder answers,
      CallMeters meters) {
    this.method = method;
    this.client = client;
    this.executor = executor;
    this.listener = listener;
    this.answers = answers;
    this.meters = meters;
    trace = new Trace("gateway", client.address(), method.name());
    caller = Callers.ofGateway(client.token(), trace);
  }

  /** Takes the handlers by the full names of their methods. */
  public static Direct of(
      Map<String, Call.Method> handlers, ResponseEncoder answers, CallMeters meters) {
    var methods =
        Map.copyOf(
            Maps.transformEntries(
                handlers,
                (name, handler) -> new DirectCalls.Method(name, handler, meters.method(name))));
    return (name, request, client, loop, listener) -> {
      var method = Objects.requireNonNull(methods.get(name), name);
      var call = new DirectLocalCall(method, client, loop, listener, answers, meters);
      meters.begun(method.meter(), request.length);
      loop.execute(() -> call.handle(request));
      return call;
    };
  }

  private void handle(byte[] request) {
    if (!over) {
      trace.received(1, request.length);
      listener.sent();
      Call.handle(method.handler(), method.name(), request, this);
    }
  }

  @Override
  public Executor executor() {
    return executor;
  }

  @Override
  public boolean requiresLeader() {
    return client.requiresLeader();
  }

  @Override
  public Caller caller() {
    return caller;
  }

  @Override
  public Trace trace() {
    return trace;
  }

  @Override
  public boolean gone() {
    return over;
  }

  @Override
  public void whenAbandoned(Runnable action) {
    whenAbandoned = action;
  }

  /** The gateway disconnects a client that does not read, which cancels the call. */
  @Override
  public void whenLeft(Duration patience, Runnable action) {
    if (over) {
      action.run();
    } else {
      whenLeft = action;
    }
  }

  @Override
  public boolean takesPieces() {
    return true;
  }

  @Override
  public void done(Outcome outcome) {
    if (!over) {
      var response = answers.encode(outcome);
      trace.done(outcome);
      send(response.appendTo(prefix(response.size(), response.size())));
    }
  }

  @Override
  public void done(StreamedResponse response) {
    if (over) {
      response.close();
      return;
    }
    trace.sends(new Outcome.Done(response.frame()));
    var encoding = new OutlineEncoding(StreamedResponseSender.outline(response, answers));
    pieces = new Pieces(response, encoding);
    var head = encoding.nextFixed();
    send(prefix(encoding.length(), head.length).writeBytes(head));
  }

  private ByteBuf prefix(int messageBytes, int roomBytes) {
    responseBytes = messageBytes;
    return Unpooled.buffer(GrpcFraming.PREFIX_BYTES + roomBytes)
        .writeByte(0)
        .writeInt(messageBytes);
  }

  @Override
  public void allow(long bytes) {
    windowBytes = bytes;
    if (unsent != null && !busy) {
      send(unsent);
    }
  }

  private void send(ByteBuf bytes) {
    unsent = bytes;
    busy = true;
    while (!over && bytes.isReadable() && windowBytes > 0) {
      int length = (int) Math.min(windowBytes, bytes.readableBytes());
      windowBytes -= length;
      listener.received(bytes.readSlice(length));
    }
    var rest = pieces;
    if (over || bytes.isReadable()) {
      busy = false;
    } else if (rest == null || rest.encoding.isComplete()) {
      meters.answered(method.meter(), responseBytes, beginNanos);
      trace.done();
      trace.sent(responseBytes);
      release();
      listener.closed(Status.OK);
    } else {
      rest.response.next(piece -> send(rest.encoding, piece), () -> refuse(ApiError.BROKEN_OFF));
    }
  }

  private void send(OutlineEncoding encoding, RangeResponse piece) {
    var keys = encoding.fill(piece);
    var fixed = encoding.nextFixed();
    send(keys.appendTo(Unpooled.buffer(keys.size() + fixed.length)).writeBytes(fixed));
  }

  @Override
  public void refuse(ApiError error) {
    if (!over) {
      var status = Statuses.of(error);
      meters.ended(method.meter(), status.getCode(), beginNanos);
      trace.refused(error);
      release();
      listener.closed(status);
    }
  }

  @Override
  public void cancel() {
    if (!over) {
      meters.ended(method.meter(), Status.Code.CANCELLED, beginNanos);
      boolean unanswered = unsent == null;
      release();
      if (unanswered) {
        whenAbandoned.run();
      }
    }
  }

  private void release() {
    over = true;
    unsent = null;
    trace.end();
    whenLeft.run();
    if (pieces != null) {
      pieces.response.close();
    }
  }
}
