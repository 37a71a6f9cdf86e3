package dev.kelvin.store.etcd;

import com.google.common.hash.Hashing;
import com.google.common.io.MoreFiles;
import com.google.protobuf.ByteString;
import com.google.protobuf.InvalidProtocolBufferException;
import com.google.protobuf.UnsafeByteOperations;
import com.google.protobuf.util.JsonFormat;
import dev.kelvin.auth.AuthState;
import dev.kelvin.proto.etcdfiles.Origin;
import dev.kelvin.proto.etcdfiles.StoredLease;
import dev.kelvin.proto.etcdfiles.StoredMember;
import dev.kelvin.proto.etcdserverpb.AlarmMember;
import dev.kelvin.proto.mvccpb.KeyValue;
import dev.kelvin.proto.tenant.TenantRow;
import dev.kelvin.store.command.Payloads;
import dev.kelvin.store.model.Version;
import io.netty.util.collection.LongObjectHashMap;
import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.ByteOrder;
import java.nio.channels.Channels;
import java.nio.channels.FileChannel;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.Optional;
import java.util.StringJoiner;
import java.util.concurrent.atomic.AtomicLong;
import java.util.function.BiConsumer;
import java.util.function.Consumer;
import java.util.zip.CRC32C;

/** A snapshot of etcd, or the database in its data directory. Confined to one thread. */
public final class EtcdFile implements AutoCloseable {
  /** Where a data directory has its database. */
  public static final Path DATABASE = Path.of("member", "snap", "db");

  static final String KEYS = "key";
  static final String LEASES = "lease";
  static final String META = "meta";
  static final String ALARMS = "alarm";
  static final String ORIGIN = "kelvin";
  static final String TENANTS = "kelvinTenants";
  static final String AUTH = "auth";
  static final String USERS = "authUsers";
  static final String ROLES = "authRoles";
  static final String AUTH_ENABLED = "authEnabled";
  static final String AUTH_REVISION = "authRevision";
  static final String FINISHED_COMPACTION = "finishedCompactRev";

  /** The rows that name the last compaction, in their order. */
  static final List<String> COMPACTIONS = List.of(FINISHED_COMPACTION, "scheduledCompactRev");

  /**
   * What {@code etcdutl snapshot status} shows. It goes by the rows, so a server can have a later
   * revision and one key less.
   *
   * @param version empty before etcd 3.6
   */
  public record Status(int hash, long revision, long keys, long bytes, String version) {}

  /**
   * The cluster that a data directory belongs to.
   *
   * @param list the members as {@code --initial-cluster} has them; can be empty
   * @param self the name of the directory's member; can be empty
   */
  public record Cluster(int size, String list, String self) {}

  final Path path;
  final BoltReader bolt;

  private EtcdFile(Path path) throws IOException {
    this.path = path;
    bolt = new BoltReader(path);
  }

  /** Whether a file begins like a database of etcd. */
  public static boolean is(Path file) throws IOException {
    try (var in = Files.newInputStream(file)) {
      var start =
          ByteBuffer.wrap(in.readNBytes(Bolt.UNIT_BYTES + Integer.BYTES))
              .order(ByteOrder.LITTLE_ENDIAN);
      return start.limit() == Bolt.UNIT_BYTES + Integer.BYTES
          && start.getInt(Bolt.UNIT_BYTES) == Bolt.MAGIC;
    }
  }

  /** Opens a file without the checks of {@link #verify}. */
  public static EtcdFile open(Path path) throws IOException {
    var file = new EtcdFile(path);
    if (!file.bolt.buckets().containsAll(List.of(KEYS, META))) {
      file.close();
      throw new UnusableFileException(path, "is damaged, or not of etcd: a bucket is missing");
    }
    return file;
  }

  /** Whether the file ends with a SHA-256, as snapshots do. */
  public boolean hasDigest() throws IOException {
    return Files.size(path) % 512 == Bolt.DIGEST_BYTES;
  }

  /** Ends a database with the SHA-256 of its pages, in place of any that it has. */
  public static void seal(Path file) throws IOException {
    long bytes = Files.size(file) / 512 * 512;
    var digest = Bolt.digest(file, bytes);
    try (var channel = FileChannel.open(file, StandardOpenOption.WRITE)) {
      Channels.newOutputStream(channel.truncate(bytes).position(bytes)).write(digest);
      channel.force(true);
    }
  }

  /** Makes sure that the file lacks nothing: a snapshot by its SHA-256, a database by its log. */
  public void verify() throws IOException {
    if (hasDigest()) {
      long bytes = Files.size(path) - Bolt.DIGEST_BYTES;
      if (!Arrays.equals(
          Bolt.digest(path, bytes),
          MoreFiles.asByteSource(path).slice(bytes, Bolt.DIGEST_BYTES).read())) {
        // This names the place, if the damage is not within a value.
        status();
        throw new UnusableFileException(
            path, "is damaged: the SHA-256 at byte %d is not that of its content".formatted(bytes));
      }
    } else if (path.toAbsolutePath().endsWith(DATABASE)) {
      cluster();
    } else {
      throw new UnusableFileException(
          path,
          "has no SHA-256 at its end. It is cut off, or it is a copy of member/snap/db, which can lack the last writes. Use a file from etcdctl snapshot save, or accept the risk with etcdutl snapshot restore --skip-hash-check");
    }
  }

