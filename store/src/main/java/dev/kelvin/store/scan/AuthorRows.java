package dev.kelvin.store.scan;

import dev.kelvin.proto.history.Author;
import dev.kelvin.store.model.LeaseExpiries;
import dev.kelvin.store.rocks.RowFormat;
import java.util.Optional;
import org.jspecify.annotations.NullMarked;
import org.rocksdb.ReadOptions;
import org.rocksdb.Slice;

/** Finds the authors of revisions. A row names the author of all revisions up to the next row. */
@NullMarked
public final class AuthorRows {
  private static final int MAX_SEARCHED_ROWS = 100_000;

  private final DatabaseSource source;

  /** The revisions whose author was found last. The end is exclusive. */
  private long firstRevision;

  private long endRevision;
  private Optional<Author> author = Optional.empty();

  public AuthorRows(DatabaseSource source) {
    this.source = source;
  }

  /** Returns empty for a revision before the last compaction, whose row may be gone. */
  public Optional<Author> of(long revision) {
    return revision < source.compact()
        ? Optional.empty()
        : ofHeld(revision).map(AuthorRows::inWords);
  }

  /** Returns the last revision in which a lease has expired; 0 if no recent row tells. */
  public long revisionOfExpiry(long lease) {
    try (var begin =
            new Slice(RowFormat.numbered(RowFormat.AUTHOR, Math.max(0, source.compact())));
        var options = new ReadOptions(source.options()).setIterateLowerBound(begin);
        var rows = source.db().newIterator(options)) {
      rows.seekForPrev(RowFormat.numbered(RowFormat.AUTHOR, source.revision()));
      for (int count = 0; rows.isValid() && count < MAX_SEARCHED_ROWS; count++, rows.prev()) {
        var found = JournalRows.parse(Author.parser(), rows.value());
        if (found.hasExpiry() && found.getExpiry().getLease() == lease) {
          return RowFormat.number(rows.key());
        }
      }
      RowIterator.check(rows);
      return 0;
    }
  }

  private static Author inWords(Author author) {
    if (!author.hasExpiry()) {
      return author;
    }
    var expiry = author.getExpiry();
    return author.toBuilder()
        .setExpiry(expiry.toBuilder().setExplanation(LeaseExpiries.explanation(expiry)))
        .build();
  }

  /** As {@link #of}, for a revision whose rows are known to be there. */
  Optional<Author> ofHeld(long revision) {
    if (revision < firstRevision || revision >= endRevision) {
      read(revision);
    }
    return author;
  }

  private void read(long revision) {
    try (var begin = new Slice(RowFormat.numbered(RowFormat.AUTHOR, 0));
        var options = new ReadOptions(source.options()).setIterateLowerBound(begin);
        var rows = source.db().newIterator(options)) {
      rows.seekForPrev(RowFormat.numbered(RowFormat.AUTHOR, revision));
      RowIterator.check(rows);
      if (rows.isValid()) {
        firstRevision = RowFormat.number(rows.key());
        author = Optional.of(JournalRows.parse(Author.parser(), rows.value()));
        rows.next();
      } else {
        firstRevision = 0;
        author = Optional.empty();
        rows.seek(RowFormat.numbered(RowFormat.AUTHOR, revision));
      }
      RowIterator.check(rows);
      boolean more = rows.isValid() && rows.key()[0] == RowFormat.AUTHOR;
      endRevision = more ? RowFormat.number(rows.key()) : Long.MAX_VALUE;
    }
  }
}
