package dev.kelvin.cli.history;

import com.google.protobuf.ByteString;
import dev.kelvin.cli.keys.Keys;
import dev.kelvin.cli.output.Json;
import dev.kelvin.cli.session.Session;
import java.io.IOException;
import org.jspecify.annotations.NullMarked;

/** Shows and counts what a {@link PrefixRestore} would write. */
@NullMarked
final class RestorePreview implements Change.Sink {
  private final Session session;
  private final EndedLeases leases;
  private final TransactionSizes sizes;
  private final long maxListed;
  private long creates;
  private long updates;
  private long deletes;
  private long skipped;
  private long detached;
  private long inUse;

  RestorePreview(Session session, EndedLeases leases, int maxOperations, long maxListed) {
    this.session = session;
    this.leases = leases;
    this.maxListed = maxListed;
    sizes = new TransactionSizes(maxOperations);
  }

  @Override
  public void accept(Change change) throws IOException {
    var writable = leases.writable(change).orElse(null);
    if (writable == null) {
      skipped++;
      list("skip", change, leases.note(change));
    } else if (!writable.isEmpty()) {
      if (change.creates()) {
        creates++;
      } else if (change.deletes()) {
        deletes++;
      } else {
        updates++;
      }
      boolean leaseEnded = !writable.equals(change);
      detached += leaseEnded ? 1 : 0;
      sizes.add(writable);
      long lease = change.before().getLease();
      boolean leavesLease = lease != 0 && lease != writable.after().getLease();
      inUse += leavesLease ? 1 : 0;
      boolean getsLease = !change.creates() && lease == 0 && writable.after().getLease() != 0;
      var note = leavesLease ? "has a live lease" : getsLease ? "gets a lease" : "";
      list(change.action(), change, leaseEnded ? leases.note(change) : note);
    }
  }

  private void list(String action, Change change, String note) throws IOException {
    if (writes() + skipped <= maxListed) {
      printKey(session, action, change.key(), note);
    }
  }

  static void printKey(Session session, String action, ByteString key, String note)
      throws IOException {
    session.println(
        session.json()
            ? new Json().always("action", action).bytes("key", key).string("note", note).toString()
            : action + " " + Keys.cell(key, session) + (note.isEmpty() ? "" : " (" + note + ")"));
  }

  static String keys(long count) {
    return count + (count == 1 ? " key" : " keys");
  }

  long writes() {
    return creates + updates + deletes;
  }

  boolean isAtomic() {
    return sizes.transactions() <= 1;
  }

  void printSummary(long previewRevision, long sourceRevision) throws IOException {
    if (session.json()) {
      var summary =
          new Json()
              .always("revision", previewRevision)
              .always("source_revision", sourceRevision)
              .always("create", creates)
              .always("update", updates)
              .always("delete", deletes)
              .always("ended_leases", skipped + detached)
              .always("atomic", isAtomic());
      session.println(new Json().object("preview", summary).toString());
      return;
    }
    long unlisted = writes() + skipped - maxListed;
    if (unlisted > 0) {
      session.println("... and " + unlisted + " more, which --dry-run lists");
    }
    session.println(
        "From revision %d %s: %d to create, %d to update, %d to delete."
            .formatted(
                previewRevision,
                sourceRevision == 0 ? "to the file" : "back to " + sourceRevision,
                creates,
                updates,
                deletes));
    if (skipped > 0) {
      session.println(
          "This skips %s %s. --detach-ended-leases writes such keys without a lease."
              .formatted(keys(skipped), leases.clause()));
    }
    if (detached > 0) {
      session.println(
          keys(detached) + " " + leases.clause() + " will have none, and never expire.");
    }
    if (inUse > 0) {
      session.println(
          "This takes %s from a live lease. Clients can lose locks or registrations without noticing."
              .formatted(keys(inUse)));
    }
    if (!isAtomic()) {
      session.println(
          "This is not atomic: it takes %d transactions, and clients see the states between them."
              .formatted(sizes.transactions()));
    }
  }
}
