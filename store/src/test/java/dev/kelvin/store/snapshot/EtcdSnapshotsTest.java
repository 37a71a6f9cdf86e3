package dev.kelvin.store.snapshot;

import static java.nio.charset.StandardCharsets.ISO_8859_1;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertIterableEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import com.google.gson.JsonObject;
import com.google.gson.JsonParser;
import com.google.protobuf.ByteString;
import com.google.protobuf.Message;
import com.google.protobuf.UnknownFieldSet;
import com.google.protobuf.util.JsonFormat;
import dev.kelvin.proto.etcdfiles.WalEntry;
import dev.kelvin.proto.etcdfiles.WalRecord;
import dev.kelvin.proto.etcdserverpb.AuthRoleGetResponse;
import dev.kelvin.proto.etcdserverpb.AuthUserGetResponse;
import dev.kelvin.proto.etcdserverpb.LeaseTimeToLiveResponse;
import dev.kelvin.proto.etcdserverpb.RangeRequest;
import dev.kelvin.proto.etcdserverpb.RangeResponse;
import dev.kelvin.proto.etcdserverpb.WatchResponse;
import dev.kelvin.proto.mvccpb.KeyValue;
import dev.kelvin.store.Cursors;
import dev.kelvin.store.EtcdSamples;
import dev.kelvin.store.Feed;
import dev.kelvin.store.RandomRequests;
import dev.kelvin.store.Store;
import dev.kelvin.store.etcd.EtcdFile;
import dev.kelvin.store.etcd.UnusableFileException;
import dev.kelvin.store.model.Member;
import dev.kelvin.store.model.MemberChange;
import dev.kelvin.store.rocks.FileStoreDirectory;
import dev.kelvin.store.rocks.StoreConfig;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.ByteOrder;
import java.nio.channels.FileChannel;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.Random;
import java.util.Set;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

class EtcdSnapshotsTest {
  private static final StoreConfig CONFIG = StoreConfig.sized(4 << 20, 16 << 20);
  private static final RangeRequest ALL = Feed.range("\0", "\0");

  @TempDir Path dir;

  private Store restore(Path file) throws IOException {
    var directory = FileStoreDirectory.open(Files.createTempDirectory(dir, "store"));
    var first = new Member(1, "n1", List.of(), List.of(), false, 1, 1);
    new Restoration(file, 0, false)
        .restore(directory, CONFIG, new NewCluster(new MemberChange.Found(7, first)));
    return Store.open(directory, CONFIG);
  }

  private String refusal(Path file) {
    return assertThrows(BadSnapshotFileException.class, () -> restore(file)).getMessage();
  }

  private Path export(Store store) throws IOException {
    var ours = Files.createTempFile(dir, "kelvin", ".db");
    try (var export = store.export(SnapshotExport.Format.NATIVE, 0, "test");
        var out = Files.newOutputStream(ours)) {
      export.writeTo(out);
    }
    var theirs = Path.of(ours + ".etcd");
    EtcdSnapshots.convert(ours, theirs);
    return theirs;
  }

  private static <B extends Message.Builder> B parse(String json, B builder) throws IOException {
    JsonFormat.parser().ignoringUnknownFields().merge(json, builder);
    return builder;
  }

  private List<KeyValue> versions(Store store) throws IOException {
    var versions = new ArrayList<KeyValue>();
    try (var file = EtcdFile.open(export(store))) {
      file.versions((key, version) -> versions.add(version.toKeyValue(key)));
    }
    return versions;
  }

  private JsonObject json(String name) throws IOException {
    return JsonParser.parseString(Files.readString(dir.resolve(name))).getAsJsonObject();
  }

  @ParameterizedTest
  @CsvSource({
    "3.7.3, snapshot.db",
    "3.7.3, data-dir/member/snap/db",
    "3.4.23, snapshot.db",
    "3.4.23, data-dir/member/snap/db",
    "3.7.3-empty, snapshot.db",
    "3.7.3-bumped, snapshot.db",
    "3.4.23-compacted-tail, snapshot.db"
  })
  void aSampleGivesTheAnswersOfEtcdAlsoAfterAnExport(String sample, String file) throws Exception {
    EtcdSamples.unpack(sample, dir);
    var status = EtcdSnapshots.status(dir.resolve("snapshot.db"));
    assertEquals(
        json("status.json").get("hash").getAsLong(), Integer.toUnsignedLong(status.hash()));
    assertEquals(json("status.json").get("totalKey").getAsLong(), status.keys());
    try (var imported = restore(dir.resolve(file));
        var again = restore(export(imported))) {
      for (var store : List.of(imported, again)) {
        assertKeys(store, 0, "now.json");
        if (!sample.contains("-")) {
          assertHistory(store);
          assertLeasesAndUsers(store);
        }
      }
    }
  }

