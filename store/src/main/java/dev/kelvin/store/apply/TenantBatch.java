package dev.kelvin.store.apply;

import com.google.common.collect.Comparators;
import com.google.protobuf.ByteString;
import dev.kelvin.error.ApiError;
import dev.kelvin.proto.etcdserverpb.DeleteRangeRequest;
import dev.kelvin.proto.etcdserverpb.PutRequest;
import dev.kelvin.proto.journal.JournalStateOrBuilder;
import dev.kelvin.proto.tenant.Tenant;
import dev.kelvin.proto.tenant.TenantCommand;
import dev.kelvin.proto.tenant.TenantRow;
import dev.kelvin.proto.tenant.TenantRowOrBuilder;
import dev.kelvin.request.KeyPrefix;
import dev.kelvin.store.model.Journals;
import dev.kelvin.store.model.Version;
import dev.kelvin.store.read.Ranges;
import dev.kelvin.store.rocks.RowBatch;
import dev.kelvin.store.rocks.TenantRows;
import dev.kelvin.store.scan.DatabaseSource;
import dev.kelvin.store.tenant.Account;
import dev.kelvin.store.tenant.TenantRules;
import dev.kelvin.store.tenant.Tenants;
import java.util.Comparator;
import java.util.HashSet;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.stream.Stream;
import org.jspecify.annotations.NullMarked;
import org.jspecify.annotations.Nullable;

/** The tenants and their usage as the current batch has changed them. */
@NullMarked
final class TenantBatch {
  private static final Comparator<ByteString> ORDER =
      ByteString.unsignedLexicographicalComparator();

  private static final class Draft {
    final TenantRow.Builder row;
    boolean changed;
    long writtenBytes;

    Draft(Account account) {
      row = account.row().toBuilder();
    }
  }

  /** What a request adds to a tenant. */
  private static final class Growth {
    long keys;
    long bytes;
  }

  private final WriteTxn state;
  private final DatabaseSource base;
  private final RowBatch rows;
  private final Map<Account, Draft> drafts = new LinkedHashMap<>();
  private Tenants tenants;

  TenantBatch(Tenants tenants, WriteTxn state, DatabaseSource base, RowBatch rows) {
    this.tenants = tenants;
    this.state = state;
    this.base = base;
    this.rows = rows;
  }

  Tenants tenants() {
    return tenants;
  }

  TenantRowOrBuilder row(Account account) {
    var draft = drafts.get(account);
    return draft == null ? account.row() : draft.row;
  }

  boolean haveReadLimit() {
    return tenants.all().stream()
        .anyMatch(account -> row(account).getTenant().hasMaxReadBytesPerSecond());
  }

  private Draft draft(Account account) {
    return drafts.computeIfAbsent(account, Draft::new);
  }

  private TenantRow.Builder change(Account account) {
    var draft = draft(account);
    draft.changed = true;
    return draft.row;
  }

  /** Carries out a command, or returns why it is refused. */
  @Nullable ApiError apply(TenantCommand command, JournalStateOrBuilder journal) {
    var refusal =
        Journals.hasTenants(journal) ? TenantRules.ofCommand(command) : ApiError.OLD_FORMAT;
    if (refusal == null) {
      refusal = TenantRules.ofStore(command, tenants);
    }
    if (refusal != null) {
      return refusal;
    }
    var tenant = TenantRules.subject(command);
    var account = tenants.named(tenant.getName());
    if (account == null) {
      add(tenant, command.getStepKeys());
    } else if (command.hasRemove()) {
      remove(account);
    } else if (command.hasSet()) {
      set(change(account), tenant);
    } else {
      count(account, command.getStepKeys());
    }
    return null;
  }

  private void add(Tenant tenant, int stepKeys) {
    var account =
        new Account(
            TenantRow.newBuilder().setTenant(tenant).setUncountedKey(tenant.getPrefix()).build());
    tenants = new Tenants(Stream.concat(tenants.all().stream(), Stream.of(account)).toList());
    count(account, stepKeys);
  }

  private void remove(Account account) {
    tenants = new Tenants(tenants.all().stream().filter(other -> !other.equals(account)).toList());
    drafts.remove(account);
    rows.delete(TenantRows.key(account.name()));
  }

  private static void set(TenantRow.Builder row, Tenant limits) {
    long maxBytes = row.getTenant().getMaxBytes();
    row.mergeTenant(limits);
    if (row.getTenant().getMaxBytes() != maxBytes) {
      row.setCeilingBytes(TenantRules.ceilingBytes(row));
    }
  }

