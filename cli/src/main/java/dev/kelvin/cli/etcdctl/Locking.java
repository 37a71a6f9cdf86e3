package dev.kelvin.cli.etcdctl;

import com.google.protobuf.ByteString;
import com.google.protobuf.MessageLite;
import dev.kelvin.cli.keys.Child;
import dev.kelvin.cli.keys.Keys;
import dev.kelvin.cli.output.Durations;
import dev.kelvin.cli.session.Exit;
import dev.kelvin.cli.session.FailedException;
import dev.kelvin.cli.session.Session;
import dev.kelvin.client.Method;
import dev.kelvin.client.NoEndpointException;
import dev.kelvin.client.ServerException;
import dev.kelvin.client.UnknownOutcomeException;
import dev.kelvin.commandline.Given;
import dev.kelvin.proto.etcdserverpb.LeaseGrantRequest;
import dev.kelvin.proto.etcdserverpb.LeaseKeepAliveRequest;
import dev.kelvin.proto.etcdserverpb.LeaseRevokeRequest;
import dev.kelvin.proto.etcdserverpb.RangeRequest;
import dev.kelvin.proto.v3electionpb.CampaignRequest;
import dev.kelvin.proto.v3electionpb.CampaignResponse;
import dev.kelvin.proto.v3lockpb.LockRequest;
import dev.kelvin.proto.v3lockpb.LockResponse;
import java.io.IOException;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.locks.LockSupport;
import org.jspecify.annotations.NullMarked;

/**
 * The commands {@code lock} and {@code elect} of etcdctl. The lock or the leadership is a key with
 * a lease, which a thread renews. The end of the lease releases the lock, and also gives up a place
 * in its queue.
 */
@NullMarked
final class Locking {
  /** Repeatable: the lease identifies the caller. */
  private static final Method<LockRequest, LockResponse> LOCK =
      new Method<>("/v3lockpb.Lock/Lock", LockResponse.parser(), true, true);

  private static final Method<CampaignRequest, CampaignResponse> CAMPAIGN =
      new Method<>("/v3electionpb.Election/Campaign", CampaignResponse.parser(), true, true);

  /** That of etcd's sessions. */
  private static final long ELECTION_TTL_SECONDS = 60;

  private final Session session;
  private final long lease;
  private final CompletableFuture<Boolean> lost = new CompletableFuture<>();
  private volatile boolean released;

  /** The exit code if a signal ends the process now. */
  private int exit = Exit.FAILURE;

  private Locking(Session session, long lease) {
    this.session = session;
    this.lease = lease;
  }

  /** What a command does while it has its lease. */
  private interface Holder {
    int run(Locking locking) throws IOException;
  }

  static int run(Given given, Session session) throws IOException {
    var request = LockRequest.newBuilder().setName(ByteString.copyFrom(given.bytes(0)));
    var command = given.parameters().subList(1, given.parameters().size());
    return withLease(
        Durations.seconds("--ttl", given.text("--ttl")),
        session,
        locking -> {
          var lock = locking.acquire(LOCK, request.setLease(locking.lease).build());
          return command.isEmpty() ? locking.hold(lock.getKey()) : locking.execute(command, lock);
        });
  }

  /** Campaigns, and leads until a signal ends the process. */
  static int lead(ByteString name, ByteString proposal, Session session) throws IOException {
    var request = CampaignRequest.newBuilder().setName(name).setValue(proposal);
    return withLease(
        ELECTION_TTL_SECONDS,
        session,
        locking ->
            locking.hold(
                locking
                    .acquire(CAMPAIGN, request.setLease(locking.lease).build())
                    .getLeader()
                    .getKey()));
  }

  private static int withLease(long ttlSeconds, Session session, Holder holder) throws IOException {
    var request = LeaseGrantRequest.newBuilder().setTTL(ttlSeconds).build();
    var granted = session.client().call(Method.GRANT, request);
    var locking = new Locking(session, granted.getID());
    Runtime.getRuntime().addShutdownHook(new Thread(locking::onSignal));
    Thread.ofPlatform().daemon().start(() -> locking.renew(Duration.ofSeconds(granted.getTTL())));
    try {
      return holder.run(locking);
    } finally {
      locking.release();
    }
  }

  private <Q extends MessageLite, A extends MessageLite> A acquire(Method<Q, A> method, Q request) {
    while (!lost.isDone()) {
      try (var exchange = session.client().open(method, request, true)) {
        var response = exchange.next();
        if (response != null && !lost.isDone()) {
          return response;
        }
      } catch (IOException e) {
        session.say(session.client().endpoint() + " " + e.getMessage() + ", going on");
      } catch (ServerException e) {
        if (e.code() != ServerException.UNAVAILABLE) {
          throw e;
        }
      }
      session.client().moveOn();
      session.pause();
    }
    throw new FailedException(Exit.FAILURE, "the lock was not acquired");
  }

  /** Shows the key of the lock. Returns only if the lock is lost. */
  private int hold(ByteString key) throws IOException {
    var request = RangeRequest.newBuilder().setKey(key).build();
    var response = session.client().call(Method.RANGE, request);
    synchronized (this) {
      Keys.show(response, true, true, session);
      session.out().flush();
      exit = Exit.OK;
    }
    lost.join();
    return Exit.FAILURE;
  }

  /** Synchronized, so that a signal does not release the lock while the command runs. */
  private synchronized int execute(List<String> command, LockResponse lock) {
    var variables =
        Map.of(
            "ETCD_LOCK_KEY", lock.getKey().toStringUtf8(),
            "ETCD_LOCK_REV", Long.toString(lock.getHeader().getRevision()));
    int code = Child.run(command, variables);
    boolean held = release() && !lost.isDone();
    exit = code == Exit.OK && !held ? Exit.FAILURE : code;
    return exit;
  }

  private void renew(Duration ttl) {
    var request = LeaseKeepAliveRequest.newBuilder().setID(lease).build();
    var pause = ttl.dividedBy(3);
    var reason = "its lease has ended";
    try (var client = session.client(session.endpoints(), ttl.minus(pause))) {
      while (client.call(Method.KEEP_ALIVE, request).getTTL() > 0) {
        LockSupport.parkNanos(pause.toNanos());
      }
    } catch (NoEndpointException | ServerException e) {
      reason = e.getMessage();
    }
    if (!released) {
      session.say("the lock is lost: " + reason);
      lost.complete(true);
    }
  }

  /** Ends the lease. Returns whether it had lasted until this call. */
  private synchronized boolean release() {
    if (released) {
      return false;
    }
    released = true;
    try (var client = session.client(session.endpoints(), session.timeout())) {
      client.call(Method.REVOKE, LeaseRevokeRequest.newBuilder().setID(lease).build());
      return true;
    } catch (NoEndpointException | ServerException | UnknownOutcomeException e) {
      session.say("cannot release the lock: " + e.getMessage());
      return false;
    }
  }

  private synchronized void onSignal() {
    release();
    Runtime.getRuntime().halt(exit);
  }
}
