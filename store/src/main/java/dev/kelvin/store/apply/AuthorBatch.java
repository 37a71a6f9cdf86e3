package dev.kelvin.store.apply;

import dev.kelvin.proto.history.Author;
import dev.kelvin.proto.history.LeaseExpiry;
import dev.kelvin.proto.journal.JournalState;
import dev.kelvin.store.model.Journals;
import dev.kelvin.store.rocks.RowBatch;
import dev.kelvin.store.rocks.RowFormat;
import org.jspecify.annotations.NullMarked;
import org.jspecify.annotations.Nullable;

/** The authors of the revisions of the current batch. */
@NullMarked
final class AuthorBatch {
  private final JournalState.Builder state;
  private final RowBatch rows;

  AuthorBatch(JournalState.Builder state, RowBatch rows) {
    this.state = state;
    this.rows = rows;
  }

  /** Notes the author of a revision. It takes a row only if the one before has another. */
  void note(long revision, String user, Author.Cause cause, @Nullable LeaseExpiry expiry) {
    if (expiry != null && Journals.hasAuthors(state)) {
      // The row is for this revision alone, so the next one needs a row, too.
      state.clearLastAuthor();
      var author = Author.newBuilder().setCause(cause).setExpiry(expiry).build();
      rows.put(RowFormat.numbered(RowFormat.AUTHOR, revision), author.toByteArray());
      return;
    }
    var last = state.getLastAuthor();
    boolean same = state.hasLastAuthor() && last.getCause() == cause && last.getUser().equals(user);
    if (!same && Journals.hasAuthors(state)) {
      var author = Author.newBuilder().setUser(user).setCause(cause).build();
      state.setLastAuthor(author);
      rows.put(RowFormat.numbered(RowFormat.AUTHOR, revision), author.toByteArray());
    }
  }
}
