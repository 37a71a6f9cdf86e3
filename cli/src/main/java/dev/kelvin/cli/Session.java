package dev.kelvin.cli;

import dev.kelvin.client.Client;
import dev.kelvin.client.Credentials;
import dev.kelvin.client.Endpoint;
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
final class Session implements AutoCloseable {
  static final Option ENDPOINTS =
      Option.value(
          "--endpoints",
          "HOST:PORT,...",
          "Nodes to ask, one after the other until one answers. Default: KELVIN_ENDPOINTS, or"
              + " 127.0.0.1:2379.");
  static final Option TIMEOUT =
      Option.value("--timeout", "DURATION", "How long to try, for example 500ms. Default: 5s.");
  static final Option OUTPUT =
      Option.choice(
              "--output",
              List.of("plain", "table", "json"),
              "The output format. json is etcdctl's, with keys and values in base64.")
          .or("-w");
  static final Option HEX = Option.flag("--hex", "Shows keys and values as \\x61\\x62.");

  /** The options of all commands that ask a cluster. */
  static final List<Option> OPTIONS =
      Stream.of(List.of(ENDPOINTS, TIMEOUT, OUTPUT, HEX), TlsOptions.ALL, UserOptions.ALL)
          .flatMap(List::stream)
          .toList();

  private static final Duration PAUSE = Duration.ofMillis(200);

  /** The output formats. */
  enum Form {
    PLAIN,
    TABLE,
    JSON
  }

  private final Map<String, String> environment;
  private final InputStream in;
  private final OutputStream out;
  private final PrintStream err;
  private List<Endpoint> endpoints;
  private Optional<ClientTls> tls = Optional.empty();
  private Optional<Credentials> credentials = Optional.empty();
  private Duration timeout = Client.PATIENCE;
  private long deadline;
  private Form form;
  private boolean hex;
  private Client client;

  Session(Map<String, String> environment, InputStream in, OutputStream out, PrintStream err) {
    this.environment = environment;
    this.in = in;
    this.out = out;
    this.err = err;
  }

  /**
   * Reads the shared options from the arguments and the environment.
   *
   * @param etcdctl whether the variables are those of etcdctl
   * @throws UsageException if the value of an option is invalid
   */
  void configure(Given given, boolean etcdctl) {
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
    try {
      // As with etcdctl, a certificate means TLS for endpoints that do not say.
      endpoints = Endpoint.parseList(list, tls.isPresent());
    } catch (IllegalArgumentException e) {
      throw new UsageException(spelling + ": " + e.getMessage());
    }
    if (tls.isEmpty() && endpoints.stream().anyMatch(Endpoint::tls)) {
      // etcdctl's endpoints do not count for kelvin, because they may be another cluster.
      tls = TlsOptions.read(given, ofEtcdctl, "https://");
    }
    if (given.has(TIMEOUT.name())) {
      timeout = duration(TIMEOUT.name(), given.text(TIMEOUT.name()));
    }
    credentials =
        etcdctl ? UserOptions.ofEtcdctl(given, variables) : UserOptions.read(given, variables);
    // The time that somebody takes to type a password does not count.
    deadline = System.nanoTime() + timeout.toNanos();
    form =
        switch (given.text(OUTPUT.name())) {
          case "plain" -> Form.PLAIN;
          case "table" -> Form.TABLE;
          case "json" -> Form.JSON;
          default -> null;
        };
    hex = given.flag(HEX.name());
  }

  private static Duration duration(String what, String text) {
    var problem = what + ": must be a duration as 500ms, 5s or 1m, got \"" + text + "\"";
    int digits = 0;
    while (digits < text.length() && Character.isDigit(text.charAt(digits))) {
      digits++;
    }
    // With more digits, the nanoseconds of so many minutes do not fit into a long.
    if (digits == 0 || digits > 8) {
      throw new UsageException(problem);
    }
    long number = Long.parseLong(text.substring(0, digits));
    var duration =
        switch (text.substring(digits)) {
          case "ms" -> Duration.ofMillis(number);
          case "s" -> Duration.ofSeconds(number);
          case "m" -> Duration.ofMinutes(number);
          default -> throw new UsageException(problem);
        };
    if (duration.isZero()) {
      throw new UsageException(problem);
    }
    return duration;
  }

  List<Endpoint> endpoints() {
    return endpoints;
  }

  /** Makes a client for other endpoints, or with another time limit, than {@link #client}. */
  Client client(List<Endpoint> others, Duration limit) {
    return new Client(others, limit, tls, credentials);
  }

  /** The part of the timeout that is left for a command that asks more than once. */
  Duration left() {
    return Duration.ofNanos(Math.max(0, deadline - System.nanoTime()));
  }

  /** Waits a moment, before a stream that has failed is opened again. */
  void pause() {
    LockSupport.parkNanos(PAUSE.toNanos());
  }

  Form form(Form otherwise) {
    return form == null ? otherwise : form;
  }

  /** Whether to print JSON, for a command whose other formats are all the same. */
  boolean json() {
    return form == Form.JSON;
  }

  boolean hex() {
    return hex;
  }

  Client client() {
    if (client == null) {
      client = client(endpoints, timeout);
    }
    return client;
  }

  InputStream in() {
    return in;
  }

  OutputStream out() {
    return out;
  }

  void print(String text) throws IOException {
    out.write(text.getBytes(StandardCharsets.UTF_8));
  }

  void println(String text) throws IOException {
    print(text);
    out.write('\n');
  }

  /** Prints that a change was made: the text, or the header of the response in JSON. */
  void done(String text, ResponseHeader header) throws IOException {
    println(json() ? Json.withHeader(header).toString() : text);
  }

  /**
   * Prints names, each on its own line.
   *
   * @param field the name of their list in JSON
   */
  void names(String field, List<String> names, ResponseHeader header) throws IOException {
    if (json()) {
      println(Json.withHeader(header).strings(field, names).toString());
      return;
    }
    for (var name : names) {
      println(name);
    }
  }

  /** Returns the words of a node that refuses a request, and what to do if it asks for a user. */
  String words(ServerException refusal) {
    boolean asks = credentials.isEmpty() && ApiError.needsLogin(refusal.getMessage(), "");
    return refusal.getMessage() + (asks ? "; log in with --user NAME[:PASSWORD]" : "");
  }

  /** Prints a message on standard error. */
  void say(String text) {
    err.println("kelvin: " + text);
  }

  /**
   * Shows the progress of a long operation, if standard error is a terminal. Each call replaces the
   * text of the previous one.
   */
  void progress(String text) {
    if (Terminal.isThere()) {
      err.print("\r\033[K" + text);
      err.flush();
    }
  }

  @Override
  public void close() {
    if (client != null) {
      client.close();
    }
  }
}
