package dev.kelvin.chaos;

import dev.kelvin.checker.client.GrpcEndpoint;
import dev.kelvin.checker.process.DelayProxy;
import dev.kelvin.checker.process.FreePorts;
import dev.kelvin.checker.process.NodeProcess;
import dev.kelvin.checker.process.Place;
import dev.kelvin.proto.care.StatusRequest;
import dev.kelvin.proto.care.StatusResponse;
import io.grpc.StatusRuntimeException;
import java.io.IOException;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.TimeUnit;
import java.util.stream.Stream;

/** A place for a node: the process, what is on its disk, and what is meant to be there. */
final class Member implements AutoCloseable {
  /** Small, so that who was away for some time needs a snapshot. */
  private static final List<String> SMALL_LOG =
      List.of("--log-segment-size", "1MiB", "--log-retention-size", "2MiB");

  /** For the rounds with users. Nodes join without a credential, and tokens outlast a round. */
  private static final List<String> LOGINS =
      List.of("--peer-open", "--bcrypt-cost", "4", "--auth-token-ttl", "1h");

  private static final long STATUS_MILLIS = 400;

  final int number;
  final NodeProcess process;
  final GrpcEndpoint endpoint;

  /** Whether it is meant to be a member. */
  volatile boolean wanted;

  /** Whether a fault holds it, so that others leave it alone. */
  volatile boolean busy;

  private volatile boolean blank = true;
  private Optional<Process> proxy = Optional.empty();

  Member(Path directory, int number, Place place) {
    this.number = number;
    process = new NodeProcess(directory, "n" + (number + 1), place);
    endpoint = new GrpcEndpoint(place.host(), place.clientPort(), Optional.empty());
  }

  String name() {
    return process.name;
  }

  /**
   * Puts a proxy before the peer port. It runs at the node's place, so that links can still be cut.
   */
  void moveAway(int roundTripMillis) throws IOException {
    var place = process.place;
    int port = FreePorts.take();
    var command = new ArrayList<>(place.launcher());
    Stream.of(
            Path.of(System.getProperty("java.home"), "bin", "java"),
            "-XX:+UseSerialGC",
            "-XX:TieredStopAtLevel=1",
            "-cp",
            System.getProperty("java.class.path"),
            DelayProxy.class.getName(),
            place.host(),
            place.peerPort(),
            port,
            roundTripMillis)
        .forEach(word -> command.add(word.toString()));
    proxy =
        Optional.of(
            new ProcessBuilder(command).redirectError(ProcessBuilder.Redirect.INHERIT).start());
    process.advertisePeerPort(port);
  }

  /** Founds the cluster. */
  void bootstrap() {
    run(List.of("--bootstrap"));
  }

  /** Starts it: as what its disk says, or to join the others if that is blank. */
  void start(List<Member> others) {
    run(blank ? List.of("--join", addresses(others)) : List.of());
  }

  private static String addresses(List<Member> members) {
    return String.join(",", members.stream().map(m -> m.process.peerAddress()).toList());
  }

  private void run(List<String> options) {
    var all = new ArrayList<>(SMALL_LOG);
    all.addAll(LOGINS);
    all.add("--open");
    all.addAll(options);
    process.start(all.toArray(String[]::new));
  }

  void kill() throws InterruptedException {
    process.kill();
  }

  /** SIGTERM, and waits for the end. */
  void stop() throws InterruptedException {
    process.stop();
  }

  /** Empties the disk of a node that does not run. */
  void wipe() throws IOException {
    process.wipe();
    blank = true;
  }

  /** It has taken part: from now on its disk says what it is. */
  void tookPart() {
    blank = false;
  }

  /** What it says of itself on its peer port; null when it does not answer. */
  StatusResponse status() {
    try {
      return process
          .care()
          .withDeadlineAfter(STATUS_MILLIS, TimeUnit.MILLISECONDS)
          .status(StatusRequest.getDefaultInstance());
    } catch (StatusRuntimeException e) {
      return null;
    }
  }

  @Override
  public String toString() {
    return name();
  }

  @Override
  public void close() {
    process.close();
    endpoint.close();
    proxy.ifPresent(Process::destroyForcibly);
  }
}
