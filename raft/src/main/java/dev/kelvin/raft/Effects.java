package dev.kelvin.raft;

import java.util.List;

/**
 * What the caller has to do after a batch of inputs. The caller may start all parts at the same
 * time. It must keep the order within each part, and the order of successive {@code Effects}.
 *
 * @param messages messages to send now; they may get lost
 * @param persist what to write and sync, or null
 * @param committed entries to apply, in this order; all of them are persisted on this replica
 * @param reads linearizable reads that are decided
 * @param snapshotsTo members that need a snapshot. The {@link Message.InstallSnapshot} carries the
 *     term that {@link Raft#term} returns when these effects are taken, even if it is sent much
 *     later. The caller reports the outcome with {@link Raft#snapshotSent}.
 * @param install snapshot that must replace the state machine and the log, or null. The transport
 *     has delivered its files together with the message. The caller reports the outcome with {@link
 *     Raft#snapshotInstalled} or {@link Raft#snapshotFailed}. Everything in {@code persist} of
 *     these and later effects must be written after the installation.
 */
public record Effects(
    List<Message> messages,
    Persist persist,
    List<Entry> committed,
    List<ReadState> reads,
    List<Long> snapshotsTo,
    SnapshotMeta install) {

  /**
   * A write. The hard state and the entries are written in one go. When they are durable, the
   * messages are sent.
   *
   * @param hardState null if unchanged. Its commit index may refer to one of {@code entries}, and
   *     must then not survive a crash without that entry.
   * @param entries entries to append. If the log already has an entry at the first index, that
   *     entry and all entries after it are replaced.
   * @param after messages that promise something that these or earlier effects write. They must be
   *     sent only when all of that is durable. A message that is addressed to this member itself is
   *     a candidate's own vote. It must be passed to {@link Raft#step} instead.
   */
  public record Persist(HardState hardState, List<Entry> entries, List<Message> after) {}

  /**
   * The outcome of a read.
   *
   * @param context the number that was passed to {@link Raft#readIndex}
   * @param index the read is linearizable once entries up to this index are applied. -1 means that
   *     the read was not confirmed: ask again with a new context. The index may not be committed
   *     yet. If a later leader drops that entry, the caller should ask again, too.
   */
  public record ReadState(long context, long index) {}

  public boolean isEmpty() {
    return messages.isEmpty()
        && persist == null
        && committed.isEmpty()
        && reads.isEmpty()
        && snapshotsTo.isEmpty()
        && install == null;
  }
}
