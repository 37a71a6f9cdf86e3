package dev.kelvin.server.etcd.stream;

import com.google.protobuf.MessageLite;
import dev.kelvin.server.call.OutboundQueue;
import dev.kelvin.server.etcd.wire.GrpcStream;
import io.grpc.ServerCall;
import io.grpc.Status;
import io.netty.handler.codec.http2.Http2Error;
import java.util.concurrent.Executor;
import java.util.concurrent.atomic.AtomicInteger;

/** The responses that the client of a gRPC stream has not read yet. */
public final class SendQueue extends OutboundQueue<StreamMessage> {
  /** Called on the event loop. */
  public interface Owner {
    /** Called when the queue can take responses again after {@link #offer} refused one. */
    void room();

    /** Called when everything that the client is ready for was sent. */
    void drained();
  }

  private final Executor executor;
  private final Owner owner;
  private final GrpcStream wire = GrpcStream.current();
  private final MessageWriter writer;

  private final AtomicInteger unreadAnswers = new AtomicInteger();

  /** Those of them that the writer has. Used only on the event loop. */
  private int sentAnswers;

  /** Bytes sent at the last call of {@link #endIfStuck}. Used only on the event loop. */
  private long wireBefore = Long.MIN_VALUE;

  public SendQueue(ServerCall<byte[], byte[]> call, Executor executor, Owner owner) {
    super(executor);
    this.executor = executor;
    this.owner = owner;
    writer = new MessageWriter(call, wire, executor, this::idle);
  }

  private void idle() {
    unreadAnswers.addAndGet(-sentAnswers);
    sentAnswers = 0;
    flush();
  }

  /** As {@link #add(Object)}, for a response that counts in {@link #unreadAnswers}. */
  void answer(MessageLite response) {
    unreadAnswers.incrementAndGet();
    add(new StreamMessage.Unencoded(response, true));
  }

  /** Returns how many responses of {@link #answer} the client has not read yet. */
  int unreadAnswers() {
    return unreadAnswers.get();
  }

  /** As {@link #add(Object)}. */
  public void add(MessageLite response) {
    add(new StreamMessage.Unencoded(response, false));
  }

  /** As {@link #offer(Object)}. */
  boolean offer(MessageLite response) {
    return offer(new StreamMessage.Unencoded(response, false));
  }

  /** Ends the call after all responses were sent. Only the first call counts. */
  void end(Status status) {
    end(() -> writer.close(status));
  }

  /** Ends the call now, without the waiting responses. */
  void cutOff(Status status) {
    cutOff(() -> writer.close(status));
  }

  /**
   * Ends the call if the client has read nothing since the last call of this method while other
   * streams wait for memory. The client can then begin again where it was.
   */
  public void endIfStuck(boolean starved) {
    boolean due = stuck() && starved;
    executor.execute(
        () -> {
          long sent = wire.sent();
          // A client can take longer than the time between two calls for one long response.
          if (due && sent == wireBefore) {
            // Clients treat this reset as "unavailable". An error status would wait behind the
            // unread responses.
            wire.breakOff(Http2Error.REFUSED_STREAM);
          }
          wireBefore = sent;
        });
  }

  @Override
  protected long size(StreamMessage response) {
    return response.size() + response.overheadBytes();
  }

  @Override
  protected boolean writable() {
    return writer.ready();
  }

  @Override
  protected boolean written() {
    return writer.idle();
  }

  @Override
  protected void send(StreamMessage response) {
    if (response instanceof StreamMessage.Unencoded unencoded && unencoded.answer()) {
      sentAnswers++;
    }
    writer.add(response);
  }

  @Override
  protected void room() {
    owner.room();
  }

  @Override
  protected void drained() {
    owner.drained();
  }
}
