package dev.kelvin.store.command;

import com.google.protobuf.CodedInputStream;
import com.google.protobuf.InvalidProtocolBufferException;
import com.google.protobuf.UnsafeByteOperations;
import com.google.protobuf.WireFormat;
import dev.kelvin.auth.AuthState;
import dev.kelvin.auth.Principal;
import dev.kelvin.error.ApiError;
import dev.kelvin.format.Feature;
import dev.kelvin.proto.care.SwitchFormatRequest;
import dev.kelvin.proto.journal.JournalState;
import dev.kelvin.proto.migration.ReplayRequest;
import dev.kelvin.proto.standby.InstallRequest;
import dev.kelvin.proto.standby.StandbyCommand;
import dev.kelvin.proto.tenant.TenantCommand;
import dev.kelvin.store.model.ClusterState;
import dev.kelvin.store.model.Journals;
import dev.kelvin.store.model.UnknownFormatException;
import java.io.IOException;
import java.lang.invoke.MethodHandles;
import java.lang.invoke.VarHandle;
import java.nio.ByteOrder;
import java.nio.charset.StandardCharsets;

/**
 * Encodes and decodes the data of log entries. {@link Command} describes the layout.
 *
 * <p>Stateless. The members of a cluster may run different releases, so each entry is written in
 * the oldest version that can express it ({@link #version}). A cluster of format 1 without users
 * and roles has only entries of version 1.
 */
public final class CommandCodec {
  private static final int EXTENSION = 26;
  private static final int HEADER = EXTENSION + 2;
  private static final byte[] NONE = {};
  private static final VarHandle LONG =
      MethodHandles.byteArrayViewVarHandle(long[].class, ByteOrder.BIG_ENDIAN);
  private static final CommandCodec STANDARD = new CommandCodec(Feature.NEWEST_COMMAND_VERSION);
  private static final CommandKind[] KINDS = kinds();

  private final int newest;

  /**
   * @param newest the newest version that {@link #decode} takes, up to {@link
   *     Feature#NEWEST_COMMAND_VERSION}
   */
  public CommandCodec(int newest) {
    this.newest = newest;
  }

  /** The codec of this release. */
  public static CommandCodec standard() {
    return STANDARD;
  }

  /** Returns the format version in which a command is written. */
  public static int version(CommandKind kind, Principal client, byte[] payload) {
    return switch (kind) {
      case FORMAT -> ofSwitch(payload);
      case MARK, HOLD -> Feature.JOURNAL.commandVersion();
      case REPLAY -> ofReplay(payload);
      case TENANT -> ofTenantChange(payload);
      case STANDBY -> ofRoleChange(payload);
      case INSTALL -> ofInstall(payload);
      case SKIP_REVISIONS -> Feature.RESTORED_VOLUMES.commandVersion();
      case UNDO_PIN -> Feature.UNDO_PINS.commandVersion();
      case AUTH -> Feature.USERS.commandVersion();
      default -> client.isNobody() ? 1 : Feature.USERS.commandVersion();
    };
  }

  /** A release that cannot follow a switch must stop at its entry, and not just refuse it. */
  private static int ofSwitch(byte[] payload) {
    try {
      return Math.max(
          Feature.JOURNAL.commandVersion(),
          Feature.commandVersionOf(SwitchFormatRequest.parseFrom(payload).getClusterFormat()));
    } catch (InvalidProtocolBufferException e) {
      return Feature.JOURNAL.commandVersion();
    }
  }

  /** An earlier release would drop a read limit, also one of 0, and then store another row. */
  private static int ofTenantChange(byte[] payload) {
    try {
      var command = TenantCommand.parseFrom(payload);
      var tenant = command.hasAdd() ? command.getAdd() : command.getSet();
      return (tenant.hasMaxReadBytesPerSecond() ? Feature.READ_LIMITS : Feature.TENANTS)
          .commandVersion();
    } catch (InvalidProtocolBufferException e) {
      return Feature.TENANTS.commandVersion();
    }
  }

  /** An earlier release would drop the parts of an event, and keep another epoch. */
  private static int ofReplay(byte[] payload) {
    // The records are skipped, because a request can have thousands.
    var in = CodedInputStream.newInstance(payload);
    try {
      for (int tag = in.readTag(); tag != 0; tag = in.readTag()) {
        if (WireFormat.getTagFieldNumber(tag) == ReplayRequest.EXTENDED_FIELD_NUMBER) {
          return Feature.PRIMARY_RECORD.commandVersion();
        }
        in.skipField(tag);
      }
    } catch (IOException e) {
      // The store refuses it.
    }
    return Feature.JOURNAL.commandVersion();
  }

  /** An earlier release would refuse a snapshot that the other members install. */
  private static int ofInstall(byte[] payload) {
    try {
      boolean extended = InstallRequest.parseFrom(payload).getExtended();
      return (extended ? Feature.SKIPPED_REVISIONS : Feature.STANDBY).commandVersion();
    } catch (InvalidProtocolBufferException e) {
      return Feature.STANDBY.commandVersion();
    }
  }

  /** An earlier release would go on at another revision after a failover, or drop a record. */
  private static int ofRoleChange(byte[] payload) {
    try {
      var command = StandbyCommand.parseFrom(payload);
      if (command.hasBinding() || command.getDemotion().getEndsRecord()) {
        return Feature.PRIMARY_RECORD.commandVersion();
      }
      boolean skips = command.getPromotion().getNextRevision() != 0;
      return (skips ? Feature.SKIPPED_REVISIONS : Feature.STANDBY).commandVersion();
    } catch (InvalidProtocolBufferException e) {
      return Feature.STANDBY.commandVersion();
    }
  }

