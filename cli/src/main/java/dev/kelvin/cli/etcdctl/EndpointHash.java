package dev.kelvin.cli.etcdctl;

import dev.kelvin.cli.output.Json;
import dev.kelvin.cli.session.Exit;
import dev.kelvin.cli.session.Fields;
import dev.kelvin.cli.session.Node;
import dev.kelvin.cli.session.Session;
import dev.kelvin.client.Method;
import dev.kelvin.commandline.Given;
import dev.kelvin.proto.etcdserverpb.HashKVRequest;
import dev.kelvin.proto.etcdserverpb.HashKVResponse;
import java.io.IOException;
import java.util.List;
import java.util.Optional;
import org.jspecify.annotations.NullMarked;

/** The command {@code endpoint hashkv} of etcdctl. */
@NullMarked
final class EndpointHash {
  private static final Method<HashKVRequest, HashKVResponse> HASH =
      new Method<>("Maintenance/HashKV", HashKVResponse.parser(), true, false);

  private EndpointHash() {}

  static int run(Given given, Session session) throws IOException {
    var request = HashKVRequest.newBuilder().setRevision(given.number("--rev")).build();
    var nodes = Node.chosen(given, session);
    var rows =
        Node.atOnce(nodes, node -> ask(node, request, session)).stream()
            .flatMap(Optional::stream)
            .toList();
    new Listing(List.of("ENDPOINT", "HASH", "HASH REVISION"), rows).print(session);
    return rows.size() == nodes.size() ? Exit.OK : Exit.FAILURE;
  }

  private static Optional<Listing.Row> ask(Node node, HashKVRequest request, Session session) {
    return node.ask(HASH, request, "Failed to get the hash of endpoint " + node.name(), session)
        .map(response -> row(node, response, session));
  }

  private static Listing.Row row(Node node, HashKVResponse response, Session session) {
    long hash = Integer.toUnsignedLong(response.getHash());
    long revision = response.getHashRevision();
    var json =
        Json.withHeader(response.getHeader())
            .number("hash", hash)
            .number("compact_revision", response.getCompactRevision())
            .number("hash_revision", revision);
    return new Listing.Row(
        List.of(node.name(), Long.toString(hash), Long.toString(revision)),
        new Json().string("Endpoint", node.name()).object("HashKV", json),
        new Fields(session)
            .header(response.getHeader())
            .quoted("Endpoint", node.name())
            .add("Hash", hash)
            .add("HashRevision", revision));
  }
}
