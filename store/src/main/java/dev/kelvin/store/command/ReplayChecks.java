package dev.kelvin.store.command;

import dev.kelvin.error.ApiError;
import dev.kelvin.format.Feature;
import dev.kelvin.proto.history.Author;
import dev.kelvin.proto.history.JournalRecord;
import dev.kelvin.proto.journal.JournalState;
import dev.kelvin.proto.migration.MigrationPhase;
import dev.kelvin.proto.migration.MigrationState;
import dev.kelvin.proto.migration.ReplayRequest;
import dev.kelvin.proto.standby.ClusterRole;
import dev.kelvin.proto.standby.InstallRequest;
import dev.kelvin.store.model.Journals;
import dev.kelvin.store.model.Standbys;
import org.jspecify.annotations.NullMarked;
import org.jspecify.annotations.Nullable;

/** Decides whether a store takes a {@link ReplayRequest}. */
@NullMarked
public final class ReplayChecks {
  /** Leaves room for any bump, and for all revisions that can follow. */
  public static final long MAX_REVISION = 1L << 62;

  private ReplayChecks() {}

  /** Returns why a store does not take a request, for a migration or for a standby. */
  public static @Nullable ApiError refusal(
      ReplayRequest request, JournalState journal, long revision, int leases) {
    if (!request.hasMirror()) {
      var refusal = ofStore(journal, revision, leases);
      return refusal == null ? ofRequest(request, journal.getMigration(), revision) : refusal;
    }
    boolean copying = !request.getMirror().getSnapshotPart().isEmpty();
    var refusal = ofStandby(journal, request.getSourceClusterId());
    if (refusal != null) {
      return refusal;
    }
    if (!copying
        && (journal.getStandby().getRole() == ClusterRole.FENCED
            || request.getSourceClusterId() == 0)) {
      return ApiError.REPLAY_CONFLICT;
    }
    if (!isWellFormed(request)
        || request.getEnd() != MigrationPhase.NONE
        || (copying && (request.getGroup() == 0 || request.getRecordsCount() > 0))) {
      return ApiError.MALFORMED;
    }
    return request.getAfterRevision() == revision
            && request.getMirror().getAfterSequence() == journal.getSequence()
            && continuesGroup(request, journal.getMigration())
        ? null
        : ApiError.REPLAY_CONFLICT;
  }

  /** Returns why a store does not take the snapshot whose parts it has. */
  public static @Nullable ApiError refusal(InstallRequest request, JournalState journal) {
    var refusal = ofStandby(journal, request.getTimelineId());
    var staged = journal.getMigration();
    return refusal != null
            || (request.getParts() > 0
                && request.getParts() == staged.getParts()
                && request.getGroup() == staged.getGroup())
        ? refusal
        : ApiError.REPLAY_CONFLICT;
  }

  /** Returns why a cluster takes nothing from whoever believes that it has a timeline. */
  public static @Nullable ApiError ofStandby(JournalState journal, long timelineId) {
    if (Standbys.isPrimary(journal)) {
      return ApiError.NOT_STANDBY;
    }
    return journal.getStandby().getTimelineId() == timelineId ? null : ApiError.REPLAY_CONFLICT;
  }

  private static boolean continuesGroup(ReplayRequest request, MigrationState staged) {
    return request.getPart() == 0
        || (request.getGroup() == staged.getGroup() && request.getPart() == staged.getParts());
  }

  /** Returns why a store takes no such request at all. */
  public static @Nullable ApiError ofStore(JournalState journal, long revision, int leases) {
    if (!Journals.isOn(journal)) {
      return ApiError.OLD_FORMAT;
    }
    if (!Standbys.isPrimary(journal)) {
      return Standbys.refusal(journal);
    }
    return switch (journal.getMigration().getPhase()) {
      case FOLLOWING -> null;
      case NONE ->
          revision == 1 && leases == 0
              ? null
              : ApiError.failedPrecondition(
                  "this cluster has taken writes; a migration needs a new one");
      default -> ApiError.failedPrecondition("the migration into this cluster is over");
    };
  }

  /** Returns why a request does not fit a store that takes others. */
  public static @Nullable ApiError ofRequest(
      ReplayRequest request, MigrationState state, long revision) {
    if (state.getPhase() != MigrationPhase.NONE
        && state.getSourceClusterId() != request.getSourceClusterId()) {
      return ApiError.failedPrecondition(
          "this cluster follows the etcd %x, not %x"
              .formatted(state.getSourceClusterId(), request.getSourceClusterId()));
    }
    if (!isWellFormed(request)) {
      return ApiError.MALFORMED;
    }
    boolean follows =
        (request.getAfterRevision() == revision
                || (request.getRecordsCount() == 0 && request.getGroup() == 0))
            && continuesGroup(request, state)
            && (request.getEnd() != MigrationPhase.DONE || request.getSourceRevision() == revision);
    return follows ? null : ApiError.REPLAY_CONFLICT;
  }

  private static boolean isWellFormed(ReplayRequest request) {
    long most = request.getGroup() == 0 ? MAX_REVISION : request.getAfterRevision() + 1;
    long least = 0;
    for (var entry : request.getRecordsList()) {
      if (entry.getRevision() < least
          || entry.getRevision() > most
          || !isWellFormed(entry, request.getAfterRevision())) {
        return false;
      }
      least = entry.getRevision();
    }
    return request.getEnd() != MigrationPhase.UNRECOGNIZED;
  }

  private static boolean isWellFormed(JournalRecord entry, long afterRevision) {
    return switch (entry.getChangeCase()) {
      case EVENT ->
          entry.getRevision() > afterRevision
              && !entry.getEvent().getKey().isEmpty()
              && entry.getEvent().getVersion() >= 0
              && entry.getAuthor().getCause() != Author.Cause.UNRECOGNIZED;
      case CLUSTER_FORMAT -> entry.getClusterFormat() <= Feature.NEWEST_CLUSTER_FORMAT;
      case GRANT -> entry.getGrant().getLease() != 0 && entry.getGrant().getTtlSeconds() > 0;
      case COMPACTED_REVISION -> entry.getCompactedRevision() <= entry.getRevision();
      default -> true;
    };
  }

  /** Returns what waits in a group once it has this request. */
  public static MigrationState withPart(MigrationState before, ReplayRequest request) {
    var group = request.getPart() == 0 ? MigrationState.getDefaultInstance() : before;
    var records = request.getRecordsList();
    return MigrationState.newBuilder()
        .setGroup(request.getGroup())
        .setParts(request.getPart() + 1)
        .setLeases(group.getLeases() + records.stream().filter(JournalRecord::hasGrant).count())
        .setUserBytes(
            group.getUserBytes()
                + records.stream().mapToLong(entry -> entry.getUsers().getSerializedSize()).sum())
        .build();
  }
}
