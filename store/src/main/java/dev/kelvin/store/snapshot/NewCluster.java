package dev.kelvin.store.snapshot;

import dev.kelvin.store.model.MemberChange;
import java.util.Optional;
import org.jspecify.annotations.NullMarked;

/**
 * What a restored cluster does not take from its snapshot.
 *
 * @param first creates the cluster with its first member
 * @param rootHash if present, the cluster begins with authentication, and this password for root
 * @param compactsForSpace whether its history gives way to live data
 */
@NullMarked
public record NewCluster(
    MemberChange.Found first, Optional<String> rootHash, boolean compactsForSpace, long nowMillis) {

  /** For a store that is only read, and skips no revisions. */
  public NewCluster(MemberChange.Found first) {
    this(first, Optional.empty(), false, 0);
  }
}
