package dev.kelvin.store;

import com.google.common.primitives.Longs;
import dev.kelvin.proto.history.HistoryStatus;
import dev.kelvin.proto.history.StateDigest;
import dev.kelvin.store.model.RangeCursor;
import dev.kelvin.store.rocks.AuthRow;
import dev.kelvin.store.rocks.ProvenanceRow;
import dev.kelvin.store.rocks.RowFormat;
import dev.kelvin.store.scan.DatabaseSource;
import dev.kelvin.store.scan.LeaseRows;
import dev.kelvin.store.scan.RowIterator;
import java.util.concurrent.atomic.LongAdder;
import org.jspecify.annotations.NullMarked;

/**
 * Computes the digest of one state of a database. It reads the rows that serve clients, and nothing
 * that a restore changes: no history, no members, and no time that a lease has left.
 */
@NullMarked
final class Digests {
  private final DatabaseSource source;

  private Digests(DatabaseSource source) {
    this.source = source;
  }

  /** Returns the status of an indexed state, with its digest and its provenance. */
  static HistoryStatus statusOf(DatabaseSource source) {
    return statusOf(source, source.revision());
  }

  /** As {@link #statusOf(DatabaseSource)}, with the keys of a revision that the store still has. */
  static HistoryStatus statusOf(DatabaseSource source, long keysRevision) {
    var digests = new Digests(source);
    var status = source.meta().status().toBuilder();
    status
        .getDigestBuilder()
        .setKeys(digests.keys(keysRevision))
        .setLeases(digests.leases())
        .setUsers(digests.users());
    var tenants = source.tenants();
    if (!tenants.isEmpty()) {
      var hash = new LogicalHash();
      tenants.forEach(row -> hash.add(row.getTenant().toByteArray()));
      status.getDigestBuilder().setTenants(part(tenants.size(), hash));
    }
    var provenance = source.get(ProvenanceRow.KEY);
    if (provenance != null) {
      status.setProvenance(ProvenanceRow.decode(provenance));
    }
    return status.build();
  }

  private static StateDigest.Part part(long count, LogicalHash hash) {
    return StateDigest.Part.newBuilder().setCount(count).setChecksum(hash.value()).build();
  }

  private StateDigest.Part keys(long revision) {
    var hash = new LogicalHash();
    long count =
        LiveVersions.visit(
            source, revision, (key, version) -> hash.add(key.toByteArray(), version));
    return part(count, hash);
  }

  private StateDigest.Part leases() {
    var hash = new LogicalHash();
    var count = new LongAdder();
    new LeaseRows(source)
        .leases(
            lease -> {
              count.increment();
              hash.add(Longs.toByteArray(lease.id()));
              hash.add(Longs.toByteArray(lease.ttl()));
            });
    try (var rows = new RowIterator(source, RowFormat.after(RowFormat.ATTACHED), false)) {
      var attached = rows.iterator;
      for (attached.seek(new byte[] {RowFormat.ATTACHED}); attached.isValid(); attached.next()) {
        hash.add(attached.key());
        endIfRetired();
      }
      RowIterator.check(attached);
    }
    return part(count.sum(), hash);
  }

  private StateDigest.Part users() {
    var auth = AuthRow.decode(source.get(AuthRow.KEY)).shared();
    var hash = new LogicalHash();
    hash.add(new byte[] {(byte) (auth.enabled() ? 1 : 0)});
    auth.users().forEach(user -> hash.add(user.toByteArray()));
    auth.roles().forEach(role -> hash.add(role.toByteArray()));
    return part(auth.users().size(), hash);
  }

  private void endIfRetired() {
    if (source.retired()) {
      throw new RangeCursor.GoneException();
    }
  }
}
