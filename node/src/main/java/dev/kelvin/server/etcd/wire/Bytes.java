package dev.kelvin.server.etcd.wire;

import io.grpc.Drainable;
import io.grpc.KnownLength;
import io.grpc.MethodDescriptor;
import io.grpc.StatusRuntimeException;
import java.io.IOException;
import java.io.InputStream;
import java.io.OutputStream;

/**
 * Marshals messages as byte arrays, without decoding them. An arriving message is copied once, a
 * response is written without a copy.
 */
final class Bytes implements MethodDescriptor.Marshaller<byte[]> {
  static final Bytes MARSHALLER = new Bytes();

  /**
   * Stands for a compressed message that is longer than allowed when it is decompressed. Like
   * {@link #UNREADABLE}, it is no valid protobuf message.
   */
  static final byte[] TOO_LONG = {0};

  /** Stands for a message that cannot be decompressed. */
  private static final byte[] UNREADABLE = {0};

  private Bytes() {}

  @Override
  public InputStream stream(byte[] message) {
    return new Stream(message);
  }

  /** Throws no exception, because grpc-java would log it and answer that the server failed. */
  @Override
  public byte[] parse(InputStream stream) {
    try {
      if (stream instanceof KnownLength) {
        var bytes = new byte[stream.available()];
        int read = stream.readNBytes(bytes, 0, bytes.length);
        if (read != bytes.length) {
          throw new IOException("message of " + bytes.length + " bytes ends after " + read);
        }
        return bytes;
      }
      return stream.readAllBytes();
    } catch (IOException e) {
      return UNREADABLE;
    } catch (StatusRuntimeException e) {
      return TOO_LONG;
    }
  }

  private static final class Stream extends InputStream implements Drainable, KnownLength {
    private final byte[] bytes;
    private int at;

    Stream(byte[] bytes) {
      this.bytes = bytes;
    }

    @Override
    public int read() {
      return at < bytes.length ? bytes[at++] & 0xff : -1;
    }

    @Override
    public int read(byte[] target, int offset, int length) {
      if (at == bytes.length) {
        return length == 0 ? 0 : -1;
      }
      int count = Math.min(length, bytes.length - at);
      System.arraycopy(bytes, at, target, offset, count);
      at += count;
      return count;
    }

    @Override
    public int available() {
      return bytes.length - at;
    }

    @Override
    public int drainTo(OutputStream target) throws IOException {
      int count = bytes.length - at;
      target.write(bytes, at, count);
      at = bytes.length;
      return count;
    }
  }
}
