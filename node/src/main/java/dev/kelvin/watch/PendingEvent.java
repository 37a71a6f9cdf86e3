package dev.kelvin.watch;

import dev.kelvin.proto.mvccpb.Event;
import dev.kelvin.proto.mvccpb.KeyValue;
import dev.kelvin.store.model.Change;
import java.util.function.Function;

/**
 * A change that is about to be sent, and the events built from it. All watchers of the change share
 * them.
 */
final class PendingEvent {
  /** Memory that an event takes in a list in addition to its own, at most. */
  static final int REFERENCE_BYTES = 16;

  /** Bytes that an event takes in a response in addition to its own: a tag and a length. */
  private static final int FRAME = 6;

  private final Change change;
  private Event event;
  private Event withPrevious;

  PendingEvent(Change change) {
    this.change = change;
  }

  Change change() {
    return change;
  }

  long revision() {
    return change.revision();
  }

  /**
   * Builds the event. Reads the previous value from the store if it is wanted, so no lock must be
   * held.
   */
  void prepare(boolean previous, Function<Change, KeyValue> replaced) {
    if (event == null) {
      event =
          Event.newBuilder()
              .setType(change.deletion() ? Event.EventType.DELETE : Event.EventType.PUT)
              .setKv(change.kv())
              .build();
    }
    if (previous && withPrevious == null) {
      var before = change.previousMod() == 0 ? null : replaced.apply(change);
      withPrevious = before == null ? event : event.toBuilder().setPrevKv(before).build();
    }
  }

  boolean prepared(boolean previous) {
    return event(previous) != null;
  }

  /** Returns null before {@link #prepare}. */
  Event event(boolean previous) {
    return previous ? withPrevious : event;
  }

  /** Returns the size of the event in a response. Call {@link #prepare} first. */
  long bytes(boolean previous) {
    return event(previous).getSerializedSize() + FRAME;
  }
}
