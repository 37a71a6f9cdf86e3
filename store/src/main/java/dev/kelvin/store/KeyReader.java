package dev.kelvin.store;

import dev.kelvin.proto.etcdserverpb.RangeRequest;
import dev.kelvin.proto.etcdserverpb.TxnRequest;
import dev.kelvin.request.Description;
import dev.kelvin.store.model.Effort;
import dev.kelvin.store.model.Forecast;
import dev.kelvin.store.model.Outcome;
import dev.kelvin.store.model.RangeCursor;
import dev.kelvin.store.model.ReadBudget;
import java.util.OptionalLong;

/** Reads the keys of a store. Thread-safe. */
public interface KeyReader {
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

  /** Returns the number of keys; empty while a large store counts them. Can read the disk. */
  OptionalLong keyCount();
}
