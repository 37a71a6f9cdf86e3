package dev.kelvin.store.model;

import static dev.kelvin.store.Feed.bytes;
import static dev.kelvin.store.Feed.compaction;
import static dev.kelvin.store.Feed.delete;
import static dev.kelvin.store.Feed.grant;
import static dev.kelvin.store.Feed.put;
import static dev.kelvin.store.Feed.range;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import dev.kelvin.proto.etcdserverpb.RangeRequest;
import dev.kelvin.proto.etcdserverpb.RangeRequest.SortOrder;
import dev.kelvin.proto.etcdserverpb.RangeRequest.SortTarget;
import dev.kelvin.proto.etcdserverpb.RangeResponse;
import dev.kelvin.store.Cursors;
import dev.kelvin.store.Feed;
import dev.kelvin.store.RandomRequests;
import dev.kelvin.store.SimStoreDirectory;
import dev.kelvin.store.Store;
import dev.kelvin.store.read.DatabaseCursor;
import dev.kelvin.store.read.RangeRows;
import dev.kelvin.store.read.Ranges;
import dev.kelvin.store.rocks.FileStoreDirectory;
import dev.kelvin.store.rocks.RowBatch;
import dev.kelvin.store.rocks.RowFormat;
import dev.kelvin.store.rocks.StoreConfig;
import dev.kelvin.store.rocks.StoreException;
import dev.kelvin.store.scan.CachedDatabase;
import dev.kelvin.store.scan.DatabaseSource;
import dev.kelvin.store.scan.LeaseRows;
import dev.kelvin.store.scan.Source;
import java.math.BigInteger;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Arrays;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.Random;
import java.util.TreeMap;
import java.util.function.Consumer;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

public class RangeCursorTest {
  private final SimStoreDirectory directory = new SimStoreDirectory();
  private Store store;
  private Feed feed;

  @BeforeEach
  void open() {
    store = Store.open(directory, StoreConfig.simulated());
    feed = new Feed(store);
  }

  @AfterEach
  void close() {
    store.close();
  }

  /** What a client makes of a long answer. */
  public static Outcome read(Store store, RangeRequest request, int pieceBytes) {
    return Cursors.read(store.cursor(request, 0), 100, pieceBytes);
  }

  public static boolean takesOneStep(Store store, RangeRequest request) {
    try (var cursor = store.cursor(request, 0)) {
      return cursor.step(Effort.SHORT.stepKeys).complete();
    }
  }

  private static RangeCursor cursor(CachedDatabase database, RangeRequest request) {
    return new DatabaseCursor(database, request, 0, new StoreMeter(), _ -> {});
  }

  /** Reads a range as a transaction does. */
  private static Outcome atOnce(Source source, RangeRequest request) {
    var refusal = Ranges.refusal(source, request.getRevision());
    return refusal != null
        ? new Outcome.Failed(refusal)
        : new Outcome.Done(Ranges.answer(source, request, source.revision(), Long.MAX_VALUE));
  }

  @Test
  void allPiecesAreOfOneState() {
    for (int i = 0; i < 10; i++) {
      // Together they are too long to be read before the first piece is asked for.
      feed.run(put("k" + i, "x".repeat(200_000)));
    }
    var then = feed.read(range("k", "l"));
    try (var listing = store.cursor(range("k", "l"), 0)) {
      var measured = Cursors.complete(listing, 100);
      feed.run(put("k3", "another, longer"));
      feed.run(delete("k5", "k9"));
      feed.run(compaction(store.revision()));
      while (store.housekeep()) {
        // Until the old versions are gone.
      }
      assertEquals(new Outcome.Done(then), Cursors.rest(listing, measured, 20));
    }
  }

