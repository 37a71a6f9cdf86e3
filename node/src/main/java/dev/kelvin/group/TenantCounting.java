package dev.kelvin.group;

import dev.kelvin.auth.Principal;
import dev.kelvin.proto.tenant.TenantCommand;
import dev.kelvin.raft.RaftStatus;
import dev.kelvin.replica.Replica;
import dev.kelvin.store.Reader;
import dev.kelvin.store.command.CommandKind;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Future;
import org.jspecify.annotations.NullMarked;

/** Lets the leader count the keys that a prefix had before its tenant, a step at a time. */
@NullMarked
public final class TenantCounting {
  /** Other writes wait for a step for some milliseconds. */
  public static final int STEP_KEYS = 10_000;

  static final long PERIOD_MILLIS = 50;

  private final Replica replica;
  private final Reader store;
  private Future<?> counting = CompletableFuture.completedFuture(true);

  TenantCounting(Replica replica, Reader store) {
    this.replica = replica;
    this.store = store;
  }

  void step() {
    if (store.tenants().isEmpty()
        || !counting.isDone()
        || replica.status().role() != RaftStatus.Role.LEADER) {
      return;
    }
    for (var account : store.tenants().all()) {
      if (!account.row().getUncountedKey().isEmpty()) {
        var command =
            TenantCommand.newBuilder().setCount(account.name()).setStepKeys(STEP_KEYS).build();
        counting = OwnProposals.propose(replica, CommandKind.TENANT, Principal.NOBODY, command);
        return;
      }
    }
  }
}
