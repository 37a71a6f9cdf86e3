package dev.kelvin.server;

import com.google.protobuf.InvalidProtocolBufferException;
import com.google.protobuf.MessageLite;
import com.google.protobuf.UnsafeByteOperations;
import dev.kelvin.datadir.Ids;
import dev.kelvin.error.ApiError;
import dev.kelvin.format.RevisionClock;
import dev.kelvin.proto.history.HistoryStatus;
import dev.kelvin.proto.history.JournalRecord;
import dev.kelvin.proto.journal.JournalState;
import dev.kelvin.proto.migration.ReplayRequest;
import dev.kelvin.proto.standby.Binding;
import dev.kelvin.proto.standby.Demotion;
import dev.kelvin.proto.standby.Failover;
import dev.kelvin.proto.standby.InstallRequest;
import dev.kelvin.proto.standby.PrimaryRecord;
import dev.kelvin.proto.standby.Progress;
import dev.kelvin.proto.standby.Promotion;
import dev.kelvin.proto.standby.StandbyCommand;
import dev.kelvin.proto.standby.StandbyStatus;
import dev.kelvin.proto.standby.StandbyStatusRequest;
import dev.kelvin.runtime.LocalMember;
import dev.kelvin.runtime.Node;
import dev.kelvin.server.call.Exchange;
import dev.kelvin.server.check.LeaseQuota;
import dev.kelvin.store.Reader;
import dev.kelvin.store.command.CommandKind;
import dev.kelvin.store.command.Payloads;
import dev.kelvin.store.model.Effort;
import dev.kelvin.store.model.Outcome;
import dev.kelvin.store.model.Standbys;
import java.util.function.Consumer;
import org.jspecify.annotations.NullMarked;
import org.jspecify.annotations.Nullable;

/** Answers the calls of {@code kelvin standby}, as {@link RequestHandler} does those for keys. */
@NullMarked
public final class StandbyRequests {
  /** The progress is a part of the row that each write of the store repeats. */
  private static final int MAX_PROGRESS_BYTES = 4 << 10;

  private final Node node;
  private final RequestHandler requests;

  public StandbyRequests(Node node, RequestHandler requests) {
    this.node = node;
    this.requests = requests;
  }

  public void status(StandbyStatusRequest request, Exchange exchange) {
    requests
        .admission()
        .linearizable(
            request,
            exchange,
            () -> requests.store(exchange).inPool(Effort.SHORT, exchange, this::status));
  }

  private Outcome status(Reader reader) {
    // Both must be of one state.
    JournalState journal;
    HistoryStatus history;
    do {
      journal = reader.journal();
      history = reader.historyStatus();
    } while (!Standbys.isPrimary(journal) && !journal.equals(reader.journal()));
    var standby = journal.getStandby().toBuilder();
    standby.getProgressBuilder().setCompleteMillis(Standbys.completeMillis(journal));
    long reachableBytes = node.member().map(member -> member.metrics().roomBytes()).orElse(-1L);
    return new Outcome.Done(
        StandbyStatus.newBuilder()
            .setHistory(
                HistoryRequests.stamped(history, requests.access()).toBuilder().setStandby(standby))
            .setClusterId(node.clusterId())
            .setStaged(journal.getMigration())
            .setStored(
                !Standbys.hasUnstoredChanges(journal, history.getNow().getPosition().getRevision()))
            .setRoomBytes(
                reachableBytes < 0 ? -1 : Math.max(0, reachableBytes - reader.sizeOnDisk()))
            .setMaxLeases(maxLeases())
            .setMaxEventBytes(requests.limits().maxRequestBytes())
            .addAllRestoredFrom(reader.provenance().getClusterIdsList())
            .addAllRecoveredFrom(node.cluster().ancestors())
            .setUnused(reader.revision() == 1 && reader.leaseCount() == 0)
            .setWithoutAgent(Standbys.isWithoutAgent(journal, System.currentTimeMillis()))
            .setOwnRootPassword(!reader.auth().localRootHash().isEmpty())
            .build());
  }

  public void demote(Demotion request, Exchange exchange) {
    boolean endsRecord =
        node.member()
            .filter(member -> member.reader().journal().getStandby().hasRecord())
            .isPresent();
    var settled =
        Demotion.newBuilder()
            .setIfBackedUp(request.getIfBackedUp())
            .setIfNew(request.getIfNew())
            .setEndsRecord(endsRecord)
            .setTimeMillis(System.currentTimeMillis());
    change(StandbyCommand.newBuilder().setDemotion(settled), exchange);
  }