  private void assertKeys(Store store, long revision, String answer) throws IOException {
    var expected = parse(json(answer).toString(), RangeResponse.newBuilder());
    assertEquals(expected.getHeader().getRevision(), store.revision());
    assertIterableEquals(
        expected.getKvsList(),
        new Feed(store).read(ALL.toBuilder().setRevision(revision).build()).getKvsList());
  }

  private void assertHistory(Store store) throws IOException {
    assertEquals(43, store.compactRevision());
    assertKeys(store, 43, "at-43.json");
    assertKeys(store, 60, "at-60.json");
    var expected = WatchResponse.newBuilder();
    for (var line : Files.readAllLines(dir.resolve("events-from-43.jsonl"))) {
      expected.addAllEvents(
          parse(line.replace("\"Events\"", "\"events\""), WatchResponse.newBuilder())
              .getEventsList());
    }
    var found = new ArrayList<KeyValue>();
    store.changes(43, 0, (change, _) -> found.add(change.kv()));
    assertIterableEquals(
        expected.getEventsList().stream().map(event -> event.getKv()).toList(), found);
  }

  private void assertLeasesAndUsers(Store store) throws IOException {
    assertEquals(3, store.leaseCount());
    for (var each : json("leases.json").asMap().values()) {
      var lease = store.leaseKeys(each.getAsJsonObject().get("id").getAsLong());
      assertEquals(each.getAsJsonObject().get("granted-ttl").getAsLong(), lease.lease().ttl());
      assertEquals(
          Set.copyOf(parse(each.toString(), LeaseTimeToLiveResponse.newBuilder()).getKeysList()),
          Set.copyOf(lease.keys()));
    }
    assertTrue(store.auth().enabled());
    assertTrue(store.auth().user("robot").getNoPassword());
    for (var user : json("users.json").entrySet()) {
      assertEquals(
          parse(user.getValue().toString(), AuthUserGetResponse.newBuilder()).getRolesList(),
          store.auth().user(user.getKey()).getRolesList());
    }
    for (var role : List.of("config", "reader", "unused")) {
      assertEquals(
          parse(json("roles.json").get(role).toString(), AuthRoleGetResponse.newBuilder())
              .getPermList(),
          store.auth().role(role).getPermissionsList());
    }
  }

  @ParameterizedTest
  @ValueSource(ints = {1, 2, 3})
  void anImportedStoreGoesOnLikeItsOriginal(int seed) throws Exception {
    var requests = new RandomRequests(new Random(seed));
    try (var original = Store.open(FileStoreDirectory.open(dir.resolve("original")), CONFIG)) {
      var feed = new Feed(original);
      for (int i = 0; i < 500; i++) {
        feed.run(requests.command(original.revision()));
      }
      try (var copy = restore(export(original))) {
        var copyFeed = new Feed(copy);
        for (int i = 0; i < 500; i++) {
          var range = requests.range(original.revision());
          assertEquals(Cursors.range(original, range), Cursors.range(copy, range));
          var command = requests.command(original.revision());
          assertEquals(feed.run(command), copyFeed.run(command));
          copy.housekeep();
        }
        assertEquals(versions(original), versions(copy));
      }
    }
  }

  @Test
  void aKeyWhoseLeaseEtcdHasLostStaysWithoutOne() throws Exception {
    var file = EtcdSamples.unpack("3.7.3", dir).resolve("snapshot.db");
    // The lease 4097 of a day becomes 4098.
    Files.writeString(
        file,
        Files.readString(file, ISO_8859_1).replace("\b\201 \20\200\243\5", "\b\202 \20\200\243\5"),
        ISO_8859_1);
    EtcdFile.seal(file);
    try (var store = restore(file)) {
      var feed = new Feed(store);
      assertEquals(0, feed.read(Feed.range("leased/a", "")).getKvs(0).getLease());
      assertEquals(List.of(), store.leaseKeys(4098).keys());
    }
  }

  @Test
  void aDatabaseThatTrailsItsLogIsRefusedAndSoIsACopyOfIt() throws Exception {
    var database = EtcdSamples.unpack("3.7.3-killed/data-dir", dir).resolve(EtcdFile.DATABASE);
    assertTrue(
        refusal(database).matches(".* may lack the last writes.*run etcdctl snapshot save.*"),
        refusal(database));
    assertTrue(refusal(Files.copy(database, dir.resolve("copy"))).contains("has no SHA-256"));
  }

