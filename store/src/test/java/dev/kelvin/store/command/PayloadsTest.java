package dev.kelvin.store.command;

import static dev.kelvin.store.Feed.bytes;
import static dev.kelvin.store.Feed.put;
import static dev.kelvin.store.Feed.range;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import com.google.protobuf.ByteString;
import com.sun.management.ThreadMXBean;
import dev.kelvin.store.Feed;
import dev.kelvin.store.SimStoreDirectory;
import dev.kelvin.store.Store;
import dev.kelvin.store.rocks.StoreConfig;
import java.lang.management.ManagementFactory;
import org.junit.jupiter.api.Test;

/** The logs of earlier releases have requests as clients sent them. */
class PayloadsTest {
  @Test
  void anEntryWithVeryManyUnknownFieldsTakesLittleMemory() {
    // Field 15, a group with one number.
    var unknown = ByteString.fromHex("7b08017c".repeat(375_000));
    try (var store = Store.open(new SimStoreDirectory(), StoreConfig.simulated())) {
      var feed = new Feed(store);
      feed.run(put("k", "old"));
      feed.add(CommandKind.PUT, put("k", "new").toByteString().concat(unknown).toByteArray());

      var threads = (ThreadMXBean) ManagementFactory.getThreadMXBean();
      long before = threads.getCurrentThreadAllocatedBytes();
      feed.apply();
      long allocated = threads.getCurrentThreadAllocatedBytes() - before;

      assertEquals(bytes("new"), feed.read(range("k", "")).getKvs(0).getValue());
      assertTrue(allocated < 5_000_000, allocated + " bytes");
    }
  }
}
