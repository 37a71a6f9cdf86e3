package dev.kelvin.app.metrics;

import dev.kelvin.app.server.Launch;
import dev.kelvin.app.server.TlsOfPorts;
import dev.kelvin.memory.MemoryPlan;
import dev.kelvin.memory.Pool;
import dev.kelvin.meter.Histogram;
import dev.kelvin.proto.care.DurationBucket;
import dev.kelvin.proto.care.Vitals;
import dev.kelvin.proto.etcdserverpb.KVGrpc;
import dev.kelvin.proto.v1.KeyValueGrpc;
import dev.kelvin.runtime.LocalMember;
import dev.kelvin.runtime.Node;
import dev.kelvin.server.check.Limits;
import dev.kelvin.server.etcd.EtcdServer;
import io.quarkus.runtime.StartupEvent;
import jakarta.enterprise.event.Observes;
import jakarta.inject.Singleton;
import java.time.Instant;
import java.util.List;
import java.util.Set;
import java.util.stream.IntStream;
import org.jspecify.annotations.NullMarked;

/** Collects the metrics that the console shows of this node, whichever member it asks. */
@Singleton
@NullMarked
final class VitalsReport {
  private static final Set<String> KEY_SERVICES =
      Set.of(KVGrpc.SERVICE_NAME, KeyValueGrpc.SERVICE_NAME);

  private final Limits limits;
  private final EtcdServer etcd;
  private final TlsOfPorts tls;

  VitalsReport(Limits limits, EtcdServer etcd, Launch launch) {
    this.limits = limits;
    this.etcd = etcd;
    tls = launch.running().tls();
  }

  void started(@Observes StartupEvent event, Node node) {
    node.vitalsFrom(() -> node.member().map(this::vitals));
  }

  private Vitals vitals(LocalMember member) {
    var metrics = member.metrics();
    var calls =
        etcd.calls().methods().stream()
            .filter(method -> KEY_SERVICES.contains(method.service()))
            .map(method -> method.seconds().snapshot())
            .toList();
    var vitals =
        Vitals.newBuilder()
            .setTimeMillis(System.currentTimeMillis())
            .setReads(metrics.store().ranges())
            .setWrites(metrics.store().puts() + metrics.store().deletes())
            .addAllCallDurations(buckets(calls))
            .addAllSyncDurations(buckets(List.of(metrics.logForces().snapshot())))
            .setClientCertificateEndMillis(tls.client().end().map(Instant::toEpochMilli).orElse(0L))
            .setPeerCertificateEndMillis(tls.peer().end().map(Instant::toEpochMilli).orElse(0L))
            .setStoreLimitBytes(limits.quotaBytes() > 0 ? limits.quotaBytes() : metrics.roomBytes())
            .setDiskHangs(member.replica().diskTrouble().hangs())
            .setWatches(member.watches().watchers())
            .setLeases(member.reader().leaseCount());
    for (var kind : Pool.values()) {
      var pool = MemoryPlan.PROCESS.pool(kind);
      vitals
          .addPoolsBuilder()
          .setName(kind.label())
          .setUsedBytes(pool.usedBytes())
          .setLimitBytes(pool.limitBytes() + pool.reserveBytes())
          .setRefusals(pool.refusals())
          .setRemedy(kind.remedy);
    }
    return vitals.build();
  }

  /** Adds up histograms of seconds that have the same bounds. */
  private static List<DurationBucket> buckets(List<Histogram.Snapshot> histograms) {
    var bounds = histograms.getFirst().bounds();
    return IntStream.rangeClosed(0, bounds.length)
        .mapToObj(
            i ->
                DurationBucket.newBuilder()
                    .setBoundMicros(i < bounds.length ? Math.round(bounds[i] * 1e6) : 0)
                    .setCount(histograms.stream().mapToLong(each -> each.cumulative()[i]).sum())
                    .build())
        .toList();
  }
}
