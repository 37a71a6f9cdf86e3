package dev.kelvin.server.etcd.stream;

import static dev.kelvin.server.etcd.wire.RequestParser.parse;

import com.google.protobuf.InvalidProtocolBufferException;
import dev.kelvin.proto.v3electionpb.LeaderRequest;
import dev.kelvin.proto.v3electionpb.LeaderResponse;
import dev.kelvin.server.etcd.wire.StalledClientTimeout;
import dev.kelvin.server.lock.ElectionObserver;
import dev.kelvin.server.lock.ElectionRequests;
import io.grpc.ServerCall;
import java.time.Duration;
import java.util.ArrayDeque;
import java.util.List;
import java.util.concurrent.Executor;

/** One stream of {@code v3electionpb.Election.Observe}. */
public final class ObserveCall extends ServerStreamCall implements ElectionObserver.Audience {
  /**
   * An action that waits for the client.
   *
   * @param bytes how many bytes of reports the client must have read, since the stream began
   */
  private record Waiting(long bytes, Runnable action) {}

  private final ElectionRequests elections;

  /** In the order of the reports. */
  private final ArrayDeque<Waiting> whenRead = new ArrayDeque<>();

  private ElectionObserver observation;

  /** Ends the call if actions wait and the client receives nothing; null before the first. */
  private StalledClientTimeout patience;

  private boolean stopped;

  public ObserveCall(
      ServerCall<byte[], byte[]> call,
      Executor executor,
      ElectionRequests elections,
      OpenStreams open) {
    super(call, executor, open);
    this.elections = elections;
  }

  @Override
  void begin(byte[] message) throws InvalidProtocolBufferException {
    var request = parse(LeaderRequest.parser(), message);
    elections.admission().describe(request, wire.trace(), caller());
    observation = elections.observe(request, this);
    observation.begin();
  }

  @Override
  void stop() {
    stopped = true;
    if (observation != null) {
      observation.close();
    }
    if (patience != null) {
      patience.end();
    }
    runDue(Long.MAX_VALUE);
  }

  /**
   * @param read bytes of reports that the client has read
   */
  private void runDue(long read) {
    while (!whenRead.isEmpty() && whenRead.peek().bytes() <= read) {
      whenRead.remove().action().run();
    }
  }

  @Override
  public Executor executor() {
    return executor;
  }

  @Override
  public boolean offer(List<LeaderResponse> news) {
    synchronized (outbox) {
      if (!outbox.offer(news.getFirst())) {
        return false;
      }
      news.subList(1, news.size()).forEach(outbox::add);
      return true;
    }
  }

  @Override
  public long held() {
    return outbox.held();
  }

  @Override
  public void whenRead(Duration most, Runnable action) {
    if (stopped) {
      action.run();
      return;
    }
    if (patience == null) {
      patience = wire.watch(most, () -> !whenRead.isEmpty());
    }
    // The report for which the action waits may follow in the current task.
    executor.execute(() -> await(action));
  }

  private void await(Runnable action) {
    if (stopped) {
      action.run();
      return;
    }
    whenRead.add(new Waiting(outbox.added(), action));
    // This leads to a call of drained() even if there was no report, for example because the leader
    // has resigned.
    outbox.flush();
  }

  @Override
  public void endIfStuck(boolean starved) {
    outbox.endIfStuck(starved);
  }

  @Override
  public void room() {
    observation.room();
  }

  @Override
  public void drained() {
    // The queue can be drained before the request has arrived.
    if (observation != null) {
      observation.taken();
    }
    long read;
    synchronized (outbox) {
      read = outbox.added() - outbox.held();
    }
    runDue(read);
  }
}
