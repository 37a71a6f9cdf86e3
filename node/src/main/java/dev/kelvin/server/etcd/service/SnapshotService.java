package dev.kelvin.server.etcd.service;

import com.google.protobuf.InvalidProtocolBufferException;
import dev.kelvin.error.ApiError;
import dev.kelvin.login.Caller;
import dev.kelvin.proto.etcdserverpb.RangeResponse;
import dev.kelvin.proto.etcdserverpb.SnapshotRequest;
import dev.kelvin.proto.history.NativeSnapshotRequest;
import dev.kelvin.runtime.LocalMember;
import dev.kelvin.runtime.Node;
import dev.kelvin.server.RequestHandler;
import dev.kelvin.server.call.InnerExchange;
import dev.kelvin.server.etcd.stream.OpenStreams;
import dev.kelvin.server.etcd.stream.SnapshotCall;
import dev.kelvin.server.etcd.wire.Call;
import dev.kelvin.server.etcd.wire.Callers;
import dev.kelvin.server.etcd.wire.EventLoops;
import dev.kelvin.server.etcd.wire.GrpcStream;
import dev.kelvin.server.etcd.wire.RequestParser;
import dev.kelvin.server.etcd.wire.Statuses;
import dev.kelvin.store.model.Journals;
import dev.kelvin.store.snapshot.SnapshotExport;
import io.grpc.ForwardingServerCallListener;
import io.grpc.Metadata;
import io.grpc.ServerCall;
import io.grpc.ServerCallHandler;
import io.netty.util.concurrent.DefaultThreadFactory;
import jakarta.annotation.PreDestroy;
import jakarta.inject.Singleton;
import java.time.Duration;
import java.util.Map;
import java.util.concurrent.Executor;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.ScheduledExecutorService;
import java.util.concurrent.Semaphore;
import org.jboss.logging.Logger;

/**
 * The method {@code etcdserverpb.Maintenance.Snapshot}: the state of the cluster after the call
 * began. A node without a leader serves its own state, which may be all that is left of a cluster.
 * Learners serve it, too. Each snapshot keeps files on disk that the store would otherwise delete,
 * so only {@value #AT_ONCE} can be in progress.
 */
@Singleton
public final class SnapshotService implements AutoCloseable {
  private static final Logger LOG = Logger.getLogger("kelvin.api");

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
    var request = new Request(call, Callers.current(headers), isNative);
    requests
        .admission()
        .describe(
            SnapshotRequest.getDefaultInstance(), GrpcStream.current().trace(), request.caller);
    var error = requests.admission().admit(Call.requiresLeader(headers), true);
    if (error == null && node.cluster().member(node.memberId()).isEmpty()) {
      error = JOINING;
    }
    if (error == null && node.member().filter(m -> m.replica().diskTrouble().hangs()).isPresent()) {
      error = ApiError.DISK_HANGS;
    }
    if (error == null) {
      request.catchUp();
    } else {
      request.refuse(error);
    }
    return request;
  }

  /** A call. It reads its request only when this node has caught up and admitted it. */
  private final class Request extends ForwardingServerCallListener<byte[]> {
    private final ServerCall<byte[], byte[]> call;
    private final Caller caller;
    private final boolean isNative;
    private final Executor eventLoop = eventLoops.current();
    private final SnapshotCall opened;
    private volatile ServerCall.Listener<byte[]> admitted = new ServerCall.Listener<>() {};
    private volatile boolean withDigest;

    Request(ServerCall<byte[], byte[]> call, Caller caller, boolean isNative) {
      this.call = call;
      this.caller = caller;
      this.isNative = isNative;
      // It finds its HTTP/2 stream only while the call is being started.
      opened = new SnapshotCall(call, eventLoop, readers, this::export, this::denial, isNative);
    }

    void catchUp() {
      requests
          .admission()
          .barrier(
              new InnerExchange<>(eventLoop, caller, RangeResponse.class, _ -> {}, this::behind),
              () -> admit(false));
    }

    private void behind(ApiError error) {
      if (node.member().filter(m -> m.replica().status().leader() == 0).isPresent()) {
        admit(true);
      } else {
        refuse(error);
      }
    }

    private void admit(boolean leaderless) {
      if (call.isCancelled()) {
        return;
      }
      var error = denial();
      if (error == null
          && node.member().filter(m -> Journals.isCopy(m.reader().journal())).isPresent()) {
        error = COPY;
      }
      if (error == null && !places.tryAcquire()) {
        error = TOO_MANY;
      }
      if (error != null) {
        refuse(error);
        return;
      }

      if (leaderless) {
        LOG.warn("a client gets a snapshot without a leader: it can lack acknowledged writes");
        opened.markLeaderless();
      }
      admitted = opened;
      // A snapshot that has begun does not need a leader.
      open.add(opened, false);
      opened.begin(
          timer,
          PATIENCE,
          () -> {
            places.release();
            open.remove(opened);
          });
    }

    void refuse(ApiError error) {
      call.close(Statuses.of(error), new Metadata());
    }

    private ApiError denial() {
      return requests.access().refusal(SnapshotRequest.getDefaultInstance(), caller);
    }

    @Override
    protected ServerCall.Listener<byte[]> delegate() {
      return admitted;
    }

    @Override
    public void onMessage(byte[] message) {
      try {
        withDigest =
            isNative && RequestParser.parse(NativeSnapshotRequest.parser(), message).getDigest();
      } catch (InvalidProtocolBufferException e) {
        // Whatever else a client sends counts as an empty request.
      }
    }

    /** Returns null if this node stops or is no longer a member. */
    private SnapshotExport export() {
      return node.member()
          .map(LocalMember::reader)
          .map(reader -> reader.export(format(), System.currentTimeMillis(), node.version()))
          .orElse(null);
    }

    private SnapshotExport.Format format() {
      if (withDigest) {
        return SnapshotExport.Format.NATIVE_WITH_DIGEST;
      }
      return isNative ? SnapshotExport.Format.NATIVE : SnapshotExport.Format.ETCD;
    }
  }

  @Override
  @PreDestroy
  public void close() {
    readers.shutdown();
  }
}
