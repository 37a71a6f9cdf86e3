package dev.kelvin.server.etcd.stream;

import com.google.protobuf.MessageLite;
import com.google.protobuf.UnsafeByteOperations;
import dev.kelvin.error.ApiError;
import dev.kelvin.proto.etcdserverpb.SnapshotResponse;
import dev.kelvin.proto.history.HistoryStatus;
import dev.kelvin.proto.history.SnapshotPart;
import dev.kelvin.server.EtcdVersion;
import dev.kelvin.server.HistoryRequests;
import dev.kelvin.server.etcd.wire.Statuses;
import dev.kelvin.store.model.NoSpaceException;
import dev.kelvin.store.rocks.StoreException;
import dev.kelvin.store.snapshot.BadSnapshotFileException;
import dev.kelvin.store.snapshot.SnapshotExport;
import io.grpc.ServerCall;
import io.grpc.Status;
import java.io.IOException;
import java.time.Duration;
import java.util.concurrent.Executor;
import java.util.concurrent.RejectedExecutionException;
import java.util.concurrent.ScheduledExecutorService;
import java.util.concurrent.ScheduledFuture;
import java.util.concurrent.TimeUnit;
import java.util.function.Supplier;
import org.jboss.logging.Logger;

/**
 * One stream of {@code etcdserverpb.Maintenance.Snapshot}. A reader thread fills the send queue and
 * returns when the queue is full. So a slow client occupies no thread.
 */
