package dev.kelvin.replica;

import dev.kelvin.raft.RaftStatus;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.function.Consumer;
import java.util.function.LongConsumer;

/**
 * Decides when a leader sends snapshots to the members that need one, and how long it keeps its log
 * for these members.
 *
 * <p>A snapshot has failed if it did not bring the member up to its index, because it did not
 * arrive or could not be installed. The next snapshot for this member then has to wait. The wait
 * doubles with each failure in a row, because every snapshot costs a flush and the transfer of all
 * data.
 *
 * <p>After a snapshot was sent, the log is kept until the member has caught up, or has not gained
 * on the leader for some time. Otherwise the log could be truncated past the snapshot while the
 * member installs it. Then the member would need another snapshot, and this could repeat forever.
 */
final class SnapshotSchedule {
  /** In ticks of 10 ms, like the next two constants. */
  private static final long FIRST_WAIT = 20;

  private static final long MAX_WAIT = 3000;
  private static final long MAX_CATCH_UP = 3000;

  /**
   * The last snapshot that was sent to a member. If it failed, the next one waits for {@code pause}
   * ticks.
   */
  private record Attempt(long term, long index, long pause) {}

  /** By the tick {@code until}, the member must lack fewer entries than {@code lag}. */
  private record CatchingUp(long term, long until, long lag) {}

  /** By member, the tick at which its next snapshot is due. */
  private final Map<Long, Long> due = new HashMap<>();

  private final Map<Long, Attempt> attempts = new HashMap<>();
  private final Map<Long, CatchingUp> catchingUp = new HashMap<>();

  /** Schedules a snapshot that the core has requested for a member. */
  void ask(long to, RaftStatus status, long now) {
    var last = attempts.get(to);
    if (last != null && installed(last, to, status)) {
      attempts.remove(to);
      last = null;
    }
    due.put(to, last == null ? now : now + last.pause);
  }

  /**
   * Whether the member is known to have installed the snapshot. In another term this is not known.
   */
  private static boolean installed(Attempt attempt, long member, RaftStatus status) {
    return attempt.term == status.term()
        && status.peers().stream()
            .anyMatch(peer -> peer.member() == member && peer.match() >= attempt.index);
  }

  /** Called when a snapshot was sent, or could not be sent. */
  void add(LoopMessage.SnapshotSent sent, long now) {
    var last = attempts.get(sent.to());
    long pause = last == null ? FIRST_WAIT : Math.min(2 * last.pause, MAX_WAIT);
    attempts.put(sent.to(), new Attempt(sent.term(), sent.snapshot().index(), pause));
    long until = sent.success() ? now + MAX_CATCH_UP : now;
    catchingUp.put(
        sent.to(), new CatchingUp(sent.term(), until, sent.success() ? Long.MAX_VALUE : 0));
  }

  /**
   * Removes and returns the members whose snapshot is due. Members that no longer need a snapshot
   * are removed, but not returned.
   */
  List<Long> takeDue(RaftStatus status, long now) {
    if (due.isEmpty()) {
      return List.of();
    }
    due.keySet().removeIf(to -> !waits(to, status));
    var taken = due.keySet().stream().filter(to -> due.get(to) <= now).sorted().toList();
    taken.forEach(due::remove);
    return taken;
  }

  private static boolean waits(long member, RaftStatus status) {
    return status.peers().stream()
        .anyMatch(peer -> peer.member() == member && peer.state() == RaftStatus.State.SNAPSHOT);
  }

  /**
   * @param status current status of this replica
   * @param advance called with each member that is catching up
   * @param release called with each member for which the log no longer has to be kept
   */
  void releaseWhoCaughtUp(
      RaftStatus status, long now, Consumer<RaftStatus.Peer> advance, LongConsumer release) {
    for (long member : List.copyOf(catchingUp.keySet())) {
      status.peers().stream()
          .filter(peer -> peer.member() == member && catchesUp(peer, status, now))
          .findAny()
          .ifPresentOrElse(
              advance,
              () -> {
                catchingUp.remove(member);
                release.accept(member);
              });
    }
  }

  private boolean catchesUp(RaftStatus.Peer peer, RaftStatus status, long now) {
    var state = catchingUp.get(peer.member());
    long lag = status.lastIndex() - peer.match();
    if (now >= state.until && lag < state.lag && peer.active()) {
      state = new CatchingUp(state.term, now + MAX_CATCH_UP, lag);
      catchingUp.put(peer.member(), state);
    }
    // Even a few entries can be larger than what the log would keep.
    return state.term == status.term() && now < state.until && lag > 0;
  }
}
