package dev.kelvin.migration;

import com.google.common.collect.Queues;
import dev.kelvin.client.Exchange;
import dev.kelvin.client.Method;
import dev.kelvin.proto.etcdserverpb.WatchCreateRequest;
import dev.kelvin.proto.etcdserverpb.WatchRequest;
import dev.kelvin.proto.etcdserverpb.WatchResponse;
import java.io.IOException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.BlockingQueue;
import java.util.concurrent.LinkedBlockingQueue;
import java.util.concurrent.Semaphore;
import java.util.concurrent.TimeUnit;

/**
 * Watches all keys of etcd on a thread of its own, so that many responses can go into one request.
 */
final class EventFeed implements AutoCloseable {
  private static final int QUEUE_BYTES = 8 << 20;

  private final Side etcd;
  private final Exchange<WatchRequest, WatchResponse> watch;
  private final BlockingQueue<WatchResponse> queue = new LinkedBlockingQueue<>();
  private final Semaphore room = new Semaphore(QUEUE_BYTES);
  private final Thread reader;

  /** That of the last event that was taken. */
  private long revision;

  EventFeed(Side etcd, long fromRevision) {
    this.etcd = etcd;
    revision = fromRevision - 1;
    var all =
        WatchCreateRequest.newBuilder()
            .setKey(Side.ALL_KEYS)
            .setRangeEnd(Side.ALL_KEYS)
            .setStartRevision(fromRevision)
            .setFragment(true);
    watch =
        etcd.ask(
            client ->
                client.open(
                    Method.WATCH, WatchRequest.newBuilder().setCreateRequest(all).build(), false));
    reader = Thread.ofPlatform().name("etcd-watch").daemon().start(this::read);
  }

  private static int bytes(WatchResponse response) {
    return Math.min(response.getSerializedSize(), QUEUE_BYTES);
  }

  private void read() {
    var end = WatchResponse.newBuilder().setCanceled(true);
    try {
      for (var response = watch.next(); response != null; response = watch.next()) {
        room.acquire(bytes(response));
        queue.add(response);
      }
    } catch (IOException | InterruptedException | RuntimeException e) {
      end.setCancelReason(String.valueOf(e.getMessage()));
    } finally {
      queue.add(end.build());
    }
  }

  /** Returns the responses that have arrived; none if none comes in time. */
  List<WatchResponse> take(Duration patience) {
    var responses = new ArrayList<WatchResponse>();
    Queues.drainUninterruptibly(queue, responses, 1, patience.toNanos(), TimeUnit.NANOSECONDS);
    queue.drainTo(responses);
    for (var response : responses) {
      if (response.getCanceled()) {
        throw etcd.lost(
            "has ended the watch: "
                + (response.getCompactRevision() > 0
                    ? "its revision is compacted"
                    : response.getCancelReason()));
      }
      response.getEventsList().forEach(event -> advance(event.getKv().getModRevision()));
      room.release(bytes(response));
    }
    return responses;
  }

  /** Each revision has an event. Older releases of etcd drop deletions at a compacted revision. */
  private void advance(long next) {
    if (next > revision + 1) {
      throw etcd.lost("has left revision %d out of the watch".formatted(revision + 1));
    }
    revision = next;
  }

  @Override
  public void close() {
    reader.interrupt();
    watch.close();
  }
}
