package dev.kelvin.bench.scenario;

import dev.kelvin.bench.cluster.LocalCluster;
import dev.kelvin.bench.cluster.Root;
import dev.kelvin.bench.load.Connections;
import dev.kelvin.bench.load.Load;
import dev.kelvin.bench.load.Op;
import dev.kelvin.bench.load.PacedPuts;
import dev.kelvin.bench.load.Pause;
import dev.kelvin.bench.report.Table;
import dev.kelvin.bench.report.Verdicts;
import dev.kelvin.proto.etcdserverpb.AuthGrpc;
import dev.kelvin.proto.etcdserverpb.AuthUserAddRequest;
import dev.kelvin.proto.etcdserverpb.AuthenticateRequest;
import dev.kelvin.proto.etcdserverpb.AuthenticateResponse;
import io.grpc.Status;
import java.io.PrintWriter;
import java.time.Duration;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.Future;
import java.util.concurrent.TimeUnit;

/**
 * Measures ten thousand logins at once, and the puts of another client before, during and after
 * them.
 */
public final class Logins {
  /**
   * The number of users who log in, for each round. None is a multiple of the number of nodes, so
   * each user logs in at every node.
   */
  public static final List<Integer> USERS = List.of(1, 100);

  private static final int LOGINS = 10_000;
  private static final int CONNECTIONS = 300;
  private static final int PUTS_PER_SECOND = 200;

  /**
   * As long as a Kelvin node lets a login wait. etcd would take minutes: it uses bcrypt for each.
   */
  private static final long PATIENCE_SECONDS = 60;

  private static final Load.Plan WARM_UP =
      new Load.Plan(
          Op.PUT, 10_000, 16, 16, 64, 0, Duration.ofSeconds(5), Duration.ofMillis(1), List.of());
  private static final Duration MEASURE = Duration.ofSeconds(5);
  private static final String PASSWORD = "secret";
  private static final String UNANSWERED = Status.Code.DEADLINE_EXCEEDED.name();

  /** What the page of a run says about the measurement. */
  public static final String DESCRIPTION =
      """
      Both systems run three nodes with default options, one system after the other. The load \
      generator runs on the same machine. All logins are under way at once, over %d connections. \
      Another client puts %d small keys a second with a token, also before and after the logins. \
      For each number of users, the clusters are new.

      A login that is not answered within %d s fails with `%s`. etcd still checks its password, \
      also during the puts afterwards."""
          .formatted(CONNECTIONS, PUTS_PER_SECOND, PATIENCE_SECONDS, UNANSWERED);

  private final int users;
  private final Map<String, PacedPuts.Result> puts = new LinkedHashMap<>();

  /** The number of failed logins by error. */
  final Map<String, Integer> failed = new TreeMap<>();

  /** The time until all logins were answered; NaN if some were not. */
  private double seconds;

  Logins(int users) {
    this.users = users;
  }

  /**
   * Measures a cluster that is empty and serves requests.
   *
   * @param users the number of users who log in
   */
  public static Logins measure(LocalCluster cluster, int users, PrintWriter progress)
      throws InterruptedException {
    var logins = new Logins(users);
    progress.printf("%s: %s%n", cluster.title(), logins.title());
    progress.flush();
    var token = logins.enableAuth(cluster);
    try (var others = cluster.connect(LocalCluster.NODES, token);
        var clients = cluster.connect(CONNECTIONS)) {
      Load.run(WARM_UP, others);
      logins.puts.put("before", PacedPuts.run(others, PUTS_PER_SECOND, () -> pause(MEASURE)));
      logins.puts.put(
          "meanwhile", PacedPuts.run(others, PUTS_PER_SECOND, () -> logins.run(clients)));
      logins.puts.put("afterwards", PacedPuts.run(others, PUTS_PER_SECOND, () -> pause(MEASURE)));
    }
    progress.printf(
        "%s: answered after %s s, failed %s%n",
        cluster.title(), Table.plain(logins.seconds, 1), logins.failed);
    progress.flush();
    return logins;
  }

