package dev.kelvin.app.training;

import dev.kelvin.app.options.OptionParser;
import dev.kelvin.app.options.OptionSources;
import dev.kelvin.app.options.Options;
import dev.kelvin.app.options.ServerOption;
import io.quarkus.runtime.Quarkus;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.net.InetAddress;
import java.net.ServerSocket;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.EnumMap;
import java.util.List;
import java.util.Map;

/**
 * Runs a cluster of three nodes for a few seconds, so that the JVM can record its AOT cache: the
 * classes that a node loads, and profiles of its code. The recorded node runs in this process.
 * {@link AotTrainingLoad} runs the other nodes and the clients.
 */
public final class AotTraining {
  static final int NODES = 3;

  /** Ports of each node: for clients, for other nodes and for HTTP. */
  private static final int PORTS = 3;

  /** The parent of the data directories, followed by the addresses of all nodes. */
  private final List<String> place;

  private final Path nativeLibraries;

  private AotTraining(List<String> place, Path nativeLibraries) {
    this.place = place;
    this.nativeLibraries = nativeLibraries;
  }

  public static AotTraining prepare(Path nativeLibraries) throws IOException {
    var directory = Files.createTempDirectory("kelvin-training");
    Runtime.getRuntime().addShutdownHook(new Thread(() -> delete(directory)));
    var place = new ArrayList<>(List.of(directory.toString()));
    place.addAll(freeAddresses(PORTS * NODES));
    return new AotTraining(place, nativeLibraries);
  }

  static List<Options> nodes(List<String> place) {
    var addresses = place.subList(1, place.size());
    var nodes = new ArrayList<Options>();
    for (int i = 0; i < NODES; i++) {
      var values = new EnumMap<ServerOption, String>(ServerOption.class);
      values.put(ServerOption.NAME, "n" + i);
      values.put(ServerOption.DATA_DIR, Path.of(place.getFirst(), "n" + i).toString());
      values.put(ServerOption.LISTEN_CLIENT, addresses.get(PORTS * i));
      values.put(ServerOption.LISTEN_PEER, addresses.get(PORTS * i + 1));
      values.put(ServerOption.LISTEN_HTTP, addresses.get(PORTS * i + 2));
      values.put(ServerOption.LOG_LEVEL, "error");
      values.put(ServerOption.DISK_RESERVE, "1MiB");
      values.put(ServerOption.BCRYPT_COST, "4");
      if (i < NODES - 1) {
        // So the recorded node has one peer with TLS, and one without.
        values.put(ServerOption.AUTO_TLS, "true");
        values.put(ServerOption.PEER_AUTO_TLS, "true");
        values.put(ServerOption.TLS_OPTIONAL, "true");
      }
      if (i == 0) {
        values.put(ServerOption.BOOTSTRAP, "true");
      } else {
        values.put(ServerOption.JOIN, addresses.get(1));
      }
      nodes.add(OptionParser.parse(OptionSources.merge(values, Map.of(), null)));
    }
    return nodes;
  }

  /** Returns the options of the node that runs in this process. */
  public Options first() {
    return nodes(place).getFirst();
  }

  /**
   * Starts the other nodes and the clients. Called when the first node serves. The process ends
   * when they are done.
   */
  public void begin() {
    Thread.ofPlatform().name("kelvin-training").daemon().start(this::run);
  }

  private void run() {
    int code = 1;
    try {
      var command = new ArrayList<String>();
      command.add(Path.of(System.getProperty("java.home"), "bin", "java").toString());
      command.add("-Xmx512m");
      command.add("--enable-native-access=ALL-UNNAMED");
      command.add("--sun-misc-unsafe-memory-access=allow");
      command.add("-Djava.util.logging.manager=org.jboss.logmanager.LogManager");
      command.add("-Djava.library.path=" + nativeLibraries);
      command.add("-cp");
      command.add(System.getProperty("java.class.path"));
      command.add(AotTrainingLoad.class.getName());
      command.addAll(place);
      code = new ProcessBuilder(command).inheritIO().start().waitFor();
    } catch (IOException | InterruptedException e) {
      System.err.println("kelvin: training failed: " + e);
    }
    Quarkus.asyncExit(code);
  }

  private static List<String> freeAddresses(int count) throws IOException {
    var sockets = new ArrayList<ServerSocket>();
    try {
      for (int i = 0; i < count; i++) {
        sockets.add(new ServerSocket(0, 1, InetAddress.getLoopbackAddress()));
      }
      return sockets.stream().map(s -> "127.0.0.1:" + s.getLocalPort()).toList();
    } finally {
      for (var socket : sockets) {
        socket.close();
      }
    }
  }

  private static void delete(Path directory) {
    try (var files = Files.walk(directory)) {
      for (var file : files.sorted(Comparator.reverseOrder()).toList()) {
        Files.deleteIfExists(file);
      }
    } catch (IOException e) {
      throw new UncheckedIOException(e);
    }
  }
}
