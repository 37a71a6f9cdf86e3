package dev.kelvin.backup.command;

import static org.junit.jupiter.api.Assertions.assertEquals;

import com.google.common.util.concurrent.Uninterruptibles;
import dev.kelvin.client.Method;
import dev.kelvin.client.UnknownOutcomeException;
import dev.kelvin.proto.etcdserverpb.AuthUserAddRequest;
import dev.kelvin.proto.etcdserverpb.AuthUserDeleteRequest;
import dev.kelvin.proto.etcdserverpb.LeaseGrantRequest;
import dev.kelvin.proto.etcdserverpb.LeaseRevokeRequest;
import java.time.Duration;
import java.time.Instant;
import java.util.NavigableMap;
import java.util.Random;
import java.util.TreeMap;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CountDownLatch;

/** Changes keys, leases and users until it is stopped, and notes the state after each change. */
final class CheckingClient implements AutoCloseable {
  /** The last state of each revision. */
  final NavigableMap<Long, State> states = new TreeMap<>();

  /** The revision before the request that was sent at a time. */
  final NavigableMap<Instant, Long> revisions = new TreeMap<>();

  private final Random random = new Random();
  private final Nodes nodes;
  private final CountDownLatch stopping = new CountDownLatch(1);
  private final CompletableFuture<Void> running;

  CheckingClient(Nodes nodes) {
    this.nodes = nodes;
    running = CompletableFuture.runAsync(this::run, task -> new Thread(task).start());
  }

  private void run() {
    var state = nodes.state();
    for (int step = 1;
        !Uninterruptibles.awaitUninterruptibly(stopping, Duration.ofMillis(25));
        step++) {
      revisions.put(Instant.now(), state.revision());
      try {
        change(step, state);
      } catch (UnknownOutcomeException e) {
        // The next read shows it.
      }
      state = nodes.state();
      states.put(state.revision(), state);
    }
  }

  private void change(int step, State state) {
    var key = random.nextInt(5) + "/" + random.nextInt(10);
    long lease = 1L + random.nextInt(6);
    boolean granted = state.leaseTtlSeconds().containsKey(lease);
    var user = "user" + random.nextInt(6);
    var client = nodes.client;
    int kind = random.nextInt(10);
    if (step % 100 == 0) {
      nodes.compact(state.revision());
    } else if (kind == 0) {
      nodes.delete(key.substring(0, 1));
    } else if (kind == 1 && granted) {
      client.call(Method.REVOKE, LeaseRevokeRequest.newBuilder().setID(lease).build());
    } else if (kind == 1) {
      client.call(
          Method.GRANT, LeaseGrantRequest.newBuilder().setID(lease).setTTL(3600L + step).build());
    } else if (kind == 2 && state.users().contains(user)) {
      client.call(Method.USER_DELETE, AuthUserDeleteRequest.newBuilder().setName(user).build());
    } else if (kind == 2) {
      var request = AuthUserAddRequest.newBuilder().setName(user);
      request.getOptionsBuilder().setNoPassword(true);
      client.call(Method.USER_ADD, request.build());
    } else {
      var put = Nodes.putRequest(key, "value " + step).setLease(granted ? lease : 0).build();
      assertEquals(state.revision() + 1, client.call(Method.PUT, put).getHeader().getRevision());
    }
  }

  @Override
  public void close() {
    stopping.countDown();
    running.join();
  }
}
