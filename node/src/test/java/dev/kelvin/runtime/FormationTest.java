package dev.kelvin.runtime;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import com.google.protobuf.ByteString;
import dev.kelvin.checker.process.FreePorts;
import dev.kelvin.error.ApiError;
import dev.kelvin.login.Caller;
import dev.kelvin.peer.PeerAddress;
import dev.kelvin.proto.etcdserverpb.PutRequest;
import dev.kelvin.proto.etcdserverpb.RangeRequest;
import dev.kelvin.proto.etcdserverpb.RangeResponse;
import dev.kelvin.server.Handlers;
import dev.kelvin.server.Health;
import dev.kelvin.server.RequestHandler;
import dev.kelvin.server.call.Exchange;
import dev.kelvin.server.call.ReadPool;
import dev.kelvin.server.check.Limits;
import dev.kelvin.store.model.Outcome;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.Optional;
import java.util.Random;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Executor;
import java.util.concurrent.Executors;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.locks.LockSupport;
import java.util.function.Consumer;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.jspecify.annotations.NullMarked;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** New members start in any order, and the first one that acknowledges a write is gone at once. */
@NullMarked
@Tag("slow")
class FormationTest {
  private static final int ROUNDS = 100;
  private static final int FIRST_SEED = Integer.getInteger("kelvin.formation.seed", 0);
  private static final ByteString KEY = ByteString.copyFromUtf8("first");

  /** How long a cluster that lacks a member gets to acknowledge a write all the same. */
  private static final long PATIENCE_NANOS = TimeUnit.SECONDS.toNanos(2);

  private enum Fault {
    NONE,
    NEVER_COMES,
    UNREACHABLE
  }

  private record Running(NodeRuntime node, RequestHandler requests) {}

  @AutoClose private final LocalNodes local = new LocalNodes();
  @AutoClose private final ReadPool pool = new ReadPool(2, 100);

  @Test
  void aWriteIsServedByTheOthersOrWasNeverAcknowledged(@TempDir Path parent) {
    try (var threads = Executors.newFixedThreadPool(4)) {
      long acknowledged =
          IntStream.range(FIRST_SEED, FIRST_SEED + ROUNDS)
              .mapToObj(
                  seed ->
                      CompletableFuture.supplyAsync(
                          () -> round(seed, parent.resolve("seed-" + seed)), threads))
              .toList()
              .stream()
              .filter(CompletableFuture::join)
              .count();
      assertTrue(acknowledged >= ROUNDS / 4, acknowledged + " rounds had a write");
    }
  }

  /** Returns whether a write was acknowledged. */
  private boolean round(int seed, Path parent) {
    // The first numbers of neighbouring seeds are alike.
    var random = new Random(new Random(seed).nextLong());
    int size = random.nextBoolean() ? 3 : 5;
    var fault =
        List.of(Fault.NONE, Fault.NONE, Fault.NEVER_COMES, Fault.UNREACHABLE)
            .get(random.nextInt(4));
    int faulty = random.nextInt(size);
    var addresses = Stream.generate(FormationTest::address).limit(size).toList();
    var order = new ArrayList<>(IntStream.range(0, size).boxed().toList());
    Collections.shuffle(order, random);
    var nodes = new ArrayList<Running>();
    try {
      for (int number : order) {
        if (number != faulty || fault != Fault.NEVER_COMES) {
          LockSupport.parkNanos(TimeUnit.MILLISECONDS.toNanos(random.nextInt(200)));
          var advertised =
              number == faulty && fault == Fault.UNREACHABLE ? address() : addresses.get(number);
          var node =
              local.start(
                  InitialMembersTest.config(
                      parent.resolve("n" + number), addresses, number, advertised));
          nodes.add(new Running(node, Handlers.of(node, new Limits(1 << 20, 128, 0), pool)));
        }
      }
      var what = "seed %d: %d members, %s".formatted(seed, size, fault);
      long patienceNanos = fault == Fault.NONE ? 30 * PATIENCE_NANOS : PATIENCE_NANOS;
      var first = firstToAcknowledge(nodes, System.nanoTime() + patienceNanos);
      if (first.isEmpty()) {
        assertFalse(fault == Fault.NONE, what);
        // The last member can join at any moment, if only the founder was out of reach.
        nodes.stream()
            .filter(member -> Health.ready(member.node).stream().allMatch(Health.Check::holds))
            .forEach(member -> assertEquals(size, member.node.cluster().members().size(), what));
        return false;
      }
      first.get().node.close();
      nodes.remove(first.get());
      LocalNodes.await(
          what + ": a majority serves the write",
          () -> nodes.stream().filter(FormationTest::hasWrite).count() > size / 2);
      return true;
    } finally {
      nodes.forEach(member -> member.node.close());
    }
  }

  private static PeerAddress address() {
    return new PeerAddress("127.0.0.1", FreePorts.take());
  }

  private static Optional<Running> firstToAcknowledge(List<Running> nodes, long deadlineNanos) {
    var put = PutRequest.newBuilder().setKey(KEY).build();
    while (System.nanoTime() < deadlineNanos) {
      for (var member : nodes) {
        if (ask(call -> member.requests.writes().put(put, put.toByteArray(), call)).isPresent()) {
          return Optional.of(member);
        }
      }
      LockSupport.parkNanos(TimeUnit.MILLISECONDS.toNanos(2));
    }
    return Optional.empty();
  }

  private static boolean hasWrite(Running member) {
    var get = RangeRequest.newBuilder().setKey(KEY).build();
    return ask(call -> member.requests.reads().range(get, call)).orElse(null)
            instanceof Outcome.Done(RangeResponse range)
        && range.getCount() == 1;
  }

  /** Returns empty for a refusal. */
  private static Optional<Outcome> ask(Consumer<Exchange> request) {
    var answer = new CompletableFuture<Optional<Outcome>>();
    request.accept(
        new Exchange() {
          @Override
          public Executor executor() {
            return Runnable::run;
          }

          @Override
          public boolean requiresLeader() {
            return true;
          }

          @Override
          public Caller caller() {
            return Caller.NOBODY;
          }

          @Override
          public void done(Outcome outcome) {
            answer.complete(Optional.of(outcome).filter(it -> !(it instanceof Outcome.Failed)));
          }

          @Override
          public void refuse(ApiError error) {
            answer.complete(Optional.empty());
          }
        });
    return answer.join();
  }
}
