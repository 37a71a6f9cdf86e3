package dev.kelvin.backup.primary;

import com.google.protobuf.TextFormat;
import dev.kelvin.client.ServerException;
import dev.kelvin.format.Feature;
import dev.kelvin.proto.history.JournalPosition;
import dev.kelvin.proto.history.JournalRecord;
import dev.kelvin.proto.history.Mark;
import dev.kelvin.proto.journal.JournalState;
import dev.kelvin.proto.standby.StandbyCommand;
import dev.kelvin.proto.standby.StandbyState;
import dev.kelvin.proto.standby.StandbyStatus;
import dev.kelvin.store.model.JournalPositions;
import dev.kelvin.store.model.RoleRules;
import dev.kelvin.store.model.Standbys;
import java.util.List;
import java.util.stream.Stream;
import org.jspecify.annotations.NullMarked;

/**
 * The disk of a cluster. Its data are a list of changes, and its role follows the real {@link
 * RoleRules}.
 *
 * @param member whether it stands for the database, and is no new cluster or clone beside it
 */
@NullMarked
record ModelCluster(
    long id,
    List<Long> recoveredFrom,
    List<Long> restoredFrom,
    boolean member,
    JournalState journal,
    List<Change> history) {

  /**
   * A change with the state after it.
   *
   * @param write the time at which a client has made it; 0 for a change of the role
   * @param author the cluster that has acknowledged it
   */
  record Change(
      long write,
      long author,
      JournalPosition position,
      long markMillis,
      JournalRecord entry,
      StandbyState role) {}

  static ModelCluster empty(long id) {
    var journal = JournalState.newBuilder().setClusterFormat(Feature.NEWEST_CLUSTER_FORMAT).build();
    return new ModelCluster(id, List.of(), List.of(), false, journal, List.of());
  }

  String describe() {
    return "%d, member %b, at %d.%d: %s"
        .formatted(
            id,
            member,
            revision(),
            journal.getSequence(),
            TextFormat.printer().emittingSingleLine(true).printToString(role()));
  }

  StandbyState role() {
    return journal.getStandby();
  }

  boolean isPrimary() {
    return Standbys.isPrimary(journal);
  }

  long timelineId() {
    return Standbys.timelineId(journal, id);
  }

  long revision() {
    return history.isEmpty() ? 1 : history.getLast().position().getRevision();
  }

  JournalPosition position() {
    return JournalPositions.of(revision(), journal.getSequence(), 0);
  }

  List<Long> writes() {
    return history.stream().map(Change::write).filter(write -> write != 0).toList();
  }

  Standing standing(long nowMillis) {
    var status =
        StandbyStatus.newBuilder()
            .setClusterId(id)
            .addAllRecoveredFrom(recoveredFrom)
            .addAllRestoredFrom(restoredFrom)
            .setUnused(revision() == 1)
            .setStored(!Standbys.hasUnstoredChanges(journal, revision()));
    status
        .getHistoryBuilder()
        .setClusterId(timelineId())
        .addAllAncestors(recoveredFrom)
        .addAllAncestors(role().getEarlierTimelineIdsList())
        .setStandby(role())
        .setLastMarkTimeMillis(journal.getLastMark().getTimeMillis())
        .setNow(Mark.newBuilder().setPosition(position()).setTimeMillis(nowMillis));
    return new Standing(status.build());
  }

  private RoleRules rules() {
    return new RoleRules(journal, id, revision(), revision() == 1);
  }

  ModelCluster asMember() {
    return new ModelCluster(id, recoveredFrom, restoredFrom, true, journal, history);
  }

  private ModelCluster with(JournalState.Builder next, List<Change> changes) {
    return new ModelCluster(id, recoveredFrom, restoredFrom, member, next.build(), changes);
  }

  private ModelCluster plus(
      long write, long revision, JournalState.Builder next, JournalRecord entry) {
    var change =
        new Change(
            write,
            id,
            JournalPositions.of(revision, next.getSequence(), 0),
            next.getLastMark().getTimeMillis(),
            entry,
            next.getStandby());
    return with(next, Stream.concat(history.stream(), Stream.of(change)).toList());
  }

  /** Changes a key, or else a user, a tenant or a lease. */
  ModelCluster write(long nowMillis, boolean key) {
    var next = journal.toBuilder().setSequence(journal.getSequence() + (key ? 0 : 1));
    next.getLastMarkBuilder().setTimeMillis(nowMillis);
    return plus(nowMillis, revision() + (key ? 1 : 0), next, JournalRecord.getDefaultInstance());
  }

  ModelCluster run(StandbyCommand.Builder command) {
    var result = rules().of(command.build());
    if (result instanceof RoleRules.Refused(var error)) {
      throw new ServerException(error.code(), error.text());
    }
    var changed = (RoleRules.Changed) result;
    var next = journal.toBuilder().setStandby(changed.state());
    if (!isPrimary() && command.getPromotion().getForce()) {
      return skip(next.clearHolds(), command.getPromotion().getNextRevision());
    }
    return changed
        .entry()
        .map(entry -> plus(0, revision(), next.setSequence(next.getSequence() + 1), entry))
        .orElseGet(() -> with(next, history));
  }

  private ModelCluster skip(JournalState.Builder next, long revision) {
    return plus(
        0, revision, next.setSequence(next.getSequence() + 1), JournalRecord.getDefaultInstance());
  }

  ModelCluster recover(long newId, long nextRevision) {
    var ancestors = Stream.concat(Stream.of(id), recoveredFrom.stream()).toList();
    var next = journal.toBuilder().setStandby(rules().recovered(newId));
    var survivor = new ModelCluster(newId, ancestors, restoredFrom, member, next.build(), history);
    return isPrimary() ? survivor.skip(next, nextRevision) : survivor;
  }

  ModelCluster hold(String place, JournalPosition position) {
    var others =
        journal.getHoldsList().stream().filter(hold -> !hold.getDestination().equals(place));
    var next = journal.toBuilder().clearHolds().addAllHolds(others.toList());
    next.addHoldsBuilder().setDestination(place).setPosition(position);
    return with(next, history);
  }

  /** Takes the changes of a longer history. */
  ModelCluster replay(List<Change> longer) {
    var role = role();
    for (var change : longer.subList(history.size(), longer.size())) {
      role = RoleRules.replayed(role, change.entry()).toBuilder().setReplayed(true).build();
    }
    return longer.size() == history.size() ? this : mirror(longer, role);
  }

  ModelCluster copy(long timelineId, List<Change> changes) {
    var end = changes.getLast();
    var role =
        Standbys.copyOf(
            end.role(), timelineId, end.position().getRevision(), end.position().getSequence());
    if (role().hasRecord() && !role.hasRecord()) {
      role.setRecord(role().getRecord());
    }
    return mirror(changes, role.build());
  }

  ModelCluster mirror(List<Change> changes, StandbyState role) {
    var next = journal.toBuilder().clearHolds().setStandby(role);
    next.setSequence(changes.getLast().position().getSequence());
    next.getLastMarkBuilder().setTimeMillis(changes.getLast().markMillis());
    return with(next, changes).asMember();
  }

  /** A cluster of its own with the data of a timeline. */
  ModelCluster cloneOf(long timelineId, List<Change> changes, long nextRevision) {
    var clone = new ModelCluster(id, List.of(), List.of(timelineId), false, journal, changes);
    return clone.skip(journal.toBuilder(), nextRevision);
  }

  static boolean isPrefix(List<Change> shorter, List<Change> longer) {
    return shorter.size() <= longer.size() && longer.subList(0, shorter.size()).equals(shorter);
  }
}
