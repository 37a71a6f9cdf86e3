package dev.kelvin.checker.process;

import java.io.IOException;
import java.io.OutputStream;
import java.io.UncheckedIOException;
import java.net.InetSocketAddress;
import java.net.StandardSocketOptions;
import java.nio.ByteBuffer;
import java.nio.channels.ServerSocketChannel;
import java.nio.channels.SocketChannel;
import java.time.Duration;
import java.util.Deque;
import java.util.concurrent.ArrayBlockingQueue;
import java.util.concurrent.BlockingQueue;
import java.util.concurrent.ConcurrentLinkedDeque;
import java.util.concurrent.locks.LockSupport;
import org.jspecify.annotations.NullMarked;

/**
 * A TCP proxy that makes a server seem far away. Bytes take half of a round trip in each direction,
 * and do not wait for each other. Unlike the kernel's netem, it needs no privileges.
 */
@NullMarked
public final class DelayProxy implements AutoCloseable {
  private static final int CHUNK_BYTES = 64 << 10;

  /** A sender waits while so many chunks of its connection are on their way. */
  private static final int MAX_CHUNKS = 512;

  /** A chunk without bytes is the end of the stream. */
  private record Chunk(ByteBuffer bytes, long dueNanos) {}

  private final ServerSocketChannel listener;
  private final InetSocketAddress server;
  private final long delayNanos;
  private final Deque<ByteBuffer> freeBuffers = new ConcurrentLinkedDeque<>();

  /** Listens on another port of the server's host. */
  public DelayProxy(InetSocketAddress server, int port, Duration roundTrip) throws IOException {
    this.server = server;
    delayNanos = roundTrip.toNanos() / 2;
    listener = ServerSocketChannel.open().bind(new InetSocketAddress(server.getAddress(), port));
    start(this::accept);
  }

  /** Puts a proxy before the peer port of a server that has not started yet. */
  public static DelayProxy before(ServerProcess node, Duration roundTrip) {
    int port = FreePorts.take();
    node.advertisePeerPort(port);
    try {
      return new DelayProxy(
          new InetSocketAddress(node.place.host(), node.place.peerPort()), port, roundTrip);
    } catch (IOException e) {
      throw new UncheckedIOException(e);
    }
  }

  /**
   * Runs a proxy until the standard input ends. Arguments: HOST SERVER_PORT PORT ROUND_TRIP_MILLIS.
   */
  public static void main(String[] args) throws IOException {
    var server = new InetSocketAddress(args[0], Integer.parseInt(args[1]));
    try (var _ =
        new DelayProxy(
            server, Integer.parseInt(args[2]), Duration.ofMillis(Long.parseLong(args[3])))) {
      System.in.transferTo(OutputStream.nullOutputStream());
    }
  }

  private interface Task {
    void run() throws IOException, InterruptedException;
  }

  private static Thread start(Task task) {
    return Thread.ofPlatform()
        .name("delay-proxy")
        .daemon()
        .start(
            () -> {
              try {
                task.run();
              } catch (IOException | InterruptedException e) {
                // The connection has ended. Both sides notice that by themselves.
              }
            });
  }

  private void accept() throws IOException {
    while (true) {
      var client = listener.accept();
      start(() -> serve(client));
    }
  }

  private void serve(SocketChannel client) throws IOException, InterruptedException {
    try (client;
        var upstream = SocketChannel.open(server)) {
      start(() -> relay(upstream, client));
      relay(client, upstream);
    }
  }

  /** The end of one direction ends the connection. */
  private void relay(SocketChannel from, SocketChannel to)
      throws IOException, InterruptedException {
    var chunks = new ArrayBlockingQueue<Chunk>(MAX_CHUNKS);
    var reader = start(() -> read(from, chunks));
    try (from;
        to) {
      to.setOption(StandardSocketOptions.TCP_NODELAY, true);
      for (var chunk = chunks.take(); chunk.bytes.hasRemaining(); chunk = chunks.take()) {
        while (chunk.dueNanos - System.nanoTime() > 0) {
          LockSupport.parkNanos(chunk.dueNanos - System.nanoTime());
        }
        while (chunk.bytes.hasRemaining()) {
          to.write(chunk.bytes);
        }
        freeBuffers.push(chunk.bytes.clear());
      }
    } finally {
      reader.interrupt();
    }
  }

  private void read(SocketChannel from, BlockingQueue<Chunk> chunks) throws InterruptedException {
    try {
      for (var bytes = buffer(); from.read(bytes) > 0; bytes = buffer()) {
        chunks.put(new Chunk(bytes.flip(), System.nanoTime() + delayNanos));
      }
    } catch (IOException e) {
      // A reset is passed on as an ordinary end.
    }
    chunks.put(new Chunk(ByteBuffer.allocate(0), 0));
  }

  private ByteBuffer buffer() {
    var free = freeBuffers.poll();
    return free != null ? free : ByteBuffer.allocateDirect(CHUNK_BYTES);
  }

  /** Accepts no more connections. The open ones last until one of their sides ends. */
  @Override
  public void close() {
    try {
      listener.close();
    } catch (IOException e) {
      throw new UncheckedIOException(e);
    }
  }
}
