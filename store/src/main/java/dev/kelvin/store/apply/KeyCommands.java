package dev.kelvin.store.apply;

import com.google.protobuf.ByteString;
import dev.kelvin.error.ApiError;
import dev.kelvin.proto.etcdserverpb.DeleteRangeRequest;
import dev.kelvin.proto.etcdserverpb.DeleteRangeResponse;
import dev.kelvin.proto.etcdserverpb.PutRequest;
import dev.kelvin.proto.etcdserverpb.PutResponse;
import dev.kelvin.store.command.PutWithTtl;
import dev.kelvin.store.model.Outcome;
import dev.kelvin.store.model.StoreMeter;
import dev.kelvin.store.model.Version;
import dev.kelvin.store.read.Ranges;
import dev.kelvin.store.scan.DatabaseSource;
import java.util.List;
import java.util.function.BiConsumer;
import org.jspecify.annotations.NullMarked;
import org.jspecify.annotations.Nullable;

/**
 * Executes puts and deletions whose client has the right. Each method gets a {@link Response} only
 * if a caller on this node waits for the outcome, and can return null without one.
 */
@NullMarked
final class KeyCommands {
  private final WriteTxn state;
  private final Revisions revisions;
  private final LeaseCommands leases;
  private final TenantBatch tenants;
  private final DatabaseSource base;
  private final StoreMeter.Batch counts;

  KeyCommands(
      WriteTxn state,
      Revisions revisions,
      LeaseCommands leases,
      TenantBatch tenants,
      DatabaseSource base,
      StoreMeter.Batch counts) {
    this.state = state;
    this.revisions = revisions;
    this.leases = leases;
    this.tenants = tenants;
    this.base = base;
    this.counts = counts;
  }

  @Nullable Outcome put(PutRequest request, @Nullable Response response) {
    var error = check(request);
    if (error == null) {
      error = admit(List.of(request), List.of());
    }
    if (error != null) {
      return new Outcome.Failed(error);
    }
    if (response != null && request.getPrevKv()) {
      return response.of(write(request, response));
    }
    write(request);
    return response == null ? null : new Outcome.PutDone(revisions.soFar());
  }

  /**
   * Puts the key first and grants the lease afterwards. If the lease existed before the put, {@link
   * LeaseBatch#share} would make it a normal lease.
   */
  Outcome put(PutWithTtl request) {
    var put = request.put();
    var error = leases.checkOwnGrant(put);
    if (error == null) {
      error = admit(List.of(put), List.of());
    }
    if (error != null) {
      return new Outcome.Failed(error);
    }
    write(put);
    leases.grant(put.getLease(), request.seconds(), true);
    return new Outcome.PutDone(revisions.soFar());
  }

  @Nullable Outcome delete(DeleteRangeRequest request, @Nullable Response response) {
    admit(request);
    var deleted = delete(request, List.of(request), Long.MAX_VALUE, response);
    return response == null ? null : response.of(deleted);
  }

  /** Returns the error with which a put must be refused, or null. */
  @Nullable ApiError check(PutRequest request) {
    var error = leases.checkAttachment(request.getLease());
    if (error != null || (!request.getIgnoreValue() && !request.getIgnoreLease())) {
      return error;
    }
    return state.current(request.getKey()) == null ? ApiError.KEY_NOT_FOUND : null;
  }

  /**
   * The last check of a command, for all its changes together. Returns why a tenant has no room.
   *
   * @throws WriteTxn.LargeCommandException as {@link WriteTxn#admit} does
   */
  @Nullable ApiError admit(List<PutRequest> puts, List<DeleteRangeRequest> deletes) {
    var error = tenants.tenants().isEmpty() ? null : tenants.refusal(puts, deletes);
    if (error != null) {
      return error;
    }
    for (var put : puts) {
      var copied = put.getIgnoreValue() ? state.current(put.getKey()) : null;
      if (copied != null) {
        state.admit(base.valueSize(copied));
      }
    }
    deletes.forEach(this::admit);
    return null;
  }

  private void admit(DeleteRangeRequest request) {
    if (!Ranges.single(request.getRangeEnd())) {
      state.admitRange(request.getKey(), Ranges.end(request.getRangeEnd()));
    }
  }

  void write(PutRequest request) {
    var key = request.getKey();
    counts.put(key.size() + request.getValue().size());
    var previous = state.current(key);
    // The key can be missing although check found it, if the same transaction has deleted it. The
    // servers refuse such transactions.
    var value =
        request.getIgnoreValue() && previous != null
            ? state.withValue(previous).value()
            : request.getValue();
    long lease =
        request.getIgnoreLease() ? previous == null ? 0 : previous.lease() : request.getLease();
    revisions.put(key, value, lease, previous);
  }

  PutResponse write(PutRequest request, Response response) {
    var answer = PutResponse.newBuilder();
    if (request.getPrevKv()) {
      response.previous(request.getKey(), ByteString.EMPTY).forEach(answer::setPrevKv);
    }
    write(request);
    return answer.setHeader(Applier.header(revisions.soFar())).build();
  }

  /**
   * @param parts have all keys that the request deletes, in order
   * @param revision one at which the parts have their current keys
   */
  DeleteRangeResponse delete(
      DeleteRangeRequest request,
      List<DeleteRangeRequest> parts,
      long revision,
      @Nullable Response response) {
    counts.delete();
    var answer = DeleteRangeResponse.newBuilder();
    if (response != null && request.getPrevKv()) {
      answer.addAllPrevKvs(response.previous(request.getKey(), request.getRangeEnd()));
    }
    BiConsumer<ByteString, Version> delete =
        (key, version) -> {
          answer.setDeleted(answer.getDeleted() + 1);
          revisions.delete(key, version);
        };
    parts.forEach(part -> visit(part, revision, delete));
    return answer.setHeader(Applier.header(revisions.soFar())).build();
  }

  private void visit(
      DeleteRangeRequest keys, long revision, BiConsumer<ByteString, Version> visitor) {
    if (Ranges.single(keys.getRangeEnd())) {
      var version = state.at(keys.getKey(), revision);
      if (version != null) {
        visitor.accept(keys.getKey(), version);
      }
      return;
    }
    // The visitor changes only keys that the scan has already passed.
    try (var scan = state.scan(keys.getKey(), Ranges.end(keys.getRangeEnd()), revision)) {
      while (scan.next()) {
        visitor.accept(scan.key(), scan.version());
      }
    }
  }
}
