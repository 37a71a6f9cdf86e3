package dev.kelvin.store.apply;

import com.google.protobuf.InvalidProtocolBufferException;
import dev.kelvin.error.ApiError;
import dev.kelvin.proto.etcdserverpb.TxnRequest;
import dev.kelvin.store.command.Command;
import dev.kelvin.store.command.GrowthCheck;
import dev.kelvin.store.command.Payloads;
import dev.kelvin.store.model.Alarm;
import dev.kelvin.store.rocks.RowFormat;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;

/**
 * The alarms that are raised as of the last applied entry. Which commands are refused depends only
 * on them, so all members refuse the same commands. Immutable.
 */
public final class Alarms {
  /**
   * Key of the row. Its value is the number of alarms (4 bytes), then the member (8) and type (4)
   * of each.
   */
  public static final byte[] ROW = RowFormat.meta("alarms");

  /**
   * Limit on the number of alarms. More can only be a client's mistake, because there are two types
   * and few members.
   */
  public static final int MOST = 1000;

  private static final Comparator<Alarm> ORDER =
      Comparator.<Alarm, Long>comparing(Alarm::member, Long::compareUnsigned)
          .thenComparing(Alarm::type);

  static final Alarms NONE = new Alarms(List.of());

  private final List<Alarm> standing;
  private final boolean noSpace;
  private final boolean corrupt;

  public Alarms(List<Alarm> standing) {
    this.standing = standing.stream().sorted(ORDER).toList();
    noSpace = standing.stream().anyMatch(alarm -> alarm.type() == Alarm.NOSPACE);
    corrupt = standing.stream().anyMatch(alarm -> alarm.type() == Alarm.CORRUPT);
  }

  /** Sorted by member ID, then by type. */
  public List<Alarm> list() {
    return standing;
  }

  boolean full() {
    return standing.size() >= MOST;
  }

  Alarms with(Alarm alarm) {
    if (standing.contains(alarm)) {
      return this;
    }
    var more = new ArrayList<>(standing);
    more.add(alarm);
    return new Alarms(more);
  }

  Alarms without(Alarm alarm) {
    var fewer = new ArrayList<>(standing);
    return fewer.remove(alarm) ? new Alarms(fewer) : this;
  }

  /**
   * Returns the error with which a command is refused because of these alarms, or null. As in etcd,
   * CORRUPT forbids every change of data, and NOSPACE forbids commands that add data.
   */
  ApiError refusal(Command command) throws InvalidProtocolBufferException {
    if (corrupt && changes(command)) {
      return ApiError.CORRUPT;
    }
    return noSpace && GrowthCheck.adds(command) ? ApiError.NO_SPACE : null;
  }

  static boolean changes(Command command) throws InvalidProtocolBufferException {
    return switch (command.kind()) {
      case PUT, TIMED_PUT, DELETE_RANGE, COMPACT, LEASE_GRANT, LEASE_REVOKE, LEASE_EXPIRE -> true;
      case REPLAY -> GrowthCheck.adds(command);
      case TXN -> !ReadOnlyTxn.onlyReads(Payloads.parse(TxnRequest.parser(), command.payload()));
      case LEASE_CHECKPOINT,
          ALARM,
          MEMBER,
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

  public byte[] encode() {
    var row = ByteBuffer.allocate(4 + 12 * standing.size()).putInt(standing.size());
    standing.forEach(alarm -> row.putLong(alarm.member()).putInt(alarm.type()));
    return row.array();
  }

  /**
   * @param row null for a database that never had an alarm
   */
  public static Alarms decode(byte[] row) {
    if (row == null) {
      return NONE;
    }
    var bytes = ByteBuffer.wrap(row);
    var alarms = new ArrayList<Alarm>();
    for (int i = bytes.getInt(); i > 0; i--) {
      alarms.add(new Alarm(bytes.getLong(), bytes.getInt()));
    }
    return new Alarms(alarms);
  }
}
