package dev.kelvin.peer;

import com.google.protobuf.ByteString;
import dev.kelvin.peer.Transport.Receiver;
import dev.kelvin.proto.peer.Stamps;
import io.grpc.Status;
import java.util.Optional;
import java.util.function.Supplier;

/**
 * Passes messages of other members to the Raft core, as long as their senders are admitted.
 *
 * @param receiver returns null while this node is not a member
 */
public record MessageDelivery(PeerGate gate, MemberProofs proofs, Supplier<Receiver> receiver) {
  /**
   * Delivers the messages of a frame.
   *
   * @return the reason to end the stream on which the frame came; empty if the stream goes on
   */
  Optional<Status> deliver(
      PeerIdentity remote, long to, ByteString frame, Stamps stamps, PeerMeter meter) {
    // The sender may have been removed since the stream began. It may have no other way to learn
    // this.
    var refusal = gate.refuse(remote, to);
    if (refusal.isPresent()) {
      return refusal;
    }
    meter.received(frame.size());
    meter.distance.received(stamps, System.nanoTime());
    meter.shortOfSpace = stamps.getShortOfSpace();
    var receiving = receiver.get();
    if (receiving == null) {
      return Optional.empty();
    }
    try {
      for (var message : MessageCodec.decode(frame)) {
        if (message.from() == remote.member() && message.to() == to) {
          receiving.receive(message);
        }
      }
      return Optional.empty();
    } catch (MalformedMessageException e) {
      return Optional.of(Status.INVALID_ARGUMENT.withDescription(e.getMessage()));
    }
  }
}
