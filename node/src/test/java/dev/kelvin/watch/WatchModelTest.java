package dev.kelvin.watch;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import com.google.protobuf.ByteString;
import dev.kelvin.memory.Plans;
import dev.kelvin.proto.mvccpb.Event;
import dev.kelvin.proto.mvccpb.KeyValue;
import dev.kelvin.raft.Entry;
import dev.kelvin.store.Feed;
import dev.kelvin.store.RandomRequests;
import dev.kelvin.store.SimStoreDirectory;
import dev.kelvin.store.Store;
import dev.kelvin.store.model.Change;
import dev.kelvin.store.model.ChangeListener;
import dev.kelvin.store.model.StateMachine;
import dev.kelvin.store.rocks.StoreConfig;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Random;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/**
 * Random watches, slow clients, compactions and snapshots in any order; what every watch had to be
 * told is noted down as it happens on another member.
 */
class WatchModelTest {
  private static final int STEPS = 600;

  /** Answers, of all runs, that were not all of their revision. */
  private static int parts;

  @AfterAll
  static void someRevisionsWereLarge() {
    assertTrue(parts > 0);
  }

  /** What one watch was asked for and told. */
  private static final class Told {
    private final WatchRequest request;
    private final KeyRange range;
    private final long from;
    private final List<Event> events = new ArrayList<>();

    /** Of a revision of which more is to come. */
    private final List<Event> parts = new ArrayList<>();

    private long upTo;
    private long compacted;
    private boolean canceled;

    Told(WatchRequest request, long revision) {
      this.request = request;
      range = KeyRange.of(request.key(), request.rangeEnd());
      from = request.start() == 0 ? revision + 1 : request.start();
      upTo = from - 1;
    }
  }

  /** A client that takes as much as it is let. */
  private final class Client implements WatchSink {
    private final Map<Long, Told> told = new HashMap<>();
    private final WatchStream stream = watches.open(this).orElseThrow();
    private final ArrayDeque<WatchRequest> asked = new ArrayDeque<>();
    private int room = 3;
    private boolean refusing;

    @Override
    public void created(long watch, long revision) {
      assertWhole(null);
      assertTrue(revision <= store.revision());
      assertFalse(told.containsKey(watch) && !told.get(watch).canceled, "told twice of " + watch);
      if (told.containsKey(watch)) {
        ended.add(told.get(watch));
      }
      told.put(watch, new Told(asked.remove(), revision));
    }

    @Override
    public void refused(long revision, String reason) {
      assertWhole(null);
      var request = asked.remove();
      assertEquals(
          request.start() < 0
              ? "etcdserver: mvcc: required revision has been compacted"
              : KeyRange.of(request.key(), request.rangeEnd()).empty()
                  ? "mvcc: watcher range is empty"
                  : "mvcc: duplicate watch ID provided on the WatchStream",
          reason);
    }

    /** Nothing comes between the parts of a revision, but for what is of the same watch. */
    private void assertWhole(Told of) {
      told.values().forEach(to -> assertTrue(to == of || to.parts.isEmpty()));
    }

    @Override
    public boolean events(long watch, long revision, List<Event> events, boolean more) {
      if (room == 0) {
        refusing = true;
        return false;
      }
      assertFalse(refusing, "events before there is room");
      room--;
      var to = told.get(watch);
      assertFalse(to.canceled, "told after its end");
      assertFalse(events.isEmpty());
      assertWhole(to);
      to.parts.addAll(events);
      if (more) {
        parts++;
        return true;
      }
      assertTrue(
          events.size() == to.parts.size() || bytes(to.parts) > to.request.partBytes(),
          "in parts without need");
      to.events.addAll(to.parts);
      to.parts.clear();
      long last = events.getLast().getKv().getModRevision();
      assertTrue(last <= revision, last + " in an answer as of " + revision);
      to.upTo = Math.max(to.upTo, last);
      return true;
    }

    private static long bytes(List<Event> events) {
      return events.stream().mapToLong(event -> event.getSerializedSize() + 6).sum();
    }

    @Override
    public void progress(long watch, long revision) {
      assertWhole(null);
      for (var to : watch == -1 ? told.values() : List.of(told.get(watch))) {
        if (!to.canceled) {
          assertTrue(to.request.start() <= revision, "progress before its start");
          to.upTo = Math.max(to.upTo, revision);
          check(to);
        }
      }
    }

    private Told end(long watch) {
      var to = told.get(watch);
      assertWhole(to);
      to.canceled = true;
      to.parts.clear();
      return to;
    }

    @Override
    public void canceled(long watch, long revision) {
      end(watch);
    }

    @Override
    public void compacted(long watch, long revision, long compacted) {
      var to = end(watch);
      to.compacted = compacted;
      assertTrue(to.upTo + 1 < compacted, "could go on at " + to.upTo);
    }

    @Override
    public void ended() {
      told.values().forEach(to -> to.canceled = true);
    }
  }

  private final Store source = open();
  private final Store store = open();
  private final Watches watches =
      new Watches(store, new WatchLimits(16 << 20, 64, 64, 256, Plans.fixed(1 << 20)));
  private final List<Told> ended = new ArrayList<>();
  private final List<Change> history = new ArrayList<>();

  private static Store open() {
    return Store.open(new SimStoreDirectory(), StoreConfig.simulated());
  }

