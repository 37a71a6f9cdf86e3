package dev.kelvin.server;

import dev.kelvin.admin.LeaderAddresses;
import dev.kelvin.error.ApiError;
import dev.kelvin.group.IdleMember;
import dev.kelvin.group.MemberMetrics;
import dev.kelvin.lease.LeaseTimes;
import dev.kelvin.membership.MemberChanges;
import dev.kelvin.membership.NodeState;
import dev.kelvin.memory.Plans;
import dev.kelvin.peer.PeerMeters;
import dev.kelvin.proto.care.ActivityResponse;
import dev.kelvin.proto.care.StatusResponse;
import dev.kelvin.proto.care.Vitals;
import dev.kelvin.runtime.LocalMember;
import dev.kelvin.runtime.Node;
import dev.kelvin.store.Reader;
import dev.kelvin.store.model.ClusterState;
import dev.kelvin.store.model.Member;
import dev.kelvin.store.model.MemberChange;
import dev.kelvin.watch.WatchLimits;
import dev.kelvin.watch.Watches;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.function.Consumer;
import java.util.function.Supplier;

/** A node for tests of the servers. Tests set what it answers; it has no log and no disk. */
public final class FakeNode implements Node {
  public static final long CLUSTER = 0xc1;
  public static final long MEMBER = 0xfedcba9876543210L;
  public static final long TERM = 7;
  public static final long POOL_BYTES = 32 << 20;

  public final FakeStore store = new FakeStore();
  public final FakeReplica replica = new FakeReplica(store);

  public volatile NodeState state = NodeState.VOTER;

  /** Milliseconds, as in {@link #leaderSilenceMillis}. */
  public volatile long silence;

  /** Milliseconds, as in {@link #caughtUpAgoMillis}. */
  public volatile long caughtUpAgo;

  /** Whether the store is still empty. */
  public volatile boolean joining;

  /** Serves the reads. */
  public volatile Reader reader = store;

  /** The answer to who leads. */
  public volatile Optional<LeaderAddresses.Leader> otherLeader = Optional.empty();

  /** The result of every invitation. */
  public volatile Optional<ApiError> invited = Optional.empty();

  /** The result of every transfer of leadership. */
  public volatile Optional<ApiError> transferred = Optional.empty();

  public volatile int defragmentations;

  private final Watches watches =
      new Watches(
          store, new WatchLimits(16 << 20, 256 << 10, 1 << 20, 16 << 20, Plans.fixed(POOL_BYTES)));
  private final LeaseTimes leaseTimes = new FakeLeaseTimes(replica, store);
  private final MemberMetrics metrics = IdleMember.metrics(store);

  @Override
  public NodeState state() {
    return state;
  }

  @Override
  public String name() {
    return "fake";
  }

  @Override
  public String version() {
    return "fake";
  }

  @Override
  public boolean demandsCertificates() {
    return false;
  }

  @Override
  public boolean compactsAutomatically() {
    return false;
  }

  @Override
  public long memberId() {
    return MEMBER;
  }

  @Override
  public long clusterId() {
    return CLUSTER;
  }

  @Override
  public long incarnation() {
    return 1;
  }

  @Override
  public Optional<LocalMember> member() {
    return state == NodeState.WAITING || state == NodeState.REMOVED
        ? Optional.empty()
        : Optional.of(
            new LocalMember(
                replica,
                reader,
                watches,
                leaseTimes,
                metrics.clients().holders(),
                metrics,
                _ -> Long.MAX_VALUE));
  }

  @Override
  public PeerMeters peerMeters() {
    return new PeerMeters();
  }

  @Override
  public CompletableFuture<Optional<ApiError>> defragment() {
    defragmentations++;
    return CompletableFuture.completedFuture(Optional.empty());
  }

  @Override
  public void trimMemory(long keptBytes) {
    throw new AssertionError("no server trims memory");
  }

  @Override
  public MemberChanges changes() {
    return new MemberChanges() {
      @Override
      public void change(MemberChange change, Answer answer) {
        throw new UnsupportedOperationException("no test changes members");
      }

      @Override
      public void transfer(long to, Consumer<Optional<ApiError>> answer) {
        answer.accept(transferred);
      }
    };
  }

  @Override
  public void invite(String name, String address, Consumer<Optional<ApiError>> answer) {
    answer.accept(invited);
  }

  @Override
  public void leader(Consumer<Optional<LeaderAddresses.Leader>> answer) {
    answer.accept(otherLeader);
  }

  @Override
  public ClusterState cluster() {
    if (joining) {
      return ClusterState.EMPTY;
    }
    var self =
        new Member(
            MEMBER,
            "fake",
            List.of("http://127.0.0.1:2380"),
            List.of("http://127.0.0.1:2379"),
            state == NodeState.LEARNER,
            1,
            1);
    return new ClusterState(CLUSTER, List.of(self), Set.of(), List.of());
  }

  @Override
  public long caughtUpAgoMillis() {
    return caughtUpAgo;
  }

  @Override
  public long awayMillis() {
    return 0;
  }

  @Override
  public long leaderSilenceMillis() {
    return silence;
  }

  @Override
  public CompletableFuture<Map<Long, StatusResponse>> statuses() {
    return CompletableFuture.completedFuture(Map.of());
  }

  @Override
  public CompletableFuture<Map<Long, ActivityResponse>> activities() {
    return CompletableFuture.completedFuture(Map.of());
  }

  @Override
  public void vitalsFrom(Supplier<Optional<Vitals>> source) {}

  @Override
  public boolean leaderIsShortOfSpace() {
    return false;
  }
}
