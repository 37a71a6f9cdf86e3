package dev.kelvin.watch;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;
import static org.junit.jupiter.api.Assertions.fail;

import com.google.common.collect.Range;
import com.google.common.collect.RangeSet;
import com.google.common.collect.TreeRangeSet;
import dev.kelvin.format.Feature;
import dev.kelvin.memory.Plans;
import dev.kelvin.proto.care.SwitchFormatRequest;
import dev.kelvin.proto.etcdserverpb.RequestOp;
import dev.kelvin.proto.etcdserverpb.TxnRequest;
import dev.kelvin.proto.mvccpb.Event;
import dev.kelvin.proto.standby.Failover;
import dev.kelvin.proto.standby.Promotion;
import dev.kelvin.proto.standby.StandbyCommand;
import dev.kelvin.raft.Entry;
import dev.kelvin.store.Feed;
import dev.kelvin.store.SimStoreDirectory;
import dev.kelvin.store.Store;
import dev.kelvin.store.command.CommandKind;
import dev.kelvin.store.model.Change;
import dev.kelvin.store.model.ChangeListener;
import dev.kelvin.store.model.Member;
import dev.kelvin.store.model.MemberChange;
import dev.kelvin.store.model.StateMachine;
import dev.kelvin.store.rocks.ClosedStore;
import dev.kelvin.store.rocks.GarbageCollector;
import dev.kelvin.store.rocks.RowFormat;
import dev.kelvin.store.rocks.StoreConfig;
import dev.kelvin.store.snapshot.RevisionBump;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.List;
import java.util.Random;
import org.jspecify.annotations.NullMarked;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/**
 * Watches from any revision, at two members, while keys are written, deleted and compacted, and the
 * cluster crashes, is restored and fails over. The model is the list of all changes.
 */
@NullMarked
class ResumptionModelTest {
  private static final int STEPS = 1500;
  private static final int TINY_ROOM_BYTES = 600;
  private static final String[] FOLDERS = {"a/", "b/", "b/c/", "d/", "e/"};

  /** So little that a scan of a folder takes many steps. */
  private static final WatchLimits LIMITS =
      new WatchLimits(16 << 20, 1 << 10, 64, 1 << 20, Plans.fixed(1 << 24));

  private final List<Change> history = new ArrayList<>();

  /** The revisions that the cluster has left out. */
  private final RangeSet<Long> skipped = TreeRangeSet.create();

  /** Before this revision, a watch may be refused without a reason. */
  private long firstKnown;

  private Random random = new Random();
  private boolean roomy;
  private int resumed;
  private int refused;

  /** One watch on a stream of its own. */
  private final class Client implements WatchSink {
    private final WatchRequest request;
    private final List<Event> events = new ArrayList<>();
    private final boolean wasCompacted;
    private boolean ended;

    Client(WatchRequest request, Store store) {
      this.request = request;
      wasCompacted = request.start() < store.compactRevision();
    }

    private List<Change> expected() {
      var range = KeyRange.of(request.key(), request.rangeEnd());
      return history.stream()
          .filter(change -> change.revision() >= request.start())
          .filter(change -> !(change.deletion() ? request.noDelete() : request.noPut()))
          .filter(change -> contains(range, change))
          .toList();
    }

    /** A client that has read a key of the last revision before a skip begins in that skip. */
    private boolean isLost() {
      var range = KeyRange.of(request.key(), request.rangeEnd());
      return skipped.contains(request.start())
          && history.stream()
              .filter(change -> change.revision() == request.start() - 1)
              .noneMatch(change -> !change.deletion() && contains(range, change));
    }

    /** Whether it has read its one key, which has not changed since. */
    private boolean beginsAtKey() {
      return request.rangeEnd().isEmpty()
          && history.reversed().stream()
              .filter(change -> change.kv().getKey().equals(request.key()))
              .limit(1)
              .filter(change -> !change.deletion())
              .map(change -> request.start() - change.revision())
              .anyMatch(distance -> distance == 0 || distance == 1);
    }

    @Override
    public boolean events(long watch, long revision, List<Event> told, boolean more) {
      assertFalse(isLost(), "goes on in a lost history");
      events.addAll(told);
      assertHas(events.getLast().getKv().getModRevision());
      return true;
    }

    void assertHas(long revision) {
      assertEquals(
          expected().stream().filter(c -> c.revision() <= revision).map(Change::kv).toList(),
          events.stream().map(Event::getKv).toList(),
          request::toString);
    }

    @Override
    public void compacted(long watch, long revision, long compacted) {
      ended = true;
      refused++;
      var range = KeyRange.of(request.key(), request.rangeEnd());
      long next =
          events.isEmpty() ? request.start() : events.getLast().getKv().getModRevision() + 1;
      boolean missed =
          history.stream()
              .filter(change -> change.revision() >= next && change.revision() < compacted)
              .anyMatch(
                  change -> contains(range, change) && (change.deletion() || !request.noPut()));
      assertFalse(beginsAtKey(), () -> request + " begins at its key");
      boolean doubtful = request.start() < firstKnown || isLost();
      assertTrue(missed || doubtful || !roomy, () -> request + " has missed nothing");
    }

