package dev.kelvin.differential;

import com.google.protobuf.Message;
import io.grpc.Status;
import io.grpc.stub.StreamObserver;
import java.util.concurrent.CompletableFuture;

/** The answer to one request: the first message of a stream that may have no end, else the last. */
final class Reply extends CompletableFuture<Message> implements StreamObserver<Message> {
  private final boolean endless;
  private Message last;

  Reply(boolean endless) {
    this.endless = endless;
  }

  @Override
  public void onNext(Message message) {
    last = message;
    if (endless) {
      complete(message);
    }
  }

  @Override
  public void onError(Throwable error) {
    completeExceptionally(error);
  }

  @Override
  public void onCompleted() {
    if (last == null) {
      onError(Status.INTERNAL.withDescription("no answer").asRuntimeException());
    } else {
      complete(last);
    }
  }
}
