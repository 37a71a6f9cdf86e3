package dev.kelvin.backup.command;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import com.google.common.util.concurrent.Uninterruptibles;
import com.google.protobuf.ByteString;
import dev.kelvin.backup.command.EventModel.Event;
import dev.kelvin.backup.command.EventModel.Keys;
import dev.kelvin.checker.client.TokenHeader;
import dev.kelvin.checker.process.NodeProcess;
import dev.kelvin.checker.process.Poll;
import dev.kelvin.proto.etcdserverpb.AuthGrpc;
import dev.kelvin.proto.etcdserverpb.AuthenticateRequest;
import dev.kelvin.proto.etcdserverpb.KVGrpc;
import dev.kelvin.proto.etcdserverpb.WatchGrpc;
import dev.kelvin.proto.etcdserverpb.WatchProgressRequest;
import dev.kelvin.proto.etcdserverpb.WatchRequest;
import dev.kelvin.proto.etcdserverpb.WatchResponse;
import io.grpc.Channel;
import io.grpc.ClientInterceptors;
import io.grpc.Status;
import io.grpc.StatusException;
import io.grpc.StatusRuntimeException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Random;
import java.util.Set;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;
import java.util.function.Supplier;
import org.jspecify.annotations.NullMarked;
import org.jspecify.annotations.Nullable;

/**
 * A client that keeps some keys watched, on a thread of its own. It resumes as Go's client does, at
 * any member, and starts again after an error. {@link #check} compares all it saw with the model.
 */
@NullMarked
final class WatchingClient implements AutoCloseable {
  /** Where a new watch begins. */
  enum Start {
    NOW,
    AT_THE_LIST,
    AFTER_THE_LIST,
    AFTER_THE_KEY
  }

  /** These say that a member is down or behind. Tokens end with a restore. */
  private static final Set<Status.Code> TRANSIENT =
      Set.of(Status.Code.UNAVAILABLE, Status.Code.DEADLINE_EXCEEDED, Status.Code.UNAUTHENTICATED);

  /** One watch, across its connections. */
  private static final class Session {
    final List<Event> events = new ArrayList<>();

    /** The first revision whose events are due. */
    long first;

    /** Where it resumes: inclusively at its creation, until it has got an event. */
    long next;

    /** Where it would have resumed after the last check. */
    long checked;

    /** It has all events up to here. */
    long through;

    boolean created;

    /** What its error has named; 0 while it goes on. */
    long compacted;
  }

  private final Keys keys;
  private final Start start;
  private final AuthenticateRequest login;
  private final Supplier<List<NodeProcess>> members;
  private final Random random;
  private final Thread thread;
  private final List<Session> sessions = new ArrayList<>();
  private volatile @Nullable Throwable failure;

  WatchingClient(
      Keys keys, Start start, String user, Supplier<List<NodeProcess>> members, long seed) {
    this.keys = keys;
    this.start = start;
    this.members = members;
    login =
        AuthenticateRequest.newBuilder().setName(user).setPassword(MixedLoadIT.PASSWORD).build();
    random = new Random(seed);
    thread = Thread.ofVirtual().uncaughtExceptionHandler((_, e) -> failure = e).start(this::run);
  }

  private synchronized Session begin(long revision) {
    var session = new Session();
    session.first = revision;
    session.next = revision;
    sessions.add(session);
    return session;
  }

  private void run() {
    try {
      while (true) {
        var all = members.get();
        connect(all.get(random.nextInt(all.size())));
        Thread.sleep(random.nextInt(1000));
      }
    } catch (InterruptedException closed) {
      Thread.currentThread().interrupt();
    }
  }

  private void connect(NodeProcess member) throws InterruptedException {
    var connection = member.connect();
    try {
      var token =
          AuthGrpc.newBlockingV2Stub(connection)
              .withDeadlineAfter(Duration.ofSeconds(10))
              .authenticate(login)
              .getToken();
      var channel = ClientInterceptors.intercept(connection, TokenHeader.with(token));
      watch(channel, session(channel));
    } catch (StatusException | StatusRuntimeException e) {
      var code = Status.fromThrowable(e).getCode();
      if (!TRANSIENT.contains(code) && !Thread.currentThread().isInterrupted()) {
        throw new AssertionError(this + " at " + member.name, e);
      }
    } finally {
      connection.shutdownNow();
    }
  }

