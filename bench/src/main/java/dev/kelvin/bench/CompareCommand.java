package dev.kelvin.bench;

import dev.kelvin.commandline.Command;
import dev.kelvin.commandline.Given;
import dev.kelvin.commandline.Option;
import io.grpc.StatusRuntimeException;
import java.io.IOException;
import java.io.PrintWriter;
import java.io.UncheckedIOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.LocalDate;
import java.time.ZoneOffset;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;

/**
 * The command {@code compare}. It puts the same load on three etcd nodes and three Kelvin nodes,
 * and shows the results in one table.
 */
final class CompareCommand {
  private static final String TLS_DESCRIPTION =
      """
      Clients and nodes use TLS, and show certificates to each other. Everything else is as \
      above, unless the command has other options. With its default options, etcd serves gRPC \
      with TLS through Go's HTTP server, and without TLS directly.

      Kelvin uses the JDK's TLS. BoringSSL (`netty-tcnative`) takes as much CPU for puts, for \
      short reads and for values of 100 kB, and would be a second native library.""";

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
                  "Time of each kind of call before the first round."),
              Bench.WARM_UP,
              Option.value("--duration", "SECONDS", "6", "Time of each measure."),
              Option.value("--kills", "NUMBER", "20", "Kills of Kelvin's leader."),
              Option.value("--etcd-kills", "NUMBER", "5", "Kills of etcd's leader."),
              Option.flag("--tls", "With TLS, and certificates of clients and nodes."),
              Option.flag("--million", "Also a million keys of 64 B + 1 KiB."),
              Option.flag("--large", "Also requests that touch a million keys."),
              Option.flag("--only-large", "Nothing but --large."),
              Option.flag("--only-ten-million", "Nothing but ten million keys of 100 B."),
              Option.flag("--only-logins", "Nothing but ten thousand logins at once."),
              Option.flag("--standing", "Also 10,000 watchers and 100,000 leases."),
              Option.flag("--cache", "Also pipelined SETs of the cache protocol."),
              Option.flag("--etcd-benchmark", "Also etcd's own load generator."),
              Option.value("--markdown", "FILE", "Also write the table there."),
              Option.value(
                  "--dir",
                  "DIR",
                  "Where the data go while it runs, on a real disk. Default: bench/target."),
              Option.flag("--require", "Exit with 1 where a target does not hold."));

  private final Given given;
  private final PrintWriter out;
  private final List<LocalCluster> clusters = new ArrayList<>();
  private Security security = Security.NONE;

  private CompareCommand(Given given, PrintWriter out) {
    this.given = given;
    this.out = out;
  }

  private int run() throws IOException, InterruptedException {
    var etcd = EtcdCluster.program("etcd");
    if (etcd.isEmpty()) {
      return refuse("no `etcd` on the PATH: install etcd 3.6 or later to compare with it");
    }
    if (given.flag("--etcd-benchmark") && EtcdCluster.program(EtcdBenchmark.PROGRAM).isEmpty()) {
      return refuse("no `benchmark` on the PATH: install it from tools/benchmark of etcd");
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
      var verdicts = compare(etcd.get(), KelvinCluster.launcher(checkout.get()), data);
      out.print(deaths().stripLeading());
      out.flush();
      return given.flag("--require") && verdicts.missed() > 0 ? 1 : 0;
    } catch (IllegalStateException | StatusRuntimeException | UncheckedIOException e) {
      return refuse(e.getMessage() + deaths());
    } finally {
      cleanUp(data);
      forget(cleaner);
    }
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

  private static void forget(Thread cleaner) {
    try {
      Runtime.getRuntime().removeShutdownHook(cleaner);
    } catch (IllegalStateException e) {
      // After Ctrl-C the cleaner runs already, and finds nothing left to do.
      return;
    }
  }

  private Verdicts compare(Path etcd, Path kelvin, Path data)
      throws IOException, InterruptedException {
    int rounds = given.integer("--rounds");
    var firstWarmUp = given.seconds("--first-warm-up");
    var settings =
        new Comparison.Settings(
            rounds,
            given.integer("--clients"),
            given.integer("--connections"),
            given.integer("--keys"),
            16,
            given.integer("--value-size"),
            firstWarmUp,
            given.seconds("--warm-up"),
            given.seconds("--duration"),
            given.integer("--kills"),
            given.integer("--etcd-kills"));
    boolean onlyLarge = given.flag("--only-large");
    boolean onlyTenMillion = given.flag("--only-ten-million");
    boolean onlyLogins = given.flag("--only-logins");
    if (given.flag("--tls")) {
      security = Security.make(Files.createDirectory(data.resolve("certificates")));
    }
    var first = found(new EtcdCluster(etcd, data.resolve("etcd")));
    var second = found(new KelvinCluster(kelvin, data.resolve("kelvin")));
    String versions = "etcd " + first.version() + ", Kelvin " + second.version();
    out.println(Machine.describe());
    out.println(versions);
    out.flush();
    var verdicts =
        onlyLarge || onlyTenMillion || onlyLogins
            ? new Verdicts()
            : Comparison.run(settings, first, second, out);
    first.close();
    second.close();
    if (onlyLarge || given.flag("--large")) {
      var etcds = found(new EtcdCluster(etcd, data.resolve("etcd-large")));
      var kelvins = found(new KelvinCluster(kelvin, data.resolve("kelvin-large")));
      LargeRequests.run(etcds, kelvins, verdicts, out);
      etcds.close();
      kelvins.close();
    }
    if (onlyTenMillion) {
      // One after the other, because etcd has all keys in memory.
      var kelvins = found(new KelvinCluster(kelvin, data.resolve("kelvin-ten-million")));
      var ofKelvin = TenMillion.measure(kelvins, out);
      kelvins.close();
      var etcds = found(new EtcdCluster(etcd, data.resolve("etcd-ten-million")));
      var ofEtcd = TenMillion.measure(etcds, out);
      etcds.close();
      TenMillion.judge(ofEtcd, ofKelvin, verdicts);
    }
    if (onlyLogins) {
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
    if (given.flag("--standing")) {
      var etcds = found(new EtcdCluster(etcd, data.resolve("etcd-standing")));
      var kelvins = found(new KelvinCluster(kelvin, data.resolve("kelvin-standing")));
      Standing.run(etcds, kelvins, rounds, firstWarmUp, verdicts, out);
      etcds.close();
      kelvins.close();
    }
    if (given.flag("--cache")) {
      var etcds = found(new EtcdCluster(etcd, data.resolve("etcd-cache")));
      var kelvins =
          found(new KelvinCluster(kelvin, data.resolve("kelvin-cache")).withCacheProtocol());
      Pipelined.run(settings, etcds, kelvins, verdicts, out);
      etcds.close();
      kelvins.close();
    }
    if (given.flag("--etcd-benchmark")) {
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
    out.print(verdicts.table().text());
    out.flush();
    if (given.has("--markdown")) {
      var markdown = Path.of(given.text("--markdown"));
      var page = Files.exists(markdown) ? Files.readString(markdown) : "";
      Files.writeString(markdown, updated(page, verdicts, versions));
    }
    return verdicts;
  }

  private <C extends LocalCluster> C found(C cluster) {
    synchronized (clusters) {
      clusters.add(cluster);
    }
    out.println("starting three " + cluster.title() + " nodes");
    out.flush();
    cluster.use(security);
    cluster.found();
    return cluster;
  }

  /** Puts the results into a page: into a section of their own, or before all sections. */
  private String updated(String page, Verdicts verdicts, String versions) {
    if (given.flag("--only-logins")) {
      return withSection(
          page, section("Ten thousand logins at once", Logins.DESCRIPTION, verdicts, versions));
    }
    if (given.flag("--only-large")) {
      var title = "Requests that touch a million keys";
      return withSection(page, section(title, LargeRequests.DESCRIPTION, verdicts, versions));
    }
    if (given.flag("--only-ten-million")) {
      return withSection(
          page, section("Ten million keys", TenMillion.DESCRIPTION, verdicts, versions));
    }
    if (given.flag("--tls")) {
      return withSection(page, section("With TLS", TLS_DESCRIPTION, verdicts, versions));
    }
    return beginning(verdicts, versions) + sections(page);
  }

  /** Returns the sections of a page. */
  static String sections(String page) {
    int first = page.indexOf("\n## ");
    return first < 0 ? "" : page.substring(first);
  }

  /**
   * Replaces the section with the same heading. A page without one gets it before all other
   * sections.
   */
  static String withSection(String page, String section) {
    var heading = section.substring(0, section.indexOf('\n') + 1);
    int old = page.indexOf("\n" + heading);
    int at = old < 0 ? page.length() - sections(page).length() : old;
    var others = sections(old < 0 ? page : page.substring(old + 1));
    return page.substring(0, at) + "\n" + section + others;
  }

  private String section(String title, String description, Verdicts verdicts, String versions) {
    return """
        ## %s

        %s
        %s

        %s\
        """
        .formatted(title, conditions(versions), description, verdicts.table().markdown());
  }

  private String conditions(String versions) {
    var options = given.toString();
    return """
        - Date: %s
        - Machine: %s
        - Versions: %s
        - Command: `make bench%s`
        """
        .formatted(
            LocalDate.now(ZoneOffset.UTC),
            Machine.describe(),
            versions,
            options.isEmpty() ? "" : " BENCH=\"" + options + "\"");
  }

  /** Returns the page up to its first section: how was measured, and the table. */
  private String beginning(Verdicts verdicts, String versions) {
    return """
        # Kelvin beside etcd

        %s
        Both systems run three nodes on this machine, with fsync on. The load generator runs on \
        the same machine.

        - **Load:** %s keys, values of %s bytes, and %s clients over %s connections, which are \
        spread over the nodes.
        - **Rounds:** %s rounds of %s s, each after %s s of warm-up. The systems take turns. A row \
        shows the median of the rounds. Before the first round, both systems got each kind of call \
        for %s s.
        - **CPU** is the CPU time of the three nodes together, per operation.
        - **One client** sends one request at a time, to the leader.
        - **Start:** the first 30 s begin when all nodes of a system have restarted and serve.
        - **Failover** is the time from `kill -9` of the leader to the first acknowledgement of a \
        write that was sent after the leader's end. One client writes to each node meanwhile.
        - **Cache SETs** are compared with etcd's puts, with the same number of connections and of \
        requests under way.

        *Ratio* is Kelvin's number divided by etcd's. *Target* is what Kelvin has to reach: a \
        multiple (×) of etcd's number, or a limit.

        %s\
        """
        .formatted(
            conditions(versions),
            given.text("--keys"),
            given.text("--value-size"),
            given.text("--clients"),
            given.text("--connections"),
            given.text("--rounds"),
            Table.plain(given.decimal("--duration"), 0),
            Table.plain(given.decimal("--warm-up"), 0),
            Table.plain(given.decimal("--first-warm-up"), 0),
            verdicts.table().markdown());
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
