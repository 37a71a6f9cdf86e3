package dev.kelvin.migration;

import com.google.common.collect.Lists;
import dev.kelvin.cli.session.FailedException;
import dev.kelvin.cli.session.Session;
import dev.kelvin.client.Client;
import dev.kelvin.client.Exchange;
import dev.kelvin.client.Method;
import dev.kelvin.proto.etcdserverpb.LeaseGrantRequest;
import dev.kelvin.proto.etcdserverpb.LeaseKeepAliveRequest;
import dev.kelvin.proto.etcdserverpb.LeaseKeepAliveResponse;
import dev.kelvin.proto.etcdserverpb.LeaseTimeToLiveRequest;
import java.io.IOException;
import java.time.Duration;
import java.util.Collection;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.locks.LockSupport;
import java.util.function.BooleanSupplier;
import org.jspecify.annotations.NullMarked;
import org.jspecify.annotations.Nullable;

/**
 * Renews the imported leases in Kelvin for as long as they are alive in etcd. A fenced etcd still
 * renews leases, so a client there would keep a lock that Kelvin gives to the next one.
 *
 * <p>This is the follower's work. It shows that by a lease of its own, the sign. A cutover does the
 * work until it sees the sign.
 */
@NullMarked
final class LeaseKeeper {
  private static final Duration PAUSE = Duration.ofMillis(100);

  /** A follower that runs has shown its sign by then. */
  private static final Duration HANDOVER = Duration.ofSeconds(5);

  private static final long SIGN_SECONDS = 10;

  /** A long lease is renewed so late that one which nobody renews in etcd is over before. */
  private static final long MAX_MARGIN_NANOS = TimeUnit.SECONDS.toNanos(30);

  /** Renewals that are sent before their answers are read. */
  private static final int BATCH = 128;

  private final Source source;
  private final Target target;
  private final Session session;
  private final long sourceClusterId;
  private final long sign;
  private final long begunNanos = System.nanoTime();

  /** When each lease is renewed next. One that is missing is due. */
  private final Map<Long, Long> dueNanos = new HashMap<>();

  private @Nullable Exchange<LeaseKeepAliveRequest, LeaseKeepAliveResponse> renewals;
  private String lastReport = "";

  LeaseKeeper(Source source, Target target) {
    this.source = source;
    this.target = target;
    session = target.side.session();
    sourceClusterId = target.status().getState().getSourceClusterId();
    sign = (sourceClusterId & Long.MAX_VALUE) | 1;
  }

  /** Returns when etcd renews no lease any more. */
  void runAsFollower() {
    run(
        () -> {
          report("renewing etcd's leases in Kelvin until etcd is stopped, or they run out there");
          showSign();
          return false;
        });
  }

  /** Returns when etcd renews no lease any more, or when a follower has taken over. */
  void runUntilRelieved() {
    run(
        () -> {
          if (isSignShown()) {
            report("kelvin migrate follow renews etcd's leases in Kelvin until etcd is stopped");
            return true;
          }
          if (System.nanoTime() - begunNanos > HANDOVER.toNanos()) {
            report(
                "renewing etcd's leases in Kelvin until etcd is stopped, or kelvin migrate follow takes that over");
          }
          return false;
        });
  }

  /**
   * @param isRelieved asked whenever all leases are renewed
   */
  private void run(BooleanSupplier isRelieved) {
    try (var leases = new EtcdLeases(source, sourceClusterId)) {
      while (!leases.isOver()) {
        try {
          if (!leases.ids().isEmpty()) {
            renewDue(leases.ids());
            if (isRelieved.getAsBoolean()) {
              return;
            }
          }
        } catch (TransientException | FailedException e) {
          report(e.getMessage() + "; trying again");
          closeRenewals();
        }
        LockSupport.parkNanos(PAUSE.toNanos());
      }
      // etcd can have renewed each of the rest just before it stopped.
      dueNanos.clear();
      renewDue(leases.ids());
      leases.silence().ifPresent(why -> report("etcd counts as stopped: " + why));
    } finally {
      closeRenewals();
    }
  }

  private void showSign() {
    if (isSignShown()) {
      renewDue(List.of(sign));
    } else {
      target.side.call(
          Method.GRANT, LeaseGrantRequest.newBuilder().setID(sign).setTTL(SIGN_SECONDS).build());
    }
  }

  private boolean isSignShown() {
    var request = LeaseTimeToLiveRequest.newBuilder().setID(sign).build();
    return target.side.call(Method.TIME_TO_LIVE, request).getTTL() >= 0;
  }

  private void renewDue(Collection<Long> ids) {
    long now = System.nanoTime();
    var due = ids.stream().filter(id -> now - dueNanos.getOrDefault(id, now) >= 0).toList();
    for (var batch : Lists.partition(due, BATCH)) {
      target.side.ask(client -> renew(client, batch));
    }
  }

  private boolean renew(Client client, List<Long> ids) throws IOException {
    var stream = renewals;
    if (stream == null) {
      // Unlike a stream, a call logs in again if the token has expired.
      target.status();
    }
    long sentNanos = System.nanoTime();
    for (long id : ids) {
      var request = LeaseKeepAliveRequest.newBuilder().setID(id).build();
      if (stream == null) {
        stream = client.open(Method.KEEP_ALIVE, request, false);
        renewals = stream;
      } else {
        stream.send(request, session.timeout());
      }
    }
    for (int i = 0; stream != null && i < ids.size(); i++) {
      var answer = stream.next();
      if (answer == null) {
        throw new IOException("has ended the renewals");
      }
      long ttlNanos = TimeUnit.SECONDS.toNanos(answer.getTTL());
      // Without a time, the lease was revoked in Kelvin.
      long waitNanos =
          ttlNanos <= 0 ? Long.MAX_VALUE / 2 : Math.max(ttlNanos / 3, ttlNanos - MAX_MARGIN_NANOS);
      dueNanos.put(answer.getID(), sentNanos + waitNanos);
    }
    return true;
  }

  private void closeRenewals() {
    if (renewals != null) {
      renewals.close();
      renewals = null;
    }
  }

  private void report(String text) {
    if (!text.equals(lastReport)) {
      lastReport = text;
      session.say(text);
    }
  }
}
