package dev.kelvin.backup.restore;

import static dev.kelvin.store.model.JournalPositions.isBefore;

import dev.kelvin.backup.BackupException;
import dev.kelvin.backup.Reason;
import dev.kelvin.backup.repository.BackupObject;
import dev.kelvin.backup.repository.Losses;
import dev.kelvin.backup.repository.Repository;
import dev.kelvin.backup.repository.StoredObject;
import dev.kelvin.backup.repository.Timeline;
import dev.kelvin.proto.history.Lineage;
import dev.kelvin.proto.history.Provenance;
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
 * @param comparedRevision as {@link RestoredStore#comparedRevision}
 */
@NullMarked
public record Verification(List<String> faults, boolean restored, Optional<Long> comparedRevision) {
  /** Checks all objects and how they join, and restores the newest state. */
  public static Verification of(Repository repository, Timeline timeline, Consumer<String> progress)
      throws IOException {
    var faults = new ArrayList<>(new Losses(timeline).missing());
    timeline
        .misdated()
        .forEach(snapshot -> faults.add(snapshot.name() + " was written with another name"));
    faults.addAll(joinFaults(repository, timeline, progress));
    return restore(repository, timeline, progress, faults);
  }

  /** Checks only one snapshot, and the changes after it. */
  public static Verification from(Repository repository, Timeline timeline, BackupObject base)
      throws IOException {
    var position = base.extent().through();
    var later =
        timeline.objects().stream()
            .filter(object -> object.hasChanges() && isBefore(position, object.extent().through()));
    var digests =
        timeline.digests().stream()
            .filter(digest -> !isBefore(digest.mark().getPosition(), position));
    var chain =
        new Timeline(
            timeline.id(), Stream.concat(Stream.of(base), later).toList(), digests.toList());
    return restore(repository, chain, _ -> {}, new ArrayList<>(new Losses(chain).missing()));
  }

  /** Goes the whole way of a restore: the file, and a store that is founded from it. */
  private static Verification restore(
      Repository repository, Timeline timeline, Consumer<String> progress, List<String> faults)
      throws IOException {
    faults.addAll(checksumFaults(repository, timeline, progress));
    boolean restored = false;
    Optional<Long> compared = Optional.empty();
    try (var store = Restore.run(repository, timeline, Optional.empty(), progress, faults::add);
        var file = repository.work().file()) {
      store.save(file.path(), 0, Provenance.getDefaultInstance());
      restored = true;
      compared = store.comparedRevision();
    } catch (BackupException e) {
      if (e.reason() != Reason.WRONG_IDENTITY || repository.codec().hasIdentity()) {
        e.rethrowUnless(Reason.DAMAGED, Reason.NOT_COVERED);
        faults.add(String.valueOf(e.getMessage()));
      }
    }
    return new Verification(faults.stream().distinct().toList(), restored, compared);
  }

  /** Reads the changes of all windows, as far as the secret keys open them. */
  private static List<String> joinFaults(
      Repository repository, Timeline timeline, Consumer<String> progress) throws IOException {
    var faults = new ArrayList<String>();
    var chain = new Chain(repository, timeline);
    for (var window : timeline.windows()) {
      try {
        chain.read(
            window.extent().after(),
            Lineage.getDefaultInstance(),
            page -> {
              progress.accept("Reading the changes: revision " + page.getThrough().getRevision());
              return true;
            });
      } catch (MismatchException e) {
        faults.add(String.valueOf(e.getMessage()));
      }
    }
    chain.faults().stream()
        .filter(fault -> fault.reason() == Reason.DAMAGED)
        .forEach(fault -> faults.add(String.valueOf(fault.getMessage())));
    return faults;
  }

  private static List<String> checksumFaults(
      Repository repository, Timeline timeline, Consumer<String> progress) throws IOException {
    var faults = new HashMap<StoredObject, String>();
    var objects = timeline.all();
    int number = 0;
    for (var object : objects) {
      progress.accept("Checking object " + ++number + " of " + objects.size());
      repository.fault(object).ifPresent(fault -> faults.put(object, fault));
    }
    // A writer may have merged or pruned some meanwhile.
    return repository.timeline(timeline.id()).all().stream()
        .map(faults::get)
        .filter(Objects::nonNull)
        .toList();
  }

  /** Says what the live cluster has confirmed, to follow a sentence. */
  public String comparison() {
    return comparedRevision
        .map(revision -> "keys, leases and users equal the cluster's at revision " + revision)
        .orElse("the backup has no digest of the cluster to compare it with");
  }
}
