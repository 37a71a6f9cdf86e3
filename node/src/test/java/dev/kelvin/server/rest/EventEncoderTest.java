package dev.kelvin.server.rest;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertSame;
import static org.junit.jupiter.api.Assertions.assertTrue;

import com.google.protobuf.ByteString;
import dev.kelvin.proto.mvccpb.Event;
import dev.kelvin.proto.mvccpb.KeyValue;
import java.nio.charset.StandardCharsets;
import java.util.List;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;

class EventEncoderTest {
  private final EventEncoder encoder = new EventEncoder();

  private String text(List<Event> events, boolean first, boolean more) {
    return new String(encoder.encode(events, first, more), StandardCharsets.UTF_8);
  }

  private String changes(List<Event> events) {
    return text(events, true, false);
  }

  private static KeyValue kv(String key, ByteString value, long revision) {
    return KeyValue.newBuilder()
        .setKey(ByteString.copyFromUtf8(key))
        .setValue(value)
        .setCreateRevision(2)
        .setModRevision(revision)
        .setVersion(1)
        .build();
  }

  @Test
  void allOfARevisionIsOneEventWithItsNumberForAnId() {
    var text = ByteString.copyFromUtf8("line\nfeed");
    var events =
        List.of(
            Event.newBuilder().setKv(kv("a", text, 2)).build(),
            Event.newBuilder()
                .setType(Event.EventType.DELETE)
                .setKv(KeyValue.newBuilder().setKey(ByteString.copyFromUtf8("b")).setModRevision(2))
                .build(),
            Event.newBuilder().setKv(kv("a", ByteString.copyFrom(new byte[] {-1}), 3)).build());
    assertEquals(
        """
        id: 2
        data: {"revision":2,"events":[{"type":"put","key":"a","value":"line\\nfeed",\
        "createRevision":2,"modRevision":2,"version":1,"lease":0},{"type":"delete","key":"b"}]}

        id: 3
        data: {"revision":3,"events":[{"type":"put","key":"a","valueBase64":"/w==",\
        "createRevision":2,"modRevision":3,"version":1,"lease":0}]}

        """,
        changes(events));
  }

  @Test
  void thePreviousVersionIsTold() {
    var event =
        Event.newBuilder()
            .setType(Event.EventType.DELETE)
            .setKv(KeyValue.newBuilder().setKey(ByteString.copyFromUtf8("b")).setModRevision(9))
            .setPrevKv(kv("b", ByteString.copyFromUtf8("old"), 4))
            .build();
    assertEquals(
        """
        id: 9
        data: {"revision":9,"events":[{"type":"delete","key":"b","previous":{"key":"b",\
        "value":"old","createRevision":2,"modRevision":4,"version":1,"lease":0}}]}

        """,
        changes(List.of(event)));
  }

  @Test
  void aLargeRevisionIsOneEventToo() {
    var first = List.of(Event.newBuilder().setKv(kv("a", ByteString.EMPTY, 2)).build());
    var next = List.of(Event.newBuilder().setKv(kv("b", ByteString.EMPTY, 2)).build());
    var whole = changes(Stream.concat(first.stream(), next.stream()).toList());
    var parts = text(first, true, true) + text(next, false, false);
    assertEquals(
        whole.lines().sorted().toList(), parts.lines().sorted().toList(), "the same fields");
    assertTrue(parts.endsWith("]}\nid: 2\n\n"), "who hears the beginning only has no ID of it");
  }

  @Test
  void streamsShareAnEncodingIfTheEventsHaveTheSamePlaceInTheirRevision() {
    var event = Event.newBuilder().setKv(kv("a", ByteString.EMPTY, 2)).build();
    var whole = encoder.encode(List.of(event), true, false);
    assertTrue(text(List.of(event), false, false).startsWith(","));
    assertTrue(text(List.of(event), true, true).endsWith("}"));
    assertSame(whole, encoder.encode(List.of(event), true, false));
  }
}
