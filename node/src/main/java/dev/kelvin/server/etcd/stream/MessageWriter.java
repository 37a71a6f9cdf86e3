package dev.kelvin.server.etcd.stream;

import dev.kelvin.server.etcd.wire.GrpcStream;
import dev.kelvin.transport.GrpcFraming;
import io.grpc.Metadata;
import io.grpc.ServerCall;
import io.grpc.Status;
import io.netty.buffer.ByteBuf;
import io.netty.handler.codec.http2.Http2Error;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.Executor;

/**
 * Writes the responses of one gRPC stream. All responses of one event loop iteration are encoded
 * into one buffer. grpc-java would take a buffer, a command and a promise for each of them, which
 * costs more than the response itself. It still writes the headers and the trailers.
 *
 * <p>Only one buffer is written at a time. Netty keeps several objects for each, so many short ones
 * would take far more memory than their bytes while a client does not read.
 *
 * <p>Confined to the event loop of the connection.
 */
final class MessageWriter {
  /** With so many bytes, a batch takes no further response. */
  private static final int BATCH_BYTES = 32 << 10;

  private final ServerCall<byte[], byte[]> call;
  private final GrpcStream wire;
  private final Executor loop;
  private final Runnable whenIdle;
  private List<StreamMessage> batch = new ArrayList<>();
  private int batchBytes;

  /** Whether a buffer waits for the connection or for the client's window. */
  private boolean writing;

  private boolean started;

  /** What is missing of a response that comes in pieces. */
  private int owedBytes;

  /**
   * @param whenIdle called when {@link #idle} becomes true again
   */
  MessageWriter(
      ServerCall<byte[], byte[]> call, GrpcStream wire, Executor loop, Runnable whenIdle) {
    this.call = call;
    this.wire = wire;
    this.loop = loop;
    this.whenIdle = whenIdle;
  }

  /** Whether the client has read enough for another response. */
  boolean ready() {
    return !writing && batchBytes < BATCH_BYTES && !call.isCancelled();
  }

  /** Whether all responses were written. */
  boolean idle() {
    return !writing && batch.isEmpty();
  }

  void add(StreamMessage response) {
    if (!started) {
      started = true;
      // As in etcd, the headers are sent with the first response.
      call.sendHeaders(new Metadata());
    }
    batch.add(response);
    if (begins(response)) {
      batchBytes += GrpcFraming.PREFIX_BYTES;
      owedBytes = response.responseBytes();
    }
    batchBytes += response.size();
    owedBytes -= response.size();
    if (batch.size() == 1) {
      loop.execute(this::write);
    }
  }

  private static boolean begins(StreamMessage response) {
    return response.responseBytes() != StreamMessage.CONTINUED;
  }

  /** Ends the call after the responses that were added. */
  void close(Status status) {
    if (!batch.isEmpty()) {
      loop.execute(() -> close(status));
    } else if (!call.isCancelled() && owedBytes > 0) {
      // Clients treat this as "unavailable", and a status within a message as a fault of the
      // server.
      wire.breakOff(Http2Error.REFUSED_STREAM);
    } else if (!call.isCancelled()) {
      call.close(status, new Metadata());
    }
  }

  private void write() {
    if (wire.awaitsHeaders()) {
      // grpc-java writes them in a task of its own. That task is late if another thread adds it.
      loop.execute(this::write);
      return;
    }
    var responses = batch;
    int bytes = batchBytes;
    int begun = 0;
    for (var response : responses) {
      begun += begins(response) ? 1 : 0;
    }
    batch = new ArrayList<>();
    batchBytes = 0;
    writing = true;
    try {
      wire.write(encode(responses, bytes), begun)
          .addListener(
              written -> {
                // A write fails only if the stream is over.
                if (written.isSuccess()) {
                  writing = false;
                  whenIdle.run();
                }
              });
    } catch (RuntimeException | OutOfMemoryError e) {
      // The client must not get later responses without these.
      wire.breakOff(Http2Error.REFUSED_STREAM);
      throw e;
    }
  }

  private ByteBuf encode(List<StreamMessage> responses, int bytes) {
    var buffer = wire.channel().alloc().directBuffer(bytes);
    try {
      for (var response : responses) {
        if (begins(response)) {
          // The prefix: not compressed, and the length.
          buffer.writeByte(0).writeInt(response.responseBytes());
        }
        response.writeTo(buffer);
      }
      return buffer.retain();
    } finally {
      buffer.release();
    }
  }
}
