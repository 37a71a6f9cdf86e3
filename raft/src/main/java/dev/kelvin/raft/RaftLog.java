package dev.kelvin.raft;

import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.List;

/**
 * The log as the core sees it. It consists of the persisted entries in an {@link EntrySource} and a
 * tail of entries that are not known to be persisted yet. At any time {@code applied <= applying <=
 * commit <= last}.
 *
 * <p>A write is acknowledged with the term and index of its last entry. This pair must name exactly
 * one write. Therefore a write that replaces entries is handed out only after the writes of the
 * replaced entries are done. Otherwise an entry (index, term) could be written, replaced and
 * written again, and the acknowledgement of the first write would be taken for that of the second.
 */
final class RaftLog {
  /**
   * A write in progress. {@code mark} is a value of the caller, which gets it back when the write
   * is done.
   */
  private record Write(long term, long index, long mark) {}

  private record Batch(long lastIndex, long bytes) {}

  private final EntrySource source;
  private final ArrayList<Entry> tail = new ArrayList<>();
  private final ArrayDeque<Write> writes = new ArrayDeque<>();
  private final ArrayDeque<Batch> batches = new ArrayDeque<>();

  /** Index of the tail's first entry. All entries below it are persisted. */
  private long offset;

  /**
   * Term of the last persisted entry. It is kept here because the source may no longer know it:
   * when a snapshot is installed, the source is replaced before this object is informed.
   */
  private long persistedTerm;

  /** Index of the first entry that was not handed out for writing yet. */
  private long unwritten;

  /**
   * Whether replaced entries are still being written. Until that is done, no write is handed out.
   */
  private boolean held;

  private long commit;
  private long applying;
  private long applied;
  private long applyingBytes;

  /** Index up to which the committed entries were searched for membership changes. */
  private long searched;

  /** Index of the last membership change found by this search. */
  private long lastMembership;

  private TermHistory terms;

  /**
   * @param appliedTerms the terms of the entries up to {@code applied}
   */
  RaftLog(EntrySource source, long commit, long applied, TermHistory appliedTerms) {
    this.source = source;
    this.offset = source.lastIndex() + 1;
    this.persistedTerm = source.term(source.lastIndex());
    this.unwritten = offset;
    if (applied > source.lastIndex() || applied + 1 < source.firstIndex()) {
      throw new IllegalStateException(
          "applied up to "
              + applied
              + ", but the log holds "
              + source.firstIndex()
              + " to "
              + source.lastIndex());
    }
    if (commit > source.lastIndex()) {
      throw new IllegalStateException(
          "committed up to " + commit + ", but the log ends at " + source.lastIndex());
    }
    this.commit = Math.max(commit, applied);
    this.applying = applied;
    this.applied = applied;
    this.searched = applied;
    terms = appliedTerms;
    for (long index = applied + 1; index < offset; index++) {
      if (source.term(index) != source.term(index - 1)) {
        terms = terms.with(source.entries(index, index + 1, 1).getFirst());
      }
    }
  }

  /** A new object after each change. */
  TermHistory terms() {
    return terms;
  }

  long firstIndex() {
    return source.firstIndex();
  }

  long lastIndex() {
    return offset + tail.size() - 1;
  }

  long lastTerm() {
    return tail.isEmpty() ? persistedTerm : tail.getLast().term();
  }

  /** All entries up to this index are known to be persisted. */
  long persistedIndex() {
    return offset - 1;
  }

  long commit() {
    return commit;
  }

  long applied() {
    return applied;
  }

  /**
   * Term of an entry.
   *
   * @throws CompactedException if the entry is no longer in the log
   */
  long term(long index) {
    if (index > lastIndex()) {
      throw new IllegalStateException("no entry " + index + " in a log up to " + lastIndex());
    }
    return index >= offset ? tail.get((int) (index - offset)).term() : source.term(index);
  }

  boolean matches(long index, long term) {
    if (index > lastIndex()) {
      return false;
    }
    try {
      return term(index) == term;
    } catch (CompactedException gone) {
      return false;
    }
  }

  /**
   * Whether a log that ends with this entry is at least as up-to-date as this log (Raft paper,
   * 5.4.1).
   */
  boolean upToDate(long otherLastIndex, long otherLastTerm) {
    long term = lastTerm();
    return otherLastTerm > term || (otherLastTerm == term && otherLastIndex >= lastIndex());
  }

