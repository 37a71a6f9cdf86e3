package dev.kelvin.fuzz;

import static dev.kelvin.fuzz.Dice.ascii;

import java.io.IOException;
import java.net.InetSocketAddress;
import java.nio.ByteBuffer;
import java.nio.channels.SelectionKey;
import java.nio.channels.Selector;
import java.nio.channels.SocketChannel;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.TimeUnit;

/**
 * Clients that begin a request and never end it; every third sends a byte now and then. A protocol
 * closes them in time.
 */
final class Loris implements AutoCloseable {
  /** What docs/protocols.md and docs/rest.md say of a protocol. */
  private record Limits(long seconds, String beginning, char more) {}

  private static final int CONNECTIONS = 2000;

  /** On top of a protocol's time: its clock begins later, and the machine may be busy. */
  private static final long SLACK_NANOS = TimeUnit.SECONDS.toNanos(15);

  private static final long DRIBBLE_NANOS = TimeUnit.SECONDS.toNanos(1);
  private static final int DRIBBLER = 3;

  private final Protocol protocol;
  private final InetSocketAddress address;
  private final Limits limits;
  private final Selector selector = Selector.open();
  private final List<SocketChannel> open = new ArrayList<>();
  private final long begin = System.nanoTime();

  Loris(Protocol protocol, InetSocketAddress address) throws IOException {
    this.protocol = protocol;
    this.address = address;
    limits =
        switch (protocol) {
          case CACHE -> new Limits(30, "\1\100\0\0\0key", 'k');
          case JSON -> new Limits(30, "{\"op\":\"get\",\"key\":\"", 'k');
          case HTTP -> new Limits(60, "GET /v1/kv/slow HTTP/1.1\r\nHost: ", 'h');
        };
    for (int i = 0; i < CONNECTIONS; i++) {
      connect();
    }
  }

  private void connect() throws IOException {
    var channel = SocketChannel.open(address);
    channel.configureBlocking(false);
    channel.register(selector, SelectionKey.OP_READ);
    open.add(channel);
    send(channel, ascii(limits.beginning));
  }

  private static void send(SocketChannel channel, byte[] bytes) {
    try {
      channel.write(ByteBuffer.wrap(bytes));
    } catch (IOException e) {
      // Closed; that is seen by reading.
      return;
    }
  }

  /**
   * Waits until all are gone.
   *
   * @return what is wrong
   */
  List<String> awaitAllClosed() throws IOException {
    await(begin + TimeUnit.SECONDS.toNanos(limits.seconds) + SLACK_NANOS);
    return open.isEmpty()
        ? List.of()
        : List.of(
            "%s bears with %d connections whose request does not end for more than %d s"
                .formatted(protocol, open.size(), limits.seconds));
  }

  private void await(long deadline) throws IOException {
    long dribble = System.nanoTime() + DRIBBLE_NANOS;
    var in = ByteBuffer.allocate(4096);
    while (!open.isEmpty() && System.nanoTime() < deadline) {
      selector.select(100);
      for (var key : selector.selectedKeys()) {
        hear((SocketChannel) key.channel(), in);
      }
      selector.selectedKeys().clear();
      if (System.nanoTime() >= dribble) {
        dribble += DRIBBLE_NANOS;
        for (int i = 0; i < open.size(); i += DRIBBLER) {
          send(open.get(i), ascii(String.valueOf(limits.more)));
        }
      }
    }
  }

  private void hear(SocketChannel channel, ByteBuffer in) throws IOException {
    boolean gone;
    try {
      gone = channel.read(in.clear()) < 0;
    } catch (IOException e) {
      gone = true;
    }
    if (gone) {
      channel.close();
      open.remove(channel);
    }
  }

  @Override
  public void close() throws IOException {
    for (var channel : open) {
      channel.close();
    }
    selector.close();
  }
}
