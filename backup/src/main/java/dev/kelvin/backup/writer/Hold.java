package dev.kelvin.backup.writer;

import com.google.common.hash.Hashing;
import dev.kelvin.backup.storage.Target;
import dev.kelvin.client.ServerException;
import dev.kelvin.error.ApiError;
import dev.kelvin.proto.history.HoldRequest;
import dev.kelvin.proto.history.JournalPosition;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.time.Duration;
import java.time.Instant;
import java.util.Optional;
import org.jspecify.annotations.NullMarked;

/**
 * Has the cluster keep the changes that are not uploaded yet. A task of its own renews it, also
 * during a long snapshot and while the target is away.
 */
@NullMarked
final class Hold {
  private static final Duration RENEWAL = Duration.ofMinutes(1);

  /** Only the follower writes it. */
  private volatile Optional<HoldRequest> wanted = Optional.empty();

  private Optional<HoldRequest> sent = Optional.empty();
  private Instant nextRenewal = Instant.MIN;

  /** Begins to hold now, unless a writer with this target does so already. */
  void take(Cluster cluster, long clusterId, Target target) throws IOException {
    take(cluster, request(clusterId, target).build());
  }

  /** Holds from a position on whose changes the cluster still has. */
  void takeAt(JournalPosition position, Cluster cluster, long clusterId, Target target)
      throws IOException {
    take(cluster, request(clusterId, target).setPosition(position).build());
  }

  private void take(Cluster cluster, HoldRequest request) {
    cluster.hold(request);
    wanted = Optional.of(request);
  }

  /** Asks where the hold is now. It must have been taken. */
  JournalPosition position(Cluster cluster) {
    return cluster.hold(wanted.orElseThrow().toBuilder().clearPosition().build());
  }

  private static HoldRequest.Builder request(long clusterId, Target target) throws IOException {
    var digest = Hashing.sha256().hashString(target.identity(), StandardCharsets.UTF_8);
    return HoldRequest.newBuilder()
        .setClusterId(clusterId)
        .setDestination(target.place())
        .setName("backup-" + Long.toHexString(digest.asLong()));
  }

  /** As the status of a node shows it; empty if there is no hold. */
  Optional<String> name() {
    return wanted.map(HoldRequest::getName);
  }

  /** Only renews the hold from now on. */
  void stay() {
    var held = wanted;
    wanted = held.map(request -> request.toBuilder().clearPosition().build());
  }

  void moveTo(JournalPosition uploaded) {
    var held = wanted;
    wanted = held.map(request -> request.toBuilder().setPosition(uploaded).build());
  }

  /** Tells the cluster at once where the hold is, because it may be waiting for the space. */
  void sendNow(Cluster cluster) {
    wanted.ifPresent(cluster::hold);
  }

  /** Lets the hold expire. */
  void drop() {
    wanted = Optional.empty();
  }

  void renew(Cluster cluster) {
    var request = wanted;
    if (request.isEmpty() || (request.equals(sent) && Instant.now().isBefore(nextRenewal))) {
      return;
    }
    try {
      cluster.hold(request.get());
    } catch (ServerException e) {
      // The follower gets the same answer, and takes a new hold.
      if (!Cluster.says(e, ApiError.CHANGES_GONE)
          && !Cluster.says(e, ApiError.OTHER_CLUSTER)
          && !Cluster.says(e, ApiError.STANDBY)) {
        throw e;
      }
    }
    sent = request;
    nextRenewal = Instant.now().plus(RENEWAL);
  }
}
