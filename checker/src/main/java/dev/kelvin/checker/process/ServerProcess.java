package dev.kelvin.checker.process;

import com.google.protobuf.ByteString;
import dev.kelvin.checker.client.TokenHeader;
import dev.kelvin.proto.etcdserverpb.ClusterGrpc;
import dev.kelvin.proto.etcdserverpb.KVGrpc;
import dev.kelvin.proto.etcdserverpb.LeaseGrpc;
import dev.kelvin.proto.etcdserverpb.MaintenanceGrpc;
import dev.kelvin.proto.etcdserverpb.RangeRequest;
import dev.kelvin.proto.etcdserverpb.StatusRequest;
import dev.kelvin.proto.etcdserverpb.StatusResponse;
import dev.kelvin.tls.ChannelSecurity;
import dev.kelvin.tls.ClientTls;
import io.grpc.ManagedChannel;
import io.grpc.StatusRuntimeException;
import io.grpc.netty.NettyChannelBuilder;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.net.URI;
import java.net.http.HttpClient;
import java.net.http.HttpRequest;
import java.net.http.HttpResponse;
import java.nio.file.Files;
import java.nio.file.LinkOption;
import java.nio.file.Path;
import java.nio.file.StandardCopyOption;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicReference;
import java.util.function.BooleanSupplier;

/**
 * A server of etcd's API in a process of its own. It can be killed and started again. Its output
 * goes to a file.
 */
public abstract class ServerProcess implements AutoCloseable {
  private static final Duration START_LIMIT = Duration.ofSeconds(60);
  private static final Duration ELECTION_LIMIT = Duration.ofSeconds(30);

  /** A member with many clients drains them for 25 s. */
  private static final long END_SECONDS = 45;

  private static final int LAST_LINES = 30;
  private static final RangeRequest SOME_KEY =
      RangeRequest.newBuilder().setKey(ByteString.copyFromUtf8("k")).build();

  private static final HttpClient HTTP = httpClient().build();

  /** The servers that were started and not closed. Their processes would outlive this JVM. */
  private static final Set<ServerProcess> OPEN = ConcurrentHashMap.newKeySet();

  static {
    Runtime.getRuntime()
        .addShutdownHook(new Thread(() -> OPEN.forEach(ServerProcess::close), "servers-end"));
  }

  public final String name;
  public final Place place;
  final Path dataDirectory;
  private final Path log;

  /** Connections by port. */
  private final Map<Integer, ManagedChannel> channels = new HashMap<>();

  private volatile Optional<ClientTls> tls = Optional.empty();
  private volatile HttpClient http = HTTP;
  private volatile String token = "";
  private volatile Process process;

  /** Whether the process was started, and this object has not ended it since. */
  private volatile boolean wanted;

  private boolean closed;
  private int advertisedPeerPort;
  private List<String> wrapper = List.of();

  /**
   * @param parent the directory for the data directory and the log file
   */
  ServerProcess(Path parent, String name, Place place) {
    this.name = name;
    this.place = place;
    advertisedPeerPort = place.peerPort();
    dataDirectory = parent.resolve(name);
    log = parent.resolve(name + ".log");
  }

  private static HttpClient.Builder httpClient() {
    return HttpClient.newBuilder().connectTimeout(Duration.ofSeconds(1));
  }

  /** Makes all new connections of this object use TLS, and the addresses that etcd starts with. */
  public final synchronized void connectWith(ClientTls security) {
    disconnect();
    tls = Optional.of(security);
    http = httpClient().sslContext(security.context()).build();
  }

  /**
   * Makes other members reach this server through a proxy on its host. Call it before the first
   * start.
   */
  public final void advertisePeerPort(int port) {
    advertisedPeerPort = port;
  }

  /** Puts a command before that of the next starts. It must leave its process to the server. */
  public final synchronized void wrapIn(List<String> command) {
    wrapper = command;
  }

  /** Starts the process. The options follow those for its name, data directory and addresses. */
  public abstract ServerProcess start(String... options);

  /** The address of the port that serves HTTP. */
  public abstract String httpAddress();

  final synchronized void run(List<String> command, String... options) {
    if (closed) {
      throw new IllegalStateException(name + " is closed");
    }
    // A connection that was refused for long would wait long before its next attempt.
    disconnect();
    var all = new ArrayList<>(place.launcher());
    all.addAll(wrapper);
    all.addAll(command);
    all.addAll(List.of(options));
    OPEN.add(this);
    try {
      Files.createDirectories(log.getParent());
      process =
          command(all)
              .redirectErrorStream(true)
              .redirectOutput(ProcessBuilder.Redirect.appendTo(log.toFile()))
              .start();
    } catch (IOException e) {
      throw new UncheckedIOException(e);
    }
    wanted = true;
  }