  /**
   * Highest index at or below {@code index} whose term is at most {@code term}. Above it, this log
   * cannot agree with a log that has an entry of {@code term} at {@code index}. This is the fast
   * back-up of etcd-io/raft (Raft paper, end of 5.3).
   */
  long lastIndexOfTermAtMost(long index, long term) {
    long i = Math.min(index, lastIndex());
    try {
      while (i > 0 && term(i) > term) {
        i--;
      }
    } catch (CompactedException gone) {
      return i;
    }
    return i;
  }

  /** Term of an entry; 0 if the entry is no longer in the log. */
  long termOrZero(long index) {
    try {
      return term(index);
    } catch (CompactedException gone) {
      return 0;
    }
  }

  /**
   * Entries from {@code from} on, limited to {@code maxBytes} in total. If there are any, the list
   * contains at least one.
   *
   * @throws CompactedException if the first entry is no longer in the log
   */
  List<Entry> entries(long from, long maxBytes) {
    if (from > lastIndex()) {
      return List.of();
    }
    if (from >= offset) {
      return fromTail((int) (from - offset), maxBytes, true);
    }
    List<Entry> persisted = source.entries(from, offset, maxBytes);
    if (tail.isEmpty() || from + persisted.size() < offset) {
      return persisted;
    }
    long left = maxBytes;
    for (Entry entry : persisted) {
      left -= entry.size();
    }
    List<Entry> rest = fromTail(0, left, false);
    if (rest.isEmpty()) {
      return persisted;
    }
    var all = new ArrayList<Entry>(persisted.size() + rest.size());
    all.addAll(persisted);
    all.addAll(rest);
    return all;
  }

  private List<Entry> fromTail(int begin, long maxBytes, boolean atLeastOne) {
    long bytes = 0;
    int end = begin;
    while (end < tail.size()) {
      bytes += tail.get(end).size();
      if (bytes > maxBytes && !(atLeastOne && end == begin)) {
        break;
      }
      end++;
    }
    return end == begin ? List.of() : new ArrayList<>(tail.subList(begin, end));
  }

  /** Appends an entry. Its index must follow the last one. */
  void append(Entry entry) {
    if (entry.index() != lastIndex() + 1 || entry.term() < lastTerm()) {
      throw new IllegalStateException(
          "entry " + entry.index() + " of term " + entry.term() + " after " + describeLast());
    }
    tail.add(entry);
    terms = terms.with(entry);
  }

  /**
   * Appends entries of a leader. They must follow an entry on which both logs agree. Entries that
   * this log already has are kept. From the first conflict on, all entries are replaced (Raft
   * paper, 5.3).
   */
  void appendAfterMatch(List<Entry> entries) {
    for (int i = 0; i < entries.size(); i++) {
      Entry entry = entries.get(i);
      if (!matches(entry.index(), entry.term())) {
        if (entry.index() <= lastIndex()) {
          truncate(entry.index());
        }
        for (Entry added : entries.subList(i, entries.size())) {
          append(added);
        }
        return;
      }
    }
  }

  /** Drops the entries from an index on. The persisted log keeps them until others replace them. */
  void truncate(long from) {
    if (from <= commit) {
      throw new IllegalStateException(
          "entry " + from + " conflicts, but entries up to " + commit + " are committed");
    }
    if (!writes.isEmpty() && writes.peekLast().index() >= from) {
      held = true;
    }
    if (from >= offset) {
      tail.subList((int) (from - offset), tail.size()).clear();
    } else {
      tail.clear();
      offset = from;
      persistedTerm = source.term(from - 1);
    }
    unwritten = Math.min(unwritten, from);
    terms = terms.before(from);
  }

  /** Raises the commit index; never lowers it. */
  void commitTo(long index) {
    if (index <= commit) {
      return;
    }
    if (index > lastIndex()) {
      throw LostEntriesException.ofFollower(index, lastIndex());
    }
    commit = index;
  }

  /** Whether no write may be handed out because replaced entries are still being written. */
  boolean held() {
    return held;
  }

  boolean hasUnwritten() {
    return unwritten <= lastIndex();
  }

  /** Whether no entry is waiting to be written or is being written. */
  boolean quiet() {
    return !hasUnwritten() && writes.isEmpty();
  }

  /** Hands out the entries to write. {@link #persisted} returns the mark when they are durable. */
  List<Entry> takeUnwritten(long mark) {
    if (held || !hasUnwritten()) {
      return List.of();
    }
    var taken = new ArrayList<>(tail.subList((int) (unwritten - offset), tail.size()));
    Entry last = taken.getLast();
    unwritten = last.index() + 1;
    writes.add(new Write(last.term(), last.index(), mark));
    return taken;
  }

