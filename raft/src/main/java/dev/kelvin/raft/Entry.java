package dev.kelvin.raft;

/**
 * One entry of the replicated log. The core never reads {@code data}. The array is shared, not
 * copied, and must not be modified after the entry is created.
 *
 * @param index position in the log, starting at 1
 * @param term term of the leader that created the entry
 * @param kind kind of the entry
 * @param data encoded command; for {@link EntryKind#NOOP} empty, or the ID of the term ({@link
 *     TermHistory})
 */
public record Entry(long index, long term, EntryKind kind, byte[] data) {
  /** Bytes that every limit counts for an entry in addition to its data. */
  public static final int OVERHEAD = 32;

  /** Size in bytes, as limits and flow control count it. */
  public int size() {
    return data.length + OVERHEAD;
  }
}
