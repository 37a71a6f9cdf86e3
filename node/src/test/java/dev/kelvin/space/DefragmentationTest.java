package dev.kelvin.space;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import com.google.protobuf.ByteString;
import dev.kelvin.checker.process.Poll;
import dev.kelvin.error.ApiError;
import dev.kelvin.proto.etcdserverpb.PutRequest;
import dev.kelvin.store.Feed;
import dev.kelvin.store.Store;
import dev.kelvin.store.rocks.FileStoreDirectory;
import dev.kelvin.store.rocks.StoreConfig;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.Random;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

class DefragmentationTest {
  @TempDir private Path dir;

  private final List<Throwable> fatal = new ArrayList<>();
  private Store store;
  private volatile long usable = Long.MAX_VALUE;
  private final CountDownLatch looks = new CountDownLatch(1);
  private Defragmentation defragmentation;

  @BeforeEach
  void open() {
    store = Store.open(FileStoreDirectory.open(dir), StoreConfig.sized(8 << 20, 64 << 20));
    defragmentation =
        new Defragmentation(
            store,
            () -> {
              looks.countDown();
              return usable;
            },
            fatal::add);
    var feed = new Feed(store);
    var random = new Random(1);
    var value = new byte[32 << 10];
    for (int i = 0; i < 100; i++) {
      random.nextBytes(value);
      feed.add(
          PutRequest.newBuilder()
              .setKey(ByteString.copyFromUtf8("k"))
              .setValue(ByteString.copyFrom(value))
              .build());
    }
    feed.add(Feed.compaction(100));
    feed.apply();
  }

  @AfterEach
  void close() {
    defragmentation.close();
    store.close();
    assertEquals(List.of(), fatal);
  }

  private void awaitSize(long below) {
    Poll.until(
        () -> "fewer than " + store.sizeOnDisk() + " bytes on disk",
        Duration.ofSeconds(20),
        () -> store.sizeOnDisk() < below);
  }

  @Test
  void waitsForTheRowsToBeRemovedThenGivesTheirSpaceBack() throws Exception {
    long before = store.sizeOnDisk();
    assertTrue(before > 3 << 20, before + " bytes");
    var first = defragmentation.begin();
    var second = defragmentation.begin();
    assertEquals(1, looks.getCount(), "not begun");
    assertFalse(first.isDone());
    while (store.housekeep()) {
      assertTrue(store.hasHousekeeping() || store.physicallyCompacted() == 100);
    }
    assertEquals(Optional.empty(), first.get(20, TimeUnit.SECONDS));
    assertTrue(store.sizeOnDisk() < before / 4, store.files().sizes()::toString);
    assertEquals(Optional.empty(), second.get(20, TimeUnit.SECONDS));
  }

  @Test
  void withoutRoomForTheNewFilesItIsNotBegun() throws Exception {
    while (store.housekeep()) {
      assertTrue(store.compactRevision() == 100);
    }
    long before = store.sizeOnDisk();
    usable = store.files().sizes().mergeBytes() - 1;
    assertEquals(
        Optional.of(ApiError.NO_ROOM_TO_DEFRAGMENT),
        defragmentation.begin().get(20, TimeUnit.SECONDS));
    assertTrue(store.sizeOnDisk() >= before);
    usable++;
    assertEquals(Optional.empty(), defragmentation.begin().get(20, TimeUnit.SECONDS));
    assertTrue(store.sizeOnDisk() < before / 4);
  }

  @Test
  void removedRowsAreNotInUseAndTheirSpaceComesBackWhenItIsWanted() throws Exception {
    store.flush();
    store.files().measure();
    long before = store.sizeOnDisk();
    assertTrue(store.sizeInUse() > before * 0.9);
    while (store.housekeep()) {
      assertEquals(100, store.compactRevision());
    }
    assertTrue(store.sizeInUse() < before / 2, store.files().sizes()::toString);
    defragmentation.look(false);
    assertFalse(looks.await(100, TimeUnit.MILLISECONDS), "begun although it is not wanted");
    defragmentation.look(true);
    awaitSize(before / 4);
  }

  @Test
  void noFileKeepsTheNameOfARemovedKey() throws Exception {
    var feed = new Feed(store);
    for (var folder : List.of("", "k/", "zz/")) {
      feed.run(Feed.put(folder + "a-name-to-forget", "v"));
      store.flush();
      feed.run(Feed.delete(folder + "a-name-to-forget", ""));
    }
    feed.run(Feed.put("k/kept", "v"));
    feed.run(Feed.compaction(store.revision()));
    while (store.housekeep()) {
      store.flush();
    }

    assertEquals(Optional.empty(), defragmentation.begin().get(20, TimeUnit.SECONDS));

    try (var files = Files.walk(dir)) {
      for (var file : files.filter(Files::isRegularFile).toList()) {
        assertFalse(
            Files.readString(file, StandardCharsets.ISO_8859_1).contains("to-forget"),
            file::toString);
      }
    }
  }

  @Test
  void smallValuesInFilesThatOverlapAreAllInUse() {
    var feed = new Feed(store);
    var random = new Random(2);
    for (int file = 0; file < 6; file++) {
      for (int i = 0; i < 10_000; i++) {
        var key = ByteString.copyFromUtf8(Long.toHexString(random.nextLong()));
        feed.add(PutRequest.newBuilder().setKey(key).setValue(key.substring(8)).build());
      }
      feed.apply();
      store.flush();
    }
    store.files().measure();
    assertTrue(store.sizeInUse() > store.sizeOnDisk() * 0.98, store.files().sizes()::toString);
  }
}
