package dev.kelvin.store.command;

import com.google.protobuf.InvalidProtocolBufferException;
import dev.kelvin.proto.etcdserverpb.RequestOp;
import dev.kelvin.proto.etcdserverpb.TxnRequest;
import dev.kelvin.proto.migration.ReplayRequest;
import dev.kelvin.store.model.UnknownFormatException;
import java.util.List;

/**
 * Decides which commands add data. These are refused while the disk is short of space or the space
 * quota is exceeded; all others go on.
 */
public final class GrowthCheck {
  private GrowthCheck() {}

  /**
   * Whether a command may add data: a put, the grant of a lease, or a transaction with a put in any
   * branch, nested ones included. A command that this version cannot decode counts as one that adds
   * data.
   *
   * @param data data of a log entry
   */
  public static boolean adds(CommandCodec codec, byte[] data) {
    try {
      return adds(codec.decode(data));
    } catch (UnknownFormatException | InvalidProtocolBufferException e) {
      return true;
    }
  }

  public static boolean adds(Command command) throws InvalidProtocolBufferException {
    return switch (command.kind()) {
      case PUT, TIMED_PUT, LEASE_GRANT -> true;
      case REPLAY -> adds(Payloads.parse(ReplayRequest.parser(), command.payload()));
      case TXN -> adds(Payloads.parse(TxnRequest.parser(), command.payload()));
      case DELETE_RANGE,
          COMPACT,
          MEMBER,
          LEASE_REVOKE,
          LEASE_EXPIRE,
          LEASE_CHECKPOINT,
          ALARM,
          AUTH,
          FORMAT,
          MARK,
          HOLD,
          TENANT,
          STANDBY,
          INSTALL,
          SKIP_REVISIONS,
          UNDO_PIN ->
          false;
    };
  }

  private static boolean adds(ReplayRequest request) {
    return !request.getMirror().getSnapshotPart().isEmpty()
        || request.getRecordsList().stream().anyMatch(entry -> !entry.hasCompactedRevision());
  }

  private static boolean adds(TxnRequest txn) {
    return adds(txn.getSuccessList()) || adds(txn.getFailureList());
  }

  private static boolean adds(List<RequestOp> ops) {
    for (var op : ops) {
      if (op.hasRequestPut() || op.hasRequestTxn() && adds(op.getRequestTxn())) {
        return true;
      }
    }
    return false;
  }
}
