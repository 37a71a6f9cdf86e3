package dev.kelvin.server.lock;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertNotNull;
import static org.junit.jupiter.api.Assertions.assertTrue;

import com.google.protobuf.ByteString;
import dev.kelvin.error.ApiError;
import dev.kelvin.login.Caller;
import dev.kelvin.memory.Plans;
import dev.kelvin.proto.etcdserverpb.PutRequest;
import dev.kelvin.proto.etcdserverpb.ResponseHeader;
import dev.kelvin.proto.mvccpb.KeyValue;
import dev.kelvin.proto.v3electionpb.LeaderResponse;
import dev.kelvin.server.FakeNode;
import dev.kelvin.server.Handlers;
import dev.kelvin.server.LeaseRequests;
import dev.kelvin.server.RequestHandler;
import dev.kelvin.server.call.ReadPool;
import dev.kelvin.server.call.ResponseLimits;
import dev.kelvin.server.check.Limits;
import dev.kelvin.store.command.CommandKind;
import dev.kelvin.store.model.Change;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.BlockingQueue;
import java.util.concurrent.Executor;
import java.util.concurrent.LinkedBlockingQueue;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;

/** Observers of an election whose clients read slowly. */
class ElectionObserverTest {
  private static final ByteString ELECTION = ByteString.copyFromUtf8("vote");
  private static final ByteString LEADER = ByteString.copyFromUtf8("vote/");

  private final FakeNode node = new FakeNode();
  private final ReadPool pool = new ReadPool(1, 4);
  private final RequestHandler requests =
      Handlers.of(
          node,
          new Limits(1 << 20, 8),
          pool,
          new ResponseLimits(Plans.fixed(40_000), Duration.ofSeconds(20)));
  private final LockWaiters claims =
      new LockWaiters(
          node,
          requests,
          new LeaseRequests(node, requests, Duration.ofSeconds(1)),
          revision -> ResponseHeader.newBuilder().setRevision(revision).build());

  /** A client that reads when the test says so. */
  private final class Client implements ElectionObserver.Audience {
    private final BlockingQueue<Runnable> tasks = new LinkedBlockingQueue<>();
    private final List<ByteString> told = new ArrayList<>();
    private final List<Runnable> whenRead = new ArrayList<>();
    private final ElectionObserver observer =
        new ElectionObserver(claims, requests, ELECTION, this);
    private long held;

    Client() {
      observer.begin();
      runDue();
    }

    void runDue() {
      for (var task = tasks.poll(); task != null; task = tasks.poll()) {
        task.run();
      }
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
    public boolean offer(List<LeaderResponse> news) {
      news.forEach(report -> told.add(report.getKv().getValue()));
      return true;
    }

    @Override
    public long held() {
      return held;
    }

    @Override
    public void whenRead(Duration patience, Runnable action) {
      whenRead.add(action);
    }

    @Override
    public void end(ApiError error) {
      throw new AssertionError(error.text());
    }
  }

  @AfterEach
  void close() {
    pool.close();
  }

  private void elect(ByteString value) {
    var put = PutRequest.newBuilder().setKey(LEADER).setValue(value).build();
    node.store.apply(CommandKind.PUT, put.toByteArray());
  }

  /** Tells the watches what the leader proclaims. */
  private void proclaim(long revision, String value) {
    var kv =
        KeyValue.newBuilder()
            .setKey(LEADER)
            .setValue(ByteString.copyFromUtf8(value))
            .setModRevision(revision)
            .build();
    var watches = node.member().orElseThrow().watches();
    watches.changed(List.of(new Change(kv, false, 0, 0, 0)), revision);
    assertTrue(watches.dispatch());
  }

  @Test
  void aLargeLeaderWaitsForMemoryThatOtherClientsHaveNotReadYet() throws Exception {
    var value = ByteString.copyFrom(new byte[30_000]);
    elect(value);
    var first = new Client();
    assertEquals(List.of(value), first.told);
    // A client that has left does not keep its place.
    new Client().observer.close();
    var second = new Client();
    assertEquals(List.of(), second.told);
    first.whenRead.forEach(Runnable::run);
    while (second.told.isEmpty()) {
      var task = second.tasks.poll(10, TimeUnit.SECONDS);
      assertNotNull(task, "never told");
      task.run();
    }
    assertEquals(List.of(value), second.told);
  }

  @Test
  void whatAClientHasNotReadCountsForTheWatches() {
    elect(ByteString.copyFromUtf8("a"));
    var client = new Client();
    long revision = node.store.revision();
    proclaim(revision + 1, "b");
    client.held = FakeNode.POOL_BYTES;
    client.observer.taken();
    proclaim(revision + 2, "c");
    var told = client.told.stream().map(ByteString::toStringUtf8).toList();
    assertEquals(List.of("a", "b"), told);
    assertEquals(1, node.member().orElseThrow().watches().lagging());
  }
}
