package dev.kelvin.client;

import dev.kelvin.tls.ClientTls;
import java.io.ByteArrayOutputStream;
import java.io.EOFException;
import java.io.IOException;
import java.nio.ByteBuffer;

/**
 * Reads and writes HTTP/2 frames on a connection. Each step ends by its deadline, with a {@link
 * java.net.SocketTimeoutException}. After a timeout, a read can be repeated and loses no data.
 */
final class Wire implements AutoCloseable {
  static final int FRAME_HEADER = 9;

  private final ByteStream connection;
  private final byte[] buffer = new byte[1 << 16];
  private int start;
  private int end;

  /** A received frame. Its payload is valid until the next frame is read. */
  record Frame(int type, int flags, int stream, ByteBuffer payload) {
    boolean has(int flag) {
      return (flags & flag) != 0;
    }
  }

  private Wire(ByteStream connection) {
    this.connection = connection;
  }

  /**
   * @param tls null if the endpoint has no TLS
   */
  static Wire connect(Endpoint endpoint, Endpoint address, ClientTls tls, long deadline)
      throws IOException {
    var socket = TcpStream.connect(address, deadline);
    return new Wire(
        tls == null
            ? socket
            : TlsStream.over(socket, tls.http2Engine(endpoint.host(), endpoint.port()), deadline));
  }

  /**
   * Reads a frame.
   *
   * @param longest the maximum length of the payload, in bytes
   * @return null if the payload is longer; then nothing is read
   */
  Frame read(int longest, long deadline) throws IOException {
    fill(FRAME_HEADER, deadline);
    var header = ByteBuffer.wrap(buffer, start, FRAME_HEADER);
    int first = header.getInt();
    int length = first >>> 8;
    if (length > longest) {
      return null;
    }
    int flags = header.get();
    int stream = header.getInt() & Integer.MAX_VALUE;
    fill(FRAME_HEADER + length, deadline);
    var payload = ByteBuffer.wrap(buffer, start + FRAME_HEADER, length).slice();
    start += FRAME_HEADER + length;
    return new Frame(first & 0xff, flags, stream, payload);
  }

  /** Reads until the buffer contains the next {@code count} bytes. */
  private void fill(int count, long deadline) throws IOException {
    while (end - start < count) {
      if (start + count > buffer.length || start == end) {
        System.arraycopy(buffer, start, buffer, 0, end - start);
        end -= start;
        start = 0;
      }
      int more = connection.read(ByteBuffer.wrap(buffer, end, buffer.length - end), deadline);
      if (more < 0) {
        throw new EOFException();
      }
      end += more;
    }
  }

  static void header(ByteBuffer to, int length, int type, int flags, int stream) {
    to.putInt(length << 8 | type).put((byte) flags).putInt(stream);
  }

  /** Appends what is left of a frame's payload. */
  static void copy(ByteBuffer payload, ByteArrayOutputStream to) {
    to.write(payload.array(), payload.arrayOffset() + payload.position(), payload.remaining());
  }

  void write(byte[] frames, long deadline) throws IOException {
    connection.write(ByteBuffer.wrap(frames), deadline);
  }

  @Override
  public void close() {
    connection.close();
  }
}