  @Test
  void rowsOfEarlierReleasesWithoutTheLengthOfTheValueAreMeasured() throws Exception {
    for (int i = 0; i < 20; i++) {
      feed.run(put("k" + i, "x".repeat(i * 20_000)));
    }
    var written = feed.read(range("k", "l"));
    store.flush();
    store.close();
    var database =
        new CachedDatabase(directory.env(), directory.live(), StoreConfig.simulated(), false);
    var rows = new RowBatch(database.events());
    for (int i = 0; i < 15; i++) {
      var row = RowFormat.now(bytes("k" + i));
      rows.put(row, Arrays.copyOf(database.get(row), 36));
    }
    database.write(rows);
    database.flush();
    database.retire();
    open();
    assertEquals(new Outcome.Done(written), read(store, range("k", "l"), 20));
  }

  @Test
  void keysThatWereWrittenInTheirOrderHaveTheirOwnValues() {
    var random = new Random(1);
    var values = new TreeMap<String, String>();
    for (int i = 0; i < 2000; i++) {
      // Most events are neighbours. Between others are few events, or many that are removed below.
      int between = random.nextInt(10) > 0 ? 0 : random.nextBoolean() ? random.nextInt(6) : 100;
      for (int other = 0; other < between; other++) {
        feed.add(put("other" + i + "-" + other, "x"));
      }
      if (between == 100) {
        feed.add(put("k%04d+".formatted(i), "before"));
        feed.add(delete("other" + i + "-", "other" + i + "."));
        values.put("k%04d+".formatted(i), "before");
      }
      var key = "k%04d-".formatted(random.nextInt(30) == 0 ? random.nextInt(2000) : i);
      values.put(key, i + "v".repeat(random.nextInt(1500)));
      feed.add(put(key, values.get(key)));
    }
    feed.apply();
    assertValues(values);
    feed.run(compaction(store.revision()));
    while (store.housekeep()) {
      // Until the old versions are gone.
    }
    // From now on, no value is in the cache.
    store.flush();
    store.close();
    open();
    assertValues(values);
  }

  @Test
  void veryShortKeysCountAsLongerOnes() {
    for (int i = 0; i < 100; i++) {
      feed.add(put("k" + i, ""));
    }
    feed.apply();
    assertEquals(4800, store.length(range("k", "l"), Long.MAX_VALUE, Effort.LONG));
  }

  @Test
  void theLengthOfAnAnswerIsThatOfItsKeysUpToTheLimit() {
    for (int i = 0; i < 10_002; i++) {
      feed.add(put("k" + i, "v".repeat(40 + i % 50)));
    }
    feed.apply();
    for (long limit : List.of(0L, 1L, 500L, 600L, 10_000L, 10_001L, 10_002L, 10_003L)) {
      var request = range("k", "l").toBuilder().setLimit(limit).build();
      var keys = RangeResponse.newBuilder().addAllKvs(feed.read(request).getKvsList()).build();
      assertEquals(
          keys.getSerializedSize(), store.length(request, Long.MAX_VALUE, Effort.LONG), "" + limit);
      long shortly = keys.getSerializedSize();
      assertEquals(shortly, store.length(request, Long.MAX_VALUE, Effort.SHORT), "" + limit);
      long briefly = limit > 0 && limit <= 500 ? shortly : -1;
      assertEquals(briefly, store.length(request, Long.MAX_VALUE, Effort.BRIEF), "" + limit);
    }
  }

  private void assertValues(Map<String, String> values) {
    var whole = feed.read(range("k", "l"));
    assertEquals(
        List.copyOf(values.values()),
        whole.getKvsList().stream().map(kv -> kv.getValue().toStringUtf8()).toList());
    assertEquals(new Outcome.Done(whole), read(store, range("k", "l"), 20_000));
  }

