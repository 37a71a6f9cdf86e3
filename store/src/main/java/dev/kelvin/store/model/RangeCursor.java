package dev.kelvin.store.model;

import dev.kelvin.proto.etcdserverpb.RangeResponse;
import org.jspecify.annotations.NullMarked;
import org.jspecify.annotations.Nullable;

/**
 * Reads a range at one state of the store, in steps between which it holds no thread. The steps
 * collect a short response. Of a long one they only find the length, with which its message begins;
 * {@link #next} then reads it in pieces.
 *
 * <p>Any thread can use a cursor, but only one at a time. Its methods throw a {@link GoneException}
 * once the store is replaced or closed.
 */
@NullMarked
public interface RangeCursor extends Pin {
  /** Size of several keys and values beyond which a response is long. */
  int SHORT_BYTES = 1 << 20;

  /** Thrown when the store was replaced or closed before the response was complete. */
  final class GoneException extends RuntimeException {
    private static final long serialVersionUID = 1;

    public GoneException() {
      super("the store was replaced or closed");
    }
  }

  /**
   * What the steps have found so far.
   *
   * @param bytes length of the keys and values, as fields of the response
   * @param largestBytes length of the largest of these fields
   * @param heldBytes memory that the cursor needs between its steps
   */
  record Progress(boolean complete, boolean isLong, long bytes, int largestBytes, long heldBytes) {}

  /** Goes on for at most so many keys. Must not be called after it is complete. */
  Progress step(int keys);

  /**
   * Returns the result of the complete steps: {@link Outcome.Failed}, or {@link Outcome.Done} with
   * a RangeResponse. A long response has no keys in it.
   */
  Outcome outcome();

  /**
   * Returns the next keys and values of a long response, in a response that has nothing else.
   *
   * @param bytes size in memory after which no further key begins
   * @return null after the last key; a response without keys if many keys were scanned and none was
   *     found
   */
  @Nullable RangeResponse next(int bytes);

  /** Releases the state. Waits for a step that is running. */
  @Override
  void close();
}
