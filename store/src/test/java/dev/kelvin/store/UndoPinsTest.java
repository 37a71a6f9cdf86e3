package dev.kelvin.store;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertInstanceOf;
import static org.junit.jupiter.api.Assertions.assertTrue;

import dev.kelvin.error.ApiError;
import dev.kelvin.format.Feature;
import dev.kelvin.proto.care.SwitchFormatRequest;
import dev.kelvin.proto.journal.UndoPin;
import dev.kelvin.proto.journal.UndoPinCommand;
import dev.kelvin.request.KeyPrefix;
import dev.kelvin.store.command.CommandCodec;
import dev.kelvin.store.model.Journals;
import dev.kelvin.store.model.Member;
import dev.kelvin.store.model.MemberChange;
import dev.kelvin.store.model.Outcome;
import dev.kelvin.store.rocks.FileStoreDirectory;
import dev.kelvin.store.rocks.StoreConfig;
import java.nio.file.Path;
import java.util.List;
import java.util.Objects;
import org.jspecify.annotations.NullMarked;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** What the pin of an undo keeps, and when it ends. */
@NullMarked
class UndoPinsTest {
  private static final Outcome COMPACTED = new Outcome.Failed(ApiError.COMPACTED);
  private static final long PIN = 7;
  private static final int VERSIONS = 30;

  @TempDir Path dir;
  private Store store;
  private Feed feed;

  /** The value of the key is the number of its revision. */
  @BeforeEach
  void fill() {
    open();
    var urls = List.of("http://n:1");
    var member = new Member(1, "n", urls, List.of(), false, 1, Feature.NEWEST_COMMAND_VERSION);
    feed.run(new MemberChange.Found(1, member));
    feed.run(SwitchFormatRequest.newBuilder().setClusterFormat(3).build());
    for (int revision = 2; revision <= VERSIONS; revision++) {
      feed.run(Feed.put("k", Integer.toString(revision)));
    }
  }

  private void open() {
    store = Store.open(FileStoreDirectory.open(dir), StoreConfig.sized(4 << 20, 16 << 20));
    feed = new Feed(store);
  }

  @AfterEach
  void close() {
    store.close();
  }

  private Outcome take(long id, long owner, long revision, long timeMillis) {
    var pin =
        UndoPin.newBuilder()
            .setId(id)
            .setOwner(owner)
            .setRevision(revision)
            .setTimeMillis(timeMillis);
    return feed.run(UndoPinCommand.newBuilder().setTake(pin).build());
  }

  private void housekeep() {
    while (store.hasHousekeeping()) {
      store.housekeep();
    }
  }

  private Outcome read(long revision, long pinId) {
    return store.history(
        past -> {
          try (var keys = past.keys(KeyPrefix.ZERO)) {
            var refusal = keys.refusal(revision, pinId);
            if (refusal != null) {
              return new Outcome.Failed(refusal);
            }
            var version = Objects.requireNonNull(keys.of(Feed.bytes("k")).at(revision));
            return new Outcome.Done(Feed.put("k", keys.value(version).toStringUtf8()));
          }
        });
  }

  @Test
  void aPinnedRevisionOutlastsCompactionsALackOfSpaceAndARestart() {
    take(PIN, 1, 5, 0);
    feed.run(Feed.compaction(VERSIONS));
    store.holdHistory(false);
    housekeep();
    store.flush();
    store.close();
    open();
    housekeep();

    assertEquals(5, Journals.undoRevision(store.journal()));
    for (int revision = 5; revision <= VERSIONS; revision++) {
      assertEquals(new Outcome.Done(Feed.put("k", "" + revision)), read(revision, PIN));
    }
    assertEquals(COMPACTED, read(4, PIN));
    assertEquals(COMPACTED, read(5, PIN + 1));
    assertEquals(COMPACTED, take(PIN + 1, 1, 5, 0));
    assertInstanceOf(Outcome.Done.class, take(PIN, 1, 5, 1));

    feed.run(UndoPinCommand.newBuilder().setRelease(PIN).build());
    housekeep();
    assertEquals(Long.MAX_VALUE, Journals.undoRevision(store.journal()));
    assertEquals(VERSIONS, store.physicallyCompacted());
    assertEquals(COMPACTED, read(5, PIN));
  }

  @Test
  void aPinExpiresUnlessItIsRenewedAndAlsoIfItIsFromTheFuture() {
    long nowMillis = Journals.UNDO_PIN_MILLIS + 1;
    take(1, 1, 5, 0);
    take(2, 1, 6, 0);
    take(2, 1, 6, 1);
    take(3, 1, 7, 3 * nowMillis);
    feed.run(UndoPinCommand.newBuilder().setExpireMillis(nowMillis).build());
    assertEquals(
        List.of(2L), store.journal().getUndoPinsList().stream().map(UndoPin::getId).toList());
  }

  @Test
  void oneOwnerCannotTakeAllPins() {
    for (int owner = 0; owner < 5; owner++) {
      for (int i = 0; i < 10; i++) {
        take(10L * owner + i, owner, 5, 0);
      }
      assertEquals(Math.min(32, 8 * (owner + 1)), store.journal().getUndoPinsCount());
    }
    var refused = assertInstanceOf(Outcome.Failed.class, take(99, 9, 5, 0));
    assertTrue(refused.error().text().contains("wait 10 minutes"), refused.toString());
    assertInstanceOf(Outcome.Done.class, take(0, 0, 5, 1));
  }

  @Test
  void aMemberThatWouldIgnoreAPinCannotJoin() {
    take(PIN, 1, 5, 0);
    assertEquals(
        ApiError.FORMAT_TOO_NEW,
        CommandCodec.admission(Feature.OLDEST_COMMAND_VERSION, store.auth(), store.journal()));
  }
}
