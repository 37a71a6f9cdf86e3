package dev.kelvin.api.etcd;

import com.google.protobuf.CodedOutputStream;
import dev.kelvin.proto.etcdserverpb.WatchResponse;
import dev.kelvin.proto.mvccpb.Event;
import io.netty.buffer.ByteBuf;
import java.util.ArrayDeque;
import java.util.List;

/**
 * Encodes the events for all watches of a node. The responses with the same events differ only in
 * the watch ID. So the rest is encoded once, and the responses share it. Thread-safe.
 */
final class WatchEncoder {
  /** Field number and wire type (varint) of the watch ID. */
  private static final int WATCH_ID_TAG = WatchResponse.WATCH_ID_FIELD_NUMBER << 3;

  /**
   * The most encodings that are kept. Watches of one range take turns, and each can get several
   * responses in its turn, with or without previous values.
   */
  private static final int MAX_RECENT = 16;

  /** The most memory that is kept beside the newest encoding. */
  private static final int MAX_RECENT_BYTES = 2 << 20;

  /** Memory that the objects of one event take, without its keys and values. */
  private static final int EVENT_BYTES = 400;

  /**
   * @param bytes the response without a watch ID
   */
  private record Encoded(long revision, List<Event> events, boolean more, byte[] bytes) {
    long heldBytes() {
      return bytes.length + (long) events.size() * EVENT_BYTES;
    }

    boolean isOf(long revision, List<Event> events, boolean more) {
      if (revision != this.revision || more != this.more || events.size() != this.events.size()) {
        return false;
      }
      for (int i = 0; i < events.size(); i++) {
        // Watches share the objects. To compare the contents could cost as much as to encode them.
        if (events.get(i) != this.events.get(i)) {
          return false;
        }
      }
      return true;
    }
  }

  /** Protobuf allows the fields of a message in any order, so the ID comes last. */
  private record Response(byte[] shared, long watch) implements StreamMessage {
    @Override
    public int size() {
      return shared.length + 1 + CodedOutputStream.computeInt64SizeNoTag(watch);
    }

    @Override
    public void writeTo(ByteBuf buffer) {
      buffer.writeBytes(shared).writeByte(WATCH_ID_TAG);
      long rest = watch;
      for (; rest >>> 7 != 0; rest >>>= 7) {
        buffer.writeByte((int) rest | 0x80);
      }
      buffer.writeByte((int) rest);
    }
  }

  private final ResponseEncoder answers;

  /** The newest comes first. */
  private final ArrayDeque<Encoded> recent = new ArrayDeque<>();

  private long recentBytes;

  WatchEncoder(ResponseEncoder answers) {
    this.answers = answers;
  }

  /** The parameters are those of {@link dev.kelvin.watch.WatchSink#events}. */
  synchronized StreamMessage response(long watch, long revision, List<Event> events, boolean more) {
    for (var encoded : recent) {
      if (encoded.isOf(revision, events, more)) {
        return new Response(encoded.bytes, watch);
      }
    }
    while (recent.size() == MAX_RECENT || recentBytes > MAX_RECENT_BYTES) {
      recentBytes -= recent.removeLast().heldBytes();
    }
    var response =
        WatchResponse.newBuilder()
            .setHeader(answers.header(revision))
            .addAllEvents(events)
            .setFragment(more)
            .build();
    var bytes = response.toByteArray();
    recent.addFirst(new Encoded(revision, response.getEventsList(), more, bytes));
    recentBytes += recent.getFirst().heldBytes();
    return new Response(bytes, watch);
  }
}
