package dev.kelvin.bench;

import dev.kelvin.bench.cluster.ApiServer;
import dev.kelvin.bench.cluster.Delays;
import dev.kelvin.bench.cluster.EtcdCluster;
import dev.kelvin.bench.cluster.KelvinCluster;
import dev.kelvin.bench.cluster.LocalCluster;
import dev.kelvin.bench.cluster.Security;
import dev.kelvin.bench.load.Watchers;
import dev.kelvin.bench.operation.Workload;
import dev.kelvin.bench.report.Machine;
import dev.kelvin.bench.report.Report;
import dev.kelvin.bench.report.Verdicts;
import dev.kelvin.bench.scenario.Churn;
import dev.kelvin.bench.scenario.Comparison;
import dev.kelvin.bench.scenario.Copies;
import dev.kelvin.bench.scenario.EtcdBenchmark;
import dev.kelvin.bench.scenario.Everyday;
import dev.kelvin.bench.scenario.Founding;
import dev.kelvin.bench.scenario.Interfaces;
import dev.kelvin.bench.scenario.KubernetesObjects;
import dev.kelvin.bench.scenario.LargeKubernetes;
import dev.kelvin.bench.scenario.LargeRequests;
import dev.kelvin.bench.scenario.LargeStore;
import dev.kelvin.bench.scenario.LargeValues;
import dev.kelvin.bench.scenario.Logins;
import dev.kelvin.bench.scenario.Million;
import dev.kelvin.bench.scenario.Mirror;
import dev.kelvin.bench.scenario.PeakMemory;
import dev.kelvin.bench.scenario.Pipelined;
import dev.kelvin.bench.scenario.PodLists;
import dev.kelvin.bench.scenario.Standing;
import dev.kelvin.bench.scenario.TenMillion;
import dev.kelvin.bench.scenario.WholeLists;
import dev.kelvin.bench.scenario.Zones;
import dev.kelvin.commandline.Command;
import dev.kelvin.commandline.Given;
import dev.kelvin.commandline.Option;
import dev.kelvin.commandline.UsageException;
import io.grpc.StatusRuntimeException;
import java.io.IOException;
import java.io.PrintWriter;
import java.io.UncheckedIOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.EnumSet;
import java.util.List;
import java.util.Set;
import java.util.regex.Pattern;
import java.util.regex.PatternSyntaxException;

/**
 * The command {@code compare}. It puts the same load on three etcd nodes and three Kelvin nodes,
 * and shows the results in one table.
 */
final class CompareCommand {
  static final Command<Bench.Action> COMMAND =
      Command.<Bench.Action>of(
              "compare",
              "",
              (given, out) -> new CompareCommand(given, out).run(),
              "The same load on three etcd nodes and three Kelvin nodes, in one table.")
          .with(
              Option.value("--rounds", "NUMBER", "3", "Rounds of each measure."),
              Bench.CLIENTS,
              Bench.CONNECTIONS,
              Bench.KEYS,
              Bench.VALUE_SIZE,
              Option.value(
                  "--first-warm-up",
                  "SECONDS",
                  "15",
                  "Time of each kind of call before the first round. Watchers get %d times as long."
                      .formatted(Standing.FIRST_WARM_UP_FACTOR)),
              Bench.WARM_UP,
              Option.value("--duration", "SECONDS", "6", "Time of each measure."),
              Option.value("--kills", "NUMBER", "20", "Kills of Kelvin's leader."),
              Option.value("--etcd-kills", "NUMBER", "5", "Kills of etcd's leader."),
              Option.flag("--tls", "With TLS, and certificates of clients and nodes."),
              Option.value(
                  "--round-trip", "MILLISECONDS", "0", "Added to each round trip between nodes."),
              Option.value(
                  "--sync-delay", "MILLISECONDS", "0", "Added to each fsync. Needs strace."),
              Option.flag("--million", "Also a million keys of 64 B + 1 KiB."),
              Option.flag("--large", "Also requests that touch a million keys."),
              Section.EVERYDAY.option(),
              Section.INTERFACES.option(),
              Option.value("--rows", "REGEX", "Of these two, only the rows whose names have it."),
              Section.COPIES.option(),
              Section.PEAK_MEMORY.option(),
              Option.value(
                  "--scale", "FACTOR", "1", "Shrinks the data and the work of these four."),
              Section.LARGE_KUBERNETES.option(),
              Section.POD_LISTS.option(),
              Section.LARGE_STORE.option(),
              Option.value("--gigabytes", "NUMBER", "6", "Size of the values in the large store."),
              Section.START.option(),
              Section.LARGE.option(),
              Section.LISTS.option(),
              Section.CHURN.option(),
              Section.LARGE_VALUES.option(),
              Section.ZONES.option(),
              Section.TEN_MILLION.option(),
              Section.LOGINS.option(),
              Section.API_SERVER.option(),
              Section.ETCD_BENCHMARK.option(),
              Option.flag("--standing", "Also 10,000 watchers and 100,000 leases."),
              Option.flag("--cache", "Also pipelined SETs of the cache protocol."),
              Option.flag("--etcd-benchmark", "Also etcd's own load generator."),
              Option.value(
                  "--markdown",
                  "FILE",
                  "Also write the table there, and its plot into plots/ beside it."),
              Option.value(
                  "--dir",
                  "DIR",
                  "Where the data go while it runs, on a real disk. Default: bench/target."),
              Option.flag("--require", "Exit with 1 where a target does not hold."));

