package dev.kelvin.differential;

import com.google.protobuf.Message;
import dev.kelvin.proto.etcdserverpb.KVGrpc;
import dev.kelvin.proto.etcdserverpb.RangeRequest;
import dev.kelvin.proto.etcdserverpb.WatchCreateRequest;
import dev.kelvin.proto.etcdserverpb.WatchRequest;
import dev.kelvin.proto.etcdserverpb.WatchResponse;
import dev.kelvin.proto.mvccpb.Event;
import io.grpc.CallOptions;
import io.grpc.Channel;
import io.grpc.Status;
import io.grpc.StatusRuntimeException;
import io.grpc.stub.ClientCalls;
import io.grpc.stub.StreamObserver;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.concurrent.TimeUnit;

/**
 * What one server said on one stream of watches: by watch, in order, one line an event, however the
 * server bunched them. All state is guarded by the monitor, which is notified of every change.
 */
final class Tape implements StreamObserver<Message> {
  private static final long ALL = -1;

  private final Object monitor;
  private final Server server;
  private final Coverage coverage;

  /** Sends the token of the user who opened the stream. */
  private final Channel channel;

  /** Null over the JSON gateway, which takes all requests at the beginning. */
  private final StreamObserver<Message> requests;

  private final Runnable leaving;

  final Map<Long, List<String>> lines = new TreeMap<>();

  /** Promises of etcd's that it broke, whatever the other server did. */
  final List<String> faults = new ArrayList<>();

  /** Last event of each watch, and whether more parts of its answer are to follow. */
  private final Map<Long, WatchResponse> last = new HashMap<>();

  /** Answers to creations. */
  final List<WatchResponse> created = new ArrayList<>();

  /** Watches that ended, in order. */
  final List<WatchResponse> canceled = new ArrayList<>();

  /** Whether {@link #askForProgress} has had no answer yet. */
  boolean progressDue;

  /** How often the last request for progress was repeated. A slow server answers each time. */
  private int repeats;

  private WatchResponse lastProgress;

  /** Revision of the last event that the first watch, that of the fence, was told of. */
  long fence;

  /** How the stream ended; null while it has not. */
  Status end;

  /**
   * @param path on the JSON gateway; empty for gRPC
   * @param first the requests at the beginning
   */
  Tape(Object monitor, Server server, Coverage coverage, String path, List<WatchRequest> first) {
    this.monitor = monitor;
    this.server = server;
    this.coverage = coverage;
    channel = server.channel;
    if (path.isEmpty()) {
      var call = channel.newCall(Rpc.WATCH.method, CallOptions.DEFAULT);
      requests = ClientCalls.asyncBidiStreamingCall(call, this);
      leaving = () -> call.cancel("the program ended", null);
      first.forEach(requests::onNext);
    } else {
      requests = null;
      var exchange = server.post(Rpc.WATCH, path, first, this);
      leaving = () -> exchange.cancel(true);
    }
  }

  void send(WatchRequest request) {
    requests.onNext(request);
  }

  void askForProgress() {
    synchronized (monitor) {
      progressDue = true;
      repeats = 0;
    }
    send(Requests.progress());
  }

  /** Repeats the request for progress, unless it has an answer. */
  void askAgain() {
    synchronized (monitor) {
      if (!progressDue) {
        return;
      }
      repeats++;
    }
    send(Requests.progress());
  }

  void stop() {
    leaving.run();
  }

  /** Why the server would refuse a watch to the user of this stream; null if it would not. */
  Status refusal(WatchCreateRequest watch) {
    // For a watch, no key is the first key.
    var key = watch.getKey().isEmpty() ? Requests.ENDLESS : watch.getKey();
    var same = RangeRequest.newBuilder().setKey(key).setRangeEnd(watch.getRangeEnd());
    try {
      KVGrpc.newBlockingStub(channel)
          .withDeadlineAfter(20, TimeUnit.SECONDS)
          .range(same.setCountOnly(true).build());
      return null;
    } catch (StatusRuntimeException e) {
      return e.getStatus();
    }
  }

  /**
   * Whether the server ended a watch, or the stream.
   *
   * @param since how many watches had ended before
   */
  boolean ended(long watch, int since) {
    return end != null
        || canceled.stream().skip(since).anyMatch(answer -> answer.getWatchId() == watch);
  }

  @Override
  public void onNext(Message answer) {
    synchronized (monitor) {
      note((WatchResponse) answer);
      monitor.notifyAll();
    }
  }

  private void note(WatchResponse answer) {
    if (!progressDue && repeats > 0 && answer.equals(lastProgress)) {
      repeats--;
      return;
    }
    long watch = answer.getWatchId();
    var list = lines.computeIfAbsent(watch, _ -> new ArrayList<>());
    if (answer.getEventsCount() > 0) {
      check(answer);
      for (var event : answer.getEventsList()) {
        list.add(Symbols.print(Normal.of(server, event)));
      }
      last.put(watch, answer);
      if (watch == 0) {
        fence = lastRevision(answer);
      }
      if (!answer.getCreated() && !answer.getCanceled()) {
        return;
      }
    }
    list.add(Symbols.print(Normal.of(server, answer.toBuilder().clearEvents().build())));
    if (!answer.getCancelReason().isEmpty()) {
      coverage.text(answer.getCancelReason());
    }
    if (answer.getCreated()) {
      created.add(answer);
    } else if (answer.getCanceled()) {
      canceled.add(answer);
    } else if (watch == ALL) {
      progressDue = false;
      lastProgress = answer;
    }
  }

  private static long lastRevision(WatchResponse answer) {
    return revision(answer.getEvents(answer.getEventsCount() - 1));
  }

  private static long revision(Event event) {
    return event.getKv().getModRevision();
  }

  private void check(WatchResponse answer) {
    long watch = answer.getWatchId();
    long through = lastRevision(answer);
    long named = answer.getHeader().getRevision();
    if (named < through) {
      faults.add(
          "watch %d names revision %d before its event of %d".formatted(watch, named, through));
    } else if (named > through) {
      coverage.met(Deliberate.WATCH_REVISION);
    }
    var before = last.get(watch);
    if (before != null
        && !before.getFragment()
        && lastRevision(before) >= revision(answer.getEvents(0))) {
      faults.add(
          "watch %d was told of %d, then of %d, in two answers"
              .formatted(watch, lastRevision(before), revision(answer.getEvents(0))));
    }
    if (answer.getFragment()) {
      coverage.option("WatchResponse.fragment");
    }
  }

  @Override
  public void onError(Throwable error) {
    synchronized (monitor) {
      end = Status.fromThrowable(error);
      monitor.notifyAll();
    }
  }

  @Override
  public void onCompleted() {
    synchronized (monitor) {
      end = Status.OK;
      monitor.notifyAll();
    }
  }
}