  /** A command that uses this JVM's home, and no settings from the user's shell. */
  public static ProcessBuilder command(List<String> command) {
    var builder = new ProcessBuilder(command);
    var environment = builder.environment();
    environment.keySet().removeIf(name -> name.matches("(KELVIN|ETCD|ETCDCTL)_.*"));
    environment.put("JAVA_HOME", System.getProperty("java.home"));
    environment.put("KELVIN_JAVA_OPTS", javaOptions());
    return builder;
  }

  /** What the build adds to the options of the JVMs that its tests start. */
  static String javaOptions() {
    return System.getProperty("kelvin.node.jvm", "");
  }

  public final boolean alive() {
    return process != null && process.isAlive();
  }

  /** Whether the process has ended although this object did not end it. */
  public final boolean endedByItself() {
    return wanted && !process.isAlive();
  }

  /** The ID of the process that was started last. */
  public final long pid() {
    return process.pid();
  }

  /** Kills the process with SIGKILL, and waits until it has ended. */
  public final void kill() throws InterruptedException {
    wanted = false;
    process.destroyForcibly().waitFor();
    disconnect();
  }

  /** Ends the process with SIGTERM. Returns the exit code. */
  public final int stop() throws InterruptedException {
    wanted = false;
    process.destroy();
    int exit = awaitExit();
    disconnect();
    return exit;
  }

  /** Waits until the process ends by itself. Returns the exit code. */
  public final int awaitExit() throws InterruptedException {
    if (!process.waitFor(END_SECONDS, TimeUnit.SECONDS)) {
      throw new IllegalStateException(name + " does not end\n" + output());
    }
    return process.exitValue();
  }

  /** Stops the process with SIGSTOP until {@link #resume} is called. */
  public final void pause() throws IOException, InterruptedException {
    signal("STOP");
  }

  public final void resume() throws IOException, InterruptedException {
    signal("CONT");
  }

  private void signal(String signal) throws IOException, InterruptedException {
    // Every shell has this command, but not every machine has the program.
    var kill = new ProcessBuilder("sh", "-c", "kill -" + signal + " " + pid()).start();
    if (kill.waitFor() != 0) {
      throw new IllegalStateException("cannot send " + signal + " to " + name);
    }
  }

  /** Kills the process. After that, {@link #start} fails, also in other threads. */
  @Override
  public final synchronized void close() {
    closed = true;
    wanted = false;
    OPEN.remove(this);
    disconnect();
    if (process != null) {
      process.destroyForcibly();
      try {
        // A process whose disk hangs ends only when the disk continues.
        process.waitFor(END_SECONDS, TimeUnit.SECONDS);
      } catch (InterruptedException e) {
        Thread.currentThread().interrupt();
      }
    }
  }

  /** Deletes the data directory, if it exists. */
  public final void wipe() throws IOException {
    if (Files.notExists(dataDirectory)) {
      return;
    }
    try (var files = Files.walk(dataDirectory)) {
      for (var file : files.sorted(Comparator.reverseOrder()).toList()) {
        Files.delete(file);
      }
    }
  }

  /** Copies the data directory as a snapshot of its volume would, also while the server runs. */
  public final Path copyData() throws IOException, InterruptedException {
    var copy = Files.createTempDirectory(dataDirectory.getParent(), name + "-copy-");
    boolean runs = alive();
    if (runs) {
      pause();
    }
    try (var files = Files.walk(dataDirectory)) {
      for (var file : files.toList()) {
        Files.copy(
            file,
            copy.resolve(dataDirectory.relativize(file)),
            StandardCopyOption.REPLACE_EXISTING,
            LinkOption.NOFOLLOW_LINKS);
      }
    } finally {
      if (runs) {
        resume();
      }
    }
    return copy;
  }

  /** Kills the server, and puts a copy in the place of its data directory. */
  public final void restoreData(Path copy) throws IOException, InterruptedException {
    kill();
    wipe();
    Files.move(copy, dataDirectory);
  }

  public final String clientAddress() {
    return place.host() + ":" + place.clientPort();
  }

  public final String peerAddress() {
    return place.host() + ":" + place.peerPort();
  }

  public final String advertisedPeerAddress() {
    return place.host() + ":" + advertisedPeerPort;
  }

  final synchronized ManagedChannel channel(int port) {
    return channels.computeIfAbsent(port, this::open);
  }

  private ManagedChannel open(int port) {
    return NettyChannelBuilder.forAddress(place.host(), port, ChannelSecurity.of(tls))
        .intercept(TokenHeader.orElse(() -> port == place.clientPort() ? token : ""))
        .build();
  }

  /** Makes the gRPC calls on the client port those of a user; of nobody if the token is empty. */
  public final void token(String token) {
    this.token = token;
  }

  public final String token() {
    return token;
  }

  /** Returns a new connection for clients, which the caller has to close. */
  public final ManagedChannel connect() {
    return open(place.clientPort());
  }

