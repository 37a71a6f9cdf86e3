package dev.kelvin.store;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertInstanceOf;
import static org.junit.jupiter.api.Assertions.assertNotEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import dev.kelvin.auth.Users;
import dev.kelvin.error.ApiError;
import dev.kelvin.format.Feature;
import dev.kelvin.proto.care.SwitchFormatRequest;
import dev.kelvin.proto.etcdserverpb.AlarmRequest;
import dev.kelvin.proto.etcdserverpb.AlarmType;
import dev.kelvin.proto.etcdserverpb.HashKVRequest;
import dev.kelvin.proto.etcdserverpb.HashKVResponse;
import dev.kelvin.proto.etcdserverpb.PutRequest;
import dev.kelvin.proto.etcdserverpb.TxnRequest;
import dev.kelvin.proto.history.ChangesRequest;
import dev.kelvin.proto.history.ChangesResponse;
import dev.kelvin.proto.history.HoldRequest;
import dev.kelvin.proto.history.JournalPosition;
import dev.kelvin.proto.history.Mark;
import dev.kelvin.proto.history.VersionsRequest;
import dev.kelvin.proto.history.VersionsResponse;
import dev.kelvin.store.command.CommandKind;
import dev.kelvin.store.command.PutWithTtl;
import dev.kelvin.store.model.JournalPositions;
import dev.kelvin.store.model.Member;
import dev.kelvin.store.model.MemberChange;
import dev.kelvin.store.model.Outcome;
import dev.kelvin.store.rocks.FileStoreDirectory;
import dev.kelvin.store.rocks.StoreConfig;
import dev.kelvin.store.snapshot.BadSnapshotFileException;
import dev.kelvin.store.snapshot.SnapshotExport;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Random;
import java.util.TreeMap;
import java.util.concurrent.CompletableFuture;
import java.util.stream.Collectors;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** What a cluster of format 2 tells about its past, and what can be rebuilt from that. */
class JournalTest {
  private static final StoreConfig CONFIG = StoreConfig.sized(4 << 20, 16 << 20);
  private static final SwitchFormatRequest SWITCH =
      SwitchFormatRequest.newBuilder().setClusterFormat(2).build();
  private static final Outcome GONE = new Outcome.Failed(ApiError.CHANGES_GONE);
  private static final long CLUSTER = 7;

  @TempDir Path dir;
  private Store store;
  private Feed feed;

  @BeforeEach
  void open() {
    store = Store.open(FileStoreDirectory.open(dir.resolve("store")), CONFIG);
    feed = new Feed(store);
    feed.run(new MemberChange.Found(CLUSTER, member(1, Feature.JOURNAL.commandVersion())));
  }

  @AfterEach
  void close() {
    store.close();
  }

  private static Member member(long id, int format) {
    return new Member(id, "n" + id, List.of("http://n:" + id), List.of(), false, id, format);
  }

  private static <M> M response(Class<M> type, Outcome outcome) {
    return type.cast(assertInstanceOf(Outcome.Done.class, outcome, outcome::toString).response());
  }

  private JournalPosition now() {
    return store.historyStatus().getNow().getPosition();
  }

  private JournalPosition hold() {
    return response(
        JournalPosition.class,
        feed.run(HoldRequest.newBuilder().setClusterId(CLUSTER).setPosition(now()).build()));
  }

  private void mark(long timeMillis) {
    feed.run(Mark.newBuilder().setPosition(now()).setTimeMillis(timeMillis).build());
  }

  private Outcome changes(JournalPosition after) {
    return store.history(
        past ->
            past.changes(
                ChangesRequest.newBuilder().setClusterId(CLUSTER).setAfter(after).build(), 0));
  }

  private void housekeep() {
    while (store.hasHousekeeping()) {
      store.housekeep();
    }
  }

