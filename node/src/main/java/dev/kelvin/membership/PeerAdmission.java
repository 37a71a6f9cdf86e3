package dev.kelvin.membership;

import dev.kelvin.datadir.Identity;
import dev.kelvin.peer.PeerGate;
import dev.kelvin.peer.PeerIdentity;
import dev.kelvin.store.model.ClusterState;
import io.grpc.Status;
import java.util.Optional;
import java.util.function.Supplier;

/**
 * Decides which peers may send Raft messages to this node. A peer must belong to the same cluster
 * and address this member. A peer is refused if it was removed, or if another data directory has
 * claimed its identity. An unknown member is admitted, because this node's list of members may be
 * old.
 */
public final class PeerAdmission implements PeerGate {
  private final Supplier<Identity> self;
  private final Supplier<ClusterState> cluster;

  public PeerAdmission(Supplier<Identity> self, Supplier<ClusterState> cluster) {
    this.self = self;
    this.cluster = cluster;
  }

  @Override
  public Optional<Status> refuse(PeerIdentity remote, long to) {
    var known = cluster.get();
    var identity = self.get();
    if (!identity.isMember() || identity.removed()) {
      return refusal("this node is not a member of any cluster");
    }
    if (remote.clusterId() != identity.clusterId()) {
      return refusal(
          known.ancestors().contains(remote.clusterId())
              ? "this is cluster %016x%s"
                  .formatted(identity.clusterId(), recoveredFrom(remote.clusterId()))
              : "this is cluster %016x, not %016x"
                  .formatted(identity.clusterId(), remote.clusterId()));
    }
    if (to != identity.memberId()) {
      return refusal("this is member %016x, not %016x".formatted(identity.memberId(), to));
    }
    if (known.removed().contains(remote.member())) {
      return Optional.of(removal(remote.member()));
    }
    return known
        .member(remote.member())
        .filter(m -> m.incarnation() != 0 && m.incarnation() != remote.incarnation())
        .flatMap(
            m ->
                refusal(
                    "member %016x is another data directory's identity"
                        .formatted(remote.member())));
  }

  @Override
  public long incarnation() {
    return self.get().incarnation();
  }

  /**
   * Returns whether a member was refused because it was removed. The status code alone does not
   * prove this: a proxy in front of the other node, or another server at its address, may answer
   * with the same code.
   */
  public static boolean saysRemoved(Status refusal, long member) {
    var removal = removal(member);
    return refusal.getCode() == removal.getCode()
        && removal.getDescription().equals(refusal.getDescription());
  }

  /** Returns whether a member was refused because its cluster was recovered as a new one. */
  public static boolean saysRecovered(Status refusal, long cluster) {
    return refusal.getCode() == Status.Code.FAILED_PRECONDITION
        && String.valueOf(refusal.getDescription()).endsWith(recoveredFrom(cluster));
  }

  /** Members of all versions exchange this text, so it must not change. */
  private static String recoveredFrom(long cluster) {
    return ", not %016x, which it was recovered from: empty that data directory and join"
        .formatted(cluster);
  }

  private static Status removal(long member) {
    return Status.PERMISSION_DENIED.withDescription("member %016x was removed".formatted(member));
  }

  private static Optional<Status> refusal(String why) {
    return Optional.of(Status.FAILED_PRECONDITION.withDescription(why));
  }
}