  /**
   * Called when the write that ended with this entry is durable, and all writes before it.
   *
   * @return the mark of the write; -1 if no such write is in progress
   */
  long persisted(long term, long index) {
    boolean known = false;
    for (Write write : writes) {
      if (write.index() == index && write.term() == term) {
        known = true;
        break;
      }
    }
    if (!known) {
      return -1;
    }
    Write write;
    do {
      write = writes.remove();
    } while (write.index() != index || write.term() != term);
    if (writes.isEmpty()) {
      held = false;
    }
    long upTo = Math.min(index, unwritten - 1);
    if (upTo >= offset) {
      var persisted = tail.subList(0, (int) (upTo - offset + 1));
      persistedTerm = persisted.getLast().term();
      persisted.clear();
      offset = upTo + 1;
    }
    return write.mark();
  }

  /**
   * Hands out the committed entries to apply next. They are persisted. Their number is limited by
   * the bytes that are still being applied.
   */
  List<Entry> takeCommitted(long maxApplyingBytes) {
    long end = Math.min(commit, persistedIndex());
    if (applying >= end || (applyingBytes > 0 && applyingBytes >= maxApplyingBytes)) {
      return List.of();
    }
    List<Entry> taken =
        source.entries(applying + 1, end + 1, Math.max(1, maxApplyingBytes - applyingBytes));
    long bytes = 0;
    for (Entry entry : taken) {
      if (entry.index() != ++applying) {
        throw new IllegalStateException("asked for entry " + applying + ", got " + entry.index());
      }
      bytes += entry.size();
      if (applying > searched) {
        note(entry);
      }
    }
    applyingBytes += bytes;
    batches.add(new Batch(applying, bytes));
    return taken;
  }

  /** Whether {@link #takeCommitted} left entries behind because of its limit. */
  boolean holdsCommitted() {
    return applying < Math.min(commit, persistedIndex());
  }

  /**
   * Called when all entries up to this index are applied. An index that is already known is
   * ignored.
   */
  void appliedTo(long index) {
    if (index > applying) {
      throw new IllegalStateException(
          "applied " + index + ", but only entries up to " + applying + " were handed out");
    }
    if (index > applied) {
      applied = index;
      while (!batches.isEmpty() && batches.peek().lastIndex() <= index) {
        applyingBytes -= batches.remove().bytes();
      }
    }
  }

  /**
   * Whether a committed membership change is not applied yet. A member that campaigns without that
   * change could win with votes that are no longer a majority.
   */
  boolean membershipUnapplied() {
    commitSupersededMemberships();
    while (searched < commit) {
      for (Entry entry : entries(searched + 1, 1 << 20)) {
        if (entry.index() > commit) {
          break;
        }
        note(entry);
      }
    }
    return lastMembership > applied;
  }

  /**
   * Commits all membership changes in the log except the last one. They are committed, because a
   * leader proposes a change only after it has applied the previous one. After a torn write, the
   * log may contain such changes without the commit index that was written with them.
   */
  private void commitSupersededMemberships() {
    long previous = 0;
    for (long next = commit + 1; next <= lastIndex(); ) {
      for (Entry entry : entries(next, 1 << 20)) {
        if (entry.kind() == EntryKind.MEMBERSHIP) {
          commitTo(previous);
          previous = entry.index();
        }
        next = entry.index() + 1;
      }
    }
  }

  private void note(Entry entry) {
    searched = entry.index();
    if (entry.kind() == EntryKind.MEMBERSHIP) {
      lastMembership = entry.index();
    }
  }

  /** Called when a snapshot has replaced the state machine and the persisted log. */
  void restore(SnapshotMeta snapshot, TermHistory snapshotTerms) {
    if (!quiet() || snapshot.index() <= commit) {
      throw new IllegalStateException(
          "snapshot at " + snapshot.index() + " installed over a log committed up to " + commit);
    }
    tail.clear();
    offset = snapshot.index() + 1;
    terms = snapshotTerms;
    persistedTerm = snapshot.term();
    unwritten = offset;
    commit = snapshot.index();
    applying = snapshot.index();
    applied = snapshot.index();
    searched = snapshot.index();
    applyingBytes = 0;
    batches.clear();
  }

  private String describeLast() {
    return "(" + lastIndex() + ", term " + lastTerm() + ")";
  }
}