  private Path save(SnapshotExport.Format format) throws IOException {
    var file = Files.createTempFile(dir, "snapshot", ".db");
    try (var export = store.export(format, 0, "test");
        var out = Files.newOutputStream(file)) {
      export.writeTo(out);
    }
    return file;
  }

  private static List<Object> content(Store store) {
    return List.of(
        store.historyHash(0),
        store.leases().stream()
            .map(lease -> store.leaseKeys(lease.id()))
            .collect(Collectors.toSet()),
        store.auth().roles(),
        store.alarms());
  }

  private void write(Random random, RandomRequests requests) {
    switch (random.nextInt(20)) {
      case 0, 1 ->
          feed.run(
              CommandKind.TIMED_PUT,
              new PutWithTtl(
                      9,
                      PutRequest.newBuilder()
                          .setKey(requests.key())
                          .setValue(Feed.bytes("v".repeat(random.nextInt(4) == 0 ? 600_000 : 1)))
                          .setLease(requests.lease())
                          .build())
                  .encode());
      case 2 -> feed.run(Users.addRole("r" + random.nextInt()));
      case 3 -> mark(store.revision());
      case 4 -> {
        // A revision that is larger than a page.
        var txn = TxnRequest.newBuilder();
        for (int i = random.nextInt(6); i > 0; i--) {
          txn.addSuccessBuilder().setRequestPut(Feed.put("b" + i, "v".repeat(300_000)));
        }
        feed.run(txn.build());
      }
      default -> feed.run(requests.command(store.revision()));
    }
  }

  @ParameterizedTest
  @ValueSource(ints = {1, 2, 3})
  void aSnapshotAndTheChangesGiveEveryLaterState(int seed) throws Exception {
    var random = new Random(seed);
    var requests = new RandomRequests(random);
    feed.run(SWITCH);
    var at = hold();
    for (int i = 0; i < 50; i++) {
      write(random, requests);
    }
    var snapshot = save(SnapshotExport.Format.NATIVE);
    var states = new TreeMap<JournalPosition, List<Object>>(JournalPositions.ORDER);
    for (int i = 0; i < 400; i++) {
      write(random, requests);
      housekeep();
      states.put(now(), content(store));
    }
    var pages = new ArrayList<ChangesResponse>();
    for (; !at.equals(now()); at = pages.getLast().getThrough()) {
      pages.add(response(ChangesResponse.class, changes(at)));
    }
    assertTrue(pages.stream().anyMatch(page -> page.getThrough().getEvents() > 0));

    try (var replay = SnapshotReplay.open(snapshot, Files.createDirectory(dir.resolve("work")))) {
      assertThrows(BadSnapshotFileException.class, () -> replay.apply(pages.getLast(), now()));
      states.forEach(
          (limit, expected) -> {
            if (random.nextInt(3) == 0) {
              pages.forEach(page -> replay.apply(page, limit));
              assertEquals(limit, replay.reached());
              assertEquals(expected, content((Store) replay.reader()));
            }
          });
    }
  }

  @Test
  void aSnapshotInEtcdsFormatKeepsKeysWithATtlAndAlarmsButNothingCompacted() throws Exception {
    feed.run(Feed.put("k", "a compacted secret"));
    feed.run(CommandKind.TIMED_PUT, new PutWithTtl(9, Feed.put("k", "v", 5)).encode());
    feed.run(Feed.compaction(3));
    feed.run(
        AlarmRequest.newBuilder()
            .setAction(AlarmRequest.AlarmAction.ACTIVATE)
            .setAlarm(AlarmType.CORRUPT)
            .build());
    var file = save(SnapshotExport.Format.ETCD);
    assertFalse(Files.readString(file, StandardCharsets.ISO_8859_1).contains("secret"));
    try (var restored = SnapshotReplay.open(file, Files.createDirectory(dir.resolve("work")))) {
      assertEquals(content(store), content((Store) restored.reader()));
    }
  }

