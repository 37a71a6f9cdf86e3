package dev.kelvin.cli.session;

import com.google.protobuf.MessageLite;
import dev.kelvin.cli.output.Durations;
import dev.kelvin.cli.output.Json;
import dev.kelvin.cli.progress.ProgressLine;
import dev.kelvin.client.Client;
import dev.kelvin.client.Credentials;
import dev.kelvin.client.Endpoint;
import dev.kelvin.client.Method;
import dev.kelvin.client.Route;
import dev.kelvin.client.ServerException;
import dev.kelvin.commandline.Given;
import dev.kelvin.commandline.Option;
import dev.kelvin.commandline.UsageException;
import dev.kelvin.error.ApiError;
import dev.kelvin.proto.etcdserverpb.ResponseHeader;
import dev.kelvin.tls.ClientTls;
import java.io.IOException;
import java.io.InputStream;
import java.io.OutputStream;
import java.io.PrintStream;
import java.nio.charset.StandardCharsets;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.locks.LockSupport;
import java.util.stream.Stream;

/**
 * The environment of a command: its streams, the shared options, and a client that is created when
 * the command first needs it.
 */
public final class Session implements AutoCloseable {
  public static final Option ENDPOINTS =
      Option.value(
          "--endpoints",
          "HOST:PORT,...",
          "Members to ask, one after the other until one answers. Default: KELVIN_ENDPOINTS, or"
              + " 127.0.0.1:2379.");
  public static final Option TIMEOUT =
      Option.value("--timeout", "DURATION", "How long to try, for example 500ms. Default: 5s.");
  public static final Option OUTPUT =
      Option.choice(
              "--output",
              List.of("plain", "table", "json"),
              "The output format. json is etcdctl's, with keys and values in base64.")
          .or("-w");
  public static final Option HEX = Option.flag("--hex", "Shows keys and values as \\x61\\x62.");

  /** The options of all commands that ask a cluster. */
  public static final List<Option> OPTIONS =
      Stream.of(List.of(ENDPOINTS, TIMEOUT, OUTPUT, HEX), TlsOptions.ALL, UserOptions.ALL)
          .flatMap(List::stream)
          .toList();

  private static final Duration PAUSE = Duration.ofMillis(200);

  /** The output formats. */
  public enum Form {
    PLAIN,
    TABLE,
    JSON,
    FIELDS,
    PROTOBUF
  }

  private final Map<String, String> environment;
  private final InputStream in;
  private final OutputStream out;
  private final PrintStream err;
  private final ProgressLine progress;
  private final Throttling throttling = new Throttling(this);
  private boolean etcdctl;
  private List<Node> nodes;
  private List<Endpoint> endpoints;
  private Optional<ClientTls> tls = Optional.empty();
  private Optional<Credentials> credentials = Optional.empty();
  private Duration timeout = Client.PATIENCE;
  private long deadline;
  private Form form;
  private boolean hex;
  private Client client;

  /** Null if the options say how to reach the cluster. */
  private Tunnel tunnel;

  public Session(
      Map<String, String> environment, InputStream in, OutputStream out, PrintStream err) {
    this.environment = environment;
    this.in = in;
    this.out = out;
    this.err = err;
    progress = new ProgressLine(err, Terminal.isThere());
  }

  /**
   * Reads the shared options from the arguments and the environment.
   *
   * @param etcdctl whether the variables are those of etcdctl
   * @throws UsageException if the value of an option is invalid
   */
  public void configure(Given given, boolean etcdctl) {
    this.etcdctl = etcdctl;
    var ofEtcdctl = Variables.ofEtcdctl(environment);
    var variables = etcdctl ? ofEtcdctl : environment;
    tls = TlsOptions.read(given, variables, "");
    boolean typed = given.has(ENDPOINTS.name());
    var variable = Variables.of(ENDPOINTS);
    var spelling = typed ? ENDPOINTS.name() : variable;
    var list =
        typed
            ? String.join(",", given.values(ENDPOINTS.name()))
            : variables.getOrDefault(variable, "127.0.0.1:2379");
    // As with etcdctl, a certificate means TLS for endpoints that do not say.
    boolean secure = tls.isPresent() || given.text("--insecure-transport").equals("false");
    nodes = Node.parseList(spelling, list, secure);
    endpoints = nodes.stream().map(Node::endpoint).toList();
    if (tls.isEmpty() && endpoints.stream().anyMatch(Endpoint::tls)) {
      // etcdctl's endpoints do not count for kelvin, because they may be another cluster.
      tls = TlsOptions.read(given, ofEtcdctl, "https://");
    }
    if (given.has(TIMEOUT.name())) {
      timeout =
          Durations.positive(
              etcdctl ? "--command-timeout" : TIMEOUT.name(), given.text(TIMEOUT.name()));
    }
    if (given.has("--dial-timeout")) {
      var dial = Durations.parse("--dial-timeout", given.text("--dial-timeout"));
      timeout = dial.compareTo(timeout) > 0 ? dial : timeout;
    }
    credentials =
        etcdctl
            ? UserOptions.ofEtcdctl(given, variables, this::say)
            : UserOptions.read(given, variables);
    if (tunnel != null) {
      enterTunnel(given);
    }
    // The time that somebody takes to type a password does not count.
    deadline = System.nanoTime() + timeout.toNanos();
    configureOutput(given);
  }

