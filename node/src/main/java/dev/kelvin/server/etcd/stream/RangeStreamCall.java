package dev.kelvin.server.etcd.stream;

import static dev.kelvin.server.etcd.wire.RequestParser.parse;

import com.google.protobuf.InvalidProtocolBufferException;
import dev.kelvin.proto.etcdserverpb.RangeRequest;
import dev.kelvin.proto.etcdserverpb.RangeResponse;
import dev.kelvin.proto.etcdserverpb.RangeStreamResponse;
import dev.kelvin.server.RangePages;
import dev.kelvin.server.RequestHandler;
import dev.kelvin.server.etcd.wire.ResponseEncoder;
import dev.kelvin.server.etcd.wire.StalledClientTimeout;
import io.grpc.ServerCall;
import io.grpc.Status;
import java.time.Duration;
import java.util.concurrent.Executor;
import java.util.function.BooleanSupplier;

/**
 * One stream of {@code etcdserverpb.KV.RangeStream}. It takes a part when the one before it was
 * sent.
 */
public final class RangeStreamCall extends ServerStreamCall implements RangePages.Audience {
  private final RequestHandler requests;
  private final ResponseEncoder answers;
  private RangePages parts;

  /** Ends the call if the client receives nothing; null until the range sets a limit. */
  private StalledClientTimeout patience;

  /** Whether the next part can be asked for. */
  private boolean due;

  private boolean stopped;

  public RangeStreamCall(
      ServerCall<byte[], byte[]> call,
      Executor executor,
      RequestHandler requests,
      ResponseEncoder answers,
      OpenStreams open) {
    super(call, executor, open);
    this.requests = requests;
    this.answers = answers;
  }

  @Override
  void begin(byte[] message) throws InvalidProtocolBufferException {
    var request = parse(RangeRequest.parser(), message);
    requests.admission().describe(request, wire.trace(), caller());
    parts = new RangePages(requests, request, answers::header, this);
    parts.begin();
  }

  @Override
  void stop() {
    stopped = true;
    if (patience != null) {
      patience.end();
    }
    if (parts != null) {
      parts.close();
    }
  }

  @Override
  public boolean brief() {
    return true;
  }

  @Override
  public Executor executor() {
    return executor;
  }

  @Override
  public void limitPause(Duration most, BooleanSupplier condition) {
    patience = wire.watch(most, () -> outbox.held() > 0 && condition.getAsBoolean());
  }

  @Override
  public void part(RangeResponse part, boolean last) {
    due = !last;
    outbox.add(RangeStreamResponse.newBuilder().setRangeResponse(part).build());
    if (last) {
      outbox.end(Status.OK);
    }
  }

  @Override
  public void drained() {
    if (due && !stopped && outbox.held() == 0) {
      due = false;
      parts.next();
    }
  }

  @Override
  public void room() {
    // Never called, because the queue refuses no part. There is only one at a time.
  }
}
