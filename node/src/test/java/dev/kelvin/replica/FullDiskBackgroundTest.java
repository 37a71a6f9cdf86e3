package dev.kelvin.replica;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import dev.kelvin.amnesia.WitnessFile;
import dev.kelvin.log.DurableLog;
import dev.kelvin.log.LogConfig;
import dev.kelvin.log.SimDisk;
import dev.kelvin.memory.Plans;
import dev.kelvin.peer.PeerMessage;
import dev.kelvin.peer.Transport;
import dev.kelvin.raft.HardState;
import dev.kelvin.raft.Message.InstallSnapshot;
import dev.kelvin.store.Feed;
import dev.kelvin.store.SimStoreDirectory;
import dev.kelvin.store.Store;
import dev.kelvin.store.model.Change;
import dev.kelvin.store.model.ChangeListener;
import dev.kelvin.store.model.ClusterState;
import dev.kelvin.store.model.NoSpaceException;
import dev.kelvin.store.model.StateMachine;
import dev.kelvin.store.model.StateMachine.Snapshot;
import dev.kelvin.store.rocks.StoreConfig;
import java.lang.reflect.Proxy;
import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;

/** The background work of a member whose disk has no space for a snapshot. */
class FullDiskBackgroundTest implements Transport {
  private static final int KEYS = 200;
  private static final long FOLLOWER = 2;
  private static final long LEASE = 7;

  private final Store store = Store.open(new SimStoreDirectory(), StoreConfig.simulated());
  private final DurableLog log =
      DurableLog.create(
          new SimDisk(1), new LogConfig(4 << 10, 1 << 10), new HardState(1, 1, 0), 0, 0);
  private final List<Long> truncations = new ArrayList<>();
  private final List<Long> receivers = new ArrayList<>();
  private NoSpaceException noSpace;

  /** A large command waits for disk space. Until it is complete, the store cannot be copied. */
  @BeforeEach
  void fill() {
    var feed = new Feed(store);
    feed.add(Feed.grant(LEASE, 60));
    for (int i = 0; i < KEYS; i++) {
      // Keys with different leases are deleted in steps, between which the disk can become full.
      feed.add(Feed.put("k%03d".formatted(i), "v".repeat(100), i % 2 * LEASE));
    }
    feed.add(Feed.compaction(KEYS));
    log.append(null, feed.apply());
    log.sync();
    store.flush();
    store.listen(
        new ChangeListener() {
          @Override
          public boolean wanted() {
            return false;
          }

          @Override
          public void changed(List<Change> changes, long revision) {
            throw new IllegalStateException("interrupted, as by a full disk");
          }
        });
    feed.add(Feed.delete("k", "l"));
    assertThrows(IllegalStateException.class, feed::apply);
    noSpace = assertThrows(NoSpaceException.class, store::checkpoint);
  }

  @AfterEach
  void close() {
    log.close();
    store.close();
  }

  private BackgroundLoop loop(StateMachine stateMachine) {
    var events = SimulatedMember.ignoredEvents();
    var space = new DiskSpace();
    return new BackgroundLoop(
        new ReplicaConfig(1, 77, 256, Plans.pool(1 << 20), 256, 100, 8 << 10, 0),
        log,
        WitnessFile.open(new SimDisk(1)),
        stateMachine,
        this,
        new Mailbox(256, 256),
        truncations::add,
        List::of,
        new SpaceWait(space, DiskSpace.Waiting.BACKGROUND, events),
        new SpaceWait(space, DiskSpace.Waiting.SNAPSHOT, events));
  }

  private static void work(BackgroundLoop loop) {
    for (int steps = 0; loop.step(); steps++) {
      assertTrue(steps < 100, "it finds work without end");
    }
  }

  @Test
  void theLogIsTruncatedAndCompactedRowsAreRemovedWhileASnapshotWaits() {
    assertTrue(store.hasHousekeeping());
    var loop = loop(store);
    loop.logGrown();
    loop.sendSnapshot(FOLLOWER, 1);
    work(loop);
    assertEquals(1, truncations.size());
    assertFalse(store.hasHousekeeping());
    assertFalse(loop.hasWork());
    assertEquals(List.of(), receivers);

    store.listen(ChangeListener.NOBODY);
    store.apply(List.of(), StateMachine.Listener.NOBODY);
    loop.spaceMayHaveCome();
    work(loop);
    assertEquals(List.of(FOLLOWER), receivers);
  }

  @Test
  void theLogIsTruncatedToWhatIsDurableIfThereIsNoSpaceForAFlush() {
    var full =
        (StateMachine)
            Proxy.newProxyInstance(
                StateMachine.class.getClassLoader(),
                new Class<?>[] {StateMachine.class},
                (_, method, arguments) -> {
                  if (method.getName().equals("flush")) {
                    throw noSpace;
                  }
                  return method.invoke(store, arguments);
                });
    var loop = loop(full);
    loop.logGrown();
    work(loop);
    assertEquals(List.of(KEYS + 2L), truncations);
  }

  @Override
  public void send(PeerMessage message) {
    throw new AssertionError("the background loop sends no messages");
  }

  @Override
  public void sendSnapshot(InstallSnapshot message, Snapshot snapshot, SnapshotSent done) {
    receivers.add(message.to());
    done.done(true);
  }

  @Override
  public void members(ClusterState cluster) {
    throw new AssertionError("the background loop changes no members");
  }
}
