package dev.kelvin.store;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertInstanceOf;
import static org.junit.jupiter.api.Assertions.assertTrue;

import com.google.protobuf.ByteString;
import dev.kelvin.auth.Principal;
import dev.kelvin.error.ApiError;
import dev.kelvin.format.Feature;
import dev.kelvin.proto.care.SwitchFormatRequest;
import dev.kelvin.proto.etcdserverpb.LeaseRevokeRequest;
import dev.kelvin.proto.etcdserverpb.TxnRequest;
import dev.kelvin.proto.history.Author;
import dev.kelvin.proto.history.ChangesRequest;
import dev.kelvin.proto.history.ChangesResponse;
import dev.kelvin.proto.history.EventsRequest;
import dev.kelvin.proto.history.EventsResponse;
import dev.kelvin.proto.history.HoldRequest;
import dev.kelvin.proto.history.JournalPosition;
import dev.kelvin.proto.history.JournalRecord;
import dev.kelvin.proto.history.LeaseExpiry;
import dev.kelvin.proto.history.TimedVersion;
import dev.kelvin.proto.history.VersionsRequest;
import dev.kelvin.proto.history.VersionsResponse;
import dev.kelvin.proto.migration.ReplayRequest;
import dev.kelvin.proto.mvccpb.KeyValue;
import dev.kelvin.request.KeyPrefix;
import dev.kelvin.store.command.CommandKind;
import dev.kelvin.store.command.LeaseCommand;
import dev.kelvin.store.model.Journals;
import dev.kelvin.store.model.LeaseExpiries;
import dev.kelvin.store.model.Member;
import dev.kelvin.store.model.MemberChange;
import dev.kelvin.store.model.Outcome;
import dev.kelvin.store.rocks.FileStoreDirectory;
import dev.kelvin.store.rocks.RowFormat;
import dev.kelvin.store.rocks.StoreConfig;
import dev.kelvin.store.snapshot.SnapshotExport;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.Optional;
import java.util.Random;
import java.util.Set;
import java.util.function.Predicate;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;
import org.rocksdb.RocksDB;

/** The authors that a store tells, compared with a model. */
class AuthorsTest {
  private static final StoreConfig CONFIG = StoreConfig.sized(4 << 20, 16 << 20);
  private static final long CLUSTER = 7;
  private static final ByteString ALL = KeyPrefix.ZERO;

  @TempDir Path dir;
  private Store store;
  private Feed feed;

  /** All events since the start, without values and times. */
  private final List<TimedVersion> model = new ArrayList<>();

  @BeforeEach
  void open() {
    store = Store.open(FileStoreDirectory.open(dir.resolve("store")), CONFIG);
    feed = new Feed(store);
    feed.run(new MemberChange.Found(CLUSTER, member(1, Feature.AUTHORS.commandVersion())));
  }

  @AfterEach
  void close() {
    store.close();
  }

  private static Member member(long id, int format) {
    return new Member(id, "n" + id, List.of("http://n:" + id), List.of(), id > 1, id, format);
  }

