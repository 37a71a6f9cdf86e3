package dev.kelvin.store.model;

import dev.kelvin.format.Feature;
import dev.kelvin.proto.journal.JournalState;
import dev.kelvin.proto.journal.JournalStateOrBuilder;
import dev.kelvin.proto.migration.MigrationPhase;
import org.jspecify.annotations.NullMarked;

/** Reads the state of a journal. A cluster of format 1 has an empty one. */
@NullMarked
public final class Journals {
  public static final JournalState NONE = JournalState.getDefaultInstance();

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
}
