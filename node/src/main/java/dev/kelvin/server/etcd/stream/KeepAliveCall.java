package dev.kelvin.server.etcd.stream;

import static dev.kelvin.server.etcd.wire.RequestParser.parse;

import com.google.protobuf.InvalidProtocolBufferException;
import dev.kelvin.error.ApiError;
import dev.kelvin.lease.Holder;
import dev.kelvin.lease.LeaseQuery;
import dev.kelvin.lease.LeaseTimes;
import dev.kelvin.login.Caller;
import dev.kelvin.memory.Reservation;
import dev.kelvin.proto.etcdserverpb.LeaseKeepAliveRequest;
import dev.kelvin.proto.etcdserverpb.LeaseKeepAliveResponse;
import dev.kelvin.runtime.Node;
import dev.kelvin.server.LeaseRequests;
import dev.kelvin.server.call.InnerExchange;
import dev.kelvin.server.check.Access;
import dev.kelvin.server.etcd.wire.GrpcStream;
import dev.kelvin.server.etcd.wire.ResponseEncoder;
import dev.kelvin.server.etcd.wire.Statuses;
import dev.kelvin.transport.GrpcConnection;
import io.grpc.ServerCall;
import io.grpc.Status;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.Executor;
import java.util.concurrent.TimeUnit;

/** One stream of lease renewals. Several are processed at a time, and answered in order. */
public final class KeepAliveCall extends ServerCall.Listener<byte[]>
    implements SendQueue.Owner, OpenStreams.Stream {
  /**
   * A client that renews after such a pause has a timer, and does not wait for the answer. Its
   * renewal may wait for those of other clients, because each call to the leader costs much more
   * than a renewal in it.
   */
  private static final long PAUSE_NANOS = TimeUnit.MILLISECONDS.toNanos(250);

  private final GrpcStream http2 = GrpcStream.current();
  private final RequestWindow window;
  private final Executor executor;
  private final Node node;
  private final LeaseRequests leases;
  private final Access access;
  private final ResponseEncoder answers;
  private final SendQueue outbox;

  /** The leases that wait for the next check of the client's rights. */
  private final List<Long> unchecked = new ArrayList<>();

  /** Renewals in the check that is in progress, or has failed. */
  private int checking;

  private Caller caller;
  private Runnable closed;

  /** Renewals that have passed the check and are not answered yet. */
  private int underWay;

  /** Ends the stream after these answers; null for none. */
  private ApiError denial;

  /** Time of the last answer, on the scale of {@link System#nanoTime}; at first, of the start. */
  private long answeredNanos = System.nanoTime();

  private boolean halfClosed;

  /** Null before the first renewal. */
  private Holder holder;

  public KeepAliveCall(
      ServerCall<byte[], byte[]> call,
      Reservation unreadMemory,
      Executor executor,
      Node node,
      LeaseRequests leases,
      Access access,
      Caller caller,
      ResponseEncoder answers) {
    window = new RequestWindow(() -> call.request(1), unreadMemory);
    this.executor = executor;
    this.node = node;
    this.leases = leases;
    this.access = access;
    this.caller = caller;
    this.answers = answers;
    outbox = new SendQueue(call, executor, this);
    http2.trace().identify(() -> access.user(this.caller));
  }

  /**
   * Starts to receive requests.
   *
   * @param whenClosed called when the call is over
   */
  public void begin(Runnable whenClosed) {
    closed = whenClosed;
    window.next(0);
  }

  @Override
  public void onMessage(byte[] message) {
    try {
      unchecked.add(parse(LeaseKeepAliveRequest.parser(), message).getID());
    } catch (InvalidProtocolBufferException e) {
      end(ApiError.UNREADABLE);
      return;
    }
    check();
    window.next(openRequests());
  }

  /**
   * One check is in progress at a time, so that renewals stay in order. It can wait behind reads,
   * so the next one takes all leases that have arrived meanwhile.
   */
  private void check() {
    if (checking > 0 || unchecked.isEmpty()) {
      return;
    }
    var batch = List.copyOf(unchecked);
    unchecked.clear();
    if (!access.isOn()) {
      renew(batch);
      return;
    }
    checking = batch.size();
    caller = access.ofStream(caller);
    leases.checkRenewals(
        batch,
        new InnerExchange<>(executor, caller, LeaseKeepAliveResponse.class, _ -> {}, this::denied),
        allowed -> {
          renew(allowed);
          if (allowed.size() == batch.size()) {
            checking = 0;
            check();
          }
        });
  }

  private void denied(ApiError error) {
    denial = error;
    endIfDone();
  }

  private void renew(List<Long> batch) {
    underWay += batch.size();
    batch.forEach(this::renew);
  }

  private void renew(long lease) {
    var member = node.member();
    if (member.isEmpty()) {
      end(ApiError.STOPPED);
      return;
    }
    var reader = member.get().reader();
    // The revision from before the renewal, because the lease may be revoked at the very next one.
    var response =
        LeaseKeepAliveResponse.newBuilder()
            .setHeader(answers.header(reader.revision()))
            .setID(lease);
    var times = member.get().leaseTimes();
    var holders = member.get().leaseHolders();
    if (holder == null) {
      holder =
          holders.holder(
              access.user(caller), http2.trace().address(), GrpcConnection.of(http2.channel()));
    }
    var renewal = holders.begin(lease, holder);
    times.ask(
        new LeaseQuery(lease, true),
        System.nanoTime() - answeredNanos < PAUSE_NANOS,
        executor,
        new LeaseTimes.Answer() {
          @Override
          public void done(LeaseQuery.Times known) {
            renewal.granted(known.seconds());
            outbox.answer(response.setTTL(known.seconds()).build());
            answered();
          }

          @Override
          public void refused(ApiError refusal) {
            renewal.failed();
            end(refusal);
            answered();
          }
        });
  }

  private void answered() {
    underWay--;
    answeredNanos = System.nanoTime();
    endIfDone();
  }

  private void endIfDone() {
    if (underWay == 0 && denial != null) {
      outbox.end(Statuses.of(denial));
    } else if (underWay == 0 && halfClosed && checking == 0) {
      outbox.end(Status.OK);
    }
  }

  private int openRequests() {
    return unchecked.size() + checking + underWay + outbox.unreadAnswers();
  }

  @Override
  public void onHalfClose() {
    halfClosed = true;
    endIfDone();
  }

  @Override
  public void onCancel() {
    onComplete();
  }

  @Override
  public void onComplete() {
    window.close();
    closed.run();
  }

  @Override
  public void room() {
    // Never called, because the queue refuses none of these responses. The window limits them.
  }

  @Override
  public void drained() {
    window.update(openRequests());
  }

  @Override
  public void endIfStuck(boolean starved) {
    outbox.endIfStuck(window.holdsScarceMemory());
  }

  /** Ends the stream without waiting for unsent responses. */
  @Override
  public void end(ApiError error) {
    outbox.cutOff(Statuses.of(error));
  }
}