  private Outcome switchTo(int format) {
    return feed.run(SwitchFormatRequest.newBuilder().setClusterFormat(format).build());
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

  private void housekeep() {
    while (store.hasHousekeeping()) {
      store.housekeep();
    }
  }

  private void write(Random random, RandomRequests requests) {
    if (random.nextInt(3) == 0) {
      var user = List.of("", "ann", "bob\n").get(random.nextInt(3));
      feed.client = user.isEmpty() ? Principal.NOBODY : new Principal(user, 0);
    }
    long before = store.revision();
    var request = requests.command(before);
    var author = Author.newBuilder().setUser(feed.client.user());
    if (random.nextInt(10) == 0) {
      feed.client = Principal.NOBODY;
      var why =
          Optional.of(LeaseExpiry.newBuilder().setIdleMillis(before).build())
              .filter(_ -> before % 2 == 0);
      feed.run(new LeaseCommand.Expire(Feed.TERM, requests.lease(), why));
      author.clearUser().setCause(Author.Cause.LEASE_EXPIRY);
      why.ifPresent(author::setExpiry);
    } else if (request instanceof TxnRequest txn && random.nextBoolean()) {
      feed.run(txn.toBuilder().setUndo(true).build());
      author.setCause(Author.Cause.UNDO);
    } else {
      feed.run(request);
      author.setCause(
          request instanceof LeaseRevokeRequest
              ? Author.Cause.LEASE_REVOCATION
              : Author.Cause.REQUEST);
    }
    store.changes(
        before + 1,
        0,
        (change, _) -> {
          var event = TimedVersion.newBuilder().setKv(change.kv().toBuilder().clearValue());
          if (author.hasExpiry()) {
            author.getExpiryBuilder().setExplanation(LeaseExpiries.explanation(author.getExpiry()));
          }
          return model.add(
              (Journals.hasAuthors(store.journal()) ? event.setAuthor(author) : event).build());
        });
  }

  private static EventsRequest.Builder all() {
    return EventsRequest.newBuilder()
        .setKey(ALL)
        .setRangeEnd(ALL)
        .setThroughRevision(Long.MAX_VALUE);
  }

  private static List<TimedVersion> events(Reader reader, EventsRequest.Builder request) {
    var events = new ArrayList<TimedVersion>();
    while (true) {
      var page =
          response(EventsResponse.class, reader.history(past -> past.events(request.build())));
      events.addAll(page.getEventsList());
      if (!page.hasNext()) {
        return events;
      }
      request.setFrom(page.getNext());
    }
  }

  private List<TimedVersion> modelAfter(long revision, Predicate<TimedVersion> filter) {
    return model.stream()
        .filter(event -> event.getKv().getModRevision() > revision)
        .filter(filter)
        .toList();
  }

  private void compareWithModel(ByteString key) {
    long after = Math.max(0, store.compactRevision());
    var later = modelAfter(after, _ -> true);
    assertEquals(later.reversed(), events(store, all().setAfterRevision(after)));
    assertEquals(
        later.stream()
            .sorted(
                Comparator.comparing(
                    event -> event.getKv().getKey(),
                    ByteString.unsignedLexicographicalComparator()))
            .toList(),
        events(store, all().setAfterRevision(after).setByKey(true)));
    assertEquals(
        modelAfter(
                after,
                event ->
                    event.getKv().getKey().equals(key) && event.getAuthor().getUser().equals("ann"))
            .reversed(),
        events(store, all().setKey(key).clearRangeEnd().setUser("ann").setAfterRevision(after)));
    var versions = VersionsRequest.newBuilder().setKey(key).build();
    for (var version :
        response(VersionsResponse.class, store.history(past -> past.versions(versions)))
            .getVersionsList()) {
      long revision = version.getKv().getModRevision();
      var expected = modelAfter(revision - 1, _ -> true).getFirst();
      assertEquals(revision >= after && expected.hasAuthor(), version.hasAuthor());
      assertTrue(!version.hasAuthor() || version.getAuthor().equals(expected.getAuthor()));
    }
  }

  @ParameterizedTest
  @ValueSource(ints = {1, 2, 3})
  void everyRevisionKeepsItsAuthorUntilACompactionAndInTheChangesForABackup(int seed)
      throws Exception {
    var random = new Random(seed);
    var requests = new RandomRequests(random);
    switchTo(2);
    var at = hold();
    var snapshot = dir.resolve("snapshot.db");
    try (var export = store.export(SnapshotExport.Format.NATIVE, 0, "test");
        var out = Files.newOutputStream(snapshot)) {
      export.writeTo(out);
    }
    var pages = new ArrayList<ChangesResponse>();
    for (int i = 0; i < 600; i++) {
      if (i == 40) {
        assertInstanceOf(Outcome.Done.class, switchTo(3));
      }
      write(random, requests);
      housekeep();
      compareWithModel(requests.key());
      while (i % 50 == 49 && !at.equals(now())) {
        var request = ChangesRequest.newBuilder().setClusterId(CLUSTER).setAfter(at).build();
        pages.add(response(ChangesResponse.class, store.history(past -> past.changes(request, 0))));
        at = pages.getLast().getThrough();
        hold();
      }
    }
    assertTrue(store.compactRevision() > 0);
    assertEquals(4, model.stream().map(event -> event.getAuthor().getCause()).distinct().count());

    var key = model.getLast().getKv().getKey();
    try (var replay = SnapshotReplay.open(snapshot, Files.createDirectory(dir.resolve("work")))) {
      replay.keepHistoryOf(key);
      pages.forEach(page -> replay.apply(page, now()));
      assertEquals(
          modelAfter(0, event -> event.getKv().getKey().startsWith(key)).reversed(),
          events(replay.reader(), all()));
    }
  }

  @Test
  void pagesEndWithinARevisionAndACursorStaysInItsRange() {
    switchTo(3);
    var txn = TxnRequest.newBuilder();
    for (int i = 0; i < 12_000; i++) {
      txn.addSuccessBuilder().setRequestPut(Feed.put("b/" + i, ""));
    }
    feed.run(txn.build());
    feed.run(Feed.put("a", "secret"));
    for (boolean byKey : List.of(true, false)) {
      var request = all().setKey(Feed.bytes("b/")).setRangeEnd(Feed.bytes("b0")).setByKey(byKey);
      assertEquals(12_000, Set.copyOf(events(store, request.clone())).size());
      request.getFromBuilder().setKey(Feed.bytes("a")).setRevision(3);
      assertEquals(12_000, events(store, request).size());
    }
  }

  @Test
  void aLoneWriterAddsNothingAndCompactionsRemoveWhatOthersAdd() throws Exception {
    switchTo(3);
    for (int i = 0; i < 3000; i++) {
      feed.client = new Principal(i < 2000 ? "user" + i % 2 : "lone", 0);
      feed.add(Feed.put("k", "v"));
    }
    feed.apply();
    assertEquals(2001, authorRows());
    feed.run(Feed.compaction(1501));
    housekeep();
    assertEquals(502, authorRows());
    feed.run(Feed.compaction(store.revision()));
    housekeep();
    assertEquals(1, authorRows());
    assertEquals("lone", events(store, all()).getFirst().getAuthor().getUser());
  }

  private long authorRows() throws Exception {
    store.flush();
    // An open store merges files, and deletes those that the second reader is about to open.
    store.close();
    var live = dir.resolve("store").resolve(Files.readString(dir.resolve("store/live")).strip());
    long count = 0;
    try (var db = RocksDB.openReadOnly(live.toString());
        var rows = db.newIterator()) {
      for (rows.seek(new byte[] {RowFormat.AUTHOR}); rows.isValid(); rows.next()) {
        count++;
      }
    }
    store = Store.open(FileStoreDirectory.open(dir.resolve("store")), CONFIG);
    feed = new Feed(store);
    return count;
  }

  @Test
  void aMigrationIsTheAuthorOfWhatItCopies() {
    switchTo(3);
    var kv = KeyValue.newBuilder().setKey(Feed.bytes("k")).setCreateRevision(5).setVersion(1);
    feed.run(
        CommandKind.REPLAY,
        ReplayRequest.newBuilder()
            .setAfterRevision(1)
            .addRecords(JournalRecord.newBuilder().setRevision(5).setEvent(kv))
            .build()
            .toByteArray());
    assertEquals(Author.Cause.MIGRATION, events(store, all()).getFirst().getAuthor().getCause());
  }

  @Test
  void theSwitchWaitsForAllMembersAndThenKeepsEarlierOnesOut() {
    switchTo(2);
    var old = new MemberChange.Add(member(2, Feature.AUTHORS.commandVersion() - 1));
    assertInstanceOf(Outcome.MemberDone.class, feed.run(old));
    assertTrue(switchTo(3).toString().contains("(n2) runs an earlier release"));
    feed.run(new MemberChange.Remove(2));
    switchTo(3);
    assertEquals(
        new Outcome.Failed(ApiError.FORMAT_TOO_NEW),
        feed.run(new MemberChange.Add(member(3, Feature.AUTHORS.commandVersion() - 1))));
  }
}
