package dev.kelvin.testing;

import dev.kelvin.proto.etcdserverpb.LeaseGrpc;
import dev.kelvin.proto.etcdserverpb.LeaseKeepAliveRequest;
import dev.kelvin.proto.etcdserverpb.LeaseKeepAliveResponse;
import io.grpc.stub.StreamObserver;

/** One stream of renewals. */
public final class KeepAliveClient extends StreamClient<LeaseKeepAliveResponse> {
  private final StreamObserver<LeaseKeepAliveRequest> requests;

  /**
   * @param address HOST:PORT of a node's client port
   */
  public KeepAliveClient(String address, boolean needsLeader) {
    this(address, needsLeader, "");
  }

  public KeepAliveClient(String address, boolean needsLeader, String token) {
    super(address, needsLeader, token);
    requests = LeaseGrpc.newStub(channel).leaseKeepAlive(this);
  }

  public void renew(long lease) {
    requests.onNext(LeaseKeepAliveRequest.newBuilder().setID(lease).build());
  }

  /** Asks for no more; what was asked for is still answered. */
  public void done() {
    requests.onCompleted();
  }
}
