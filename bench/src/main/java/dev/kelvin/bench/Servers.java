package dev.kelvin.bench;

import dev.kelvin.bench.load.Connections;
import dev.kelvin.cli.session.TlsOptions;
import dev.kelvin.cli.session.UserOptions;
import dev.kelvin.client.Client;
import dev.kelvin.client.Credentials;
import dev.kelvin.client.Endpoint;
import dev.kelvin.client.NoEndpointException;
import dev.kelvin.client.ServerException;
import dev.kelvin.commandline.Given;
import dev.kelvin.commandline.Option;
import dev.kelvin.commandline.UsageException;
import dev.kelvin.tls.ClientTls;
import java.util.List;
import java.util.Optional;
import java.util.stream.Stream;

/**
 * The servers that a command line names.
 *
 * @param tls for the endpoints that have TLS
 */
record Servers(List<Endpoint> endpoints, Optional<ClientTls> tls, Optional<Credentials> user) {
  private static final Option ENDPOINTS =
      Option.value("--endpoints", "HOST:PORT,...", "127.0.0.1:2379", "Servers.").or("--endpoint");

  /** Returns the options that {@link #read} needs. */
  static Option[] options() {
    return Stream.of(List.of(ENDPOINTS), TlsOptions.ALL, UserOptions.ALL)
        .flatMap(List::stream)
        .toArray(Option[]::new);
  }

  static Servers read(Given given) {
    var tls = TlsOptions.read(given, System.getenv(), "");
    List<Endpoint> endpoints;
    try {
      endpoints =
          Endpoint.parseList(String.join(",", given.list(ENDPOINTS.name())), tls.isPresent());
    } catch (IllegalArgumentException e) {
      throw new UsageException(ENDPOINTS.name() + ": " + e.getMessage());
    }
    if (tls.isEmpty() && endpoints.stream().anyMatch(Endpoint::tls)) {
      tls = TlsOptions.read(given, System.getenv(), "https://");
    }
    return new Servers(endpoints, tls, UserOptions.read(given, System.getenv()));
  }

  /** Opens one connection to each server. */
  Connections connect() {
    return connect(endpoints.size());
  }

  /** Opens connections that are spread over the servers. A user logs in once for all of them. */
  Connections connect(int count) {
    return new Connections(endpoints, count, tls, user.isEmpty() ? "" : logIn());
  }

  private String logIn() {
    try (var client = new Client(endpoints, Client.PATIENCE, tls, user)) {
      return client.token(null);
    } catch (ServerException | NoEndpointException e) {
      throw new UsageException("cannot log in: " + e.getMessage());
    }
  }
}
