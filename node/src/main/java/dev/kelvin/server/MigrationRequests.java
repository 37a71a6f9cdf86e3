package dev.kelvin.server;

import com.google.protobuf.InvalidProtocolBufferException;
import com.google.protobuf.UnsafeByteOperations;
import dev.kelvin.auth.AuthChanges;
import dev.kelvin.error.ApiError;
import dev.kelvin.proto.history.JournalRecord;
import dev.kelvin.proto.migration.MigrationStatus;
import dev.kelvin.proto.migration.MigrationStatusRequest;
import dev.kelvin.proto.migration.ReplayRequest;
import dev.kelvin.runtime.LocalMember;
import dev.kelvin.runtime.Node;
import dev.kelvin.server.call.Exchange;
import dev.kelvin.server.check.LeaseQuota;
import dev.kelvin.store.Reader;
import dev.kelvin.store.command.CommandKind;
import dev.kelvin.store.command.Payloads;
import dev.kelvin.store.command.ReplayChecks;
import dev.kelvin.store.model.Lease;
import dev.kelvin.store.model.Outcome;
import java.util.Set;
import org.jspecify.annotations.NullMarked;
import org.jspecify.annotations.Nullable;

/** Answers the calls of {@code kelvin migrate}, as {@link RequestHandler} does those for keys. */
@NullMarked
public final class MigrationRequests {
  /** Bounds the objects that every member makes of one log entry. */
  static final int MAX_RECORDS = 8192;

  /** The others are only for a standby, and for the restore of a backup. */
  private static final Set<JournalRecord.ChangeCase> CHANGES =
      Set.of(
          JournalRecord.ChangeCase.EVENT,
          JournalRecord.ChangeCase.GRANT,
          JournalRecord.ChangeCase.USERS,
          JournalRecord.ChangeCase.COMPACTED_REVISION,
          JournalRecord.ChangeCase.CHANGE_NOT_SET);

  private final Node node;
  private final RequestHandler requests;

  public MigrationRequests(Node node, RequestHandler requests) {
    this.node = node;
    this.requests = requests;
  }

  public void status(MigrationStatusRequest request, Exchange exchange) {
    requests
        .admission()
        .linearizable(
            request, exchange, () -> requests.store(exchange).read(exchange, this::status));
  }

  private Outcome status(Reader reader) {
    return new Outcome.Done(
        MigrationStatus.newBuilder()
            .setState(reader.journal().getMigration())
            .setHistory(HistoryRequests.stamped(reader.historyStatus(), requests.access()))
            .setAuthEnabled(reader.auth().enabled())
            .setMaxLeases(maxLeases())
            .build());
  }

  /** A cluster that serves clients refuses the request before it makes its objects. */
  public void replay(byte[] payload, Exchange exchange) {
    requests.hold(
        payload.length,
        exchange,
        held ->
            requests
                .admission()
                .linearizable(
                    ReplayRequest.getDefaultInstance(), held, () -> propose(payload, held)));
  }

  private void propose(byte[] payload, Exchange exchange) {
    var reader = node.member().map(LocalMember::reader).orElse(null);
    var refusal =
        reader == null
            ? ApiError.STOPPED
            : ReplayChecks.ofStore(reader.journal(), reader.revision(), reader.leaseCount());
    if (reader == null || refusal != null) {
      exchange.refuse(refusal);
      return;
    }
    try {
      var request =
          Payloads.parse(ReplayRequest.parser(), UnsafeByteOperations.unsafeWrap(payload));
      long cost =
          request.getRecordsList().stream().anyMatch(JournalRecord::hasEvent) ? payload.length : 0;
      requests
          .writes()
          .propose(CommandKind.REPLAY, request, payload, fault(request, reader), cost, exchange);
    } catch (InvalidProtocolBufferException e) {
      exchange.refuse(ApiError.UNREADABLE);
    }
  }

  private @Nullable ApiError fault(ReplayRequest request, Reader reader) {
    if (request.hasMirror()
        || request.getRecordsCount() > MAX_RECORDS
        || !request.getRecordsList().stream()
            .allMatch(
                entry ->
                    CHANGES.contains(entry.getChangeCase())
                        && entry.getGrant().getTtlSeconds() <= Lease.MAX_TTL)) {
      return ApiError.MALFORMED;
    }
    var group = ReplayChecks.withPart(reader.journal().getMigration(), request);
    if (group.getUserBytes() > 0
        && group.getUserBytes() + reader.auth().encode().length > AuthChanges.MAX_BYTES) {
      return ApiError.TOO_MANY_USERS;
    }
    return group.getLeases() + reader.leaseCount() > maxLeases() ? ApiError.TOO_MANY_LEASES : null;
  }

  private long maxLeases() {
    return new LeaseQuota(requests.memory()).maxLeases();
  }
}
