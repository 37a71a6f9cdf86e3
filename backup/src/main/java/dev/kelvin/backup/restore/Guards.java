package dev.kelvin.backup.restore;

import dev.kelvin.backup.BackupException;
import dev.kelvin.backup.Reason;
import dev.kelvin.backup.repository.DigestObject;
import dev.kelvin.backup.repository.Repository;
import dev.kelvin.backup.repository.Timeline;
import dev.kelvin.proto.history.Guard;
import dev.kelvin.proto.history.HistoryStatus;
import java.io.IOException;
import java.util.Optional;
import org.jspecify.annotations.NullMarked;

/** Keeps the backup of a closed cluster out of an open one. Not thread-safe. */
@NullMarked
public final class Guards {
  private final Repository repository;
  private Optional<DigestObject> known = Optional.empty();
  private Guard guard = Guard.UNGUARDED;

  public Guards(Repository repository) {
    this.repository = repository;
  }

  /**
   * Checks that a copy into this cluster does not open the data to everybody.
   *
   * @param withUsers whether the cluster gets the users of the backup, too
   * @throws BackupException if the cluster would show to everybody what the timeline's does not
   */
  public void require(Timeline timeline, HistoryStatus cluster, boolean withUsers)
      throws IOException {
    if (cluster.getGuard() != Guard.UNGUARDED) {
      return;
    }
    var original = guardOf(timeline);
    if (original == Guard.CERTIFICATES || (original == Guard.USERS && !withUsers)) {
      throw new BackupException(
          Reason.CLUSTER_REFUSED,
          "the cluster of this backup demands %s, and this one would show its keys to everybody; close it first, with --root-password-file or --trusted-ca-file, or in its KvCluster"
              .formatted(original == Guard.USERS ? "a login" : "client certificates"));
    }
  }

  /** The newest digest that can be read tells it. */
  private Guard guardOf(Timeline timeline) throws IOException {
    for (var digest : timeline.digests().reversed()) {
      if (known.equals(Optional.of(digest))) {
        break;
      }
      try {
        guard = repository.readDigest(digest).getGuard();
        known = Optional.of(digest);
        break;
      } catch (BackupException e) {
        e.rethrowUnless(Reason.DAMAGED, Reason.WRONG_IDENTITY);
      }
    }
    return guard;
  }
}
