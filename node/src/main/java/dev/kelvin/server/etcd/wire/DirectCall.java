package dev.kelvin.server.etcd.wire;

import dev.kelvin.error.ApiError;
import dev.kelvin.login.Caller;
import dev.kelvin.server.call.Exchange;
import dev.kelvin.server.call.StreamedResponse;
import dev.kelvin.store.model.Outcome;
import dev.kelvin.trace.Trace;
import io.grpc.Status;
import io.netty.handler.codec.http2.Http2Error;
import io.netty.handler.codec.http2.Http2Headers;
import io.netty.handler.codec.http2.Http2Stream;
import io.netty.util.concurrent.EventExecutor;
import java.time.Duration;
import java.util.concurrent.Executor;

/**
 * One call that {@link DirectCalls} handles. Confined to the event loop of its connection, except
 * for {@link #gone}.
 */
final class DirectCall implements Exchange, StreamedResponseSender.Owner {
  private final long begin = System.nanoTime();
  private final DirectCalls.Method method;
  private final boolean requiresLeader;

  /** Null if the client sends no token. */
  private final Caller withToken;

  private final Http2Stream stream;
  private final EventExecutor executor;
  private final DirectResponses out;
  private final ResponseEncoder answers;
  private final CallMeters meters;

  /** Null once the request is being carried out. */
  private Http2Headers headers;

  /** The request while it waits for the end of the stream; otherwise null. */
  private byte[] request;

  /** Whether the call was answered, refused or canceled. Set on the event loop. */
  private volatile boolean over;

  /** Null for a short response. */
  private StreamedResponseSender sender;

  private Runnable whenLeft;

  /** Ends the call if the client receives nothing of the response; null for a small response. */
  private StalledClientTimeout patience;

  /** Length of a response that takes no memory from a budget. */
  private int unread;

  private boolean closed;
  private Trace trace = Trace.NONE;

  DirectCall(
      DirectCalls.Method method,
      Http2Headers headers,
      boolean requiresLeader,
      Http2Stream stream,
      EventExecutor executor,
      DirectResponses out,
      ResponseEncoder answers,
      CallMeters meters) {
    this.method = method;
    this.headers = headers;
    this.requiresLeader = requiresLeader;
    withToken = Callers.withToken(headers);
    this.stream = stream;
    this.executor = executor;
    this.out = out;
    this.answers = answers;
    this.meters = meters;
  }

  /** Returns null once the request is being carried out. */
  Http2Headers headers() {
    return headers;
  }

  /** Whether the call began at least so long ago. */
  boolean olderThan(long nanos) {
    return System.nanoTime() - begin >= nanos;
  }

  /** Keeps the request until the stream ends. */
  void keep(byte[] message) {
    request = message;
  }

  /** Whether the request waits for the end of the stream. */
  boolean keeps() {
    return request != null;
  }

  /** Returns the request that waits for the end of the stream, or null, and forgets it. */
  byte[] release() {
    var message = request;
    request = null;
    return message;
  }

  /** Carries out the request, which has arrived completely. */
  void handle(byte[] message) {
    trace = Callers.trace(out.channel(), method.name(), headers);
    trace.received(1, message.length);
    headers = null;
    meters.begun(method.meter(), message.length);
    Call.handle(method.handler(), method.name(), message, this);
  }

  /** Called when the stream was closed. Returns whether the call had not been answered yet. */
  boolean abandoned() {
    closed = true;
    out.addUnread(-unread);
    if (sender != null) {
      sender.close();
    }
    if (whenLeft != null) {
      patience.end();
      whenLeft.run();
    }
    if (over) {
      return false;
    }
    over = true;
    if (headers == null) {
      ended(Status.Code.CANCELLED);
    }
    return true;
  }

  @Override
  public Executor executor() {
    return executor;
  }

  @Override
  public boolean requiresLeader() {
    return requiresLeader;
  }

  @Override
  public Caller caller() {
    return Callers.of(withToken, out.channel(), trace);
  }

  @Override
  public Trace trace() {
    return trace;
  }

  @Override
  public boolean gone() {
    return over;
  }

  @Override
  public int unread() {
    return out.unread();
  }

  @Override
  public void expect(int bytes) {
    if (!closed) {
      out.addUnread(bytes - unread);
      unread = bytes;
    }
  }

  @Override
  public void whenLeft(Duration time, Runnable action) {
    if (closed) {
      action.run();
    } else {
      whenLeft = action;
      patience =
          new StalledClientTimeout(
              out,
              stream,
              executor,
              time,
              () -> over,
              () -> out.reset(stream, Http2Error.ENHANCE_YOUR_CALM));
    }
  }

  @Override
  public boolean takesPieces() {
    return true;
  }

  @Override
  public void done(StreamedResponse answer) {
    if (over) {
      answer.close();
      return;
    }
    trace.sends(new Outcome.Done(answer.frame()));
    sender = new StreamedResponseSender(out, stream, answer, answers, this);
    sender.begin();
  }

  @Override
  public void finished() {
    over = true;
    answered(sender.length());
  }

  @Override
  public void breakOff(Http2Error error, Status.Code code) {
    if (!over) {
      over = true;
      ended(code);
    }
    out.reset(stream, error);
  }

  @Override
  public void done(Outcome outcome) {
    if (!over) {
      var answer = answers.encode(outcome);
      over = true;
      if (whenLeft == null) {
        expect(answer.size());
      }
      try {
        out.send(stream, answer);
      } catch (OutOfMemoryError e) {
        out.reset(stream, Http2Error.INTERNAL_ERROR);
        throw e;
      }
      trace.done(outcome);
      answered(answer.size());
    }
  }

  @Override
  public void refuse(ApiError error) {
    if (!over) {
      over = true;
      var status = Statuses.of(error);
      out.refuse(stream, status);
      trace.refused(error);
      ended(status.getCode());
    }
  }

  private void answered(int bytes) {
    meters.answered(method.meter(), bytes, begin);
    trace.done();
    trace.sent(bytes);
    trace.end();
  }

  private void ended(Status.Code code) {
    meters.ended(method.meter(), code, begin);
    trace.end();
  }
}
