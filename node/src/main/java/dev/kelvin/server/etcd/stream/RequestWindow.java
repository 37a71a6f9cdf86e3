package dev.kelvin.server.etcd.stream;

import dev.kelvin.memory.Reservation;

/**
 * Decides when a stream receives its next request. A request is open until the client has read the
 * answer. Each stream can have a few open requests. Further ones take memory from one reservation
 * for all streams, so clients that do not read can slow the others down, but not stop them.
 *
 * <p>Confined to the event loop of the connection.
 */
final class RequestWindow {
  private static final int FREE_REQUESTS = 16;
  private static final int MAX_REQUESTS = 2048;

  /** Less than the renewals that can wait for the leader would take. */
  private static final long MAX_SHARED_BYTES = 8 << 20;

  private final Runnable receive;
  private final Reservation memory;
  private volatile long takenBytes;
  private boolean due;
  private boolean closed;

  /**
   * @param receive asks for one request
   */
  RequestWindow(Runnable receive, Reservation memory) {
    this.receive = receive;
    this.memory = memory;
  }

  /** Receives one more request, as soon as there is room for it. */
  void next(int openRequests) {
    due = true;
    update(openRequests);
  }

  /** Must be called when there may be fewer open requests than before. */
  void update(int openRequests) {
    if (closed) {
      return;
    }
    long bytes =
        (long) Math.max(0, openRequests + 1 - FREE_REQUESTS)
            * StreamMessage.Unencoded.OVERHEAD_BYTES;
    if (bytes < takenBytes) {
      memory.shrink(takenBytes - bytes);
      takenBytes = bytes;
    }
    if (due
        && openRequests < MAX_REQUESTS
        && (bytes == takenBytes
            || memory.bytes() < MAX_SHARED_BYTES && memory.tryGrow(bytes - takenBytes))) {
      takenBytes = bytes;
      due = false;
      receive.run();
    }
  }

  /** Whether this stream has memory that others may need. Any thread. */
  boolean holdsScarceMemory() {
    return takenBytes > 0
        && memory.bytes() > Math.min(MAX_SHARED_BYTES, memory.pool().limitBytes()) / 2;
  }

  void close() {
    closed = true;
    memory.shrink(takenBytes);
    takenBytes = 0;
  }
}
