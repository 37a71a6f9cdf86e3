package dev.kelvin.store;

import com.google.protobuf.ByteString;
import dev.kelvin.auth.AuthState;
import dev.kelvin.auth.KeyRanges;
import dev.kelvin.proto.etcdserverpb.HashKVRequest;
import dev.kelvin.proto.etcdserverpb.RangeRequest;
import dev.kelvin.proto.etcdserverpb.TxnRequest;
import dev.kelvin.proto.mvccpb.KeyValue;
import java.util.List;
import java.util.function.Consumer;
import java.util.function.Function;

/** Reads a store. Thread-safe. */
public interface Reader {
  /**
   * The least that {@link #length} counts for a key on average. The objects of a key take some 200
   * bytes, so a limit for the length would otherwise let very short keys fill the heap.
   */
  int MIN_KEY_BYTES = 48;

  /**
   * Executes a range request. The response shows the state at one revision, which its header names.
   *
   * @param memoryOnly whether to answer only if this takes no disk access and little work, so that
   *     the call is safe on an event loop
   * @return {@link Outcome.Done} with a RangeResponse, {@link Outcome.Failed}, or null if {@code
   *     memoryOnly} prevents an answer
   */
  Outcome range(RangeRequest request, boolean memoryOnly);

  /**
   * Executes a range request if the response is short and quickly found.
   *
   * @param maxBytes limit for keys and values, if there are several
   * @return as {@link #range(RangeRequest, boolean)}; null if the response is longer, or if it
   *     takes more than one step of the effort
   */
  Outcome range(RangeRequest request, long maxBytes, Effort effort);

  /**
   * Executes a transaction that has no operations but ranges. The response shows the state at one
   * revision. This can take long.
   *
   * @return {@link Outcome.Done} with a TxnResponse, or {@link Outcome.Failed}
   */
  Outcome txn(TxnRequest request);

  /**
   * Returns the length of the keys and values in the response to a range request, in bytes, at this
   * time. Very short keys count as {@link #MIN_KEY_BYTES}. Returns 0 if the request is refused.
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
   * Begins to execute a range request with a long response.
   *
   * @return the response, which the caller must close
   */
  StreamedRange list(RangeRequest request);

  /**
   * Returns the first keys of a range in key order. If more keys follow, the response also ends
   * with the first of these, without its value and revisions. Ignores the order and the filters of
   * the request, and does not count keys.
   *
   * @param maxBytes size of keys and values after which no further key begins
   * @return {@link Outcome.Done} with a RangeResponse, or {@link Outcome.Failed}
   */
  Outcome page(RangeRequest request, long maxBytes);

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
   * Visits the changes from a position on, in order.
   *
   * @param from revision to begin at
   * @param sub order of the first change within that revision
   */
  ChangesRead changes(long from, int sub, ChangeVisitor visitor);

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

  /** Returns the raised alarms, sorted by member and type. Reads only memory. */
  List<Alarm> alarms();

  /** Returns all users and roles. Reads only memory. */
  AuthState auth();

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
   * @param keys keys in order
   * @param revision revision at which the lease has these keys
   */
  record LeaseKeys(Lease lease, List<ByteString> keys, long revision) {}

  /**
   * Tells how far {@link #changes} got.
   *
   * @param compacted revision of the last compaction; changes before it are lost, and nothing was
   *     visited if {@code from} is before it
   * @param through last revision whose changes were all visited
   * @param revision current revision
   */
  record ChangesRead(long compacted, long through, long revision) {}

  /**
   * Copies the current state on the same disk. The copy shares files with the store. This can take
   * long.
   *
   * @param savedAt time for the header of the copy, in milliseconds since 1970
   * @param writer version of the program, for the header of the copy
   * @return the copy, which the caller must close
   * @throws NoSpaceException when the disk is full
   * @throws IllegalStateException when the store is closed
   */
  SnapshotExport export(long savedAt, String writer);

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
