package dev.kelvin.differential;

import dev.kelvin.proto.etcdserverpb.WatchCreateRequest;
import dev.kelvin.proto.etcdserverpb.WatchRequest;
import io.grpc.Status;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.function.BooleanSupplier;

/**
 * The streams of watches of one program, on both servers. Every stream has a first watch of its
 * own, on a key that is written whenever both servers should have told all they know.
 */
final class Watching {
  /**
   * The number of the stream that goes over the JSON gateway. It has one watch besides that of the
   * fence, because the gateway takes all requests at the beginning.
   */
  static final int JSON = 3;

  private static final Duration LIMIT = Duration.ofSeconds(10);

  /** After which a request for progress is made again: one that came too early has no answer. */
  private static final Duration AGAIN = Duration.ofMillis(500);

  private final Object monitor = new Object();
  private final Pair pair;
  private final Coverage coverage;
  private final Map<Integer, WatchStream> streams = new TreeMap<>();

  /** A watch began in the past since all had caught up. */
  private boolean behind;

  Watching(Pair pair, Coverage coverage) {
    this.pair = pair;
    this.coverage = coverage;
  }

  /** Whether watches may be about to catch up, or to end. */
  boolean behind() {
    return behind;
  }

  boolean none() {
    return streams.isEmpty();
  }

  /**
   * Makes a request on both servers and waits for what answers it at once.
   *
   * @param request with revisions already resolved
   * @param now current revision
   */
  void send(int number, WatchRequest request, long now) {
    var stream = streams.get(number);
    if (number == JSON) {
      if (stream == null && request.hasCreateRequest()) {
        coverage.option(Rpc.WATCH.paths[0]);
        open(number, now, Requests.watchFence(), request);
      }
      return;
    }
    if (stream == null) {
      stream = open(number, now, Requests.watchFence());
    }
    switch (request.getRequestUnionCase()) {
      case CREATE_REQUEST -> create(stream, request, now);
      case CANCEL_REQUEST -> cancel(stream, request);
      case PROGRESS_REQUEST -> {
        // Where it is to be answered, it was while all was compared. Here nobody must answer.
        if (stream.lingering.isEmpty() && waits(stream, now)) {
          stream.send(request);
          // A server that took the request only after the next write might answer it rightly.
          create(stream, Requests.watchNothing(), now);
        }
      }
      case REQUESTUNION_NOT_SET -> stream.send(request);
    }
  }

  private WatchStream open(int number, long now, WatchRequest... first) {
    var stream = new WatchStream(monitor, pair, coverage, number == JSON, List.of(first));
    streams.put(number, stream);
    for (int i = 0; i < first.length; i++) {
      awaitCreated(stream, first[i].getCreateRequest(), i, now);
    }
    return stream;
  }

  private void create(WatchStream stream, WatchRequest request, long now) {
    var create = request.getCreateRequest();
    // Nor would both servers choose the same ID where one of those was chosen by a client.
    boolean next =
        create.getWatchId() == 0 && stream.lingering.stream().anyMatch(stream.chosen::contains);
    if (next || stream.lingering.contains(create.getWatchId())) {
      coverage.met(Deliberate.LINGERING);
      return;
    }
    int before = stream.etcd.created.size();
    stream.send(request);
    awaitCreated(stream, create, before, now);
  }

  /**
   * @param before how many creations were answered before this one
   */
  private void awaitCreated(WatchStream stream, WatchCreateRequest create, int before, long now) {
    if (await(
        () ->
            stream.over()
                || stream.etcd.created.size() > before && stream.kelvin.created.size() > before,
        LIMIT)) {
      synchronized (monitor) {
        if (stream.over()) {
          return;
        }
        var answer = stream.etcd.created.get(before);
        if (!answer.getCanceled()) {
          stream.watches.put(answer.getWatchId(), create);
          if (create.getWatchId() != 0) {
            stream.chosen.add(create.getWatchId());
          }
          behind |= create.getStartRevision() > 0 && create.getStartRevision() <= now;
        }
      }
    }
  }

  private void cancel(WatchStream stream, WatchRequest request) {
    long watch = request.getCancelRequest().getWatchId();
    if (stream.lingering.contains(watch)) {
      coverage.met(Deliberate.LINGERING);
      return;
    }
    boolean known = stream.watches.containsKey(watch);
    int before = stream.etcd.canceled.size();
    stream.send(request);
    if (known) {
      await(
          () ->
              stream.over()
                  || stream.etcd.canceled.size() > before && stream.kelvin.canceled.size() > before,
          LIMIT);
    }
    stream.update();
  }

  /** Whether a watch of the stream begins later, so that there is no progress to tell of. */
  private static boolean waits(WatchStream stream, long now) {
    return stream.watches.values().stream().anyMatch(watch -> watch.getStartRevision() > now);
  }

