package dev.kelvin.differential;

import dev.kelvin.proto.etcdserverpb.WatchCreateRequest;
import dev.kelvin.proto.etcdserverpb.WatchRequest;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;

/** One stream of watches, as both servers have it. */
final class WatchStream {
  private final Object monitor;
  final boolean json;
  final Tape etcd;
  final Tape kelvin;

  /** The watches there are, as they were asked for. */
  final Map<Long, WatchCreateRequest> watches = new HashMap<>();

  /** Watches that a compaction ended. */
  final Set<Long> lingering = new HashSet<>();

  /** IDs of watches that clients chose. */
  final Set<Long> chosen = new HashSet<>();

  /** How many watches had ended at the last update. */
  int ended;

  /**
   * @param monitor guards what the servers say
   * @param json whether it goes over the JSON gateway
   * @param first the requests at the beginning
   */
  WatchStream(
      Object monitor, Pair pair, Coverage coverage, boolean json, List<WatchRequest> first) {
    this.monitor = monitor;
    this.json = json;
    var path = json ? Rpc.WATCH.paths[0] : "";
    etcd = new Tape(monitor, pair.etcd, coverage, path, first);
    kelvin = new Tape(monitor, pair.kelvin, coverage, path, first);
  }

  void send(WatchRequest request) {
    etcd.send(request);
    kelvin.send(request);
  }

  boolean over() {
    return etcd.end != null || kelvin.end != null;
  }

  void update() {
    synchronized (monitor) {
      while (ended < etcd.canceled.size()) {
        var answer = etcd.canceled.get(ended++);
        watches.remove(answer.getWatchId());
        if (answer.getCompactRevision() != 0) {
          lingering.add(answer.getWatchId());
        }
      }
    }
  }

  boolean equal() {
    return etcd.lines.equals(kelvin.lines)
        && etcd.faults.isEmpty()
        && kelvin.faults.isEmpty()
        && Objects.equals(end(etcd), end(kelvin));
  }

  /** How a stream ended; null while it has not. */
  static String end(Tape tape) {
    return tape.end == null ? null : tape.end.getCode() + " " + tape.end.getDescription();
  }

  /** Whether it has the watch of the fence, which a user may not be allowed to have. */
  boolean fenced() {
    return Requests.watchFence().getCreateRequest().equals(watches.get(0L));
  }

  void stop() {
    etcd.stop();
    kelvin.stop();
  }
}
