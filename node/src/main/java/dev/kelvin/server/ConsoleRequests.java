package dev.kelvin.server;

import com.google.protobuf.ByteString;
import com.google.protobuf.MessageLite;
import dev.kelvin.auth.KeyRanges;
import dev.kelvin.auth.RequestRights;
import dev.kelvin.error.ApiError;
import dev.kelvin.proto.care.StatusResponse;
import dev.kelvin.proto.console.ChangedRequest;
import dev.kelvin.proto.console.FolderRequest;
import dev.kelvin.proto.console.LeasePageRequest;
import dev.kelvin.proto.console.OverviewRequest;
import dev.kelvin.proto.console.OverviewResponse;
import dev.kelvin.proto.console.UsageRequest;
import dev.kelvin.proto.migration.MigrationPhase;
import dev.kelvin.runtime.Node;
import dev.kelvin.server.call.Answers;
import dev.kelvin.server.call.Exchange;
import dev.kelvin.store.Reader;
import dev.kelvin.store.model.Catalog;
import dev.kelvin.store.model.Effort;
import dev.kelvin.store.model.Journals;
import dev.kelvin.store.model.Outcome;
import dev.kelvin.store.tenant.Account;
import dev.kelvin.store.tenant.TenantRules;
import java.util.Map;
import java.util.function.BiFunction;
import java.util.function.Consumer;
import java.util.function.Function;
import org.jspecify.annotations.NullMarked;
import org.jspecify.annotations.Nullable;

/** Answers the calls of the console, each with only what its user may know. */
@NullMarked
public final class ConsoleRequests {
  private final Node node;
  private final RequestHandler requests;

  public ConsoleRequests(Node node, RequestHandler requests) {
    this.node = node;
    this.requests = requests;
  }

  public void folder(FolderRequest request, Exchange exchange) {
    step(
        request,
        exchange,
        (catalog, rights) -> catalog.folder(request, rights.readable(), rights.writable()));
  }

  public void changed(ChangedRequest request, Exchange exchange) {
    step(request, exchange, (catalog, rights) -> catalog.changed(request, rights.readable()));
  }

  public void usage(UsageRequest request, Exchange exchange) {
    step(
        request,
        exchange,
        (catalog, rights) ->
            catalog.usage(
                request,
                rights.readable(),
                requests.access().firstRevision(exchange.caller()),
                System.currentTimeMillis()));
  }

  private void step(
      MessageLite request, Exchange exchange, BiFunction<Catalog, RequestRights, Outcome> work) {
    read(
        request,
        exchange,
        held -> requests.store(exchange).inPool(Effort.LONG, held, permitted(held, work)));
  }

  public void leases(LeasePageRequest request, Exchange exchange) {
    read(
        request,
        exchange,
        held -> {
          Function<Reader, Outcome> work =
              reader ->
                  permitted(
                          held,
                          (catalog, rights) ->
                              catalog.leases(
                                  request,
                                  rights.readable(),
                                  rights.writable(),
                                  tenantName(reader, rights)))
                      .apply(reader);
          if (requests.access().rights(held.caller()).readable().equals(KeyRanges.ALL)) {
            requests.store(exchange).inPool(Effort.LONG, held, work);
          } else {
            requests.store(exchange).wholeInPool(held, work);
          }
        });
  }

  private static String tenantName(Reader reader, RequestRights rights) {
    var tenant = reader.tenants().ofUser(rights.state(), rights.client().user());
    return tenant == null ? "" : tenant.name();
  }

  /** Runs a linearizable read when there is memory for a page. */
  private void read(MessageLite request, Exchange exchange, Consumer<Exchange> action) {
    requests.hold(
        request.getSerializedSize(),
        exchange,
        held ->
            requests
                .admission()
                .linearizable(
                    request, held, () -> requests.reserve(Catalog.PAGE_BYTES, held, action)));
  }

  private Function<Reader, Outcome> permitted(
      Exchange exchange, BiFunction<Catalog, RequestRights, Outcome> work) {
    // The rights must be at least as new as the data.
    return reader ->
        reader.catalog(
            catalog ->
                permitted(
                    exchange, reader, rights -> exchange.charge(work.apply(catalog, rights))));
  }

  private Outcome permitted(
      Exchange exchange, Reader reader, Function<RequestRights, Outcome> work) {
    var rights = requests.access().rights(exchange.caller(), reader.auth());
    // This set is that of a deleted user or an outdated token, and not that of a user without
    // roles.
    return rights.readable().equals(KeyRanges.NONE)
        ? new Outcome.Failed(rights.denial())
        : work.apply(rights);
  }

  public void overview(OverviewRequest request, Exchange exchange) {
    var refusal = requests.admission().admit(exchange, true);
    if (refusal != null) {
      exchange.refuse(refusal);
    } else {
      requests.admission().require(request, exchange, () -> survey(exchange));
    }
  }