  @Test
  void rowsThatAreTooMuchToBeSortedAtOnceAreInOrderAllTheSame() {
    int size = (int) (RangeRows.PORTION_BYTES / 3);
    for (int i = 0; i < 8; i++) {
      feed.run(put("k" + i, (i * 5 % 8) + "x".repeat(size)));
    }
    var sorted =
        range("k", "l").toBuilder()
            .setSortTarget(SortTarget.VALUE)
            .setSortOrder(SortOrder.DESCEND)
            .build();
    var expected =
        feed.read(range("k", "l")).getKvsList().stream()
            .sorted(Comparator.comparing(kv -> -kv.getValue().byteAt(0)))
            .toList();
    assertEquals(expected, feed.read(sorted).getKvsList());
    var limited = feed.read(sorted.toBuilder().setLimit(5).build());
    assertEquals(expected.subList(0, 5), limited.getKvsList());
    assertEquals(8, limited.getCount());
  }

  @Test
  void aResponseIsTheSameHoweverOftenItsScanPauses() throws Exception {
    var requests = new RandomRequests(new Random(1));
    var database =
        database(
            writes -> {
              for (int i = 0; i < 300; i++) {
                writes.run(requests.command(writes.store.revision()));
              }
            });
    try (var source = DatabaseSource.ranges(database)) {
      for (int i = 0; i < 1000; i++) {
        var request = requests.range(source.revision());
        var paused = cursor(database, request);
        assertEquals(
            atOnce(source, request), Cursors.read(paused, 1 + i % 3, 40), request::toString);
      }
    } finally {
      database.retire();
    }
  }

  @Test
  void aLongSortedResponseIsTheSameIfItsScansPause() throws Exception {
    int size = (int) (RangeRows.PORTION_BYTES / 3);
    var database =
        database(
            writes -> {
              for (int i = 0; i < 8; i++) {
                writes.run(put("k" + i, (i * 5 % 8) + "x".repeat(size)));
              }
            });
    try (var source = DatabaseSource.ranges(database)) {
      // Two rows fit into one portion.
      for (int limit : new int[] {0, 2, 4}) {
        var sorted =
            range("k", "l").toBuilder().setSortTarget(SortTarget.VALUE).setLimit(limit).build();
        var paused = cursor(database, sorted);
        assertEquals(atOnce(source, sorted), Cursors.read(paused, 3, 1));
      }
    } finally {
      database.retire();
    }
  }

  @Test
  void aStoreThatClosesWaitsForNoReader() {
    feed.run(put("a", "1"));
    try (var listing = store.cursor(range("a", "b"), 0)) {
      Cursors.complete(listing, 100);
      store.close();
      assertThrows(RangeCursor.GoneException.class, listing::outcome);
    }
  }

  @Test
  void aScanEndsWhenTheStoreIsAboutToBeClosed() throws Exception {
    var database =
        database(
            writes -> {
              writes.run(grant(7, 60));
              writes.run(put("a", "1", 7));
            });
    assertTrue(database.acquire());
    var closing = Thread.ofPlatform().start(database::retire);
    try (var source = DatabaseSource.ranges(database)) {
      while (!database.retired()) {
        Thread.onSpinWait();
      }
      var now = range("a", "b");
      assertThrows(RangeCursor.GoneException.class, () -> atOnce(source, now));
      // At this revision, the scan only passes over a key that does not exist yet.
      var past = now.toBuilder().setRevision(1).build();
      assertThrows(RangeCursor.GoneException.class, () -> atOnce(source, past));
      var leases = new LeaseRows(source);
      assertThrows(RangeCursor.GoneException.class, () -> leases.withKeys(7));
    } finally {
      database.release();
      closing.join();
    }
  }

  private static CachedDatabase database(Consumer<Feed> writes) throws Exception {
    var directory = new SimStoreDirectory();
    try (var written = Store.open(directory, StoreConfig.simulated())) {
      writes.accept(new Feed(written));
      written.flush();
    }
    return new CachedDatabase(directory.env(), directory.live(), StoreConfig.simulated(), true);
  }

  @Test
  void oneValueOfAnySizeIsGivenAtOnceAndALongListIsNot() {
    feed.run(put("a", "x".repeat(RangeCursor.SHORT_BYTES)));
    assertTrue(takesOneStep(store, range("a", "c")));
    feed.run(put("b", "x"));
    assertFalse(takesOneStep(store, range("a", "c")));
  }

