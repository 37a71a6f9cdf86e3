package dev.kelvin.store;

import dev.kelvin.auth.AuthState;
import dev.kelvin.auth.KeyRanges;
import dev.kelvin.proto.etcdserverpb.HashKVRequest;
import dev.kelvin.proto.etcdserverpb.RangeRequest;
import dev.kelvin.proto.etcdserverpb.TxnRequest;
import dev.kelvin.proto.history.HistoryStatus;
import dev.kelvin.proto.history.Provenance;
import dev.kelvin.proto.journal.JournalState;
import dev.kelvin.proto.mvccpb.KeyValue;
import dev.kelvin.request.Description;
import dev.kelvin.store.model.Alarm;
import dev.kelvin.store.model.Catalog;
import dev.kelvin.store.model.Change;
import dev.kelvin.store.model.ChangesRead;
import dev.kelvin.store.model.CompactedChanges;
import dev.kelvin.store.model.Effort;
import dev.kelvin.store.model.Forecast;
import dev.kelvin.store.model.Lease;
import dev.kelvin.store.model.LeaseKeys;
import dev.kelvin.store.model.Outcome;
import dev.kelvin.store.model.Past;
import dev.kelvin.store.model.RangeCursor;
import dev.kelvin.store.model.ReadBudget;
import dev.kelvin.store.snapshot.SnapshotExport;
import dev.kelvin.store.tenant.Tenants;
import java.util.List;
import java.util.OptionalLong;
import java.util.function.Consumer;
import java.util.function.Function;

/** Reads a store. Thread-safe. */
public interface Reader {

  /**
   * Looks one key or a short range up in memory. The call is safe on an event loop.
   *
   * @return {@link Outcome.Done} with a RangeResponse; null if the request needs a {@link #cursor}
   */
  Outcome lookup(RangeRequest request);

  /**
   * Begins to execute any range request. The caller must close the cursor.
   *
   * @param pageBytes 0 for the whole response. Otherwise the response is a page in key order, which
   *     ends at this size or at the request's limit. If more keys follow, they are not counted, and
   *     the page ends with the first of them, without its value and revisions.
   */
  RangeCursor cursor(RangeRequest request, long pageBytes);

  /**
   * Executes a transaction without a write. The response shows the state at one revision. This can
   * take long.
   *
   * @return {@link Outcome.Done} with a TxnResponse, {@link Outcome.Unread} for a long one, or
   *     {@link Outcome.Failed}
   */
  Outcome txn(TxnRequest request);

  /** As {@link #txn(TxnRequest)}, but returns null if that takes more than a budget. */
  Outcome txn(TxnRequest request, ReadBudget budget);

  /**
   * Returns the length of the keys and values in the response to a range request, in bytes, at this
   * time. Very short keys count as 48 bytes. Returns 0 if the request is refused.
   *
   * @param most length beyond which the result need not be exact
   * @return -1 if that takes more than the effort
   */
  long length(RangeRequest request, long most, Effort effort);

  /**
   * As {@link #length}, but without disk access, so that the call is safe on an event loop.
   *
   * @return -1 if this needs disk access, or if the request is not for the current version of one
   *     key
   */
  long lengthInMemory(RangeRequest request);

  /**
   * Finds out what a write would cost now, and evaluates its compares over ranges.
   *
   * @param maxKeys the compares are incomplete if they have scanned more keys than this
   */
  Forecast forecast(Description write, long maxKeys);

  /**
   * Returns the memory that the store's indexes take for long keys, in bytes.
   *
   * @param exact whether to measure it, which can write to the disk; otherwise it can be too high
   */
  long longKeyBytes(boolean exact);

  /**
   * Returns a hash of the logical contents at a revision. It is equal on all members that have this
   * revision. The whole store is scanned.
   *
   * @return {@link Outcome.Done} with a HashKVResponse, or {@link Outcome.Failed}
   */
  Outcome hash(HashKVRequest request);

  /**
   * Returns a hash of everything that log entries determine: the contents at the current revision
   * as in {@link #hash(HashKVRequest)}, leases, alarms and members. It is equal on members that
   * have applied the same entries.
   *
   * @return {@link Outcome.Done} with a HashResponse
   */
  Outcome hash();

