package dev.kelvin.server.lock;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import com.google.protobuf.ByteString;
import dev.kelvin.auth.Users;
import dev.kelvin.error.ApiError;
import dev.kelvin.login.Caller;
import dev.kelvin.proto.authpb.Permission;
import dev.kelvin.proto.etcdserverpb.RangeRequest;
import dev.kelvin.proto.etcdserverpb.RangeResponse;
import dev.kelvin.proto.etcdserverpb.ResponseHeader;
import dev.kelvin.proto.etcdserverpb.TxnRequest;
import dev.kelvin.proto.v3electionpb.CampaignRequest;
import dev.kelvin.proto.v3lockpb.LockRequest;
import dev.kelvin.replica.Replica.Failure;
import dev.kelvin.server.FakeNode;
import dev.kelvin.server.Handlers;
import dev.kelvin.server.LeaseRequests;
import dev.kelvin.server.RequestHandler;
import dev.kelvin.server.call.Exchange;
import dev.kelvin.server.call.ReadPool;
import dev.kelvin.server.check.Limits;
import dev.kelvin.store.Cursors;
import dev.kelvin.store.Feed;
import dev.kelvin.store.SimStoreDirectory;
import dev.kelvin.store.Store;
import dev.kelvin.store.command.CommandKind;
import dev.kelvin.store.model.Change;
import dev.kelvin.store.model.Effort;
import dev.kelvin.store.model.Outcome;
import dev.kelvin.store.rocks.StoreConfig;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.BlockingQueue;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.Executor;
import java.util.concurrent.LinkedBlockingQueue;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.Parameter;
import org.junit.jupiter.params.ParameterizedClass;
import org.junit.jupiter.params.provider.ValueSource;

/** A client gives up its call for a lock or an election while commits stall, and calls again. */
@ParameterizedClass
@ValueSource(booleans = {false, true})
class LockRetryTest {
  private static final ByteString NAME = Feed.bytes("lock");
  private static final long LEASE = 7;

  private final Store store = Store.open(new SimStoreDirectory(), StoreConfig.simulated());
  private final Feed feed = new Feed(store);
  private final FakeNode node = new FakeNode();
  private final ReadPool pool = new ReadPool(1, 16);
  private final RequestHandler requests = Handlers.of(node, new Limits(1 << 20, 8), pool);
  private final LockWaiters waiters =
      new LockWaiters(
          node,
          requests,
          new LeaseRequests(node, requests, Duration.ofSeconds(1)),
          revision -> ResponseHeader.newBuilder().setRevision(revision).build());
  private final BlockingQueue<Runnable> tasks = new LinkedBlockingQueue<>();

  @Parameter boolean campaign;

  /** Makes the next calls. */
  private Caller client = Caller.NOBODY;

  private final class Call implements Exchange {
    private final Caller caller = client;
    private Runnable abandoned;
    private boolean gone;
    private boolean won;
    private ApiError error;

    Call() throws InterruptedException {
      if (campaign) {
        new ElectionRequests(waiters, requests)
            .campaign(CampaignRequest.newBuilder().setName(NAME).setLease(LEASE).build(), this);
      } else {
        new LockRequests(waiters, requests)
            .lock(LockRequest.newBuilder().setName(NAME).setLease(LEASE).build(), this);
      }
      runDue();
    }

    void giveUp() throws InterruptedException {
      gone = true;
      abandoned.run();
      runDue();
    }

    @Override
    public Executor executor() {
      return tasks::add;
    }

    @Override
    public boolean requiresLeader() {
      return false;
    }

    @Override
    public Caller caller() {
      return caller;
    }

    @Override
    public void whenAbandoned(Runnable action) {
      abandoned = action;
    }

    @Override
    public boolean gone() {
      return gone;
    }

    @Override
    public void done(Outcome outcome) {
      won = true;
    }

    @Override
    public void refuse(ApiError refusal) {
      error = refusal;
    }
  }

  @BeforeEach
  void stall() {
    feed.run(Feed.grant(LEASE, 60));
    node.reader = store;
    node.replica.store = feed::run;
    node.replica.holdBack = true;
  }

  @AfterEach
  void close() {
    pool.close();
    store.close();
  }

  /** Runs the calls until they wait for the replica. */
  private void runDue() throws InterruptedException {
    do {
      for (var task = tasks.poll(); task != null; task = tasks.poll()) {
        task.run();
      }
      var read = new CountDownLatch(1);
      assertTrue(pool.offer(Effort.BRIEF, read::countDown));
      read.await();
    } while (!tasks.isEmpty());
  }

