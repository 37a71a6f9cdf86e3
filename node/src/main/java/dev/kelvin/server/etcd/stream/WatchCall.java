package dev.kelvin.server.etcd.stream;

import static dev.kelvin.server.etcd.wire.RequestParser.parse;
import static dev.kelvin.watch.WatchRequest.MAX_PART_BYTES;

import com.google.protobuf.ByteString;
import com.google.protobuf.InvalidProtocolBufferException;
import dev.kelvin.auth.AuthState;
import dev.kelvin.error.ApiError;
import dev.kelvin.login.Caller;
import dev.kelvin.memory.Reservation;
import dev.kelvin.proto.etcdserverpb.RangeRequest;
import dev.kelvin.proto.etcdserverpb.RangeResponse;
import dev.kelvin.proto.etcdserverpb.WatchCreateRequest;
import dev.kelvin.proto.etcdserverpb.WatchRequest;
import dev.kelvin.proto.etcdserverpb.WatchResponse;
import dev.kelvin.proto.mvccpb.Event;
import dev.kelvin.request.Description;
import dev.kelvin.server.RequestHandler;
import dev.kelvin.server.call.InnerExchange;
import dev.kelvin.server.check.Access;
import dev.kelvin.server.etcd.wire.GrpcStream;
import dev.kelvin.server.etcd.wire.ResponseEncoder;
import dev.kelvin.server.etcd.wire.Statuses;
import dev.kelvin.trace.Trace;
import dev.kelvin.watch.WatchSink;
import dev.kelvin.watch.WatchStream;
import io.grpc.ServerCall;
import io.grpc.Status;
import java.util.List;
import java.util.concurrent.Executor;

