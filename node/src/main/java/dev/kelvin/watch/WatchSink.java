package dev.kelvin.watch;

import dev.kelvin.proto.mvccpb.Event;
import java.util.List;

/**
 * Receives the responses of a {@link WatchStream} and sends them to the client, in the order of the
 * calls. The caller holds a lock, so the methods must only queue the responses.
 */
public interface WatchSink {
  /** Confirms that a watch was created. There was no earlier response for this watch. */
  void created(long watch, long revision);

  /** Refuses a request to create a watch. */
  void refused(long revision, String reason);

  /**
   * Takes events if there is room. They are all events of one or more revisions, or a part of one
   * revision. Between the parts of a revision, the sink gets nothing else, except the end of that
   * watch.
   *
   * @param revision revision that the watch has reached with these events; at least that of the
   *     last event
   * @param more whether more events of this revision follow
   * @return whether the events were taken; if not, the sink must call {@link WatchStream#room} once
   *     there is room
   */
  boolean events(long watch, long revision, List<Event> events, boolean more);

  /**
   * As {@link #events}, for the parts of a revision that a {@linkplain WatchRequest#unsplit watch}
   * gets as one response. Between them, the sink gets nothing else, except {@link #ended}.
   *
   * @param responseBytes for the first piece, the length of the events of all pieces as fields of a
   *     response; 0 for the others
   */
  default boolean piece(long watch, long revision, List<Event> events, long responseBytes) {
    throw new UnsupportedOperationException();
  }

  /**
   * Returns the bytes of responses that the client has not taken yet. When they become fewer, the
   * sink must call {@link WatchStream#taken}. A sink that keeps no responses returns a negative
   * number. It then never waits for memory that other streams use.
   */
  default long held() {
    return -1;
  }

  /** Returns what {@link #held} counts for an event besides its encoded size. */
  default int eventOverheadBytes() {
    return 0;
  }

  /**
   * Tells the client that it has all events up to a revision. {@code watch} is -1 for all watches
   * of the stream.
   */
  void progress(long watch, long revision);

  /** Confirms that the client canceled a watch. */
  void canceled(long watch, long revision);

  /** Ends a watch because of {@link WatchStream#withdraw}, which not every stream uses. */
  default void withdrawn(long watch, long revision, String reason) {
    throw new UnsupportedOperationException();
  }

  /** Ends a watch because the revision at which it has to continue is compacted. */
  void compacted(long watch, long revision, long compacted);

  /** Ends the stream with all its watches because the node cannot go on with them. */
  void ended();
}
