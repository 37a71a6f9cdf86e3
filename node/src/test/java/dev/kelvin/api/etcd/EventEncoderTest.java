package dev.kelvin.api.etcd;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import com.google.protobuf.ByteString;
import com.sun.management.ThreadMXBean;
import dev.kelvin.api.FakeNode;
import dev.kelvin.proto.etcdserverpb.WatchResponse;
import dev.kelvin.proto.mvccpb.Event;
import dev.kelvin.proto.mvccpb.KeyValue;
import io.netty.buffer.Unpooled;
import java.lang.management.ManagementFactory;
import java.util.List;
import org.junit.jupiter.api.Test;

class EventEncoderTest {
  private final ResponseEncoder answers = new ResponseEncoder(new FakeNode());
  private final EventEncoder encoder = new EventEncoder(answers);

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

  @Test
  void anEventForManyWatchesTakesItsMemoryOnce() {
    var event = put(1_000_000);
    encoder.response(0, 5, List.of(event), false);
    var threads = (ThreadMXBean) ManagementFactory.getThreadMXBean();
    long before = threads.getCurrentThreadAllocatedBytes();
    for (int watch = 1; watch < 1_000; watch++) {
      encoder.response(watch, 5, List.of(event), false);
    }
    long bytes = threads.getCurrentThreadAllocatedBytes() - before;
    assertTrue(bytes < 1_000_000, bytes + " bytes");
  }
}