  /** These take {@code --scale}. With TLS, their clients have a user in place of a certificate. */
  private static final Set<Section> WIDE =
      EnumSet.of(Section.EVERYDAY, Section.INTERFACES, Section.COPIES, Section.PEAK_MEMORY);

  private final Given given;
  private final PrintWriter out;

  /** Null for the whole comparison. */
  private final Section alone;

  private final Delays delays;

  private final List<LocalCluster> clusters = new ArrayList<>();
  private Security security = Security.NONE;

  private CompareCommand(Given given, PrintWriter out) {
    this.given = given;
    this.out = out;
    alone = Section.chosen(given).orElse(null);
    delays = new Delays(given.integer("--round-trip"), given.integer("--sync-delay"));
  }

  private int run() throws IOException, InterruptedException {
    var etcd = EtcdCluster.program("etcd");
    if (etcd.isEmpty()) {
      return refuse("no `etcd` on the PATH: install etcd 3.6 or later to compare with it");
    }
    if (runsEtcdBenchmark() && EtcdCluster.program(EtcdBenchmark.PROGRAM).isEmpty()) {
      return refuse("no `benchmark` on the PATH: install it from tools/benchmark of etcd");
    }
    if (alone == Section.LISTS && EtcdCluster.program(Mirror.PROGRAM).isEmpty()) {
      return refuse("no `etcdctl` on the PATH: install it, for its make-mirror");
    }
    if (alone == Section.INTERFACES && EtcdCluster.program(Mirror.PROGRAM).isEmpty()) {
      return refuse("no `etcdctl` on the PATH: install it, to compare the command line with it");
    }
    if (alone == Section.API_SERVER && EtcdCluster.program(ApiServer.PROGRAM).isEmpty()) {
      return refuse("no `kube-apiserver` on the PATH: install that of Kubernetes 1.37 or later");
    }
    if (zones().stream().anyMatch(each -> each.syncMillis() > 0)
        && EtcdCluster.program(Delays.TRACER).isEmpty()) {
      return refuse("no `strace` on the PATH: install it, to delay syncs");
    }
    if (alone == Section.LARGE_STORE && (given.flag("--tls") || !delays.equals(Delays.NONE))) {
      return refuse("--only-large-store goes without --tls, --round-trip and --sync-delay");
    }
    if (alone == Section.COPIES && (given.flag("--tls") || !delays.equals(Delays.NONE))) {
      return refuse("--only-copies goes without --tls, --round-trip and --sync-delay");
    }
    if (given.has("--scale") && !WIDE.contains(alone)) {
      return refuse("--scale is for --only-everyday, -interfaces, -copies and -peak-memory");
    }
    if (given.has("--rows") && alone != Section.EVERYDAY && alone != Section.INTERFACES) {
      return refuse("--rows is for --only-everyday and --only-interfaces");
    }
    var checkout = KelvinCluster.checkout();
    if (checkout.isEmpty()) {
      return refuse("no bin/kelvin around this jar or the working directory");
    }
    Path parent =
        given.has("--dir") ? Path.of(given.text("--dir")) : checkout.get().resolve("bench/target");
    Files.createDirectories(parent);
    if (Files.getFileStore(parent).type().equals("tmpfs")) {
      return refuse(parent + " is in memory, where a sync costs nothing: name a disk with --dir");
    }
    Path data = Files.createTempDirectory(parent, "compare-");
    var cleaner = new Thread(() -> cleanUp(data), "bench-cleaner");
    Runtime.getRuntime().addShutdownHook(cleaner);
    try {
      var report = compare(etcd.get(), KelvinCluster.launcher(checkout.get()), data);
      out.print(deaths().stripLeading());
      out.flush();
      return given.flag("--require") && report.missed() > 0 ? 1 : 0;
    } catch (IllegalStateException | StatusRuntimeException | UncheckedIOException e) {
      return refuse(e.getMessage() + deaths());
    } finally {
      cleanUp(data);
      Bench.forget(cleaner);
    }
  }

