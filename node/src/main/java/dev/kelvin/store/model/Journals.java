package dev.kelvin.store.model;

import dev.kelvin.proto.journal.JournalState;
import dev.kelvin.proto.journal.JournalStateOrBuilder;
import dev.kelvin.proto.migration.MigrationPhase;
import org.jspecify.annotations.NullMarked;

/** Reads the state of a journal. A cluster of format 1 has an empty one. */
@NullMarked
public final class Journals {
  public static final JournalState NONE = JournalState.getDefaultInstance();

  /** The first cluster format with a journal. */
  public static final int FORMAT = 2;

  /** The newest cluster format, and the first with authors and tenants. */
  public static final int NEWEST_FORMAT = 3;

  private Journals() {}

  public static int clusterFormat(JournalStateOrBuilder state) {
    return Math.max(1, state.getClusterFormat());
  }

  public static boolean isOn(JournalStateOrBuilder state) {
    return state.getClusterFormat() >= FORMAT;
  }

  public static boolean hasAuthors(JournalStateOrBuilder state) {
    return state.getClusterFormat() >= NEWEST_FORMAT;
  }

  public static boolean hasTenants(JournalStateOrBuilder state) {
    return hasAuthors(state);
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
