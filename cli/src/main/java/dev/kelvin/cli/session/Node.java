package dev.kelvin.cli.session;

import com.google.protobuf.MessageLite;
import dev.kelvin.client.Endpoint;
import dev.kelvin.client.Method;
import dev.kelvin.client.NoEndpointException;
import dev.kelvin.client.ServerException;
import dev.kelvin.commandline.Given;
import dev.kelvin.commandline.Option;
import dev.kelvin.commandline.UsageException;
import dev.kelvin.proto.etcdserverpb.MemberListRequest;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.function.Function;
import java.util.stream.Stream;
import org.jspecify.annotations.NullMarked;

/**
 * An endpoint that a command asks.
 *
 * @param name the endpoint as it was typed or advertised; scripts search etcdctl's output for it
 */
@NullMarked
public record Node(String name, Endpoint endpoint) {
  public static final Option CLUSTER =
      Option.flag("--cluster", "Asks all members, not only the endpoints.");

  /**
   * Parses endpoints with commas between them. One without a host is on this machine.
   *
   * @param what the option or variable that has the list
   * @param tls whether to connect with TLS to those that have no scheme
   */
  public static List<Node> parseList(String what, String list, boolean tls) {
    try {
      return Stream.of(list.split(",", -1)).map(name -> parse(name.strip(), tls)).toList();
    } catch (IllegalArgumentException e) {
      throw new UsageException(what + ": " + e.getMessage());
    }
  }

  private static Node parse(String name, boolean tls) {
    var address = name.endsWith("/") ? name.substring(0, name.length() - 1) : name;
    return new Node(
        name, Endpoint.parse(address.matches(":\\d+") ? "127.0.0.1" + address : address, tls));
  }

  /** Returns the endpoints, or with {@code --cluster} the client URLs of all members. */
  public static List<Node> chosen(Given given, Session session) {
    if (!given.flag(CLUSTER.name())) {
      return session.nodes();
    }
    var response = session.client().call(Method.MEMBERS, MemberListRequest.getDefaultInstance());
    try {
      return response.getMembersList().stream()
          .flatMap(member -> member.getClientURLsList().stream())
          .map(url -> parse(url, false))
          .toList();
    } catch (IllegalArgumentException e) {
      throw new FailedException(Exit.FAILURE, "a member's client address: " + e.getMessage());
    }
  }

  /** Asks all nodes at the same time, and returns the results in the order of the nodes. */
  public static <T> List<T> atOnce(List<Node> nodes, Function<Node, T> ask) {
    var results =
        nodes.stream()
            .map(
                node ->
                    CompletableFuture.supplyAsync(
                        () -> ask.apply(node), Thread.ofPlatform().daemon()::start))
            .toList();
    return results.stream().map(CompletableFuture::join).toList();
  }

  /**
   * Sends a repeatable request to this node alone. If that fails, says why and returns empty.
   *
   * @param failure the beginning of that message
   */
  public <Q extends MessageLite, A extends MessageLite> Optional<A> ask(
      Method<Q, A> method, Q request, String failure, Session session) {
    try (var client = session.client(List.of(endpoint), session.timeout())) {
      return Optional.of(client.call(method, request));
    } catch (NoEndpointException e) {
      session.say(failure + " (" + e.failures() + ")");
    } catch (ServerException e) {
      session.say(failure + " (" + session.words(e) + ")");
    }
    return Optional.empty();
  }
}
