package dev.kelvin.cli.etcdctl;

import dev.kelvin.cli.admin.StatusCommand;
import dev.kelvin.cli.output.Json;
import dev.kelvin.cli.session.Exit;
import dev.kelvin.cli.session.Fields;
import dev.kelvin.cli.session.Node;
import dev.kelvin.cli.session.Session;
import dev.kelvin.client.Method;
import dev.kelvin.commandline.Given;
import dev.kelvin.proto.etcdserverpb.StatusRequest;
import dev.kelvin.proto.etcdserverpb.StatusResponse;
import dev.kelvin.text.Bytes;
import java.io.IOException;
import java.util.List;
import java.util.Optional;
import org.jspecify.annotations.NullMarked;

/** The command {@code endpoint status} of etcdctl. */
@NullMarked
final class EndpointStatus {
  private static final List<String> HEAD =
      List.of(
          "ENDPOINT",
          "ID",
          "VERSION",
          "STORAGE VERSION",
          "DB SIZE",
          "IN USE",
          "PERCENTAGE NOT IN USE",
          "QUOTA",
          "IS LEADER",
          "IS LEARNER",
          "RAFT TERM",
          "RAFT INDEX",
          "RAFT APPLIED INDEX",
          "ERRORS",
          "DOWNGRADE TARGET VERSION",
          "DOWNGRADE ENABLED");

  private EndpointStatus() {}

  static int run(Given given, Session session) throws IOException {
    var nodes = Node.chosen(given, session);
    var rows =
        Node.atOnce(nodes, node -> ask(node, session)).stream().flatMap(Optional::stream).toList();
    new Listing(HEAD, rows).print(session);
    if (rows.isEmpty()) {
      return Exit.NO_ENDPOINT;
    }
    return rows.size() == nodes.size() ? Exit.OK : Exit.FAILURE;
  }

  private static Optional<Listing.Row> ask(Node node, Session session) {
    var failure = "Failed to get the status of endpoint " + node.name();
    return node.ask(Method.STATUS, StatusRequest.getDefaultInstance(), failure, session)
        .map(
            status ->
                new Listing.Row(
                    cells(node, status), json(node, status), fields(node, status, session)));
  }

  private static List<String> cells(Node node, StatusResponse status) {
    long id = status.getHeader().getMemberId();
    long size = status.getDbSize();
    return List.of(
        node.name(),
        Bytes.id(id),
        status.getVersion(),
        status.getStorageVersion(),
        Bytes.decimalSize(size),
        Bytes.decimalSize(status.getDbSizeInUse()),
        (size == 0 ? 0 : 100 - status.getDbSizeInUse() * 100 / size) + "%",
        Bytes.decimalSize(status.getDbSizeQuota()),
        Boolean.toString(status.getLeader() == id),
        Boolean.toString(status.getIsLearner()),
        Long.toUnsignedString(status.getRaftTerm()),
        Long.toUnsignedString(status.getRaftIndex()),
        Long.toUnsignedString(status.getRaftAppliedIndex()),
        String.join(", ", status.getErrorsList()),
        status.getDowngradeInfo().getTargetVersion(),
        Boolean.toString(status.getDowngradeInfo().getEnabled()));
  }

  private static Json json(Node node, StatusResponse status) {
    var json = StatusCommand.json(status).number("dbSizeQuota", status.getDbSizeQuota());
    if (status.hasDowngradeInfo()) {
      var downgrade = status.getDowngradeInfo();
      json.object(
          "downgradeInfo",
          new Json()
              .flag("enabled", downgrade.getEnabled())
              .string("targetVersion", downgrade.getTargetVersion()));
    }
    return new Json().string("Endpoint", node.name()).object("Status", json);
  }

  private static Fields fields(Node node, StatusResponse status, Session session) {
    return new Fields(session)
        .header(status.getHeader())
        .quoted("Version", status.getVersion())
        .quoted("StorageVersion", status.getStorageVersion())
        .add("DBSize", status.getDbSize())
        .add("DBSizeInUse", status.getDbSizeInUse())
        .add("DBSizeQuota", status.getDbSizeQuota())
        .add("Leader", Long.toUnsignedString(status.getLeader()))
        .add("IsLearner", status.getIsLearner())
        .add("RaftIndex", status.getRaftIndex())
        .add("RaftAppliedIndex", status.getRaftAppliedIndex())
        .add("Errors", "[" + String.join(" ", status.getErrorsList()) + "]")
        .quoted("Endpoint", node.name())
        .quoted("DowngradeTargetVersion", status.getDowngradeInfo().getTargetVersion())
        .add("DowngradeEnabled", status.getDowngradeInfo().getEnabled());
  }
}
