package dev.kelvin.runtime;

import dev.kelvin.admin.AdminClient;
import dev.kelvin.datadir.DivergenceException;
import dev.kelvin.peer.PeerAddress;
import dev.kelvin.proto.etcdserverpb.HashKVResponse;
import dev.kelvin.proto.peer.HashResponse;
import dev.kelvin.raft.Quorum;
import dev.kelvin.store.Store;
import dev.kelvin.store.model.ClusterState;
import dev.kelvin.store.model.Member;
import dev.kelvin.store.model.Outcome;
import dev.kelvin.task.LowPriority;
import io.grpc.Status;
import io.grpc.stub.StreamObserver;
import java.util.Collections;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.ArrayBlockingQueue;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.RejectedExecutionException;
import java.util.concurrent.ThreadPoolExecutor;
import java.util.concurrent.TimeUnit;
import org.jboss.logging.Logger;
import org.jspecify.annotations.NullMarked;

/** Compares the hash of this member's keys with those of the other voters, and answers theirs. */
@NullMarked
final class HashComparison implements AutoCloseable {
  private static final Logger LOG = Logger.getLogger("kelvin.check");
  private static final int MAX_WAITING = 8;

  private final Store store;
  private final long memberId;
  private final AdminClient others;
  private final ThreadPoolExecutor answers =
      new ThreadPoolExecutor(
          0,
          1,
          1,
          TimeUnit.MINUTES,
          new ArrayBlockingQueue<>(MAX_WAITING),
          LowPriority.of(Thread.ofPlatform().name("kelvin-hash").daemon().factory()));

  HashComparison(Store store, long memberId, AdminClient others) {
    this.store = store;
    this.memberId = memberId;
    this.others = others;
  }

  /**
   * Compares the keys at a revision, and returns the number of other voters that agree.
   *
   * @throws DivergenceException if a majority agrees on another hash
   */
  int compare(long revision) {
    var cluster = store.cluster();
    var voters = cluster.members().stream().filter(member -> !member.learner()).toList();
    var asked =
        voters.stream()
            .filter(voter -> voter.id() != memberId)
            .map(voter -> ask(cluster, voter, revision))
            .toList();
    var own = asked.isEmpty() ? Optional.<HashResponse>empty() : hash(revision);
    if (own.isEmpty()) {
      return 0;
    }
    int ownHash = own.get().getHash();
    var hashes =
        asked.stream()
            .flatMap(answer -> answer.join().stream())
            .filter(answer -> answer.getCompactRevision() == own.get().getCompactRevision())
            .map(HashResponse::getHash)
            .toList();
    for (int other : Set.copyOf(hashes)) {
      if (other != ownHash) {
        int count = Collections.frequency(hashes, other);
        var finding =
            "the keys of this member differ from those of %d of %d voters at revision %d"
                .formatted(count, voters.size(), revision);
        if (count >= Quorum.majority(voters.size())) {
          throw new DivergenceException(finding);
        }
        LOG.errorf("%s; compare them with etcdctl endpoint hashkv --cluster", finding);
      }
    }
    return Collections.frequency(hashes, ownHash);
  }

  private CompletableFuture<Optional<HashResponse>> ask(
      ClusterState cluster, Member voter, long revision) {
    var answer = new CompletableFuture<Optional<HashResponse>>();
    PeerAddress.first(voter.peerUrls())
        .ifPresentOrElse(
            at -> others.hash(at, revision, answer::complete),
            () -> answer.complete(Optional.empty()));
    return answer.thenApply(
        said ->
            said.filter(
                hash -> hash.getClusterId() == cluster.id() && hash.getMemberId() == voter.id()));
  }

  /** Returns empty if this member does not have the revision. */
  private Optional<HashResponse> hash(long revision) {
    return store.historyHash(revision) instanceof Outcome.Done(HashKVResponse found)
        ? Optional.of(
            HashResponse.newBuilder()
                .setClusterId(store.cluster().id())
                .setMemberId(memberId)
                .setCompactRevision(found.getCompactRevision())
                .setHash(found.getHash())
                .build())
        : Optional.empty();
  }

  /** Answers another member. Returns at once. */
  void answer(long revision, StreamObserver<HashResponse> call) {
    try {
      answers.execute(
          () -> {
            try {
              call.onNext(hash(revision).orElseThrow(Status.OUT_OF_RANGE::asRuntimeException));
              call.onCompleted();
            } catch (RuntimeException e) {
              call.onError(e);
            }
          });
    } catch (RejectedExecutionException e) {
      call.onError(Status.RESOURCE_EXHAUSTED.asException());
    }
  }

  @Override
  public void close() {
    answers.shutdown();
  }
}
