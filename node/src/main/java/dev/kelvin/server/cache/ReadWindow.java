package dev.kelvin.server.cache;

import java.util.Queue;
import java.util.function.Predicate;

/**
 * Limits the memory that the values for one connection take, from their reads until they are
 * written. The size of a value is unknown when its read starts, so the window estimates it from the
 * latest ones. If a value turns out not to fit, its read is postponed: the value is dropped, and is
 * read again when there is room. Confined to the event loop of the connection.
 */
final class ReadWindow {
  /** The oldest request of a connection may exceed this size. */
  private static final int MAX_BYTES = Connection.MAX_BYTES_UNDER_WAY;

  /** The unanswered and unwritten requests of the connection, oldest first. */
  private final Queue<Operation> underWay;

  private int running;
  private int postponed;
  private long unwrittenBytes;

  /** The size of the largest recent value. It is large until values show that they are small. */
  private int expectedBytes = MAX_BYTES / 16;

  ReadWindow(Queue<Operation> underWay) {
    this.underWay = underWay;
  }

  /** Whether a further request may start while requests of this size are under way. */
  boolean open(int requestBytes) {
    // Only reads correct the estimate. Among writes alone it must not count.
    boolean reading = running > 0 || unwrittenBytes > 0;
    return postponed == 0 && (reading ? fits(requestBytes) : requestBytes < MAX_BYTES);
  }

  private boolean fits(int requestBytes) {
    return requestBytes + unwrittenBytes + (running + 1L) * expectedBytes < MAX_BYTES;
  }

  void started() {
    running++;
  }

  /** Postpones a read if there is no room for its value, and returns whether it did. */
  boolean postpone(Operation read, int valueBytes) {
    if (unwrittenBytes + valueBytes <= MAX_BYTES || underWay.isEmpty() || read == underWay.peek()) {
      return false;
    }
    postponed++;
    ended(valueBytes);
    return true;
  }

  void answered(Operation read) {
    unwrittenBytes += read.valueBytes();
    ended(read.valueBytes());
  }

  private void ended(int valueBytes) {
    running--;
    expectedBytes = Math.max(valueBytes, expectedBytes - expectedBytes / 8);
  }

  void written(Operation operation) {
    unwrittenBytes -= operation.valueBytes();
  }

  /** Postpones the chosen ones among the reads that have a result. */
  void takeBack(Predicate<Operation> chosen) {
    for (var read : underWay) {
      if (read.revision() > 0 && chosen.test(read)) {
        unwrittenBytes -= read.valueBytes();
        postponed++;
        read.takeBack();
      }
    }
  }

  /** Repeats the oldest postponed reads, as far as there is room. */
  void repeat() {
    for (var operation : underWay) {
      if (postponed == 0 || operation != underWay.peek() && !fits(0)) {
        return;
      }
      if (operation.postponed()) {
        postponed--;
        running++;
        operation.repeat();
      }
    }
  }
}
