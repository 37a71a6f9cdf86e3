package dev.kelvin.fuzz;

import dev.kelvin.checker.process.FreePorts;
import dev.kelvin.checker.process.NodeProcess;
import dev.kelvin.checker.process.Place;
import java.net.InetSocketAddress;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.stream.Stream;

/** Real nodes, with all protocols open. */
final class Nodes implements AutoCloseable {
  /** Small, so that they are full, and memory flat, before the first look at it. */
  private static final List<String> CACHES =
      List.of("--store-cache-size", "4MiB", "--store-memtable-size", "8MiB");

  /** One node with its addresses. */
  record Node(NodeProcess process, Map<Protocol, InetSocketAddress> protocols) {}

  final List<Node> all = new ArrayList<>();

  /**
   * Starts so many; they serve when it returns.
   *
   * @param directory for data and logs
   * @param open protocols; that of HTTP is open in any case
   */
  Nodes(Path directory, int count, Set<Protocol> open) {
    for (int i = 0; i < count; i++) {
      var process = new NodeProcess(directory, "n" + (i + 1), Place.onLoopback().withHeap(256));
      var host = process.place.host();
      int cache = FreePorts.take();
      int json = FreePorts.take();
      var protocols =
          Map.of(
              Protocol.CACHE, new InetSocketAddress(host, cache),
              Protocol.JSON, new InetSocketAddress(host, json),
              Protocol.HTTP, new InetSocketAddress(host, process.place.httpPort()));
      var options = new ArrayList<String>(CACHES);
      if (open.contains(Protocol.CACHE)) {
        options.addAll(List.of("--listen-cache", host + ":" + cache));
      }
      if (open.contains(Protocol.JSON)) {
        options.addAll(List.of("--listen-json", host + ":" + json));
      }
      options.addAll(
          i == 0
              ? List.of("--bootstrap")
              : List.of("--join", all.getFirst().process().peerAddress()));
      all.add(new Node(process, protocols));
      process.start(options.toArray(String[]::new));
      if (i == 0) {
        process.awaitPeerPort();
      }
    }
    all.forEach(node -> node.process().awaitReady());
  }

  int count() {
    return all.size();
  }

  /** The node that a session is for, or an answer is asked of; any number. */
  Node of(long number) {
    return all.get((int) Math.floorMod(number, (long) all.size()));
  }

  Stream<NodeProcess> processes() {
    return all.stream().map(Node::process);
  }

  @Override
  public void close() {
    processes().forEach(NodeProcess::close);
  }
}