  private void enterTunnel(Given given) {
    if (given.has(ENDPOINTS.name()) || tls.isPresent()) {
      throw new UsageException(
          "endpoints and certificates are found by themselves here; leave their options out");
    }
    tls = tunnel.tls();
    if (!given.has("--user")) {
      credentials = tunnel.credentials();
    }
    endpoints = tunnel.open();
    if (!given.has(TIMEOUT.name()) && !given.has("--dial-timeout")) {
      // A tunnel makes handshakes slow, so each endpoint gets the usual time for itself.
      timeout = Client.PATIENCE.multipliedBy(endpoints.size());
    }
    nodes = endpoints.stream().map(endpoint -> new Node(endpoint.toString(), endpoint)).toList();
  }

  /** Returns a session with the same streams, which reaches its cluster through a tunnel. */
  public Session through(Tunnel way) {
    var inner = withoutVariables();
    inner.tunnel = way;
    return inner;
  }

  /** Returns a session with the same streams, which is not configured yet. */
  public Session withoutVariables() {
    return new Session(Map.of(), in, out, err);
  }

  /** Reads only the options for the output. */
  public void configureOutput(Given given) {
    form =
        switch (given.text(OUTPUT.name())) {
          case "plain", "simple" -> Form.PLAIN;
          case "table" -> Form.TABLE;
          case "json" -> Form.JSON;
          case "fields" -> Form.FIELDS;
          case "protobuf" -> Form.PROTOBUF;
          default -> null;
        };
    hex = given.flag(HEX.name());
  }

  /** Whether the program runs under the name etcdctl. */
  public boolean etcdctl() {
    return etcdctl;
  }

  public Map<String, String> environment() {
    return environment;
  }

  public Optional<ClientTls> tls() {
    return tls;
  }

  public Duration timeout() {
    return timeout;
  }

  /** The endpoints, with their names as they were typed. */
  List<Node> nodes() {
    return nodes;
  }

  public List<Endpoint> endpoints() {
    return endpoints;
  }

  /** Makes a client for other endpoints, or with another time limit, than {@link #client}. */
  public Client client(List<Endpoint> others, Duration limit) {
    return new Client(others, limit, tls, credentials, tunnel == null ? Route.DIRECT : tunnel);
  }

  /** Makes a client that reads its certificates anew. They may have been renewed. */
  public Client newClient(Given given) {
    return new Client(
        endpoints, timeout, TlsOptions.read(given, environment, "").or(() -> tls), credentials);
  }

  /** Sets the format for a program in which {@code --output} has another meaning. */
  public void useJson(boolean json) {
    form = json ? Form.JSON : Form.PLAIN;
  }

  /** The part of the timeout that is left for a command that asks more than once. */
  public Duration left() {
    return Duration.ofNanos(Math.max(0, deadline - System.nanoTime()));
  }

  /** Waits a moment, before a stream that has failed is opened again. */
  public void pause() {
    LockSupport.parkNanos(PAUSE.toNanos());
  }

  public Form form(Form otherwise) {
    return form == null ? otherwise : form;
  }

  /** Whether to print JSON, for a command whose other formats are all the same. */
  public boolean json() {
    return form == Form.JSON;
  }

  public boolean fields() {
    return form == Form.FIELDS;
  }

  /** Prints a response if the format is fields or protobuf. Returns whether it is. */
  public boolean dumped(MessageLite response) throws IOException {
    if (fields()) {
      print(new Fields(this).message(response).toString());
    } else if (form == Form.PROTOBUF) {
      response.writeTo(out);
    }
    return fields() || form == Form.PROTOBUF;
  }

  public boolean hex() {
    return hex;
  }

  public Optional<Credentials> credentials() {
    return credentials;
  }

  public Client client() {
    if (client == null) {
      client = client(endpoints, timeout);
    }
    return client;
  }

  public Throttling throttling() {
    return throttling;
  }

  /**
   * Makes a call that etcd does not have.
   *
   * @param lack what such a server cannot do
   */
  public <Q extends MessageLite, A extends MessageLite> A call(
      Method<Q, A> method, Q request, String lack) {
    try {
      return throttling.call(method, request);
    } catch (ServerException e) {
      if (e.code() == ServerException.UNIMPLEMENTED) {
        throw new FailedException(
            Exit.FAILURE,
            client().endpoint() + " cannot " + lack + "; this needs Kelvin 0.6.0 or later");
      }
      throw e;
    }
  }

  public InputStream in() {
    return in;
  }

  public OutputStream out() {
    return out;
  }

  public void print(String text) throws IOException {
    out.write(text.getBytes(StandardCharsets.UTF_8));
  }

  public void println(String text) throws IOException {
    print(text);
    out.write('\n');
  }

  /**
   * Prints that a change was made: the text, or the header of the response in JSON or as fields.
   */
  public void done(String text, ResponseHeader header) throws IOException {
    if (!dumped(header)) {
      println(json() ? Json.withHeader(header).toString() : text);
    }
  }

  /**
   * Prints names, each on its own line.
   *
   * @param field the name of their list in JSON
   */
  public void names(String field, List<String> names, ResponseHeader header) throws IOException {
    if (json()) {
      println(Json.withHeader(header).strings(field, names).toString());
      return;
    }
    for (var name : names) {
      println(name);
    }
  }

  /** Returns the words of a node that refuses a request, and what to do if it asks for a user. */
  public String words(ServerException refusal) {
    boolean asks = credentials.isEmpty() && ApiError.needsLogin(refusal.getMessage(), "");
    return refusal.getMessage() + (asks ? "; log in with --user NAME[:PASSWORD]" : "");
  }

  /** Prints a message on standard error. */
  public void say(String text) {
    progress("");
    err.println("kelvin: " + text);
  }

  /** As {@link ProgressLine#show}. A message ends the operation, too. */
  public void progress(String text) {
    progress.show(text);
  }

  @Override
  public void close() {
    progress("");
    if (client != null) {
      client.close();
    }
  }
}