  @Test
  void heldChangesAreGivenUpForSpaceOrAfterAnHourAndNeverSilently() {
    feed.run(SWITCH);
    var first = hold();
    feed.run(Feed.put("k", "1"));
    feed.run(Feed.put("k", "2"));
    feed.run(Feed.compaction(3));
    housekeep();
    var physical = new CompletableFuture<Boolean>();
    store.whenRemoved(3, physical::complete);
    assertTrue(physical.getNow(false));
    assertEquals(3, response(ChangesResponse.class, changes(first)).getRecordsCount());
    assertFalse(HoldReport.of(store, 0).holds().getFirst().getBroken());
    store.holdHistory(false);
    housekeep();
    assertEquals(GONE, changes(first));
    assertTrue(HoldReport.of(store, 0).suspended());
    assertTrue(HoldReport.of(store, 0).holds().getFirst().getBroken());

    var second = hold();
    feed.run(Feed.grant(5, 60));
    mark(3_600_000);
    assertEquals(2, response(ChangesResponse.class, changes(second)).getRecordsCount());
    feed.run(Feed.revoke(5));
    assertEquals(List.of(), HoldReport.of(store, 0).expired());
    mark(3_600_001);
    assertEquals(GONE, changes(second));
    assertEquals(3_600_001, HoldReport.of(store, 3_600_001).expired().getFirst().getAgeMillis());
    hold();
    assertEquals(List.of(), HoldReport.of(store, 0).expired());
  }

  @Test
  void timesAndVersionsGoBackToTheCompaction() {
    feed.run(SWITCH);
    for (int revision = 2; revision <= 6; revision++) {
      feed.run(revision == 4 ? Feed.delete("k", "") : Feed.put("k", "v"));
      // The clock of the last leader is behind.
      mark(revision == 6 ? 100 : revision * 1000L);
    }
    feed.run(Feed.compaction(3));
    Map.of(3000L, 3L, 4999L, 4L, 5000L, 6L)
        .forEach(
            (time, revision) ->
                assertEquals(
                    revision,
                    response(Mark.class, store.history(past -> past.revisionAt(time)))
                        .getPosition()
                        .getRevision()));
    assertTrue(
        store
            .history(past -> past.revisionAt(2999))
            .toString()
            .contains("go back to 1970-01-01T00:00:03Z (revision 3)"));
    var versions =
        response(
            VersionsResponse.class,
            store.history(
                past ->
                    past.versions(VersionsRequest.newBuilder().setKey(Feed.bytes("k")).build())));
    assertEquals(
        List.of("2 at 5000", "1 at 5000", "0 at 4000", "2 at 3000"),
        versions.getVersionsList().stream()
            .map(each -> each.getKv().getVersion() + " at " + each.getTimeMillis())
            .toList());
  }

  @Test
  void theSwitchAndMembersOfEarlierReleasesExcludeEachOther() {
    feed.run(new MemberChange.Add(member(2, 3)));
    assertTrue(feed.run(SWITCH).toString().contains("(n2) runs an earlier release"));
    assertEquals(new Outcome.Failed(ApiError.OLD_FORMAT), changes(now()));
    feed.run(new MemberChange.Remove(2));
    feed.run(SWITCH);
    assertEquals(
        new Outcome.Failed(ApiError.FORMAT_TOO_NEW), feed.run(new MemberChange.Add(member(3, 3))));
  }

  private int hashKv() {
    return response(HashKVResponse.class, store.hash(HashKVRequest.getDefaultInstance())).getHash();
  }

  @Test
  void afterTheSwitchNoCompactionChangesTheHashOfKeys() {
    var compared = store.historyHash(0);
    assertEquals(0, hashKv());
    feed.run(SWITCH);
    assertNotEquals(0, hashKv());
    assertEquals(compared, store.historyHash(0));
    feed.run(Feed.put("k", "v"));
    feed.run(Feed.delete("k", ""));
    int before = hashKv();
    feed.run(Feed.compaction(3));
    housekeep();
    assertEquals(before, hashKv());
  }
}
