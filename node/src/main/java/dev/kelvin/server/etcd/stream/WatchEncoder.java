package dev.kelvin.server.etcd.stream;

import com.google.protobuf.CodedOutputStream;
import dev.kelvin.proto.etcdserverpb.WatchResponse;
import dev.kelvin.proto.mvccpb.Event;
import dev.kelvin.server.call.RecentEncodings;
import dev.kelvin.server.etcd.wire.ResponseEncoder;
import io.netty.buffer.ByteBuf;
import java.util.List;

/**
 * Encodes the events for all watches of a node. The responses with the same events differ only in
 * the watch ID. So the rest is encoded once, and the responses share it. Thread-safe.
 */
public final class WatchEncoder {
  /** Field number and wire type (varint) of the watch ID. */
  private static final int WATCH_ID_TAG = WatchResponse.WATCH_ID_FIELD_NUMBER << 3;

  private record Form(long revision, boolean more) {}

  /** The ID goes behind the header, so that the JSON gateway shows the fields in etcd's order. */
  private record Response(byte[] shared, long watch) implements StreamMessage {
    @Override
    public int overheadBytes() {
      return 48;
    }

    @Override
    public int size() {
      return shared.length + 1 + CodedOutputStream.computeInt64SizeNoTag(watch);
    }

    @Override
    public void writeTo(ByteBuf buffer) {
      // A tag, a length below 128, and the header.
      int headerBytes = 2 + shared[1];
      buffer.writeBytes(shared, 0, headerBytes).writeByte(WATCH_ID_TAG);
      long rest = watch;
      for (; rest >>> 7 != 0; rest >>>= 7) {
        buffer.writeByte((int) rest | 0x80);
      }
      buffer.writeByte((int) rest).writeBytes(shared, headerBytes, shared.length - headerBytes);
    }
  }

  /** Only the first piece of a response has a head, and a length. */
  private record Piece(byte[] head, byte[] shared, int responseBytes) implements StreamMessage {
    @Override
    public int overheadBytes() {
      return 64;
    }

    @Override
    public int size() {
      return head.length + shared.length;
    }

    @Override
    public void writeTo(ByteBuf buffer) {
      buffer.writeBytes(head).writeBytes(shared);
    }
  }

  private final ResponseEncoder answers;
  private final RecentEncodings recent = new RecentEncodings();

  public WatchEncoder(ResponseEncoder answers) {
    this.answers = answers;
  }

  /** The parameters are those of {@link dev.kelvin.watch.WatchSink#events}. */
  StreamMessage response(long watch, long revision, List<Event> events, boolean more) {
    var shared = recent.of(events, new Form(revision, more), () -> encode(revision, events, more));
    return new Response(shared, watch);
  }

  /** The parameters are those of {@link dev.kelvin.watch.WatchSink#piece}. */
  StreamMessage piece(long watch, long revision, List<Event> events, long responseBytes) {
    var shared =
        recent.of(
            events,
            Piece.class,
            () -> WatchResponse.newBuilder().addAllEvents(events).build().toByteArray());
    if (responseBytes == 0) {
      return new Piece(new byte[0], shared, StreamMessage.CONTINUED);
    }
    var head =
        WatchResponse.newBuilder()
            .setHeader(answers.header(revision))
            .setWatchId(watch)
            .build()
            .toByteArray();
    return new Piece(head, shared, Math.toIntExact(head.length + responseBytes));
  }

  /** Returns the response without a watch ID. */
  private byte[] encode(long revision, List<Event> events, boolean more) {
    return WatchResponse.newBuilder()
        .setHeader(answers.header(revision))
        .addAllEvents(events)
        .setFragment(more)
        .build()
        .toByteArray();
  }
}
