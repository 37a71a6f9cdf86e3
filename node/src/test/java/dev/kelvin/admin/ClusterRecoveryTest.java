package dev.kelvin.admin;

import static org.junit.jupiter.api.Assertions.assertEquals;

import com.google.protobuf.ByteString;
import dev.kelvin.config.StorageSettings;
import dev.kelvin.datadir.DataDirectory;
import dev.kelvin.datadir.Identity;
import dev.kelvin.datadir.Storage;
import dev.kelvin.log.FileDisk;
import dev.kelvin.proto.etcdserverpb.PutRequest;
import dev.kelvin.proto.etcdserverpb.RangeRequest;
import dev.kelvin.proto.etcdserverpb.RangeResponse;
import dev.kelvin.raft.Entry;
import dev.kelvin.raft.EntryKind;
import dev.kelvin.raft.HardState;
import dev.kelvin.runtime.StartRefusalTest;
import dev.kelvin.store.Cursors;
import dev.kelvin.store.command.CommandCodec;
import dev.kelvin.store.command.CommandKind;
import dev.kelvin.store.command.MemberChangeCodec;
import dev.kelvin.store.model.Member;
import dev.kelvin.store.model.MemberChange;
import dev.kelvin.store.model.Outcome;
import dev.kelvin.store.model.StateMachine;
import dev.kelvin.store.rocks.FileStoreDirectory;
import java.nio.file.Path;
import java.util.List;
import java.util.Optional;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** A survivor that was told to go on alone. */
class ClusterRecoveryTest {
  private static final long OLD = 0xc1;
  private static final long NEW = 0xc2;
  private static final long MEMBER = 0xa1;

  /** Last entry of the snapshot; its store has it, its log does not. */
  private static final long SNAPSHOT = 10;

  @TempDir Path parent;

  private static Entry put(long index, long term, String value) {
    var key = ByteString.copyFromUtf8("k" + index);
    var put = PutRequest.newBuilder().setKey(key).setValue(ByteString.copyFromUtf8(value)).build();
    var command = CommandCodec.standard().encode(CommandKind.PUT, 1, 2, 3, put.toByteArray());
    return new Entry(index, term, EntryKind.COMMAND, command);
  }

  private static Entry change(long index, long term, MemberChange change) {
    var payload = MemberChangeCodec.encode(change);
    var command = CommandCodec.standard().encode(CommandKind.MEMBER, 1, 2, 3, payload);
    return new Entry(index, term, EntryKind.MEMBERSHIP, command);
  }

  private static Member founder(DataDirectory directory) {
    return new Member(
        MEMBER, "n1", List.of(), List.of(), false, directory.identity().incarnation(), 1);
  }

  /** Founds the old cluster. Returns the identity with which its recovery begins. */
  private static Identity found(DataDirectory directory, StorageSettings storage) {
    var first = founder(directory);
    directory.clear(first.incarnation());
    Storage.found(directory, storage, OLD, first, Optional.empty());
    return Identity.founder(first.incarnation(), OLD, MEMBER).recoveringTo(NEW, 0);
  }

  /**
   * The survivor had died in the midst of an install.
   *
   * @param logLast the log ends before the snapshot, or goes on behind it with what another leader
   *     never committed
   */
  @ParameterizedTest
  @ValueSource(longs = {5, 13})
  void aRecoveredMemberHasTheSnapshotsDataAndNothingElse(long logLast) {
    var config = StartRefusalTest.config(parent.resolve("n1"));
    var storage = config.storage();
    try (var directory = DataDirectory.open(config.dataDirectory())) {
      var identity = found(directory, storage);
      try (var log = Storage.openLog(new FileDisk(directory.raft()), storage);
          var store = Storage.openStore(FileStoreDirectory.open(directory.store()), storage)) {
        store.apply(log.entries(1, 2, Long.MAX_VALUE), StateMachine.Listener.NOBODY);
        for (long i = 2; i <= logLast; i++) {
          log.append(new HardState(2, 0, 1), List.of(put(i, 2, "never committed")));
        }
        log.sync();
        for (long i = 2; i <= SNAPSHOT; i++) {
          store.apply(List.of(put(i, 3, "committed")), StateMachine.Listener.NOBODY);
        }
      }

      ClusterRecovery.complete(directory, storage, identity);

      try (var store = Storage.openStore(FileStoreDirectory.open(directory.store()), storage)) {
        assertEquals(NEW, store.cluster().id());
        assertEquals(SNAPSHOT + 1, store.applied().index());
        var all =
            RangeRequest.newBuilder()
                .setKey(ByteString.copyFromUtf8("k"))
                .setRangeEnd(ByteString.copyFromUtf8("l"))
                .build();
        var found = (RangeResponse) ((Outcome.Done) Cursors.range(store, all)).response();
        assertEquals(SNAPSHOT - 1, found.getKvsCount());
        for (var kv : found.getKvsList()) {
          assertEquals("committed", kv.getValue().toStringUtf8());
        }
      }
    }
  }

  /** A member that stopped before the last entry would find another cluster's ID in its store. */
  @Test
  void aMemberThatJoinsDoesNotGetTheLogOfTheOldCluster() {
    var config = StartRefusalTest.config(parent.resolve("n1"));
    var storage = config.storage();
    try (var directory = DataDirectory.open(config.dataDirectory())) {
      var identity = found(directory, storage);
      ClusterRecovery.complete(directory, storage, identity);
      try (var log = Storage.openLog(new FileDisk(directory.raft()), storage)) {
        assertEquals(log.lastIndex() + 1, log.firstIndex());
      }
    }
  }

  @Test
  void aSurvivorWhoseRemovalWasUnderWayGoesOnAlone() {
    var config = StartRefusalTest.config(parent.resolve("n1"));
    var storage = config.storage();
    try (var directory = DataDirectory.open(config.dataDirectory())) {
      var identity = found(directory, storage);
      try (var log = Storage.openLog(new FileDisk(directory.raft()), storage)) {
        var second = new Member(0xa2, "n2", List.of(), List.of(), false, 9, 1);
        log.append(
            new HardState(2, 0, 2),
            List.of(
                change(2, 2, new MemberChange.Add(second)),
                change(3, 2, new MemberChange.Remove(MEMBER)),
                put(4, 2, "behind the removal")));
        log.sync();
      }

      ClusterRecovery.complete(directory, storage, identity);
      // The process may have died before it saved that the recovery is complete.
      ClusterRecovery.complete(directory, storage, identity);

      try (var log = Storage.openLog(new FileDisk(directory.raft()), storage);
          var store = Storage.openStore(FileStoreDirectory.open(directory.store()), storage)) {
        assertEquals(NEW, store.cluster().id());
        assertEquals(List.of(founder(directory)), store.cluster().members());
        assertEquals(2, store.revision());
        // A member that joins must not get the removal from the log.
        assertEquals(store.applied().index() + 1, log.firstIndex());
      }
    }
  }
}
