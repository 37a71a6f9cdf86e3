package dev.kelvin.server.etcd.stream;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import com.google.protobuf.ByteString;
import com.sun.management.ThreadMXBean;
import dev.kelvin.proto.etcdserverpb.WatchResponse;
import dev.kelvin.proto.mvccpb.Event;
import dev.kelvin.proto.mvccpb.KeyValue;
import dev.kelvin.server.FakeNode;
import dev.kelvin.server.etcd.wire.ResponseEncoder;
import io.netty.buffer.Unpooled;
import java.lang.management.ManagementFactory;
import java.util.List;
import org.junit.jupiter.api.Test;

class WatchEncoderTest {
  private final ResponseEncoder answers = new ResponseEncoder(new FakeNode());
  private final WatchEncoder encoder = new WatchEncoder(answers);

  private static Event put(int valueBytes) {
    var value = ByteString.copyFrom(new byte[valueBytes]);
    return Event.newBuilder().setKv(KeyValue.newBuilder().setValue(value)).build();
  }

  private void assertDecoded(long watch, long revision, boolean more, Event... events)
      throws Exception {
    var response = encoder.response(watch, revision, List.of(events), more);
    var buffer = Unpooled.buffer();
    response.writeTo(buffer);
    assertEquals(response.size(), buffer.readableBytes());
    assertEquals(
        WatchResponse.newBuilder()
            .setHeader(answers.header(revision))
            .setWatchId(watch)
            .setFragment(more)
            .addAllEvents(List.of(events))
            .build(),
        WatchResponse.parseFrom(buffer.nioBuffer()));
  }

  /** Clients may choose any ID. */
  @Test
  void eachWatchGetsItsOwnId() throws Exception {
    var event = put(1);
    for (long watch : new long[] {0, 1, 127, 128, 16_384, Long.MAX_VALUE, -2, Long.MIN_VALUE}) {
      assertDecoded(watch, 5, false, event);
    }
  }

  /** Each response differs in one respect from the one before it. */
  @Test
  void noWatchGetsWhatWasEncodedForAnother() throws Exception {
    var first = put(1);
    var second = put(2);
    assertDecoded(1, 5, false, first, second);
    assertDecoded(1, 6, false, first, second);
    assertDecoded(1, 6, true, first, second);
    assertDecoded(1, 6, true, first, put(3));
    assertDecoded(1, 6, true, first);
    assertDecoded(1, 6, true, first, second);
  }

  /** Returns the bytes that were allocated for watches that each get these responses in turn. */
  private long allocatedBytes(int watches, List<Event> responses) {
    var threads = (ThreadMXBean) ManagementFactory.getThreadMXBean();
    long before = threads.getCurrentThreadAllocatedBytes();
    for (int watch = 0; watch < watches; watch++) {
      for (var event : responses) {
        encoder.response(watch, 5, List.of(event), false);
      }
    }
    return threads.getCurrentThreadAllocatedBytes() - before;
  }

  @Test
  void eventsForManyWatchesTakeTheirMemoryOnce() {
    var responses = List.of(put(500_000), put(500_000), put(500_000));
    allocatedBytes(1, responses);
    long bytes = allocatedBytes(500, responses);
    assertTrue(bytes < 500_000, bytes + " bytes");
  }

  @Test
  void largeEncodingsAreNotKeptForLong() {
    var responses = List.of(put(1_500_000), put(1_500_000), put(1_500_000));
    allocatedBytes(1, responses);
    long bytes = allocatedBytes(1, responses.subList(0, 1));
    assertTrue(bytes > 1_500_000, bytes + " bytes");
  }
}