public final class SnapshotCall extends ServerCall.Listener<byte[]>
    implements SendQueue.Owner, OpenStreams.Stream {
  private static final Logger LOG = Logger.getLogger("kelvin.api");
  private static final int CHUNK_BYTES = 64 << 10;
  private static final int ABORTED = 10;
  private static final ApiError NOT_READ =
      new ApiError(ABORTED, "kelvin: the snapshot was given up, its reader takes nothing");

  private final ServerCall<byte[], byte[]> call;
  private final Executor readers;
  private final Supplier<SnapshotExport> copy;
  private final Supplier<ApiError> denial;
  private final boolean withStatus;
  private final SendQueue outbox;
  private Runnable whenClosed;
  private ScheduledFuture<?> watch;
  private volatile boolean asked;
  private volatile boolean leaderless;

  // These four fields are guarded by this object's lock.
  private SnapshotExport export;
  private HistoryStatus status;
  private MessageLite pending;
  private boolean closed;

  /**
   * Bytes of the snapshot that went into the send queue; -1 until there is a snapshot. Written with
   * the lock held.
   */
  private volatile long taken = -1;

  /** Value of {@link #taken} at the last check. Used only by the timer's thread. */
  private long takenBefore = -1;

  /**
   * @param readers threads that make and read the snapshot
   * @param copy makes the snapshot; returns null if this node has no data any more
   * @param denial returns why the client may not have a snapshot now, or null
   * @param withStatus whether the responses are those of the service History
   */
  public SnapshotCall(
      ServerCall<byte[], byte[]> call,
      Executor executor,
      Executor readers,
      Supplier<SnapshotExport> copy,
      Supplier<ApiError> denial,
      boolean withStatus) {
    this.withStatus = withStatus;
    this.call = call;
    this.readers = readers;
    this.copy = copy;
    this.denial = denial;
    outbox = new SendQueue(call, executor, this);
  }

  /**
   * Starts to receive the request.
   *
   * @param patience how long the client may read nothing before the call is ended
   * @param closed called once, after the snapshot was closed
   */
  public void begin(ScheduledExecutorService timer, Duration patience, Runnable closed) {
    whenClosed = closed;
    long millis = patience.toMillis();
    watch = timer.scheduleWithFixedDelay(this::look, millis, millis, TimeUnit.MILLISECONDS);
    call.request(1);
  }

  /** Tells the client that no leader has confirmed the snapshot. */
  public void markLeaderless() {
    leaderless = true;
  }

  /** The end of the request starts the snapshot. */
  @Override
  public void onHalfClose() {
    if (!asked) {
      asked = true;
      later(this::fill);
    }
  }

  @Override
  public void onCancel() {
    onComplete();
  }

  @Override
  public void onComplete() {
    watch.cancel(false);
    later(this::close);
  }

  @Override
  public void room() {
    later(this::fill);
  }

  @Override
  public void drained() {
    // Nothing to do. The snapshot goes on when room() is called.
  }

  @Override
  public void end(ApiError error) {
    outbox.cutOff(Statuses.of(error));
  }

  /**
   * Runs a step on a reader thread. When the node stops, these threads refuse it. The store then
   * removes what is left of the snapshot.
   */
  private void later(Runnable step) {
    try {
      readers.execute(step);
    } catch (RejectedExecutionException e) {
      outbox.cutOff(Statuses.of(ApiError.STOPPED));
    }
  }

  private void look() {
    // While the snapshot is being made, the client cannot read anything.
    if (!asked || (taken >= 0 && taken == takenBefore)) {
      outbox.cutOff(Statuses.of(NOT_READ));
      // The client does not read this error either. End the call now, so that another snapshot can
      // start.
      onComplete();
    }
    takenBefore = taken;
  }

  private synchronized void fill() {
    if (closed) {
      return;
    }
    try {
      if (export == null) {
        export = copy.get();
        // The rights must be at least as new as the data.
        var refusal = export == null ? ApiError.STOPPED : denial.get();
        if (refusal != null) {
          outbox.end(Statuses.of(refusal));
          return;
        }
        taken = 0;
        status = HistoryRequests.stamped(export.status());
        LOG.infof(
            "snapshot of revision %d for a client: %d MiB",
            export.header().revision(), export.size() >> 20);
      }
      send();
    } catch (NoSpaceException e) {
      outbox.cutOff(Statuses.of(ApiError.NO_SPACE));
    } catch (BadSnapshotFileException e) {
      LOG.errorf("snapshot for a client refused: %s", e.getMessage());
      outbox.cutOff(Statuses.of(ApiError.dataLoss(e.getMessage())));
    } catch (IOException | IllegalStateException | StoreException e) {
      LOG.infof("snapshot for a client broken off: %s", e.getMessage());
      boolean damaged = e instanceof StoreException failure && failure.isDamage();
      outbox.cutOff(Statuses.of(damaged ? ApiError.dataLoss(e.getMessage()) : ApiError.STOPPED));
    } catch (RuntimeException e) {
      LOG.error("snapshot for a client failed", e);
      outbox.cutOff(Statuses.of(ApiError.INTERNAL_ERROR));
    }
  }

  /** Sends until the queue is full or the snapshot is complete. */
  private void send() throws IOException {
    while (true) {
      if (pending == null) {
        var bytes = export.next(CHUNK_BYTES);
        if (bytes == null) {
          // As in etcd, the remaining bytes do not include the digest.
          outbox.add(answer(export.digest()));
          outbox.end(Status.OK);
          return;
        }
        pending = answer(bytes);
      }
      if (!outbox.offer(pending)) {
        return;
      }
      taken = export.size() - export.remaining();
      pending = null;
    }
  }

  private MessageLite answer(byte[] bytes) {
    if (withStatus) {
      return SnapshotPart.newBuilder()
          .setRemainingBytes(export.remaining())
          .setBlob(UnsafeByteOperations.unsafeWrap(bytes))
          .setStatus(status)
          .setLeaderless(leaderless)
          .build();
    }
    return SnapshotResponse.newBuilder()
        .setRemainingBytes(export.remaining())
        .setBlob(UnsafeByteOperations.unsafeWrap(bytes))
        .setVersion(EtcdVersion.STORAGE)
        .build();
  }

  private synchronized void close() {
    if (closed) {
      return;
    }
    closed = true;
    try {
      if (export != null) {
        export.close();
      }
    } catch (IOException | RuntimeException e) {
      LOG.warnf("what a snapshot took is removed at the next start: %s", e);
    } finally {
      whenClosed.run();
    }
  }
}
