package dev.kelvin.replica;

import static org.junit.jupiter.api.Assertions.assertEquals;

import dev.kelvin.store.Feed;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;

/** A flush after a burst moves the store's latest changes from memory to the disk. */
class TrimMemoryTest {
  private final SimulatedMember member = new SimulatedMember();
  private final RaftReplica replica = member.replica(_ -> {});

  @AfterEach
  void close() {
    member.close();
  }

  private void put(String key) {
    var feed = new Feed(member.store);
    feed.add(Feed.put(key, "v"));
    feed.apply();
  }

  /** Returns the index of the last entry whose changes are on the disk. */
  private long durableAfterWork() {
    while (replica.background().hasWork()) {
      replica.backgroundStep();
    }
    return member.store.durable().index();
  }

  @Test
  void theStoreIsFlushedOnceForEachRequest() {
    put("a");
    replica.trimMemory(32 << 20);
    assertEquals(0, durableAfterWork());
    replica.trimMemory(0);
    assertEquals(1, durableAfterWork());
    put("b");
    assertEquals(1, durableAfterWork());
  }

  @Test
  void aFlushDoesNotTakeTheLastSpaceOfTheDisk() {
    put("a");
    replica.space().belowReserve(true);
    replica.trimMemory(0);
    assertEquals(0, durableAfterWork());
  }
}
