package dev.kelvin.migration;

import dev.kelvin.auth.AuthState;
import dev.kelvin.cli.session.Exit;
import dev.kelvin.cli.session.FailedException;
import dev.kelvin.proto.history.Grant;
import dev.kelvin.proto.history.Guard;
import dev.kelvin.proto.history.JournalRecord;
import dev.kelvin.proto.migration.MigrationStatus;
import dev.kelvin.proto.mvccpb.KeyValue;
import dev.kelvin.proto.users.AuthData;
import dev.kelvin.store.etcd.EtcdFile;
import dev.kelvin.store.model.Lease;
import dev.kelvin.store.model.Version;
import io.netty.util.collection.LongObjectHashMap;
import java.io.IOException;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.atomic.AtomicLong;
import java.util.function.BiConsumer;
import java.util.function.Consumer;
import java.util.stream.Stream;

/** Sends Kelvin what it lacks of a snapshot of etcd. */
final class SnapshotCopy {
  private static final long PROGRESS_CHANGES = 10_000;
  private static final int USERS_RECORD_BYTES = 64 << 10;

  private final EtcdFile file;
  private final Target target;
  private long changes;

  /** Makes sure first that Kelvin can take the users and leases in the end. */
  SnapshotCopy(EtcdFile file, Source source, Target target) throws IOException {
    this.file = file;
    this.target = target;
    var status = target.status();
    if (file.users().enabled() && !status.getAuthEnabled()) {
      throw new FailedException(
          Exit.FAILURE,
          "etcd has authentication on, and Kelvin would show its keys to everybody. Lock Kelvin first: --root-password-file, or spec.auth of the KvCluster");
    }
    if (status.getHistory().getGuard() == Guard.UNGUARDED
        && !status.getAuthEnabled()
        && source.demandsCertificates()) {
      throw new FailedException(
          Exit.FAILURE,
          "etcd demands client certificates, and Kelvin would show its keys to everybody. Close Kelvin first: --root-password-file, --trusted-ca-file, or spec.tls of the KvCluster");
    }
    var leases = new AtomicLong();
    file.leases(_ -> leases.incrementAndGet());
    if (leases.get() > status.getMaxLeases()) {
      throw new FailedException(
          Exit.FAILURE,
          "etcd has %d leases, and Kelvin has room for %d: give all members more memory (--memory)"
              .formatted(leases.get(), status.getMaxLeases()));
    }
  }

  /**
   * Sends the revisions after that of a status. Those that etcd has compacted lack events. Each of
   * them arrives as compacted, which ends the watches that would miss these events.
   */
  void sendKeys(MigrationStatus status) throws IOException {
    long after = Target.revision(status);
    long compact = file.compactRevision();
    var requests = target.requests(status, status.getState()::getSourceRevision);
    var compacted = new AtomicLong(after);
    Consumer<KeyValue> send =
        kv -> {
          long revision = Math.min(kv.getModRevision(), compact);
          if (revision > compacted.get()) {
            compacted.set(revision);
            requests.add(compaction(revision, revision));
          }
          requests.add(event(kv));
        };
    if (after > 1 && after < compact) {
      deleteCompacted(after, compact, send);
    }
    long last =
        file.versions(
            (key, version) -> {
              if (version.mod() > after) {
                send.accept(version.toKeyValue(key));
                if (++changes % PROGRESS_CHANGES == 0) {
                  target
                      .side
                      .session()
                      .progress(
                          "copying revision %d of %d"
                              .formatted(version.mod(), status.getState().getSourceRevision()));
                }
              }
            });
    if (last >= after) {
      requests.add(compaction(last, compact));
    }
    requests.endRevision();
    requests.flush();
    target.side.session().progress("");
  }

  /**
   * A compaction leaves no trace of deleted keys. Their deletion gets a revision that is compacted,
   * too.
   */
  private void deleteCompacted(long after, long compact, Consumer<KeyValue> send)
      throws IOException {
    var known = new LongObjectHashMap<Boolean>();
    file.versions(
        (key, version) -> {
          if (version.mod() <= compact) {
            known.put(KeyDigests.name(key), Boolean.TRUE);
          }
        });
    target.keys(
        after,
        kv -> {
          if (!known.containsKey(KeyDigests.name(kv.getKey()))) {
            send.accept(Version.tombstone(after + 1, 0).toKeyValue(kv.getKey()));
          }
        });
  }

  static JournalRecord event(KeyValue kv) {
    return JournalRecord.newBuilder().setRevision(kv.getModRevision()).setEvent(kv).build();
  }

  static JournalRecord compaction(long revision, long compacted) {
    return JournalRecord.newBuilder().setRevision(revision).setCompactedRevision(compacted).build();
  }

  /** Sends leases and users, and has Kelvin take writes. All of that takes effect at once. */
  void open(KeyDigests keys, Runnable beforeLastRequest) throws IOException {
    var requests = target.requests(target.status(), () -> keys.revision);
    var entry = JournalRecord.newBuilder().setRevision(keys.revision);
    requests.add(compaction(keys.revision, file.compactRevision()));
    BiConsumer<Long, Long> grant =
        (lease, seconds) ->
            requests.add(
                entry.setGrant(Grant.newBuilder().setLease(lease).setTtlSeconds(seconds)).build());
    var lost = keys.leases();
    file.leases(
        lease -> {
          lost.remove(lease.getId());
          grant.accept(lease.getId(), lease.getTtl());
        });
    // As in etcd, the keys of a lost lease stay. Nobody may get them with a new lease of that ID.
    lost.forEach(lease -> grant.accept(lease, Lease.MAX_TTL));
    split(file.users()).forEach(some -> requests.add(entry.setUsers(some).build()));
    requests.finish(beforeLastRequest);
  }

  /** Kelvin rebuilds all rights for each record, so they are few. */
  private static List<AuthData> split(AuthState all) {
    var records = new ArrayList<AuthData>();
    Stream.concat(
            all.users().stream().map(user -> AuthData.newBuilder().addUsers(user)),
            all.roles().stream().map(role -> AuthData.newBuilder().addRoles(role)))
        .forEach(
            one -> {
              if (!records.isEmpty()
                  && records.getLast().getSerializedSize() < USERS_RECORD_BYTES) {
                one.mergeFrom(records.removeLast());
              }
              records.add(one.setRevision(all.revision()).build());
            });
    return records;
  }
}
