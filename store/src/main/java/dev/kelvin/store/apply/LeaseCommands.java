package dev.kelvin.store.apply;

import dev.kelvin.error.ApiError;
import dev.kelvin.proto.etcdserverpb.LeaseGrantRequest;
import dev.kelvin.proto.etcdserverpb.LeaseGrantResponse;
import dev.kelvin.proto.etcdserverpb.LeaseRevokeRequest;
import dev.kelvin.proto.etcdserverpb.LeaseRevokeResponse;
import dev.kelvin.proto.etcdserverpb.PutRequest;
import dev.kelvin.proto.history.Author;
import dev.kelvin.store.command.LeaseCommand;
import dev.kelvin.store.model.Outcome;
import dev.kelvin.store.model.StoreMeter;
import dev.kelvin.store.tenant.TenantRules;
import org.jspecify.annotations.NullMarked;
import org.jspecify.annotations.Nullable;

/** Grants and ends leases, for clients that have the right, and for the leader. */
@NullMarked
final class LeaseCommands {
  private final WriteTxn state;
  private final Revisions revisions;
  private final LeaseBatch leases;
  private final TenantBatch tenants;
  private final JournalBatch journal;
  private final StoreMeter.Batch counts;

  LeaseCommands(
      WriteTxn state,
      Revisions revisions,
      LeaseBatch leases,
      TenantBatch tenants,
      JournalBatch journal,
      StoreMeter.Batch counts) {
    this.state = state;
    this.revisions = revisions;
    this.leases = leases;
    this.tenants = tenants;
    this.journal = journal;
    this.counts = counts;
  }

  /** Returns why a key cannot be attached to a lease, which is 0 for none. */
  @Nullable ApiError checkAttachment(long id) {
    return id != 0 && leases.get(id) == null ? ApiError.LEASE_NOT_FOUND : checkOwner(id);
  }

  /** With a key in another tenant's lease, a client would keep that tenant from renewing it. */
  private @Nullable ApiError checkOwner(long id) {
    var tenant = revisions.tenant();
    var lease = leases.get(id);
    return tenant == null
            || lease == null
            || lease.tenant().isEmpty()
            || lease.tenant().equals(tenant.name())
            || tenants.tenants().named(lease.tenant()) == null
        ? null
        : ApiError.PERMISSION_DENIED;
  }

  private @Nullable ApiError checkGrant() {
    var tenant = revisions.tenant();
    return tenant == null
        ? null
        : TenantRules.ofGrant(tenants.row(tenant).getTenant(), leases.count(tenant.name()));
  }

  /**
   * Returns why a put cannot have a lease of its own. One that its key has now ends with the put.
   */
  @Nullable ApiError checkOwnGrant(PutRequest put) {
    if (leases.get(put.getLease()) != null) {
      return ApiError.LEASE_EXISTS;
    }
    var tenant = revisions.tenant();
    if (tenant == null) {
      return null;
    }
    var previous = state.current(put.getKey());
    var replaced = previous == null ? null : leases.get(previous.lease());
    return replaced != null && replaced.own() && replaced.tenant().equals(tenant.name())
        ? null
        : checkGrant();
  }

  Outcome grant(LeaseGrantRequest request) {
    long id = request.getID();
    if (id == 0 || request.getTTL() <= 0) {
      return new Outcome.Failed(ApiError.MALFORMED);
    }
    var error = leases.get(id) == null ? checkGrant() : ApiError.LEASE_EXISTS;
    if (error != null) {
      return new Outcome.Failed(error);
    }
    grant(id, request.getTTL(), false);
    return new Outcome.Done(
        LeaseGrantResponse.newBuilder()
            .setHeader(Applier.header(state.revision()))
            .setID(id)
            .setTTL(request.getTTL())
            .build());
  }

  void grant(long lease, long seconds, boolean own) {
    var tenant = revisions.tenant();
    var owner = tenant == null ? "" : tenant.name();
    leases.grant(lease, seconds, own, owner);
    journal.add(
        revisions.soFar(),
        entry ->
            entry
                .getGrantBuilder()
                .setLease(lease)
                .setTtlSeconds(seconds)
                .setOwn(own)
                .setTenant(owner));
  }

  Outcome revoke(LeaseRevokeRequest request) {
    revisions.cause(Author.Cause.LEASE_REVOCATION);
    var error = checkOwner(request.getID());
    if (error == null && !end(request.getID())) {
      error = ApiError.LEASE_NOT_FOUND;
    }
    if (error != null) {
      return new Outcome.Failed(error);
    }
    return new Outcome.Done(
        LeaseRevokeResponse.newBuilder().setHeader(Applier.header(revisions.soFar())).build());
  }

  Outcome expire(LeaseCommand.Expire command, long term) {
    revisions.cause(Author.Cause.LEASE_EXPIRY);
    var refusal = refuse(command, term);
    if (refusal == null) {
      command.why().ifPresent(revisions::expiry);
    }
    if (refusal == null && !end(command.lease())) {
      refusal = ApiError.LEASE_NOT_FOUND;
    }
    return refusal == null ? new Outcome.LeaseCommandDone() : new Outcome.Failed(refusal);
  }

  Outcome checkpoint(LeaseCommand.Checkpoint command, long term) {
    var refusal = refuse(command, term);
    if (refusal != null) {
      return new Outcome.Failed(refusal);
    }
    for (var noted : command.leases()) {
      if (leases.get(noted.lease()) != null) {
        leases.checkpoint(noted.lease(), noted.seconds());
      }
    }
    return new Outcome.LeaseCommandDone();
  }

  private static @Nullable ApiError refuse(LeaseCommand command, long term) {
    if (command == null) {
      return ApiError.MALFORMED;
    }
    return command.term() == term ? null : ApiError.OTHER_TERM;
  }

  /**
   * Ends a lease and deletes all its keys in one revision. Returns false if the lease does not
   * exist.
   */
  private boolean end(long lease) {
    if (leases.get(lease) == null) {
      return false;
    }
    state.leaseKeys(
        lease,
        (key, version) -> {
          if (version == null || version.lease() != lease) {
            throw new IllegalStateException(
                "lease %016x has a key that does not have it: %s".formatted(lease, version));
          }
          counts.delete();
          revisions.delete(key, version);
        });
    leases.remove(lease);
    journal.add(revisions.soFar(), entry -> entry.setEndedLease(lease));
    return true;
  }
}