  /** Encodes the data of an entry that a node proposes on its own behalf. */
  public byte[] encode(
      CommandKind kind, long origin, long incarnation, long request, byte[] payload) {
    return encode(kind, origin, incarnation, request, Principal.NOBODY, payload);
  }

  /** Encodes an entry's data. */
  public byte[] encode(
      CommandKind kind,
      long origin,
      long incarnation,
      long request,
      Principal client,
      byte[] payload) {
    int version = version(kind, client, payload);
    var extension = version == 1 ? NONE : extension(client);
    var data = new byte[HEADER + extension.length + payload.length];
    data[0] = (byte) version;
    data[1] = (byte) kind.code();
    LONG.set(data, 2, origin);
    LONG.set(data, 10, incarnation);
    LONG.set(data, 18, request);
    int extensionBytes =
        isExplained(version, kind)
            ? Math.max(0, payload.length - LeaseCommand.Expire.FIXED_BYTES)
            : extension.length;
    data[EXTENSION] = (byte) (extensionBytes >> 8);
    data[EXTENSION + 1] = (byte) extensionBytes;
    System.arraycopy(extension, 0, data, HEADER, extension.length);
    System.arraycopy(payload, 0, data, HEADER + extension.length, payload.length);
    return data;
  }

  private static boolean isExplained(int version, CommandKind kind) {
    return version == 1 && kind == CommandKind.LEASE_EXPIRE;
  }

  private static byte[] extension(Principal client) {
    var user = client.user().getBytes(StandardCharsets.UTF_8);
    var extension = new byte[Long.BYTES + user.length];
    if (extension.length > 0xffff) {
      throw new IllegalArgumentException("name of a user with " + user.length + " bytes");
    }
    LONG.set(extension, 0, client.revision());
    System.arraycopy(user, 0, extension, Long.BYTES, user.length);
    return extension;
  }

  /**
   * @throws UnknownFormatException for a version or kind that this codec does not read
   */
  public Command decode(byte[] data) {
    if (data.length < HEADER) {
      throw new UnknownFormatException("entry of " + data.length + " bytes has no command header");
    }
    int version = data[0] & 0xff;
    if (version < 1 || version > newest) {
      throw new UnknownFormatException(
          "entry of format version " + version + UnknownFormatException.REMEDY);
    }
    var kind = KINDS[data[1] & 0xff];
    if (kind == null) {
      throw new UnknownFormatException(
          "entry with a command of kind " + (data[1] & 0xff) + UnknownFormatException.REMEDY);
    }
    int extensionBytes = (data[EXTENSION] & 0xff) << 8 | data[EXTENSION + 1] & 0xff;
    int payload = HEADER + (isExplained(version, kind) ? 0 : extensionBytes);
    if (payload > data.length || version > 1 && payload < HEADER + Long.BYTES) {
      throw new UnknownFormatException("command header does not fit its entry");
    }
    return new Command(
        version,
        kind,
        (long) LONG.get(data, 2),
        (long) LONG.get(data, 10),
        (long) LONG.get(data, 18),
        version == 1 ? Principal.NOBODY : client(data, payload),
        UnsafeByteOperations.unsafeWrap(data, payload, data.length - payload));
  }

  public static boolean hasKind(byte[] data, CommandKind kind) {
    return data.length >= HEADER && data[1] == kind.code();
  }

  /** Returns a copy of the payload of an entry that this release has encoded. */
  public static byte[] payload(byte[] data) {
    return STANDARD.decode(data).payload().toByteArray();
  }

  private static Principal client(byte[] data, int payload) {
    int user = HEADER + Long.BYTES;
    return new Principal(
        new String(data, user, payload - user, StandardCharsets.UTF_8),
        (long) LONG.get(data, HEADER));
  }

  private static CommandKind[] kinds() {
    var kinds = new CommandKind[256];
    for (var kind : CommandKind.values()) {
      kinds[kind.code()] = kind;
    }
    return kinds;
  }

  /** Returns the refusal of a command if a member cannot read its format version; or null. */
  public static ApiError refusal(int version, ClusterState cluster) {
    for (var member : cluster.members()) {
      if (member.format() < version) {
        return ApiError.failedPrecondition(
            "member %016x (%s) runs an earlier release; upgrade it first"
                .formatted(member.id(), member.name()));
      }
    }
    return null;
  }

  /** Returns the refusal of a node that reads entries up to a format version; or null. */
  public static ApiError admission(int version, AuthState users, JournalState journal) {
    if (users.used() && version < Feature.USERS.commandVersion()) {
      return ApiError.MEMBER_TOO_OLD;
    }
    int needed = Journals.isOn(journal) ? Feature.commandVersionOf(journal.getClusterFormat()) : 0;
    if (journal.getSkipsCount() > 0) {
      needed = Feature.SKIPPED_REVISIONS.commandVersion();
    }
    if (journal.getStandby().hasRecord()) {
      needed = Feature.PRIMARY_RECORD.commandVersion();
    }
    if (journal.getUndoPinsCount() > 0) {
      needed = Feature.UNDO_PINS.commandVersion();
    }
    return version < needed ? ApiError.FORMAT_TOO_NEW : null;
  }
}
