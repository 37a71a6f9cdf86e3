package dev.kelvin.server.rest;

import static dev.kelvin.transport.LocalCall.WINDOW_BYTES;
import static io.netty.buffer.ByteBufUtil.writeAscii;

import com.google.protobuf.Descriptors.Descriptor;
import dev.kelvin.error.ApiError;
import dev.kelvin.memory.Pool;
import dev.kelvin.memory.Pools;
import dev.kelvin.memory.Reservation;
import dev.kelvin.transport.GrpcFraming;
import io.grpc.Status;
import io.netty.buffer.ByteBuf;
import io.netty.buffer.Unpooled;
import io.vertx.core.buffer.Buffer;
import io.vertx.core.http.HttpServerRequest;
import io.vertx.core.http.HttpServerResponse;
import java.util.concurrent.Executor;
import java.util.function.LongConsumer;
import org.jspecify.annotations.NullMarked;
import org.jspecify.annotations.Nullable;

/**
 * Sends the responses of a gRPC call to a client of the JSON gateway, as fast as it reads. Confined
 * to the event loop of the request.
 */
@NullMarked
final class GatewayResponse {
  /** A longer response is sent in chunks of about this size. */
  private static final int PIECE_BYTES = 128 << 10;

  /** A message of a stream is one chunk at least up to this length. */
  private static final int CHUNK_BYTES = 4 << 20;

  /** Memory for a byte of a response, as it arrives and as text. */
  private static final int EXPANSION = 3;

  private final HttpServerRequest request;
  private final HttpServerResponse response;
  private final Descriptor type;
  private final boolean stream;
  private final Pools plan;
  private Reservation memory;
  private final LongConsumer allow;
  private final Executor loop = RequestEventLoop.current();
  private final ByteBuf arrived = Unpooled.buffer(0);
  private ByteBuf text = Unpooled.EMPTY_BUFFER;

  /** Null between messages. */
  private @Nullable ResponseJson message;

  /** How much of the message may arrive at once. */
  private int windowBytes;

  private boolean inPieces;
  private boolean closed;

  /** Whether the response waits for memory, or for its client. */
  private boolean paused;

  /** Null until the call is over. */
  private @Nullable Status status;

  /**
   * @param allow lets so many further bytes arrive
   */
  GatewayResponse(
      HttpServerRequest request, Descriptor type, boolean stream, Pools plan, LongConsumer allow) {
    this.request = request;
    this.type = type;
    this.stream = stream;
    this.allow = allow;
    response = request.response();
    this.plan = plan;
    memory = plan.pool(Pool.REQUESTS).reserve();
  }

  /** Whether the response was sent, or the client has gone. */
  boolean isOver() {
    return closed || response.ended() || response.closed();
  }

  void received(ByteBuf bytes) {
    arrived.writeBytes(bytes);
    advance();
  }

  /** Ends the response after what has arrived. */
  void finish(Status last) {
    status = last;
    advance();
  }

  /** Ends the response now. */
  void end(Status last) {
    if (isOver()) {
      return;
    }
    boolean withinLine = inPieces && message != null;
    if (last.isOk()) {
      response.end(takeText());
    } else if ((stream && !withinLine) || !response.headWritten()) {
      GatewayError.answer(response, last, stream);
    } else {
      // The client must not take a part for the whole.
      UnreadResponse.disconnect(request);
    }
  }

  /** Must be called when the client has received the response, or has gone. */
  void close() {
    closed = true;
    memory.close();
  }

  private void advance() {
    boolean more = true;
    while (more && !paused && !isOver()) {
      more = message == null ? beginMessage() : translate(message);
    }
    if (paused || isOver()) {
      return;
    }
    arrived.discardReadBytes().capacity(arrived.readableBytes());
    if (status != null) {
      end(status);
    } else {
      allow.accept(
          Math.max(WINDOW_BYTES, message == null ? 0 : Math.min(windowBytes, message.restBytes())));
    }
  }

  private boolean beginMessage() {
    if (arrived.readableBytes() < GrpcFraming.PREFIX_BYTES) {
      return false;
    }
    int length = arrived.skipBytes(1).readInt();
    message = new ResponseJson(type, length);
    text = Unpooled.buffer();
    windowBytes = stream && fitsOneChunk(length) ? length : Math.min(length, PIECE_BYTES);
    if (stream) {
      writeAscii(text, "{\"result\":");
    }
    if (length > WINDOW_BYTES) {
      reserve((long) EXPANSION * windowBytes);
    }
    inPieces = length > windowBytes;
    return true;
  }

  /**
   * As in etcd, a message of a stream is one chunk, because some clients take chunks for lines. But
   * the events of one revision can take more than all memory.
   */
  private boolean fitsOneChunk(int length) {
    return length <= Math.max(CHUNK_BYTES, plan.pool(Pool.BULK).maxBytes() / 2 / EXPANSION);
  }

  /** Takes memory that requests do not need, if there is any. */
  private void reserve(long bytes) {
    memory = plan.pool(Pool.REQUESTS).reserve();
    if (!memory.pool().isScarce() && memory.tryGrow(bytes)) {
      return;
    }
    if (stream) {
      memory = plan.pool(Pool.BULK).reserveUrgent();
      paused = true;
      memory.await(
          bytes,
          0,
          () -> false,
          granted ->
              loop.execute(
                  granted
                      ? this::resume
                      : () -> end(GatewayError.status(ApiError.TOO_MANY_REQUESTS))));
    } else {
      // The service holds memory for this response, so it must not wait for more.
      windowBytes = WINDOW_BYTES;
    }
  }

  private boolean translate(ResponseJson json) {
    text.ensureWritable((int) Math.min(arrived.readableBytes(), json.restBytes()) / 2 * 3);
    boolean complete = json.translate(arrived, text);
    if (complete) {
      message = null;
    }
    if (complete && stream) {
      writeAscii(text, "}\n");
      write();
    } else if (!complete && inPieces && text.readableBytes() >= windowBytes) {
      write();
    }
    return complete;
  }

  private void write() {
    if (!response.headWritten()) {
      response.setChunked(true);
    }
    paused = true;
    response.write(takeText()).onSuccess(_ -> loop.execute(this::resume));
  }

  private Buffer takeText() {
    if (!response.headWritten()) {
      response.putHeader("Content-Type", GatewayCall.TYPE);
    }
    int length = text.readableBytes();
    if (memory.bytes() > 0 && length > memory.bytes()) {
      // Very short keys take many times their bytes as text.
      memory.resize(length);
    }
    var taken = Buffer.buffer(length).appendBytes(text.array(), text.arrayOffset(), length);
    text = Unpooled.buffer(0);
    return taken;
  }

  private void resume() {
    paused = false;
    if (message == null) {
      memory.resize(0);
    }
    advance();
  }
}