  private List<Delays> zones() {
    return alone == Section.ZONES && delays.equals(Delays.NONE) ? Zones.DELAYS : List.of(delays);
  }

  private boolean runsEtcdBenchmark() {
    return alone == Section.ETCD_BENCHMARK || given.flag("--etcd-benchmark");
  }

  /** The last log lines of the nodes that ended unexpectedly. */
  private String deaths() {
    var words = new StringBuilder();
    synchronized (clusters) {
      for (var cluster : clusters) {
        for (var node : cluster.nodes) {
          if (node.endedByItself()) {
            words.append(
                "%n%s node ended, its log ends with:%n%s"
                    .formatted(cluster.title(), node.lastOutput()));
          }
        }
      }
    }
    return words.toString();
  }

  private Report compare(Path etcd, Path kelvin, Path data)
      throws IOException, InterruptedException {
    int rounds =
        alone == Section.COPIES && !given.has("--rounds")
            ? Copies.ROUNDS
            : Bench.atLeast(given, "--rounds", 1);
    var workload = workload(rounds);
    int gigabytes = Bench.atLeast(given, "--gigabytes", 1);
    if (alone == Section.LARGE_STORE) {
      LargeStore.requireSpace(data, gigabytes);
    }
    var firstWarmUp = given.seconds("--first-warm-up");
    var settings =
        new Comparison.Settings(
            rounds,
            Bench.atLeast(given, "--clients", 1),
            Bench.atLeast(given, "--connections", 1),
            Bench.atLeast(given, "--keys", 1),
            16,
            given.integer("--value-size"),
            firstWarmUp,
            given.seconds("--warm-up"),
            given.seconds("--duration"),
            given.integer("--kills"),
            given.integer("--etcd-kills"));
    if (given.flag("--tls")) {
      security = Security.make(Files.createDirectory(data.resolve("certificates")));
      security = WIDE.contains(alone) ? security.withoutClientCertificates() : security;
    }
    if (alone == Section.EVERYDAY) {
      Everyday.rehearse(found(new EtcdCluster(etcd, data.resolve("etcd-rehearsal"))), workload);
    }
    var first = found(new EtcdCluster(etcd, data.resolve("etcd")));
    var second = found(new KelvinCluster(kelvin, data.resolve("kelvin")));
    String versions = "etcd " + first.version() + ", Kelvin " + second.version();
    out.println(Machine.describe());
    out.println(versions);
    out.flush();
    var verdicts = alone == null ? Comparison.run(settings, first, second, out) : new Verdicts();
    if (alone == Section.START) {
      Founding.run(first, second, rounds, verdicts, out);
    }
    if (alone == Section.LARGE_KUBERNETES) {
      LargeKubernetes.run(first, second, rounds, verdicts, out);
    }
    if (alone == Section.POD_LISTS) {
      PodLists.run(first, second, rounds, verdicts, out);
    }
    if (alone == Section.PEAK_MEMORY) {
      PeakMemory.run(first, second, workload, verdicts, out);
    }
    Report report =
        alone == Section.EVERYDAY ? Everyday.run(first, second, workload, out) : verdicts;
    first.close();
    second.close();
    if (alone == Section.INTERFACES) {
      var kelvins = new KelvinCluster(kelvin, data.resolve("kelvin-interfaces"));
      var etcdctl = EtcdCluster.program(Mirror.PROGRAM).orElseThrow();
      report =
          Interfaces.run(
              found(kelvins.withCacheProtocol().withJsonLines()), etcdctl, workload, out);
    }
    if (alone == Section.COPIES) {
      report = Copies.run(etcd, kelvin, data, workload, out);
    }
    if (alone == Section.LARGE_STORE) {
      try (var store = new LargeStore(kelvin, data, gigabytes, verdicts, out)) {
        store.run();
      }
    }
    if (alone == Section.LARGE || given.flag("--large")) {
      var etcds = found(new EtcdCluster(etcd, data.resolve("etcd-large")));
      var kelvins = found(new KelvinCluster(kelvin, data.resolve("kelvin-large")));
      LargeRequests.run(etcds, kelvins, verdicts, out);
      etcds.close();
      kelvins.close();
    }
    if (alone == Section.TEN_MILLION) {
      // One after the other, because etcd has all keys in memory.
      var kelvins = found(new KelvinCluster(kelvin, data.resolve("kelvin-ten-million")));
      var ofKelvin = TenMillion.measure(kelvins, out);
      kelvins.close();
      var etcds = found(new EtcdCluster(etcd, data.resolve("etcd-ten-million")));
      var ofEtcd = TenMillion.measure(etcds, out);
      etcds.close();
      TenMillion.judge(ofEtcd, ofKelvin, verdicts);
    }
    if (alone == Section.LOGINS) {
      for (int users : Logins.USERS) {
        // One after the other, because etcd still checks passwords at the end.
        var kelvins = found(new KelvinCluster(kelvin, data.resolve("kelvin-logins-" + users)));
        var ofKelvin = Logins.measure(kelvins, users, out);
        kelvins.close();
        var etcds = found(new EtcdCluster(etcd, data.resolve("etcd-logins-" + users)));
        var ofEtcd = Logins.measure(etcds, users, out);
        etcds.close();
        Logins.judge(ofEtcd, ofKelvin, verdicts);
      }
    }
    if (alone == Section.LISTS) {
      var etcdctl = EtcdCluster.program(Mirror.PROGRAM).orElseThrow();
      var etcds = found(new EtcdCluster(etcd, data.resolve("etcd-lists")));
      var kelvins = found(new KelvinCluster(kelvin, data.resolve("kelvin-lists")));
      WholeLists.run(etcdctl, etcds, kelvins, rounds, verdicts, out);
      etcds.close();
      kelvins.close();
    }
    if (alone == Section.CHURN) {
      var etcds = found(new EtcdCluster(etcd, data.resolve("etcd-churn")));
      var kelvins = found(new KelvinCluster(kelvin, data.resolve("kelvin-churn")));
      Churn.run(etcds, kelvins, rounds, verdicts, out);
      etcds.close();
      kelvins.close();
    }
    if (alone == Section.LARGE_VALUES) {
      try (var etcds = found(new EtcdCluster(etcd, data.resolve("etcd-values")));
          var kelvins = found(new KelvinCluster(kelvin, data.resolve("kelvin-values")))) {
        LargeValues.run(etcds, kelvins, rounds, verdicts, out);
      }
    }
    if (alone == Section.ZONES) {
      for (var each : zones()) {
        var name = "-zones-" + zones().indexOf(each);
        try (var etcds = found(new EtcdCluster(etcd, data.resolve("etcd" + name)), each);
            var kelvins = found(new KelvinCluster(kelvin, data.resolve("kelvin" + name)), each)) {
          Zones.run(each, etcds, kelvins, settings, verdicts, out);
        }
      }
    }
    if (alone == Section.API_SERVER) {
      var etcds = found(new EtcdCluster(etcd, data.resolve("etcd-objects")));
      var kelvins = found(new KelvinCluster(kelvin, data.resolve("kelvin-objects")));
      var program = EtcdCluster.program(ApiServer.PROGRAM).orElseThrow();
      versions += ", " + ApiServer.version(program);
      KubernetesObjects.run(program, data, etcds, kelvins, rounds, verdicts, out);
      etcds.close();
      kelvins.close();
    }
    if (given.flag("--standing")) {
      for (var pattern : Watchers.Pattern.values()) {
        var etcds = found(new EtcdCluster(etcd, data.resolve("etcd-" + pattern)));
        var kelvins = found(new KelvinCluster(kelvin, data.resolve("kelvin-" + pattern)));
        Standing.watchers(pattern, etcds, kelvins, rounds, firstWarmUp, verdicts, out);
        if (pattern == Watchers.Pattern.OWN_KEYS) {
          Standing.leases(etcds, kelvins, verdicts, out);
        }
        etcds.close();
        kelvins.close();
      }
    }
    if (given.flag("--cache")) {
      var etcds = found(new EtcdCluster(etcd, data.resolve("etcd-cache")));
      var kelvins =
          found(new KelvinCluster(kelvin, data.resolve("kelvin-cache")).withCacheProtocol());
      Pipelined.run(settings, etcds, kelvins, verdicts, out);
      etcds.close();
      kelvins.close();
    }
    if (runsEtcdBenchmark()) {
      var etcds = found(new EtcdCluster(etcd, data.resolve("etcd-benchmark")));
      var kelvins = found(new KelvinCluster(kelvin, data.resolve("kelvin-benchmark")));
      var program = EtcdCluster.program(EtcdBenchmark.PROGRAM).orElseThrow();
      EtcdBenchmark.run(program, etcds, kelvins, rounds, verdicts, out);
      etcds.close();
      kelvins.close();
    }
    if (given.flag("--million")) {
      Million.run(
          found(new EtcdCluster(etcd, data.resolve("etcd-million"))),
          found(new KelvinCluster(kelvin, data.resolve("kelvin-million"))),
          settings,
          verdicts,
          out);
    }
    out.println(given.flag("--tls") ? "\nwith TLS:" : "");
    out.print(report.text());
    out.flush();
    if (given.has("--markdown")) {
      new ResultPage(given, delays, versions, report).update(Path.of(given.text("--markdown")));
    }
    return report;
  }

