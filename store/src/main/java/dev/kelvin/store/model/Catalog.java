package dev.kelvin.store.model;

import dev.kelvin.auth.KeyRanges;
import dev.kelvin.proto.console.ChangedRequest;
import dev.kelvin.proto.console.FolderRequest;
import dev.kelvin.proto.console.LeasePageRequest;
import dev.kelvin.proto.console.UsageRequest;
import org.jspecify.annotations.NullMarked;

/**
 * Lists what one state of a store has within a set of keys. The responses tell nothing of other
 * keys.
 */
@NullMarked
public interface Catalog {
  /** A page ends with the entry that takes it beyond this size. */
  int PAGE_BYTES = 256 << 10;

  Outcome folder(FolderRequest request, KeyRanges readable, KeyRanges writable);

  Outcome changed(ChangedRequest request, KeyRanges readable);

  Outcome usage(UsageRequest request, KeyRanges readable, long firstRevision, long nowMillis);

  /**
   * Unless all keys are readable, this can read all leases.
   *
   * @param tenant the one whose leases are listed also without keys; empty for none
   */
  Outcome leases(LeasePageRequest request, KeyRanges readable, KeyRanges writable, String tenant);
}