  private Session session(Channel channel) throws StatusException {
    synchronized (this) {
      if (!sessions.isEmpty() && sessions.getLast().compacted == 0) {
        return sessions.getLast();
      }
    }
    if (start == Start.NOW) {
      return begin(0);
    }
    var found =
        KVGrpc.newBlockingV2Stub(channel)
            .withDeadlineAfter(Duration.ofSeconds(10))
            .range(
                Nodes.rangeRequest(keys.from(), keys.end())
                    .setLimit(1)
                    .setSerializable(true)
                    .build());
    return begin(
        start == Start.AFTER_THE_KEY && found.getKvsCount() > 0
            ? found.getKvs(0).getModRevision() + 1
            : found.getHeader().getRevision() + (start == Start.AT_THE_LIST ? 0 : 1));
  }

  private void watch(Channel channel, Session session)
      throws StatusException, InterruptedException {
    var stream = WatchGrpc.newBlockingV2Stub(channel).withMaxInboundMessageSize(64 << 20).watch();
    var request = WatchRequest.newBuilder();
    request
        .getCreateRequestBuilder()
        .setKey(ByteString.copyFromUtf8(keys.from()))
        .setRangeEnd(ByteString.copyFromUtf8(keys.end()))
        .setStartRevision(session.next);
    stream.write(request.build());
    var progress =
        WatchRequest.newBuilder().setProgressRequest(WatchProgressRequest.getDefaultInstance());
    long endNanos = System.nanoTime() + TimeUnit.SECONDS.toNanos(random.nextInt(3, 20));
    while (System.nanoTime() - endNanos < 0) {
      try {
        var response = stream.read(500, TimeUnit.MILLISECONDS);
        if (response == null || !take(session, response)) {
          return;
        }
      } catch (TimeoutException quiet) {
        stream.write(progress.build());
      }
    }
  }

  /** Returns whether the watch goes on. */
  private synchronized boolean take(Session session, WatchResponse response) {
    long revision = response.getHeader().getRevision();
    if (response.getCanceled()) {
      assertTrue(response.getCompactRevision() > session.next, () -> this + ": " + response);
      session.compacted = response.getCompactRevision();
      return false;
    }
    session.created = true;
    if (response.getCreated() && session.next == 0) {
      session.first = revision + 1;
      session.next = revision;
    } else if (!response.getCreated() && response.getEventsCount() == 0) {
      session.through = Math.max(session.through, revision);
    }
    long next = session.next;
    for (var event : response.getEventsList()) {
      var seen = Event.of(event.getKv());
      assertTrue(seen.revision() >= Math.max(next, session.next - 1), () -> this + ": " + seen);
      session.events.add(seen);
      session.first = Math.min(session.first, seen.revision());
      session.through = seen.revision();
      session.next = seen.revision() + 1;
    }
    return true;
  }

  void awaitCreation() {
    Poll.until(() -> this + " created", Duration.ofMinutes(1), this::isCreated);
  }

  private synchronized boolean isCreated() {
    return reached(-1) && sessions.getLast().created;
  }

  /** Waits until the client has all events up to a revision, or has begun after it. */
  void awaitRevision(long revision) {
    Poll.until(() -> this + " at " + revision, Duration.ofMinutes(2), () -> reached(revision));
  }

  private synchronized boolean reached(long revision) {
    if (failure != null) {
      throw new AssertionError(failure);
    }
    return !sessions.isEmpty()
        && sessions.getLast().compacted == 0
        && Math.max(sessions.getLast().through, sessions.getLast().first - 1) >= revision;
  }

  /**
   * Checks and forgets what the client has seen. The model must have all of that. A watch may end
   * at a skip that has come since the last check.
   *
   * @param firstKnown a watch of a range that is before this revision can be refused at any time
   * @return how many watches have ended with an error
   */
  synchronized int check(EventModel model, long firstKnown) {
    for (var session : sessions) {
      var what = "%s from %d to %d".formatted(this, session.first, session.through);
      assertEquals(
          model.between(keys, session.first, session.through),
          session.events.stream().sorted(Event.ORDER).toList(),
          what);
      assertFalse(
          model.isSkipped(session.checked - 1)
              && model.isSkipped(session.checked)
              && session.through >= session.first,
          what + " goes on in a lost history");
      assertTrue(
          session.compacted == 0
              || model.isLost(keys, session.next)
              || (session.checked > 0 && model.isSkipped(session.compacted - 1))
              || session.next < firstKnown
              || !model.between(keys, session.next, session.compacted - 1).isEmpty(),
          what + " was refused at " + session.next + ", and has missed nothing");
      session.events.clear();
      session.checked = session.next;
      session.first = Math.max(session.first, session.next);
      session.through = session.next - 1;
    }
    int before = sessions.size();
    sessions.removeIf(session -> session.compacted > 0);
    return before - sessions.size();
  }

  @Override
  public String toString() {
    return "the watch of " + keys + " " + start;
  }

  @Override
  public void close() {
    thread.interrupt();
    Uninterruptibles.joinUninterruptibly(thread);
  }
}
