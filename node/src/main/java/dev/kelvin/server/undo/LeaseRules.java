package dev.kelvin.server.undo;

import com.google.protobuf.ByteString;
import dev.kelvin.auth.KeyRanges;
import dev.kelvin.proto.undo.UndoRequest;
import dev.kelvin.store.Reader;
import dev.kelvin.store.model.KeyHistories;
import dev.kelvin.store.tenant.Account;
import java.util.HashMap;
import java.util.Map;
import java.util.function.LongPredicate;
import org.jspecify.annotations.Nullable;

/**
 * Decides whether a key can get its lease. To renew a lease, its holder needs the right to write
 * all its keys. So a key from elsewhere would take the lease away.
 */
final class LeaseRules {
  enum State {
    USABLE(""),
    ENDED("lease ended"),
    FOREIGN("lease of another prefix");

    final String note;

    State(String note) {
      this.note = note;
    }
  }

  private final UndoRequest request;
  private final Reader reader;
  private final KeyHistories store;
  private final LongPredicate permitted;
  private final Map<Long, State> states = new HashMap<>();
  private @Nullable KeyRanges outsideOfOtherTenants;

  /**
   * @param permitted whether the user may give a lease to a key
   */
  LeaseRules(UndoRequest request, Reader reader, KeyHistories store, LongPredicate permitted) {
    this.request = request;
    this.reader = reader;
    this.store = store;
    this.permitted = permitted;
  }

  State of(Change change) {
    long lease = change.leaseAfter();
    var state = lease == 0 ? State.USABLE : states.computeIfAbsent(lease, this::lookUp);
    return state == State.FOREIGN && lease == change.leaseBefore() ? State.USABLE : state;
  }

  boolean endsWithItsKeys(long id) {
    var lease = reader.lease(id);
    return lease != null && lease.own();
  }

  private State lookUp(long lease) {
    if (reader.lease(lease) == null) {
      return State.ENDED;
    }
    // A file can be of another cluster, in which the ID meant another lease.
    boolean foreign =
        request.hasFile()
            && (!request.getFile().getPrefix().equals(request.getPrefix())
                || !store.isWithin(lease, outsideOfOtherTenants()));
    return foreign || !permitted.test(lease) ? State.FOREIGN : State.USABLE;
  }

  private KeyRanges outsideOfOtherTenants() {
    if (outsideOfOtherTenants == null) {
      ByteString prefix = request.getPrefix();
      outsideOfOtherTenants =
          KeyRanges.outside(
              reader.tenants().all().stream()
                  .map(Account::prefix)
                  .filter(other -> !other.startsWith(prefix) && !prefix.startsWith(other))
                  .toList());
    }
    return outsideOfOtherTenants;
  }
}
