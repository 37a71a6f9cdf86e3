package dev.kelvin.bench.scenario;

import com.google.protobuf.ByteString;
import dev.kelvin.bench.cluster.ApiServer;
import dev.kelvin.bench.cluster.Cost;
import dev.kelvin.bench.cluster.LocalCluster;
import dev.kelvin.bench.load.BulkPuts;
import dev.kelvin.bench.load.Template;
import dev.kelvin.bench.report.Verdicts;
import dev.kelvin.proto.etcdserverpb.PutRequest;
import dev.kelvin.proto.etcdserverpb.RangeRequest;
import java.io.IOException;
import java.io.PrintWriter;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.util.Collections;
import java.util.List;
import java.util.Locale;
import java.util.concurrent.Callable;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.Executors;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.regex.Pattern;
import org.HdrHistogram.ConcurrentHistogram;

/** Measures a Kubernetes API server on both systems: its writes, its lists and its start. */
public final class KubernetesObjects {
  private static final int CLIENTS = 16;
  private static final int WRITTEN = 2000;
  private static final int LISTED = 100_000;

  /** Scatters the names of the listed objects. It has no divisor in common with their number. */
  private static final long STRIDE = 61_803;

  private static final int DATA_BYTES = 500;

  /** Until then, Kelvin's compiler still works. */
  private static final int WRITE_WARM_UPS = 8;

  private static final int READ_WARM_UPS = 2;
  private static final int NAME_LENGTH = 16;
  private static final String OBJECTS = "/api/v1/namespaces/default/configmaps";
  private static final String KEY_PREFIX = "/registry/configmaps/default/";
  private static final Pattern CONTINUE = Pattern.compile("\"continue\":\"([^\"]+)\"");
  private static final Pattern UID = Pattern.compile("\"uid\":", Pattern.LITERAL);

  /** What the page of a run says about the measurement. */
  public static final String DESCRIPTION =
      """
      Each system has its own `%s`. %d clients create %,d ConfigMaps of %d bytes, update \
      them and delete them. The list bypasses the watch cache. The last rows time a start of the API server."""
          .formatted(ApiServer.PROGRAM, CLIENTS, WRITTEN, DATA_BYTES);

  private enum Write {
    CREATE("POST"),
    UPDATE("PUT"),
    DELETE("DELETE");

    final String method;

    Write(String method) {
      this.method = method;
    }

    @Override
    public String toString() {
      return name().toLowerCase(Locale.ROOT);
    }
  }

  private final LocalCluster store;
  private final ApiServer server;
  private final Samples samples;

  private KubernetesObjects(LocalCluster store, ApiServer server, Samples samples) {
    this.store = store;
    this.server = server;
    this.samples = samples;
  }

  /**
   * Measures two clusters that are empty and serve requests, and adds the results to {@code
   * verdicts}.
   *
   * @param directory for the files of the API servers
   */
  public static void run(
      Path program,
      Path directory,
      LocalCluster etcd,
      LocalCluster kelvin,
      int rounds,
      Verdicts verdicts,
      PrintWriter progress)
      throws IOException, InterruptedException {
    var ofEtcd = new Samples(etcd.title(), progress);
    var ofKelvin = new Samples(kelvin.title(), progress);
    try (var onEtcd = new ApiServer(program, etcd, directory.resolve("on-etcd"));
        var onKelvin = new ApiServer(program, kelvin, directory.resolve("on-kelvin"))) {
      measure(
          List.of(
              new KubernetesObjects(etcd, onEtcd, ofEtcd),
              new KubernetesObjects(kelvin, onKelvin, ofKelvin)),
          rounds);
    }
    ofEtcd.judge(ofKelvin, verdicts);
  }

  private static void measure(List<KubernetesObjects> systems, int rounds)
      throws InterruptedException {
    for (var system : systems) {
      system.server.start();
    }
    for (int round = -WRITE_WARM_UPS; round < rounds; round++) {
      for (var write : Write.values()) {
        for (var system : systems) {
          system.samples.warmUp(round < 0);
          system.write(write);
        }
      }
    }
    for (var system : systems) {
      system.fill();
      system.server.start("--watch-cache=false");
    }
    for (int round = -READ_WARM_UPS; round < rounds; round++) {
      for (var system : systems) {
        system.samples.warmUp(round < 0);
        system.list();
      }
    }
    systems.forEach(system -> system.server.kill());
    for (int round = -READ_WARM_UPS; round < rounds; round++) {
      for (var system : systems) {
        system.samples.warmUp(round < 0);
        system.fillWatchCache();
      }
    }
  }

