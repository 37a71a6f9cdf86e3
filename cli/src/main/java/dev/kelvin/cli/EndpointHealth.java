package dev.kelvin.cli;

import com.google.protobuf.ByteString;
import dev.kelvin.client.Client;
import dev.kelvin.client.Endpoint;
import dev.kelvin.client.Method;
import dev.kelvin.client.NoEndpointException;
import dev.kelvin.client.ServerException;
import dev.kelvin.commandline.Given;
import dev.kelvin.proto.etcdserverpb.MemberListRequest;
import dev.kelvin.proto.etcdserverpb.RangeRequest;
import dev.kelvin.proto.etcdserverpb.StatusRequest;
import java.io.IOException;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.CompletableFuture;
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
  private record Health(Endpoint endpoint, String took, String problem) {
    boolean good() {
      return problem.isEmpty();
    }
  }

  static int run(Given given, Session session) throws IOException {
    var endpoints = given.flag("--cluster") ? members(session) : session.endpoints();
    var limit = session.left();
    var answers =
        endpoints.stream()
            .map(
                endpoint ->
                    CompletableFuture.supplyAsync(
                        () -> check(endpoint, limit, session), Thread.ofPlatform().daemon()::start))
            .toList();
    var all = answers.stream().map(CompletableFuture::join).toList();
    switch (session.form(Session.Form.PLAIN)) {
      case JSON ->
          session.println(
              all.stream().map(EndpointHealth::json).collect(Collectors.joining(",", "[", "]")));
      case TABLE -> {
        var table = new Table("ENDPOINT", "HEALTH", "TOOK", "ERROR");
        for (var node : all) {
          table.row(
              node.endpoint.toString(), Boolean.toString(node.good()), node.took, node.problem);
        }
        session.print(table.toString());
      }
      case PLAIN -> plain(all, session);
    }
    return all.stream().allMatch(Health::good) ? Exit.OK : Exit.FAILURE;
  }

  private static List<Endpoint> members(Session session) {
    var response = session.client().call(Method.MEMBERS, MemberListRequest.getDefaultInstance());
    try {
      return response.getMembersList().stream()
          .flatMap(member -> member.getClientURLsList().stream())
          .map(url -> Endpoint.parse(url, false))
          .toList();
    } catch (IllegalArgumentException e) {
      throw new FailedException(Exit.FAILURE, "a member's client address: " + e.getMessage());
    }
  }

  private static Health check(Endpoint endpoint, Duration limit, Session session) {
    long begin = System.nanoTime();
    String problem;
    try (var client = session.client(List.of(endpoint), limit)) {
      read(client);
      var status = client.call(Method.STATUS, StatusRequest.getDefaultInstance());
      problem = String.join("; ", status.getErrorsList());
    } catch (NoEndpointException e) {
      problem = e.failures();
    } catch (ServerException e) {
      problem = e.getMessage();
    }
    long micros = (System.nanoTime() - begin) / 1000;
    return new Health(endpoint, micros / 1000.0 + "ms", problem);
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

  private static String json(Health node) {
    return new Json()
        .string("endpoint", node.endpoint.toString())
        .always("health", node.good())
        .string("took", node.took)
        .string("error", node.problem)
        .toString();
  }
}
