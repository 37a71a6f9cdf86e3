package dev.kelvin.server.call;

import dev.kelvin.proto.mvccpb.Event;
import java.util.ArrayDeque;
import java.util.List;
import java.util.function.Supplier;

/** Lets the watches that get the same events share one encoding of them. Thread-safe. */
public final class RecentEncodings {
  /**
   * The most encodings that are kept. Watches of one range take turns, and each can get several
   * responses in its turn, with or without previous values.
   */
  private static final int MAX_RECENT = 16;

  /** The most memory that is kept beside the newest encoding. */
  private static final int MAX_RECENT_BYTES = 2 << 20;

  /** Memory that the objects of one event take, without its keys and values. */
  private static final int EVENT_BYTES = 400;

  private record Encoded(List<Event> events, Object form, byte[] bytes) {
    long heldBytes() {
      return bytes.length + (long) events.size() * EVENT_BYTES;
    }

    boolean isOf(List<Event> events, Object form) {
      if (events.size() != this.events.size() || !form.equals(this.form)) {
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

  /** The newest comes first. */
  private final ArrayDeque<Encoded> recent = new ArrayDeque<>();

  private long recentBytes;

  /**
   * Returns an encoding, which the caller must not change.
   *
   * @param form everything besides the events on which the encoding depends
   * @param encoder called unless the same events were encoded in an equal form recently
   */
  public synchronized byte[] of(List<Event> events, Object form, Supplier<byte[]> encoder) {
    for (var encoded : recent) {
      if (encoded.isOf(events, form)) {
        return encoded.bytes;
      }
    }
    while (recent.size() == MAX_RECENT || recentBytes > MAX_RECENT_BYTES) {
      recentBytes -= recent.removeLast().heldBytes();
    }
    var encoded = new Encoded(List.copyOf(events), form, encoder.get());
    recent.addFirst(encoded);
    recentBytes += encoded.heldBytes();
    return encoded.bytes;
  }
}
