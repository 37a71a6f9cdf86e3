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
import java.util.Collections;
import java.util.Set;
import java.util.TreeSet;
import org.jboss.logging.Logger;

/** Finds out whether etcd's log has writes that its database lacks, as it can after a crash. */
final class EtcdWal {
  static final String REMEDY =
      "Start etcd again, run etcdctl snapshot save, and restore that file into an empty directory";

  private static final Logger LOG = Logger.getLogger("kelvin.member");
  private static final int METADATA = 1;
  private static final int ENTRY = 2;
  private static final int MAX_RECORD_BYTES = 34 << 20;

  /** The field of a request that tells the old v2 API, which has no data in the database. */
  private static final int V2 = 2;

  /** The fields of requests that change keys or leases. */
  private static final Set<Integer> WRITES = Set.of(4, 5, 6, 7, 8, 9);

  private static final Set<Integer> USER_CHANGES =
      Set.of(1000, 1011, 1100, 1103, 1104, 1105, 1200, 1203, 1204);

  private final long appliedIndex;
  private long member;
  private long lastIndex;
  private int memberChanges;
  private boolean laterWrites;
  private boolean laterUserChanges;

  private EtcdWal(long appliedIndex) {
    this.appliedIndex = appliedIndex;
  }

  /**
   * @param appliedIndex the last entry that the database has noted as applied
   * @param notesUsers whether it notes changes of users, too, which etcd 3.4 does not
   * @throws UnusableFileException if etcd runs, or if the database may lack something
   */
  static EtcdWal check(Path database, long appliedIndex, boolean notesUsers) throws IOException {
    var log = new EtcdWal(appliedIndex);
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
          "cannot be checked, because its log is not in %s, or not all of it. %s"
              .formatted(directory, REMEDY));
    }
    if (log.laterWrites || (log.laterUserChanges && notesUsers)) {
      throw new UnusableFileException(
          database,
          "may lack the last writes: it has entry %d, and its log goes on to %d. %s"
              .formatted(appliedIndex, log.lastIndex, REMEDY));
    }
    if (log.laterUserChanges) {
      LOG.warnf(
          "%s can lack the last changes of users, unless its etcd was stopped in order", database);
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
      laterWrites |= !fields.contains(V2) && !Collections.disjoint(fields, WRITES);
      laterUserChanges |= !Collections.disjoint(fields, USER_CHANGES);
    }
  }
}
