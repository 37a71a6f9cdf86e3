package dev.kelvin.admin;

import dev.kelvin.amnesia.WitnessFile;
import dev.kelvin.config.StorageSettings;
import dev.kelvin.datadir.DataCheck;
import dev.kelvin.datadir.DataDirectory;
import dev.kelvin.datadir.Identity;
import dev.kelvin.datadir.Storage;
import dev.kelvin.log.DurableLog;
import dev.kelvin.log.FileDisk;
import dev.kelvin.proto.amnesia.WitnessRecord;
import dev.kelvin.raft.Entry;
import dev.kelvin.raft.EntryKind;
import dev.kelvin.raft.HardState;
import dev.kelvin.replica.RaftReplica;
import dev.kelvin.store.Store;
import dev.kelvin.store.command.CommandCodec;
import dev.kelvin.store.command.CommandKind;
import dev.kelvin.store.command.MemberChangeCodec;
import dev.kelvin.store.model.ClusterState;
import dev.kelvin.store.model.MemberChange;
import dev.kelvin.store.model.Members;
import dev.kelvin.store.model.StateMachine;
import dev.kelvin.store.rocks.FileStoreDirectory;
import java.util.List;

/**
 * Makes the survivor of a lost quorum the only voter of a cluster with a new ID. No process may use
 * its log and store meanwhile. All entries of the log count as committed, because nothing else is
 * left of what the cluster may have acknowledged. Each step can be repeated after a crash.
 */
public final class ClusterRecovery {
  private static final long BATCH_BYTES = 4 << 20;

  private ClusterRecovery() {}

  /**
   * @param identity must contain {@link Identity#recovering} and be durable
   */
  public static void complete(
      DataDirectory directory, StorageSettings settings, Identity identity) {
    try (var store =
            DataCheck.open(
                directory.store(),
                () -> Storage.openStore(FileStoreDirectory.open(directory.store()), settings));
        var log = Storage.openLog(new FileDisk(directory.raft()), settings)) {
      if (store.cluster().id() != identity.recovering()) {
        RaftReplica.align(log, store.applied());
        append(log, identity);
        apply(log, store, identity.memberId());
        store.flush();
      }
      if (store.cluster().id() != identity.recovering()) {
        throw new IllegalStateException(
            "member %016x is not in its own log: nothing to recover from"
                .formatted(identity.memberId()));
      }
      // Members that join later must get a snapshot. From the log they would apply the ID of the
      // old cluster, and maybe a removal of the survivor.
      log.reset(store.applied().index(), store.applied().term());
    }
    try (var witnessFile = WitnessFile.open(new FileDisk(directory.raft()))) {
      // The survivor has promised nothing to the new cluster.
      witnessFile.save(WitnessRecord.getDefaultInstance());
    }
    if (identity.bump() != 0) {
      // A repetition after a crash skips more revisions, which does no harm.
      Storage.bump(directory, settings, identity.bump());
    }
  }

  /** Returns the members as a recovery would find them, and changes nothing. */
  public static ClusterState membersAtEnd(DurableLog log, Store store, long survivor) {
    var cluster = store.cluster();
    long next = store.applied().index() + 1;
    while (next <= log.lastIndex()) {
      for (var entry : log.entries(next, log.lastIndex() + 1, BATCH_BYTES)) {
        if (entry.kind() == EntryKind.MEMBERSHIP && !removes(entry, survivor)) {
          cluster = Members.apply(cluster, change(entry)).cluster();
        }
        next++;
      }
    }
    return cluster;
  }

  private static void append(DurableLog log, Identity identity) {
    var recover = new MemberChange.Recover(identity.recovering(), identity.memberId());
    var last = log.lastIndex();
    long term = Math.max(log.hardState().term(), log.term(last));
    boolean done =
        last >= log.firstIndex()
            && log.entries(last, last + 1, Long.MAX_VALUE).getFirst() instanceof Entry entry
            && entry.kind() == EntryKind.MEMBERSHIP
            && change(entry).equals(recover);
    if (done) {
      log.append(new HardState(term, identity.memberId(), last), List.of());
    } else {
      var command =
          CommandCodec.standard()
              .encode(
                  CommandKind.MEMBER, identity.memberId(), 0, 0, MemberChangeCodec.encode(recover));
      var entry = new Entry(last + 1, term + 1, EntryKind.MEMBERSHIP, command);
      log.append(new HardState(term + 1, identity.memberId(), last + 1), List.of(entry));
    }
    log.sync();
  }

  /**
   * Applies the whole log, except a removal of the survivor. The log may end with one that the
   * survivor has not applied, because it does not know whether the others have committed it.
   */
  private static void apply(DurableLog log, Store store, long survivor) {
    while (store.applied().index() < log.lastIndex()) {
      var entries = log.entries(store.applied().index() + 1, log.lastIndex() + 1, BATCH_BYTES);
      store.apply(
          entries.stream().map(e -> removes(e, survivor) ? empty(e) : e).toList(),
          StateMachine.Listener.NOBODY);
    }
  }

  private static Entry empty(Entry replaced) {
    return new Entry(replaced.index(), replaced.term(), EntryKind.NOOP, new byte[0]);
  }

  private static boolean removes(Entry entry, long member) {
    return entry.kind() == EntryKind.MEMBERSHIP
        && change(entry).equals(new MemberChange.Remove(member));
  }

  private static MemberChange change(Entry entry) {
    return MemberChangeCodec.decode(
        CommandCodec.standard().decode(entry.data()).payload().toByteArray());
  }
}
