package dev.kelvin.e2e;

import com.google.common.util.concurrent.Uninterruptibles;
import com.google.protobuf.ByteString;
import dev.kelvin.proto.etcdserverpb.KVGrpc;
import dev.kelvin.proto.etcdserverpb.PutRequest;
import dev.kelvin.proto.etcdserverpb.RangeRequest;
import dev.kelvin.proto.etcdserverpb.RangeResponse;
import dev.kelvin.proto.etcdserverpb.WatchCreateRequest;
import dev.kelvin.proto.etcdserverpb.WatchGrpc;
import dev.kelvin.proto.etcdserverpb.WatchRequest;
import io.grpc.Grpc;
import io.grpc.InsecureChannelCredentials;
import io.grpc.ManagedChannel;
import io.grpc.StatusException;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Queue;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.ConcurrentLinkedQueue;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.stream.Collectors;
import org.jspecify.annotations.NullMarked;

/**
 * Writes new keys, and keeps a cache of them as a controller does: by a watch that it resumes after
 * the last revision, and by reading again when that revision is compacted.
 */
@NullMarked
final class WatchingWriter implements AutoCloseable {
  private static final Duration PAUSE = Duration.ofMillis(100);
  private static final ByteString FIRST = ByteString.copyFromUtf8("key/");
  private static final ByteString END = ByteString.copyFromUtf8("key0");

  /** A write that was acknowledged. */
  record Write(String key, long revision) {}

  private interface Attempt {
    void run() throws StatusException, InterruptedException;
  }

  private final ManagedChannel channel;
  private final Queue<Write> writes = new ConcurrentLinkedQueue<>();
  private final Map<String, Long> cache = new ConcurrentHashMap<>();
  private final AtomicInteger compactions = new AtomicInteger();
  private int keys;
  private long watched;

  private WatchingWriter(String endpoint) {
    channel = Grpc.newChannelBuilder(endpoint, InsecureChannelCredentials.create()).build();
  }

  static WatchingWriter start(String endpoint) {
    var client = new WatchingWriter(endpoint);
    Thread.ofVirtual().start(() -> client.repeat(client::write));
    Thread.ofVirtual().start(() -> client.repeat(client::watch));
    return client;
  }

  List<Write> writes() {
    return List.copyOf(writes);
  }

  /** How often the watch was told that its revision is compacted. */
  int compactions() {
    return compactions.get();
  }

  /** The revisions in the cache, by their keys. */
  Map<String, Long> cached() {
    return Map.copyOf(cache);
  }

  /** The revisions that the cluster had at this one, by their keys. */
  Map<String, Long> stored(long revision) throws StatusException {
    return read(revision).getKvsList().stream()
        .collect(Collectors.toMap(kv -> kv.getKey().toStringUtf8(), kv -> kv.getModRevision()));
  }

  private RangeResponse read(long revision) throws StatusException {
    return kv().range(
            RangeRequest.newBuilder().setKey(FIRST).setRangeEnd(END).setRevision(revision).build());
  }

  private KVGrpc.KVBlockingV2Stub kv() {
    return KVGrpc.newBlockingV2Stub(channel).withDeadlineAfter(10, TimeUnit.SECONDS);
  }

  private void repeat(Attempt attempt) {
    while (!channel.isShutdown()) {
      try {
        attempt.run();
      } catch (StatusException _) {
        // It comes back as early as any client can.
        channel.resetConnectBackoff();
      } catch (InterruptedException _) {
        return;
      }
      Uninterruptibles.sleepUninterruptibly(PAUSE);
    }
  }

  private void write() throws StatusException {
    var key = "key/" + ++keys;
    var answer = kv().put(PutRequest.newBuilder().setKey(ByteString.copyFromUtf8(key)).build());
    writes.add(new Write(key, answer.getHeader().getRevision()));
  }

  private void watch() throws StatusException, InterruptedException {
    if (watched == 0) {
      var all = read(0);
      cache.clear();
      all.getKvsList().forEach(kv -> cache.put(kv.getKey().toStringUtf8(), kv.getModRevision()));
      watched = all.getHeader().getRevision();
    }
    var call = WatchGrpc.newBlockingV2Stub(channel).watch();
    var create =
        WatchCreateRequest.newBuilder()
            .setKey(FIRST)
            .setRangeEnd(END)
            .setStartRevision(watched + 1);
    call.write(WatchRequest.newBuilder().setCreateRequest(create).build());
    for (var answer = call.read(); answer != null; answer = call.read()) {
      if (answer.getCompactRevision() > 0) {
        compactions.incrementAndGet();
        watched = 0;
      }
      if (answer.getCanceled()) {
        call.cancel("the watch is cancelled", null);
        return;
      }
      for (var event : answer.getEventsList()) {
        watched = event.getKv().getModRevision();
        cache.put(event.getKv().getKey().toStringUtf8(), watched);
      }
    }
  }

  @Override
  public void close() {
    channel.shutdownNow();
  }
}
