package dev.kelvin.cli.etcdctl;

import dev.kelvin.cli.session.Action;
import dev.kelvin.cli.session.Exit;
import dev.kelvin.cli.session.FailedException;
import dev.kelvin.cli.session.Session;
import dev.kelvin.client.Method;
import dev.kelvin.client.ServerException;
import dev.kelvin.commandline.Command;
import dev.kelvin.error.ApiError;
import dev.kelvin.proto.etcdserverpb.DowngradeRequest;
import dev.kelvin.proto.etcdserverpb.DowngradeRequest.DowngradeAction;
import dev.kelvin.proto.etcdserverpb.DowngradeResponse;
import java.util.Locale;
import org.jspecify.annotations.NullMarked;

/** The commands {@code downgrade} of etcdctl. Only etcd has versions that they can name. */
@NullMarked
final class Downgrade {
  private static final Method<DowngradeRequest, DowngradeResponse> DOWNGRADE =
      new Method<>("Maintenance/Downgrade", DowngradeResponse.parser(), false, true);

  private static final String WAY =
      "Kelvin goes back to an earlier release without this command, and to etcd by etcdctl snapshot save and etcd's etcdutl snapshot restore";

  static final Command<Action> COMMAND =
      Command.group(
          "downgrade",
          "Prepares the downgrade of an etcd.",
          command(DowngradeAction.VALIDATE, "VERSION", "Checks whether an etcd can go back."),
          command(DowngradeAction.ENABLE, "VERSION", "Begins the downgrade."),
          command(DowngradeAction.CANCEL, "", "Cancels the downgrade."));

  private Downgrade() {}

  private static DowngradeResponse send(DowngradeRequest request, Session session) {
    try {
      return session.client().call(DOWNGRADE, request);
    } catch (ServerException e) {
      boolean ofVersion = ApiError.INVALID_DOWNGRADE_TARGET.text().equals(e.getMessage());
      throw ofVersion ? new FailedException(Exit.FAILURE, e.getMessage() + ". " + WAY) : e;
    }
  }

  private static Command<Action> command(DowngradeAction action, String parameter, String help) {
    var name = action.name().toLowerCase(Locale.ROOT);
    return Command.of(
        name,
        parameter,
        (given, session) -> {
          var request = DowngradeRequest.newBuilder().setAction(action);
          given.parameters().forEach(request::setVersion);
          var response = send(request.build(), session);
          session.done(
              "Downgrade %s success, cluster version %s".formatted(name, response.getVersion()),
              response.getHeader());
          return Exit.OK;
        },
        help);
  }
}