  @ParameterizedTest
  @ValueSource(longs = {1, 2, 3, 4, 5, 6, 7, 8, 9, 10, 11, 12})
  void everyWatchIsToldEverythingOnceInOrder(long seed) {
    var random = new Random(seed);
    var requests = new RandomRequests(random);
    var ahead = new Feed(source);
    var missing = new ArrayList<Entry>();
    var clients = new ArrayList<Client>();
    store.listen(watches);
    source.listen(
        new ChangeListener() {
          @Override
          public boolean wanted() {
            return true;
          }

          @Override
          public void changed(List<Change> changes, long revision) {
            if (changes != null) {
              history.addAll(changes);
            } else {
              long told = history.isEmpty() ? 0 : history.getLast().revision();
              source.changes(told + 1, 0, (change, _) -> history.add(change));
            }
          }
        });
    for (int step = 0; step < STEPS; step++) {
      switch (random.nextInt(12)) {
        case 0, 1, 2 -> {
          for (int i = 1 + random.nextInt(4); i > 0; i--) {
            ahead.add(requests.command(source.revision()));
          }
          missing.addAll(ahead.apply());
        }
        case 3, 4 -> {
          store.apply(missing, StateMachine.Listener.NOBODY);
          missing.clear();
        }
        case 5 -> {
          if (random.nextInt(8) == 0 && !missing.isEmpty()) {
            // From another member, instead of the entries.
            store.install(source.checkpoint());
            missing.clear();
          }
          store.housekeep();
        }
        case 6 -> {
          if (clients.size() < 4) {
            clients.add(new Client());
          }
        }
        case 7 -> one(clients, random, client -> ask(client, random, requests));
        case 8 ->
            one(
                clients,
                random,
                client -> {
                  client.room = random.nextInt(5);
                  if (client.refusing && client.room > 0) {
                    client.refusing = false;
                    client.stream.room();
                  }
                });
        case 9 ->
            one(
                clients,
                random,
                client -> {
                  if (random.nextBoolean()) {
                    client.stream.progress();
                  } else {
                    client.stream.progressDue();
                  }
                });
        case 10 -> watches.catchUp();
        default -> watches.dispatch();
      }
    }
    store.apply(missing, StateMachine.Listener.NOBODY);
    finish(clients);
    watches.close();
    store.close();
    source.close();
  }

  private interface Step {
    void take(Client client);
  }

  private static void one(List<Client> clients, Random random, Step step) {
    if (!clients.isEmpty()) {
      step.take(clients.get(random.nextInt(clients.size())));
    }
  }

  private void ask(Client client, Random random, RandomRequests requests) {
    if (!client.told.isEmpty() && random.nextInt(4) == 0) {
      client.stream.cancel(random.nextInt(4));
      return;
    }
    long start =
        switch (random.nextInt(6)) {
          case 0, 1 -> 0;
          case 2 -> store.revision() + random.nextInt(5);
          case 3 -> -1;
          default -> Math.max(1, store.revision() - random.nextInt(30));
        };
    var asked =
        new WatchRequest(
            random.nextInt(3),
            requests.key(),
            requests.end(),
            start,
            random.nextInt(6) == 0,
            random.nextInt(6) == 0,
            random.nextBoolean(),
            random.nextBoolean(),
            1 + random.nextInt(100));
    client.asked.add(asked);
    client.stream.create(asked);
  }

  private void finish(List<Client> clients) {
    boolean more = true;
    while (more) {
      more = false;
      for (var client : clients) {
        client.room = Integer.MAX_VALUE;
        if (client.refusing) {
          client.refusing = false;
          client.stream.room();
        }
      }
      while (watches.dispatch() || watches.catchUp()) {
        more = true;
      }
    }
    assertEquals(0, watches.lagging());
    for (var client : clients) {
      for (var to : client.told.values()) {
        if (!to.canceled) {
          to.upTo = Math.max(to.upTo, store.revision());
        }
        check(to);
      }
    }
    ended.forEach(this::check);
  }

  /** Told all up to where it is said to be, and nothing else. */
  private void check(Told to) {
    var expected =
        history.stream()
            .filter(change -> change.revision() >= to.from && change.revision() <= to.upTo)
            .filter(change -> wanted(to, change))
            .toList();
    assertEquals(expected.size(), to.events.size(), () -> to.request + ": " + to.events);
    for (int i = 0; i < expected.size(); i++) {
      check(to, expected.get(i), to.events.get(i));
    }
  }

  private void check(Told to, Change expected, Event event) {
    assertEquals(expected.kv(), event.getKv());
    assertEquals(expected.deletion(), event.getType() == Event.EventType.DELETE);
    if (!event.hasPrevKv()) {
      boolean lost = expected.revision() - 1 < store.compactRevision();
      assertTrue(!to.request.previous() || lost || before(expected).isEmpty());
      return;
    }
    assertTrue(to.request.previous());
    assertEquals(before(expected), List.of(event.getPrevKv()));
  }

  private List<KeyValue> before(Change change) {
    Change last = null;
    for (var earlier : history.subList(0, history.indexOf(change))) {
      if (earlier.kv().getKey().equals(change.kv().getKey())) {
        last = earlier;
      }
    }
    return last == null || last.deletion() ? List.of() : List.of(last.kv());
  }

  private static boolean wanted(Told to, Change change) {
    ByteString key = change.kv().getKey();
    boolean in =
        to.range.single()
            ? key.equals(to.range.from())
            : ByteString.unsignedLexicographicalComparator().compare(to.range.from(), key) <= 0
                && (to.range.end() == null
                    || ByteString.unsignedLexicographicalComparator().compare(key, to.range.end())
                        < 0);
    return in && !(change.deletion() ? to.request.noDelete() : to.request.noPut());
  }
}