  private static void pause(Duration length) {
    Pause.until(System.nanoTime() + length.toNanos());
  }

  private String title() {
    return "%,d logins at once of %s".formatted(LOGINS, users == 1 ? "one user" : users + " users");
  }

  /** Adds the users, and enables authentication. Returns a token of root. */
  private String enableAuth(LocalCluster cluster) {
    try (var connections = cluster.connect(1)) {
      var auth = AuthGrpc.newBlockingStub(connections.get(0));
      for (int i = 0; i < users; i++) {
        addUser(auth, name(i));
      }
      return Root.enableAuth(auth);
    }
  }

  private static void addUser(AuthGrpc.AuthBlockingStub auth, String name) {
    auth.userAdd(AuthUserAddRequest.newBuilder().setName(name).setPassword(PASSWORD).build());
  }

  private static String name(int user) {
    return "user" + user;
  }

  private static AuthenticateRequest credentials(String name) {
    return AuthenticateRequest.newBuilder().setName(name).setPassword(PASSWORD).build();
  }

  /** Sends all logins at once, and waits until each is answered or has failed. */
  void run(Connections connections) throws InterruptedException {
    long begin = System.nanoTime();
    var answers = new ArrayList<Future<AuthenticateResponse>>();
    for (int i = 0; i < LOGINS; i++) {
      answers.add(
          AuthGrpc.newFutureStub(connections.get(i))
              .withDeadlineAfter(PATIENCE_SECONDS, TimeUnit.SECONDS)
              .authenticate(credentials(name(i % users))));
    }
    for (var answer : answers) {
      try {
        answer.get();
      } catch (ExecutionException e) {
        failed.merge(error(Status.fromThrowable(e)), 1, Integer::sum);
      }
    }
    seconds = failed.containsKey(UNANSWERED) ? Double.NaN : (System.nanoTime() - begin) / 1e9;
  }

  /**
   * Returns the text of a server's error. For an error of gRPC, it returns the code, because those
   * texts contain times.
   */
  private static String error(Status status) {
    var text = status.getDescription();
    return text != null && text.matches("(etcdserver|kelvin): .*") ? text : status.getCode().name();
  }

  /** Adds the results of one round to {@code verdicts}. */
  public static void judge(Logins etcd, Logins kelvin, Verdicts verdicts) {
    verdicts.shown(etcd.title() + ", s", etcd.seconds, kelvin.seconds, 1);
    verdicts.none("… failed", etcd.failures(), kelvin.failures());
    var errors = new TreeSet<>(etcd.failed.keySet());
    errors.addAll(kelvin.failed.keySet());
    for (var error : errors) {
      verdicts.shown(
          "… failed: " + error,
          etcd.failed.getOrDefault(error, 0),
          kelvin.failed.getOrDefault(error, 0),
          0);
    }
    etcd.puts.forEach(
        (when, ofEtcd) -> {
          var ofKelvin = kelvin.puts.get(when);
          for (int percentile : new int[] {50, 99}) {
            verdicts.shown(
                "… puts %s, p%d ms".formatted(when, percentile),
                ofEtcd.millis(percentile),
                ofKelvin.millis(percentile),
                2);
          }
        });
    verdicts.shown(
        "… longest time without a put, ms", etcd.longestGapMillis(), kelvin.longestGapMillis(), 0);
    verdicts.none("… failed puts", etcd.failedPuts(), kelvin.failedPuts());
  }

  private int failures() {
    return failed.values().stream().mapToInt(Integer::intValue).sum();
  }

  private double longestGapMillis() {
    return puts.values().stream().mapToLong(r -> r.longestGap().toMillis()).max().orElseThrow();
  }

  private long failedPuts() {
    return puts.values().stream().mapToLong(PacedPuts.Result::failed).sum();
  }
}
