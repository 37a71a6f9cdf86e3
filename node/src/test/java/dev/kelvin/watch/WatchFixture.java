package dev.kelvin.watch;

import com.google.protobuf.ByteString;
import dev.kelvin.proto.etcdserverpb.WatchResponse;
import dev.kelvin.proto.mvccpb.Event;
import dev.kelvin.store.Feed;
import dev.kelvin.store.SimStoreDirectory;
import dev.kelvin.store.Store;
import dev.kelvin.store.rocks.StoreConfig;
import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.AfterEach;

/** A store, and clients for watches of it. */
abstract class WatchFixture {
  static final int VALUE_BYTES = 1000;
  static final long PART_BYTES = 40_000;

  /** The first key, or the end of a range that has none. */
  static final ByteString ALL = ByteString.copyFrom(new byte[1]);

  final Store store = Store.open(new SimStoreDirectory(), StoreConfig.simulated());
  final Feed feed = new Feed(store);

  /** A client that takes its answers when it is told to. */
  static final class Client implements WatchSink {
    final WatchStream stream;
    final List<String> heard = new ArrayList<>();
    final List<Event> events = new ArrayList<>();
    long held;
    long owedBytes;
    int eventOverheadBytes;
    boolean keepsUp;
    private boolean refused;

    Client(Watches watches) {
      stream = watches.open(this).orElseThrow();
    }

    void watch(long start) {
      watch(ALL, start);
    }

    /** Watches all keys from the given one on. */
    void watch(ByteString from, long start) {
      stream.create(new WatchRequest(0, from, ALL, start, false, false, true, false, PART_BYTES));
    }

    void watchUnsplit(long start) {
      stream.create(
          new WatchRequest(0, ALL, ALL, start, false, false, true, false, PART_BYTES, true));
    }

    @Override
    public boolean piece(long watch, long revision, List<Event> told, long responseBytes) {
      long rest =
          owedBytes
              + responseBytes
              - WatchResponse.newBuilder().addAllEvents(told).build().getSerializedSize();
      boolean taken = events(watch, revision, told, rest != 0);
      owedBytes = taken ? rest : owedBytes;
      return taken;
    }

    /** Reads all that it was told. */
    void read() {
      held = 0;
      stream.taken();
      if (refused) {
        refused = false;
        stream.room();
      }
    }

    @Override
    public boolean events(long watch, long revision, List<Event> told, boolean more) {
      if (held > 0 && !keepsUp) {
        refused = true;
        return false;
      }
      held =
          told.stream().mapToLong(Event::getSerializedSize).sum()
              + (long) told.size() * eventOverheadBytes;
      events.addAll(told);
      heard.add(more ? "part" : "whole");
      return true;
    }

    @Override
    public int eventOverheadBytes() {
      return eventOverheadBytes;
    }

    @Override
    public long held() {
      return held;
    }

    @Override
    public void created(long watch, long revision) {
      heard.add("created " + watch);
    }

    @Override
    public void refused(long revision, String reason) {
      heard.add("refused");
    }

    @Override
    public void progress(long watch, long revision) {
      heard.add("progress");
    }

    @Override
    public void canceled(long watch, long revision) {
      heard.add("canceled " + watch);
    }

    @Override
    public void compacted(long watch, long revision, long compacted) {
      heard.add("compacted " + watch);
    }

    @Override
    public void ended() {
      heard.add("ended");
    }
  }

  @AfterEach
  void close() {
    store.close();
  }

  /** Returns the revision that deletes them all. */
  long deleteAtOnce(int keys) {
    for (int i = 0; i < keys; i++) {
      feed.add(Feed.put("key%05d".formatted(i), "v".repeat(VALUE_BYTES)));
    }
    feed.apply();
    feed.add(Feed.delete("key", "kez"));
    feed.apply();
    return store.revision();
  }

  static List<String> keys(List<Event> events) {
    return events.stream().map(event -> event.getKv().getKey().toStringUtf8()).toList();
  }
}
