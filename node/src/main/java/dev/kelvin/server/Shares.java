package dev.kelvin.server;

import dev.kelvin.login.Caller;
import dev.kelvin.memory.MemoryPlan;
import dev.kelvin.owner.Ledger;
import dev.kelvin.owner.Owner;
import dev.kelvin.runtime.Node;
import dev.kelvin.server.call.Exchange;
import dev.kelvin.server.call.ReadPool;
import dev.kelvin.server.call.ResponseLimits;
import dev.kelvin.server.check.Access;
import dev.kelvin.server.check.Limits;
import dev.kelvin.store.tenant.Tenants;
import java.util.Map;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicLong;
import java.util.function.Function;
import org.jspecify.annotations.NullMarked;

/** Finds the {@link Share} of a client. Thread-safe. */
@NullMarked
public final class Shares {
  /** A share takes some 8 KiB. Tenants have theirs beyond this number. */
  private static final long MAX_SHARES = MemoryPlan.PROCESS.heapBytes() / 64 / (8 << 10);

  /** Stands for the users and addresses beyond that. */
  private static final Owner OTHERS = new Owner(Owner.Kind.ADDRESS, "others");

  private static final long SWEEP_NANOS = TimeUnit.MINUTES.toNanos(1);

  private final Node node;
  private final Access access;
  private final WriteWindow window;
  private final Share common;
  private final Function<Owner, Share> newShare;
  private final Map<Owner, Share> byOwner = new ConcurrentHashMap<>();
  private final AtomicLong sweptNanos = new AtomicLong(System.nanoTime());

  Shares(Node node, Access access, Limits limits, ReadPool threads, ResponseLimits answers) {
    this.node = node;
    this.access = access;
    window = new WriteWindow(() -> node.peerMeters().longestRoundTripMicros());
    common = new Share(Ledger.PROCESS.own(), node, limits, threads, window, answers);
    newShare =
        owner -> {
          var usage = Ledger.PROCESS.open(owner);
          var memory = answers.memory().share(owner.kind() == Owner.Kind.TENANT);
          return new Share(
              usage,
              node,
              limits,
              threads.share(usage),
              window,
              new ResponseLimits(memory, answers.patience()));
        };
  }

  /** That of the member itself. It has all memory. */
  Share common() {
    return common;
  }

  /** Returns whom the work of a client is charged to. */
  public Owner ownerOf(Caller caller) {
    var user = caller instanceof Caller.Nobody ? "" : access.user(caller);
    if (user.isEmpty()) {
      return switch (caller) {
        case Caller.Nobody nobody -> new Owner(Owner.Kind.ADDRESS, nobody.host());
        case Caller.Token token -> new Owner(Owner.Kind.ADDRESS, token.host());
        case Caller.LoggedIn login -> new Owner(Owner.Kind.USER, login.user());
        case Caller.Named _ -> Owner.MEMBER;
      };
    }
    var account = tenants().ofUser(access.state(), user);
    return account == null
        ? new Owner(Owner.Kind.USER, user)
        : new Owner(Owner.Kind.TENANT, account.name());
  }

  private Tenants tenants() {
    var member = node.member();
    return member.isEmpty() ? Tenants.NONE : member.get().reader().tenants();
  }

  public Share of(Exchange exchange) {
    return of(exchange.caller());
  }

  public Share of(Caller caller) {
    var owner = ownerOf(caller);
    if (owner.equals(Owner.MEMBER)) {
      return common;
    }
    var share = byOwner.get(owner);
    if (share == null) {
      sweep();
      boolean room = byOwner.size() < MAX_SHARES || owner.kind() == Owner.Kind.TENANT;
      share = byOwner.computeIfAbsent(room ? owner : OTHERS, newShare);
    }
    window.seen(share.usage());
    return share;
  }

  /** Forgets tenants that were removed, and other owners that were idle since the last time. */
  private void sweep() {
    long last = sweptNanos.get();
    long now = System.nanoTime();
    if (now - last < SWEEP_NANOS || !sweptNanos.compareAndSet(last, now)) {
      return;
    }
    var tenants = tenants();
    byOwner.forEach(
        (owner, share) -> {
          if (tenants.named(owner.tenant()) == null && share.isIdle()) {
            Ledger.PROCESS.close(owner);
            byOwner.remove(owner);
          }
        });
  }

  /** Returns how many requests of a tenant this node has refused for its limits or its share. */
  public long refusals(String tenant) {
    var share = byOwner.get(new Owner(Owner.Kind.TENANT, tenant));
    return share == null ? 0 : share.refusals();
  }
}