  private void write(Write write) throws InterruptedException {
    var latency = new ConcurrentHistogram(3);
    var next = new AtomicInteger();
    Callable<Void> client =
        () -> {
          for (int i = next.getAndIncrement(); i < WRITTEN; i = next.getAndIncrement()) {
            long begin = System.nanoTime();
            send(write, name(i));
            latency.recordValue(System.nanoTime() - begin);
          }
          return null;
        };
    var cost = Cost.of(store, () -> inParallel(client));
    samples.atLeast(write + ", per second", WRITTEN / cost.seconds(), 1, 0);
    samples.atMost(write + ", p99 ms", latency.getValueAtPercentile(99) / 1e6, 1, 1);
    samples.shown(write + ", store CPU µs", cost.cpuSeconds() * 1e6 / WRITTEN, 0);
  }

  private static void inParallel(Callable<Void> client) throws InterruptedException {
    try (var threads = Executors.newFixedThreadPool(CLIENTS)) {
      for (var result : threads.invokeAll(Collections.nCopies(CLIENTS, client))) {
        result.get();
      }
    } catch (ExecutionException e) {
      throw new IllegalStateException(e.getCause().getMessage(), e);
    }
  }

  private void send(Write write, String name) throws InterruptedException {
    var object =
        """
        {"apiVersion": "v1", "kind": "ConfigMap", "metadata": {"name": "%s"}, "data": {"text": "%s"}}"""
            .formatted(name, write.method.substring(1, 2).repeat(DATA_BYTES));
    var path = write == Write.CREATE ? OBJECTS : OBJECTS + "/" + name;
    server.send(write.method, path, write == Write.DELETE ? "" : object);
  }

  private static String name(int number) {
    return new String(Template.key(number, NAME_LENGTH), StandardCharsets.US_ASCII);
  }

  /** Creates one object, and puts copies of it into the store. This saves minutes. */
  private void fill() throws InterruptedException {
    send(Write.CREATE, name(0));
    server.kill();
    var first = RangeRequest.newBuilder().setKey(ByteString.copyFromUtf8(KEY_PREFIX + name(0)));
    var stored = store.nodes.getFirst().kv().range(first.build()).getKvs(0).getValue();
    var original = stored.toString(StandardCharsets.ISO_8859_1);
    try (var connections = store.connect(LocalCluster.NODES)) {
      BulkPuts.all(
          connections,
          1,
          LISTED,
          number -> {
            var name = name((int) (number * STRIDE % LISTED));
            return PutRequest.newBuilder()
                .setKey(ByteString.copyFromUtf8(KEY_PREFIX + name))
                .setValue(
                    ByteString.copyFrom(
                        original.replace(name(0), name), StandardCharsets.ISO_8859_1));
          });
    }
  }

  private void list() throws InterruptedException {
    var cost = Cost.of(store, this::readPages);
    add("%,d objects listed in pages of %d".formatted(LISTED, Pages.KEYS), cost);
  }

  private void readPages() throws InterruptedException {
    long objects = 0;
    var query = "";
    do {
      var page = server.get(OBJECTS + "?limit=" + Pages.KEYS + query);
      objects += UID.matcher(page).results().count();
      var next = CONTINUE.matcher(page);
      query = next.find() ? "&continue=" + next.group(1) : "";
    } while (!query.isEmpty());
    if (objects != LISTED) {
      throw new IllegalStateException(
          "%s: %d objects listed, of %d".formatted(store.title(), objects, LISTED));
    }
  }

  private void fillWatchCache() throws InterruptedException {
    var cost =
        Cost.of(
            store,
            () -> {
              server.start();
              // The API server refuses a list without a limit until its cache is filled.
              server.await(OBJECTS + "?resourceVersion=0&labelSelector=none");
            });
    server.kill();
    add("watch cache filled with them", cost);
  }

  private void add(String what, Cost cost) {
    samples.atMost(what + ", s", cost.seconds(), 1, 2);
    samples.shown(what + ", store CPU s", cost.cpuSeconds(), 2);
  }
}
