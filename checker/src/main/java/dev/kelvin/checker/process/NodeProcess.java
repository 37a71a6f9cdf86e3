package dev.kelvin.checker.process;

import dev.kelvin.proto.care.CareGrpc;
import dev.kelvin.proto.care.State;
import dev.kelvin.proto.care.StatusRequest;
import io.grpc.StatusRuntimeException;
import java.io.IOException;
import java.net.InetSocketAddress;
import java.net.Socket;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.TimeUnit;

/** A Kelvin node in a process of its own. */
public final class NodeProcess extends ServerProcess {
  /** The launcher of the checkout, if the working directory is that of a module. */
  public static final Path KELVIN = Path.of("..", "bin", "kelvin").toAbsolutePath().normalize();

  private static final int CONNECT_MILLIS = 1_000;

  private Path program = KELVIN;

  public NodeProcess(Path parent, String name) {
    this(parent, name, Place.onLoopback());
  }

  /**
   * @param parent the directory for the data directory and the log file
   */
  public NodeProcess(Path parent, String name, Place place) {
    super(parent, name, place);
  }

  /** Makes the next starts run the launcher of another build. */
  public NodeProcess runs(Path kelvin) {
    program = kelvin;
    return this;
  }

  @Override
  public NodeProcess start(String... options) {
    var command =
        new ArrayList<>(
            List.of(
                program.toString(),
                "server",
                "--name",
                name,
                "--data-dir",
                dataDirectory.toString(),
                "--listen-client",
                clientAddress(),
                "--listen-peer",
                peerAddress(),
                "--listen-http",
                httpAddress()));
    if (!advertisedPeerAddress().equals(peerAddress())) {
      command.add("--advertise-peer=" + scheme() + advertisedPeerAddress());
    }
    run(command, options);
    return this;
  }

  @Override
  public String httpAddress() {
    return place.host() + ":" + place.httpPort();
  }

  /** Waits until other nodes can ask this one to admit them. It serves no requests yet. */
  public NodeProcess awaitPeerPort() {
    var address = new InetSocketAddress(place.host(), place.peerPort());
    await(
        name + " listening to peers",
        Duration.ofSeconds(30),
        () -> {
          try (var socket = new Socket()) {
            socket.connect(address, CONNECT_MILLIS);
            return true;
          } catch (IOException e) {
            return false;
          }
        });
    return this;
  }

  @Override
  public NodeProcess awaitReady() {
    super.awaitReady();
    return this;
  }

  /** The admin service, on the peer port. */
  public CareGrpc.CareBlockingStub care() {
    return CareGrpc.newBlockingStub(channel(place.peerPort()))
        .withDeadlineAfter(30, TimeUnit.SECONDS);
  }

  public boolean inState(State state) {
    return state().filter(state::equals).isPresent();
  }

  /** The state that the node reports; empty if it does not answer. */
  public Optional<State> state() {
    try {
      return Optional.of(care().status(StatusRequest.getDefaultInstance()).getState());
    } catch (StatusRuntimeException e) {
      return Optional.empty();
    }
  }

  public Path storeDirectory() {
    return dataDirectory.resolve("store");
  }
}
