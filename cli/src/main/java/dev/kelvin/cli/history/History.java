package dev.kelvin.cli.history;

import com.google.protobuf.ByteString;
import dev.kelvin.cli.keys.Authors;
import dev.kelvin.cli.keys.Keys;
import dev.kelvin.cli.output.Json;
import dev.kelvin.cli.session.Decoding;
import dev.kelvin.cli.session.Exit;
import dev.kelvin.cli.session.Session;
import dev.kelvin.commandline.Given;
import dev.kelvin.commandline.Option;
import dev.kelvin.commandline.UsageException;
import dev.kelvin.proto.history.Author;
import dev.kelvin.proto.mvccpb.KeyValue;
import dev.kelvin.text.Bytes;
import java.io.IOException;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.atomic.AtomicBoolean;
import org.jspecify.annotations.NullMarked;

/** The commands {@code diff} and {@code undo}. */
@NullMarked
public final class History {
  public static final Option AT =
      Option.value(
          "--at",
          "TIME|REVISION",
          "The earlier state. A time needs a zone: 2027-01-02T14:02:00Z. 30m means 30 minutes ago.");

  public static final List<Option> DIFF_OPTIONS =
      List.of(
          AT,
          PrefixRestore.PREFIX,
          KeyArgument.ESCAPED,
          Option.value("--to", "TIME|REVISION", "The later state. Default: now."),
          Option.flag("--keys-only", "Shows no values."));

  private History() {}

  public static int diff(Given given, Session session) throws IOException {
    return diff(given, session, ClusterHistory.opener(session));
  }

  /** Runs {@code diff} on any source, and returns the exit code. */
  public static int diff(Given given, Session session, HistorySource.Opener opener)
      throws IOException {
    var prefix = PrefixRestore.prefix(given);
    var range = prefix.prefixRange();
    var at = moment(given, "--at");
    var to = given.has("--to") ? Optional.of(moment(given, "--to")) : Optional.<Moment>empty();
    boolean values = !given.flag("--keys-only");
    var decoding = Decoding.of(given);
    try (var source = opener.open(prefix.bytes(), Optional.of(at), to)) {
      long atRevision = source.revisionAt(at);
      long toRevision = to.map(source::revisionAt).orElseGet(source::revision);
      var earlier = source.keys(atRevision);
      var later = source.keys(toRevision);
      var events =
          new KeyEvents(
              source, range, Math.min(atRevision, toRevision), Math.max(atRevision, toRevision));
      var differs = new AtomicBoolean();
      Change.between(
          earlier,
          later,
          range,
          change -> {
            differs.set(true);
            show(change, authors(change.key(), events), values, decoding, session);
          });
      if (!differs.get()) {
        prefix.checkNoDifference(earlier, later, session);
      }
    }
    return Exit.OK;
  }

  /** Returns all who have changed a key, the one of the last change last. */
  private static List<Author> authors(ByteString key, KeyEvents events) {
    var authors = new LinkedHashSet<Author>();
    if (events.hasAuthors()) {
      events.take(
          key,
          change -> {
            if (change.hasAuthor()) {
              authors.addLast(change.getAuthor());
            }
          });
    }
    return List.copyOf(authors);
  }

  private static void show(
      Change change, List<Author> authors, boolean values, Decoding decoding, Session session)
      throws IOException {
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
      session.println(line.objects("authors", authors, Authors::json).toString());
      return;
    }
    var names = authors.stream().map(Authors::text).filter(name -> !name.isEmpty()).toList();
    session.println(
        change.action()
            + " "
            + Keys.cell(change.key(), session)
            + (names.isEmpty() ? "" : " (by " + String.join(", ", names) + ")"));
    if (values && decoding.printedDifference(change.before(), change.after(), session)) {
      return;
    }
    if (before) {
      session.println("- " + value(change.before(), session));
    }
    if (after) {
      session.println("+ " + value(change.after(), session));
    }
  }

  static String value(KeyValue kv, Session session) {
    return Keys.cell(kv.getValue(), session)
        + (kv.getLease() == 0 ? "" : " (lease " + Bytes.lease(kv.getLease()) + ")");
  }

  public static int undo(Given given, Session session) throws IOException {
    var prefix = PrefixRestore.writtenPrefix(given);
    var restore = new PrefixRestore(given, session, prefix);
    var user = Authors.wanted(given);
    return restore.undo(Revisions.at(moment(given, "--at"), session, prefix.prefixRange()), user);
  }

  static Moment moment(Given given, String option) {
    if (given.values(option).size() != 1) {
      throw new UsageException(
          "give one " + option + " TIME|REVISION; kelvin history KEY shows both");
    }
    return Moment.parse(option, given.text(option));
  }
}
