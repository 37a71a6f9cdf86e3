package dev.kelvin.server.cache;

import static org.junit.jupiter.api.Assertions.assertFalse;

import com.google.protobuf.ByteString;
import dev.kelvin.memory.Plans;
import dev.kelvin.memory.Reservation;
import dev.kelvin.proto.etcdserverpb.PutRequest;
import dev.kelvin.server.FakeNode;
import dev.kelvin.server.FakeReplica;
import dev.kelvin.server.Handlers;
import dev.kelvin.server.RequestHandler;
import dev.kelvin.server.call.ReadPool;
import dev.kelvin.server.check.Limits;
import dev.kelvin.store.command.CommandKind;
import io.netty.buffer.ByteBuf;
import io.netty.buffer.Unpooled;
import io.netty.channel.embedded.EmbeddedChannel;
import java.io.ByteArrayOutputStream;
import java.nio.charset.StandardCharsets;
import java.util.concurrent.TimeUnit;
import java.util.function.Function;

/** A connection in one thread, with a fake node behind it. */
final class Line implements AutoCloseable {
  static final int MAX_REQUEST = 1000;

  final FakeNode node = new FakeNode();
  final FakeReplica replica = node.replica;
  final TcpServerMeter meter = new TcpServerMeter("test");
  final Reservation budget;
  final EmbeddedChannel channel;
  private final ReadPool pool = new ReadPool(1, 16);

  private Line(long memory, Function<Line, Function<Connection, RequestDecoder>> protocol) {
    budget = Plans.pool(memory).reserve();
    channel =
        new EmbeddedChannel(
            new Connection(
                protocol.apply(this),
                requests().shares(),
                meter,
                budget,
                TimeUnit.SECONDS.toNanos(30)));
  }

  private RequestHandler requests() {
    return Handlers.of(node, new Limits(MAX_REQUEST, 128), pool);
  }

  /**
   * @param memory bytes that requests may take
   */
  static Line cache(long memory) {
    return new Line(
        memory,
        line -> {
          var requests = line.requests();
          var joins = new NodeInviter(line.node);
          return connection -> new CacheDecoder(connection, requests, joins);
        });
  }

  static Line json(long memory) {
    return new Line(
        memory,
        line -> {
          var requests = line.requests();
          return connection -> new JsonDecoder(connection, line.node, requests);
        });
  }

  /** Writes a key as another client would. */
  Line store(String key, String value) {
    var put =
        PutRequest.newBuilder()
            .setKey(ByteString.copyFromUtf8(key))
            .setValue(ByteString.copyFromUtf8(value));
    node.store.apply(CommandKind.PUT, put.build().toByteArray());
    return this;
  }

  Line send(byte[] bytes) {
    channel.writeInbound(Unpooled.wrappedBuffer(bytes));
    return this;
  }

  Line send(String text) {
    return send(text.getBytes(StandardCharsets.UTF_8));
  }

  /** What was answered since the last call. */
  byte[] answers() {
    channel.runPendingTasks();
    var out = new ByteArrayOutputStream();
    for (ByteBuf next = channel.readOutbound(); next != null; next = channel.readOutbound()) {
      var bytes = new byte[next.readableBytes()];
      next.readBytes(bytes);
      next.release();
      out.writeBytes(bytes);
    }
    return out.toByteArray();
  }

  String text() {
    return new String(answers(), StandardCharsets.UTF_8);
  }

  boolean open() {
    return channel.isOpen();
  }

  /** Ends the connection; nothing may be held for it then. */
  @Override
  public void close() {
    channel.finishAndReleaseAll();
    assertFalse(channel.isOpen());
    pool.close();
  }
}
