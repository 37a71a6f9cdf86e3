package dev.kelvin.cli.history;

import com.google.protobuf.ByteString;
import dev.kelvin.cli.keys.Authors;
import dev.kelvin.cli.keys.Keys;
import dev.kelvin.cli.output.Json;
import dev.kelvin.cli.session.Session;
import dev.kelvin.proto.undo.UndoChange;
import dev.kelvin.proto.undo.UndoPlan;
import dev.kelvin.proto.undo.UndoResult;
import dev.kelvin.text.Bytes;
import java.io.IOException;
import java.util.List;
import java.util.Locale;
import org.jspecify.annotations.NullMarked;

/** Prints the plan and the result of a {@link PrefixRestore}. */
@NullMarked
final class UndoReport {
  private static final String LAST_COPY = "with the value of a skipped key, as after a rename";

  private final Session session;
  private final long maxListed;

  /** The lines of the current list, also those that are not printed. */
  private long changes;

  UndoReport(Session session, long maxListed) {
    this.session = session;
    this.maxListed = maxListed;
  }

  static String keys(long count) {
    return count + (count == 1 ? " key" : " keys");
  }

  static long writes(UndoPlan plan) {
    return plan.getCreates() + plan.getUpdates() + plan.getDeletes();
  }

  /** Prints the first changes of a plan. */
  void list(List<UndoChange> planned) throws IOException {
    for (var change : planned) {
      if (++changes <= maxListed) {
        print(change);
      }
    }
  }

  void print(UndoChange change) throws IOException {
    var action = change.getAction().name().toLowerCase(Locale.ROOT);
    var key = change.getKey();
    var note = change.hasLater() ? later(change) : change.getNote();
    session.println(
        session.json()
            ? new Json().always("action", action).bytes("key", key).string("note", note).toString()
            : action + " " + Keys.cell(key, session) + (note.isEmpty() ? "" : " (" + note + ")"));
  }

  private static String later(UndoChange change) {
    var author = Authors.text(change.getLater().getAuthor());
    return "%schanged since%s at revision %d"
        .formatted(
            change.getPartlyReverted() ? "earlier changes stay: " : "",
            author.isEmpty() ? "" : " by " + author,
            change.getLater().getKv().getModRevision());
  }

  /** Ends the list of the keys in which changes of a user stay. */
  void printAuthor(UndoPlan plan, String user, long sourceRevision) throws IOException {
    changes = 0;
    if (plan.getAnonymous() > 0) {
      session.say(
          "changes from before authors were recorded have none, and stay; this concerns "
              + keys(plan.getAnonymous()));
    }
    var name = Bytes.readable(ByteString.copyFromUtf8(user));
    if (plan.getAuthored() == 0) {
      session.say(
          "%s is the author of no change of these keys after revision %d"
              .formatted(name, sourceRevision));
    } else if (!session.json()) {
      printCount(
          plan.getOverwritten(), "Others have changed %s since %s did. Their changes stay.", name);
    }
  }

  void printPlan(UndoPlan plan, long sourceRevision) throws IOException {
    if (session.json()) {
      var summary =
          new Json()
              .always("revision", plan.getRevision())
              .always("source_revision", sourceRevision)
              .always("create", plan.getCreates())
              .always("update", plan.getUpdates())
              .always("delete", plan.getDeletes())
              .always("ended_leases", plan.getLeaseSkips() + plan.getDetached())
              .always("atomic", plan.getTransactions() <= 1);
      session.println(new Json().object("preview", summary).toString());
      return;
    }
    if (changes > maxListed) {
      session.println("... and " + (changes - maxListed) + " more, which --dry-run lists");
    }
    session.println(
        "From revision %d %s: %d to create, %d to update, %d to delete."
            .formatted(
                plan.getRevision(),
                sourceRevision == 0 ? "to the file" : "back to " + sourceRevision,
                plan.getCreates(),
                plan.getUpdates(),
                plan.getDeletes()));
    printCount(
        plan.getLeaseSkips(),
        "This skips %s %s. --detach-ended-leases writes such keys without a lease.",
        leaseClause(plan));
    printCount(plan.getDetached(), "%s %s will have none, and never expire.", leaseClause(plan));
    printCount(plan.getLastCopies(), "This keeps %s %s.", LAST_COPY);
    printCount(
        plan.getLiveLeases(),
        "This takes %s from a live lease. %s",
        "Clients can lose locks or registrations without noticing.");
    if (plan.getTransactions() > 1) {
      session.println(
          "This is not atomic: it takes %d transactions, and clients see the states between them."
              .formatted(plan.getTransactions()));
    }
  }

  void printResult(UndoPlan plan, UndoResult result) throws IOException {
    if (session.json()) {
      var sums =
          new Json()
              .always("restored", result.getRestored())
              .always("conflicts", result.getConflicts())
              .always("too_large", result.getTooLarge())
              .always("ended_leases", result.getLeaseSkips());
      session.println(new Json().object("result", sums).toString());
    } else {
      session.println("Restored " + keys(result.getRestored()) + ".");
      printCount(result.getLeaseSkips(), "Skipped %s %s.", leaseClause(plan));
      printCount(result.getLastCopies(), "Kept %s %s.", LAST_COPY);
    }
  }

  private static String leaseClause(UndoPlan plan) {
    return "whose lease has ended"
        + (plan.getForeignLeases() ? " or belongs to another prefix" : "");
  }

  /** Prints a sentence with a number of keys and one further text, unless that number is 0. */
  private void printCount(long count, String sentence, String text) throws IOException {
    if (count > 0) {
      session.println(sentence.formatted(keys(count), text));
    }
  }
}