  public void bind(PrimaryRecord request, Exchange exchange) {
    var binding = Binding.newBuilder().setRecord(request).setTimeMillis(System.currentTimeMillis());
    change(StandbyCommand.newBuilder().setBinding(binding), exchange);
  }

  public void promote(Promotion request, Exchange exchange) {
    if (request.getClusterId() != 0 && request.getClusterId() != node.clusterId()) {
      exchange.refuse(ApiError.OTHER_CLUSTER);
      return;
    }
    long nowMillis = System.currentTimeMillis();
    long nextRevision =
        node.member()
            .map(LocalMember::reader)
            .filter(_ -> request.getForce())
            .map(reader -> RevisionClock.nextRevision(reader.revision(), nowMillis))
            .orElse(0L);
    var settled =
        request.toBuilder()
            .setSuccessorId(Ids.random())
            .setTimeMillis(nowMillis)
            .setNextRevision(nextRevision);
    change(StandbyCommand.newBuilder().setPromotion(settled), exchange);
  }

  public void fence(Failover request, Exchange exchange) {
    change(StandbyCommand.newBuilder().setFailover(request), exchange);
  }

  public void report(Progress request, Exchange exchange) {
    change(StandbyCommand.newBuilder().setProgress(request), exchange);
  }

  private void change(StandbyCommand.Builder builder, Exchange exchange) {
    var command = builder.build();
    if (command.getSerializedSize() > MAX_PROGRESS_BYTES) {
      exchange.refuse(ApiError.TOO_LARGE);
    } else {
      whenAllowed(command, exchange, _ -> propose(CommandKind.STANDBY, command, null, exchange));
    }
  }

  public void install(InstallRequest request, Exchange exchange) {
    var settled = request.toBuilder().setExtended(true).build();
    whenAllowed(settled, exchange, _ -> propose(CommandKind.INSTALL, settled, null, exchange));
  }

  /** The objects of the request are made only for root. */
  public void replay(byte[] payload, Exchange exchange) {
    requests.hold(
        payload.length,
        exchange,
        held ->
            whenAllowed(
                ReplayRequest.getDefaultInstance(), held, reader -> replay(payload, reader, held)));
  }

  private void replay(byte[] payload, Reader reader, Exchange exchange) {
    try {
      var request =
          Payloads.parse(ReplayRequest.parser(), UnsafeByteOperations.unsafeWrap(payload));
      var settled =
          request.toBuilder()
              .setExtended(
                  request.getRecordsList().stream()
                      .anyMatch(entry -> entry.hasEventPart() || entry.hasPrimaryRecord()));
      settled.getMirrorBuilder().setTimeMillis(System.currentTimeMillis());
      propose(CommandKind.REPLAY, settled.build(), fault(request, reader), exchange);
    } catch (InvalidProtocolBufferException e) {
      exchange.refuse(ApiError.UNREADABLE);
    }
  }

  private @Nullable ApiError fault(ReplayRequest request, Reader reader) {
    if (request.getRecordsCount() > MigrationRequests.MAX_RECORDS) {
      return ApiError.MALFORMED;
    }
    boolean grants = request.getRecordsList().stream().anyMatch(JournalRecord::hasGrant);
    return grants && reader.leaseCount() > maxLeases() ? ApiError.TOO_MANY_LEASES : null;
  }

  /** No entry of a later format may get into the log of a cluster that has not switched. */
  private void whenAllowed(MessageLite request, Exchange exchange, Consumer<Reader> action) {
    requests
        .admission()
        .linearizable(
            request,
            exchange,
            () ->
                node.member()
                    .map(LocalMember::reader)
                    .filter(reader -> Standbys.areAllowed(reader.journal()))
                    .ifPresentOrElse(action, () -> exchange.refuse(ApiError.OLD_FORMAT)));
  }

  /** The primary's quota bounds the data, so they take nothing of this cluster's. */
  private void propose(
      CommandKind kind, MessageLite request, @Nullable ApiError fault, Exchange exchange) {
    requests.writes().propose(kind, request, request.toByteArray(), fault, exchange);
  }

  private long maxLeases() {
    return new LeaseQuota(requests.memory()).maxLeases();
  }
}
