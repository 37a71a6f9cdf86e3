package dev.kelvin.store.rocks;

import dev.kelvin.raft.TermHistory;
import dev.kelvin.store.model.AppliedTerms;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.Map;
import org.jspecify.annotations.NullMarked;
import org.jspecify.annotations.Nullable;

/** The row with the {@link AppliedTerms}. Only an entry that begins a term writes it. */
@NullMarked
public final class TermsRow {
  public static final byte[] KEY = RowFormat.meta("terms");

  private TermsRow() {}

  public static byte[] encode(AppliedTerms applied, long clusterId) {
    var terms = applied.history().terms();
    var row = ByteBuffer.allocate(Long.BYTES * (1 + 4 * terms.size())).putLong(clusterId);
    for (var term : terms) {
      row.putLong(term.firstIndex()).putLong(term.number()).putLong(term.id());
      row.putLong(applied.revisionBefore(term.firstIndex()));
    }
    return row.array();
  }

  /** Ignores a row that is out of date: a restore or an earlier release leaves it as it is. */
  public static AppliedTerms decode(byte @Nullable [] row, Meta meta) {
    var unknown = AppliedTerms.endingAt(meta.applied());
    if (row == null) {
      return unknown;
    }
    var bytes = ByteBuffer.wrap(row);
    long clusterId = bytes.getLong();
    var terms = new ArrayList<TermHistory.Term>();
    var revisions = new HashMap<Long, Long>();
    while (bytes.hasRemaining()) {
      terms.add(new TermHistory.Term(bytes.getLong(), bytes.getLong(), bytes.getLong()));
      revisions.put(terms.getLast().firstIndex(), bytes.getLong());
    }
    var history = new TermHistory(terms);
    return clusterId == meta.cluster().id() && history.endsIn(meta.applied().term())
        ? new AppliedTerms(history, Map.copyOf(revisions))
        : unknown;
  }
}
