package dev.kelvin.cli.etcdctl;

import dev.kelvin.cli.history.RevisionCursor;
import dev.kelvin.cli.keys.Keys;
import dev.kelvin.cli.session.Exit;
import dev.kelvin.cli.session.Session;
import dev.kelvin.commandline.Given;
import dev.kelvin.commandline.Option;
import java.io.IOException;
import java.util.List;
import org.jspecify.annotations.NullMarked;

/** The command {@code get} of etcdctl, which can read by RangeStream. */
@NullMarked
final class StreamedGet {
  static final Option OPTION =
      Option.flag("--stream", "Shows keys as they arrive, so that they need not fit into memory.");

  private static final List<String> WHOLE =
      List.of(
          "--order",
          "--sort-by",
          "--min-create-rev",
          "--max-create-rev",
          "--min-mod-rev",
          "--max-mod-rev");

  private StreamedGet() {}

  /** Sorts, filters and formats that print one document need the whole response. */
  static int run(Given given, Session session) throws IOException {
    var request = Keys.rangeRequest(given);
    if (!given.flag(OPTION.name())
        || request.getCountOnly()
        || WHOLE.stream().anyMatch(given::has)
        || session.form(Session.Form.PLAIN) != Session.Form.PLAIN) {
      return Keys.get(given, session);
    }
    try (var stream = session.client().open(RevisionCursor.RANGE_STREAM, request, true)) {
      for (var part = stream.next(); part != null; part = stream.next()) {
        Keys.show(part.getRangeResponse(), !given.flag("--value-only"), true, session);
      }
    }
    return Exit.OK;
  }
}
