package dev.kelvin.membership;

import dev.kelvin.config.NodeConfig;
import dev.kelvin.datadir.Identity;
import dev.kelvin.error.ApiError;
import dev.kelvin.replica.Replica;
import dev.kelvin.store.ClusterState;
import dev.kelvin.store.CommandCodec;
import dev.kelvin.store.CommandKind;
import dev.kelvin.store.Member;
import dev.kelvin.store.MemberChange;
import dev.kelvin.store.MemberChangeCodec;
import dev.kelvin.store.Outcome;
import dev.kelvin.task.PeriodicTask;
import java.util.List;
import java.util.concurrent.Executors;
import java.util.concurrent.RejectedExecutionException;
import java.util.concurrent.ScheduledExecutorService;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.function.Supplier;
import org.jboss.logging.Logger;

/**
 * Keeps the cluster's record of this member up to date. It announces the member's name, addresses
 * and format if the cluster has other ones. After a join, it makes the member a voter as soon as it
 * has caught up. While this fails, it lets {@link MemberSearch} look for members that have moved.
 *
 * <p>It also checks regularly whether this node has caught up. The node's own status cannot show
 * this, because the node may not know the leader's latest commits.
 */
public final class MemberRegistration implements AutoCloseable {
  private static final Logger LOG = Logger.getLogger("kelvin.member");

  /** The newest entry format that this build can apply. */
  public static final int FORMAT = CommandCodec.CURRENT;

  private static final long PERIOD_MILLIS = 100;
  private static final long SEARCH_MILLIS = 2_000;
  private static final long CAUGHT_UP_PERIOD = TimeUnit.SECONDS.toNanos(1);

  /**
   * After a refusal, this member waits for this time before it announces itself again, because each
   * attempt is an entry in the log. In nanoseconds.
   */
  private static final long REFUSAL_PAUSE = TimeUnit.SECONDS.toNanos(1);

  private final Supplier<Identity> identity;
  private final Supplier<ClusterState> cluster;
  private final NodeConfig config;
  private final Replica replica;
  private final MemberChanges changes;
  private final MemberSearch search;
  private final Runnable whenCaughtUp;
  private final AtomicBoolean busy = new AtomicBoolean();
  private final AtomicBoolean asking = new AtomicBoolean();
  private volatile ApiError lastRefusal;

  /** When this node was last known to have caught up, as {@link System#nanoTime}; 0 for never. */
  private volatile long caughtUp;

  /** When the cluster last refused what this member announces, as {@link System#nanoTime}. */
  private volatile long refusedAt = System.nanoTime() - REFUSAL_PAUSE;

  private boolean said;
  private final ScheduledExecutorService timer =
      Executors.newSingleThreadScheduledExecutor(
          Thread.ofPlatform().name("kelvin-registration").daemon().factory());

  /**
   * @param whenCaughtUp called on any thread when this node has caught up for the first time; must
   *     not block
   */
  public MemberRegistration(
      Supplier<Identity> identity,
      Supplier<ClusterState> cluster,
      NodeConfig config,
      Replica replica,
      MemberChanges changes,
      MemberSearch search,
      Runnable whenCaughtUp) {
    this.identity = identity;
    this.cluster = cluster;
    this.config = config;
    this.replica = replica;
    this.changes = changes;
    this.search = search;
    this.whenCaughtUp = whenCaughtUp;
  }

  public void start() {
    PeriodicTask.start(timer, PERIOD_MILLIS, "The registration of this member", this::look);
    PeriodicTask.start(timer, SEARCH_MILLIS, "The search for members", this::searchIfCutOff);
  }

  /** Takes the next step now, instead of at the end of the period. Any thread may call this. */
  public void clusterChanged() {
    try {
      timer.execute(this::look);
    } catch (RejectedExecutionException closed) {
      LOG.debug("stopping: nothing to register");
    }
  }

  /**
   * Milliseconds since this node was last known to have applied everything that the cluster had
   * acknowledged; -1 if this has not happened since the start.
   */
  public long caughtUpAgoMillis() {
    long at = caughtUp;
    return at == 0 ? -1 : TimeUnit.NANOSECONDS.toMillis(System.nanoTime() - at);
  }

