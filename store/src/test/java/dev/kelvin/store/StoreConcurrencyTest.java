package dev.kelvin.store;

import static dev.kelvin.store.Feed.bytes;
import static dev.kelvin.store.Feed.compaction;
import static dev.kelvin.store.Feed.delete;
import static dev.kelvin.store.Feed.put;
import static dev.kelvin.store.Feed.range;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import dev.kelvin.memory.MemoryPlan;
import dev.kelvin.proto.etcdserverpb.RangeRequest;
import dev.kelvin.proto.etcdserverpb.RangeResponse;
import dev.kelvin.proto.etcdserverpb.RequestOp;
import dev.kelvin.proto.etcdserverpb.TxnRequest;
import dev.kelvin.store.command.CommandCodec;
import dev.kelvin.store.model.Outcome;
import dev.kelvin.store.rocks.StoreConfig;
import java.util.ArrayList;
import java.util.concurrent.Callable;
import java.util.concurrent.Executors;
import java.util.concurrent.Future;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.concurrent.atomic.AtomicIntegerArray;
import org.junit.jupiter.api.Test;

/** Readers, housekeeping and checkpoints beside a writer. */
class StoreConcurrencyTest {
  /** Every batch writes both keys, in one revision each, so that value = revision says it all. */
  private static final RangeRequest ONE = range("a", "");

  private static final RangeRequest BOTH = range("a", "z");

  @Test
  void aReaderSeesTheStateOfTheRevisionInTheHeader() throws Exception {
    // A cache of a few versions only: the paths by cache, by database and by snapshot all occur.
    var config =
        new StoreConfig(
            1 << 20,
            64 << 20,
            300,
            2 << 10,
            4,
            4,
            4,
            600,
            false,
            CommandCodec.standard(),
            MemoryPlan.ofHeap(1 << 30));
    try (var store = Store.open(new SimStoreDirectory(), config);
        var threads = Executors.newFixedThreadPool(4)) {
      var stop = new AtomicBoolean();
      var feed = new Feed(store);
      write(feed);
      var readers = new ArrayList<Future<Void>>();
      readers.add(threads.submit(reading(store, stop, ONE)));
      readers.add(threads.submit(reading(store, stop, BOTH)));
      readers.add(
          threads.submit(
              () -> {
                while (!stop.get()) {
                  store.housekeep();
                  store.discard(store.checkpoint());
                }
                return null;
              }));
      try {
        for (int i = 0; i < 3000; i++) {
          write(feed);
          if (i % 50 == 49) {
            feed.run(compaction(store.revision()));
          }
        }
      } finally {
        stop.set(true);
      }
      for (var reader : readers) {
        reader.get();
      }
    }
  }

  /** Keys come and go; now and then so many at once that the others have to be counted anew. */
  @Test
  void pagesTellTheNumberOfKeysOfTheirRevision() throws Exception {
    try (var store = Store.open(new SimStoreDirectory(), StoreConfig.simulated());
        var threads = Executors.newFixedThreadPool(2)) {
      var stop = new AtomicBoolean();
      var feed = new Feed(store);
      int writes = 20_000;
      var keys = new AtomicIntegerArray((int) store.revision() + 500 + writes + 1);
      for (int i = 0; i < 500; i++) {
        feed.run(put("a" + i, ""));
        keys.set((int) store.revision(), i + 1);
      }
      var tidying =
          threads.submit(
              () -> {
                while (!stop.get()) {
                  store.housekeep();
                }
                return null;
              });
      var reader = threads.submit(counting(store, stop, keys));
      try {
        for (int i = 0; i < writes; i++) {
          int revision = (int) store.revision();
          int there = keys.get(revision);
          int step = i % 500;
          int then = step == 499 ? 500 : step < 300 ? there + 1 : there - 1;
          keys.set(revision + 1, then);
          var key = "k" + step % 300;
          feed.run(step == 499 ? delete("k", "l") : then > there ? put(key, "") : delete(key, ""));
        }
      } finally {
        stop.set(true);
      }
      tidying.get();
      reader.get();
    }
  }

  private static Callable<Void> counting(Store store, AtomicBoolean stop, AtomicIntegerArray keys) {
    return () -> {
      for (int i = 0; !stop.get(); i++) {
        var page = range("a", "zz").toBuilder().setLimit(1);
        long revision = store.revision() - i % 30;
        if (i % 2 == 1 && revision > 1) {
          page.setRevision(revision);
        }
        var response =
            (RangeResponse) ((Outcome.Done) Cursors.range(store, page.build())).response();
        long asked = page.getRevision() > 0 ? revision : response.getHeader().getRevision();
        int there = keys.get((int) asked);
        assertEquals(there, response.getCount(), "at revision " + asked);
        var next = response.getKvs(0).getKey().concat(bytes("\0"));
        page.setRevision(asked).setKey(next);
        response = (RangeResponse) ((Outcome.Done) Cursors.range(store, page.build())).response();
        assertEquals(there - 1, response.getCount(), "in the next page");
      }
      return null;
    };
  }

  @Test
  void readersGoOnWhileTheStateIsReplaced() throws Exception {
    try (var source = Store.open(new SimStoreDirectory(), StoreConfig.simulated());
        var store = Store.open(new SimStoreDirectory(), StoreConfig.simulated());
        var threads = Executors.newFixedThreadPool(3)) {
      var feed = new Feed(source);
      write(feed);
      store.install(source.checkpoint());
      var stop = new AtomicBoolean();
      var one = threads.submit(reading(store, stop, ONE));
      var both = threads.submit(reading(store, stop, BOTH));
      try {
        for (int i = 0; i < 20; i++) {
          write(feed);
          store.install(source.checkpoint());
          assertEquals(source.revision(), store.revision());
          assertEquals(source.applied(), store.applied());
        }
      } finally {
        stop.set(true);
      }
      one.get();
      both.get();
    }
  }

  private static void write(Feed feed) {
    var value = Long.toString(feed.store.revision() + 1);
    feed.run(
        TxnRequest.newBuilder()
            .addSuccess(RequestOp.newBuilder().setRequestPut(put("a", value)))
            .addSuccess(RequestOp.newBuilder().setRequestPut(put("b", value)))
            .build());
  }

  private static Callable<Void> reading(Store store, AtomicBoolean stop, RangeRequest request) {
    return () -> {
      long last = 0;
      while (!stop.get()) {
        var response = (RangeResponse) ((Outcome.Done) Cursors.range(store, request)).response();
        long revision = response.getHeader().getRevision();
        assertTrue(revision >= last, "revisions rise");
        last = revision;
        for (var kv : response.getKvsList()) {
          assertEquals(bytes(Long.toString(revision)), kv.getValue());
          assertEquals(revision, kv.getModRevision());
        }
        assertEquals(request == ONE ? 1 : 2, response.getKvsCount());
      }
      return null;
    };
  }
}
