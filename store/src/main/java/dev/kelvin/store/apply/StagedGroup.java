package dev.kelvin.store.apply;

import dev.kelvin.proto.journal.JournalState;
import dev.kelvin.proto.migration.MigrationState;
import dev.kelvin.proto.migration.ReplayRequest;
import dev.kelvin.store.command.ReplayChecks;
import dev.kelvin.store.rocks.RowBatch;
import dev.kelvin.store.rocks.RowFormat;
import org.jspecify.annotations.NullMarked;

/** The parts of a replayed group, which wait in rows until its last one comes. */
@NullMarked
final class StagedGroup {
  private final JournalState.Builder state;
  private final RowBatch rows;

  StagedGroup(JournalState.Builder state, RowBatch rows) {
    this.state = state;
    this.rows = rows;
  }

  /** Returns what waits in the rows of a group. */
  MigrationState staged() {
    return state.getMigration();
  }

  /** Deletes the parts of the group that waits. */
  void drop() {
    for (int part = 0; part < staged().getParts(); part++) {
      rows.delete(RowFormat.numbered(RowFormat.STAGED, part));
    }
    state.getMigrationBuilder().clearGroup().clearParts().clearLeases().clearUserBytes();
  }

  /** Keeps a part of a group. */
  void stage(ReplayRequest part) {
    var group = ReplayChecks.withPart(staged(), part);
    if (part.getPart() == 0) {
      drop();
    }
    rows.put(RowFormat.numbered(RowFormat.STAGED, part.getPart()), part.toByteArray());
    state.mergeMigration(group);
  }
}
