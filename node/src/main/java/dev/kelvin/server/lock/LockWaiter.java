package dev.kelvin.server.lock;

import com.google.protobuf.ByteString;
import com.google.protobuf.MessageLite;
import dev.kelvin.auth.AuthState;
import dev.kelvin.error.ApiError;
import dev.kelvin.login.Caller;
import dev.kelvin.proto.etcdserverpb.RangeRequest;
import dev.kelvin.proto.etcdserverpb.RangeResponse;
import dev.kelvin.proto.etcdserverpb.TxnRequest;
import dev.kelvin.proto.etcdserverpb.TxnResponse;
import dev.kelvin.proto.mvccpb.KeyValue;
import dev.kelvin.server.RequestHandler;
import dev.kelvin.server.call.Exchange;
import dev.kelvin.server.call.InnerExchange;
import dev.kelvin.watch.WatchRequest;
import dev.kelvin.watch.WatchStream;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import java.util.function.Consumer;

/**
 * One caller in a queue ({@link LockKeys}), from its call until its key is the oldest of the queue.
 * It watches its own key and the key before it, and reads the queue again when one of them is
 * deleted. So it needs no thread and does not poll. A caller that gives up leaves the queue.
 *
 * <p>Confined to the executor of its exchange.
 */
final class LockWaiter implements SharedLockKeys.Successor {
  /** Time until a deletion is repeated that this node had no capacity for. */
  private static final long PAUSE_MILLIS = 100;

  /**
   * What the caller asks for.
   *
   * @param name name of the queue
   * @param lease lease of the caller's key; 0 for a new one
   * @param value value of the caller's key
   * @param campaign true for an election: if the key exists already, it gets the new value, and it
   *     stays if waiting fails
   * @param lost the error for the caller if its key is deleted while it waits
   */
  record Terms(ByteString name, long lease, ByteString value, boolean campaign, ApiError lost) {}

  /**
   * The caller's place at the head of the queue.
   *
   * @param lease lease of the key
   * @param created create revision of the key
   * @param entered revision of the store when the caller entered the queue
   * @param revision revision of the store when the caller was found to be first
   */
  record Place(ByteString key, long lease, long created, long entered, long revision) {}

  private final LockWaiters claims;
  private final SharedLockKeys keys;
  private final RequestHandler requests;
  private final Exchange exchange;
  private final Terms terms;
  private final Consumer<Place> won;
  private final Caller caller;
  private long lease;
  private ByteString key;

  /** Create revision of the key; 0 until the caller is known to be in the queue. */
  private long created;

  /** Revision of the store when the caller entered the queue; 0 before. */
  private long entered;

  /** Whether the call counts for its key in {@link #keys}. */
  private boolean joined;

  /** Whether the request that puts the key is unanswered. */
  private boolean entering;

  /** Whether the caller keeps its place in the queue after this call. */
  private boolean stays;

  private boolean waited;
  private boolean over;
  private WatchStream watching;

  LockWaiter(
      LockWaiters claims,
      SharedLockKeys keys,
      RequestHandler requests,
      Exchange exchange,
      Terms terms,
      Consumer<Place> won) {
    this.claims = claims;
    this.keys = keys;
    this.requests = requests;
    this.exchange = exchange;
    this.terms = terms;
    this.won = won;
    caller = requests.access().ofStream(exchange.caller());
  }

  void begin() {
    int keptBytes = terms.name.size() + terms.value.size();
    claims.withLease(terms.lease, keptBytes, exchange, this::fail, this::enter);
  }

  private void enter(long named) {
    lease = named;
    key = LockKeys.key(terms.name, lease);
    if (!over) {
      // Whoever may not read the queue must not leave a key in it. Whoever may not write the key
      // must not count for it, because the last such call deletes it.
      require(
          LockKeys.first(terms.name),
          () -> require(LockKeys.enter(key, terms.value, lease), this::join));
    }
  }

  private void require(MessageLite request, Runnable action) {
    requests.admission().require(request, step(RangeResponse.class, _ -> {}), action);
  }

  private void join() {
    if (!over && keys.join(key, this)) {
      joined = true;
      entering = true;
      txn(caller, LockKeys.enter(key, terms.value, lease), this::entered, this::notEntered);
    }
  }

  @Override
  public void deleted() {
    exchange.executor().execute(this::join);
  }

  @Override
  public void delayed(ApiError error) {
    exchange.executor().execute(() -> fail(error));
  }

  private void notEntered(ApiError error) {
    entering = false;
    fail(error);
    finish();
  }

  private void entered(TxnResponse response) {
    entering = false;
    entered = response.getHeader().getRevision();
    if (response.getSucceeded()) {
      created = entered;
      keys.own(key, created);
    } else {
      var there = response.getResponses(0).getResponseRange().getKvs(0);
      created = there.getCreateRevision();
      if (!over && terms.campaign && !there.getValue().equals(terms.value)) {
        txn(caller, LockKeys.update(key, created, terms.value, lease), this::updated, this::fail);
        return;
      }
    }
    if (over) {
      // The caller gave up before this response arrived.
      leave();
    } else {
      look();
    }
  }

  private void updated(TxnResponse response) {
    if (over) {
      return;
    }
    if (response.getSucceeded()) {
      look();
    } else {
      lose();
    }
  }

