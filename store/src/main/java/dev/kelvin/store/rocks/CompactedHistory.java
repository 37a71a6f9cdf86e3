package dev.kelvin.store.rocks;

import dev.kelvin.proto.journal.JournalState;
import dev.kelvin.store.model.RevisionSkips;
import java.nio.ByteBuffer;
import org.jspecify.annotations.NullMarked;
import org.jspecify.annotations.Nullable;

/**
 * Says for which compacted revisions the store has had all events. Only an ordinary compaction
 * writes this row. So it is out of date after anything else has raised the compacted revision: an
 * import, a migration, a failover, a restore or an earlier release. Then nothing is known.
 *
 * @param compact the compacted revision for which the row holds
 * @param firstRevision the store has had all events from here on
 * @param skips the skipped revisions among them, which the state row may have forgotten
 */
@NullMarked
public record CompactedHistory(long compact, long firstRevision, RevisionSkips skips) {
  public static final byte[] ROW = RowFormat.meta("compacted");

  private static CompactedHistory unknown(long compact) {
    return new CompactedHistory(compact, compact + 1, RevisionSkips.NONE);
  }

  public static CompactedHistory decode(byte @Nullable [] row) {
    if (row == null) {
      return unknown(Meta.START.compact());
    }
    var bytes = ByteBuffer.wrap(row);
    long compact = bytes.getLong();
    long firstRevision = bytes.getLong();
    var skips = JournalState.newBuilder();
    while (bytes.hasRemaining()) {
      skips.addSkipsBuilder().setLastRevision(bytes.getLong()).setNextRevision(bytes.getLong());
    }
    return new CompactedHistory(compact, firstRevision, RevisionSkips.of(skips.build()));
  }

  /** Returns what this tells about a store with a compacted revision. */
  public CompactedHistory ifAt(long compactRevision) {
    return compact == compactRevision ? this : unknown(compactRevision);
  }

  /** Returns the row after an ordinary compaction of a store that has these skips. */
  public CompactedHistory after(long compaction, RevisionSkips ofStore) {
    var known = JournalState.newBuilder().addAllSkips(skips.all());
    long unknown = firstRevision - 1;
    for (var skip : ofStore.all()) {
      if (skip.getLastRevision() < compaction && !skips.all().contains(skip)) {
        unknown = RevisionSkips.add(known, unknown, skip.getLastRevision(), skip.getNextRevision());
      }
    }
    return new CompactedHistory(compaction, unknown + 1, RevisionSkips.of(known.build()));
  }

  public byte[] encode() {
    var bytes = ByteBuffer.allocate(2 * Long.BYTES * (1 + skips.all().size()));
    bytes.putLong(compact).putLong(firstRevision);
    skips
        .all()
        .forEach(skip -> bytes.putLong(skip.getLastRevision()).putLong(skip.getNextRevision()));
    return bytes.array();
  }
}
