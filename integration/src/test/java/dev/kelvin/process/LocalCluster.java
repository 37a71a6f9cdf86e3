package dev.kelvin.process;

import dev.kelvin.checker.process.DelayProxy;
import dev.kelvin.checker.process.NodeProcess;
import dev.kelvin.checker.process.Place;
import dev.kelvin.checker.process.ServerProcess;
import dev.kelvin.proto.etcdserverpb.HashKVRequest;
import io.grpc.StatusRuntimeException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.stream.Stream;

/** Three real nodes on loopback. */
final class LocalCluster implements AutoCloseable {
  final List<NodeProcess> nodes = new ArrayList<>();
  private final Path directory;
  private final List<DelayProxy> proxies = new ArrayList<>();
  private boolean distant;

  private LocalCluster(Path directory) {
    this.directory = directory;
  }

  /** One node, the first of what may become more. */
  static LocalCluster alone(Path directory, String... options) {
    var cluster = new LocalCluster(directory);
    cluster.add("n1").start(with(options, "--bootstrap")).awaitReady();
    return cluster;
  }

  static LocalCluster start(Path directory, String... options) {
    return start(NodeProcess.KELVIN, directory, options);
  }

  /**
   * @param kelvin {@code bin/kelvin} of the build that runs
   */
  static LocalCluster start(Path kelvin, Path directory, String... options) {
    return start(new LocalCluster(directory), kelvin, options);
  }

  /** Nodes that are as far apart as zones. */
  static LocalCluster startDistant(Path kelvin, Path directory) {
    var cluster = new LocalCluster(directory);
    cluster.distant = true;
    return start(cluster, kelvin);
  }

  private static LocalCluster start(LocalCluster cluster, Path kelvin, String... options) {
    try {
      var first = cluster.add("n1").runs(kelvin);
      first.start(with(options, "--bootstrap")).awaitPeerPort();
      for (var name : List.of("n2", "n3")) {
        cluster.add(name).runs(kelvin).start(with(options, "--join", first.peerAddress()));
      }
      cluster.nodes.forEach(NodeProcess::awaitReady);
      return cluster;
    } catch (RuntimeException e) {
      // Nobody else can end what runs.
      cluster.close();
      throw e;
    }
  }

  private static String[] with(String[] options, String... more) {
    return Stream.concat(Stream.of(options), Stream.of(more)).toArray(String[]::new);
  }

  NodeProcess add(String name) {
    var node = new NodeProcess(directory, name, Place.onLoopback().withHeap(256));
    if (distant) {
      proxies.add(DelayProxy.before(node, Duration.ofMillis(4)));
    }
    nodes.add(node);
    return node;
  }

  NodeProcess leader() {
    return ServerProcess.awaitLeader(nodes);
  }

  /** Waits until every node has applied what the most advanced one has, then compares. */
  void awaitEqualHashes() {
    nodes
        .getFirst()
        .await(
            "equal hashes on all nodes",
            Duration.ofSeconds(20),
            () -> {
              long revision = 0;
              for (var node : nodes) {
                revision = Math.max(revision, node.status().getHeader().getRevision());
              }
              var hashes = new ArrayList<Integer>();
              for (var node : nodes) {
                try {
                  hashes.add(
                      node.maintenance()
                          .hashKV(HashKVRequest.newBuilder().setRevision(revision).build())
                          .getHash());
                } catch (StatusRuntimeException e) {
                  return false;
                }
              }
              return hashes.stream().distinct().count() == 1;
            });
  }

  @Override
  public void close() {
    nodes.forEach(NodeProcess::close);
    proxies.forEach(DelayProxy::close);
  }
}
