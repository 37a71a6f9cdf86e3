package dev.kelvin.cli.history;

import com.google.protobuf.ByteString;
import dev.kelvin.cli.admin.TenantCommands;
import dev.kelvin.cli.keys.Keys;
import dev.kelvin.cli.session.Session;
import dev.kelvin.client.Method;
import dev.kelvin.client.ServerException;
import dev.kelvin.proto.etcdserverpb.LeaseTimeToLiveRequest;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import org.jspecify.annotations.NullMarked;
import org.jspecify.annotations.Nullable;

/**
 * Decides what becomes of a key whose lease has ended, or is foreign. To renew a lease, its holder
 * needs the right to write all its keys. So a key from elsewhere would take the lease away.
 */
@NullMarked
final class EndedLeases {
  private static final int MAX_CACHED = 10_000;

  private enum State {
    USABLE,
    ENDED,
    FOREIGN
  }

  private final Session session;
  private final ByteString prefix;
  private final KeyOrigin origin;
  private final boolean detach;
  private final Map<Long, State> states = new HashMap<>();
  private @Nullable List<ByteString> otherTenants;
  private @Nullable Boolean mayWriteAll;
  private boolean anyForeign;

  /**
   * @param prefix that of the keys that are written
   * @param detach whether such a key is written without a lease, instead of being skipped
   */
  EndedLeases(Session session, ByteString prefix, KeyOrigin origin, boolean detach) {
    this.session = session;
    this.prefix = prefix;
    this.origin = origin;
    this.detach = detach;
  }

  /** Returns the change as it can be written, or nothing if it is skipped. */
  Optional<Change> writable(Change change) {
    var state = stateOf(change);
    if (state == State.USABLE) {
      return Optional.of(change);
    }
    anyForeign |= state == State.FOREIGN;
    return detach
        ? Optional.of(new Change(change.before(), change.after().toBuilder().clearLease().build()))
        : Optional.empty();
  }

  /** Says why a key does not get its lease. */
  String note(Change change) {
    return stateOf(change) == State.FOREIGN ? "lease of another prefix" : "lease ended";
  }

  /** The same for all such keys so far. */
  String clause() {
    return "whose lease has ended" + (anyForeign ? " or belongs to another prefix" : "");
  }

  private State stateOf(Change change) {
    long lease = change.after().getLease();
    if (lease == 0) {
      return State.USABLE;
    }
    if (states.size() == MAX_CACHED) {
      clearCache();
    }
    var state = states.computeIfAbsent(lease, _ -> lookUp(lease, change.key()));
    return state == State.FOREIGN && lease == change.before().getLease() ? State.USABLE : state;
  }

  private State lookUp(long lease, ByteString key) {
    var others = origin == KeyOrigin.FILE ? otherTenants() : List.<ByteString>of();
    var request = LeaseTimeToLiveRequest.newBuilder().setID(lease).setKeys(!others.isEmpty());
    try {
      var found = session.throttling().call(Method.TIME_TO_LIVE, request.build());
      if (found.getTTL() < 0) {
        return State.ENDED;
      }
      boolean foreign =
          origin == KeyOrigin.OTHER_PREFIX
              || found.getKeysList().stream()
                  .anyMatch(attached -> others.stream().anyMatch(attached::startsWith))
              || !mayAttach(key, lease);
      return foreign ? State.FOREIGN : State.USABLE;
    } catch (ServerException e) {
      if (e.code() == ServerException.PERMISSION_DENIED) {
        return State.FOREIGN;
      }
      throw e;
    }
  }

  /** True for a user who may not write the key at all, and only looks at a preview. */
  private boolean mayAttach(ByteString key, long lease) {
    var rights = new WriteRights(session);
    if (mayWriteAll == null) {
      mayWriteAll = rights.mayWrite(Keys.Range.ofPrefix(ByteString.EMPTY));
    }
    return mayWriteAll || rights.mayPut(key, lease) || !rights.mayPut(key, 0);
  }

  /** Whether a change can be written as it is. */
  boolean allows(Change change) {
    return stateOf(change) == State.USABLE;
  }

  /** Returns the prefixes of the tenants that have none of the written keys. */
  private List<ByteString> otherTenants() {
    if (otherTenants == null) {
      otherTenants =
          TenantCommands.visible(session).stream()
              .map(usage -> usage.getTenant().getPrefix())
              .filter(other -> !other.startsWith(prefix) && !prefix.startsWith(other))
              .toList();
    }
    return otherTenants;
  }

  void clearCache() {
    states.clear();
  }
}
