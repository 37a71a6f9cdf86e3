package dev.kelvin.store.etcd;

import com.google.protobuf.InvalidProtocolBufferException;
import com.google.protobuf.UnknownFieldSet;
import dev.kelvin.proto.etcdfiles.WalEntry;
import dev.kelvin.proto.etcdfiles.WalMetadata;
import dev.kelvin.proto.etcdfiles.WalRecord;
import java.io.BufferedInputStream;
import java.io.DataInputStream;
import java.io.EOFException;
import java.io.IOException;
import java.nio.channels.Channels;
import java.nio.channels.FileChannel;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Set;
import java.util.TreeSet;

/** Finds out whether etcd's log has writes that its database lacks, as it can after a crash. */
final class EtcdWal {
  static final String REMEDY =
      "Start etcd again, stop its clients, and run etcdctl snapshot save once. Then stop all members, and restore that one file into an empty directory for each";

  private static final int METADATA = 1;
  private static final int ENTRY = 2;
  private static final int MAX_RECORD_BYTES = 34 << 20;

  /** The field of a request that tells the old v2 API, which has no data in the database. */
  private static final int V2 = 2;

  /** The fields of a request that lose nothing if it is dropped. Any other field is a write. */
  private static final Set<Integer> HARMLESS =
      Set.of(
          1, 100, // ID and header
          3, // range
          10, // alarms stay behind
          11, // the time left of leases, which start again
          1012, 1013, 1102, 1106, 1107, 1202, // logins, and reads of users and roles
          1300, 1301, 1302, 9900); // versions and attributes of the members

  /** etcd 3.4 writes its effect to the database, but does not note the entry as applied. */
  private static final int AUTH_ENABLE = 1000;

  private final long appliedIndex;
  private final boolean authEnabled;
  private long member;
  private long lastIndex;
  private int memberChanges;
  private boolean laterWrites;

  private EtcdWal(long appliedIndex, boolean authEnabled) {
    this.appliedIndex = appliedIndex;
    this.authEnabled = authEnabled;
  }

  /**
   * @param appliedIndex the last entry that the database has noted as applied
   * @param authEnabled whether the database has authentication on
   * @throws UnusableFileException if etcd runs, or if the database may lack something
   */
  static EtcdWal check(Path database, long appliedIndex, boolean authEnabled) throws IOException {
    var log = new EtcdWal(appliedIndex, authEnabled);
    var directory = database.resolveSibling("../wal").normalize();
    var files = new TreeSet<Path>();
    if (Files.isDirectory(directory)) {
      try (var found = Files.newDirectoryStream(directory, "*.wal")) {
        found.forEach(files::add);
      }
    }
    for (var file : files) {
      log.read(file);
    }
    if (log.lastIndex < Math.max(1, appliedIndex)) {
      throw new UnusableFileException(
          database,
          "cannot be checked, because its log is not in %s, or not all of it. If it is elsewhere, give kelvin etcd --wal-dir. Otherwise: %s"
              .formatted(directory, REMEDY));
    }
    if (log.laterWrites) {
      throw new UnusableFileException(
          database,
          "may lack the last writes: it has entry %d, and its log goes on to %d. %s"
              .formatted(appliedIndex, log.lastIndex, REMEDY));
    }
    return log;
  }

  /** Whether no etcd has run on the log since {@code etcdutl snapshot restore} made it. */
  boolean isRestored() {
    return lastIndex == memberChanges;
  }

  /** The ID of the member that wrote the log. */
  long member() {
    return member;
  }

  int memberChanges() {
    return memberChanges;
  }

  private void read(Path file) throws IOException {
    long at = 0;
    try (var channel = FileChannel.open(file)) {
      if (channel.tryLock(0, Long.MAX_VALUE, true) == null) {
        throw new UnusableFileException(file, "is in use: stop etcd first");
      }
      var in = new DataInputStream(new BufferedInputStream(Channels.newInputStream(channel)));
      for (long size = channel.size(); at < size; ) {
        // The highest byte is about the padding.
        long length = Long.reverseBytes(in.readLong()) << 8 >>> 8;
        if (length == 0) {
          return;
        }
        if (length > MAX_RECORD_BYTES) {
          throw new EOFException();
        }
        var padded = new byte[Math.ceilDiv((int) length, Long.BYTES) * Long.BYTES];
        in.readFully(padded);
        var record = WalRecord.parser().parseFrom(padded, 0, (int) length);
        if (record.getType() == ENTRY) {
          add(WalEntry.parseFrom(record.getData()));
        } else if (record.getType() == METADATA) {
          member = WalMetadata.parseFrom(record.getData()).getMember();
        }
        at += Long.BYTES + (long) padded.length;
      }
    } catch (EOFException | InvalidProtocolBufferException e) {
      throw new UnusableFileException(file, "is damaged at byte %d. %s".formatted(at, REMEDY));
    }
  }

  private void add(WalEntry entry) throws InvalidProtocolBufferException {
    lastIndex = entry.getIndex();
    if (entry.getType() != 0) {
      memberChanges++;
    } else if (entry.getIndex() > appliedIndex) {
      var fields = UnknownFieldSet.parseFrom(entry.getData()).asMap().keySet();
      laterWrites |= !fields.contains(V2) && !fields.stream().allMatch(this::isHarmless);
    }
  }

  private boolean isHarmless(int field) {
    return HARMLESS.contains(field) || (field == AUTH_ENABLE && authEnabled);
  }
}
