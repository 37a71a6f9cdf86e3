package dev.kelvin.backup.restore;

import static dev.kelvin.store.model.JournalPositions.ORDER;
import static dev.kelvin.store.model.JournalPositions.isBefore;

import dev.kelvin.backup.BackupException;
import dev.kelvin.backup.Reason;
import dev.kelvin.backup.repository.BackupObject;
import dev.kelvin.backup.repository.Repository;
import dev.kelvin.backup.repository.Timeline;
import dev.kelvin.proto.history.ChangesResponse;
import dev.kelvin.proto.history.JournalPosition;
import java.io.IOException;
import java.util.Comparator;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.function.Predicate;
import org.jspecify.annotations.NullMarked;

/**
 * Reads the changes of a timeline in order. It skips overlaps, and takes another way around an
 * object that is damaged, or that a writer has merged meanwhile.
 */
@NullMarked
final class Chain {
  private final Repository repository;
  private final Map<BackupObject, String> faults = new HashMap<>();
  private Timeline timeline;
  private JournalPosition position = JournalPosition.getDefaultInstance();
  private boolean wanted;

  Chain(Repository repository, Timeline timeline) {
    this.repository = repository;
    this.timeline = timeline;
  }

  /**
   * Visits pages until the visitor returns false, or the chain ends.
   *
   * @return the end of the last page
   */
  JournalPosition read(JournalPosition after, Predicate<ChangesResponse> visitor)
      throws IOException {
    position = after;
    wanted = true;
    for (var next = next(); wanted && next.isPresent(); next = next()) {
      var object = next.get();
      try {
        repository.readChanges(object, position, page -> visit(object, page, visitor));
        if (wanted && continues(object)) {
          throw object.damaged("is damaged or cut: it ends too early");
        }
      } catch (BackupException e) {
        e.rethrowUnless(Reason.DAMAGED);
        faults.put(object, String.valueOf(e.getMessage()));
        timeline = repository.timeline(timeline.id());
      }
    }
    return position;
  }

  private boolean visit(
      BackupObject object, ChangesResponse page, Predicate<ChangesResponse> visitor) {
    if (isBefore(position, page.getAfter())) {
      throw object.damaged("is damaged: it lacks changes");
    }
    if (isBefore(position, page.getThrough())) {
      wanted = visitor.test(page);
      position = page.getThrough();
    }
    return wanted;
  }

  private Optional<BackupObject> next() {
    return timeline.objects().stream()
        .filter(object -> continues(object) && !faults.containsKey(object))
        .max(Comparator.comparing(object -> object.extent().through(), ORDER));
  }

  private boolean continues(BackupObject object) {
    return object.hasChanges()
        && object.extent().touches(position)
        && !object.extent().through().equals(position);
  }

  /** What is wrong with the objects that were read, and that are still in the target. */
  List<String> faults() {
    return timeline.objects().stream().map(faults::get).filter(Objects::nonNull).toList();
  }
}
