package dev.kelvin.backup.command;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import com.google.protobuf.ByteString;
import dev.kelvin.backup.primary.Standing;
import dev.kelvin.checker.process.NodeProcess;
import dev.kelvin.checker.process.Poll;
import dev.kelvin.checker.process.ServerProcess;
import dev.kelvin.cli.command.Commands;
import dev.kelvin.cli.session.Action;
import dev.kelvin.client.Client;
import dev.kelvin.client.Credentials;
import dev.kelvin.client.Endpoint;
import dev.kelvin.client.Method;
import dev.kelvin.commandline.Command;
import dev.kelvin.proto.etcdserverpb.RangeRequest;
import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.io.InputStream;
import java.io.PrintStream;
import java.io.UncheckedIOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.function.BooleanSupplier;
import java.util.stream.Stream;
import org.jspecify.annotations.NullMarked;

/** A cluster with its two agents, which share a target with those of another site. */
@NullMarked
final class Site implements AutoCloseable {
  private static final Duration PATIENCE = Duration.ofSeconds(60);

  final Nodes nodes;
  final Backup backup;
  final Client client;
  private final Map<String, String> variables = new HashMap<>();
  private final Map<String, Process> agents = new HashMap<>();
  private final Path log;

  /**
   * @param rootPassword empty for a cluster without users
   */
  Site(Backup shared, int members, String rootPassword, String... options) throws IOException {
    this(shared, members, 0, rootPassword, options);
  }

  /**
   * @param volumeMib as for {@link Nodes}
   */
  Site(Backup shared, int members, int volumeMib, String rootPassword, String... options)
      throws IOException {
    var words = new ArrayList<>(List.of(options));
    if (!rootPassword.isEmpty()) {
      var file =
          Files.writeString(Files.createTempFile(shared.directory(), "root", ""), rootPassword);
      words.addAll(List.of("--root-password-file=" + file, "--bcrypt-cost=4", "--peer-open"));
      variables.put("KELVIN_USER", "root:" + rootPassword);
    }
    nodes = new Nodes(shared.directory(), members, volumeMib, words.toArray(String[]::new));
    backup = new Backup(shared.directory(), shared.target(), nodes.endpoints());
    client = rootPassword.isEmpty() ? nodes.client : clientOf("root", rootPassword);
    log = Files.createTempFile(shared.directory(), "agents", ".log");
    variables.put("KELVIN_ENDPOINTS", nodes.endpoints());
    variables.put("AWS_ACCESS_KEY_ID", S3Server.ACCESS_KEY);
    variables.put("AWS_SECRET_ACCESS_KEY", S3Server.SECRET_KEY);
    variables.put("AWS_EC2_METADATA_DISABLED", "true");
  }

  Client clientOf(String user, String password) {
    return new Client(
        Endpoint.parseList(nodes.endpoints()),
        PATIENCE,
        Optional.empty(),
        Optional.of(new Credentials(user, password)));
  }

  /** Starts {@code kelvin backup run}, in place of one that runs. */
  void startWriter(String... options) throws IOException {
    start(
        "backup",
        "run",
        Stream.concat(Stream.of("--test-schedule=never"), Stream.of(options))
            .toArray(String[]::new));
  }

  /** Starts {@code kelvin standby follow}, in place of one that runs. */
  void startFollower(String... options) throws IOException {
    start("standby", "follow", options);
  }

  /** Starts a second backup agent. */
  void startWriter(Backup other) throws IOException {
    start("other", other.arguments("run", "--test-schedule=never"));
  }

  private void start(String group, String verb, String... options) throws IOException {
    start(verb, backup.argumentsOf(group, verb, options));
  }

  /** Starts a command that keeps running, in place of one with this name. */
  Process start(String name, List<String> arguments) throws IOException {
    kill(name);
    var words = new ArrayList<>(List.of(NodeProcess.KELVIN.toString()));
    words.addAll(arguments);
    var command = ServerProcess.command(words).redirectErrorStream(true);
    command.environment().putAll(variables);
    var agent = command.redirectOutput(ProcessBuilder.Redirect.appendTo(log.toFile())).start();
    agents.put(name, agent);
    return agent;
  }

  /** Kills the agent with this verb, if there is one. */
  void kill(String verb) {
    var agent = agents.remove(verb);
    if (agent != null) {
      agent.children().forEach(ProcessHandle::destroyForcibly);
      agent.destroyForcibly().onExit().join();
    }
  }

  int awaitExit(String verb) {
    var agent = Objects.requireNonNull(agents.get(verb));
    await("the end of " + verb, () -> !agent.isAlive());
    return agent.exitValue();
  }

  Backup.Result demote(String... options) {
    return run(
        BackupMain.PROGRAM,
        Stream.concat(Stream.of("standby", "demote"), Stream.of(options)).toList());
  }

  Backup.Result promote(String... options) {
    return runWith(backup, "promote", options);
  }

  /** Runs a command of {@code kelvin standby} with any target. */
  Backup.Result runWith(Backup target, String verb, String... options) {
    return run(BackupMain.PROGRAM, target.argumentsOf("standby", verb, options));
  }

  long put(String key, String value) {
    return client.call(Method.PUT, Nodes.putRequest(key, value).build()).getHeader().getRevision();
  }

  String get(String key) {
    var request =
        RangeRequest.newBuilder().setKey(ByteString.copyFromUtf8(key)).setSerializable(true);
    var found = client.call(Method.LOCAL_RANGE, request.build()).getKvsList();
    return found.isEmpty() ? "" : found.getFirst().getValue().toStringUtf8();
  }

  void saveSnapshot() {
    succeeded(run(BackupMain.PROGRAM, backup.argumentsOf("backup", "save")));
  }

  /** Runs a command of the command line proper. */
  Backup.Result kelvin(String... words) {
    return run(Commands.KELVIN, List.of(words));
  }

  private Backup.Result run(Command<Action> program, List<String> words) {
    var out = new ByteArrayOutputStream();
    var err = new ByteArrayOutputStream();
    int exit =
        dev.kelvin.cli.Main.run(
            program,
            Stream.concat(
                    words.stream(),
                    Stream.of("--timeout=30s")
                        .filter(_ -> !words.getLast().startsWith("--timeout=")))
                .toArray(String[]::new),
            variables,
            InputStream.nullInputStream(),
            out,
            new PrintStream(err, true, StandardCharsets.UTF_8));
    return new Backup.Result(
        exit, out.toString(StandardCharsets.UTF_8), err.toString(StandardCharsets.UTF_8));
  }

  String succeeded(Backup.Result result) {
    assertEquals(0, result.exit(), () -> result + "\n" + said());
    return result.out();
  }

  void failed(Backup.Result result, String text) {
    assertTrue(result.exit() != 0 && result.err().contains(text), () -> result + "\n" + said());
  }

  Standing standing() {
    return Standing.of(client);
  }

  void awaitRevision(long revision) {
    await(
        "revision " + revision,
        () -> standing().hasData() && standing().position().getRevision() >= revision);
  }

  void awaitReason(String reason) {
    await("the reason " + reason, () -> standing().progress().getReason().equals(reason));
  }

  void await(String what, BooleanSupplier condition) {
    Poll.until(() -> what + "\n" + standing() + said(), PATIENCE, condition::getAsBoolean);
  }

  /** The output of the agents. */
  String said() {
    try {
      return Files.readString(log);
    } catch (IOException e) {
      throw new UncheckedIOException(e);
    }
  }

  @Override
  public void close() {
    List.copyOf(agents.keySet()).forEach(this::kill);
    client.close();
    nodes.close();
  }
}
