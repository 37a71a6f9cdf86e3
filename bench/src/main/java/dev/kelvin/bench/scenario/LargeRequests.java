package dev.kelvin.bench.scenario;

import com.google.protobuf.ByteString;
import dev.kelvin.bench.cluster.LocalCluster;
import dev.kelvin.bench.load.Answer;
import dev.kelvin.bench.load.BulkPuts;
import dev.kelvin.bench.load.Connections;
import dev.kelvin.bench.load.Proc;
import dev.kelvin.bench.load.SteadyWriters;
import dev.kelvin.bench.load.Work;
import dev.kelvin.bench.report.Verdicts;
import dev.kelvin.proto.etcdserverpb.DeleteRangeRequest;
import dev.kelvin.proto.etcdserverpb.KVGrpc;
import dev.kelvin.proto.etcdserverpb.LeaseGrantRequest;
import dev.kelvin.proto.etcdserverpb.LeaseGrpc;
import dev.kelvin.proto.etcdserverpb.LeaseKeepAliveRequest;
import dev.kelvin.proto.etcdserverpb.LeaseKeepAliveResponse;
import dev.kelvin.proto.etcdserverpb.MaintenanceGrpc;
import dev.kelvin.proto.etcdserverpb.PutRequest;
import dev.kelvin.proto.etcdserverpb.RangeRequest;
import dev.kelvin.proto.etcdserverpb.RangeResponse;
import dev.kelvin.proto.etcdserverpb.StatusRequest;
import dev.kelvin.proto.etcdserverpb.WatchCreateRequest;
import dev.kelvin.proto.etcdserverpb.WatchGrpc;
import dev.kelvin.proto.etcdserverpb.WatchRequest;
import dev.kelvin.proto.etcdserverpb.WatchResponse;
import io.grpc.StatusRuntimeException;
import java.io.PrintWriter;
import java.time.Duration;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicLong;
import java.util.concurrent.locks.LockSupport;

/**
 * Measures requests that touch a million keys, one after the other, while other clients write. It
 * records how long each request takes, how long the other clients have to wait, and how much memory
 * the nodes need.
 */
public final class LargeRequests {
  /** What the page of a run says about the measurement. */
  public static final String DESCRIPTION =
      """
      These requests run one after another, while three clients put small keys elsewhere. Keys have \
      some 25 bytes and values 100 bytes, unless the row says otherwise. Both systems run three \
      nodes with default options. They answer a deletion that takes longer than 7 s with "request \
      timed out", and carry it out.""";

  private static final int KEYS = 1_000_000;
  private static final int PAGES = 200;
  private static final String PAGED = "%d pages of %d among them".formatted(PAGES, Pages.KEYS);
  private static final int LISTERS = 100;
  private static final int LISTED_KEYS = 10_000;
  private static final int LISTED_VALUE_LENGTH = 1024;
  private static final int VALUE_LENGTH = 100;
  private static final int TTL_SECONDS = 5;
  private static final int CONNECTIONS = 6;
  private static final long PATIENCE_SECONDS = 600;

  /** The results of one step on one cluster. */
  private record Step(double seconds, double longestGapMillis, double peakMib) {}

  private final LocalCluster cluster;
  private final Connections connections;
  private final PrintWriter progress;
  private final Map<String, Step> steps = new LinkedHashMap<>();

  /** The number of answers with a wrong number of keys. */
  private int wrong;

  private LargeRequests(LocalCluster cluster, PrintWriter progress) {
    this.cluster = cluster;
    this.progress = progress;
    connections = cluster.connect(CONNECTIONS);
  }

  /**
   * Measures two clusters that are empty and serve requests, and adds the results to {@code
   * verdicts}.
   */
  public static void run(
      LocalCluster etcd, LocalCluster kelvin, Verdicts verdicts, PrintWriter progress)
      throws InterruptedException {
    var first = new LargeRequests(etcd, progress);
    var second = new LargeRequests(kelvin, progress);
    long terms = 0;
    for (var side : List.of(first, second)) {
      long term = side.term();
      side.measure();
      terms = side.term() - term;
      side.connections.close();
    }
    first.steps.forEach(
        (what, step) -> {
          var ours = second.steps.get(what);
          if (what.equals(PAGED)) {
            verdicts.atMost(what + ", s", step.seconds, ours.seconds, Pages.TARGET, 1);
          } else {
            verdicts.shown(what + ", s", step.seconds, ours.seconds, 1);
          }
          verdicts.shown(
              "… longest time without a put of others, ms",
              step.longestGapMillis,
              ours.longestGapMillis,
              0);
          verdicts.shown("… memory of the largest node, MiB", step.peakMib, ours.peakMib, 0);
        });
    verdicts.none("wrong answers to these", first.wrong, second.wrong);
    verdicts.none("elections meanwhile", Double.NaN, terms);
  }

