package dev.kelvin.store.snapshot;

import dev.kelvin.store.model.MemberChange;
import java.util.Optional;
import org.jspecify.annotations.NullMarked;

/**
 * What a restored cluster does not take from its snapshot.
 *
 * @param first creates the cluster with its first member
 * @param rootHash if present, the cluster begins with authentication, and this password for root
 * @param clusterFormat 0 for that of the old cluster, or the newest for a file in etcd's format
 * @param compactsForSpace whether its history gives way to live data
 */
@NullMarked
public record NewCluster(
    MemberChange.Found first,
    Optional<String> rootHash,
    int clusterFormat,
    boolean compactsForSpace,
    long nowMillis) {

  /** For a store that is only read, and skips no revisions. */
  public NewCluster(MemberChange.Found first, int clusterFormat) {
    this(first, Optional.empty(), clusterFormat, false, 0);
  }
}
