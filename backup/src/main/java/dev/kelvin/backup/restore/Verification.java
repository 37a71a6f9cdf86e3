package dev.kelvin.backup.restore;

import static dev.kelvin.store.model.JournalPositions.isBefore;

import dev.kelvin.backup.BackupException;
import dev.kelvin.backup.Reason;
import dev.kelvin.backup.repository.BackupObject;
import dev.kelvin.backup.repository.Repository;
import dev.kelvin.backup.repository.Timeline;
import java.io.IOException;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Objects;
import java.util.Optional;
import java.util.function.Consumer;
import java.util.stream.Stream;
import org.jspecify.annotations.NullMarked;

/**
 * The result of checking a timeline.
 *
 * @param restored whether the newest state was restored, which can need a secret key
 */
@NullMarked
public record Verification(List<String> faults, boolean restored) {
  /** Checks all objects, and restores the newest state. */
  public static Verification of(Repository repository, Timeline timeline, Consumer<String> progress)
      throws IOException {
    var faults = new ArrayList<>(timeline.missing());
    faults.addAll(checksumFaults(repository, timeline, progress));
    boolean restored = false;
    try (var _ = RestoredStore.of(repository, timeline, Optional.empty(), progress, faults::add)) {
      restored = true;
    } catch (BackupException e) {
      if (e.reason() != Reason.WRONG_IDENTITY || repository.codec().hasIdentity()) {
        e.rethrowUnless(Reason.DAMAGED);
        faults.add(String.valueOf(e.getMessage()));
      }
    }
    return new Verification(faults.stream().distinct().toList(), restored);
  }

  /** Checks only one snapshot, and the changes after it. */
  public static Verification from(Repository repository, Timeline timeline, BackupObject base)
      throws IOException {
    var later =
        timeline.objects().stream()
            .filter(
                object ->
                    object.hasChanges()
                        && isBefore(base.extent().through(), object.extent().through()));
    return of(
        repository,
        new Timeline(timeline.id(), Stream.concat(Stream.of(base), later).toList()),
        _ -> {});
  }

  private static List<String> checksumFaults(
      Repository repository, Timeline timeline, Consumer<String> progress) throws IOException {
    var faults = new HashMap<BackupObject, String>();
    int number = 0;
    for (var object : timeline.objects()) {
      progress.accept("Checking object " + ++number + " of " + timeline.objects().size());
      repository.fault(object).ifPresent(fault -> faults.put(object, fault));
    }
    // A writer may have merged or pruned some meanwhile.
    return repository.timeline(timeline.id()).objects().stream()
        .map(faults::get)
        .filter(Objects::nonNull)
        .toList();
  }
}
