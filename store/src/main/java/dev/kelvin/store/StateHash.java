package dev.kelvin.store;

import com.google.common.primitives.Longs;
import com.google.protobuf.ByteString;
import dev.kelvin.proto.etcdserverpb.HashKVResponse;
import dev.kelvin.proto.etcdserverpb.HashResponse;
import dev.kelvin.store.apply.Alarms;
import dev.kelvin.store.apply.Applier;
import dev.kelvin.store.model.Journals;
import dev.kelvin.store.model.Outcome;
import dev.kelvin.store.model.Position;
import dev.kelvin.store.model.RangeCursor;
import dev.kelvin.store.model.Version;
import dev.kelvin.store.read.Ranges;
import dev.kelvin.store.rocks.AuthRow;
import dev.kelvin.store.rocks.Meta;
import dev.kelvin.store.rocks.RowFormat;
import dev.kelvin.store.scan.DatabaseSource;
import dev.kelvin.store.scan.LeaseRows;
import dev.kelvin.store.scan.NewestVersions;
import dev.kelvin.store.scan.RowIterator;
import java.util.Arrays;

/** Computes hashes of one state of a database. They are equal on members with the same state. */
final class StateHash {
  private final DatabaseSource source;
  private final Meta meta;
  private final boolean comparesCopies;

  StateHash(DatabaseSource source) {
    this(source, false);
  }

  private StateHash(DatabaseSource source, boolean comparesCopies) {
    this.source = source;
    this.comparesCopies = comparesCopies;
    meta = source.meta();
  }

  /**
   * Computes what members compare to find damage: a CRC-32C over what can be read at a revision.
   * These are the versions written after the last compaction and those that the compaction left
   * alive. Rows that wait to be removed do not count.
   *
   * @param asked the revision; 0 or less for the current one
   */
  static Outcome ofHistory(DatabaseSource source, long asked) {
    return new StateHash(source, true).hash(asked, true);
  }

  /**
   * In cluster format 2, only the revision and its keys count. So no compaction changes the hash.
   */
  Outcome hashKv(long asked) {
    return hash(asked, !Journals.isOn(meta.journal()));
  }

  Outcome hash(long asked, boolean history) {
    long revision = asked <= 0 ? meta.revision() : asked;
    var refusal = Ranges.refusal(source, revision);
    if (refusal != null) {
      return new Outcome.Failed(refusal);
    }
    var hash = new LogicalHash();
    if (!history) {
      hash.add(Longs.toByteArray(revision));
    }
    versions(history ? meta.compact() : revision, revision, hash);
    return new Outcome.Done(
        HashKVResponse.newBuilder()
            .setHeader(Applier.header(meta.revision()))
            .setHash(hash.value())
            // As in etcd, this is -1 before the first compaction.
            .setCompactRevision(meta.compact())
            .setHashRevision(revision)
            .build());
  }

  /** Like {@link Reader#hash()}, for this state. */
  Outcome hash() {
    var hash = new LogicalHash();
    // The applied index is left out: an entry that changed nothing must not change the hash.
    hash.add(new Meta(Position.START, meta.revision(), meta.compact(), meta.cluster()).encode());
    versions(meta.compact(), meta.revision(), hash);
    new LeaseRows(source)
        .leases(
            lease -> {
              hash.add(RowFormat.lease(lease.id()));
              hash.add(RowFormat.leaseValue(lease));
            });
    hash.add(Alarms.decode(source.get(Alarms.ROW)).encode());
    if (meta.users()) {
      hash.add(source.get(AuthRow.KEY));
    }
    source.tenants().forEach(row -> hash.add(row.toByteArray()));
    return new Outcome.Done(
        HashResponse.newBuilder()
            .setHeader(Applier.header(meta.revision()))
            .setHash(hash.value())
            .build());
  }

  /** Adds the versions that can be read at the revisions from the first on. */
  private void versions(long first, long revision, LogicalHash hash) {
    if (first >= revision) {
      LiveVersions.visit(
          source,
          revision,
          (key, version) -> addWhole(hash, RowFormat.historyPrefix(key), version));
      return;
    }
    byte[] current = null;
    Version newest = null;
    Version alive = null;
    try (var rows = new RowIterator(source, RowFormat.after(RowFormat.HISTORY), false);
        var newestVersions = new NewestVersions(source, ByteString.EMPTY, null, false)) {
      var iterator = rows.iterator;
      iterator.seek(new byte[] {RowFormat.HISTORY});
      for (; iterator.isValid(); iterator.next()) {
        if (source.retired()) {
          throw new RangeCursor.GoneException();
        }
        var row = rows.rowKey();
        var prefix = RowFormat.historyKeyPrefix(row);
        if (!Arrays.equals(prefix, current)) {
          add(hash, current, alive);
          current = prefix;
          newest = newestVersions.of(RowFormat.historyKey(row));
          alive = null;
        }
        var version = RowFormat.historyVersion(row, rows.rowValue());
        if (newest != null && newest.mod() == version.mod() && newest.sub() == version.sub()) {
          version = newest;
        }
        if (version.mod() <= first) {
          alive = version;
        } else {
          add(hash, current, alive);
          alive = null;
          if (version.mod() <= revision) {
            addWhole(hash, prefix, version);
          }
        }
      }
      add(hash, current, alive);
      RowIterator.check(iterator);
    }
  }

  private void add(LogicalHash hash, byte[] prefix, Version alive) {
    if (alive != null && !alive.deleted()) {
      addWhole(hash, prefix, alive);
    }
  }

  /** Ranges read a small value from the row of its key, and watches from its event. Both count. */
  private void addWhole(LogicalHash hash, byte[] prefix, Version version) {
    var whole = version.deleted() ? version : source.withValue(version);
    hash.add(prefix, whole);
    if (comparesCopies && !whole.deleted() && whole.value().size() <= RowFormat.INLINE_BYTES) {
      var ofEvent = source.withValue(version.with(null));
      if (!ofEvent.value().equals(whole.value())) {
        hash.add(prefix, ofEvent);
      }
    }
  }
}
