package dev.kelvin.server.rest;

import static java.nio.charset.StandardCharsets.UTF_8;

import dev.kelvin.proto.mvccpb.Event;
import dev.kelvin.server.call.RecentEncodings;
import jakarta.json.JsonObject;
import jakarta.json.JsonObjectBuilder;
import java.util.List;
import java.util.StringJoiner;

/**
 * Encodes changes as server-sent events. One event contains all changes of one revision, and its ID
 * is this revision. So a client that continues after an ID misses no change and gets no revision in
 * part.
 */
final class EventEncoder {
  private record Form(boolean first, boolean more) {}

  private final RecentEncodings recent = new RecentEncodings();

  /**
   * Encodes whole revisions, or a part of one. Streams with the same events share the result.
   *
   * @param first false if events of the same revision were sent before
   * @param more true if further events of the same revision follow
   */
  byte[] encode(List<Event> events, boolean first, boolean more) {
    return recent.of(
        events,
        new Form(first, more),
        () -> (first && !more ? changes(events) : part(events, first, !more)).getBytes(UTF_8));
  }

  /**
   * @param events all events of one or more revisions, in order
   */
  private static String changes(List<Event> events) {
    var text = new StringBuilder();
    int first = 0;
    while (first < events.size()) {
      long revision = revision(events.get(first));
      int next = first;
      var changes = EntryJson.JSON.createArrayBuilder();
      while (next < events.size() && revision(events.get(next)) == revision) {
        changes.add(change(events.get(next++)));
      }
      text.append("id: ").append(revision).append("\ndata: ");
      text.append(
          EntryJson.JSON
              .createObjectBuilder()
              .add("revision", revision)
              .add("events", changes)
              .build());
      text.append("\n\n");
      first = next;
    }
    return text.toString();
  }

  /**
   * Encodes a part of a revision that is sent in several parts. The ID comes with the last part, so
   * a client that received only the beginning continues before this revision.
   *
   * @param events events of a single revision, in order
   */
  private static String part(List<Event> events, boolean first, boolean last) {
    long revision = revision(events.getFirst());
    var text = new StringBuilder();
    text.append(first ? "data: {\"revision\":" + revision + ",\"events\":[" : ",");
    var changes = new StringJoiner(",");
    events.forEach(event -> changes.add(change(event).build().toString()));
    text.append(changes);
    if (last) {
      text.append("]}\nid: ").append(revision).append("\n\n");
    }
    return text.toString();
  }

  private static long revision(Event event) {
    return event.getKv().getModRevision();
  }

  private static JsonObjectBuilder change(Event event) {
    var kv = event.getKv();
    var change = EntryJson.JSON.createObjectBuilder();
    if (event.getType() == Event.EventType.DELETE) {
      change.add("type", "delete");
      EntryJson.key(change, kv.getKey());
    } else {
      change.add("type", "put");
      change.addAll(EntryJson.entry(kv, true));
    }
    if (event.hasPrevKv()) {
      change.add("previous", EntryJson.entry(event.getPrevKv(), true));
    }
    return change;
  }

  /**
   * Encodes an event that is not a change. The data fits on one line, because this JSON has no line
   * breaks.
   */
  static String named(String name, JsonObject data) {
    return "event: " + name + "\ndata: " + data + "\n\n";
  }

  /** Encodes an ID without an event. A client that reconnects continues after this revision. */
  static String id(long revision) {
    return "id: " + revision + "\n\n";
  }
}
