package dev.kelvin.bench.load;

import dev.kelvin.tls.ClientTls;
import java.io.EOFException;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.channels.ByteChannel;
import java.nio.channels.SocketChannel;
import javax.net.ssl.SSLEngine;
import javax.net.ssl.SSLEngineResult.Status;
import javax.net.ssl.SSLException;

/**
 * A connection with TLS. Reads and writes do not wait if the socket does not. After a write that
 * did not take all bytes, the next one must begin with those that are left.
 */
final class TlsChannel implements ByteChannel {
  /** More than a record of TLS has, encrypted or not. */
  static final int RECORD_BYTES = 1 << 16;

  private final SocketChannel socket;
  private final SSLEngine engine;

  /** Bytes of the server that are not decrypted yet. The next ones are appended. */
  private final ByteBuffer received = ByteBuffer.allocate(RECORD_BYTES);

  /** Encrypted bytes that are not sent yet. */
  private final ByteBuffer encrypted = ByteBuffer.allocate(RECORD_BYTES).limit(0);

  /** The number of bytes that {@link #encrypted} was made of. */
  private int plain;

  private TlsChannel(SocketChannel socket, SSLEngine engine) {
    this.socket = socket;
    this.engine = engine;
  }

  /** Begins TLS on a connection, whose socket must wait until this is done. */
  static TlsChannel over(SocketChannel socket, ClientTls tls) throws IOException {
    var engine = tls.context().createSSLEngine();
    engine.setUseClientMode(true);
    engine.beginHandshake();
    var channel = new TlsChannel(socket, engine);
    var nothing = ByteBuffer.allocate(0);
    while (true) {
      switch (engine.getHandshakeStatus()) {
        case NEED_TASK -> engine.getDelegatedTask().run();
        case NEED_WRAP -> channel.write(nothing);
        case NEED_UNWRAP -> {
          if (!channel.decrypt(nothing) && socket.read(channel.received) < 0) {
            throw new EOFException("the server hung up during the TLS handshake");
          }
        }
        default -> {
          return channel;
        }
      }
    }
  }

  /**
   * Reads what has arrived.
   *
   * @param to must have room for a record
   */
  @Override
  public int read(ByteBuffer to) throws IOException {
    int start = to.position();
    if (socket.read(received) < 0) {
      return -1;
    }
    decrypt(to);
    return to.position() - start;
  }

  /** Decrypts all records that have arrived whole. Returns false if there are none. */
  private boolean decrypt(ByteBuffer to) throws SSLException {
    received.flip();
    while (engine.unwrap(received, to).bytesConsumed() > 0) {
      continue;
    }
    boolean any = received.position() > 0;
    received.compact();
    return any;
  }

  @Override
  public int write(ByteBuffer from) throws IOException {
    int start = from.position();
    do {
      if (!encrypted.hasRemaining()) {
        encrypted.clear();
        var result = engine.wrap(from.duplicate(), encrypted);
        encrypted.flip();
        if (result.getStatus() != Status.OK) {
          throw new EOFException("the server ended TLS");
        }
        plain = result.bytesConsumed();
      }
      socket.write(encrypted);
      if (encrypted.hasRemaining()) {
        break;
      }
      from.position(from.position() + plain);
    } while (from.hasRemaining());
    return from.position() - start;
  }

  @Override
  public boolean isOpen() {
    return socket.isOpen();
  }

  @Override
  public void close() throws IOException {
    socket.close();
  }
}
