package dev.kelvin.server;

import com.google.protobuf.MessageLite;
import dev.kelvin.error.ApiError;
import dev.kelvin.login.Caller;
import dev.kelvin.memory.Pool;
import dev.kelvin.replica.Replica;
import dev.kelvin.request.Description;
import dev.kelvin.runtime.LocalMember;
import dev.kelvin.runtime.Node;
import dev.kelvin.server.call.Answers;
import dev.kelvin.server.call.Exchange;
import dev.kelvin.server.call.HoldingExchange;
import dev.kelvin.server.call.InnerExchange;
import dev.kelvin.server.check.Access;
import dev.kelvin.server.check.RequestMemory;
import dev.kelvin.store.model.Journals;
import dev.kelvin.store.model.Standbys;
import dev.kelvin.trace.Trace;
import java.time.Duration;
import java.util.concurrent.atomic.AtomicInteger;
import org.jspecify.annotations.NullMarked;
import org.jspecify.annotations.Nullable;

/**
 * Decides whether this node takes a request now, and whether its client may make it. The methods
 * must be called on the executor of the exchange, and do not block.
 */
@NullMarked
public final class Admission {
  /** Fewer than the replica takes. An owner gets seven eighths of what the others leave. */
  private static final int MAX_BARRIERS = 16_000;

  /** A backup agent that stays away must not keep a primary closed. */
  private static final Duration CONFIRMATION_LIMIT = Duration.ofMinutes(2);

  private final long startNanos = System.nanoTime();
  private final Node node;
  private final Access access;
  private final Shares shares;
  private final AtomicInteger barriers = new AtomicInteger();

  Admission(Node node, Access access, Shares shares) {
    this.node = node;
    this.access = access;
    this.shares = shares;
  }

  <M extends MessageLite> Request<M> open(M message, Exchange exchange) {
    return open(message, exchange.trace(), exchange.caller());
  }

  private <M extends MessageLite> Request<M> open(M message, Trace trace, Caller caller) {
    var request = new Request<>(message, Description.of(message), shares.of(caller));
    trace.describe(request.description(), request.share().usage(), () -> access.user(caller));
    return request;
  }

  /** Tells the trace of an exchange its request. Of the steps of a request, the first counts. */
  public void describe(MessageLite request, Exchange exchange) {
    describe(request, exchange.trace(), exchange.caller());
  }

  /** As {@link #describe(MessageLite, Exchange)}, for a stream. */
  public void describe(MessageLite request, Trace trace, Caller caller) {
    var _ = open(request, trace, caller);
  }

  /**
   * Checks whether this node takes a request now.
   *
   * @param learnerToo whether a learner can serve the request
   * @return the error, or null
   */
  public @Nullable ApiError admit(Exchange exchange, boolean learnerToo) {
    return admit(exchange.requiresLeader(), learnerToo);
  }

  /** As {@link #admit(Exchange, boolean)}, for a stream. */
  public @Nullable ApiError admit(boolean requiresLeader, boolean learnerToo) {
    switch (node.state()) {
      case WAITING -> {
        return ApiError.WAITING;
      }
      case STARTING -> {
        return ApiError.STARTING;
      }
      case ABSTAINING -> {
        return ApiError.ABSTAINING;
      }
      case DAMAGED -> {
        return ApiError.DAMAGED;
      }
      case REMOVED -> {
        return ApiError.REMOVED;
      }
      case STOPPING -> {
        return ApiError.STOPPED;
      }
      case LEARNER -> {
        if (!learnerToo) {
          return ApiError.LEARNER;
        }
      }
      case VOTER -> {}
    }
    var member = node.member();
    if (member.isEmpty()) {
      return ApiError.STOPPED;
    }
    if (node.isForming()) {
      return ApiError.FORMING;
    }
    return requiresLeader && member.get().replica().status().leader() == 0
        ? ApiError.NO_LEADER
        : null;
  }

  /**
   * Returns why a tenant's read has to wait. The steps that the server takes for a request go on,
   * and so does a write that reads one key, as Kubernetes' updates do.
   */
  static @Nullable ApiError readRefusal(Request<?> request, Exchange exchange) {
    if (request.share().tenant().isEmpty() || exchange instanceof InnerExchange) {
      return null;
    }
    var description = request.description();
    long reads = description.sum(keys -> !keys.isReturned() ? 0 : keys.isRange() ? 2 : 1);
    return reads > (description.kind() == Description.Kind.READ ? 0 : 1)
        ? request.share().readRefusal()
        : null;
  }

  /**
   * Runs an action if the client may make a request. Before a client is refused, this node catches
   * up with the latest rights.
   */
  public void require(MessageLite request, Exchange exchange, Runnable action) {
    require(open(request, exchange), exchange, action);
  }

