package dev.kelvin.store;

import dev.kelvin.auth.AuthState;
import dev.kelvin.proto.etcdserverpb.HashKVRequest;
import dev.kelvin.proto.history.HistoryStatus;
import dev.kelvin.proto.history.Provenance;
import dev.kelvin.store.model.Alarm;
import dev.kelvin.store.model.Catalog;
import dev.kelvin.store.model.Outcome;
import dev.kelvin.store.model.Past;
import dev.kelvin.store.snapshot.SnapshotExport;
import dev.kelvin.store.tenant.Tenants;
import java.util.List;
import java.util.function.Consumer;
import java.util.function.Function;

/** Reads a store. Thread-safe. */
public interface Reader extends KeyReader, LeaseReader, ChangeReader {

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

  /** Reads only memory. */
  Tenants tenants();

  /** Returns the raised alarms, sorted by member and type. Reads only memory. */
  List<Alarm> alarms();

  /** Returns all users and roles. Reads only memory. */
  AuthState auth();

  /** From which clusters the store was restored. Reads the disk. */
  Provenance provenance();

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
  <T> T history(Function<Past, T> work);

  /** Lists folders, their sizes, or leases, as one state of the store has them. */
  Outcome catalog(Function<Catalog, Outcome> work);

  /**
   * Returns the size of the store in bytes, including data that is still to be written to a file.
   */
  long sizeOnDisk();

  /** Returns the part of {@link #sizeOnDisk} that live data takes, in bytes. */
  long sizeInUse();
}
