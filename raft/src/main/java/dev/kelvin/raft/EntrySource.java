package dev.kelvin.raft;

import java.util.List;

/**
 * The persisted log, as the core reads it. The core's thread may call these methods while another
 * thread appends.
 */
public interface EntrySource {
  /** Lowest index that {@link #entries} can return; {@code lastIndex() + 1} if the log is empty. */
  long firstIndex();

  /** Highest index in the log; {@code firstIndex() - 1} if the log is empty. */
  long lastIndex();

  /**
   * Term of an entry.
   *
   * @param index an index from {@code firstIndex() - 1} to {@code lastIndex()}. The term of {@code
   *     firstIndex() - 1} is known although a snapshot or a truncation has removed that entry.
   * @throws CompactedException if the index is below {@code firstIndex() - 1}
   */
  long term(long index);

  /**
   * Entries from {@code from} (inclusive) to {@code to} (exclusive). The list ends earlier if the
   * sizes would exceed {@code maxBytes} in total, but it contains at least one entry.
   *
   * @throws CompactedException if {@code from} is below {@link #firstIndex()}
   */
  List<Entry> entries(long from, long to, long maxBytes);
}
