package dev.kelvin.api.etcd;

import com.google.protobuf.CodedOutputStream;
import dev.kelvin.proto.etcdserverpb.WatchResponse;
import dev.kelvin.proto.mvccpb.Event;
import io.netty.buffer.ByteBuf;
import java.util.List;

/**
 * Encodes the events for all watches of a node. Watches that get the same events get them one after
 * the other, and their responses differ only in the watch ID. So the rest is encoded once, and the
 * responses share it. Thread-safe.
 */
final class EventEncoder {
  /** Field number and wire type (varint) of the watch ID. */
  private static final int WATCH_ID_TAG = WatchResponse.WATCH_ID_FIELD_NUMBER << 3;

  /**
   * @param bytes the response without a watch ID
   */
  private record Encoded(long revision, List<Event> events, boolean more, byte[] bytes) {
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
  private volatile Encoded last;

  EventEncoder(ResponseEncoder answers) {
    this.answers = answers;
  }

  /** The parameters are those of {@link dev.kelvin.watch.WatchSink#events}. */
  StreamMessage response(long watch, long revision, List<Event> events, boolean more) {
    var encoded = last;
    if (encoded == null || !encoded.isOf(revision, events, more)) {
      var response =
          WatchResponse.newBuilder()
              .setHeader(answers.header(revision))
              .addAllEvents(events)
              .setFragment(more)
              .build();
      encoded = new Encoded(revision, response.getEventsList(), more, response.toByteArray());
      last = encoded;
    }
    return new Response(encoded.bytes, watch);
  }
}
