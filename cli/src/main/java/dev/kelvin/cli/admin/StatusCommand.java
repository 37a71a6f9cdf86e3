package dev.kelvin.cli.admin;

import dev.kelvin.cli.output.Json;
import dev.kelvin.cli.output.Table;
import dev.kelvin.cli.session.Exit;
import dev.kelvin.cli.session.FailedException;
import dev.kelvin.cli.session.Session;
import dev.kelvin.client.Client;
import dev.kelvin.client.Endpoint;
import dev.kelvin.client.Method;
import dev.kelvin.client.NoEndpointException;
import dev.kelvin.client.ServerException;
import dev.kelvin.commandline.Given;
import dev.kelvin.proto.etcdserverpb.MemberListRequest;
import dev.kelvin.proto.etcdserverpb.StatusRequest;
import dev.kelvin.proto.etcdserverpb.StatusResponse;
import dev.kelvin.text.Bytes;
import java.io.IOException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CompletableFuture;

/** The command {@code status}. It asks all nodes at once, each for its own status. */
public final class StatusCommand {
  private StatusCommand() {}

  /**
   * The answer of one node.
   *
   * @param status null if the node did not answer
   * @param failure why it did not answer; null if it did
   */
  private record Found(Endpoint endpoint, StatusResponse status, String failure) {
    boolean answered() {
      return status != null;
    }

    boolean leads() {
      return status.getLeader() == status.getHeader().getMemberId();
    }
  }

  public static int run(Given given, Session session) throws IOException {
    var endpoints = given.flag("--cluster") ? members(session) : session.endpoints();
    var attempt = Client.attemptLimit(session.timeout(), Math.max(1, endpoints.size()));
    var limit = session.left().compareTo(attempt) < 0 ? session.left() : attempt;
    var answers =
        endpoints.stream()
            .map(
                endpoint ->
                    CompletableFuture.supplyAsync(
                        () -> ask(endpoint, limit, session), Thread.ofPlatform().daemon()::start))
            .toList();
    var found = answers.stream().map(CompletableFuture::join).toList();
    found.stream().filter(f -> !f.answered()).forEach(f -> session.say(f.failure));
    switch (session.form(Session.Form.TABLE)) {
      case JSON -> json(found, session);
      case TABLE -> table(found, session);
      default -> plain(found, session);
    }
    if (found.stream().noneMatch(Found::answered)) {
      return Exit.NO_ENDPOINT;
    }
    return found.stream().allMatch(Found::answered) ? Exit.OK : Exit.FAILURE;
  }

  private static List<Endpoint> members(Session session) {
    var response = session.client().call(Method.MEMBERS, MemberListRequest.getDefaultInstance());
    // A member that has not started yet has no client URL.
    try {
      return response.getMembersList().stream()
          .filter(m -> m.getClientURLsCount() > 0)
          .map(m -> Endpoint.parse(m.getClientURLs(0)))
          .toList();
    } catch (IllegalArgumentException e) {
      throw new FailedException(Exit.FAILURE, "a member's client address: " + e.getMessage());
    }
  }

  private static Found ask(Endpoint endpoint, Duration limit, Session session) {
    try (var client = session.client(List.of(endpoint), limit)) {
      var status = client.call(Method.STATUS, StatusRequest.getDefaultInstance());
      return new Found(endpoint, status, null);
    } catch (NoEndpointException e) {
      return new Found(endpoint, null, e.failures());
    } catch (ServerException e) {
      return new Found(endpoint, null, endpoint + " says: " + session.words(e));
    }
  }

  private static void table(List<Found> found, Session session) throws IOException {
    if (found.stream().noneMatch(Found::answered)) {
      return;
    }
    var table =
        new Table(
            "ENDPOINT",
            "ID",
            "VERSION",
            "SIZE",
            "ROLE",
            "TERM",
            "INDEX",
            "APPLIED",
            "REVISION",
            "ERRORS");
    for (var node : found) {
      var status = node.status;
      if (status == null) {
        table.row(node.endpoint.toString(), "-", "-", "-", "no answer", "-", "-", "-", "-", "-");
        continue;
      }
      table.row(
          node.endpoint.toString(),
          Bytes.id(status.getHeader().getMemberId()),
          status.getVersion(),
          Bytes.size(status.getDbSize()),
          status.getIsLearner() ? "learner" : node.leads() ? "leader" : "follower",
          Long.toUnsignedString(status.getRaftTerm()),
          Long.toUnsignedString(status.getRaftIndex()),
          Long.toUnsignedString(status.getRaftAppliedIndex()),
          Long.toString(status.getHeader().getRevision()),
          status.getErrorsCount() == 0 ? "-" : String.join("; ", status.getErrorsList()));
    }
    session.print(table.toString());
  }

  /** Prints one line for each node. */
  private static void plain(List<Found> found, Session session) throws IOException {
    for (var node : found) {
      var status = node.status;
      if (status != null) {
        session.println(
            String.join(
                ", ",
                node.endpoint.toString(),
                Bytes.id(status.getHeader().getMemberId()),
                status.getVersion(),
                Bytes.size(status.getDbSize()),
                Boolean.toString(node.leads()),
                Boolean.toString(status.getIsLearner()),
                Long.toUnsignedString(status.getRaftTerm()),
                Long.toUnsignedString(status.getRaftIndex()),
                Long.toUnsignedString(status.getRaftAppliedIndex()),
                String.join("; ", status.getErrorsList())));
      }
    }
  }

  private static void json(List<Found> found, Session session) throws IOException {
    var all = new ArrayList<String>();
    for (var node : found) {
      var status = node.status;
      var json = new Json().string("Endpoint", node.endpoint.toString());
      if (status != null) {
        json.object("Status", json(status));
      }
      all.add(json.toString());
    }
    session.println("[" + String.join(",", all) + "]");
  }

  public static Json json(StatusResponse status) {
    return Json.withHeader(status.getHeader())
        .string("version", status.getVersion())
        .number("dbSize", status.getDbSize())
        .unsigned("leader", status.getLeader())
        .unsigned("raftIndex", status.getRaftIndex())
        .unsigned("raftTerm", status.getRaftTerm())
        .unsigned("raftAppliedIndex", status.getRaftAppliedIndex())
        .strings("errors", status.getErrorsList())
        .number("dbSizeInUse", status.getDbSizeInUse())
        .flag("isLearner", status.getIsLearner())
        .string("storageVersion", status.getStorageVersion());
  }
}
