package dev.kelvin.server.etcd.wire;

import io.netty.buffer.Unpooled;
import io.netty.handler.codec.http2.DefaultHttp2Headers;
import io.netty.handler.codec.http2.DefaultHttp2HeadersDecoder;
import io.netty.handler.codec.http2.DefaultHttp2HeadersEncoder;
import io.netty.handler.codec.http2.Http2Headers;
import java.io.DataInputStream;
import java.io.IOException;
import java.net.Socket;
import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;
import java.util.ArrayDeque;
import java.util.HashMap;
import java.util.Map;
import java.util.Queue;

/**
 * A client that sends single frames of HTTP/2 and takes no more than it asks for. It is strict
 * about the compression of headers.
 */
public final class FrameClient implements AutoCloseable {
  /** The server ended the connection; the message is its own. */
  public static final class GoAway extends IOException {
    GoAway(String message) {
      super(message);
    }
  }

  private static final int DATA = 0;
  private static final int HEADERS = 1;
  private static final int RST_STREAM = 3;
  private static final int SETTINGS = 4;
  private static final int PING = 6;
  private static final int GO_AWAY = 7;
  private static final int WINDOW_UPDATE = 8;
  private static final int CONTINUATION = 9;
  private static final int ACK = 1;
  private static final int END_STREAM = 1;
  private static final int END_HEADERS = 4;
  private static final int HEADER_TABLE_SIZE = 1;
  private static final int MAX_FRAME = 16_384;

  private final Socket socket;
  private final DataInputStream in;
  private final DefaultHttp2HeadersEncoder encoder = new DefaultHttp2HeadersEncoder();
  private final DefaultHttp2HeadersDecoder decoder = new DefaultHttp2HeadersDecoder();

  /** Sizes of tables that were sent and not confirmed yet. */
  private final Queue<Long> tables = new ArrayDeque<>();

  /** By stream: its last headers. */
  private final Map<Integer, Http2Headers> last = new HashMap<>();

  private int stream = -1;
  private int data;
  private int headerBytes;
  private int finished;
  private int pongs;

  public FrameClient(int port) throws IOException {
    socket = new Socket("127.0.0.1", port);
    socket.setSoTimeout(10_000);
    in = new DataInputStream(socket.getInputStream());
    socket
        .getOutputStream()
        .write("PRI * HTTP/2.0\r\n\r\nSM\r\n\r\n".getBytes(StandardCharsets.US_ASCII));
    tables.add(4096L);
    send(SETTINGS, 0, 0);
  }

  private void send(int type, int flags, int id, byte... payload) throws IOException {
    var frame = ByteBuffer.allocate(9 + payload.length);
    frame.put((byte) (payload.length >> 16)).putShort((short) payload.length);
    frame.put((byte) type).put((byte) flags).putInt(id).put(payload);
    socket.getOutputStream().write(frame.array());
  }

  /**
   * Calls a method.
   *
   * @param more names and values of headers
   * @return the stream
   */
  public int call(String path, byte[] message, String... more) throws Exception {
    int id = begin(path, more);
    send(DATA, END_STREAM, id, DirectResponses.framed(message));
    return id;
  }

  /**
   * Begins a call, without a message.
   *
   * @param path null for none
   */
  public int begin(String path, String... more) throws Exception {
    stream += 2;
    var headers = new DefaultHttp2Headers();
    headers.method("POST").scheme("http").authority("test");
    if (path != null) {
      headers.path(path);
    }
    headers.add("te", "trailers").add("content-type", "application/grpc");
    for (int i = 0; i < more.length; i += 2) {
      headers.set(more[i], more[i + 1]);
    }
    var block = Unpooled.buffer();
    encoder.encodeHeaders(stream, headers, block);
    int type = HEADERS;
    do {
      var part = new byte[Math.min(MAX_FRAME, block.readableBytes())];
      block.readBytes(part);
      send(type, block.isReadable() ? 0 : END_HEADERS, stream, part);
      type = CONTINUATION;
    } while (block.isReadable());
    return stream;
  }

  /** Sends the first bytes of a message, and not the rest. */
  void upload(int id, int bytes, int ofMessage) throws IOException {
    var begin = ByteBuffer.allocate(bytes).put((byte) 0).putInt(ofMessage).rewind();
    while (begin.hasRemaining()) {
      var part = new byte[Math.min(MAX_FRAME, begin.remaining())];
      begin.get(part);
      send(DATA, 0, id, part);
    }
  }

  /** Pings, and waits for the answer. */
  public void ping() throws Exception {
    send(PING, 0, 0, new byte[8]);
    for (int before = pongs; pongs == before; ) {
      read();
    }
  }

  /** Takes so much more, of all streams together. */
  public void window(int bytes) throws IOException {
    window(0, bytes);
  }

  /** Takes so much more of one stream. */
  public void window(int id, int bytes) throws IOException {
    send(WINDOW_UPDATE, 0, id, ByteBuffer.allocate(4).putInt(bytes).array());
  }

  /** Sets the size of the table of headers, and waits until the server heard it. */
  public void headerTable(int size) throws Exception {
    tables.add((long) size);
    var setting = ByteBuffer.allocate(6).putShort((short) HEADER_TABLE_SIZE).putInt(size);
    send(SETTINGS, 0, 0, setting.array());
    while (!tables.isEmpty()) {
      read();
    }
  }

  /** Reads so many bytes of answers, or to the end of all calls. */
  public void readData(int bytes) throws Exception {
    for (int goal = data + bytes; data < goal && finished <= stream / 2; ) {
      read();
    }
  }

  /** The headers that ended a call. */
  public Http2Headers trailers(int id) throws Exception {
    while (!last.containsKey(id)) {
      read();
    }
    return last.get(id);
  }

  /** The length of all headers as they were sent. */
  public int headerBytes() {
    return headerBytes;
  }

  /** Calls that are over. */
  public int finished() {
    return finished;
  }

  private void read() throws Exception {
    int length = in.readUnsignedByte() << 16 | in.readUnsignedShort();
    int type = in.readUnsignedByte();
    int flags = in.readUnsignedByte();
    int id = in.readInt();
    var payload = in.readNBytes(length);
    switch (type) {
      case DATA -> data += length;
      case HEADERS -> {
        headerBytes += length;
        var headers = decoder.decodeHeaders(id, Unpooled.wrappedBuffer(payload));
        if ((flags & END_STREAM) != 0) {
          finished++;
          last.put(id, headers);
        }
      }
      case RST_STREAM -> {
        if (!last.containsKey(id)) {
          throw new IOException("stream " + id + " was reset");
        }
      }
      case SETTINGS -> {
        if ((flags & ACK) == 0) {
          send(SETTINGS, ACK, 0);
        } else {
          decoder.maxHeaderTableSize(tables.remove());
        }
      }
      case PING -> {
        if ((flags & ACK) == 0) {
          send(PING, ACK, 0, payload);
        } else {
          pongs++;
        }
      }
      case GO_AWAY ->
          throw new GoAway(new String(payload, 8, length - 8, StandardCharsets.US_ASCII));
      default -> {
        // Windows of requests: they are small.
      }
    }
  }

  @Override
  public void close() throws IOException {
    socket.close();
  }
}
