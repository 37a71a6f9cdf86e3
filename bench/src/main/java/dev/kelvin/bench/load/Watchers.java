package dev.kelvin.bench.load;

import com.google.protobuf.ByteString;
import dev.kelvin.proto.etcdserverpb.KVGrpc;
import dev.kelvin.proto.etcdserverpb.PutRequest;
import dev.kelvin.proto.etcdserverpb.WatchCreateRequest;
import dev.kelvin.proto.etcdserverpb.WatchGrpc;
import dev.kelvin.proto.etcdserverpb.WatchRequest;
import dev.kelvin.proto.etcdserverpb.WatchResponse;
import io.grpc.Status;
import io.grpc.stub.StreamObserver;
import java.nio.ByteBuffer;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.ThreadLocalRandom;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicLong;
import java.util.concurrent.atomic.LongAdder;
import java.util.concurrent.locks.LockSupport;
import org.HdrHistogram.ConcurrentHistogram;

/**
 * Measures how fast events reach many watchers on many streams. Puts change the watched keys at a
 * fixed rate. A value contains the time when its put was due, and the measured time begins there.
 */
public final class Watchers implements AutoCloseable {
  static final int WATCHERS = 10_000;
  static final int STREAMS = 100;
  private static final int KEY_LENGTH = 16;
  private static final int VALUE_LENGTH = 128;
  private static final long PATIENCE_SECONDS = 60;
  private static final long LONGEST_NANOS = TimeUnit.MINUTES.toNanos(1);

  /** What the watchers watch. */
  public enum Pattern {
    ONE_KEY("%,d watchers of one key on %d streams", 1, 10),
    OWN_KEYS("%,d watchers on %d streams", WATCHERS, 1000);

    public final String title;
    final int keys;
    public final int putsPerSecond;

    Pattern(String title, int keys, int putsPerSecond) {
      this.title = title.formatted(WATCHERS, STREAMS);
      this.keys = keys;
      this.putsPerSecond = putsPerSecond;
    }
  }

  /**
   * @param delivery the time from when a put was due until its event arrived, in nanoseconds
   * @param missing the number of events that did not arrive
   * @param cores the number of CPU cores that the servers used
   */
  public record Result(ConcurrentHistogram delivery, double missing, double cores) {
    public double millis(double percentile) {
      return delivery.getValueAtPercentile(percentile) / 1e6;
    }
  }

  private final Connections connections;
  private final Pattern pattern;
  private final List<StreamObserver<WatchRequest>> streams = new ArrayList<>();
  private final CountDownLatch created = new CountDownLatch(WATCHERS);
  private final LongAdder events = new LongAdder();
  private volatile ConcurrentHistogram delivery = new ConcurrentHistogram(LONGEST_NANOS, 3);
  private volatile Throwable failure;

  /** Creates all watchers, and waits until the server has confirmed them. */
  public Watchers(Connections connections, Pattern pattern) throws InterruptedException {
    this.connections = connections;
    this.pattern = pattern;
    for (int i = 0; i < STREAMS; i++) {
      streams.add(WatchGrpc.newStub(connections.get(i)).watch(new Told()));
    }
    for (int i = 0; i < WATCHERS; i++) {
      streams
          .get(i % STREAMS)
          .onNext(
              WatchRequest.newBuilder()
                  .setCreateRequest(WatchCreateRequest.newBuilder().setKey(key(i % pattern.keys)))
                  .build());
    }
    if (!created.await(PATIENCE_SECONDS, TimeUnit.SECONDS)) {
      throw new IllegalStateException(created.getCount() + " watchers were not created");
    }
  }

  private static ByteString key(int number) {
    return ByteString.copyFrom(Template.key(number, KEY_LENGTH));
  }

  /** Receives the responses of one stream. */
  private final class Told implements StreamObserver<WatchResponse> {
    @Override
    public void onNext(WatchResponse response) {
      if (response.getCreated()) {
        created.countDown();
      }
      long now = System.nanoTime();
      for (var event : response.getEventsList()) {
        var due = event.getKv().getValue().asReadOnlyByteBuffer().getLong();
        delivery.recordValue(Math.min(now - due, LONGEST_NANOS));
        events.increment();
      }
    }

    @Override
    public void onError(Throwable error) {
      failure = error;
    }

    @Override
    public void onCompleted() {
      failure = new IllegalStateException("a stream ended");
    }
  }

  /** Puts keys during the warm-up and the measurement, and waits for the events. */
  public Result run(Duration warmUp, Duration measure, List<Long> serverPids) {
    put(warmUp);
    delivery = new ConcurrentHistogram(LONGEST_NANOS, 3);
    long cpu = Proc.cpuNanos(serverPids);
    long begin = System.nanoTime();
    long missing = put(measure);
    double cores = (Proc.cpuNanos(serverPids) - cpu) / (double) (System.nanoTime() - begin);
    // A copy, because the warm-up of the next round records into the same histogram.
    return new Result(delivery.copy(), missing, cores);
  }

  /** Puts keys for the given time. Returns the number of events that did not arrive. */
  private long put(Duration length) {
    long before = events.sum();
    var failed = new AtomicLong();
    var schedule = new Schedule(System.nanoTime(), pattern.putsPerSecond);
    long puts = length.toMillis() * pattern.putsPerSecond / 1000;
    int eventsPerPut = WATCHERS / pattern.keys;
    for (long i = 0; i < puts; i++) {
      long due = schedule.intended(i);
      Pause.until(due);
      var value = ByteBuffer.allocate(VALUE_LENGTH).putLong(0, due);
      KVGrpc.newStub(connections.get((int) (i % connections.size())))
          .put(
              PutRequest.newBuilder()
                  .setKey(key(ThreadLocalRandom.current().nextInt(pattern.keys)))
                  .setValue(ByteString.copyFrom(value))
                  .build(),
              new Answer<>(_ -> {}, failed::incrementAndGet));
    }
    long patience = System.nanoTime() + TimeUnit.SECONDS.toNanos(PATIENCE_SECONDS);
    while (events.sum() - before < (puts - failed.get()) * eventsPerPut
        && System.nanoTime() < patience) {
      LockSupport.parkNanos(1_000_000);
    }
    if (failure != null) {
      throw new IllegalStateException("a watch failed: " + failure.getMessage(), failure);
    }
    return puts * eventsPerPut - (events.sum() - before);
  }

  @Override
  public void close() {
    // A stream that the client only closes would go on getting events.
    streams.forEach(stream -> stream.onError(Status.CANCELLED.asException()));
  }
}
