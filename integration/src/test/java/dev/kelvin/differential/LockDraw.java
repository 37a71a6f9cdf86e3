package dev.kelvin.differential;

import com.google.protobuf.ByteString;
import dev.kelvin.proto.etcdserverpb.LeaseGrantRequest;
import dev.kelvin.proto.etcdserverpb.LeaseRevokeRequest;
import dev.kelvin.proto.v3electionpb.CampaignRequest;
import dev.kelvin.proto.v3electionpb.LeaderKey;
import dev.kelvin.proto.v3electionpb.LeaderRequest;
import dev.kelvin.proto.v3electionpb.ProclaimRequest;
import dev.kelvin.proto.v3electionpb.ResignRequest;
import dev.kelvin.proto.v3lockpb.LockRequest;
import dev.kelvin.proto.v3lockpb.UnlockRequest;

/** A lock and an election in which nobody else takes part, so that no request waits. */
final class LockDraw {
  /** No other step uses it, because etcd may renew the lease of a lock by itself. */
  private static final long LEASE = 9;

  /** There are no keys below these names. */
  private static final ByteString LOCK = ByteString.copyFromUtf8("c");

  private static final ByteString ELECTION = ByteString.copyFromUtf8("d");
  private static final ByteString KEY_SUFFIX = ByteString.copyFromUtf8("/" + LEASE);

  private final Draw draw;
  private final Program program;
  private final UserDraw users;

  LockDraw(Draw draw, Program program, UserDraw users) {
    this.draw = draw;
    this.program = program;
    this.users = users;
  }

  /** If there are users, root must ask before, and asks afterwards. */
  void play() {
    program.call(Rpc.LEASE_GRANT, LeaseGrantRequest.newBuilder().setID(LEASE).setTTL(3600));
    users.change();
    var lock = LockRequest.newBuilder().setName(LOCK).setLease(LEASE);
    program.call(Rpc.LOCK, lock);
    program.call(Rpc.LOCK, lock);
    program.call(Rpc.UNLOCK, UnlockRequest.newBuilder().setKey(LOCK.concat(KEY_SUFFIX)));
    // Only root campaigns. etcd refuses who may not read the other candidates' keys, but leaves
    // the key of the refused one behind.
    users.root();
    program.call(
        Rpc.CAMPAIGN,
        CampaignRequest.newBuilder().setName(ELECTION).setLease(LEASE).setValue(draw.value()));
    var leader =
        LeaderKey.newBuilder()
            .setName(ELECTION)
            .setKey(ELECTION.concat(KEY_SUFFIX))
            .setLease(LEASE)
            .setRev(Symbols.NOW);
    program.call(
        Rpc.PROCLAIM, ProclaimRequest.newBuilder().setLeader(leader).setValue(draw.value()));
    program.call(Rpc.LEADER, LeaderRequest.newBuilder().setName(ELECTION));
    program.call(Rpc.OBSERVE, LeaderRequest.newBuilder().setName(ELECTION));
    program.call(Rpc.RESIGN, ResignRequest.newBuilder().setLeader(leader.setRev(Symbols.NOW - 1)));
    program.call(Rpc.LEASE_REVOKE, LeaseRevokeRequest.newBuilder().setID(LEASE));
  }
}
