package dev.kelvin.replica;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import dev.kelvin.raft.Membership;
import dev.kelvin.raft.RaftStatus;
import dev.kelvin.raft.SnapshotMeta;
import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.Test;

/** When a member that needs snapshots gets the next one; time is in ticks of 10 ms. */
class SnapshotScheduleTest {
  private static final int HOUR = 360_000;

  private final SnapshotSchedule snapshots = new SnapshotSchedule();

  private static RaftStatus status(long term, long match, RaftStatus.State state) {
    return status(term, match, state, 500);
  }

  private static RaftStatus status(long term, long match, RaftStatus.State state, long lastIndex) {
    var peer = new RaftStatus.Peer(2, false, match, match + 1, state, true);
    return new RaftStatus(
        1,
        RaftStatus.Role.LEADER,
        term,
        1,
        500,
        500,
        400,
        lastIndex,
        Membership.of(List.of(1L, 2L), List.of()),
        0,
        List.of(peer),
        true,
        true);
  }

  private static final RaftStatus BEHIND = status(3, 0, RaftStatus.State.SNAPSHOT);

  /** Sends a snapshot whenever one is due, for an hour; returns how many there were. */
  private int sentInAnHour(boolean arrives) {
    int sent = 0;
    snapshots.ask(2, BEHIND, 0);
    for (int now = 0; now < HOUR; now++) {
      if (!snapshots.takeDue(BEHIND, now).isEmpty()) {
        sent++;
        var meta = new SnapshotMeta(450, 3, BEHIND.membership());
        snapshots.add(new LoopMessage.SnapshotSent(2, 3, meta, arrives), now);
        snapshots.ask(2, BEHIND, now);
      }
    }
    return sent;
  }

  @Test
  void aSnapshotThatCannotBeInstalledIsResentWithBackOff() {
    int sent = sentInAnHour(true);
    assertTrue(sent > 100 && sent < 140, sent + " in an hour");
  }

  @Test
  void aSnapshotThatDoesNotArriveIsResentWithBackOff() {
    int sent = sentInAnHour(false);
    assertTrue(sent > 100 && sent < 140, sent + " in an hour");
  }

  @Test
  void aMemberThatInstalledItsLastSnapshotGetsTheNextAtOnce() {
    sentInAnHour(true);
    var installed = status(3, 450, RaftStatus.State.SNAPSHOT);
    snapshots.ask(2, installed, HOUR);
    assertEquals(List.of(2L), snapshots.takeDue(installed, HOUR));
  }

  @Test
  void aMemberThatTheLogCanServeGetsNoSnapshot() {
    snapshots.ask(2, BEHIND, 0);
    assertEquals(List.of(), snapshots.takeDue(status(3, 450, RaftStatus.State.REPLICATE), 0));
    assertEquals(List.of(), snapshots.takeDue(BEHIND, HOUR));
  }

  /** Returns the seconds for which the log is kept for a member that lacks 100,000 entries. */
  private int keptSeconds(int gainPerSecond) {
    snapshots.add(
        new LoopMessage.SnapshotSent(2, 3, new SnapshotMeta(450, 3, BEHIND.membership()), true), 0);
    var released = new ArrayList<Long>();
    int second = 0;
    while (released.isEmpty() && ++second < 3600) {
      var status =
          status(
              3,
              450 + (200L + gainPerSecond) * second,
              RaftStatus.State.REPLICATE,
              100_450 + 200L * second);
      snapshots.releaseWhoCaughtUp(status, 100L * second, _ -> {}, released::add);
    }
    return second;
  }

  @Test
  void theLogIsKeptUpToTheLastEntryWhileAMemberGainsOnTheLeader() {
    assertEquals(1000, keptSeconds(100));
    assertEquals(60, keptSeconds(-1));
  }
}
