package dev.kelvin.backup.repository;

import static dev.kelvin.store.model.JournalPositions.isBefore;

import java.io.IOException;
import java.time.Duration;
import java.time.Instant;
import java.util.List;
import java.util.function.Predicate;
import org.jspecify.annotations.NullMarked;

/**
 * Keeps all that is needed to restore the moments of a period that ends now.
 *
 * @param recipients those whose secret keys are known to exist
 */
@NullMarked
public record Retention(Repository repository, Duration period, List<String> recipients) {
  private static final Duration LONGEST_UPLOAD = Duration.ofDays(1);

  /**
   * The objects before the newest snapshot that is older than the period, intact, and for the same
   * recipients as they are.
   */
  public List<BackupObject> expired(Timeline timeline, Instant now) throws IOException {
    Predicate<BackupObject> old =
        object -> object.extent().end().time().isBefore(now.minus(period));
    Predicate<BackupObject> future =
        object -> Marks.isFuture(object.extent().mark().getTimeMillis());
    Predicate<BackupObject> opens =
        object -> object.kind() == BackupObject.Kind.SNAPSHOT && timeline.isFor(recipients, object);
    for (var snapshot : timeline.without(timeline.misdated()).snapshots().reversed()) {
      if (old.test(snapshot)) {
        var before =
            timeline.objects().stream()
                .filter(object -> endsBefore(object.extent(), snapshot.extent()))
                .toList();
        // A wrong clock can make a new snapshot look old.
        if (before.isEmpty()
            || (before.stream().allMatch(old.or(future))
                && (!snapshot.encrypted()
                    || opens.test(snapshot)
                    || before.stream().noneMatch(opens))
                && repository.fault(snapshot).isEmpty())) {
          return before;
        }
      }
    }
    return List.of();
  }

  private static boolean endsBefore(Extent extent, Extent snapshot) {
    return isBefore(extent.through(), snapshot.through())
        || (extent.through().equals(snapshot.through())
            && extent.mark().getTimeMillis() < snapshot.mark().getTimeMillis());
  }

  /** Deletes the expired objects, and returns them. */
  public List<BackupObject> prune(Timeline timeline, Instant now) throws IOException {
    var expired = expired(timeline, now);
    // They go first, or a crash would leave the digest of a snapshot that seems to be lost.
    for (var digest : digestsBefore(timeline.without(expired))) {
      repository.target().delete(digest.name());
    }
    for (var object : expired) {
      repository.target().delete(object.name());
    }
    if (!expired.isEmpty()) {
      repository.target().abortUploads(timeline.id() + "/", now.minus(LONGEST_UPLOAD));
    }
    return expired;
  }

  private static List<DigestObject> digestsBefore(Timeline kept) {
    var snapshots = kept.snapshots();
    return kept.digests().stream()
        .filter(digest -> snapshots.stream().noneMatch(digest::isOf))
        .filter(
            digest ->
                !snapshots.isEmpty()
                    && endsBefore(Extent.at(digest.mark()), snapshots.getFirst().extent()))
        .toList();
  }
}