  private Workload workload(int rounds) {
    double scale = given.decimal("--scale");
    if (scale <= 0 || scale > 1) {
      throw new UsageException("--scale: must be above 0 and at most 1");
    }
    try {
      return new Workload(rounds, scale, Pattern.compile(given.text("--rows")));
    } catch (PatternSyntaxException e) {
      throw new UsageException("--rows: " + e.getDescription());
    }
  }

  private <C extends LocalCluster> C found(C cluster) {
    return found(cluster, delays);
  }

  private <C extends LocalCluster> C found(C cluster, Delays slower) {
    synchronized (clusters) {
      clusters.add(cluster);
    }
    out.println("starting three " + cluster.title() + " nodes");
    out.flush();
    cluster.use(security);
    cluster.slowDown(slower);
    cluster.found();
    return cluster;
  }

  private static int refuse(String why) {
    System.err.println("kelvin-bench: " + why);
    return 2;
  }

  /** Stops the nodes that this run started, and deletes their data. */
  private synchronized void cleanUp(Path data) {
    synchronized (clusters) {
      clusters.forEach(LocalCluster::close);
      clusters.clear();
    }
    if (!Files.exists(data)) {
      return;
    }
    try (var files = Files.walk(data)) {
      for (Path file : files.sorted(Comparator.reverseOrder()).toList()) {
        Files.deleteIfExists(file);
      }
    } catch (IOException e) {
      throw new UncheckedIOException(e);
    }
  }
}
