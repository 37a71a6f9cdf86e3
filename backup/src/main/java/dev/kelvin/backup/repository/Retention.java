package dev.kelvin.backup.repository;

import static dev.kelvin.store.model.JournalPositions.isBefore;

import java.io.IOException;
import java.time.Duration;
import java.time.Instant;
import java.util.List;
import java.util.function.Predicate;
import org.jspecify.annotations.NullMarked;

/** Keeps all that is needed to restore the moments of a period that ends now. */
@NullMarked
public record Retention(Repository repository, Duration period) {
  private static final Duration LONGEST_UPLOAD = Duration.ofDays(1);

  /** The objects before the newest intact snapshot that is older than the period. */
  public List<BackupObject> expired(Timeline timeline, Instant now) throws IOException {
    Predicate<BackupObject> old =
        object -> object.extent().end().time().isBefore(now.minus(period));
    for (var snapshot : timeline.snapshots().reversed()) {
      if (old.test(snapshot)) {
        var before =
            timeline.objects().stream()
                .filter(object -> endsBefore(object.extent(), snapshot.extent()))
                .toList();
        // A wrong clock can make a new snapshot look old.
        if (before.isEmpty()
            || (before.stream().allMatch(old) && repository.fault(snapshot).isEmpty())) {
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
    for (var object : expired) {
      repository.target().delete(object.name());
    }
    if (!expired.isEmpty()) {
      repository.target().abortUploads(timeline.id() + "/", now.minus(LONGEST_UPLOAD));
    }
    return expired;
  }
}
