package dev.kelvin.store.apply;

import dev.kelvin.error.ApiError;
import dev.kelvin.format.Feature;
import dev.kelvin.proto.care.SwitchFormatRequest;
import dev.kelvin.proto.history.Author;
import dev.kelvin.proto.history.HoldRequest;
import dev.kelvin.proto.history.JournalPosition;
import dev.kelvin.proto.history.JournalRecord;
import dev.kelvin.proto.history.LeaseExpiry;
import dev.kelvin.proto.history.Mark;
import dev.kelvin.proto.journal.JournalState;
import dev.kelvin.proto.migration.MigrationPhase;
import dev.kelvin.proto.migration.MigrationState;
import dev.kelvin.proto.migration.ReplayRequest;
import dev.kelvin.proto.standby.StandbyState;
import dev.kelvin.store.command.CommandCodec;
import dev.kelvin.store.command.ReplayChecks;
import dev.kelvin.store.model.ClusterState;
import dev.kelvin.store.model.JournalPositions;
import dev.kelvin.store.model.Journals;
import dev.kelvin.store.model.Outcome;
import dev.kelvin.store.model.RevisionSkips;
import dev.kelvin.store.model.Standbys;
import dev.kelvin.store.rocks.RowBatch;
import dev.kelvin.store.rocks.RowFormat;
import dev.kelvin.store.scan.JournalRows;
import dev.kelvin.store.scan.Source;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.function.Consumer;
import java.util.stream.Stream;
import org.jspecify.annotations.NullMarked;
import org.jspecify.annotations.Nullable;

/** The journal as the current batch has changed it. docs/internals/journal.md explains it. */
@NullMarked
final class JournalBatch {
  /** A backup that runs renews its hold every minute. */
  private static final long RENEWED_MILLIS = 150_000;

  private static final int MAX_HOLDS = 8;
  private static final int MAX_NAME_BYTES = 64;
  private static final long HOLD_MILLIS = 3_600_000;
  private static final long MAX_HELD_RECORDS = 1_000_000;

  /** A clock that was further ahead than this must not set the times of all later marks. */
  private static final long MAX_SKEW_MILLIS = 60_000;

  /** Range deletions slow reads, so fewer rows than these are deleted one by one. */
  private static final long RANGE_ROWS = 100_000;

  private final JournalState.Builder state;
  private final RowBatch rows;