  void require(Request<?> request, Exchange exchange, Runnable action) {
    if (refusal(request, exchange.caller()) == null) {
      action.run();
      return;
    }
    var doubtful = request.share().memory().pool(Pool.REQUESTS).reserveSmall();
    if (!doubtful.admit(RequestMemory.size(request.message()))) {
      exchange.refuse(ApiError.TOO_MANY_REQUESTS);
      return;
    }
    barrier(
        request.share(),
        new HoldingExchange(exchange, doubtful),
        () -> {
          doubtful.close();
          runIfAllowed(request, exchange, action);
        });
  }

  /**
   * As {@link #require}, for a change of members. The cluster does not check its client again, so
   * this node catches up first, unless it knows of no user. A node that cannot apply its log can
   * then still pass the change on.
   */
  public void requireRoot(MessageLite message, Exchange exchange, Runnable action) {
    var request = open(message, exchange);
    if (access.state().used()) {
      barrier(request.share(), exchange, () -> runIfAllowed(request, exchange, action));
    } else {
      action.run();
    }
  }

  private @Nullable ApiError refusal(Request<?> request, Caller caller) {
    var refusal = access.refusal(request.description(), caller);
    return refusal == null && request.share().tenant().isEmpty()
        ? access.leaseRefusal(request.message(), request.description(), caller)
        : refusal;
  }

  private void runIfAllowed(Request<?> request, Exchange exchange, Runnable action) {
    var refusal = refusal(request, exchange.caller());
    if (refusal == null) {
      action.run();
    } else {
      exchange.refuse(refusal);
    }
  }

  /**
   * Runs the action on the exchange's executor, at a point in time at which a local read is
   * linearizable, if the client may make the request.
   */
  public void linearizable(MessageLite message, Exchange exchange, Runnable action) {
    var request = open(message, exchange);
    var error = admit(exchange, false);
    if (error == null) {
      error = readRefusal(request, exchange);
    }
    if (error != null) {
      exchange.refuse(error);
    } else {
      barrier(request.share(), exchange, () -> runIfAllowed(request, exchange, action));
    }
  }

  /** As {@link #linearizable}, for a request that was admitted already, whoever makes it. */
  public void barrier(Exchange exchange, Runnable action) {
    barrier(shares.of(exchange), exchange, action);
  }

  /** As {@link #barrier}, for what only a primary may answer. */
  public void primaryBarrier(Exchange exchange, Runnable action) {
    primaryBarrier(shares.of(exchange), exchange, action);
  }

  void primaryBarrier(Share share, Exchange exchange, Runnable action) {
    barrier(
        share,
        exchange,
        () -> {
          var refusal = roleRefusal();
          if (refusal == null) {
            action.run();
          } else {
            exchange.refuse(refusal);
          }
        });
  }

  /**
   * Whether a migration is among the revisions that etcd has compacted. The store then lacks the
   * keys that change later, which is a state that etcd never had.
   */
  boolean isIncompleteCopy() {
    var reader = node.member().map(LocalMember::reader).orElse(null);
    return reader != null
        && Journals.isCopy(reader.journal())
        && reader.compactRevision() >= reader.revision()
        && reader.revision() < reader.journal().getMigration().getSourceRevision();
  }

  /** Returns why the cluster does not serve as a primary, as far as this member knows. */
  public @Nullable ApiError roleRefusal() {
    var member = node.member();
    if (member.isEmpty()) {
      return null;
    }
    return isUnconfirmed()
        ? ApiError.UNCONFIRMED
        : Standbys.refusal(member.get().reader().journal());
  }

  /** Whether this member has just come back, with a primary that may have been replaced. */
  boolean isUnconfirmed() {
    return node.awayMillis() > Standbys.WATCHED_MILLIS
        && System.nanoTime() - startNanos < CONFIRMATION_LIMIT.toNanos()
        && node.member()
            .filter(
                member ->
                    Standbys.isUnwatched(member.reader().journal(), System.currentTimeMillis()))
            .isPresent();
  }

  void barrier(Share share, Exchange exchange, Runnable action) {
    var member = node.member();
    if (member.isEmpty()) {
      exchange.refuse(ApiError.STOPPED);
      return;
    }
    if (barriers.get() + share.barriers.get() / 7 >= MAX_BARRIERS) {
      exchange.refuse(ApiError.TOO_MANY_REQUESTS);
      return;
    }
    count(share, 1);
    member
        .get()
        .replica()
        .barrier(
            exchange.executor(),
            new Replica.Barrier() {
              @Override
              public void reached() {
                count(share, -1);
                Answers.guarded(exchange, action);
              }

              @Override
              public void failed(Replica.Failure failure) {
                count(share, -1);
                exchange.refuse(failure.error());
              }
            });
  }

  private void count(Share share, int change) {
    barriers.addAndGet(change);
    share.barriers.addAndGet(change);
  }
}
