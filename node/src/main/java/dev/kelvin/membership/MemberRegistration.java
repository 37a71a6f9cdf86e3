package dev.kelvin.membership;

import dev.kelvin.config.NodeConfig;
import dev.kelvin.datadir.Identity;
import dev.kelvin.error.ApiError;
import dev.kelvin.format.Feature;
import dev.kelvin.replica.Replica;
import dev.kelvin.store.command.CommandKind;
import dev.kelvin.store.command.MemberChangeCodec;
import dev.kelvin.store.model.ClusterState;
import dev.kelvin.store.model.Member;
import dev.kelvin.store.model.MemberChange;
import dev.kelvin.store.model.Outcome;
import java.util.List;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.function.BooleanSupplier;
import java.util.function.Supplier;
import org.jboss.logging.Logger;

/**
 * Keeps the cluster's record of this member up to date. It announces the member's name, addresses
 * and format if the cluster has other ones. After a join, it makes the member a voter as soon as it
 * has caught up.
 */
public final class MemberRegistration {
  private static final Logger LOG = Logger.getLogger("kelvin.member");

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
  private final BooleanSupplier shouldGiveWay;
  private final AtomicBoolean busy = new AtomicBoolean();
  private volatile ApiError lastRefusal;

  /** When the cluster last refused what this member announces, as {@link System#nanoTime}. */
  private volatile long refusedAt = System.nanoTime() - REFUSAL_PAUSE;

  private boolean registered;

  /**
   * @param shouldGiveWay whether this member must announce itself without a peer URL for now
   */
  public MemberRegistration(
      Supplier<Identity> identity,
      Supplier<ClusterState> cluster,
      NodeConfig config,
      Replica replica,
      MemberChanges changes,
      BooleanSupplier shouldGiveWay) {
    this.identity = identity;
    this.cluster = cluster;
    this.config = config;
    this.replica = replica;
    this.changes = changes;
    this.shouldGiveWay = shouldGiveWay;
  }

  /** Whether the cluster has listed this member as it is, at some time since the start. */
  public boolean isRegistered() {
    return registered;
  }

  /**
   * Takes the next step, if one is needed. Only one thread may use this object.
   *
   * @param caughtUp whether this node has caught up at some time since the start
   */
  public void advance(boolean caughtUp) {
    var self = cluster.get().member(identity.get().memberId());
    if (self.isEmpty() || replica.status().leader() == 0 || !busy.compareAndSet(false, true)) {
      return;
    }
    // The member is announced once per process, so that later changes by an operator stay. A list
    // that is not current may show an address to which this member has now returned.
    boolean listed = registered || announced(self.get());
    registered = listed && caughtUp;
    boolean knowsUrls = caughtUp || !config.advertisedAddresses().keepPeerUrls();
    if (listed && self.get().learner() && identity.get().promote()) {
      promote();
    } else if (!listed && knowsUrls && System.nanoTime() - refusedAt >= REFUSAL_PAUSE) {
      announce();
    } else {
      busy.set(false);
    }
  }

  private boolean announced(Member self) {
    return self.incarnation() == identity.get().incarnation()
        && self.name().equals(config.name())
        && self.peerUrls().equals(peerUrls())
        && self.clientUrls().equals(config.advertisedAddresses().clientUrls())
        && self.format() == Feature.NEWEST_COMMAND_VERSION;
  }

  private List<String> peerUrls() {
    return config.advertisedAddresses().peerUrlsOf(identity.get().memberId(), cluster.get());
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
    var peerUrls = peerUrls();
    var claim =
        new MemberChange.Claim(
            identity.get().memberId(),
            identity.get().incarnation(),
            config.name(),
            shouldGiveWay.getAsBoolean() ? List.of() : peerUrls,
            config.advertisedAddresses().clientUrls(),
            Feature.NEWEST_COMMAND_VERSION);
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
                    String.join(",", peerUrls),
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
}
