package dev.kelvin.server.etcd.stream;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import dev.kelvin.error.ApiError;
import dev.kelvin.server.etcd.wire.DirectCallsFixture;
import dev.kelvin.server.etcd.wire.FrameClient;
import dev.kelvin.store.Feed;
import dev.kelvin.store.Store;
import dev.kelvin.store.rocks.FileStoreDirectory;
import dev.kelvin.store.rocks.StoreConfig;
import dev.kelvin.store.snapshot.SnapshotExport;
import io.grpc.Status;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.HexFormat;
import java.util.Random;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.Executors;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicReference;
import java.util.function.Supplier;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

class SnapshotCallTest extends DirectCallsFixture {
  /** More than the client's window, and less than the send queue takes. */
  private static final int SNAPSHOT_BYTES = 200_000;

  @TempDir Path dir;

  @Test
  void aClientGetsNoSnapshotOfAStateInWhichItHasLostItsRight() throws Exception {
    try (var store = Store.open(FileStoreDirectory.open(dir), StoreConfig.sized(4 << 20, 4 << 20));
        var threads = Executors.newScheduledThreadPool(1);
        var client = new FrameClient(server.getPort())) {
      var closed = new CountDownLatch(1);
      var denial = new AtomicReference<ApiError>();
      Supplier<SnapshotExport> copy =
          () -> {
            denial.set(ApiError.PERMISSION_DENIED);
            return store.export(SnapshotExport.Format.NATIVE, 0, "test");
          };
      watch =
          (call, _) -> {
            var opened = new SnapshotCall(call, loops, threads, copy, denial::get, false);
            opened.begin(threads, Duration.ofHours(1), closed::countDown);
            return opened;
          };
      int id = client.call(WATCH, new byte[0]);
      assertEquals(
          Status.Code.PERMISSION_DENIED.value(), client.trailers(id).getInt("grpc-status"));
      assertTrue(closed.await(PATIENCE_SECONDS, TimeUnit.SECONDS), "its place is kept");
    }
  }

  @Test
  void aReaderThatStopsLosesItsCopyAndIsNotToldThatItHasAll() throws Exception {
    var closed = new CountDownLatch(1);
    try (var store = Store.open(FileStoreDirectory.open(dir), StoreConfig.sized(4 << 20, 4 << 20));
        var threads = Executors.newScheduledThreadPool(1);
        var client = new FrameClient(server.getPort())) {
      var noise = new byte[SNAPSHOT_BYTES / 2];
      new Random(1).nextBytes(noise);
      var feed = new Feed(store);
      feed.add(Feed.put("k", HexFormat.of().formatHex(noise)));
      feed.apply();
      watch =
          (call, _) -> {
            var opened =
                new SnapshotCall(
                    call,
                    loops,
                    threads,
                    () -> store.export(SnapshotExport.Format.NATIVE, 0, "test"),
                    () -> null,
                    false);
            opened.begin(threads, Duration.ofMillis(500), closed::countDown);
            return opened;
          };
      int id = client.call(WATCH, new byte[0]);
      assertTrue(closed.await(PATIENCE_SECONDS, TimeUnit.SECONDS), "its place is kept");
      try (var files = Files.list(dir)) {
        assertEquals(1, files.filter(Files::isDirectory).count(), "the copy is kept");
      }
      client.window(Integer.MAX_VALUE / 2);
      client.window(id, Integer.MAX_VALUE / 2);
      assertEquals(Status.Code.ABORTED.value(), client.trailers(id).getInt("grpc-status"));
    }
  }
}
