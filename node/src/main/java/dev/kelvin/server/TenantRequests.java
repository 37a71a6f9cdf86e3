package dev.kelvin.server;

import com.google.common.collect.ImmutableMultiset;
import dev.kelvin.error.ApiError;
import dev.kelvin.group.TenantCounting;
import dev.kelvin.login.Caller;
import dev.kelvin.proto.tenant.TenantCommand;
import dev.kelvin.proto.tenant.TenantList;
import dev.kelvin.proto.tenant.TenantListRequest;
import dev.kelvin.proto.tenant.TenantUsage;
import dev.kelvin.request.KeyPrefix;
import dev.kelvin.runtime.LocalMember;
import dev.kelvin.runtime.Node;
import dev.kelvin.server.call.Exchange;
import dev.kelvin.store.command.CommandKind;
import dev.kelvin.store.model.Effort;
import dev.kelvin.store.model.Journals;
import dev.kelvin.store.model.Outcome;
import dev.kelvin.store.tenant.Account;
import dev.kelvin.store.tenant.TenantRules;
import java.util.Comparator;
import java.util.List;
import java.util.Objects;
import org.jspecify.annotations.NullMarked;

/** Answers the calls for tenants, as {@link RequestHandler} does those for keys. */
@NullMarked
public final class TenantRequests {
  /** Enough for some hundred tenants. A longer list takes more memory afterwards. */
  private static final int USUAL_LIST_BYTES = 16 << 10;

  private final Node node;
  private final RequestHandler requests;

  public TenantRequests(Node node, RequestHandler requests) {
    this.node = node;
    this.requests = requests;
  }

  public void change(TenantCommand.Builder request, Exchange exchange) {
    var command = request.setStepKeys(TenantCounting.STEP_KEYS).build();
    var fault = TenantRules.ofCommand(command);
    if (fault != null) {
      requests.admission().require(command, exchange, () -> exchange.refuse(fault));
      return;
    }
    // No entry of a later format may get into the log of a cluster that has not switched.
    requests
        .admission()
        .linearizable(
            command,
            exchange,
            () -> {
              if (command.hasAdd()) {
                add(command, exchange);
              } else {
                propose(command, exchange);
              }
            });
  }

  /** The history of a prefix may be that of another team. */
  private void add(TenantCommand command, Exchange exchange) {
    requests
        .store(exchange)
        .inPool(
            Effort.SHORT,
            exchange,
            reader -> TenantHistory.firstRevision(reader, command.getAdd().getPrefix()),
            revision ->
                propose(
                    command.toBuilder()
                        .setAdd(command.getAdd().toBuilder().setFirstRevision(revision))
                        .build(),
                    exchange));
  }

  private void propose(TenantCommand command, Exchange exchange) {
    requests
        .writes()
        .propose(
            CommandKind.TENANT,
            command,
            command.toByteArray(),
            hasTenants() ? null : ApiError.OLD_FORMAT,
            exchange);
  }

  private boolean hasTenants() {
    return node.member()
        .filter(member -> Journals.hasTenants(member.reader().journal()))
        .isPresent();
  }

  public void list(TenantListRequest request, Exchange exchange) {
    requests
        .admission()
        .linearizable(
            request,
            exchange,
            () ->
                requests.reserve(
                    USUAL_LIST_BYTES,
                    exchange,
                    reserved ->
                        requests
                            .store(reserved)
                            .inPool(
                                Effort.SHORT,
                                reserved,
                                _ -> reserved.charge(list(reserved.caller())))));
  }

  private Outcome list(Caller caller) {
    var readable = requests.access().rights(caller).readable();
    var member = node.member().orElseThrow();
    // A standby compacts when its primary does.
    var list =
        TenantList.newBuilder()
            .setKeepsAllHistory(
                Journals.takesWrites(member.reader().journal())
                    && !node.compactsAutomatically()
                    && member.reader().compactRevision() <= 0);
    for (var usage : usage(member)) {
      var prefix = new KeyPrefix(usage.getTenant().getPrefix());
      if (readable.contains(prefix.from(), prefix.end())) {
        list.addTenants(usage);
      }
    }
    return new Outcome.Done(list.build());
  }

  /** Returns what all tenants use, sorted by name. Reads only memory. */
  public static List<TenantUsage> usage(LocalMember member) {
    var tenants = member.reader().tenants();
    var auth = member.reader().auth();
    var users =
        auth.users().stream()
            .map(user -> tenants.ofUser(auth, user.getName()))
            .filter(Objects::nonNull)
            .collect(ImmutableMultiset.toImmutableMultiset());
    return tenants.all().stream()
        .sorted(Comparator.comparing(Account::name))
        .map(account -> usage(account, users.count(account), member))
        .toList();
  }

  private static TenantUsage usage(Account account, int users, LocalMember member) {
    var row = account.row();
    return TenantUsage.newBuilder()
        .setTenant(row.getTenant())
        .setUsers(users)
        .setBytes(row.getBytes())
        .setReserveBytes(TenantRules.reserveBytes(row.getTenant().getMaxBytes()))
        .setKeys(row.getKeys())
        .setLeases(member.reader().leaseCount(account.name()))
        .setWatches(member.watches().watchers(account.name()))
        .setCounting(!row.getUncountedKey().isEmpty())
        .setWrittenBytes(account.writtenBytes())
        .build();
  }
}