  /**
   * Waits until this member has removed the rows that a compaction made unreachable. Their disk
   * space can be freed later.
   *
   * @param then called once, either immediately or later by the thread that removes rows; gets
   *     false if the store is closed before; must return at once
   */
  void whenRemoved(long compaction, Consumer<Boolean> then);

  /**
   * Visits the changes from a position on, in order, and up to the next skipped revisions.
   *
   * @param from revision to begin at
   * @param sub order of the first change within that revision
   */
  ChangesRead changes(long from, int sub, ChangeVisitor visitor);

  /** Takes the next step of a scan that is not done, over about so many bytes. */
  CompactedChanges compactedChanges(CompactedChanges soFar, long maxBytes);

  /** Gets the changes of {@link #changes}. */
  interface ChangeVisitor {
    /**
     * @param previous as {@link Reader#previous}, but faster if the replaced versions were written
     *     one after the other; valid only during the call
     * @return false to end before this change
     */
    boolean visit(Change change, Function<Change, KeyValue> previous);
  }

  /**
   * Returns the version that a change replaced.
   *
   * @return null if the key did not exist, or if the revision before the change is compacted
   */
  KeyValue previous(Change change);

  /** Returns null if there is no such lease. Reads only memory. */
  Lease lease(long id);

  /** Returns all leases, in no particular order. Reads only memory. */
  List<Lease> leases();

  /** Reads only memory. */
  int leaseCount();

  /** Returns the number of leases that the users of a tenant have granted. Reads only memory. */
  int leaseCount(String tenant);

  /** Reads only memory. */
  Tenants tenants();

  /** Returns the number of keys; empty while a large store counts them. Can read the disk. */
  OptionalLong keyCount();

  /** Returns the raised alarms, sorted by member and type. Reads only memory. */
  List<Alarm> alarms();

  /** Returns all users and roles. Reads only memory. */
  AuthState auth();

  /** From which clusters the store was restored. Reads the disk. */
  Provenance provenance();

  /**
   * Returns the number of leases before the first that has a key outside of a set. A lease that
   * does not exist has no keys.
   */
  int leasesWithin(List<Long> ids, KeyRanges keys);

  /**
   * Returns a lease with its keys.
   *
   * @return null if there is no such lease
   */
  LeaseKeys leaseKeys(long id);

  /** Returns the length of a lease's keys in a response, in bytes; 0 if there is no such lease. */
  long leaseKeysLength(long id);

  /**
   * Copies the current state on the same disk. The copy shares files with the store. This can take
   * long.
   *
   * @param savedAt time for the header of the copy, in milliseconds since 1970
   * @param writer version of the program, for the header of the copy
   * @return the copy, which the caller must close
   * @throws dev.kelvin.store.model.NoSpaceException when the disk is full
   * @throws IllegalStateException when the store is closed
   */
  SnapshotExport export(SnapshotExport.Format format, long savedAt, String writer);

  /** Reads only memory. */
  JournalState journal();

  /** Whether this member keeps compacted events for backups. Reads only memory. */
  boolean holdsHistory();

  /** Returns the revision of the last compaction whose rows are all removed. */
  long physicallyCompacted();

  /** Returns the current position, without a time. Reads only memory. */
  HistoryStatus historyStatus();

  /**
   * As {@link #historyStatus}, with a digest. The whole store is scanned.
   *
   * @throws dev.kelvin.store.model.NoSpaceException while a large command waits for space
   */
  HistoryStatus digest();

  /** As {@link #digest()}, with the keys of an earlier revision. Fails if they are gone. */
  Outcome digest(long keysRevision);

  /** Reads the past, as one state of the store has it. */
  Outcome history(Function<Past, Outcome> work);

  /** Lists folders, their sizes, or leases, as one state of the store has them. */
  Outcome catalog(Function<Catalog, Outcome> work);

  /** Returns the current revision. The first one is 1. */
  long revision();

  /** Returns the revision of the last compaction; 0 before the first. */
  long compactRevision();

  /**
   * Returns the size of the store in bytes, including data that is still to be written to a file.
   */
  long sizeOnDisk();

  /** Returns the part of {@link #sizeOnDisk} that live data takes, in bytes. */
  long sizeInUse();
}
