package dev.kelvin.cli;

import dev.kelvin.client.Client;
import dev.kelvin.client.Method;
import dev.kelvin.proto.etcdserverpb.LeaseTimeToLiveRequest;
import java.util.HashMap;
import java.util.Map;
import java.util.Optional;
import org.jspecify.annotations.NullMarked;

/** Decides what becomes of a key whose lease has ended. */
@NullMarked
final class EndedLeases {
  private static final int MAX_CACHED = 10_000;

  private final Client client;
  private final boolean detach;
  private final Map<Long, Boolean> ended = new HashMap<>();

  /**
   * @param detach whether such a key is written without a lease, instead of being skipped
   */
  EndedLeases(Client client, boolean detach) {
    this.client = client;
    this.detach = detach;
  }

  /** Returns the change as it can be written, or nothing if it is skipped. */
  Optional<Change> writable(Change change) {
    long lease = change.after().getLease();
    if (lease == 0 || !hasEnded(lease)) {
      return Optional.of(change);
    }
    return detach
        ? Optional.of(new Change(change.before(), change.after().toBuilder().clearLease().build()))
        : Optional.empty();
  }

  private boolean hasEnded(long lease) {
    if (ended.size() == MAX_CACHED) {
      clearCache();
    }
    var request = LeaseTimeToLiveRequest.newBuilder().setID(lease).build();
    return ended.computeIfAbsent(
        lease, _ -> client.call(Method.TIME_TO_LIVE, request).getTTL() < 0);
  }

  void clearCache() {
    ended.clear();
  }
}
