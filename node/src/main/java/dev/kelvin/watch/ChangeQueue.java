package dev.kelvin.watch;

import dev.kelvin.memory.Reservation;
import dev.kelvin.store.model.Change;
import java.util.ArrayDeque;
import java.util.List;

/**
 * The queue between the thread that applies entries and the thread that passes their changes to the
 * watches.
 */
final class ChangeQueue {
  /**
   * @param changes null if they are unknown, so that all watches must read them from the store
   */
  record Batch(List<Change> changes, long revision, long bytes) {}

  private final long most;
  private final ArrayDeque<Batch> batches = new ArrayDeque<>();
  private final Reservation memory;

  /**
   * @param most limit for the queued changes in bytes; changes beyond it become unknown
   */
  ChangeQueue(long most, Reservation memory) {
    this.memory = memory;
    this.most = most;
  }

  synchronized void add(List<Change> changes, long revision) {
    long size = changes == null ? 0 : bytes(changes);
    if (changes != null && memory.bytes() + size <= most && memory.tryGrow(size)) {
      batches.add(new Batch(changes, revision, size));
      return;
    }
    if (!batches.isEmpty() && batches.getLast().changes == null) {
      batches.removeLast();
    }
    batches.add(new Batch(null, revision, 0));
  }

  private static long bytes(List<Change> changes) {
    long bytes = 0;
    for (var change : changes) {
      // An event takes more memory than its key and value.
      bytes += change.kv().getKey().size() + change.kv().getValue().size() + 128L;
    }
    return bytes;
  }

  /** Removes and returns the oldest batch, or returns null if there is none. */
  synchronized Batch poll() {
    var batch = batches.poll();
    memory.shrink(batch == null ? 0 : batch.bytes);
    return batch;
  }

  synchronized boolean isEmpty() {
    return batches.isEmpty();
  }

  /** Returns the number of known changes in the queue. */
  synchronized long size() {
    return batches.stream()
        .mapToLong(batch -> batch.changes == null ? 0 : batch.changes.size())
        .sum();
  }

  void close() {
    memory.close();
  }
}
