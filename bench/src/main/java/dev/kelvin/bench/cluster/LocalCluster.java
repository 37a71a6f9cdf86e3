package dev.kelvin.bench.cluster;

import dev.kelvin.bench.load.Connections;
import dev.kelvin.bench.load.Proc;
import dev.kelvin.checker.process.DelayProxy;
import dev.kelvin.checker.process.EtcdProcess;
import dev.kelvin.checker.process.ServerProcess;
import dev.kelvin.client.Endpoint;
import java.io.IOException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.function.Function;
import java.util.stream.Stream;

/** Three nodes of one kind on the loopback interface of this machine. */
public abstract class LocalCluster implements AutoCloseable {
  public static final int NODES = 3;

  /** etcd reads all keys before it serves requests. */
  private static final Duration PATIENCE = Duration.ofMinutes(10);

  public final List<ServerProcess> nodes;
  private final List<DelayProxy> proxies = new ArrayList<>();
  private Security security = Security.NONE;

  /**
   * @param node creates a node with the given name, without starting it
   */
  LocalCluster(Function<String, ServerProcess> node) {
    nodes = Stream.of("n1", "n2", "n3").map(node).toList();
  }

  /**
   * Sets the TLS of clients and nodes, which by default have none. This must be called before the
   * first start of a node.
   */
  public final void use(Security chosen) {
    security = chosen;
    chosen.client().ifPresent(tls -> nodes.forEach(node -> node.connectWith(tls)));
  }

  /** Must be called before the first start of a node. */
  public final void slowDown(Delays delays) {
    for (var node : nodes) {
      node.wrapIn(delays.wrapper());
      if (delays.roundTripMillis() > 0) {
        proxies.add(DelayProxy.before(node, Duration.ofMillis(delays.roundTripMillis())));
      }
    }
  }

  public final Security security() {
    return security;
  }

  /** The name of the system in the output. */
  public abstract String title();

  /**
   * The version of the servers. By default, this is the version that a node reports over the API.
   */
  public String version() {
    return nodes.getFirst().status().getVersion();
  }

  /** Starts three nodes without data. Returns when all of them serve requests. */
  public abstract void found();

  /** As {@link #found}, with all nodes starting at once. */
  public final void foundTogether() {
    for (int i = 0; i < NODES; i++) {
      launch(i, List.of(EtcdProcess.initialCluster(nodes)));
    }
    nodes.forEach(ServerProcess::awaitServing);
  }

  /** Kills the nodes, and deletes their data. */
  public final void wipe() throws IOException, InterruptedException {
    for (var node : nodes) {
      node.kill();
      node.wipe();
    }
  }

  /** Starts node {@code i} with the data that it has. */
  public abstract void restart(int i);

  /** Starts the process of node {@code i} with these options. */
  final void launch(int i, List<String> options) {
    var all = Stream.concat(options.stream(), security.serverOptions().stream());
    nodes.get(i).start(all.toArray(String[]::new));
  }

  public List<String> endpoints() {
    return nodes.stream().map(ServerProcess::clientAddress).toList();
  }

  /** Opens connections that are spread over the nodes. */
  public final Connections connect(int count) {
    return connect(count, "");
  }

  /** Opens such connections for a user with a token. */
  public final Connections connect(int count, String token) {
    return connect(endpoints(), count, token);
  }

  /** Opens a connection to the leader. */
  public final Connections connectToLeader() {
    return connect(List.of(endpoints().get(leader())), 1, "");
  }

  private Connections connect(List<String> addresses, int count, String token) {
    var tls = security.client();
    var endpoints = addresses.stream().map(a -> Endpoint.parse(a, tls.isPresent())).toList();
    return new Connections(endpoints, count, tls, token);
  }

  public List<Long> pids() {
    return nodes.stream().filter(ServerProcess::alive).map(ServerProcess::pid).toList();
  }

  /** The CPU time that node {@code i} has used since its start. */
  double cpuSeconds(int i) {
    return Proc.cpuNanos(List.of(nodes.get(i).pid())) / 1e9;
  }

  /** Waits until node {@code i} answers a linearizable read; returns how long that took. */
  public Duration awaitServing(int i) {
    long begin = System.nanoTime();
    nodes.get(i).awaitServing(PATIENCE);
    return Duration.ofNanos(System.nanoTime() - begin);
  }

  /**
   * The start of a node.
   *
   * @param took the time until it served requests
   * @param cpuSeconds its CPU time until then
   */
  public record Start(Duration took, double cpuSeconds) {}

  /** Restarts a node that does not lead. */
  public final Start restartFollower() throws InterruptedException {
    int node = (leader() + 1) % NODES;
    nodes.get(node).stop();
    restart(node);
    return new Start(awaitServing(node), cpuSeconds(node));
  }

  /** Waits for a leader, and returns the index of its node. */
  public int leader() {
    return nodes.indexOf(ServerProcess.awaitLeader(nodes));
  }

  @Override
  public void close() {
    nodes.forEach(ServerProcess::close);
    proxies.forEach(DelayProxy::close);
  }
}
