package dev.kelvin.process;

import com.google.protobuf.ByteString;
import dev.kelvin.proto.etcdserverpb.WatchCreateRequest;
import dev.kelvin.proto.etcdserverpb.WatchGrpc;
import dev.kelvin.proto.etcdserverpb.WatchProgressRequest;
import dev.kelvin.proto.etcdserverpb.WatchRequest;
import dev.kelvin.proto.etcdserverpb.WatchResponse;
import dev.kelvin.testing.StreamClient;
import io.grpc.stub.ClientCallStreamObserver;
import io.grpc.stub.ClientResponseObserver;

/** One stream of watches, which reads only when asked to. */
public final class WatchClient extends StreamClient<WatchResponse>
    implements ClientResponseObserver<WatchRequest, WatchResponse> {
  private final boolean eager;
  private ClientCallStreamObserver<WatchRequest> requests;

  /**
   * @param address HOST:PORT of a node's client port
   * @param eager reads all; else only what {@link #read} asks for
   */
  public WatchClient(String address, boolean eager, boolean needsLeader) {
    super(address, needsLeader);
    this.eager = eager;
    WatchGrpc.newStub(channel).watch(this);
  }

  @Override
  public void beforeStart(ClientCallStreamObserver<WatchRequest> stream) {
    requests = stream;
    if (!eager) {
      stream.disableAutoRequestWithInitial(1);
    }
  }

  /** Watches all keys that begin so. */
  public void watch(String prefix, long start) {
    var key = ByteString.copyFromUtf8(prefix);
    requests.onNext(
        WatchRequest.newBuilder()
            .setCreateRequest(
                WatchCreateRequest.newBuilder()
                    .setKey(key)
                    .setRangeEnd(ByteString.copyFromUtf8(prefix + "~"))
                    .setStartRevision(start))
            .build());
  }

  /** Asks how far all watches are. */
  public void askForProgress() {
    requests.onNext(
        WatchRequest.newBuilder()
            .setProgressRequest(WatchProgressRequest.getDefaultInstance())
            .build());
  }

  void read(int count) {
    requests.request(count);
  }
}