    @Override
    public void created(long watch, long revision) {}

    @Override
    public void refused(long revision, String reason) {
      fail(reason);
    }

    @Override
    public void progress(long watch, long revision) {
      assertHas(revision);
    }

    @Override
    public void canceled(long watch, long revision) {
      fail("nobody cancels");
    }

    @Override
    public void ended() {
      ended = true;
    }
  }

  private static boolean contains(KeyRange range, Change change) {
    var key = change.kv().getKey();
    return range.single()
        ? key.equals(range.from())
        : KeyRange.ORDER.compare(range.from(), key) <= 0
            && KeyRange.ORDER.compare(key, range.end()) < 0;
  }

  /** A store with its watches. */
  private final class Node {
    private final SimStoreDirectory directory = new SimStoreDirectory();
    private final List<Client> clients = new ArrayList<>();
    private Store store = Store.open(directory, config());
    private Watches watches = watches();

    private Watches watches() {
      var fresh = new Watches(store, LIMITS);
      store.listen(fresh);
      return fresh;
    }

    /** Loses what is not flushed, as a crash does. */
    void restart(Runnable whileClosed) {
      close();
      whileClosed.run();
      store = Store.open(directory, config());
      watches = watches();
    }

    void apply(List<Entry> log) {
      long applied = store.applied().index();
      store.apply(
          log.stream().filter(entry -> entry.index() > applied).toList(),
          StateMachine.Listener.NOBODY);
    }

    void watch() {
      var folder = FOLDERS[random.nextInt(FOLDERS.length)];
      boolean single = random.nextBoolean();
      int filter = random.nextInt(8);
      var recent = recentChange();
      var key = random.nextBoolean() ? recent.kv().getKey() : Feed.bytes(key(folder));
      var request =
          new WatchRequest(
              0,
              single ? key : Feed.bytes(folder),
              Feed.bytes(single ? "" : folder.substring(0, folder.length() - 1) + "0"),
              recent.revision() + random.nextInt(2),
              filter == 0,
              filter == 1,
              random.nextInt(4) == 0,
              false,
              WatchRequest.MAX_PART_BYTES);
      var client = new Client(request, store);
      clients.add(client);
      watches.open(client).orElseThrow().create(request);
    }

    /** The revision after it may be the first of a skip. */
    private Change recentChange() {
      int back = random.nextInt(Math.min(history.size(), 1 << random.nextInt(4, 10)));
      return history.get(history.size() - 1 - back);
    }

    /** Lets all watches catch up, and checks that those that go on have everything. */
    void settle() {
      while (watches.dispatch() || watches.catchUp()) {
        assertTrue(watches.watchers() <= clients.size());
      }
      for (var client : clients) {
        if (!client.ended && client.request.start() <= store.revision()) {
          assertFalse(client.isLost(), "goes on in a lost history");
          client.assertHas(store.revision());
          resumed += client.wasCompacted ? 1 : 0;
        }
      }
    }

    void close() {
      watches.close();
      store.close();
      clients.clear();
    }
  }

  private StoreConfig config() {
    var base = StoreConfig.simulated();
    return new StoreConfig(
        base.cacheBytes(),
        base.memtableBytes(),
        base.versionCacheBytes(),
        base.writeBytes(),
        base.countedKeys(),
        base.historyKeys(),
        base.skippedRows(),
        roomy ? StoreConfig.sized(1, 1).deletedRangeBytes() : TINY_ROOM_BYTES,
        base.automatic(),
        base.codec(),
        base.memory());
  }

  private String key(String folder) {
    return folder + random.nextInt(12);
  }

  /** Two members, and the log that they share. */
  private final class Cluster {
    private final Node leader = new Node();
    private final Node follower = new Node();
    private final List<Entry> log = new ArrayList<>();
    private Feed feed = new Feed(leader.store);

    void commit() {
      long before = leader.store.revision();
      log.addAll(feed.apply());
      leader.store.changes(before + 1, 0, (change, _) -> history.add(change));
    }

    /** The first folders are much busier than the last. */
    void write() {
      var folder = FOLDERS[random.nextInt(1 + random.nextInt(1 + random.nextInt(FOLDERS.length)))];
      switch (random.nextInt(8)) {
        case 0 -> feed.add(Feed.delete(key(folder), key(folder)));
        case 1, 2 -> feed.add(Feed.delete(key(folder), ""));
        case 3 ->
            feed.add(
                TxnRequest.newBuilder()
                    .addSuccess(put(key(folder)))
                    .addSuccess(put(folder + "x"))
                    .build());
        default -> feed.add(Feed.put(key(folder), "v"));
      }
      commit();
    }

    private static RequestOp put(String key) {
      return RequestOp.newBuilder().setRequestPut(Feed.put(key, "w")).build();
    }

    void compact() {
      feed.add(Feed.compaction(leader.store.revision() - random.nextInt(4)));
      commit();
    }

    void crashLeader() {
      leader.restart(() -> {});
      leader.apply(log);
      feed = new Feed(leader.store);
    }

