package dev.kelvin.server.etcd.wire;

import static dev.kelvin.transport.GrpcInternals.trailers;
import static java.nio.charset.StandardCharsets.US_ASCII;

import dev.kelvin.transport.GrpcFraming;
import io.grpc.Status;
import io.netty.buffer.ByteBuf;
import io.netty.buffer.Unpooled;
import io.netty.channel.Channel;
import io.netty.channel.ChannelFuture;
import io.netty.channel.ChannelHandlerContext;
import io.netty.handler.codec.http2.DefaultHttp2Headers;
import io.netty.handler.codec.http2.Http2Connection;
import io.netty.handler.codec.http2.Http2ConnectionHandler;
import io.netty.handler.codec.http2.Http2Error;
import io.netty.handler.codec.http2.Http2Exception;
import io.netty.handler.codec.http2.Http2Headers;
import io.netty.handler.codec.http2.Http2RemoteFlowController;
import io.netty.handler.codec.http2.Http2Stream;
import io.netty.util.AsciiString;
import java.io.ByteArrayOutputStream;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.TimeUnit;

/**
 * Writes the responses to one connection's direct calls as HTTP/2 frames: headers, message,
 * trailers. Headers and trailers are the same bytes for every successful call. All responses of one
 * event loop iteration are written as one buffer. The headers do not use HPACK's dynamic table, so
 * they can be sent between headers that Netty compresses.
 */
final class DirectResponses {
  /**
   * Longest message that is written here. Netty's writer sends longer ones, because it considers
   * how much the connection has yet to send.
   */
  private static final int MAX_SHORT = 4096;

  /**
   * Most bytes that surround a message: three frame headers of nine bytes, headers and trailers.
   */
  private static final int FRAMES = 72;

  /** Time in which a connection must take the reset of a stream. */
  private static final int RESET_SECONDS = 10;

  private static final byte DATA = 0;
  private static final byte HEADERS = 1;
  private static final byte END_HEADERS = 4;
  private static final byte END_STREAM = 1;

  /**
   * HPACK (RFC 7541): ":status: 200" by its index, then a literal value for the name at index 31,
   * "content-type".
   */
  private static final byte[] HEAD =
      join(new byte[] {(byte) 0x88, 0x0f, 0x10}, text("application/grpc"));

  /** A literal name and value. */
  private static final byte[] TAIL = join(new byte[] {0}, text("grpc-status"), text("0"));

  private static final byte[] NOTHING = {};

  private final Http2ConnectionHandler handler;
  private final Http2Connection.PropertyKey granted;
  private ChannelHandlerContext context;
  private ByteBuf buffer;
  private List<Http2Stream> finished = new ArrayList<>();
  private boolean flushDue;

  /** Whether responses were written here since the client's last ping. */
  private boolean sentSincePing;

  /** Whether the client's last ping was hidden from grpc-java. */
  private boolean pingHidden;

  private int unread;

  /** Update of the HPACK table size that the next headers begin with; empty for none. */
  private byte[] tableSize = NOTHING;

  DirectResponses(Http2ConnectionHandler handler) {
    this.handler = handler;
    granted = handler.connection().newKey();
  }

  /**
   * Called when the client sent a ping, which Netty has answered. grpc-java closes a connection on
   * which a client pings too often without getting data in between, and it counts only data that
   * passes through its own writer. So a ping that follows responses written here is hidden from it.
   * Go's clients send one after nearly every response.
   *
   * @return whether grpc-java has to see the ping
   */
  boolean pinged() {
    if (sentSincePing) {
      sentSincePing = false;
      pingHidden = true;
      return false;
    }
    if (pingHidden) {
      pingHidden = false;
      // An empty DATA frame for stream 0 makes grpc-java forget the pings before those responses.
      // Netty refuses to send it, with an exception that is too costly for every ping.
      var to = context();
      var writer = handler.encoder().frameWriter();
      writer.writeData(to, 0, Unpooled.EMPTY_BUFFER, 0, false, to.newPromise());
    }
    return true;
  }