  private boolean commitOne() throws InterruptedException {
    boolean waited = node.replica.releaseOldest();
    runDue();
    return waited;
  }

  private void commitAll() throws InterruptedException {
    while (commitOne()) {
      continue;
    }
  }

  private boolean locked() {
    var key = RangeRequest.newBuilder().setKey(LockKeys.key(NAME, LEASE)).build();
    return ((RangeResponse) ((Outcome.Done) Cursors.range(store, key)).response()).getCount() > 0;
  }

  @Test
  void theSecondCallKeepsTheLockThatItHasWon() throws Exception {
    new Call().giveUp();
    var again = new Call();
    commitAll();
    assertTrue(again.won);
    assertTrue(locked());
  }

  @Test
  void theSecondCallKeepsTheLockIfItArrivesWhileTheKeyIsDeleted() throws Exception {
    new Call().giveUp();
    commitOne();
    var again = new Call();
    assertEquals(2, node.replica.proposals.get(), "it must not overtake the deletion");
    commitAll();
    assertTrue(again.won);
    assertTrue(locked());
  }

  @Test
  void theSecondCallGoesOnIfTheDeletionFails() throws Exception {
    new Call().giveUp();
    commitOne();
    var again = new Call();
    node.replica.failure = Failure.NO_LEADER;
    commitOne();
    node.replica.failure = null;
    commitAll();
    assertTrue(again.won);
    assertTrue(locked());
  }

  @Test
  void aCallThatGivesUpAfterTheOtherHasWonLeavesItTheLock() throws Exception {
    feed.run(Feed.put("lock/holder", ""));
    var first = new Call();
    var again = new Call();
    commitAll();
    feed.run(Feed.delete("lock/holder", ""));
    var changes = new ArrayList<Change>();
    store.changes(store.revision(), 0, (change, _) -> changes.add(change));
    var watches = node.member().orElseThrow().watches();
    watches.changed(changes, store.revision());
    assertTrue(watches.dispatch());
    runDue();
    commitOne();
    assertTrue(first.won);
    again.giveUp();
    commitAll();
    assertTrue(locked());
  }

  @Test
  void aUserWhoMayOnlyReadCannotPutOffTheDeletionOfAnothersKey() throws Exception {
    feed.run(Feed.put("lock/holder", ""));
    var waiter = new Call();
    commitAll();
    List.of(
            Users.add("root", "hash"),
            Users.grant("root", "root"),
            Users.add("ann", "hash"),
            Users.addRole("reader"),
            Users.permit("reader", Permission.Type.READ, "lock/", "lock0"),
            Users.grant("ann", "reader"),
            Users.ENABLE)
        .forEach(feed::run);
    client = Caller.named("ann");
    new Call();
    waiter.giveUp();
    assertTrue(
        TxnRequest.parseFrom(node.replica.lastPayload).getSuccess(0).hasRequestDeleteRange());
  }

  @Test
  void theLockIsFreeIfBothCallsGiveUp() throws Exception {
    new Call().giveUp();
    new Call().giveUp();
    commitAll();
    assertFalse(locked());
  }

  @Test
  void theLockIsFreeIfTheSecondCallFails() throws Exception {
    new Call().giveUp();
    var again = new Call();
    commitOne();
    node.replica.failure = Failure.NO_LEADER;
    commitOne();
    node.replica.failure = null;
    commitAll();
    assertEquals(ApiError.NO_LEADER.text(), again.error.text());
    assertFalse(locked());
  }

  @Test
  void theLockIsFreeIfTheCallIsCanceledAsItWins() throws Exception {
    var call = new Call();
    call.gone = true;
    commitAll();
    call.giveUp();
    commitAll();
    assertFalse(locked());
  }

  @Test
  void aLaterCallKeepsTheLockIfADeletionThatTimedOutArrivesLate() throws Exception {
    new Call().giveUp();
    commitOne();
    var deletion = node.replica.lastPayload;
    for (var failure : List.of(Failure.TIMEOUT, Failure.NO_LEADER, Failure.TOO_MANY_REQUESTS)) {
      var meanwhile = new Call();
      node.replica.failure = failure;
      commitOne();
      assertEquals(failure.error().text(), meanwhile.error.text());
    }
    node.replica.failure = null;
    var again = new Call();
    commitAll();
    if (!again.won) {
      // The deletion is repeated after a pause.
      tasks.poll(10, TimeUnit.SECONDS).run();
      commitAll();
    }
    assertTrue(again.won);
    feed.run(CommandKind.TXN, deletion);
    assertTrue(locked());
  }
}
