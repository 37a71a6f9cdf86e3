package dev.kelvin.store;

import static dev.kelvin.store.Feed.delete;
import static dev.kelvin.store.Feed.put;
import static dev.kelvin.store.Feed.range;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import dev.kelvin.memory.MemoryPlan;
import dev.kelvin.proto.etcdserverpb.RequestOp;
import dev.kelvin.proto.etcdserverpb.TxnRequest;
import dev.kelvin.proto.etcdserverpb.TxnResponse;
import dev.kelvin.store.command.CommandCodec;
import dev.kelvin.store.model.NoSpaceException;
import dev.kelvin.store.model.Outcome;
import dev.kelvin.store.rocks.FileStoreDirectory;
import dev.kelvin.store.rocks.StoreConfig;
import dev.kelvin.testing.Tmpfs;
import java.nio.file.Path;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** A store whose file system is full for a while, and that goes on in the same process. */
class FullDiskStoreTest {
  private static final int KEYS = 4_000;
  private static final int DISK_MEBIBYTES = 64;
  private static final String LONG = "x".repeat(1 << 10);

  /** Memory for less than what the deletion of all keys writes. */
  private static final StoreConfig SMALL =
      new StoreConfig(
          8 << 20,
          2 << 20,
          1 << 20,
          64 << 10,
          128,
          512,
          128,
          600,
          true,
          CommandCodec.standard(),
          MemoryPlan.ofHeap(1 << 30));

  @TempDir Path dir;

  @Test
  void aRetriedTransactionDoesNotSeeItsInterruptedAttempt() throws Exception {
    try (var disk = Tmpfs.mount(dir.resolve("disk"), DISK_MEBIBYTES)) {
      var store = Store.open(FileStoreDirectory.open(dir.resolve("disk/store")), SMALL);
      try {
        var feed = new Feed(store);
        for (int i = 0; i < KEYS; i++) {
          feed.add(put("k%04d".formatted(i) + LONG, "v"));
        }
        feed.apply();
        store.flush();
        long before = store.revision();
        disk.fill(0);
        long request =
            feed.add(
                TxnRequest.newBuilder()
                    .addSuccess(RequestOp.newBuilder().setRequestPut(put("first", "v")))
                    .addSuccess(
                        RequestOp.newBuilder()
                            .setRequestRange(range("k", "l").toBuilder().setCountOnly(true)))
                    .addSuccess(RequestOp.newBuilder().setRequestDeleteRange(delete("k", "l")))
                    .build());
        assertThrows(NoSpaceException.class, feed::apply);
        assertEquals(before, store.revision());
        assertEquals(KEYS, feed.read(range("k", "l")).getCount());
        disk.free();
        whenThereIsSpace(feed::apply);
        var done = (Outcome.Done) feed.outcomes.get(request);
        var answers = ((TxnResponse) done.response()).getResponsesList();
        assertEquals(KEYS, answers.get(1).getResponseRange().getCount());
        assertEquals(KEYS, answers.get(2).getResponseDeleteRange().getDeleted());
        assertEquals(0, feed.read(range("k", "l")).getCount());
        assertEquals(before + 1, store.revision());
      } finally {
        store.close();
      }
    }
  }

  @Test
  void flushesThatAreTriedAgainDoNotKeepTheStoreFromRecovering() throws Exception {
    try (var disk = Tmpfs.mount(dir.resolve("disk"), DISK_MEBIBYTES);
        var store = Store.open(FileStoreDirectory.open(dir.resolve("disk/store")), SMALL)) {
      var feed = new Feed(store);
      // The files overlap, so a merge has to write them again.
      for (int file = 0; file < 2; file++) {
        for (int i = 0; i < KEYS; i++) {
          feed.add(put("k%04d".formatted(i) + LONG, "v"));
        }
        feed.apply();
        store.flush();
      }
      disk.fill(0);
      assertThrows(NoSpaceException.class, () -> store.files().reclaim());
      disk.free();
      feed.add(put("later", "v"));
      whenThereIsSpace(feed::apply);
      whenThereIsSpace(store::flush);
      assertEquals(store.applied(), store.durable());
    }
  }

  /** As the applying thread does: again and again, for RocksDB notices only after a while. */
  private static void whenThereIsSpace(Runnable work) throws InterruptedException {
    long deadline = System.nanoTime() + TimeUnit.SECONDS.toNanos(60);
    while (true) {
      try {
        work.run();
        return;
      } catch (NoSpaceException e) {
        assertTrue(System.nanoTime() < deadline, "still no space");
        TimeUnit.MILLISECONDS.sleep(100);
      }
    }
  }
}
