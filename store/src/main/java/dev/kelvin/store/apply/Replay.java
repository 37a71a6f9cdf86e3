package dev.kelvin.store.apply;

import com.google.protobuf.InvalidProtocolBufferException;
import dev.kelvin.auth.AuthChanges;
import dev.kelvin.auth.Principal;
import dev.kelvin.proto.history.Author;
import dev.kelvin.proto.history.JournalRecord;
import dev.kelvin.proto.migration.MigrationPhase;
import dev.kelvin.proto.migration.ReplayRequest;
import dev.kelvin.proto.mvccpb.KeyValue;
import dev.kelvin.store.command.ReplayChecks;
import dev.kelvin.store.model.Journals;
import dev.kelvin.store.model.Outcome;
import dev.kelvin.store.model.RoleRules;
import dev.kelvin.store.rocks.RowFormat;
import dev.kelvin.store.scan.DatabaseSource;
import org.jspecify.annotations.NullMarked;
import org.jspecify.annotations.Nullable;

/**
 * Writes changes that were made elsewhere, with their own revisions. A revision can be larger than
 * a log entry. Its parts then wait in rows of their own, so that readers see all of it or nothing.
 */
@NullMarked
final class Replay {
  /** A standby keeps compacted events for at least this time, and at most for twice as long. */
  private static final long HISTORY_MILLIS = 600_000;

  private final Applier applier;
  private final WriteTxn state;
  private final JournalBatch journal;
  private final DatabaseSource base;

  /** The author of the events that name none. */
  private final Author migration;

  /** The revision of the store before the request. */
  private final long afterRevision;

  /** The revision whose events are being written. */
  private long revision;

  /** Whether this is a standby. */
  private boolean mirroring;

  /** The parts of the next event. */
  private @Nullable KeyValue begun;

  Replay(Applier applier, JournalBatch journal, DatabaseSource base, Principal client) {
    migration = Author.newBuilder().setUser(client.user()).setCause(Author.Cause.MIGRATION).build();
    this.applier = applier;
    this.journal = journal;
    this.base = base;

    state = applier.state();
    afterRevision = state.revision();
    revision = afterRevision;
  }

  Outcome run(ReplayRequest request) throws InvalidProtocolBufferException {
    mirroring = request.hasMirror();
    var refusal =
        ReplayChecks.refusal(request, journal.state(), revision, applier.leases().count());
    if (refusal != null) {
      return new Outcome.Failed(refusal);
    }

    if (request.getGroup() == 0) {
      if (request.getRecordsCount() > 0 || request.getEnd() != MigrationPhase.NONE) {
        journal.group.drop();
      }
      write(request);
    } else if (request.getRecordsCount() > 0 || !request.getMirror().getSnapshotPart().isEmpty()) {
      journal.group.stage(request);
    } else {
      // A large command begins a batch, so the database has all parts.
      state.admit(Integer.MAX_VALUE);
      for (int part = 0; part < request.getPart(); part++) {
        write(ReplayRequest.parseFrom(base.get(RowFormat.numbered(RowFormat.STAGED, part))));
      }
      journal.group.drop();
    }
    applier.revisions().end(revision);
    if (!mirroring) {
      journal.migration(
          journal.group.staged().toBuilder()
              .setPhase(
                  request.getEnd() == MigrationPhase.NONE
                      ? MigrationPhase.FOLLOWING
                      : request.getEnd())
              .setSourceClusterId(request.getSourceClusterId())
              .setSourceRevision(
                  Math.max(journal.group.staged().getSourceRevision(), request.getSourceRevision()))
              .build(),
          revision);
    } else if (journal.standby().getReplayed()) {
      moveHold(request.getMirror().getTimeMillis());
    }
    return new Outcome.Done(journal.group.staged());
  }

  /** A digest reaches a standby after its changes, so the standby keeps its recent history. */
  private void moveHold(long nowMillis) {
    var standby = journal.standby().toBuilder();
    if (Math.abs(nowMillis - standby.getHeldMillis()) >= HISTORY_MILLIS) {
      standby
          .setHeldRevision(standby.getNextHeldRevision())
          .setNextHeldRevision(afterRevision)
          .setHeldMillis(nowMillis);
      journal.standby(standby.build());
    }
    journal.holds.holdForStandby(standby.getHeldRevision(), nowMillis);
  }

  private void write(ReplayRequest request) {
    if (!mirroring || request.getRecordsCount() == 0) {
      request.getRecordsList().forEach(this::write);
      return;
    }
    // Without a hold, no record becomes a row.
    journal.holds.dropAll();
    for (var entry : request.getRecordsList()) {
      write(entry);
      if (entry.getSequence() != 0) {
        journal.sequence(entry.getSequence());
      }
      if (entry.hasUserChange() || entry.hasTenantChange()) {
        journal.standby(
            journal.standby().toBuilder().setUsersSequence(entry.getSequence()).build());
      }
    }
    journal.standby(journal.standby().toBuilder().setReplayed(true).build());
  }

  private void write(JournalRecord entry) {
    if (entry.getRevision() > revision) {
      revision = entry.getRevision();
      applier.revisions().end(revision - 1);
    }
    var leases = applier.leases();
    switch (entry.getChangeCase()) {
      case EVENT -> {
        var author = entry.hasAuthor() || mirroring ? entry.getAuthor() : migration;
        applier.revisions().author(author.getUser(), author.getCause());
        if (author.hasExpiry()) {
          applier.revisions().expiry(author.getExpiry());
        }
        applier.revisions().write(joined(entry.getEvent()));
        begun = null;
      }
      case CLUSTER_FORMAT -> journal.raiseFormat(entry.getClusterFormat());
      case GRANT -> {
        // The key of an earlier lease with this ID may just have ended it.
        leases.settle();
        leases.grant(
            entry.getGrant().getLease(),
            entry.getGrant().getTtlSeconds(),
            entry.getGrant().getOwn(),
            Journals.hasTenants(journal.state()) ? entry.getGrant().getTenant().intern() : "");
      }
      case ENDED_LEASE -> {
        if (leases.get(entry.getEndedLease()) != null) {
          leases.remove(entry.getEndedLease());
        }
      }
      case USER_CHANGE ->
          applier.auth(AuthChanges.apply(applier.auth(), entry.getUserChange()).state());
      case TENANT_CHANGE -> applier.tenants().apply(entry.getTenantChange(), journal.state());
      case USERS -> applier.auth(AuthChanges.addNew(applier.auth(), entry.getUsers()));
      case COMPACTED_REVISION -> {
        long compacted = Math.max(state.compact(), entry.getCompactedRevision());
        if (!mirroring && entry.getCompactedRevision() > afterRevision) {
          // A migration may have only the events that the compaction left.
          applier.revisions().withholdChanges();
          state.cutHistory(compacted);
        } else {
          state.compact(compacted);
        }
      }
      case MARK -> journal.mark(entry.getMark(), state);
      case EVENT_PART -> begun = joined(entry.getEventPart());
      case DEMOTION, PROMOTION, CHANGE_NOT_SET -> {}
    }
    var role = RoleRules.replayed(journal.standby(), entry);
    if (!role.equals(journal.standby())) {
      journal.standby(role);
    }
  }

  private KeyValue joined(KeyValue rest) {
    return begun == null
        ? rest
        : rest.toBuilder()
            .setKey(begun.getKey().concat(rest.getKey()))
            .setValue(begun.getValue().concat(rest.getValue()))
            .build();
  }
}