  private void measure() throws InterruptedException {
    fill("a/", KEYS, VALUE_LENGTH, 0);
    step("a list of 1,000,000 keys", () -> expect(KEYS, list("a/")));
    step(PAGED, () -> pages("a/"));
    long before = count("a/").getHeader().getRevision();
    step("1,000,000 keys deleted by one request", () -> delete("a/"));
    step(
        "that revision watched, with previous values",
        () -> expect(KEYS, events("a/", before + 1)));
    long lease =
        LeaseGrpc.newBlockingStub(connections.get(0))
            .leaseGrant(LeaseGrantRequest.newBuilder().setTTL(TTL_SECONDS).build())
            .getID();
    try (var _ = new KeptAlive(lease)) {
      fill("l/", KEYS, VALUE_LENGTH, lease);
    }
    step("a lease with 1,000,000 keys ends", () -> awaitNone("l/"));
    fill("k/", LISTED_KEYS, LISTED_VALUE_LENGTH, 0);
    step(
        "%d lists of 10,000 keys of 1 KiB at once".formatted(LISTERS),
        () -> {
          var answers = new CountDownLatch(LISTERS);
          for (int i = 0; i < LISTERS; i++) {
            KVGrpc.newStub(connections.get(i))
                .range(
                    range("k/").build(),
                    new Answer<RangeResponse>(
                        answer -> {
                          expect(LISTED_KEYS, answer.getKvsCount());
                          answers.countDown();
                        },
                        () -> {
                          expect(LISTED_KEYS, 0);
                          answers.countDown();
                        }));
          }
          await(answers);
        });
  }

  private void step(String what, Work work) throws InterruptedException {
    progress.printf("%s: %s%n", cluster.title(), what);
    progress.flush();
    Proc.resetPeaks(cluster.pids());
    var plan =
        new SteadyWriters.Plan(
            "others/",
            LocalCluster.NODES,
            Duration.ofMillis(5),
            Duration.ofSeconds(PATIENCE_SECONDS),
            Duration.ofSeconds(PATIENCE_SECONDS));
    long begin = System.nanoTime();
    SteadyWriters others;
    try (var endpoints = cluster.connect(LocalCluster.NODES);
        var writers = new SteadyWriters(plan, endpoints, (_, _, _, _) -> {})) {
      others = writers;
      work.run();
    }
    double seconds = (System.nanoTime() - begin) / 1e9;
    var step =
        new Step(
            seconds,
            others.longestGap().toMillis(),
            Proc.peakBytes(cluster.pids()).stream().mapToLong(b -> b).max().orElse(0) / 1048576.0);
    steps.put(what, step);
    progress.printf("%s: %s%n", cluster.title(), step);
    progress.flush();
  }

  private synchronized void expect(long expected, long found) {
    if (found != expected) {
      wrong++;
      progress.printf("%s: %d instead of %d%n", cluster.title(), found, expected);
    }
  }

  private long term() {
    return MaintenanceGrpc.newBlockingStub(connections.get(0))
        .status(StatusRequest.getDefaultInstance())
        .getRaftTerm();
  }

  private static RangeRequest.Builder range(String prefix) {
    return RangeRequest.newBuilder()
        .setKey(ByteString.copyFromUtf8(prefix))
        .setRangeEnd(ByteString.copyFromUtf8(prefix.replace('/', '0')));
  }

  private long list(String prefix) {
    return KVGrpc.newBlockingStub(connections.get(0)).range(range(prefix).build()).getKvsCount();
  }

  private void pages(String prefix) {
    var range = range(prefix).build();
    var remaining = new AtomicLong(KEYS);
    Pages.read(
        connections.get(0),
        range.getKey(),
        range.getRangeEnd(),
        0,
        PAGES,
        page -> {
          expect(remaining.getAndAdd(-Pages.KEYS), page.getCount());
          expect(Pages.KEYS, page.getKvsCount());
        });
  }

