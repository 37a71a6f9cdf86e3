package dev.kelvin.cli.etcdctl;

import com.google.protobuf.ByteString;
import dev.kelvin.cli.output.Durations;
import dev.kelvin.cli.output.Json;
import dev.kelvin.cli.session.Exit;
import dev.kelvin.cli.session.Fields;
import dev.kelvin.cli.session.Node;
import dev.kelvin.cli.session.Session;
import dev.kelvin.client.Client;
import dev.kelvin.client.Method;
import dev.kelvin.client.NoEndpointException;
import dev.kelvin.client.ServerException;
import dev.kelvin.commandline.Given;
import dev.kelvin.proto.etcdserverpb.RangeRequest;
import dev.kelvin.proto.etcdserverpb.StatusRequest;
import java.io.IOException;
import java.time.Duration;
import java.util.List;
import java.util.stream.Collectors;

/**
 * The command {@code endpoint health} of etcdctl. A node is healthy if it answers a linearizable
 * read and reports no alarm. All nodes are asked at once.
 */
final class EndpointHealth {
  /** The key need not exist. */
  private static final RangeRequest READ =
      RangeRequest.newBuilder().setKey(ByteString.copyFromUtf8("health")).build();

  private EndpointHealth() {}

  /**
   * @param problem empty if the node is healthy
   */
  private record Health(String endpoint, String took, String problem) {
    boolean good() {
      return problem.isEmpty();
    }
  }

  static int run(Given given, Session session) throws IOException {
    var nodes = Node.chosen(given, session);
    var limit = session.left();
    var all = Node.atOnce(nodes, node -> check(node, limit, session));
    if (session.form(Session.Form.PLAIN) == Session.Form.PLAIN) {
      plain(all, session);
    } else {
      var rows = all.stream().map(node -> row(node, session)).toList();
      new Listing(List.of("ENDPOINT", "HEALTH", "TOOK", "ERROR"), rows).print(session);
    }
    return all.stream().allMatch(Health::good) ? Exit.OK : Exit.FAILURE;
  }

  private static Health check(Node node, Duration limit, Session session) {
    long begin = System.nanoTime();
    String problem;
    try (var client = session.client(List.of(node.endpoint()), limit)) {
      read(client);
      var status = client.call(Method.STATUS, StatusRequest.getDefaultInstance());
      problem = problem(status.getErrorsList());
    } catch (NoEndpointException e) {
      problem = e.failures();
    } catch (ServerException e) {
      problem = e.getMessage();
    }
    return new Health(node.name(), Durations.since(begin), problem);
  }

  /** Describes the errors of a status. For alarms, these are etcdctl's words. */
  private static String problem(List<String> errors) {
    if (errors.isEmpty() || !errors.stream().allMatch(error -> error.contains("alarm:"))) {
      return String.join("; ", errors);
    }
    return errors.stream()
        .map(error -> error.replaceFirst(".*alarm:", "").strip())
        .collect(Collectors.joining(" ", "Active Alarm(s): ", " "));
  }

  /** Reads a key. It is an answer, too, that the user may not read it. */
  private static void read(Client client) {
    try {
      client.call(Method.RANGE, READ);
    } catch (ServerException e) {
      if (e.code() != ServerException.PERMISSION_DENIED) {
        throw e;
      }
    }
  }

  /** Prints etcdctl's words, for which scripts search. */
  private static void plain(List<Health> all, Session session) throws IOException {
    for (var node : all) {
      if (node.good()) {
        session.println(
            node.endpoint + " is healthy: successfully committed proposal: took = " + node.took);
      } else {
        session.say(node.endpoint + " is unhealthy: failed to commit proposal: " + node.problem);
      }
    }
  }

  private static Listing.Row row(Health node, Session session) {
    return new Listing.Row(
        List.of(node.endpoint, Boolean.toString(node.good()), node.took, node.problem),
        new Json()
            .string("endpoint", node.endpoint)
            .always("health", node.good())
            .string("took", node.took)
            .string("error", node.problem),
        new Fields(session)
            .quoted("Endpoint", node.endpoint)
            .add("Health", node.good())
            .add("Took", node.took)
            .add("Error", node.problem));
  }
}
