package dev.kelvin.cli.etcdctl;

import com.google.protobuf.ByteString;
import dev.kelvin.cli.keys.Keys;
import dev.kelvin.cli.session.Action;
import dev.kelvin.cli.session.Exit;
import dev.kelvin.cli.session.FailedException;
import dev.kelvin.cli.session.Session;
import dev.kelvin.client.Endpoint;
import dev.kelvin.client.Method;
import dev.kelvin.commandline.Command;
import dev.kelvin.commandline.Given;
import dev.kelvin.commandline.Option;
import dev.kelvin.commandline.UsageException;
import dev.kelvin.proto.etcdserverpb.CompactionRequest;
import dev.kelvin.proto.etcdserverpb.DeleteRangeRequest;
import dev.kelvin.proto.etcdserverpb.RangeRequest;
import java.io.IOException;
import java.net.URI;
import java.net.http.HttpClient;
import java.net.http.HttpRequest;
import java.net.http.HttpResponse.BodyHandlers;
import java.time.Duration;
import java.util.List;
import java.util.Locale;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionException;
import org.jspecify.annotations.NullMarked;

/** The commands {@code check} of etcdctl, with its loads, its thresholds and its words. */
@NullMarked
final class Checks {
  private static final List<String> LOADS = List.of("s", "m", "l", "xl");
  private static final List<String> LONG_LOADS = List.of("small", "medium", "large", "xLarge");
  private static final int[] CLIENTS = {50, 200, 500, 1000};
  private static final int[] PUTS_PER_SECOND = {150, 1000, 8000, 15_000};
  private static final int[] KEYS = {10_000, 100_000, 1_000_000, 3_000_000};
  private static final int SECONDS = 60;
  private static final String MEMORY = "process_resident_memory_bytes ";

  /** The deletion or the compaction of millions of keys takes longer than other requests. */
  private static final Duration PATIENCE = Duration.ofMinutes(5);

  static final Command<Action> COMMAND =
      Command.group(
          "check",
          "Measures a cluster with keys that it deletes afterwards.",
          command("perf", Checks::performance, "Checks throughput and latency for a minute."),
          command("datascale", Checks::scale, "Shows the memory that many keys take on a member."));

  private Checks() {}

  /** Judges a load while its keys still exist. */
  private interface Verdict {
    boolean of(PutLoad load) throws IOException;
  }

  private static Command<Action> command(String name, Action action, String help) {
    return Command.of(name, "", action, help)
        .with(
            Option.value("--load", "s|m|l|xl", "s", "The size of the load."),
            Option.value(
                "--prefix", "PREFIX", "/etcdctl-check-" + name + "/", "It must have no keys."),
            Option.flag("--auto-compact", "Compacts all history afterwards."),
            Option.flag("--auto-defrag", "Defragments the endpoints afterwards."));
  }

  private static int size(Given given) {
    var name = given.text("--load");
    int size = Math.max(LOADS.indexOf(name), LONG_LOADS.indexOf(name));
    if (size < 0) {
      throw new UsageException("--load: must be s, m, l or xl, got \"" + name + "\"");
    }
    return size;
  }

  private static int performance(Given given, Session session) throws IOException {
    int rate = PUTS_PER_SECOND[size(given)];
    var plan =
        new PutLoad.Plan(
            CLIENTS[size(given)], rate * SECONDS, Duration.ofSeconds(SECONDS), 256, 1024);
    return check(plan, given, session, load -> isFast(load, rate, session));
  }

  private static boolean isFast(PutLoad load, int rate, Session session) throws IOException {
    boolean flawless = hasNoErrors(load, session);
    boolean enough = load.putsPerSecond() > 0.9 * rate;
    boolean quick = load.slowestSeconds() <= 0.5;
    boolean even = load.deviationSeconds() <= 0.1;
    say(
        session,
        enough ? "PASS: Throughput is %.0f writes/s" : "FAIL: Throughput too low: %.0f writes/s",
        load.putsPerSecond());
    say(
        session,
        quick ? "PASS: Slowest request took %fs" : "Slowest request took too long: %fs",
        load.slowestSeconds());
    say(session, even ? "PASS: Stddev is %fs" : "Stddev too high: %fs", load.deviationSeconds());
    boolean passed = flawless && enough && quick && even;
    session.println(passed ? "PASS" : "FAIL");
    return passed;
  }