  /**
   * Starts a linearizable read. When it succeeds, this node has applied everything that the cluster
   * had acknowledged before.
   */
  private void askForPoint() {
    boolean due = caughtUp == 0 || System.nanoTime() - caughtUp >= CAUGHT_UP_PERIOD;
    if (!due || replica.status().leader() == 0 || !asking.compareAndSet(false, true)) {
      return;
    }
    long asked = System.nanoTime();
    // The timer is shut down before the replica, so the answer must not need it.
    replica.barrier(
        Runnable::run,
        new Replica.Barrier() {
          @Override
          public void reached() {
            boolean first = caughtUp == 0;
            caughtUp = asked;
            asking.set(false);
            if (first) {
              whenCaughtUp.run();
            }
          }

          @Override
          public void failed(Replica.Failure failure) {
            asking.set(false);
          }
        });
  }

  private void searchIfCutOff() {
    long ago = caughtUpAgoMillis();
    if (!said || ago < 0 || ago > SEARCH_MILLIS) {
      search.start();
    }
  }

  private void look() {
    askForPoint();
    boolean current = caughtUp != 0;
    var self = cluster.get().member(identity.get().memberId());
    if (self.isEmpty() || replica.status().leader() == 0 || !busy.compareAndSet(false, true)) {
      return;
    }
    // The member is announced once per process, so that later changes by an operator stay. A list
    // that is not current may show an address to which this member has now returned.
    boolean listed = said || announced(self.get());
    said = listed && current;
    if (listed && self.get().learner() && identity.get().promote()) {
      promote();
    } else if (!listed && System.nanoTime() - refusedAt >= REFUSAL_PAUSE) {
      announce();
    } else {
      busy.set(false);
    }
  }

  private boolean announced(Member self) {
    return self.incarnation() == identity.get().incarnation()
        && self.name().equals(config.name())
        && self.peerUrls().equals(List.of(config.advertisedAddresses().peerUrl()))
        && self.clientUrls().equals(List.of(config.advertisedAddresses().clientUrl()))
        && self.format() == FORMAT;
  }

  private void promote() {
    changes.change(
        new MemberChange.Promote(identity.get().memberId()),
        new MemberChanges.Answer() {
          @Override
          public void done(Member member, List<Member> members) {
            LOG.info("caught up: this node is a voter now");
            busy.set(false);
          }

          @Override
          public void refused(ApiError refusal) {
            // A voter asks again until it has applied its promotion.
            if (!refusal.equals(lastRefusal) && !refusal.equals(ApiError.MEMBER_NOT_LEARNER)) {
              LOG.infof("not a voter yet: %s", refusal.text());
            }
            lastRefusal = refusal;
            busy.set(false);
          }
        });
  }

  private void announce() {
    var peerUrl = config.advertisedAddresses().peerUrl();
    var claim =
        new MemberChange.Claim(
            identity.get().memberId(),
            identity.get().incarnation(),
            config.name(),
            search.shouldGiveWay() ? List.of() : List.of(peerUrl),
            List.of(config.advertisedAddresses().clientUrl()),
            FORMAT);
    replica.propose(
        CommandKind.MEMBER,
        MemberChangeCodec.encode(claim),
        Runnable::run,
        new Replica.Completion() {
          @Override
          public void done(Outcome outcome) {
            if (outcome instanceof Outcome.Failed(var error)) {
              if (!error.equals(lastRefusal)) {
                LOG.warnf(
                    "the cluster refuses to list this member at %s: %s%s",
                    peerUrl,
                    error.text(),
                    error.equals(ApiError.PEER_URL_EXISTS)
                        ? ". The member with that address must move or be removed first"
                        : "");
              }
              lastRefusal = error;
              refusedAt = System.nanoTime();
            }
            busy.set(false);
          }

          @Override
          public void failed(Replica.Failure failure) {
            busy.set(false);
          }
        });
  }

  @Override
  public void close() {
    timer.shutdownNow();
  }
}
