package dev.kelvin.peer;

import io.grpc.Status;
import java.util.Optional;

/** Decides which peers may connect. Thread-safe. */
public interface PeerGate {
  /**
   * Checks a peer that connects or sends something.
   *
   * @param remote the identity that the peer claims
   * @param to the member that the peer wants to reach
   * @return the reason for a refusal, which the peer logs; empty if the peer is admitted. {@link
   *     Status.Code#PERMISSION_DENIED} tells the peer that it was removed from this cluster.
   */
  Optional<Status> refuse(PeerIdentity remote, long to);

  /** The incarnation of this node's own data directory. */
  long incarnation();
}
