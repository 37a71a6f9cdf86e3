package dev.kelvin.store.model;

import dev.kelvin.format.Feature;
import dev.kelvin.proto.journal.JournalState;
import dev.kelvin.proto.journal.JournalStateOrBuilder;
import dev.kelvin.proto.journal.UndoPin;
import dev.kelvin.proto.migration.MigrationPhase;
import org.jspecify.annotations.NullMarked;

/** Reads the state of a journal. A cluster of format 1 has an empty one. */
@NullMarked
public final class Journals {
  public static final JournalState NONE = JournalState.getDefaultInstance();

  /** How long a pin outlasts the last renewal by its undo. */
  public static final long UNDO_PIN_MILLIS = 600_000;

  private Journals() {}

  public static int clusterFormat(JournalStateOrBuilder state) {
    return Math.max(1, state.getClusterFormat());
  }

  public static boolean isOn(JournalStateOrBuilder state) {
    return Feature.JOURNAL.isIn(state.getClusterFormat());
  }

  public static boolean hasAuthors(JournalStateOrBuilder state) {
    return Feature.AUTHORS.isIn(state.getClusterFormat());
  }

  public static boolean hasTenants(JournalStateOrBuilder state) {
    return Feature.TENANTS.isIn(state.getClusterFormat());
  }

  /** Whether the store takes only changes that were made elsewhere. */
  public static boolean isCopy(JournalStateOrBuilder state) {
    var phase = state.getMigration().getPhase();
    return phase == MigrationPhase.FOLLOWING || phase == MigrationPhase.ABANDONED;
  }

  /** Whether clients can write: the cluster is a primary, and no target of a migration. */
  public static boolean takesWrites(JournalStateOrBuilder state) {
    return Standbys.isPrimary(state) && !isCopy(state);
  }

  /** Returns the sequence number after which the records are kept. */
  public static long heldSequence(JournalStateOrBuilder state) {
    return state.getHoldsList().stream()
        .mapToLong(hold -> hold.getPosition().getSequence())
        .min()
        .orElse(state.getSequence());
  }

  /** Returns the revision after which the events should outlast compactions. */
  public static long heldRevision(JournalStateOrBuilder state) {
    return state.getHoldsList().stream()
        .mapToLong(hold -> hold.getPosition().getRevision())
        .min()
        .orElse(Long.MAX_VALUE);
  }

  /** Returns the oldest revision that an undo has pinned, or {@link Long#MAX_VALUE}. */
  public static long undoRevision(JournalStateOrBuilder state) {
    return state.getUndoPinsList().stream()
        .mapToLong(UndoPin::getRevision)
        .min()
        .orElse(Long.MAX_VALUE);
  }

  /** A pin from a clock that is far ahead must not last for longer. */
  public static boolean hasExpired(UndoPin pin, long nowMillis) {
    return Math.abs(nowMillis - pin.getTimeMillis()) > UNDO_PIN_MILLIS;
  }
}
