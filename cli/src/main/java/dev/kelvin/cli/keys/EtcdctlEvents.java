package dev.kelvin.cli.keys;

import dev.kelvin.cli.output.GoString;
import dev.kelvin.cli.output.Json;
import dev.kelvin.cli.session.Exit;
import dev.kelvin.cli.session.FailedException;
import dev.kelvin.cli.session.Session;
import dev.kelvin.commandline.Given;
import dev.kelvin.commandline.Option;
import dev.kelvin.proto.etcdserverpb.WatchResponse;
import dev.kelvin.proto.mvccpb.Event;
import java.io.IOException;
import java.util.List;
import java.util.Map;
import org.jspecify.annotations.NullMarked;

/**
 * What {@code watch} of etcdctl does with a response: it prints it as a whole, and can run a
 * command for each event.
 */
@NullMarked
public final class EtcdctlEvents {
  /** One word of the command that is typed after {@code --}. */
  public static final Option COMMAND = Option.value("--command-word", "WORD", "");

  public static final Option PROGRESS =
      Option.flag(
          "--progress-notify", "Also shows the revision from time to time while nothing changes.");

  private EtcdctlEvents() {}

  /** Shows a response. One without events is a notification of progress. */
  public static void show(WatchResponse response, Given given, Session session) throws IOException {
    long revision = response.getHeader().getRevision();
    if (response.getEventsCount() == 0) {
      if (!given.flag(PROGRESS.name())) {
        return;
      }
      session.println("progress notify: " + revision);
    }
    if (session.json()) {
      session.println(json(response).toString());
    } else if (!session.dumped(response)) {
      for (var event : response.getEventsList()) {
        Watching.show(event, session);
      }
    }
    if (given.has(COMMAND.name())) {
      session.out().flush();
      response.getEventsList().forEach(event -> run(given.values(COMMAND.name()), event, revision));
    }
  }

  private static Json json(WatchResponse response) {
    var json = new Json().object("Header", Json.besideHeader(response.getHeader()));
    if (response.getEventsCount() == 0) {
      json.none("Events");
    }
    return json.objects("Events", response.getEventsList(), EtcdctlEvents::event)
        .always("CompactRevision", 0)
        .always("Canceled", false)
        .always("Created", false)
        .always("CancelReason", "");
  }

  private static void event(Json json, Event event) {
    json.number("type", event.getTypeValue()).object("kv", kv -> Json.keyValue(kv, event.getKv()));
    if (event.hasPrevKv()) {
      json.object("prev_kv", kv -> Json.keyValue(kv, event.getPrevKv()));
    }
  }

  private static void run(List<String> command, Event event, long revision) {
    var variables =
        Map.of(
            "ETCD_WATCH_REVISION", Long.toString(revision),
            "ETCD_WATCH_EVENT_TYPE", GoString.of(event.getType().name()),
            "ETCD_WATCH_KEY", GoString.of(event.getKv().getKey()),
            "ETCD_WATCH_VALUE", GoString.of(event.getKv().getValue()));
    int exit = Child.run(command, variables);
    if (exit != 0) {
      throw new FailedException(Exit.FAILURE, command.getFirst() + " ended with exit code " + exit);
    }
  }
}