  private RangeResponse count(String prefix) {
    return KVGrpc.newBlockingStub(connections.get(0))
        .range(range(prefix).setCountOnly(true).build());
  }

  /**
   * Deletes all keys with one request. If this takes long, both systems answer "request timed out"
   * and carry out the request anyway.
   */
  private void delete(String prefix) {
    var range = range(prefix);
    try {
      var answer =
          KVGrpc.newBlockingStub(connections.get(0))
              .deleteRange(
                  DeleteRangeRequest.newBuilder()
                      .setKey(range.getKey())
                      .setRangeEnd(range.getRangeEnd())
                      .build());
      expect(KEYS, answer.getDeleted());
    } catch (StatusRuntimeException e) {
      progress.printf("%s: %s%n", cluster.title(), e.getMessage());
      awaitNone(prefix);
    }
  }

  private void awaitNone(String prefix) {
    while (true) {
      try {
        if (count(prefix).getCount() == 0) {
          return;
        }
      } catch (StatusRuntimeException e) {
        progress.printf("%s: %s%n", cluster.title(), e.getMessage());
      }
      LockSupport.parkNanos(TimeUnit.MILLISECONDS.toNanos(50));
    }
  }

  private void fill(String prefix, int keys, int valueLength, long lease)
      throws InterruptedException {
    progress.printf("%s: writing %,d keys%n", cluster.title(), keys);
    progress.flush();
    var value = ByteString.copyFrom(new byte[valueLength]);
    int failed =
        BulkPuts.run(
            connections,
            0,
            keys,
            key ->
                PutRequest.newBuilder()
                    .setKey(ByteString.copyFromUtf8("%sregistry/pods/%08d".formatted(prefix, key)))
                    .setValue(value)
                    .setLease(lease));
    expect(0, failed);
  }

  /**
   * Watches the events of a revision and counts them. Like etcdctl, the watch does not ask for
   * fragments, because etcd needs more time to split the events than to send them.
   */
  private long events(String prefix, long revision) throws InterruptedException {
    var range = range(prefix).build();
    var events = new AtomicLong();
    var all = new CountDownLatch(1);
    var stream =
        WatchGrpc.newStub(connections.get(0))
            .watch(
                new Answer<WatchResponse>(
                    answer -> {
                      answer.getEventsList().stream()
                          .filter(event -> event.getPrevKv().getValue().size() == VALUE_LENGTH)
                          .forEach(_ -> events.incrementAndGet());
                      if (events.get() >= KEYS) {
                        all.countDown();
                      }
                    },
                    all::countDown));
    stream.onNext(
        WatchRequest.newBuilder()
            .setCreateRequest(
                WatchCreateRequest.newBuilder()
                    .setKey(range.getKey())
                    .setRangeEnd(range.getRangeEnd())
                    .setStartRevision(revision)
                    .setFragment(true)
                    .setPrevKv(true))
            .build());
    await(all);
    stream.onCompleted();
    return events.get();
  }

  private static void await(CountDownLatch latch) throws InterruptedException {
    if (!latch.await(PATIENCE_SECONDS, TimeUnit.SECONDS)) {
      throw new IllegalStateException("no answer within " + PATIENCE_SECONDS + " s");
    }
  }

  /** Renews a lease every second, until {@link #close} is called. */
  private final class KeptAlive implements AutoCloseable {
    private final Thread thread;
    private volatile boolean running = true;

    KeptAlive(long lease) {
      var stream =
          LeaseGrpc.newStub(connections.get(0))
              .leaseKeepAlive(new Answer<LeaseKeepAliveResponse>(_ -> {}, () -> expect(1, 0)));
      thread =
          Thread.ofPlatform()
              .daemon()
              .start(
                  () -> {
                    while (running) {
                      stream.onNext(LeaseKeepAliveRequest.newBuilder().setID(lease).build());
                      LockSupport.parkNanos(TimeUnit.SECONDS.toNanos(1));
                    }
                    stream.onCompleted();
                  });
    }

    @Override
    public void close() {
      running = false;
      LockSupport.unpark(thread);
    }
  }
}
