package dev.kelvin.bench.scenario;

import com.google.common.io.Closer;
import com.google.protobuf.ByteString;
import dev.kelvin.bench.client.Clients;
import dev.kelvin.bench.client.Member;
import dev.kelvin.bench.client.Parallel;
import dev.kelvin.bench.client.Watches;
import dev.kelvin.bench.cluster.Cost;
import dev.kelvin.bench.cluster.LocalCluster;
import dev.kelvin.bench.load.ApiServers;
import dev.kelvin.bench.load.Compactions;
import dev.kelvin.bench.load.Proc;
import dev.kelvin.bench.load.Resource;
import dev.kelvin.bench.load.Values;
import dev.kelvin.bench.operation.Workload;
import dev.kelvin.bench.report.Verdicts;
import dev.kelvin.proto.etcdserverpb.WatchCreateRequest;
import java.io.IOException;
import java.io.PrintWriter;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.concurrent.Executors;
import java.util.concurrent.ThreadLocalRandom;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.concurrent.atomic.AtomicLong;
import org.jspecify.annotations.NullMarked;

/** Measures the most memory that a member takes under writes that never pause. */
@NullMarked
public final class PeakMemory {
  private static final Resource PODS =
      new Resource("pods", ApiServers.POD_BYTES, Values.COMPRESSIBLE);
  private static final int POD_COUNT = 150_000;
  private static final int CLIENTS = 64;
  private static final int WRITING_MILLIS = 60_000;
  private static final int COMPACTION_MILLIS = 10_000;
  private static final int SAMPLE_MILLIS = 100;

  /** A ninth of the namespaces begin with a 1. */
  private static final ByteString WATCHED = ByteString.copyFromUtf8("/registry/pods/ns-1");

  private static final ByteString WATCHED_END = ByteString.copyFromUtf8("/registry/pods/ns-2");

  /** What the page of a run says about the measurement. */
  public static final String DESCRIPTION =
      """
      The store has %,d pods of %d kB. %d clients overwrite random ones for %d s without a pause, \
      and a compaction every %d s keeps the changes since the one before. At each member, a client \
      watches a ninth of the pods with previous values. No member has a memory limit. A *peak* is \
      the resident memory of the largest member. The figures are from one run, of one system after \
      the other."""
          .formatted(
              POD_COUNT,
              ApiServers.POD_BYTES / 1000,
              CLIENTS,
              WRITING_MILLIS / 1000,
              COMPACTION_MILLIS / 1000);

  private final Clients clients;
  private final Workload workload;
  private final int pods;
  private final List<Long> pids;
  private final AtomicInteger puts = new AtomicInteger();
  private final AtomicInteger watchedPuts = new AtomicInteger();
  private final AtomicLong peakAnonymousBytes = new AtomicLong();

  private PeakMemory(Clients clients, Workload workload) {
    this.clients = clients;
    this.workload = workload;
    pods = workload.scaled(POD_COUNT);
    pids = clients.cluster().pids();
  }

  /** Measures and deletes two empty clusters, and adds the results to {@code verdicts}. */
  public static void run(
      LocalCluster etcd,
      LocalCluster kelvin,
      Workload workload,
      Verdicts verdicts,
      PrintWriter progress)
      throws IOException, InterruptedException {
    // The first also bears the warm-up of the generator, which must not count against etcd.
    var ofKelvin = measure(kelvin, workload, progress);
    measure(etcd, workload, progress).judge(ofKelvin, verdicts);
  }

  private static Samples measure(LocalCluster cluster, Workload workload, PrintWriter progress)
      throws IOException, InterruptedException {
    var samples = new Samples(cluster.title(), progress);
    try (var clients = new Clients(cluster)) {
      new PeakMemory(clients, workload).measure(samples);
    }
    cluster.wipe();
    return samples;
  }

  private void measure(Samples samples) throws IOException, InterruptedException {
    clients.fill(pods, PODS::put);
    samples.atMost("peak while the pods are created, MiB", peakMib(), 1, 0);
    Proc.resetPeaks(pids);
    try (var afterwards = Closer.create()) {
      var streams = new ArrayList<Watches>();
      for (var member : clients.members(LocalCluster.NODES)) {
        streams.add(afterwards.register(new Watches(member)));
        var watch = WatchCreateRequest.newBuilder().setKey(WATCHED).setRangeEnd(WATCHED_END);
        streams.getLast().add(watch.setPrevKv(true));
      }
      var cost = Cost.of(clients.cluster(), this::writeAndCompact);
      for (var stream : streams) {
        stream.awaitEvents(watchedPuts.get());
      }
      samples.shown("puts per second", puts.get() / cost.seconds(), 0);
      samples.shown("put, server CPU µs", cost.cpuSeconds() * 1e6 / puts.get(), 0);
    }
    samples.atMost("peak under the puts, MiB", peakMib(), 1, 0);
    samples.shown("the same without mapped files, MiB", peakAnonymousBytes.get() / 0x1p20, 0);
  }

  private double peakMib() {
    return Collections.max(Proc.peakBytes(pids)) / 0x1p20;
  }

  private void writeAndCompact() throws InterruptedException {
    var compactions = new Compactions(clients.first().channel());
    try (var timer = Executors.newScheduledThreadPool(2)) {
      var tasks =
          List.of(
              timer.scheduleAtFixedRate(
                  compactions::next, 0, COMPACTION_MILLIS, TimeUnit.MILLISECONDS),
              timer.scheduleAtFixedRate(this::sample, 0, SAMPLE_MILLIS, TimeUnit.MILLISECONDS));
      long endNanos = System.nanoTime() + workload.scaled(WRITING_MILLIS) * 1_000_000L;
      Parallel.each(clients.members(CLIENTS), CLIENTS, (member, _) -> write(member, endNanos));
      for (var task : tasks) {
        if (task.isDone()) {
          throw new IllegalStateException("beside the puts: " + task.exceptionNow());
        }
      }
    }
  }

  /** Linux keeps no peak of this number. */
  private void sample() {
    peakAnonymousBytes.accumulateAndGet(Collections.max(Proc.anonymousBytes(pids)), Math::max);
  }

  private void write(Member member, long endNanos) {
    while (System.nanoTime() < endNanos) {
      var put = PODS.put(ThreadLocalRandom.current().nextInt(pods));
      member.put(put);
      puts.incrementAndGet();
      watchedPuts.addAndGet(put.getKey().startsWith(WATCHED) ? 1 : 0);
    }
  }
}