  /**
   * Called when the size of the client's HPACK table changed. The next headers must confirm the new
   * size (RFC 7541, 4.2 and 6.3). Netty's writer confirms it, too, which is allowed.
   */
  void tableSize(long size) {
    var update = new ByteArrayOutputStream();
    if (size < 31) {
      update.write(0x20 | (int) size);
    } else {
      update.write(0x3f);
      long rest = size - 31;
      for (; rest >= 128; rest >>= 7) {
        update.write(0x80 | (int) (rest & 127));
      }
      update.write((int) rest);
    }
    tableSize = update.toByteArray();
  }

  /**
   * Called when a stream was closed before its response. If the connection is shutting down, it may
   * have waited for this stream and can be closed now.
   */
  void abandoned(Http2Stream stream) {
    var to = context();
    to.executor().execute(() -> handler.closeStream(stream, to.newSucceededFuture()));
  }

  /** As {@link dev.kelvin.server.call.Exchange#unread}. */
  int unread() {
    return unread;
  }

  /** Adds the response of a call to {@link #unread}, or removes it when its stream is closed. */
  void addUnread(int bytes) {
    unread += bytes;
  }

  void send(Http2Stream stream, Encodable message) {
    var to = context();
    if (message.size() <= MAX_SHORT && to.channel().isWritable()) {
      var answer = new Answer(stream, message.toByteArray());
      handler.encoder().flowController().addFlowControlled(stream, answer);
    } else {
      var data = to.alloc().buffer(GrpcFraming.PREFIX_BYTES + message.size());
      message.appendTo(data.writeByte(0).writeInt(message.size()));
      var encoder = handler.encoder();
      encoder.writeHeaders(to, stream.id(), headers(), 0, false, to.newPromise());
      encoder.writeData(to, stream.id(), data, 0, false, to.newPromise());
      encoder.writeHeaders(to, stream.id(), trailers(Status.OK), 0, true, to.newPromise());
    }
    flushSoon();
  }

  /** Sends the headers of a long response. {@link #data} and {@link #end} send the rest. */
  void begin(Http2Stream stream) {
    var to = context();
    handler.encoder().writeHeaders(to, stream.id(), headers(), 0, false, to.newPromise());
  }

  /**
   * Sends messages, or a part of one. Each message begins with its prefix.
   *
   * @return completes when the data was written to the connection. Until then, it may have to wait
   *     for the client's flow control window.
   */
  ChannelFuture data(Http2Stream stream, ByteBuf data) {
    sentSincePing = true;
    var to = context();
    flushSoon();
    return handler.encoder().writeData(to, stream.id(), data, 0, false, to.newPromise());
  }

  void end(Http2Stream stream) {
    var to = context();
    flushSoon();
    handler.encoder().writeHeaders(to, stream.id(), trailers(Status.OK), 0, true, to.newPromise());
  }

  /** Called when the client allows more bytes on a stream. */
  void granted(Http2Stream stream, int bytes) {
    stream.setProperty(granted, granted(stream) + bytes);
  }

  private long granted(Http2Stream stream) {
    Long bytes = stream.getProperty(granted);
    return bytes == null ? 0 : bytes;
  }

  /**
   * Bytes sent on a stream, counted from an arbitrary start. The number grows as long as the client
   * receives data.
   */
  long sent(Http2Stream stream) {
    return granted(stream) - handler.encoder().flowController().windowSize(stream);
  }

  /**
   * Resets a stream, for example to end a response that has begun. The stream keeps its unsent data
   * until the reset is written. So the connection is closed if that takes too long.
   */
  void reset(Http2Stream stream, Http2Error error) {
    var to = context();
    var closing = to.executor().schedule(() -> to.close(), RESET_SECONDS, TimeUnit.SECONDS);
    handler
        .resetStream(to, stream.id(), error.code(), to.newPromise())
        .addListener(_ -> closing.cancel(false));
    flushSoon();
  }