  /**
   * Reads the key before the own one first, and the own key second. No older key can appear later.
   * So if the first read finds none and the second finds the own key, the caller is first at the
   * time of the second. Reads of this member's store are enough: it has applied the entry that
   * created the own key, and therefore knows all older keys.
   */
  private void look() {
    range(
        LockKeys.before(terms.name, created),
        before -> {
          if (!over) {
            range(
                RangeRequest.newBuilder().setKey(key).setSerializable(true).build(),
                own -> looked(before, own));
          }
        });
  }

  private void looked(RangeResponse before, RangeResponse own) {
    if (over) {
      return;
    }
    if (own.getKvsList().stream().mapToLong(KeyValue::getCreateRevision).noneMatch(this::own)) {
      lose();
    } else if (before.getKvsCount() == 0) {
      // A caller that has just given up gets no answer, and must not keep the lock.
      if (!exchange.gone()) {
        keys.settle(key, created);
      }
      finish();
      long seen = waited ? own.getHeader().getRevision() : entered;
      won.accept(new Place(key, lease, created, entered, seen));
    } else {
      await(
          before.getKvs(0).getKey(),
          before.getHeader().getRevision() + 1,
          own.getHeader().getRevision() + 1);
    }
  }

  private boolean own(long revision) {
    return revision == created;
  }

  private void await(ByteString before, long beforeFrom, long ownFrom) {
    waited = true;
    keys.own(key, created);
    var opened = claims.open(new WatchSignal(() -> exchange.executor().execute(this::woken)));
    if (opened.isEmpty()) {
      fail(ApiError.STOPPED);
      return;
    }
    watching = opened.get();
    watching.create(deletions(before, beforeFrom));
    watching.create(deletions(key, ownFrom));
  }

  private static WatchRequest deletions(ByteString key, long from) {
    return new WatchRequest(
        0, key, ByteString.EMPTY, from, true, false, false, false, WatchRequest.MAX_PART_BYTES);
  }

  private void woken() {
    closeWatch();
    if (!over) {
      // This member may have been cut off from the others and lag behind. It first catches up.
      requests
          .admission()
          .primaryBarrier(
              step(RangeResponse.class, _ -> {}),
              () -> {
                if (!over) {
                  look();
                }
              });
    }
  }

  private void closeWatch() {
    if (watching != null) {
      watching.close();
      watching = null;
    }
  }

  /** Ends the call, also when the caller gave up. */
  void finish() {
    over = true;
    closeWatch();
    claims.remove(this);
    if (!joined) {
      keys.withdraw(key, this);
    } else if (!entering) {
      leave();
    }
  }

  private void refuse(ApiError error) {
    if (!over) {
      finish();
      exchange.refuse(error.ofInnerRequest());
    }
  }

  /** Ends the call because its key was deleted. */
  private void lose() {
    keys.settle(key, created);
    refuse(terms.lost);
  }

  private void fail(ApiError error) {
    if (!over) {
      stays = terms.campaign && created != 0;
      refuse(error);
    }
  }

  /** Ends the call because this node stops. The key stays in the queue. Any thread. */
  void stopSoon() {
    exchange.executor().execute(() -> refuse(ApiError.STOPPED));
  }

  /**
   * Deletes the caller's key if {@link SharedLockKeys} says so, but not when this node stops: the
   * caller then keeps its place and can go on waiting at another node. A key whose deletion is
   * refused is deleted with its lease.
   */
  private void leave() {
    joined = false;
    long owned = keys.part(key, stays || claims.stopping());
    if (owned != 0) {
      delete(LockKeys.leave(key, owned), false);
    }
  }

  /**
   * A deletion that has timed out can take effect at any later time, also after another call has
   * won with the key. So it is repeated until the cluster answers.
   *
   * <p>The node deletes the key as root. The caller had the right to put it, but may have lost this
   * right or its login since then.
   *
   * @param again whether an earlier attempt has timed out
   */
  private void delete(TxnRequest deletion, boolean again) {
    txn(
        Caller.named(AuthState.ROOT),
        deletion,
        _ -> keys.deleted(key),
        error -> {
          if (error.equals(ApiError.TIMEOUT) || again && error.equals(ApiError.NO_LEADER)) {
            keys.delayed(key, error);
            delete(deletion, true);
          } else if (again && error.equals(ApiError.TOO_MANY_REQUESTS)) {
            keys.delayed(key, error);
            CompletableFuture.delayedExecutor(
                    PAUSE_MILLIS, TimeUnit.MILLISECONDS, exchange.executor())
                .execute(() -> delete(deletion, true));
          } else {
            keys.deleted(key);
          }
        });
  }

  private void txn(
      Caller client, TxnRequest request, Consumer<TxnResponse> next, Consumer<ApiError> refused) {
    requests
        .writes()
        .txn(
            request,
            request.toByteArray(),
            new InnerExchange<>(exchange.executor(), client, TxnResponse.class, next, refused));
  }

  private void range(RangeRequest request, Consumer<RangeResponse> next) {
    requests.reads().range(request, step(RangeResponse.class, next));
  }

  private <M extends MessageLite> Exchange step(Class<M> answer, Consumer<M> next) {
    return new InnerExchange<>(exchange.executor(), caller, answer, next, this::fail);
  }
}
