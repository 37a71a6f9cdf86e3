package dev.kelvin.backup.writer;

import dev.kelvin.backup.repository.Repository;
import dev.kelvin.backup.repository.TargetSettings;
import dev.kelvin.backup.repository.TargetSettings.Memory;
import java.io.IOException;
import java.time.Duration;
import java.time.Instant;
import org.jspecify.annotations.NullMarked;

/** Keeps a running writer in step with what others do to its target. Confined to one thread. */
@NullMarked
final class TargetWatch {
  private static final Duration INTERVAL = Duration.ofSeconds(30);

  private final Repository repository;
  private final WriterState state;
  private final TargetSettings given;
  private TargetSettings lastSeen = TargetSettings.NONE;
  private Instant nextLook = Instant.now().plus(INTERVAL);

  TargetWatch(Repository repository, WriterState state, TargetSettings given) {
    this.repository = repository;
    this.state = state;
    this.given = given;
  }

  /** Follows the target's recipients unless others were given. It gets lost settings back. */
  void chooseRecipients() throws IOException {
    lastSeen.remember(repository, Memory.WHAT_IS_NEW, _ -> {});
    given.chooseRecipients(repository, state::logOnce);
    lastSeen = TargetSettings.read(repository);
  }

  /** For a timeline that has its first snapshot, and so tells to which others it is related. */
  void begin(Catalog catalog) throws IOException {
    boolean alone = state.survey(repository, catalog).isEmpty();
    given.remember(repository, alone ? Memory.ALL : Memory.NOTHING, state::logOnce);
    lastSeen = TargetSettings.read(repository);
  }

  void lookIfDue(Catalog catalog) throws IOException {
    if (Instant.now().isAfter(nextLook)) {
      look(catalog);
    }
  }

  /** A catalog that knows of a lost snapshot makes a new one due. */
  void look(Catalog catalog) throws IOException {
    chooseRecipients();
    var snapshots = catalog.timeline().snapshots();
    if (!snapshots.isEmpty() && !repository.has(snapshots.getLast())) {
      state.log("the newest snapshot has left the target: " + snapshots.getLast().name());
      catalog.refresh();
    }
    nextLook = Instant.now().plus(INTERVAL);
  }
}