  @Test
  void aRangeWithManyKeysToCountIsNotAnsweredAtOnce() {
    for (int i = 0; i <= Effort.SHORT.stepKeys; i++) {
      feed.add(put("k%05d".formatted(i), "v"));
    }
    feed.apply();
    var all = range("k", "l");
    for (var request :
        List.of(
            all.toBuilder().setCountOnly(true).build(),
            all.toBuilder().setLimit(3).build(),
            all.toBuilder().setLimit(3).setSortOrder(SortOrder.DESCEND).build())) {
      assertFalse(takesOneStep(store, request));
      assertEquals(Effort.SHORT.stepKeys + 1, feed.read(request).getCount());
    }
    feed.run(delete("k00000", "k00002"));
    assertTrue(takesOneStep(store, all.toBuilder().setLimit(3).build()));
  }

  @Test
  void aCountIsNotAnsweredAtOnceIfLongKeysKeepBlocksFromBeingSplit() {
    for (int i = 0; i < 400; i++) {
      feed.add(put("a%03d".formatted(i) + "x".repeat(100_000), ""));
    }
    feed.apply();
    var request = range("k", "l").toBuilder().setCountOnly(true).build();
    feed.read(request);
    while (store.hasHousekeeping()) {
      store.housekeep();
    }
    for (int i = 0; i < Effort.SHORT.stepKeys + 100; i++) {
      feed.add(put("k%05d".formatted(i), ""));
    }
    feed.apply();
    assertFalse(takesOneStep(store, request));
    assertEquals(Effort.SHORT.stepKeys + 100, feed.read(request).getCount());
  }

  @Test
  void valuesThatWereWrittenInAnotherOrderComeWithTheirKeys() {
    // They take more than the cache, and more than one batch.
    var expected = new TreeMap<String, String>();
    for (int i = 0; i < 3000; i++) {
      var key = "k%04d".formatted(i * 1009 % 3000);
      expected.put(key, key.repeat(i % 400));
      feed.add(put(key, expected.get(key)));
    }
    feed.apply();
    store.flush();
    var request = range("k", "l");
    for (var outcome :
        List.of(
            Cursors.range(store, request),
            Cursors.page(store, request, Long.MAX_VALUE),
            read(store, request, 100_000))) {
      var kvs = ((RangeResponse) ((Outcome.Done) outcome).response()).getKvsList();
      assertEquals(
          List.copyOf(expected.entrySet()),
          kvs.stream()
              .map(kv -> Map.entry(kv.getKey().toStringUtf8(), kv.getValue().toStringUtf8()))
              .toList());
    }
  }

  @ParameterizedTest
  @ValueSource(ints = {1, 10})
  void aDamagedFileIsRememberedAsTheStoresFailure(int keys, @TempDir Path dir) throws Exception {
    var config = StoreConfig.sized(4 << 20, 4 << 20);
    try (var written = Store.open(FileStoreDirectory.open(dir), config)) {
      var writes = new Feed(written);
      for (int i = keys; i > 0; i--) {
        writes.run(put("a" + i, new BigInteger(500_000, new Random(i)).toString(32)));
      }
      written.flush();
    }
    Path largest;
    try (var files = Files.list(dir.resolve("1"))) {
      largest =
          files
              .filter(f -> f.toString().endsWith(".sst"))
              .max(Comparator.comparingLong(f -> f.toFile().length()))
              .orElseThrow();
    }
    var content = Files.readAllBytes(largest);
    content[50_000]++;
    Files.write(largest, content);
    try (var damaged = Store.open(FileStoreDirectory.open(dir), config);
        var listing = damaged.cursor(range("a", "b"), 0)) {
      Cursors.complete(listing, 100);
      var e = assertThrows(StoreException.class, listing::outcome);
      assertEquals(e, damaged.failure().orElseThrow());
    }
  }
}
