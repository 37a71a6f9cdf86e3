package dev.kelvin.server;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import com.google.common.util.concurrent.Uninterruptibles;
import dev.kelvin.error.ApiError;
import dev.kelvin.login.Caller;
import dev.kelvin.memory.Plans;
import dev.kelvin.memory.Pool;
import dev.kelvin.proto.etcdserverpb.RangeRequest;
import dev.kelvin.proto.etcdserverpb.RangeResponse;
import dev.kelvin.proto.etcdserverpb.ResponseHeader;
import dev.kelvin.server.call.ReadPool;
import dev.kelvin.server.call.ResponseLimits;
import dev.kelvin.server.check.Limits;
import dev.kelvin.store.Feed;
import dev.kelvin.store.SimStoreDirectory;
import dev.kelvin.store.Store;
import dev.kelvin.store.model.Effort;
import dev.kelvin.store.rocks.StoreConfig;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.BlockingQueue;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.Executor;
import java.util.concurrent.LinkedBlockingQueue;
import java.util.concurrent.TimeUnit;
import java.util.function.BooleanSupplier;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;

class RangePagesTest implements RangePages.Audience {
  /** Two of these values fill a part. */
  private static final int VALUE_BYTES = 300_000;

  private final Store store = Store.open(new SimStoreDirectory(), StoreConfig.simulated());
  private final ReadPool pool = new ReadPool(1, 1);
  private final BlockingQueue<Runnable> tasks = new LinkedBlockingQueue<>();

  /** Number of keys in each part. */
  private final List<Integer> parts = new ArrayList<>();

  private boolean complete;

  @AfterEach
  void close() {
    pool.close();
    store.close();
  }

  @Override
  public Executor executor() {
    return tasks::add;
  }

  @Override
  public Caller caller() {
    return Caller.NOBODY;
  }

  @Override
  public void part(RangeResponse part, boolean last) {
    parts.add(part.getKvsCount());
    complete = last;
  }

  @Override
  public void limitPause(Duration most, BooleanSupplier condition) {
    // The test decides when the client reads.
  }

  @Override
  public void end(ApiError error) {
    throw new AssertionError(error);
  }

  private void runNext() throws InterruptedException {
    tasks.poll(10, TimeUnit.SECONDS).run();
  }

  private RequestHandler withKeys(int keys, long memoryBytes) {
    var feed = new Feed(store);
    for (int i = 0; i < keys; i++) {
      feed.add(Feed.put("k" + i, "v".repeat(VALUE_BYTES)));
    }
    feed.apply();
    var node = new FakeNode();
    node.reader = store;
    var memory = new ResponseLimits(Plans.fixed(memoryBytes), Duration.ofHours(1));
    return Handlers.of(node, new Limits(VALUE_BYTES, 8), pool, memory);
  }

  private RangePages begin(RequestHandler requests, RangeRequest.SortTarget order) {
    var pages =
        new RangePages(
            requests,
            RangeRequest.newBuilder()
                .setKey(Feed.bytes("k"))
                .setRangeEnd(Feed.bytes("l"))
                .setSerializable(true)
                .setSortTarget(order)
                .build(),
            revision -> ResponseHeader.newBuilder().setRevision(revision).build(),
            this);
    pages.begin();
    return pages;
  }

  @Test
  void aSortedRangeGivesItsMemoryBackBeforeItsClientHasReadTheEnd() throws Exception {
    var requests = withKeys(5, 4 << 20);
    // There is memory for one such range, and the first is never closed.
    for (int range = 0; range < 2; range++) {
      parts.clear();
      complete = false;
      var pages = begin(requests, RangeRequest.SortTarget.MOD);
      while (!complete) {
        int before = parts.size();
        runNext();
        if (parts.size() > before && !complete) {
          pages.next();
        }
      }
      assertEquals(5, parts.stream().mapToInt(keys -> keys).sum());
    }
  }

  @Test
  void aFullPoolDoesNotEndARangeThatHasBegun() throws Exception {
    var pages = begin(withKeys(5, 64 << 20), RangeRequest.SortTarget.KEY);
    runNext();
    // The second part is read ahead, and waits until it is asked for.
    runNext();
    assertEquals(List.of(2), parts);
    var started = new CountDownLatch(1);
    var busy = new CountDownLatch(1);
    pool.offer(
        Effort.SHORT,
        () -> {
          started.countDown();
          Uninterruptibles.awaitUninterruptibly(busy);
        });
    started.await();
    assertTrue(pool.offer(Effort.SHORT, () -> {}));
    assertFalse(pool.offer(Effort.SHORT, () -> {}));
    pages.next();
    assertEquals(List.of(2, 2), parts);
    pages.next();
    busy.countDown();
    runNext();
    assertEquals(List.of(2, 2, 1), parts);
  }

  @Test
  void aRangeThatIsClosedGivesBackThePartThatItHasReadAhead() throws Exception {
    var requests = withKeys(5, 64 << 20);
    var bulk = requests.shares().of(caller()).ranges.limits().memory().pool(Pool.BULK);
    var pages = begin(requests, RangeRequest.SortTarget.KEY);
    runNext();
    runNext();
    assertTrue(bulk.usedBytes() > 4 * VALUE_BYTES);
    pages.close();
    assertEquals(0, bulk.usedBytes());
  }
}