  private void count(Account account, int stepKeys) {
    var row = change(account);
    if (row.getUncountedKey().isEmpty()) {
      return;
    }
    try (var scan = state.scan(row.getUncountedKey(), account.end(), Long.MAX_VALUE)) {
      boolean more = scan.next();
      for (int i = 0; more && i < stepKeys; i++, more = scan.next()) {
        row.setKeys(row.getKeys() + 1).setBytes(row.getBytes() + bytes(scan.key(), scan.version()));
      }
      row.setUncountedKey(more ? scan.key() : ByteString.EMPTY);
    }
    row.setCeilingBytes(TenantRules.ceilingBytes(row));
  }

  private long bytes(ByteString key, @Nullable Version version) {
    return version == null || version.deleted() ? 0 : key.size() + base.valueSize(version);
  }

  private static int keys(@Nullable Version version) {
    return version == null || version.deleted() ? 0 : 1;
  }

  /**
   * Counts the change of a key.
   *
   * @param writer the tenant whose user makes it
   */
  void write(
      ByteString key, Version version, @Nullable Version previous, @Nullable Account writer) {
    if (writer != null) {
      draft(writer).writtenBytes += bytes(key, version);
    }
    var owner = tenants.ofKey(key);
    if (owner == null) {
      return;
    }
    int keys = keys(version) - keys(previous);
    long bytes = bytes(key, version) - bytes(key, previous);
    var uncounted = row(owner).getUncountedKey();
    if ((keys != 0 || bytes != 0) && (uncounted.isEmpty() || ORDER.compare(key, uncounted) < 0)) {
      var row = change(owner);
      row.setKeys(row.getKeys() + keys).setBytes(row.getBytes() + bytes);
      row.setCeilingBytes(Math.min(row.getCeilingBytes(), TenantRules.ceilingBytes(row)));
    }
  }

  /**
   * Returns why a request with these operations, all in all, would take a tenant beyond a limit.
   */
  @Nullable ApiError refusal(List<PutRequest> puts, List<DeleteRangeRequest> deletes) {
    var growths = new LinkedHashMap<Account, Growth>(2);
    var putKeys = new HashSet<ByteString>(2);
    for (var put : puts.reversed()) {
      var key = put.getKey();
      var owner = tenants.ofKey(key);
      if (owner != null && ((puts.size() == 1 && deletes.isEmpty()) || putKeys.add(key))) {
        var previous = state.current(key);
        var growth = growths.computeIfAbsent(owner, _ -> new Growth());
        growth.keys += 1 - keys(previous);
        if (!put.getIgnoreValue()) {
          growth.bytes += key.size() + put.getValue().size() - bytes(key, previous);
        }
      }
    }
    for (var entry : growths.entrySet()) {
      var row = row(entry.getKey());
      var growth = entry.getValue();
      if (TenantRules.ofGrowth(row, growth.keys, growth.bytes) != null) {
        subtract(entry.getKey(), deletes, putKeys, growth);
        var refusal = TenantRules.ofGrowth(row, growth.keys, growth.bytes);
        if (refusal != null) {
          return refusal;
        }
      }
    }
    return null;
  }

  /** Takes the keys of a tenant that are deleted from its growth. The ranges can overlap. */
  private void subtract(
      Account owner, List<DeleteRangeRequest> deletes, Set<ByteString> putKeys, Growth growth) {
    var done = owner.prefix();
    for (var delete :
        deletes.stream().sorted(Comparator.comparing(DeleteRangeRequest::getKey, ORDER)).toList()) {
      var from = Comparators.max(done, delete.getKey(), ORDER);
      var end =
          Ranges.single(delete.getRangeEnd())
              ? delete.getKey().concat(KeyPrefix.ZERO)
              : Ranges.end(delete.getRangeEnd());
      if (end != null && ORDER.compare(from, end) >= 0) {
        continue;
      }
      try (var scan = state.scan(from, end, Long.MAX_VALUE)) {
        while (scan.next() && scan.key().startsWith(owner.prefix())) {
          if (!putKeys.contains(scan.key())) {
            growth.keys--;
            growth.bytes -= bytes(scan.key(), scan.version());
          }
        }
      }
      if (end == null) {
        return;
      }
      done = end;
    }
  }

  /** Adds the changed rows to the batch, and returns what makes them visible once it is written. */
  Runnable finish() {
    drafts
        .values()
        .forEach(
            draft -> {
              if (draft.changed) {
                TenantRows.put(rows, draft.row.build());
              }
            });
    return () ->
        drafts.forEach((account, draft) -> account.publish(draft.row.build(), draft.writtenBytes));
  }
}
