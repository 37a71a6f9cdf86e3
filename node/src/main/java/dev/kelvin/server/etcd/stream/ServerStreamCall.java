package dev.kelvin.server.etcd.stream;

import com.google.protobuf.InvalidProtocolBufferException;
import dev.kelvin.error.ApiError;
import dev.kelvin.login.Caller;
import dev.kelvin.server.etcd.wire.Call;
import dev.kelvin.server.etcd.wire.Callers;
import dev.kelvin.server.etcd.wire.GrpcStream;
import dev.kelvin.server.etcd.wire.Statuses;
import io.grpc.Metadata;
import io.grpc.ServerCall;
import io.grpc.Status;
import java.util.concurrent.Executor;
import java.util.function.Function;
import java.util.function.Supplier;

/** A call with one request and a stream of responses. */
public abstract class ServerStreamCall extends ServerCall.Listener<byte[]>
    implements SendQueue.Owner, OpenStreams.Stream {
  final Executor executor;
  final SendQueue outbox;
  final GrpcStream wire = GrpcStream.current();
  private final OpenStreams open;
  private Caller caller = Caller.NOBODY;
  private byte[] request;
  private boolean begun;

  /**
   * @param open the open streams, from which the call removes itself when it is over
   */
  ServerStreamCall(ServerCall<byte[], byte[]> call, Executor executor, OpenStreams open) {
    this.executor = executor;
    this.open = open;
    outbox = new SendQueue(call, executor, this);
    // One message is allowed. Asking for two reveals a client that sends more.
    call.request(2);
  }

  /**
   * Accepts a call, or refuses it.
   *
   * @param refusal returns the error, or null, depending on whether the client requires a leader
   */
  public static ServerCall.Listener<byte[]> open(
      ServerCall<byte[], byte[]> call,
      Metadata headers,
      Function<Boolean, ApiError> refusal,
      OpenStreams open,
      Supplier<ServerStreamCall> stream) {
    boolean needsLeader = Call.requiresLeader(headers);
    var error = refusal.apply(needsLeader);
    if (error != null) {
      call.close(Statuses.of(error), new Metadata());
      return new ServerCall.Listener<>() {};
    }
    var opened = stream.get();
    opened.caller = Callers.current(headers);
    open.add(opened, needsLeader);
    return opened;
  }

  /** Who the client says it is. */
  public final Caller caller() {
    return caller;
  }

  /** Starts to answer the request. */
  abstract void begin(byte[] message) throws InvalidProtocolBufferException;

  /** Stops answering. Can be called several times. */
  abstract void stop();

  @Override
  public void onMessage(byte[] message) {
    if (!wire.upload().decompressed(message.length)) {
      outbox.cutOff(Statuses.of(ApiError.TOO_MANY_REQUESTS));
      return;
    }
    if (request != null || begun) {
      outbox.cutOff(Status.INTERNAL.withDescription("Too many requests"));
    }
    request = message;
  }

  @Override
  public void onHalfClose() {
    var message = request;
    request = null;
    begun = true;
    if (message == null) {
      outbox.cutOff(Status.INTERNAL.withDescription("Half-closed without a request"));
      return;
    }
    try {
      begin(message);
    } catch (InvalidProtocolBufferException e) {
      outbox.cutOff(Statuses.of(ApiError.UNREADABLE));
    }
  }

  @Override
  public void onCancel() {
    onComplete();
  }

  @Override
  public void onComplete() {
    stop();
    open.remove(this);
  }

  /** Ends the stream without waiting for unsent responses. Any thread. */
  @Override
  public void end(ApiError error) {
    outbox.cutOff(Statuses.of(error));
    executor.execute(this::stop);
  }
}
