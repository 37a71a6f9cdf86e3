package dev.kelvin.bench.client;

import dev.kelvin.proto.etcdserverpb.RangeRequest;
import dev.kelvin.proto.etcdserverpb.WatchCreateRequest;
import dev.kelvin.proto.etcdserverpb.WatchGrpc;
import dev.kelvin.proto.etcdserverpb.WatchRequest;
import dev.kelvin.proto.etcdserverpb.WatchResponse;
import io.grpc.Status;
import io.grpc.stub.StreamObserver;
import java.io.Closeable;
import java.util.concurrent.Semaphore;
import java.util.concurrent.TimeUnit;

/** The watches of one stream. It counts their events. */
public final class Watches implements Closeable {
  private static final long PATIENCE_SECONDS = 60;

  private final Semaphore created = new Semaphore(0);
  private final Semaphore events = new Semaphore(0);
  private final StreamObserver<WatchRequest> requests;
  private volatile String state = "the stream is open";

  public Watches(Member member) {
    requests = WatchGrpc.newStub(member.channel()).watch(new Responses());
  }

  public static WatchCreateRequest.Builder of(RangeRequest.Builder range) {
    return WatchCreateRequest.newBuilder().setKey(range.getKey()).setRangeEnd(range.getRangeEnd());
  }

  /** Waits until the watch is created, as clientv3 does before it asks for the next one. */
  public void add(WatchCreateRequest.Builder watch) throws InterruptedException {
    requests.onNext(WatchRequest.newBuilder().setCreateRequest(watch).build());
    await(created, 1, "watches");
  }

  /** Waits until all watches together have had so many events, and checks that they had no more. */
  public void awaitEvents(int count) throws InterruptedException {
    await(events, count, "events");
    Expect.number(count + (long) events.availablePermits(), count);
  }

  private void await(Semaphore arrived, int count, String what) throws InterruptedException {
    if (!arrived.tryAcquire(count, PATIENCE_SECONDS, TimeUnit.SECONDS)) {
      throw Expect.wrong(
          "%d of %d %s; %s".formatted(arrived.availablePermits(), count, what, state));
    }
  }

  @Override
  public void close() {
    requests.onError(Status.CANCELLED.asException());
  }

  private final class Responses implements StreamObserver<WatchResponse> {
    @Override
    public void onNext(WatchResponse response) {
      if (response.getCanceled()) {
        state = "a watch was cancelled: " + response;
      } else if (response.getCreated()) {
        created.release();
      }
      events.release(response.getEventsCount());
    }

    @Override
    public void onError(Throwable error) {
      state = "the stream failed: " + error.getMessage();
    }

    @Override
    public void onCompleted() {
      state = "the stream ended";
    }
  }
}