  private void survey(Exchange exchange) {
    var statuses = node.statuses();
    Runnable answer =
        () ->
            requests
                .store(exchange)
                .read(
                    exchange,
                    reader ->
                        permitted(
                            exchange, reader, rights -> describe(statuses.join(), reader, rights)));
    var _ =
        statuses.whenCompleteAsync(
            (_, _) -> Answers.guarded(exchange, answer), exchange.executor());
  }

  private Outcome describe(
      Map<Long, StatusResponse> statuses, Reader reader, RequestRights rights) {
    boolean root = rights.state().admin(rights.client()) == null;
    var own = statuses.getOrDefault(node.memberId(), StatusResponse.getDefaultInstance());
    var overview =
        OverviewResponse.newBuilder()
            .setUser(rights.client().user())
            .setRoot(root)
            .setReadOnly(
                !Journals.takesWrites(reader.journal())
                    || rights.writable().ceiling(ByteString.EMPTY) == null)
            .setClusterId(node.clusterId())
            .setMemberId(node.memberId())
            .setLeader(own.getLeader())
            .setRevision(reader.revision())
            .setCompactRevision(reader.compactRevision())
            .addAllAlarms(own.getAlarmsList());
    var tenant = reader.tenants().ofUser(rights.state(), rights.client().user());
    overview.setWriteRefusal(writeRefusal(tenant));
    if (tenant != null) {
      overview
          .setTenantPrefix(tenant.prefix())
          .setCompactRevision(
              Math.max(reader.compactRevision(), tenant.row().getTenant().getFirstRevision()));
    }
    for (var member : node.cluster().members()) {
      var shown =
          overview
              .addMembersBuilder()
              .setId(member.id())
              .setName(member.name())
              .setLearner(member.learner())
              .addAllPeerUrls(member.peerUrls());
      var status = statuses.get(member.id());
      if (status != null) {
        shown.setStatus(excerpt(status, root));
      }
    }
    return new Outcome.Done(overview.build());
  }

  private String writeRefusal(@Nullable Account tenant) {
    var admission = requests.admission();
    var refusal = admission.isUnconfirmed() ? ApiError.UNCONFIRMED : admission.admit(false, false);
    if (refusal != null) {
      return refusal.text();
    }
    if (tenant == null) {
      return "";
    }
    var row = tenant.row();
    long maxKeys = row.getTenant().getMaxKeys();
    long maxBytes = row.getTenant().getMaxBytes();
    // Writes fail a little before the reserve begins.
    boolean full =
        (maxKeys > 0 && row.getKeys() >= maxKeys)
            || (maxBytes > 0
                && row.getBytes() >= maxBytes - 2 * TenantRules.reserveBytes(maxBytes));
    return full ? "the tenant %s is full".formatted(tenant.name()) : "";
  }

  /** Other users than root get what etcd's call Status tells them, and why their writes fail. */
  private static StatusResponse.Builder excerpt(StatusResponse status, boolean root) {
    var excerpt =
        StatusResponse.newBuilder()
            .setState(status.getState())
            .setTerm(status.getTerm())
            .setLeader(status.getLeader())
            .setCommitIndex(status.getCommitIndex())
            .setAppliedIndex(status.getAppliedIndex())
            .setStoreSize(status.getStoreSize())
            .setShortOfSpace(status.getShortOfSpace())
            .setAbstention(status.getAbstention())
            .setStandbyLagMillis(status.getStandbyLagMillis());
    if (status.getMigration().getPhase() != MigrationPhase.NONE) {
      excerpt.getMigrationBuilder().setPhase(status.getMigration().getPhase());
    }
    if (status.getVitals().getDiskHangs()) {
      excerpt.getVitalsBuilder().setDiskHangs(true);
    }
    excerpt.getStandbyBuilder().setRole(status.getStandby().getRole());
    if (root) {
      excerpt
          .setVersion(status.getVersion())
          .setDiskSize(status.getDiskSize())
          .setDiskFree(status.getDiskFree())
          .putAllClockOffsetsMillis(status.getClockOffsetsMillisMap())
          .addAllHolds(status.getHoldsList())
          .addAllExpiredHolds(status.getExpiredHoldsList())
          .putAllHoldDestinations(status.getHoldDestinationsMap())
          .setHoldsSuspended(status.getHoldsSuspended())
          .setLogSize(status.getLogSize())
          .setStandby(status.getStandby())
          .addAllOtherHistories(status.getOtherHistoriesList())
          .setDamage(status.getDamage());
      if (status.hasVitals()) {
        excerpt.setVitals(status.getVitals());
      }
    }
    return excerpt;
  }
}
