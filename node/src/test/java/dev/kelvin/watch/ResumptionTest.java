package dev.kelvin.watch;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertNull;
import static org.junit.jupiter.api.Assertions.assertTrue;

import dev.kelvin.proto.care.SwitchFormatRequest;
import dev.kelvin.proto.migration.MigrationPhase;
import dev.kelvin.proto.migration.ReplayRequest;
import dev.kelvin.store.Feed;
import dev.kelvin.store.SimStoreDirectory;
import dev.kelvin.store.Store;
import dev.kelvin.store.model.CompactedChanges;
import dev.kelvin.store.rocks.StoreConfig;
import java.util.List;
import java.util.Random;
import org.jspecify.annotations.NullMarked;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;

/** Watches from compacted revisions. {@link ResumptionModelTest} has random ones. */
@NullMarked
class ResumptionTest extends WatchFixture {
  private static final List<String> GOES_ON = List.of("created 0");
  private static final List<String> ENDS = List.of("created 0", "compacted 0");

  private final Watches watches = new Watches(store, WatchLimits.STANDARD);

  @BeforeEach
  void listen() {
    store.listen(watches);
  }

  @AfterEach
  void closeWatches() {
    watches.close();
  }

  private void compact() {
    feed.run(Feed.put("noise", "v"));
    feed.run(Feed.compaction(store.revision()));
    while (store.hasHousekeeping()) {
      store.housekeep();
    }
  }

  private Client watch(String key, String end, long start, boolean previous) {
    var client = new Client(watches);
    client.stream.create(
        new WatchRequest(
            0, Feed.bytes(key), Feed.bytes(end), start, false, false, previous, false, PART_BYTES));
    while (watches.catchUp()) {
      client.read();
    }
    return client;
  }

  /** Go's client and jetcd do so if they have got no event since. */
  @Test
  void aWatchThatResumesAtItsLastChangeGetsThatAgain() {
    feed.run(Feed.put("quiet/a", "1"));
    feed.run(Feed.put("quiet/a", "2"));
    compact();

    assertEquals(List.of("quiet/a"), keys(watch("quiet/", "quiet0", 3, false).events));
    assertEquals(ENDS, watch("quiet/", "quiet0", 2, false).heard);
    assertEquals(ENDS, watch("quiet/", "quiet0", 3, true).heard, "the previous value is gone");
  }

  @Test
  void aWatchOfOneKeyBeginsAtItsRevisionEvenWithoutThePreviousValue() {
    feed.run(Feed.put("quiet", "1"));
    feed.run(Feed.put("quiet", "2"));
    compact();

    assertEquals(List.of("quiet"), keys(watch("quiet", "", 3, true).events));
  }

  @Test
  void aCompactionDuringTheScanHidesNoEvent() {
    for (int i = 0; i < 100; i++) {
      feed.run(Feed.put("app/%03d".formatted(i), "v"));
    }
    feed.run(Feed.put("noise", "v"));
    long start = store.revision();
    feed.run(Feed.put("app/z", "first"));
    feed.run(Feed.put("app/z", "second"));
    feed.run(Feed.compaction(store.revision()));
    var scan = store.compactedChanges(scan("app/", "app0"), 1);
    compact();
    while (!scan.isDone()) {
      scan = store.compactedChanges(scan, 1);
    }

    assertTrue(scan.missedFrom(start));
  }

  @Test
  void eachStepOfAScanReadsOnlyItsShareOfTheDeletedKeys() {
    try (var roomy = Store.open(new SimStoreDirectory(), StoreConfig.sized(8 << 20, 8 << 20))) {
      var writer = new Feed(roomy);
      for (int i = 0; i < 1000; i++) {
        writer.add(Feed.put("gone/" + i, ""));
      }
      writer.run(Feed.delete("gone/", "gone0"));
      long deletion = roomy.revision();
      writer.run(Feed.put("noise", "v"));
      writer.run(Feed.put("noise", "v"));
      writer.run(Feed.compaction(roomy.revision()));
      while (roomy.hasHousekeeping()) {
        roomy.housekeep();
      }

      int steps = 0;
      var scan = scan("gone/", "gone0");
      for (; !scan.isDone(); steps++) {
        scan = roomy.compactedChanges(scan, 100);
      }

      assertTrue(steps > 50, steps + " steps");
      assertTrue(scan.missedFrom(deletion));
      assertFalse(scan.missedFrom(deletion + 1));
    }
  }

  @Test
  void shortenedNamesHideNoDeletionAndSpareOtherFolders() {
    for (var key : List.of("app/config", "app/sessions/alice", "app/sessions/bob", "app/users/1")) {
      feed.run(Feed.put(key, "v"));
    }
    long start = store.revision() + 1;
    feed.run(Feed.delete("app/sessions/", "app/sessions0"));
    compact();

    store.files().purge();

    assertEquals(ENDS, watch("app/sessions/alice", "", start, false).heard);
    assertEquals(ENDS, watch("app/sessions/b", "app/sessions/c", start, false).heard);
    assertEquals(GOES_ON, watch("app/users/", "app/users0", start, false).heard);
    assertEquals(GOES_ON, watch("app/t", "app/u", start, false).heard);
  }