  /** The fields are those of etcd's InternalRaftRequest. No release has the last one. */
  @ParameterizedTest
  @ValueSource(strings = {"3.4.23", "3.7.3"})
  void everyRequestThatOnlyTheLogHasIsRefusedUnlessItIsKnownToChangeNothing(String sample)
      throws Exception {
    var database = EtcdSamples.unpack(sample + "/data-dir", dir).resolve(EtcdFile.DATABASE);
    var later = dir.resolve("member/wal/0000000000000001-0000000000000079.wal");
    try (var file = EtcdFile.open(database)) {
      for (int field : List.of(3, 10, 11, 1012, 1106, 1301)) {
        Files.write(later, logWith(field));
        assertEquals(1, file.cluster().size());
      }
      for (int field : List.of(4, 9, 1011, 1100, 1101, 1103, 1201, 1204, 4711)) {
        Files.write(later, logWith(field));
        var refusal = assertThrows(UnusableFileException.class, file::cluster, "field " + field);
        assertTrue(refusal.getMessage().contains("may lack the last writes"), refusal::getMessage);
      }
    }
  }

  private static byte[] logWith(int field) {
    var empty = UnknownFieldSet.Field.newBuilder().addLengthDelimited(ByteString.EMPTY).build();
    var request = UnknownFieldSet.newBuilder().addField(100, empty).addField(field, empty).build();
    var entry = WalEntry.newBuilder().setIndex(121).setData(request.toByteString()).build();
    var bytes =
        WalRecord.newBuilder().setType(2).setData(entry.toByteString()).build().toByteArray();
    return ByteBuffer.allocate(64)
        .order(ByteOrder.LITTLE_ENDIAN)
        .putLong(bytes.length)
        .put(bytes)
        .array();
  }

  @Test
  void namesThatAreNotUtf8AreNamed() throws Exception {
    var file = EtcdSamples.unpack("3.7.3", dir).resolve("snapshot.db");
    Files.writeString(
        file,
        Files.readString(file, ISO_8859_1).replace("robot", "roböt").replace("unused", "unüsed"),
        ISO_8859_1);
    EtcdFile.seal(file);
    var refusal = refusal(file);
    assertTrue(refusal.contains("user $'rob\\366t', role $'un\\374sed'"), refusal);
  }

  @Test
  void aCutOrDamagedFileIsRefusedWithThePlace() throws Exception {
    var file = EtcdSamples.unpack("3.7.3", dir).resolve("snapshot.db");
    var bytes = Files.readAllBytes(file);
    assertTrue(
        refusal(Files.write(file, Arrays.copyOf(bytes, 100_000)))
            .contains("is incomplete: it ends at byte 100000"));
    bytes[bytes.length - 1]++;
    assertTrue(refusal(Files.write(file, bytes)).contains("the SHA-256 at byte 2109440"));
    Arrays.fill(bytes, 8192, bytes.length, (byte) 0);
    assertTrue(
        refusal(Files.write(file, bytes)).contains("is damaged in the list of buckets, page "));
  }

  @Test
  @Timeout(120)
  void noFileHangsTheReaderOrMakesItFailWithoutAReason() throws Exception {
    var file = EtcdSamples.unpack("3.7.3", dir).resolve("snapshot.db");
    var random = new Random(1);
    int refusals = 0;
    try (var channel = FileChannel.open(file, StandardOpenOption.READ, StandardOpenOption.WRITE)) {
      var mapped =
          channel
              .map(FileChannel.MapMode.READ_WRITE, 0, channel.size())
              .order(ByteOrder.LITTLE_ENDIAN);
      var pages =
          IntStream.range(0, mapped.limit() / 4096)
              .filter(id -> mapped.getLong(id * 4096) == id)
              .toArray();
      for (int round = 0; round < 1500; round++) {
        int at =
            pages[random.nextInt(pages.length)] * 4096 + 4 * random.nextInt(4 << random.nextInt(9));
        int before = mapped.getInt(at);
        mapped.putInt(
            at,
            random.nextBoolean()
                ? pages[random.nextInt(pages.length)]
                : random.nextInt() >> random.nextInt(32));
        try (var etcd = EtcdFile.open(file)) {
          etcd.status();
        } catch (UnusableFileException e) {
          refusals++;
        }
        mapped.putInt(at, before);
      }
    }
    assertTrue(refusals > 500, refusals + " refusals");
  }
}
