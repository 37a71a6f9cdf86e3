package dev.kelvin.store.apply;

import dev.kelvin.error.ApiError;
import dev.kelvin.format.Feature;
import dev.kelvin.proto.care.SwitchFormatRequest;
import dev.kelvin.proto.history.JournalPosition;
import dev.kelvin.proto.history.JournalRecord;
import dev.kelvin.proto.history.Mark;
import dev.kelvin.proto.journal.JournalState;
import dev.kelvin.proto.migration.MigrationPhase;
import dev.kelvin.proto.migration.MigrationState;
import dev.kelvin.proto.standby.StandbyState;
import dev.kelvin.store.command.CommandCodec;
import dev.kelvin.store.model.ClusterState;
import dev.kelvin.store.model.JournalPositions;
import dev.kelvin.store.model.Journals;
import dev.kelvin.store.model.Outcome;
import dev.kelvin.store.model.RevisionSkips;
import dev.kelvin.store.model.Standbys;
import dev.kelvin.store.rocks.RowBatch;
import dev.kelvin.store.rocks.RowFormat;
import dev.kelvin.store.scan.Source;
import java.util.function.Consumer;
import org.jspecify.annotations.NullMarked;
import org.jspecify.annotations.Nullable;

/** The journal as the current batch has changed it. docs/internals/journal.md explains it. */
@NullMarked
final class JournalBatch {
  /** A clock that was further ahead than this must not set the times of all later marks. */
  private static final long MAX_SKEW_MILLIS = 60_000;

  private final JournalState.Builder state;
  private final RowBatch rows;
  final HoldBatch holds;
  final UndoPinBatch undoPins;
  final StagedGroup group;
  final AuthorBatch authors;

  JournalBatch(JournalState before, RowBatch rows) {
    state = before.toBuilder();
    this.rows = rows;
    holds = new HoldBatch(state, rows);
    undoPins = new UndoPinBatch(state);
    group = new StagedGroup(state, rows);
    authors = new AuthorBatch(state, rows);
  }

  JournalState state() {
    return state.build();
  }

  boolean isCopy() {
    return Journals.isCopy(state);
  }

  @Nullable ApiError roleRefusal() {
    return Standbys.refusal(state);
  }

  StandbyState standby() {
    return state.getStandby();
  }

  void standby(StandbyState next) {
    state.setStandby(next);
  }

  long sequence() {
    return state.getSequence();
  }

  /** A standby takes the numbers of its records from the primary. */
  void sequence(long mirrored) {
    state.setSequence(mirrored);
  }

  /** Begins a journal that no backup can join to the earlier one. */
  void restart(long revision) {
    holds.dropAll();
    state.setSequence(state.getSequence() + 1).setFirstRevision(revision).clearLastMark();
    rows.deleteAll(RowFormat.TIME);
  }

  /** Like {@link #restart}, but the times stay. Returns what {@link RevisionSkips#add} does. */
  long skip(long compacted, long lastRevision, long nextRevision) {
    holds.dropAll();
    state.setSequence(state.getSequence() + 1);
    return RevisionSkips.add(state, compacted, lastRevision, nextRevision);
  }

  /** From cluster format 4 on, the format keeps out the releases without read limits. */
  void noteReadLimits(TenantBatch tenants) {
    if (!Standbys.areAllowed(state) && tenants.haveReadLimit()) {
      state.setReadLimits(true);
    }
  }

  Outcome switchFormat(SwitchFormatRequest request, ClusterState cluster, long revision) {
    int format = request.getClusterFormat();
    var refusal =
        Feature.JOURNAL.isIn(format) && format <= Feature.NEWEST_CLUSTER_FORMAT
            ? CommandCodec.refusal(Feature.commandVersionOf(format), cluster)
            : ApiError.MALFORMED;
    if (refusal != null) {
      return new Outcome.Failed(refusal);
    }
    if (!Journals.isOn(state)) {
      state
          .setClusterFormat(format)
          .setFirstRevision(revision)
          .setCompactsForSpace(request.getCompactsForSpace());
    } else if (format > state.getClusterFormat()) {
      raiseFormat(format);
      add(revision, entry -> entry.setClusterFormat(format));
    }
    return new Outcome.Done(request);
  }

  void raiseFormat(int format) {
    state.setClusterFormat(Math.max(format, state.getClusterFormat()));
  }

  /** Notes a change that no event shows. A command has at most one. */
  void add(long revision, Consumer<JournalRecord.Builder> change) {
    if (!Journals.isOn(state)) {
      return;
    }
    long sequence = state.getSequence() + 1;
    state.setSequence(sequence);
    if (state.getHoldsCount() > 0) {
      var entry = JournalRecord.newBuilder().setRevision(revision).setSequence(sequence);
      change.accept(entry);
      rows.put(RowFormat.numbered(RowFormat.JOURNAL, sequence), entry.build().toByteArray());
    }
  }

  Outcome mark(Mark proposed, Source store) {
    var last = state.getLastMark();
    var position = proposed.getPosition();
    if (!Journals.isOn(state) || !JournalPositions.isBefore(last.getPosition(), position)) {
      return new Outcome.Done(last);
    }
    long behindMillis = last.getTimeMillis() - proposed.getTimeMillis();
    var mark =
        behindMillis > 0 && behindMillis <= MAX_SKEW_MILLIS
            ? proposed.toBuilder().setTimeMillis(last.getTimeMillis()).build()
            : proposed;
    if (position.getRevision() > last.getPosition().getRevision()
        && position.getRevision() >= store.compact()) {
      rows.put(RowFormat.numbered(RowFormat.TIME, position.getRevision()), mark.toByteArray());
    }
    boolean current = position.equals(now(store.revision()));
    add(store.revision(), entry -> entry.setMark(mark));
    // The record of a mark calls for no further mark.
    state.setLastMark(mark.toBuilder().setPosition(current ? now(store.revision()) : position));
    holds.dropExpired(mark.getTimeMillis());
    return new Outcome.Done(mark);
  }

  private JournalPosition now(long revision) {
    return JournalPositions.of(revision, state.getSequence(), 0);
  }

  void migration(MigrationState next, long revision) {
    boolean begins = !isCopy();
    if (begins || next.getPhase() == MigrationPhase.DONE) {
      // Replayed records are not noted, so no backup may go on across them.
      restart(revision);
    }
    state.setMigration(next);
  }
}