  /**
   * Waits until both servers have told all, and compares.
   *
   * @param now current revision
   * @param written whether the fence was written at it
   * @return the first difference, or null
   */
  Difference compare(Step step, long now, boolean written) {
    for (var stream : streams.values()) {
      // Without the fence there is nothing to wait for but equality.
      if (written && stream.fenced()) {
        await(() -> stream.over() || stream.etcd.fence >= now && stream.kelvin.fence >= now, LIMIT);
      }
    }
    if (behind) {
      if (!pair.awaitEtcdCaughtUp()) {
        return new Difference(step, "watches do not catch up", "");
      }
      behind = false;
    }
    for (var stream : streams.values()) {
      stream.update();
      if (!stream.lingering.isEmpty()) {
        coverage.met(Deliberate.LINGERING);
      } else if (!stream.json && !stream.watches.isEmpty() && !waits(stream, now)) {
        askForProgress(stream);
      }
      if (!await(stream::equal, LIMIT)) {
        return difference(step, stream);
      }
      stream.update();
    }
    return null;
  }

  /**
   * Leaves the streams that have a watch whose user lost the right to it. Kelvin must end such a
   * watch; etcd lets it go on.
   *
   * @param change the request about users that was answered last
   * @return a watch that Kelvin did not end, or null
   */
  Difference leaveForbidden(Step.Call change) {
    for (var stream : List.copyOf(streams.values())) {
      boolean forbidden = false;
      for (var watch : stream.watches.entrySet()) {
        var refusal = stream.etcd.refusal(watch.getValue());
        // Who only lost the token may still have the right: then Kelvin may do either.
        boolean lost =
            refusal != null
                && (refusal.getCode() != Status.Code.UNAUTHENTICATED
                    || change.rpc() == Rpc.USER_DELETE);
        if (lost && !await(() -> stream.kelvin.ended(watch.getKey(), stream.ended), LIMIT)) {
          return new Difference(
              change,
              "watch %d is refused: %s".formatted(watch.getKey(), refusal.getDescription()),
              "watch %d goes on".formatted(watch.getKey()));
        }
        forbidden |= refusal != null;
      }
      if (forbidden) {
        coverage.met(Deliberate.WATCH_RIGHT);
        stream.stop();
        streams.values().remove(stream);
      }
    }
    return null;
  }

  private void askForProgress(WatchStream stream) {
    stream.etcd.askForProgress();
    stream.kelvin.askForProgress();
    for (int i = 0; i < LIMIT.dividedBy(AGAIN); i++) {
      if (await(
          () -> stream.over() || !stream.etcd.progressDue && !stream.kelvin.progressDue, AGAIN)) {
        coverage.option("WatchRequest.progress_request");
        return;
      }
      stream.etcd.askAgain();
      stream.kelvin.askAgain();
    }
  }

  private Difference difference(Step step, WatchStream stream) {
    synchronized (monitor) {
      var watches = new TreeSet<>(stream.etcd.lines.keySet());
      watches.addAll(stream.kelvin.lines.keySet());
      for (long watch : watches) {
        var etcd = stream.etcd.lines.getOrDefault(watch, List.of());
        var kelvin = stream.kelvin.lines.getOrDefault(watch, List.of());
        if (!etcd.equals(kelvin)) {
          int same = 0;
          while (same < Math.min(etcd.size(), kelvin.size())
              && etcd.get(same).equals(kelvin.get(same))) {
            same++;
          }
          return new Difference(step, said(watch, etcd, same), said(watch, kelvin, same));
        }
      }
      return new Difference(
          step,
          "watches: ended %s, faults %s"
              .formatted(WatchStream.end(stream.etcd), stream.etcd.faults),
          "watches: ended %s, faults %s"
              .formatted(WatchStream.end(stream.kelvin), stream.kelvin.faults));
    }
  }

  private static String said(long watch, List<String> lines, int same) {
    return "watch %d, after %d equal lines: %s"
        .formatted(
            watch,
            same,
            same < lines.size()
                ? String.join(" | ", lines.subList(same, Math.min(lines.size(), same + 3)))
                : "nothing");
  }

  /** Ends all streams. */
  void stop() {
    streams.values().forEach(WatchStream::stop);
    streams.clear();
    behind = false;
  }

  private boolean await(BooleanSupplier condition, Duration limit) {
    long deadline = System.nanoTime() + limit.toNanos();
    synchronized (monitor) {
      while (!condition.getAsBoolean()) {
        long left = Duration.ofNanos(deadline - System.nanoTime()).toMillis();
        if (left <= 0) {
          return false;
        }
        try {
          monitor.wait(left);
        } catch (InterruptedException e) {
          throw new IllegalStateException(e);
        }
      }
      return true;
    }
  }
}
