package dev.kelvin.peer;

import com.google.protobuf.ByteString;
import dev.kelvin.proto.amnesia.SessionReport;
import java.util.BitSet;
import java.util.List;

/** A message between two nodes of a cluster. */
public sealed interface PeerMessage {
  long from();

  long to();

  /**
   * A message of the Raft core.
   *
   * @param stamp of the session between sender and receiver
   */
  record Consensus(dev.kelvin.raft.Message message, long stamp) implements PeerMessage {
    /** The stamp of a message in a frame format without sessions. */
    public static final long UNSTAMPED = 0;

    public Consensus(dev.kelvin.raft.Message message) {
      this(message, UNSTAMPED);
    }

    @Override
    public long from() {
      return message.from();
    }

    @Override
    public long to() {
      return message.to();
    }
  }

  /**
   * Commands that the sender received from clients and that the receiver, as the leader, proposes.
   *
   * @param term the term in which the sender believes that the receiver leads. The receiver refuses
   *     the commands in any other term. So once an entry of a later term has been applied, a
   *     forwarded command that has not been applied is in no log.
   * @param membership whether the only command changes the membership
   * @param requests the numbers of the requests, in the order of {@code commands}
   */
  record Forward(
      long from, long to, long term, boolean membership, long[] requests, List<byte[]> commands)
      implements PeerMessage {}

  /**
   * The receiver of a {@link Forward} did not propose any of these commands and will not do so.
   *
   * @param term the term of the {@link Forward}. It distinguishes a late refusal from the refusal
   *     of a later {@link Forward} with the same request.
   */
  record ForwardRefused(long from, long to, long term, Reason reason, long[] requests)
      implements PeerMessage {}

  /**
   * Asks up to which entry the clients of the receiver may have seen the log.
   *
   * @param context repeated in the answer
   * @param removals how many members the cluster has removed, as far as the sender knows
   */
  record ExposureRequest(long from, long to, long context, int removals) implements PeerMessage {}

  /**
   * @param index {@link Long#MAX_VALUE} if the sender cannot tell
   */
  record ExposureResponse(long from, long to, long context, long index) implements PeerMessage {}

  /** A message that is not for the replica, but for the leases. */
  sealed interface OfLeases extends PeerMessage {}

  /**
   * Asks the leader for the time of leases.
   *
   * @param context repeated in the answer
   * @param renewals the places of the leases that are to be renewed
   */
  record LeaseRequest(long from, long to, long context, long[] leases, BitSet renewals)
      implements OfLeases {}

  /** Has the times in the order of the request, or none if the sender cannot tell. */
  record LeaseResponse(long from, long to, long context, long[] seconds, long[] grantedSeconds)
      implements OfLeases {}

  /** Opens or keeps the session between two members. */
  record Session(long from, long to, SessionReport report) implements PeerMessage {}

  /** Has an encoded {@code MemberReport}. */
  record Report(long from, long to, ByteString report) implements PeerMessage {}

  /** The reason why a leader does not propose forwarded commands, with its code in the message. */
  enum Reason {
    /**
     * The receiver does not lead, does not lead in that term, or is transferring its leadership.
     * The sender tries the next leader.
     */
    NOT_LEADER(0),
    OVERLOADED(1),
    /**
     * Another membership change is in progress, or a compaction makes room. The sender tries again.
     */
    CHANGE_PENDING(2),
    /** The commands would add data, and the leader's disk is short of space. */
    NO_SPACE(3);

    private final int code;

    Reason(int code) {
      this.code = code;
    }

    int code() {
      return code;
    }

    static Reason of(int code) {
      for (var reason : values()) {
        if (reason.code == code) {
          return reason;
        }
      }
      throw new MalformedMessageException("unknown refusal " + code);
    }
  }
}