  JournalBatch(JournalState before, RowBatch rows) {
    state = before.toBuilder();
    this.rows = rows;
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

  /** Returns what waits in the rows of a group. */
  MigrationState staged() {
    return state.getMigration();
  }

  /** Deletes the parts of the group that waits. */
  void dropGroup() {
    for (int part = 0; part < staged().getParts(); part++) {
      rows.delete(RowFormat.numbered(RowFormat.STAGED, part));
    }
    state.getMigrationBuilder().clearGroup().clearParts().clearLeases().clearUserBytes();
  }

  /** Keeps a part of a group. */
  void stage(ReplayRequest part) {
    var group = ReplayChecks.withPart(staged(), part);
    if (part.getPart() == 0) {
      dropGroup();
    }
    rows.put(RowFormat.numbered(RowFormat.STAGED, part.getPart()), part.toByteArray());
    state.mergeMigration(group);
  }

  void dropHolds() {
    keep(List.of());
    state.clearExpiredHolds();
  }

  /** Keeps the events after a revision, and the records from now on, for the cluster itself. */
  void holdForStandby(long revision, long timeMillis) {
    var own =
        HoldRequest.newBuilder()
            .setName(Standbys.HOLD)
            .setPosition(now(revision))
            .setTimeMillis(timeMillis)
            .build();
    var others =
        state.getHoldsList().stream().filter(hold -> !hold.getName().equals(own.getName()));
    keep(Stream.concat(others, Stream.of(own)).toList());
  }

  /**
   * Leaves the hold of only one backup, for a demotion that names no record.
   *
   * @return false, and changes nothing, if several backups still renew their holds
   */
  boolean keepOneBackup(long nowMillis) {
    var older =
        state.getHoldsList().stream()
            .filter(JournalBatch::isOfBackup)
            .sorted(Comparator.comparingLong(HoldRequest::getTimeMillis).reversed())
            .skip(1)
            .toList();
    if (older.stream().anyMatch(hold -> nowMillis - hold.getTimeMillis() < RENEWED_MILLIS)) {
      return false;
    }
    keep(state.getHoldsList().stream().filter(hold -> !older.contains(hold)).toList());
    return true;
  }

  private static boolean isOfBackup(HoldRequest hold) {
    return !hold.getName().equals(Standbys.HOLD);
  }

  /** Begins a journal that no backup can join to the earlier one. */
  void restart(long revision) {
    dropHolds();
    state.setSequence(state.getSequence() + 1).setFirstRevision(revision).clearLastMark();
    rows.deleteAll(RowFormat.TIME);
  }

  /** Like {@link #restart}, but the times stay. Returns what {@link RevisionSkips#add} does. */
  long skip(long compacted, long lastRevision, long nextRevision) {
    dropHolds();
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

  /** Notes the author of a revision. It takes a row only if the one before has another. */
  void author(long revision, String user, Author.Cause cause, @Nullable LeaseExpiry expiry) {
    if (expiry != null && Journals.hasAuthors(state)) {
      // The row is for this revision alone, so the next one needs a row, too.
      state.clearLastAuthor();
      var author = Author.newBuilder().setCause(cause).setExpiry(expiry).build();
      rows.put(RowFormat.numbered(RowFormat.AUTHOR, revision), author.toByteArray());
      return;
    }
    var last = state.getLastAuthor();
    boolean same = state.hasLastAuthor() && last.getCause() == cause && last.getUser().equals(user);
    if (!same && Journals.hasAuthors(state)) {
      var author = Author.newBuilder().setUser(user).setCause(cause).build();
      state.setLastAuthor(author);
      rows.put(RowFormat.numbered(RowFormat.AUTHOR, revision), author.toByteArray());
    }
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
    keep(
        state.getHoldsList().stream().filter(hold -> isAlive(hold, mark.getTimeMillis())).toList());
    return new Outcome.Done(mark);
  }

  private JournalPosition now(long revision) {
    return JournalPositions.of(revision, state.getSequence(), 0);
  }

  private boolean isAlive(HoldRequest hold, long nowMillis) {
    return nowMillis - hold.getTimeMillis() <= HOLD_MILLIS
        && state.getSequence() - hold.getPosition().getSequence() <= MAX_HELD_RECORDS;
  }

  Outcome hold(HoldRequest request, long clusterId, long revision) {
    var others = new ArrayList<HoldRequest>();
    var position = request.hasPosition() ? request.getPosition() : now(revision);
    for (var hold : state.getHoldsList()) {
      if (hold.getName().equals(request.getName())) {
        if (!request.hasPosition() || JournalPositions.isBefore(position, hold.getPosition())) {
          position = hold.getPosition();
        }
      } else if (isAlive(hold, request.getTimeMillis())) {
        others.add(hold);
      }
    }
    var refusal =
        request.getClusterId() == clusterId
            ? JournalRows.refusal(position, state, revision)
            : ApiError.OTHER_CLUSTER;
    if (standby().getHandedOver()
        && standby().getHandoverMillis() == 0
        && others.stream().anyMatch(JournalBatch::isOfBackup)) {
      refusal = ApiError.STANDBY;
    }
    if (refusal == null
        && (others.size() >= MAX_HOLDS || request.getNameBytes().size() > MAX_NAME_BYTES)) {
      refusal =
          ApiError.invalidArgument(
              "a cluster keeps its changes for at most %d backups, with names of at most %d bytes"
                  .formatted(MAX_HOLDS, MAX_NAME_BYTES));
    }
    if (refusal != null) {
      return new Outcome.Failed(refusal);
    }
    others.add(request.toBuilder().clearClusterId().setPosition(position).build());
    keep(others);
    return new Outcome.Done(position);
  }

  /** Replaces the holds, and deletes the records that none of them needs. */
  private void keep(List<HoldRequest> holds) {
    noteExpired(holds);
    long first = Journals.heldSequence(state) + 1;
    long last = Journals.heldSequence(state.clearHolds().addAllHolds(holds));
    if (last - first >= RANGE_ROWS) {
      rows.delete(
          RowFormat.numbered(RowFormat.JOURNAL, first),
          RowFormat.numbered(RowFormat.JOURNAL, last));
    } else {
      for (long sequence = first; sequence <= last; sequence++) {
        rows.delete(RowFormat.numbered(RowFormat.JOURNAL, sequence));
      }
    }
  }

  /** Remembers the backups that lose their holds, so that the console can warn of them. */
  private void noteExpired(List<HoldRequest> kept) {
    var expired =
        Stream.concat(state.getHoldsList().stream(), state.getExpiredHoldsList().stream())
            .filter(JournalBatch::isOfBackup)
            .filter(hold -> kept.stream().noneMatch(any -> any.getName().equals(hold.getName())))
            .limit(MAX_HOLDS)
            .toList();
    state.clearExpiredHolds().addAllExpiredHolds(expired);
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
