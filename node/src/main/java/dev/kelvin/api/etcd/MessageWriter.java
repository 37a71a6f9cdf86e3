package dev.kelvin.api.etcd;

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
 * <p>Confined to the event loop of the connection.
 */
final class MessageWriter {
  /** With so many unwritten bytes, the stream takes no further response. */
  private static final int MAX_UNWRITTEN_BYTES = 32 << 10;

  private final ServerCall<byte[], byte[]> call;
  private final GrpcStream wire;
  private final Executor loop;
  private final Runnable whenReady;
  private List<StreamMessage> batch = new ArrayList<>();
  private int batchBytes;

  /** Bytes in the batch, and those that wait for the connection or for the client's window. */
  private long unwrittenBytes;

  private boolean started;

  /**
   * @param whenReady called when {@link #ready} becomes true again
   */
  MessageWriter(
      ServerCall<byte[], byte[]> call, GrpcStream wire, Executor loop, Runnable whenReady) {
    this.call = call;
    this.wire = wire;
    this.loop = loop;
    this.whenReady = whenReady;
  }

  /** Whether the client has read enough for another response. */
  boolean ready() {
    return unwrittenBytes < MAX_UNWRITTEN_BYTES && !call.isCancelled();
  }

  void add(StreamMessage response) {
    if (!started) {
      started = true;
      // As in etcd, the headers are sent with the first response.
      call.sendHeaders(new Metadata());
    }
    int bytes = GrpcFraming.PREFIX_BYTES + response.size();
    batch.add(response);
    batchBytes += bytes;
    unwrittenBytes += bytes;
    if (batch.size() == 1) {
      loop.execute(this::write);
    }
  }

  /** Ends the call after the responses that were added. */
  void close(Status status) {
    if (!batch.isEmpty()) {
      loop.execute(() -> close(status));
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
    batch = new ArrayList<>();
    batchBytes = 0;
    try {
      wire.write(encode(responses, bytes), responses.size())
          .addListener(
              written -> {
                // A write fails only if the stream is over.
                if (written.isSuccess()) {
                  written(bytes);
                }
              });
    } catch (RuntimeException | OutOfMemoryError e) {
      // The client must not get later responses without these.
      wire.breakOff(Http2Error.REFUSED_STREAM);
      throw e;
    }
  }

  private void written(int bytes) {
    boolean waited = !ready();
    unwrittenBytes -= bytes;
    if (waited && ready()) {
      whenReady.run();
    }
  }

  private ByteBuf encode(List<StreamMessage> responses, int bytes) {
    var buffer = wire.channel().alloc().directBuffer(bytes);
    try {
      for (var response : responses) {
        // The prefix: not compressed, and the length.
        buffer.writeByte(0).writeInt(response.size());
        response.writeTo(buffer);
      }
      return buffer.retain();
    } finally {
      buffer.release();
    }
  }
}