  @Test
  void aTenantBeginsAtItsFirstStateOrAtAKeyAndLearnsNothingElse() {
    feed.run(Feed.put("shop/kept", "earlier value"));
    feed.run(Feed.put("shop/kept", "value"));
    feed.run(Feed.put("shop/gone", "value"));
    feed.run(Feed.delete("shop/gone", ""));
    long listed = store.revision();
    feed.run(Feed.put("shop/new", "value"));

    assertEquals(List.of("shop/new"), keys(ofTenant("shop/", "shop0", listed, listed).events));
    assertEquals(GOES_ON, ofTenant("shop/kept", "", 4, listed).heard);
    assertFalse(ofTenant("shop/kept", "", 3, listed).events.getFirst().hasPrevKv());
    assertEquals(ENDS, ofTenant("shop/kept", "", 2, listed).heard);
    assertEquals(ENDS, ofTenant("shop/gone", "", 4, listed).heard);
    assertEquals(ENDS, ofTenant("shop/never", "", 4, listed).heard);
    assertEquals(ENDS, ofTenant("shop/k", "shop/l", 4, listed).heard);
  }

  private Client ofTenant(String key, String end, long start, long firstState) {
    var client = new Client(watches);
    var request =
        new WatchRequest(
            0, Feed.bytes(key), Feed.bytes(end), start, false, false, true, false, PART_BYTES);
    while (watches.dispatch()) {
      client.read();
    }
    assertNull(client.stream.tryCreate(request, firstState + 1, _ -> null));
    while (watches.catchUp()) {
      client.read();
    }
    return client;
  }

  private static CompactedChanges scan(String key, String end) {
    return CompactedChanges.of(
        new CompactedChanges.Keys(Feed.bytes(key), Feed.bytes(end), true, 0));
  }

  @Test
  void aWatchOfOneKeyFromRevisionOneTellsTheCompactedRevision() {
    compact();

    assertEquals(ENDS, watch("probe", "", 1, false).heard);
    assertEquals(GOES_ON, watch("quiet/", "quiet0", 1, false).heard);
  }

  @Test
  void etcdsAnswerCanBeKept() {
    compact();
    watches.allowResumption(false);

    assertEquals(ENDS, watch("quiet/", "quiet0", 1, false).heard);
  }

  @Test
  void nothingIsKnownOfWhatAMigrationHasNotBrought() {
    feed.run(SwitchFormatRequest.newBuilder().setClusterFormat(2).build());
    var replay = ReplayRequest.newBuilder().setSourceClusterId(9).setAfterRevision(1);
    replay.addRecordsBuilder().setRevision(50).setCompactedRevision(50);
    feed.run(replay.setEnd(MigrationPhase.DONE).setSourceRevision(1).build());
    assertEquals(50, store.compactRevision());
    compact();
    compact();

    assertEquals(ENDS, watch("quiet/", "quiet0", 20, false).heard);
    assertEquals(GOES_ON, watch("quiet/", "quiet0", 51, false).heard);
  }

  @Test
  void aFloodOfDeletionsBlursOnlyItsOwnPrefixAndTakesBoundedRoom() {
    try (var roomy = Store.open(new SimStoreDirectory(), StoreConfig.sized(8 << 20, 8 << 20))) {
      var writer = new Feed(roomy);
      var random = new Random(1);
      for (int service = 0; service < 500; service++) {
        for (var folder : List.of("a-instances", "c-locks")) {
          writer.add(Feed.put("/services/with-a-long-name-%d/%s/1".formatted(service, folder), ""));
        }
      }
      writer.add(Feed.delete("/services/", "/services0"));
      for (int i = 0; i < 60_000; i++) {
        writer.add(
            Feed.put(
                i % 2 == 0 ? "/q/%08d".formatted(i) : "/s/%x/data".formatted(random.nextLong()),
                ""));
      }
      writer.add(Feed.delete("/q/", "/s0"));
      writer.add(Feed.put("noise", "v"));
      writer.apply();
      writer.run(Feed.compaction(roomy.revision()));
      while (roomy.hasHousekeeping()) {
        roomy.housekeep();
      }

      for (int service = 0; service < 500; service++) {
        assertFalse(missed(roomy, "/services/with-a-long-name-%d/b-config".formatted(service)));
      }
      assertTrue(missed(roomy, "/q/00000010"));
      assertTrue(missed(roomy, "/q/00000011"), "never existed, but lies in a merged range");
    }
  }

  private static boolean missed(Store store, String key) {
    return store.compactedChanges(scan(key, ""), 1 << 20).missedFrom(2);
  }
}
