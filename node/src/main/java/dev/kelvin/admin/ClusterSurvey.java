package dev.kelvin.admin;

import com.google.protobuf.DiscardUnknownFieldsParser;
import com.google.protobuf.InvalidProtocolBufferException;
import dev.kelvin.peer.PeerAddress;
import dev.kelvin.proto.care.CareGrpc;
import dev.kelvin.proto.care.StatusRequest;
import dev.kelvin.proto.care.StatusResponse;
import dev.kelvin.store.model.ClusterState;
import io.grpc.ManagedChannel;
import io.grpc.StatusRuntimeException;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.Executors;
import java.util.concurrent.TimeUnit;
import java.util.function.Supplier;
import org.jspecify.annotations.NullMarked;
import org.jspecify.annotations.Nullable;

/**
 * Asks all members for their status, at most once a second, and only when somebody wants to know.
 * It keeps its connections for a while, because TLS handshakes take the time of the thread for
 * Raft. Thread-safe.
 */
@NullMarked
public final class ClusterSurvey implements AutoCloseable {
  private static final long REUSE_NANOS = TimeUnit.MILLISECONDS.toNanos(900);
  private static final long ANSWER_MILLIS = 1_500;
  private static final StatusRequest QUESTION =
      StatusRequest.newBuilder().setWithVitals(true).build();

  private final AdminClient client;
  private final Supplier<ClusterState> cluster;
  private final StatusReport own;
  private final Map<PeerAddress, ManagedChannel> channels = new ConcurrentHashMap<>();
  private CompletableFuture<Map<Long, StatusResponse>> last =
      CompletableFuture.completedFuture(Map.of());
  private long beginNanos = System.nanoTime() - REUSE_NANOS;

  public ClusterSurvey(AdminClient client, Supplier<ClusterState> cluster, StatusReport own) {
    this.client = client;
    this.cluster = cluster;
    this.own = own;
  }

  /** Returns at once. The result has the members that answer, by their IDs. */
  public synchronized CompletableFuture<Map<Long, StatusResponse>> statuses() {
    if (last.isDone() && System.nanoTime() - beginNanos >= REUSE_NANOS) {
      beginNanos = System.nanoTime();
      last = CompletableFuture.supplyAsync(this::askAll, Thread::startVirtualThread);
    }
    return last;
  }

  private Map<Long, StatusResponse> askAll() {
    var self = own.status(QUESTION);
    var statuses = new ConcurrentHashMap<>(Map.of(self.getMemberId(), self));
    Set<PeerAddress> reached = ConcurrentHashMap.newKeySet();
    try (var calls = Executors.newVirtualThreadPerTaskExecutor()) {
      for (var member : cluster.get().members()) {
        var address = PeerAddress.first(member.peerUrls()).orElse(null);
        if (address != null && member.id() != self.getMemberId()) {
          calls.execute(
              () -> {
                var status = ask(address);
                // After a pod was moved, another node may have its address.
                if (status != null && status.getMemberId() == member.id()) {
                  statuses.put(member.id(), status);
                  reached.add(address);
                }
              });
        }
      }
    }
    keepOnly(reached);
    return statuses;
  }

  private @Nullable StatusResponse ask(PeerAddress address) {
    try {
      var status =
          CareGrpc.newBlockingStub(channels.computeIfAbsent(address, client::connect))
              .withDeadlineAfter(ANSWER_MILLIS, TimeUnit.MILLISECONDS)
              .status(QUESTION);
      // The JSON gateway cannot translate the fields of a later release.
      return DiscardUnknownFieldsParser.wrap(StatusResponse.parser())
          .parseFrom(status.toByteString());
    } catch (StatusRuntimeException | InvalidProtocolBufferException noAnswer) {
      return null;
    }
  }

  private void keepOnly(Set<PeerAddress> addresses) {
    channels.forEach(
        (address, channel) -> {
          if (!addresses.contains(address)) {
            channels.remove(address);
            channel.shutdownNow();
          }
        });
  }

  @Override
  public void close() {
    keepOnly(Set.of());
  }
}