  private static int scale(Given given, Session session) throws IOException {
    var plan = new PutLoad.Plan(CLIENTS[size(given)], KEYS[size(given)], Duration.ZERO, 512, 512);
    var endpoint = session.endpoints().getFirst();
    double before = residentBytes(endpoint, session);
    session.println(
        "Start data scale check for work load [%d key-value pairs, 1024 bytes per key-value, %d concurrent clients]."
            .formatted(plan.puts(), plan.clients()));
    session.out().flush();
    return check(
        plan,
        given,
        session,
        load -> {
          if (!hasNoErrors(load, session)) {
            return false;
          }
          double bytes = Math.max(0, residentBytes(endpoint, session) - before);
          say(session, "PASS: Approximate system memory used : %.2f MB.", bytes / (1 << 20));
          return true;
        });
  }

  private static void say(Session session, String format, double number) throws IOException {
    session.println(String.format(Locale.ROOT, format, number));
  }

  private static boolean hasNoErrors(PutLoad load, Session session) throws IOException {
    if (!load.errors().isEmpty()) {
      session.println("FAIL: too many errors");
    }
    for (var error : load.errors().entrySet()) {
      session.println("FAIL: ERROR(" + error.getKey() + ") -> " + error.getValue());
    }
    return load.errors().isEmpty();
  }

  /** Runs a load and deletes its keys, also after Ctrl-C. */
  private static int check(PutLoad.Plan plan, Given given, Session session, Verdict verdict)
      throws IOException {
    var prefix = ByteString.copyFrom(given.bytes("--prefix"));
    var range = Keys.Range.ofPrefix(prefix);
    var any = RangeRequest.newBuilder().setKey(range.key()).setRangeEnd(range.end());
    if (prefix.isEmpty()
        || session.client().call(Method.RANGE, any.setCountOnly(true).build()).getCount() > 0) {
      throw new UsageException(
          "--prefix: must be one without keys, because the check deletes it; got \"%s\""
              .formatted(given.text("--prefix")));
    }
    var load = new PutLoad(plan, prefix, session);
    var cleaned = new CompletableFuture<Boolean>();
    Runtime.getRuntime()
        .addShutdownHook(
            new Thread(
                () -> {
                  load.stop();
                  cleaned.join();
                }));
    boolean passed;
    long revision;
    try {
      load.run();
      session.progress("");
      if (load.isStopped()) {
        session.say("the check was interrupted, and has no result");
      }
      passed = !load.isStopped() && verdict.of(load);
      session.out().flush();
    } finally {
      try {
        var all = DeleteRangeRequest.newBuilder().setKey(range.key()).setRangeEnd(range.end());
        revision =
            session.client().call(Method.DELETE, all.build(), PATIENCE).getHeader().getRevision();
      } finally {
        cleaned.complete(true);
      }
    }
    if (given.flag("--auto-compact")) {
      var compaction = CompactionRequest.newBuilder().setRevision(revision).setPhysical(true);
      session.client().call(Method.COMPACT, compaction.build(), PATIENCE);
      session.println("Compacted with revision " + revision);
    }
    int exit = given.flag("--auto-defrag") ? Defragmentation.run(given, session) : Exit.OK;
    return passed ? exit : Exit.FAILURE;
  }

  private static double residentBytes(Endpoint endpoint, Session session) {
    var url = (endpoint.tls() ? "" : "http://") + endpoint + "/metrics";
    var builder = HttpClient.newBuilder().version(HttpClient.Version.HTTP_1_1);
    session.tls().ifPresent(tls -> builder.sslContext(tls.context()));
    try (var http = builder.build()) {
      var request = HttpRequest.newBuilder(URI.create(url)).timeout(session.timeout()).build();
      return http.sendAsync(request, BodyHandlers.ofString())
          .join()
          .body()
          .lines()
          .filter(line -> line.startsWith(MEMORY))
          .map(line -> Double.valueOf(line.substring(MEMORY.length())))
          .findFirst()
          .orElseThrow(() -> new FailedException(Exit.FAILURE, url + " has no " + MEMORY.strip()));
    } catch (CompletionException | IllegalArgumentException e) {
      throw new FailedException(Exit.FAILURE, "cannot read " + url + ": " + e.getMessage());
    }
  }
}
