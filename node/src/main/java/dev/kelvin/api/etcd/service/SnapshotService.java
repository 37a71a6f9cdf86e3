package dev.kelvin.api.etcd.service;

import dev.kelvin.api.RequestHandler;
import dev.kelvin.api.etcd.stream.OpenStreams;
import dev.kelvin.api.etcd.stream.SnapshotCall;
import dev.kelvin.api.etcd.wire.Call;
import dev.kelvin.api.etcd.wire.Callers;
import dev.kelvin.api.etcd.wire.EventLoops;
import dev.kelvin.api.etcd.wire.Statuses;
import dev.kelvin.error.ApiError;
import dev.kelvin.proto.etcdserverpb.SnapshotRequest;
import dev.kelvin.runtime.LocalMember;
import dev.kelvin.runtime.Node;
import dev.kelvin.store.model.Journals;
import dev.kelvin.store.snapshot.SnapshotExport;
import io.grpc.Metadata;
import io.grpc.ServerCall;
import io.grpc.ServerCallHandler;
import io.netty.util.concurrent.DefaultThreadFactory;
import jakarta.annotation.PreDestroy;
import jakarta.inject.Singleton;
import java.time.Duration;
import java.util.Map;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.ScheduledExecutorService;
import java.util.concurrent.Semaphore;
import java.util.function.Supplier;

/**
 * The method {@code etcdserverpb.Maintenance.Snapshot}: the state of this node at one moment.
 * Learners serve it, too. Each snapshot keeps files on disk that the store would otherwise delete,
 * so only {@value #AT_ONCE} can be in progress.
 */
@Singleton
public final class SnapshotService implements AutoCloseable {
  static final int AT_ONCE = 2;

  /** How long a client may read nothing before its call is ended. */
  static final Duration PATIENCE = Duration.ofMinutes(2);

  private static final int RESOURCE_EXHAUSTED = 8;
  private static final int UNAVAILABLE = 14;

  /** The snapshot of such a node would look like a backup, and have few keys or none. */
  public static final ApiError JOINING =
      new ApiError(
          UNAVAILABLE,
          "kelvin: this node is joining its cluster and does not have the data yet; ask another member");

  private static final ApiError COPY =
      ApiError.failedPrecondition(
          "this cluster lacks etcd's leases and users until kelvin migrate cutover; take a snapshot of etcd");

  /** Kelvin's own error, because etcd has no such limit. */
  static final ApiError TOO_MANY =
      new ApiError(
          RESOURCE_EXHAUSTED,
          "kelvin: "
              + AT_ONCE
              + " snapshots are being read from this node already; try again later");

  private final Node node;
  private final RequestHandler requests;
  private final EventLoops eventLoops;
  private final OpenStreams open;
  private final ScheduledExecutorService timer;
  private final Semaphore places = new Semaphore(AT_ONCE);

  /** Threads that make and read snapshots, because both wait for the disk. */
  private final ExecutorService readers =
      Executors.newFixedThreadPool(AT_ONCE, new DefaultThreadFactory("snapshot", true));

  SnapshotService(ServiceContext context) {
    node = context.node;
    requests = context.requests;
    eventLoops = context.eventLoops;
    open = context.openStreams;
    timer = context.acceptor;
  }

  Map<String, ServerCallHandler<byte[], byte[]>> streams() {
    return Map.of("Snapshot", (call, headers) -> open(call, headers, false));
  }

  /** The same method of the service History, which always has Kelvin's own format. */
  Map<String, ServerCallHandler<byte[], byte[]>> nativeStreams() {
    return Map.of("Snapshot", (call, headers) -> open(call, headers, true));
  }

  private ServerCall.Listener<byte[]> open(
      ServerCall<byte[], byte[]> call, Metadata headers, boolean isNative) {
    var error = requests.admit(Call.requiresLeader(headers), true);
    var caller = Callers.current(headers);
    Supplier<ApiError> denial =
        () -> requests.access().refusal(SnapshotRequest.getDefaultInstance(), caller);
    if (error == null) {
      error = node.cluster().member(node.memberId()).isEmpty() ? JOINING : denial.get();
    }
    if (error == null && node.member().filter(m -> m.replica().diskTrouble().hangs()).isPresent()) {
      error = ApiError.DISK_HANGS;
    }
    if (error == null
        && node.member().filter(m -> Journals.isCopy(m.reader().journal())).isPresent()) {
      error = COPY;
    }
    if (error == null && !places.tryAcquire()) {
      error = TOO_MANY;
    }
    if (error != null) {
      call.close(Statuses.of(error), new Metadata());
      return new ServerCall.Listener<>() {};
    }
    var opened =
        new SnapshotCall(
            call, eventLoops.current(), readers, () -> export(isNative), denial, isNative);
    opened.begin(
        timer,
        PATIENCE,
        () -> {
          places.release();
          open.remove(opened);
        });
    // A snapshot that has begun does not need a leader.
    open.add(opened, false);
    return opened;
  }

  /** Returns null if this node stops or is no longer a member. */
  private SnapshotExport export(boolean isNative) {
    return node.member()
        .map(LocalMember::reader)
        .map(
            reader ->
                reader.export(
                    isNative || !Journals.isOn(reader.journal())
                        ? SnapshotExport.Format.NATIVE
                        : SnapshotExport.Format.ETCD,
                    System.currentTimeMillis(),
                    node.version()))
        .orElse(null);
  }

  @Override
  @PreDestroy
  public void close() {
    readers.shutdown();
  }
}
