package dev.kelvin.runtime;

import dev.kelvin.admin.AdminClient;
import dev.kelvin.admin.ClusterRecovery;
import dev.kelvin.config.NodeConfig;
import dev.kelvin.datadir.Identity;
import dev.kelvin.datadir.StartException;
import dev.kelvin.group.RaftGroup;
import dev.kelvin.peer.PeerAddress;
import dev.kelvin.proto.care.StatusResponse;
import java.util.concurrent.CompletableFuture;
import org.jspecify.annotations.NullMarked;

/** Keeps the copy of a disk from starting beside its original. Each would displace the other. */
@NullMarked
final class CopyCheck {
  private CopyCheck() {}

  /**
   * Asks at the member's listed address, if this node has another.
   *
   * @throws StartException if the same member answers there
   */
  static void refuseBesideOriginal(
      NodeConfig config, Identity identity, RaftGroup group, AdminClient others) {
    var cluster = group.store().cluster();
    if (cluster.member(identity.memberId()).isEmpty()) {
      // The store of a young member has made nothing durable yet.
      cluster = ClusterRecovery.membersAtEnd(group.log(), group.store(), identity.memberId());
    }
    var own = config.advertisedAddresses().peerUrlsOf(identity.memberId(), cluster);
    var listed =
        cluster
            .member(identity.memberId())
            .flatMap(member -> PeerAddress.first(member.peerUrls()))
            .filter(
                address ->
                    !address.authority().equals(PeerAddress.parse(own.getFirst()).authority()));
    if (listed.isEmpty()) {
      return;
    }
    var answer = new CompletableFuture<StatusResponse>();
    others.identify(
        listed.get(), answer::complete, _ -> answer.complete(StatusResponse.getDefaultInstance()));
    var status = answer.join();
    // The old address can lead to this node, too.
    if (status.getClusterId() == identity.clusterId()
        && status.getMemberId() == identity.memberId()
        && !own.contains(status.getPeerUrl())) {
      throw new StartException(
          "%s is a copy of the data of member %016x (%s), which runs at %s; give this node its own data, or stop that one first"
              .formatted(
                  config.dataDirectory(),
                  identity.memberId(),
                  status.getName(),
                  status.getPeerUrl()));
    }
  }
}
