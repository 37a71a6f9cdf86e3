package dev.kelvin.owner;

import org.jspecify.annotations.NullMarked;

/**
 * Estimates work that is too brief or too scattered to be timed, in nanoseconds of one member's
 * processors. Only the proportions matter. Reads from the store are timed instead.
 */
@NullMarked
public final class Work {
  private static final long REQUEST_NANOS = 5_000;
  private static final long LINE_NANOS = 10_000;
  private static final long EVENT_NANOS = 500;
  private static final long CHANGE_NANOS = 8_000;
  private static final long LOOKUP_NANOS = 2_000;
  private static final long SCANNED_KEY_NANOS = 300;

  /**
   * A written byte is copied to the log, to other members and to the store, and stays as history.
   */
  private static final long WRITTEN_BYTE_NANOS = 4;

  private Work() {}

  /** Receiving requests and sending their responses. */
  public static long ofRequests(long requests, long bytes) {
    return requests * REQUEST_NANOS + bytes;
  }

  /** A line in the request log. */
  public static long ofLine(int chars) {
    return LINE_NANOS + chars * WRITTEN_BYTE_NANOS;
  }

  /** Sending events to a watch. */
  public static long ofEvents(int events, long bytes) {
    return events * EVENT_NANOS + bytes;
  }

  /** Changes of keys or leases. */
  public static long ofChanges(long changes, long bytes) {
    return changes * CHANGE_NANOS + bytes * WRITTEN_BYTE_NANOS;
  }

  /** Reading keys while a write is applied. */
  public static long ofKeys(long lookups, long scannedKeys) {
    return lookups * LOOKUP_NANOS + scannedKeys * SCANNED_KEY_NANOS;
  }
}
