package dev.kelvin.server.cache;

import com.google.protobuf.ByteString;
import java.util.HashMap;
import java.util.Map;

/**
 * Makes the requests of one connection for the same key take effect in order. Confined to the event
 * loop of the connection.
 *
 * <p>If one of two requests changes the key, the second one starts only after the first one has
 * taken effect. So the order holds even if the node has to send a proposal again to a new leader.
 *
 * <p>Reads of a key run at the same time, so one of them can overtake another. A read that started
 * while an earlier one had the key is overlapping. Its result is final only when it is written. If
 * it is older than what an earlier read has found, it is stale, and must read again.
 */
final class KeyOrder {
  /** One write of a key, or its reads whose results are not final. */
  private static final class Use {
    final boolean write;
    int operations;

    /** The revision of the latest final result. */
    long revision;

    Use(boolean write) {
      this.write = write;
    }
  }

  private final Map<ByteString, Use> uses = new HashMap<>();

  /** Whether an operation has to wait for earlier ones. */
  boolean conflicts(Operation operation) {
    var use = uses.get(operation.key());
    return use != null && (use.write || operation.write());
  }

  void started(Operation operation) {
    var use = uses.computeIfAbsent(operation.key(), key -> new Use(operation.write()));
    if (use.operations++ > 0) {
      operation.overlap();
    }
  }

  void answered(Operation operation) {
    if (!operation.overlapping()) {
      end(operation);
    }
  }

  /** Whether a read has a result that is older than the final one of an earlier read. */
  boolean stale(Operation read) {
    return read.overlapping()
        && read.revision() > 0
        && read.revision() < uses.get(read.key()).revision;
  }

  void written(Operation operation) {
    if (operation.overlapping()) {
      end(operation);
    }
  }

  private void end(Operation operation) {
    var use = uses.get(operation.key());
    use.revision = Math.max(use.revision, operation.revision());
    if (--use.operations == 0) {
      uses.remove(operation.key());
    }
  }
}