    /** Changes the leader's closed store. The follower then gets a copy of it. */
    void rebuild(Runnable change) {
      leader.store.flush();
      leader.restart(change);
      feed = new Feed(leader.store);
      follower.restart(() -> {});
      follower.store.install(leader.store.checkpoint());
    }

    /** Goes back to the follower's state. */
    void restore() {
      long last = follower.store.revision();
      leader.store.listen(ChangeListener.NOBODY);
      leader.store.install(follower.store.checkpoint());
      long applied = leader.store.applied().index();
      log.removeIf(entry -> entry.index() > applied);
      history.removeIf(change -> change.revision() > last);
      boolean keepsHistory = random.nextInt(4) > 0;
      long bump = keepsHistory ? RevisionBump.AUTO : 1000;
      rebuild(() -> RevisionBump.apply(leader.directory, config(), bump, 0));
      skip(last);
      firstKnown = keepsHistory ? firstKnown : leader.store.revision() + 1;
    }

    void failOver() {
      long last = leader.store.revision();
      var fence = Failover.newBuilder().setTimelineId(leader.store.historyStatus().getClusterId());
      var promotion =
          Promotion.newBuilder()
              .setForce(true)
              .setEpoch(leader.store.journal().getStandby().getEpoch() + 1)
              .setSuccessorId(random.nextLong(1, Long.MAX_VALUE))
              .setNextRevision(last + 1000);
      feed.add(
          CommandKind.STANDBY,
          StandbyCommand.newBuilder().setFailover(fence).build().toByteArray());
      feed.add(
          CommandKind.STANDBY,
          StandbyCommand.newBuilder().setPromotion(promotion).build().toByteArray());
      // The watches of the lost primary come to a cluster that has none yet.
      commit();
      rebuild(() -> {});
      assertEquals(last + 1000, leader.store.revision());
      skip(last);
    }

    private void skip(long last) {
      skipped.add(Range.open(last, leader.store.revision()));
    }

    /** A release that remembers no deletions has removed all that is compacted. */
    void runEarlierRelease() {
      while (leader.store.housekeep()) {
        leader.watches.catchUp();
      }
      long compact = leader.store.compactRevision();
      var progress = ByteBuffer.allocate(28).putLong(compact).putLong(compact).putLong(compact);
      rebuild(
          () ->
              ClosedStore.change(
                  leader.directory,
                  config(),
                  (meta, rows) -> {
                    rows.delete(new byte[] {RowFormat.DELETED}, RowFormat.after(RowFormat.DELETED));
                    rows.put(GarbageCollector.ROW, progress.array());
                    return meta;
                  }));
      firstKnown = Math.max(firstKnown, compact);
    }

    void step() {
      var member = random.nextBoolean() ? leader : follower;
      int draw = random.nextInt(400);
      if (draw < 120) {
        write();
      } else if (draw < 140) {
        compact();
      } else if (draw < 143 && !roomy) {
        member.store.files().purge();
      } else if (draw < 165) {
        member.store.housekeep();
      } else if (draw < 225) {
        member.watch();
      } else if (draw < 340) {
        member.watches.catchUp();
        member.watches.dispatch();
      } else if (draw < 360) {
        follower.apply(log);
      } else if (draw < 375) {
        member.settle();
      } else if (draw < 383) {
        member.store.flush();
      } else if (draw < 388) {
        follower.store.install(leader.store.checkpoint());
      } else if (draw < 392) {
        crashLeader();
      } else if (draw < 396) {
        follower.restart(() -> {});
      } else if (draw < 398) {
        restore();
      } else if (draw < 399) {
        failOver();
      } else {
        runEarlierRelease();
      }
    }
  }

  @ParameterizedTest
  @ValueSource(longs = {1, 2, 3})
  void noEventIsMissedWithoutAnErrorHoweverSmallTheRoom(long seed) {
    run(seed);
  }

  @ParameterizedTest
  @ValueSource(longs = {12, 14, 15})
  void withTheDefaultRoomNoWatchOfUnchangedKeysEnds(long seed) {
    roomy = true;
    run(seed);
  }

  private void run(long seed) {
    random = new Random(seed);
    var cluster = new Cluster();
    var founder =
        new Member(
            1, "n1", List.of("http://n:1"), List.of(), false, 1, Feature.NEWEST_COMMAND_VERSION);
    cluster.feed.run(new MemberChange.Found(7, founder));
    cluster.feed.add(
        SwitchFormatRequest.newBuilder().setClusterFormat(Feature.NEWEST_CLUSTER_FORMAT).build());
    cluster.feed.add(Feed.put("first", "v"));
    cluster.commit();
    cluster.rebuild(() -> {});
    for (int step = 0; step < STEPS; step++) {
      cluster.step();
    }
    cluster.follower.apply(cluster.log);
    for (var member : List.of(cluster.leader, cluster.follower)) {
      member.settle();
      member.close();
    }
    assertTrue(resumed > 0 && refused > 0, resumed + " resumed, " + refused + " refused");
  }
}
