package dev.kelvin.replica;

import static dev.kelvin.replica.SimulatedMember.LEADER;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import dev.kelvin.peer.PeerMessage;
import dev.kelvin.raft.Entry;
import dev.kelvin.raft.EntryKind;
import dev.kelvin.raft.Message.Heartbeat;
import dev.kelvin.raft.Message.InstallSnapshot;
import dev.kelvin.store.SimStoreDirectory;
import dev.kelvin.store.Store;
import dev.kelvin.store.model.StateMachine;
import dev.kelvin.store.rocks.StoreConfig;
import java.util.List;
import org.junit.jupiter.api.Test;

/** A follower that gets snapshots while it runs. */
class SnapshotArrivalTest {
  @Test
  void aSnapshotThatComesBeforeTheLogIsResetDoesNotPreventLaterOnes() {
    try (var leader = Store.open(new SimStoreDirectory(), StoreConfig.simulated());
        var follower = new SimulatedMember()) {
      var replica = follower.replica(_ -> {});
      var store = follower.store;
      replica.receive(new PeerMessage.Consensus(new Heartbeat(LEADER, 1, 1, 0, 0)));
      replica.raftStep();
      deliver(replica, leader, 1);
      replica.applyStep();
      replica.raftStep();
      assertEquals(1, store.applied().index());
      assertTrue(store.awaitsLog());
      deliver(replica, leader, 2);
      replica.logStep();
      replica.raftStep();
      assertEquals(2, follower.log.firstIndex());
      assertFalse(store.awaitsLog(), "a log that ends earlier has lost entries");
      deliver(replica, leader, 3);
      replica.applyStep();
      assertEquals(3, store.applied().index());
    }
  }

  /** Lets the leader apply the entry with this index, and its snapshot arrive. */
  private static void deliver(RaftReplica replica, Store leader, long index) {
    var entry = new Entry(index, 1, EntryKind.NOOP, new byte[0]);
    leader.apply(List.of(entry), StateMachine.Listener.NOBODY);
    var snapshot = leader.checkpoint();
    replica.receiveSnapshot(new InstallSnapshot(LEADER, 1, 1, snapshot.meta()), snapshot.path());
    replica.raftStep();
  }
}