  /**
   * Returns the cluster whose data directory has this database.
   *
   * @throws UnusableFileException unless the database certainly has all writes of that cluster
   */
  public Cluster cluster() throws IOException {
    var log = EtcdWal.check(path, number(META, "consistent_index"), authEnabled());
    var list = new StringJoiner(",");
    var self = new StringBuilder();
    bolt.scan(
        "members",
        (id, value) -> {
          var member = StoredMember.newBuilder();
          JsonFormat.parser()
              .ignoringUnknownFields()
              .merge(new String(value, StandardCharsets.UTF_8), member);
          member.getPeerUrlsList().forEach(url -> list.add(member.getName() + "=" + url));
          if (Long.toHexString(log.member()).equals(new String(id, StandardCharsets.UTF_8))) {
            self.append(member.getName());
          } else if (!log.isRestored()) {
            throw new UnusableFileException(
                path,
                "is of a cluster with other members, which can have later writes. "
                    + EtcdWal.REMEDY);
          }
        });
    return new Cluster(
        log.isRestored() ? log.memberChanges() : 1, list.toString(), self.toString());
  }

  /** Returns what Kelvin has noted; empty if etcd has written the file, or has changed it since. */
  public Optional<Origin> origin() throws IOException {
    var row = value(ORIGIN, ORIGIN);
    return row.length == 0 || value(META, "consistent_index").length > 0
        ? Optional.empty()
        : Optional.of(Origin.parseFrom(row));
  }

  boolean authEnabled() throws IOException {
    var flag = value(AUTH, AUTH_ENABLED);
    return flag.length > 0 && flag[0] != 0;
  }

  public AuthState users() throws IOException {
    return EtcdUsers.read(this);
  }

  public void leases(Consumer<StoredLease> visitor) throws IOException {
    bolt.scan(LEASES, (_, value) -> visitor.accept(StoredLease.parseFrom(value)));
  }

  List<TenantRow> tenants() throws IOException {
    var tenants = new ArrayList<TenantRow>();
    bolt.scan(TENANTS, (_, value) -> tenants.add(TenantRow.parseFrom(value)));
    return tenants;
  }

  public List<AlarmMember> alarms() throws IOException {
    var alarms = new ArrayList<AlarmMember>();
    bolt.scan(ALARMS, (key, _) -> alarms.add(AlarmMember.parseFrom(key)));
    return alarms;
  }

  /**
   * Visits the versions of all keys in the order of their revisions. Returns the current revision.
   */
  public long versions(BiConsumer<ByteString, Version> visitor) throws IOException {
    var last = new AtomicLong(1);
    bolt.scan(
        KEYS,
        (row, value) -> {
          var position = RevisionKey.decode(row);
          last.set(position.revision());
          // --bump-revision leaves a revision without a change.
          if (value.length > 0) {
            var kv = Payloads.parse(KeyValue.parser(), UnsafeByteOperations.unsafeWrap(value));
            visitor.accept(kv.getKey(), version(position, kv));
          }
        });
    return Math.max(last.get(), compactRevision());
  }

  private static Version version(RevisionKey at, KeyValue kv)
      throws InvalidProtocolBufferException {
    if (kv.getKey().isEmpty()
        || (!at.deletion() && (kv.getModRevision() != at.revision() || kv.getVersion() < 1))) {
      throw new InvalidProtocolBufferException("it is no change of revision " + at.revision());
    }
    return at.deletion()
        ? Version.tombstone(at.revision(), at.sub())
        : new Version(
            at.revision(),
            at.sub(),
            kv.getCreateRevision(),
            kv.getVersion(),
            kv.getLease(),
            kv.getValue());
  }

  /** Returns an empty value if there is no such row. */
  byte[] value(String bucket, String name) throws IOException {
    var found = new ByteArrayOutputStream();
    bolt.scan(
        bucket,
        (key, value) -> {
          if (name.equals(new String(key, StandardCharsets.UTF_8))) {
            found.writeBytes(value);
          }
        });
    return found.toByteArray();
  }

  long number(String bucket, String name) throws IOException {
    var value = value(bucket, name);
    return value.length == Long.BYTES ? ByteBuffer.wrap(value).getLong() : 0;
  }

  /**
   * Returns the revision of the last compaction, also of an unfinished one; -1 before the first.
   */
  public long compactRevision() throws IOException {
    var last = new AtomicLong(-1);
    bolt.scan(
        META,
        (key, value) -> {
          if (COMPACTIONS.contains(new String(key, StandardCharsets.UTF_8))) {
            last.accumulateAndGet(RevisionKey.decode(value).revision(), Math::max);
          }
        });
    return last.get();
  }

  /** Reads all rows. This takes some 40 bytes of memory for each key. */
  public Status status() throws IOException {
    var hash = new CRC32C();
    var revision = new AtomicLong();
    var keys = new LongObjectHashMap<Boolean>();
    for (var bucket : bolt.buckets()) {
      hash.update(bucket.getBytes(StandardCharsets.ISO_8859_1));
      bolt.scan(
          bucket,
          (key, value) -> {
            hash.update(key);
            hash.update(value);
            if (bucket.equals(KEYS)) {
              var position = RevisionKey.decode(key);
              revision.set(position.revision());
              long name =
                  Hashing.murmur3_128()
                      .hashBytes(KeyValue.parseFrom(value).getKey().toByteArray())
                      .asLong();
              if (position.deletion()) {
                keys.remove(name);
              } else {
                keys.put(name, Boolean.TRUE);
              }
            }
          });
    }
    var version = new String(value(META, "storageVersion"), StandardCharsets.UTF_8);
    return new Status(
        (int) hash.getValue(),
        revision.get(),
        keys.size(),
        bolt.bytes(),
        version.replaceAll("[^0-9.]", "?"));
  }

  @Override
  public void close() {
    bolt.close();
  }
}