  void refuse(Http2Stream stream, Status status) {
    var to = context();
    var all = headers().add(trailers(status));
    handler.encoder().writeHeaders(to, stream.id(), all, 0, true, to.newPromise());
    flushSoon();
  }

  private static Http2Headers headers() {
    return new DefaultHttp2Headers()
        .status(AsciiString.cached("200"))
        .add(AsciiString.cached("content-type"), AsciiString.cached("application/grpc"));
  }

  Channel channel() {
    return context().channel();
  }

  private ChannelHandlerContext context() {
    if (context == null) {
      context = handler.encoder().flowController().channelHandlerContext();
    }
    return context;
  }

  /** Flushes once, after the other responses that are due now. */
  private void flushSoon() {
    if (!flushDue) {
      flushDue = true;
      context().executor().execute(this::flush);
    }
  }

  private void flush() {
    var to = context();
    try {
      // This calls Answer.write.
      handler.encoder().flowController().writePendingBytes();
    } catch (Http2Exception e) {
      handler.onError(to, true, e);
    } finally {
      flushDue = false;
    }
    if (buffer != null) {
      sentSincePing = true;
      var written = buffer;
      var streams = finished;
      buffer = null;
      finished = new ArrayList<>();
      // Close the streams only after the write. A connection that is shutting down is closed with
      // its last stream.
      to.write(written)
          .addListener(
              future ->
                  streams.forEach(stream -> handler.closeStream(stream, to.newSucceededFuture())));
    }
    to.flush();
  }

  private void frame(int length, byte type, int flags, Http2Stream stream) {
    buffer.writeMedium(length).writeByte(type).writeByte(flags).writeInt(stream.id());
  }

  private void headers(byte[] block, int flags, Http2Stream stream) {
    frame(tableSize.length + block.length, HEADERS, flags, stream);
    buffer.writeBytes(tableSize).writeBytes(block);
    tableSize = NOTHING;
  }

  /**
   * A short response. It is sent in several frames if the client's flow control window is small.
   */
  private final class Answer implements Http2RemoteFlowController.FlowControlled {
    private final Http2Stream stream;
    private final byte[] bytes;
    private int sent;

    Answer(Http2Stream stream, byte[] message) {
      this.stream = stream;
      bytes = framed(message);
    }

    @Override
    public int size() {
      return bytes.length - sent;
    }

    @Override
    public void write(ChannelHandlerContext to, int allowed) {
      int part = Math.min(allowed, size());
      if (buffer == null) {
        buffer = to.alloc().buffer(part + FRAMES);
      }
      // Reserve the whole length first. If that fails, no part of a frame is left in the buffer,
      // which would break the connection.
      buffer.ensureWritable(part + FRAMES);
      if (sent == 0) {
        headers(HEAD, END_HEADERS, stream);
      }
      frame(part, DATA, 0, stream);
      buffer.writeBytes(bytes, sent, part);
      sent += part;
      if (sent == bytes.length) {
        headers(TAIL, END_HEADERS | END_STREAM, stream);
        finished.add(stream);
      }
      flushSoon();
    }

    @Override
    public void writeComplete() {
      stream.headersSent(false);
    }

    @Override
    public void error(ChannelHandlerContext to, Throwable cause) {
      handler.onError(to, true, cause);
    }

    @Override
    public boolean merge(ChannelHandlerContext to, Http2RemoteFlowController.FlowControlled next) {
      return false;
    }
  }

  /** Returns a message with its gRPC prefix, uncompressed. */
  static byte[] framed(byte[] message) {
    return ByteBuffer.allocate(GrpcFraming.PREFIX_BYTES + message.length)
        .put((byte) 0)
        .putInt(message.length)
        .put(message)
        .array();
  }

  private static byte[] text(String text) {
    return join(new byte[] {(byte) text.length()}, text.getBytes(US_ASCII));
  }

  private static byte[] join(byte[]... parts) {
    var all = new ByteArrayOutputStream();
    for (var part : parts) {
      all.writeBytes(part);
    }
    return all.toByteArray();
  }
}
