package dev.kelvin.admin;

import com.google.protobuf.DiscardUnknownFieldsParser;
import com.google.protobuf.InvalidProtocolBufferException;
import com.google.protobuf.Message;
import dev.kelvin.peer.PeerAddress;
import dev.kelvin.proto.care.ActivityRequest;
import dev.kelvin.proto.care.ActivityResponse;
import dev.kelvin.proto.care.CareGrpc;
import dev.kelvin.proto.care.CareGrpc.CareBlockingStub;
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
import java.util.function.Function;
import java.util.function.Supplier;
import java.util.function.ToLongFunction;
import org.jspecify.annotations.NullMarked;
import org.jspecify.annotations.Nullable;

/**
 * Asks all members one question, at most once a second, and only when somebody wants to know. It
 * keeps its connections for a while, because TLS handshakes take the time of the thread for Raft.
 * Thread-safe.
 *
 * @param <A> the answer of a member
 */
@NullMarked
public final class ClusterSurvey<A extends Message> implements AutoCloseable {
  private static final long REUSE_NANOS = TimeUnit.MILLISECONDS.toNanos(900);
  private static final long ANSWER_MILLIS = 1_500;
  private static final StatusRequest QUESTION =
      StatusRequest.newBuilder().setWithVitals(true).build();

  private final AdminClient client;
  private final Supplier<ClusterState> cluster;
  private final Supplier<A> own;
  private final Function<CareBlockingStub, A> question;
  private final ToLongFunction<A> memberId;
  private final Map<PeerAddress, ManagedChannel> channels = new ConcurrentHashMap<>();
  private CompletableFuture<Map<Long, A>> last = CompletableFuture.completedFuture(Map.of());
  private long beginNanos = System.nanoTime() - REUSE_NANOS;

  private ClusterSurvey(
      AdminClient client,
      Supplier<ClusterState> cluster,
      Supplier<A> own,
      Function<CareBlockingStub, A> question,
      ToLongFunction<A> memberId) {
    this.client = client;
    this.cluster = cluster;
    this.own = own;
    this.question = question;
    this.memberId = memberId;
  }

  public static ClusterSurvey<StatusResponse> ofStatus(
      AdminClient client, Supplier<ClusterState> cluster, StatusReport own) {
    return new ClusterSurvey<>(
        client,
        cluster,
        () -> own.status(QUESTION),
        stub -> client.asObserver(stub).status(QUESTION),
        status -> status.getBrief() ? 0 : status.getMemberId());
  }

  public static ClusterSurvey<ActivityResponse> ofActivity(
      AdminClient client, Supplier<ClusterState> cluster, StatusReport own) {
    return new ClusterSurvey<>(
        client,
        cluster,
        own::activity,
        stub -> client.asMember(stub).activity(ActivityRequest.getDefaultInstance()),
        ActivityResponse::getMemberId);
  }

  /** Returns at once. The result has the members that answer, by their IDs. */
  public synchronized CompletableFuture<Map<Long, A>> answers() {
    if (last.isDone() && System.nanoTime() - beginNanos >= REUSE_NANOS) {
      beginNanos = System.nanoTime();
      last = CompletableFuture.supplyAsync(this::askAll, Thread::startVirtualThread);
    }
    return last;
  }

  private Map<Long, A> askAll() {
    var self = own.get();
    var answers = new ConcurrentHashMap<>(Map.of(memberId.applyAsLong(self), self));
    Set<PeerAddress> reached = ConcurrentHashMap.newKeySet();
    try (var calls = Executors.newVirtualThreadPerTaskExecutor()) {
      for (var member : cluster.get().members()) {
        var address = PeerAddress.first(member.peerUrls()).orElse(null);
        if (address != null && member.id() != memberId.applyAsLong(self)) {
          calls.execute(
              () -> {
                var answer = ask(address);
                // After a pod was moved, another node may have its address.
                if (answer != null && memberId.applyAsLong(answer) == member.id()) {
                  answers.put(member.id(), answer);
                  reached.add(address);
                }
              });
        }
      }
    }
    keepOnly(reached);
    return answers;
  }

  @SuppressWarnings("unchecked")
  private @Nullable A ask(PeerAddress address) {
    try {
      var answer =
          question.apply(
              CareGrpc.newBlockingStub(channels.computeIfAbsent(address, client::connect))
                  .withDeadlineAfter(ANSWER_MILLIS, TimeUnit.MILLISECONDS));
      // The JSON gateway cannot translate the fields of a later release.
      return (A)
          DiscardUnknownFieldsParser.wrap(answer.getParserForType())
              .parseFrom(answer.toByteString());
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
