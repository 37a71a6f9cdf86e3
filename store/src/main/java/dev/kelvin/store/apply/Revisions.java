package dev.kelvin.store.apply;

import com.google.protobuf.ByteString;
import dev.kelvin.proto.history.Author;
import dev.kelvin.proto.history.LeaseExpiry;
import dev.kelvin.proto.mvccpb.KeyValue;
import dev.kelvin.store.command.Command;
import dev.kelvin.store.model.Change;
import dev.kelvin.store.model.Version;
import dev.kelvin.store.rocks.RowFormat;
import dev.kelvin.store.tenant.Account;
import java.util.ArrayList;
import java.util.List;
import org.jspecify.annotations.NullMarked;
import org.jspecify.annotations.Nullable;

/**
 * Writes the changes of a batch as revisions, with what belongs to each change: its author, the
 * usage of its tenant, and its event for watches.
 */
@NullMarked
final class Revisions {
  /**
   * Bytes that a request may have, in addition to twice the size of a change, before the change is
   * copied.
   */
  private static final int ENVELOPE = 512;

  private final WriteTxn state;
  private final LeaseBatch leases;
  private final TenantBatch tenants;
  private final JournalBatch journal;

  /** The tenant to which the client of the current command belongs. */
  private @Nullable Account tenant;

  /** The author of the changes that follow. */
  private String user = "";

  private Author.Cause cause = Author.Cause.REQUEST;

  private @Nullable LeaseExpiry expiry;

  /** Number of changes that the current revision has so far. */
  private int changes;

  /** Length of the longest request so far in bytes. */
  private int longestEntry;

  private @Nullable List<Change> told;

  /**
   * @param tell whether to collect the changes for watches
   */
  Revisions(
      WriteTxn state, LeaseBatch leases, TenantBatch tenants, JournalBatch journal, boolean tell) {
    this.state = state;
    this.leases = leases;
    this.tenants = tenants;
    this.journal = journal;
    told = tell ? new ArrayList<>() : null;
  }

  /** Changes of all commands so far, in order; null if they are not collected. */
  @Nullable List<Change> told() {
    return told;
  }

  /** Collects no changes of this batch, so that watches read them from the store. */
  void withholdChanges() {
    told = null;
  }

  void begin(Command command, @Nullable Account ofClient) {
    changes = 0;
    tenant = ofClient;
    author(command.client().user(), Author.Cause.REQUEST);
    longestEntry = Math.max(longestEntry, command.payload().size());
  }

  @Nullable Account tenant() {
    return tenant;
  }

  /** Sets the author of the next revision. */
  void author(String name, Author.Cause how) {
    user = name;
    cause = how;
    expiry = null;
  }

  void expiry(LeaseExpiry why) {
    expiry = why;
  }

  void cause(Author.Cause how) {
    cause = how;
  }

  /** Makes a revision the current one. The next change begins the one after it. */
  void end(long revision) {
    leases.settle();
    state.revision(revision);
    changes = 0;
  }

  /** The store's revision, including the changes that the current command has made so far. */
  long soFar() {
    return state.revision() + (changes > 0 ? 1 : 0);
  }

  int changes() {
    return changes;
  }

  void put(ByteString key, ByteString value, long lease, @Nullable Version previous) {
    long mod = state.revision() + 1;
    long create = previous == null ? mod : previous.create();
    long version = previous == null ? 1 : previous.version() + 1;
    write(key, new Version(mod, changes, create, version, lease, value), previous);
  }

  void delete(ByteString key, Version version) {
    write(key, Version.tombstone(state.revision() + 1, changes), version);
  }

  /** Writes a version that was made elsewhere. */
  void write(KeyValue kv) {
    long mod = state.revision() + 1;
    write(
        kv.getKey(),
        kv.getVersion() == 0
            ? Version.tombstone(mod, changes)
            : new Version(
                mod,
                changes,
                kv.getCreateRevision(),
                kv.getVersion(),
                kv.getLease(),
                kv.getValue()),
        state.current(kv.getKey()));
  }

  private void write(ByteString key, Version version, @Nullable Version previous) {
    tenants.write(key, version, previous, tenant);
    state.write(key, version, previous);
    if (changes == 0) {
      journal.authors.note(version.mod(), user, cause, expiry);
    }
    if (told != null) {
      told.add(change(key, version, previous));
    }
    changes++;
  }

  /**
   * Builds the change that watchers get. Its key and value are views of this log entry or of an
   * earlier one in the batch, and watchers may keep the change for a long time. If one of these
   * entries is much longer than the change, key and value are copied, so that the entry's memory
   * can be freed.
   */
  private Change change(ByteString key, Version version, @Nullable Version previous) {
    var change = RowFormat.change(key, version, previous);
    var kv = change.kv();
    if (longestEntry <= ENVELOPE + 2 * (kv.getKey().size() + kv.getValue().size())) {
      return change;
    }
    return change.withOwnBytes();
  }
}