  private synchronized void disconnect() {
    channels.values().forEach(ManagedChannel::shutdownNow);
    channels.clear();
  }

  public final KVGrpc.KVBlockingStub kv() {
    return KVGrpc.newBlockingStub(channel(place.clientPort()))
        .withDeadlineAfter(10, TimeUnit.SECONDS);
  }

  public final LeaseGrpc.LeaseBlockingStub leases() {
    return LeaseGrpc.newBlockingStub(channel(place.clientPort()))
        .withDeadlineAfter(10, TimeUnit.SECONDS);
  }

  public final MaintenanceGrpc.MaintenanceBlockingStub maintenance() {
    return MaintenanceGrpc.newBlockingStub(channel(place.clientPort()))
        .withDeadlineAfter(10, TimeUnit.SECONDS);
  }

  public final ClusterGrpc.ClusterBlockingStub members() {
    return ClusterGrpc.newBlockingStub(channel(place.clientPort()))
        .withDeadlineAfter(20, TimeUnit.SECONDS);
  }

  public final StatusResponse status() {
    return maintenance().status(StatusRequest.getDefaultInstance());
  }

  /** Whether the server answers, and says that it leads. */
  public final boolean leads() {
    try {
      var status = status();
      return status.getLeader() != 0 && status.getLeader() == status.getHeader().getMemberId();
    } catch (StatusRuntimeException e) {
      return false;
    }
  }

  /** Waits until one of the servers leads, and returns it. */
  public static <S extends ServerProcess> S awaitLeader(List<S> servers) {
    var leader = new AtomicReference<S>();
    servers
        .getFirst()
        .await(
            "a leader",
            ELECTION_LIMIT,
            () -> {
              leader.set(servers.stream().filter(ServerProcess::leads).findFirst().orElse(null));
              return leader.get() != null;
            });
    return leader.get();
  }

  /** The beginning of the server's URLs. */
  final String scheme() {
    return tls.isPresent() ? "https://" : "http://";
  }

  /** Sends a GET request to the HTTP port. */
  public final HttpResponse<String> get(String path) throws IOException {
    try {
      return http.send(
          HttpRequest.newBuilder(URI.create(scheme() + httpAddress() + path))
              .timeout(Duration.ofSeconds(10))
              .build(),
          HttpResponse.BodyHandlers.ofString());
    } catch (InterruptedException e) {
      throw new IllegalStateException(e);
    }
  }

  /** The status of the answer to a GET request; -1 if there is no answer. */
  public final int httpStatus(String path) {
    try {
      return get(path).statusCode();
    } catch (IOException e) {
      return -1;
    }
  }

  /** Waits until the server answers a linearizable read. */
  public final void awaitServing() {
    awaitServing(START_LIMIT);
  }

  public final void awaitServing(Duration limit) {
    awaitStarted("serving", limit, this::serves);
  }

  /** Waits until the output contains a text. A server writes its log after it has acted. */
  public final void awaitOutput(String text) {
    await("the output " + text, START_LIMIT, () -> output().contains(text));
  }

  private boolean serves() {
    var channel = channel(place.clientPort());
    // A connection that was refused would wait before its next attempt.
    channel.resetConnectBackoff();
    try {
      KVGrpc.newBlockingStub(channel).withDeadlineAfter(1, TimeUnit.SECONDS).range(SOME_KEY);
      return true;
    } catch (StatusRuntimeException e) {
      return false;
    }
  }

  /** Waits until the server says that it is ready. */
  public ServerProcess awaitReady() {
    awaitStarted("ready", START_LIMIT, () -> httpStatus("/readyz") == 200);
    return this;
  }

  private void awaitStarted(String what, Duration limit, BooleanSupplier condition) {
    await(
        name + " " + what,
        limit,
        () -> {
          if (endedByItself()) {
            throw new IllegalStateException(name + " has ended\n" + output());
          }
          return condition.getAsBoolean();
        });
  }

  /**
   * Waits until a condition holds.
   *
   * @throws IllegalStateException with the output of this process, if the condition does not hold
   *     in time
   */
  public final void await(String what, Duration limit, BooleanSupplier condition) {
    Poll.until(() -> what + "\n" + output(), limit, condition::getAsBoolean);
  }

  /** The file that contains the output of all processes of this server. */
  public final Path log() {
    return log;
  }

  public final String output() {
    try {
      // The log may also be a pipe, which must not be read here.
      return Files.isRegularFile(log) ? Files.readString(log) : "";
    } catch (IOException e) {
      return "no log: " + e;
    }
  }

  /** The last lines of the output. */
  public final String lastOutput() {
    var lines = output().lines().toList();
    return String.join("\n", lines.subList(Math.max(0, lines.size() - LAST_LINES), lines.size()));
  }
}
