package dev.kelvin.cli;

import dev.kelvin.client.Client;
import dev.kelvin.client.HistoryMethods;
import dev.kelvin.client.ServerException;
import dev.kelvin.commandline.Given;
import dev.kelvin.commandline.UsageException;
import dev.kelvin.proto.history.TimedVersion;
import dev.kelvin.proto.history.VersionsRequest;
import dev.kelvin.proto.history.VersionsResponse;
import dev.kelvin.proto.mvccpb.KeyValue;
import java.io.IOException;
import java.time.Instant;
import java.time.ZoneOffset;
import java.time.format.DateTimeFormatter;
import java.util.Locale;
import java.util.concurrent.atomic.AtomicBoolean;
import org.jspecify.annotations.NullMarked;

/** The commands {@code history}, {@code diff} and {@code undo}. */
@NullMarked
final class History {
  private static final String ROW = "%-10s  %-24s  %-6s  %s";
  private static final DateTimeFormatter TIME =
      DateTimeFormatter.ofPattern("uuuu-MM-dd'T'HH:mm:ss.SSSX", Locale.ROOT)
          .withZone(ZoneOffset.UTC);

  private History() {}

  static int versions(Given given, Session session) throws IOException {
    if (given.parameter(0).isEmpty()) {
      throw new UsageException("KEY must not be empty");
    }
    long limit = given.number("--limit");
    var key = KeyArgument.of(given.parameter(0), given);
    var request = VersionsRequest.newBuilder().setKey(key.bytes());
    long shown = 0;
    VersionsResponse page;
    do {
      page = page(request.build(), session.client());
      for (var version : page.getVersionsList()) {
        if (shown == 0 && !session.json()) {
          session.println(ROW.formatted("REVISION", "TIME", "ACTION", "VALUE"));
        }
        session.println(row(version, session));
        if (++shown == limit) {
          return Exit.OK;
        }
        request.setBeforeRevision(version.getKv().getModRevision());
      }
    } while (page.getMore());
    if (page.getCompactRevision() > 0) {
      session.out().flush();
      session.say("the history before revision " + page.getCompactRevision() + " is compacted");
    }
    if (shown == 0) {
      key.sayIfDoubtful(session);
      return Exit.NOT_FOUND;
    }
    return Exit.OK;
  }

  static VersionsResponse page(VersionsRequest request, Client client) {
    try {
      return client.call(HistoryMethods.VERSIONS, request);
    } catch (ServerException e) {
      if (e.code() == ServerException.UNIMPLEMENTED) {
        throw new FailedException(
            Exit.FAILURE,
            "the release of "
                + client.endpoint()
                + " cannot list the versions of a key; upgrade the node");
      }
      throw e;
    }
  }

  private static String row(TimedVersion version, Session session) {
    var kv = version.getKv();
    var action = kv.getVersion() == 0 ? "delete" : kv.getVersion() == 1 ? "create" : "update";
    var time =
        version.getTimeMillis() == 0
            ? ""
            : TIME.format(Instant.ofEpochMilli(version.getTimeMillis()));
    if (session.json()) {
      return new Json()
          .always("action", action)
          .string("time", time)
          .object("kv", json -> Json.keyValue(json, kv))
          .toString();
    }
    var row =
        ROW.formatted(kv.getModRevision(), time.isEmpty() ? "-" : time, action, value(kv, session));
    return kv.getValue().isEmpty() ? row.stripTrailing() : row;
  }

  static int diff(Given given, Session session) throws IOException {
    var prefix = PrefixRestore.prefix(given);
    var range = prefix.prefixRange();
    var at = moment(given, "--at");
    var to = given.has("--to") ? moment(given, "--to") : null;
    long atRevision = Revisions.at(at, session, range);
    long toRevision =
        to == null ? Revisions.current(session, range) : Revisions.at(to, session, range);
    boolean values = !given.flag("--keys-only");
    var earlier = RevisionCursor.source(session, atRevision);
    var later = RevisionCursor.source(session, toRevision);
    var differs = new AtomicBoolean();
    Change.between(
        earlier,
        later,
        range,
        change -> {
          differs.set(true);
          show(change, values, session);
        });
    if (!differs.get()) {
      prefix.checkNoDifference(earlier, later, session);
    }
    return Exit.OK;
  }

  private static void show(Change change, boolean values, Session session) throws IOException {
    boolean before = values && !change.creates();
    boolean after = values && !change.deletes();
    if (session.json()) {
      var line = new Json().always("action", change.action()).bytes("key", change.key());
      if (before) {
        line.object("prev_kv", json -> Json.keyValue(json, change.before()));
      }
      if (after) {
        line.object("kv", json -> Json.keyValue(json, change.after()));
      }
      session.println(line.toString());
      return;
    }
    session.println(change.action() + " " + Keys.cell(change.key(), session));
    if (before) {
      session.println("- " + value(change.before(), session));
    }
    if (after) {
      session.println("+ " + value(change.after(), session));
    }
  }

  private static String value(KeyValue kv, Session session) {
    return Keys.cell(kv.getValue(), session)
        + (kv.getLease() == 0 ? "" : " (lease " + Bytes.lease(kv.getLease()) + ")");
  }

  static int undo(Given given, Session session) throws IOException {
    var restore = new PrefixRestore(given, session);
    long revision =
        Revisions.at(moment(given, "--at"), session, PrefixRestore.prefix(given).prefixRange());
    return restore.run(RevisionCursor.source(session, revision), revision);
  }

  private static Moment moment(Given given, String option) {
    if (given.values(option).size() != 1) {
      throw new UsageException(
          "give one " + option + " TIME|REVISION; kelvin history KEY shows both");
    }
    return Moment.parse(option, given.text(option));
  }
}