/** One stream of {@code etcdserverpb.Watch}. */
public final class WatchCall extends ServerCall.Listener<byte[]>
    implements WatchSink, SendQueue.Owner, OpenStreams.Stream {
  /** etcd's watch ID in responses that belong to no watch. */
  private static final long NO_WATCH = -1;

  private final RequestWindow window;
  private final Executor executor;
  private final RequestHandler requests;
  private final Access access;
  private final ResponseEncoder answers;
  private final WatchEncoder encoder;
  private final SendQueue outbox;
  private final int fragmentBytes;
  private final Trace trace = GrpcStream.current().trace();
  private final boolean ofGateway = GrpcStream.current().isOfGateway();
  private WatchStream stream;
  private Runnable closed;
  private Caller caller;

  /** Users and roles when the rights for all watches were last checked. */
  private volatile AuthState checked;

  /** Whether the client has said that it sends no more requests. */
  private volatile boolean halfClosed;

  /** Whether a new watch waits for the check of its rights. */
  private boolean creating;

  /**
   * @param fragmentBytes size of the largest response for a client that accepts fragments
   */
  public WatchCall(
      ServerCall<byte[], byte[]> call,
      Reservation unreadMemory,
      Executor executor,
      RequestHandler requests,
      Caller caller,
      ResponseEncoder answers,
      WatchEncoder encoder,
      int fragmentBytes) {
    window = new RequestWindow(() -> call.request(1), unreadMemory);
    this.executor = executor;
    this.requests = requests;
    this.caller = caller;
    access = requests.access();
    checked = access.state();
    this.answers = answers;
    this.encoder = encoder;
    this.fragmentBytes = fragmentBytes;
    outbox = new SendQueue(call, executor, this);
  }

  /**
   * Starts to receive requests.
   *
   * @param whenClosed called when the call is over
   */
  public void begin(WatchStream opened, Runnable whenClosed) {
    stream = opened;
    closed = whenClosed;
    trace.identify(() -> access.user(caller));
    trace.countWatches(opened::size);
    next();
  }

  @Override
  public void onMessage(byte[] message) {
    try {
      handle(parse(WatchRequest.parser(), message));
    } catch (InvalidProtocolBufferException e) {
      end(ApiError.UNREADABLE);
    }
  }

  private void handle(WatchRequest request) {
    switch (request.getRequestUnionCase()) {
      case CREATE_REQUEST -> {
        creating = true;
        create(request.getCreateRequest());
        return;
      }
      case CANCEL_REQUEST -> stream.cancel(request.getCancelRequest().getWatchId());
      case PROGRESS_REQUEST -> stream.progress();
      // Ignored, as in etcd.
      case REQUESTUNION_NOT_SET -> {}
    }
    next();
  }

  private void next() {
    creating = false;
    window.next(openRequests());
    watchesChanged();
  }

  private void create(WatchCreateRequest request) {
    if (!access.isOn() || request.getStartRevision() < 0) {
      createPermitted(of(request));
      return;
    }
    caller = access.ofStream(caller);
    var range = range(request.getKey(), request.getRangeEnd());
    requests
        .admission()
        .require(
            range,
            new InnerExchange<>(
                executor, caller, RangeResponse.class, _ -> {}, refusal -> refuse(range, refusal)),
            () -> createPermitted(of(request)));
  }

  private void createPermitted(dev.kelvin.watch.WatchRequest watch) {
    var share = requests.shares().of(caller);
    var refusal = share.watch(stream, watch);
    trace.watch(range(watch.key(), watch.rangeEnd()), share.usage(), refusal);
    if (refusal != null) {
      stream.refuse(Statuses.text(refusal));
    }
    next();
  }

  private void refuse(RangeRequest range, ApiError refusal) {
    trace.watch(range, requests.shares().of(caller).usage(), refusal);
    var code = Status.fromCodeValue(refusal.code()).getCode();
    boolean unchecked = code == Status.Code.UNAVAILABLE || code == Status.Code.RESOURCE_EXHAUSTED;
    if (unchecked && caller instanceof Caller.Token) {
      // This node does not accept the token, so the stream has no other watches. jetcd begins again
      // after this error, but neither after a refusal for such a reason nor after "no leader".
      end(ApiError.TIMEOUT);
    } else {
      stream.refuse(Statuses.text(refusal));
      next();
    }
  }

  /** Returns the request that needs the same right as a watch. */
  private static RangeRequest range(ByteString key, ByteString rangeEnd) {
    return RangeRequest.newBuilder().setKey(key).setRangeEnd(rangeEnd).build();
  }

  @Override
  public void checkRights() {
    if (access.state() != checked) {
      executor.execute(this::endForbidden);
    }
  }

  /**
   * Called on the executor, like {@link #create}. So a right cannot be lost unnoticed between the
   * check for a new watch and its creation.
   */
  private void endForbidden() {
    caller = access.ofStream(caller);
    var rights = access.rights(caller);
    if (rights.state() == checked) {
      return;
    }
    stream.withdraw(
        watch -> {
          var refusal = rights.keys(Description.of(range(watch.key(), watch.rangeEnd())));
          return refusal == null ? null : Statuses.text(refusal);
        });
    checked = rights.state();
    stream.room();
  }

  private dev.kelvin.watch.WatchRequest of(WatchCreateRequest request) {
    return new dev.kelvin.watch.WatchRequest(
        request.getWatchId(),
        request.getKey(),
        request.getRangeEnd(),
        request.getStartRevision(),
        request.getFiltersList().contains(WatchCreateRequest.FilterType.NOPUT),
        request.getFiltersList().contains(WatchCreateRequest.FilterType.NODELETE),
        request.getPrevKv(),
        request.getProgressNotify(),
        request.getFragment() ? Math.min(fragmentBytes, MAX_PART_BYTES) : MAX_PART_BYTES,
        !request.getFragment());
  }

  /**
   * As in etcd, a client that sends no more requests still gets events. The gateway half closes
   * every call, whatever its client does.
   */
  @Override
  public void onHalfClose() {
    halfClosed = !ofGateway;
    watchesChanged();
  }

  /** Ends a stream on which nothing can be sent any more. jetcd leaves one for each watcher. */
  private void watchesChanged() {
    if (halfClosed) {
      executor.execute(
          () -> {
            if (!creating && stream.size() == 0) {
              outbox.end(Status.OK);
            }
          });
    }
  }

  @Override
  public void onCancel() {
    onComplete();
  }

  @Override
  public void onComplete() {
    stream.close();
    window.close();
    closed.run();
  }

  @Override
  public void drained() {
    stream.taken();
    window.update(openRequests());
  }

  /** Events do not count, so that a client that falls behind can still cancel its watches. */
  private int openRequests() {
    return outbox.unreadAnswers() + stream.waitingAnswers();
  }

  /** Sends progress notifications for the watches that want them. */
  public void progressDue() {
    stream.progressDue();
  }

  @Override
  public void endIfStuck(boolean starved) {
    outbox.endIfStuck(starved || window.holdsScarceMemory());
  }

  /** Ends the stream without waiting for unsent responses. */
  @Override
  public void end(ApiError error) {
    stream.close();
    outbox.cutOff(Statuses.of(error));
  }

  @Override
  public void room() {
    stream.room();
  }

  private WatchResponse.Builder answer(long watch, long revision) {
    return WatchResponse.newBuilder().setHeader(answers.header(revision)).setWatchId(watch);
  }

  @Override
  public void created(long watch, long revision) {
    outbox.answer(answer(watch, revision).setCreated(true).build());
  }

  @Override
  public void refused(long revision, String reason) {
    outbox.answer(
        answer(NO_WATCH, revision)
            .setCreated(true)
            .setCanceled(true)
            .setCancelReason(reason)
            .build());
  }

  @Override
  public boolean events(long watch, long revision, List<Event> events, boolean more) {
    return areRightsChecked() && outbox.offer(encoder.response(watch, revision, events, more));
  }

  @Override
  public boolean piece(long watch, long revision, List<Event> events, long responseBytes) {
    return areRightsChecked()
        && outbox.offer(encoder.piece(watch, revision, events, responseBytes));
  }

  /** If they are not, this begins their check. */
  private boolean areRightsChecked() {
    if (access.state() == checked) {
      return true;
    }
    executor.execute(this::endForbidden);
    return false;
  }

  @Override
  public long held() {
    return outbox.held();
  }

  @Override
  public void progress(long watch, long revision) {
    outbox.answer(answer(watch, revision).build());
  }

  @Override
  public void canceled(long watch, long revision) {
    outbox.answer(answer(watch, revision).setCanceled(true).build());
  }

  @Override
  public void withdrawn(long watch, long revision, String reason) {
    outbox.answer(answer(watch, revision).setCanceled(true).setCancelReason(reason).build());
    watchesChanged();
  }

  @Override
  public void compacted(long watch, long revision, long compacted) {
    // As in etcd, this response has no current revision. The client goes on from the compacted one.
    outbox.answer(answer(watch, 0).setCanceled(true).setCompactRevision(compacted).build());
    watchesChanged();
  }

  @Override
  public void ended() {
    outbox.end(Statuses.of(ApiError.STOPPED));
  }
}
