package dev.kelvin.watch;

import dev.kelvin.error.ApiError;
import dev.kelvin.memory.Pools;
import dev.kelvin.owner.Usage;
import dev.kelvin.owner.Work;
import dev.kelvin.proto.mvccpb.Event;
import java.util.ArrayDeque;
import java.util.Collection;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.function.Function;
import java.util.function.IntFunction;

/** The watches of one client stream. Their responses go to a {@link WatchSink}. Thread-safe. */
public final class WatchStream implements AutoCloseable {
  private static final String EMPTY_RANGE = "mvcc: watcher range is empty";
  private static final String DUPLICATE_ID = "mvcc: duplicate watch ID provided on the WatchStream";

  /** Below every revision. */
  private static final long NOTHING = -1;

  private final Watches watches;
  final WatchSink sink;

  /** Differs from that of all other streams of the node. */
  final long number;

  private final Map<Long, Watcher> watchers = new HashMap<>();
  private long nextId;

  /**
   * Revision that was applied when the first unanswered progress request arrived, or when a watch
   * was created after it. {@link #askedSince} is the revision when the last request arrived, if
   * there are several.
   */
  private long asked = NOTHING;

  private long askedSince = NOTHING;

  /**
   * Whether the sink refused events and has not reported room since. Guarded by the lock of {@link
   * Watches}.
   */
  private boolean blocked;

  /**
   * Whether the last response that was offered is {@link Watches#oversized} and was not taken.
   * Guarded by the lock of {@link Watches}.
   */
  private boolean oversized;

  /**
   * The watch that got a part of a revision and still has to get the rest. Clients join the parts
   * and lose any response that comes between them, as etcd's clientv3 does.
   */
  private Watcher amid;

  /**
   * Bytes of responses in the sink, as {@link AnswerRoom} has counted them. Guarded by {@link
   * #counting}.
   */
  private volatile long held;

  /** At most so many of them are in oversized responses. Guarded by {@link #counting}. */
  private long heldOversized;

  private final Object counting = new Object();
  private volatile boolean closed;

  /** Responses that have to wait for the last part of a revision. */
  private final ArrayDeque<Runnable> waiting = new ArrayDeque<>();

  /** The size of {@link #waiting}, for event loops, which should not wait for the lock. */
  private volatile int waitingAnswers;

  /** Changed with the lock of {@link Watches} and {@link #counting} held. */
  volatile WatchShare share;

  WatchStream(Watches watches, WatchSink sink, long number, WatchShare share) {
    this.share = share;
    this.watches = watches;
    this.sink = sink;
    this.number = number;
  }

  /**
   * Lets the stream and its watches count for an owner from now on.
   *
   * @param memory that of the owner
   */
  public void countFor(Usage owner, Pools memory) {
    synchronized (watches.lock) {
      var before = share;
      if (closed || before.usage.owner().equals(owner.owner())) {
        return;
      }
      var next = watches.enter(owner, memory);
      for (var watcher : watchers.values()) {
        before.count(watcher.request, -1);
        next.count(watcher.request, 1);
      }
      synchronized (counting) {
        before.room.hold(-held);
        before.room.holdOversized(-heldOversized);
        next.room.hold(held);
        next.room.holdOversized(heldOversized);
        share = next;
      }
      watches.leave(before);
    }
  }

  /**
   * As {@link #create}, for callers whose watches have no other limit.
   *
   * @param limit gets the number of the tenant's watches, and returns a refusal or null
   * @return why there is no room for the watch; null if there is
   */
  public ApiError tryCreate(WatchRequest request, long firstRevision, IntFunction<ApiError> limit) {
    synchronized (watches.lock) {
      var refusal = limit.apply(share.watches);
      if (refusal == null && !share.fits(request)) {
        refusal = ApiError.TOO_MANY_REQUESTS;
      }
      if (refusal == null) {
        create(request, firstRevision);
      }
      return refusal;
    }
  }

  /** Creates a watch, or refuses the request and gives the reason. A closed stream ignores it. */
  public void create(WatchRequest request) {
    create(request, 0);
  }

  /** For this client, the revisions before the first count as compacted. */
  private void create(WatchRequest request, long firstRevision) {
    var range = KeyRange.of(request.key(), request.rangeEnd());
    synchronized (watches.lock) {
      if (closed) {
        return;
      }
      long now = watches.now();
      if (request.start() < 0) {
        answer(() -> sink.refused(now, ApiError.COMPACTED.text()));
      } else if (range.empty()) {
        answer(() -> sink.refused(now, EMPTY_RANGE));
      } else if (request.watch() != 0 && watchers.containsKey(request.watch())) {
        answer(() -> sink.refused(now, DUPLICATE_ID));
      } else {
        long id = request.watch() != 0 ? request.watch() : freeId();
        long next = request.start() == 0 ? now + 1 : request.start(firstRevision);
        var watcher = new Watcher(this, request, id, range, next);
        watcher.firstRevision = firstRevision;
        watchers.put(id, watcher);
        answer(() -> sink.created(id, now));
        watches.add(watcher);
        hideEarlyRevisions(watcher);
        if (asked != NOTHING) {
          // The answer is for all watches, and the new one begins after this revision.
          asked = now;
        }
      }
    }
  }

  /**
   * Ends a watch that is before its first revision, or lets its {@link Resumption} decide. Called
   * with the lock held.
   */
  void hideEarlyRevisions(Watcher watcher) {
    if (watcher.next < watcher.firstRevision
        && (watcher.synced || !Resumption.begin(watcher, watcher.firstRevision))) {
      compacted(watcher, watches.now(), watcher.firstRevision);
    }
  }

  /** Refuses a request to create a watch, for a reason that the caller has found. */
  public void refuse(String reason) {
    synchronized (watches.lock) {
      long now = watches.now();
      answer(() -> sink.refused(now, reason));
    }
  }

  /**
   * Ends watches that their client may no longer have.
   *
   * @param reason returns why a watch must end, or null if it can go on
   */
  public void withdraw(Function<WatchRequest, String> reason) {
    synchronized (watches.lock) {
      for (var watcher : List.copyOf(watchers.values())) {
        var why = reason.apply(watcher.request);
        if (why != null && !closed) {
          withdraw(watcher, why);
        }
      }
    }
  }

  /** Called with the lock held. */
  void withdraw(Watcher watcher, String reason) {
    long now = watches.now();
    end(watcher, () -> sink.withdrawn(watcher.id, now, reason));
  }

  private long freeId() {
    while (watchers.containsKey(nextId)) {
      nextId++;
    }
    return nextId++;
  }

  /** Ends a watch. Ignores a watch that does not exist, as etcd does. */
  public void cancel(long watch) {
    synchronized (watches.lock) {
      var watcher = watchers.get(watch);
      if (watcher != null && isWithinResponse(watcher)) {
        answer(() -> cancel(watch));
      } else if (watcher != null) {
        long now = watches.now();
        end(watcher, () -> sink.canceled(watch, now));
      }
    }
  }

  /**
   * Ends a watch because the revision at which it has to continue is compacted. Called with the
   * lock held.
   */
  void compacted(Watcher watcher, long revision, long compacted) {
    end(watcher, () -> sink.compacted(watcher.id, revision, compacted));
  }

  private boolean isWithinResponse(Watcher watcher) {
    return amid == watcher && watcher.request.unsplit();
  }

  /** Nothing can follow a response that stays incomplete. The client begins again before it. */
  private void breakOff() {
    close();
    sink.ended();
  }

  private void end(Watcher watcher, Runnable last) {
    if (isWithinResponse(watcher)) {
      breakOff();
      return;
    }
    watchers.remove(watcher.id);
    watches.remove(watcher);
    if (oversized) {
      // The response may have been for this watch.
      oversized = false;
      watches.roomAgain();
    }
    if (amid == watcher) {
      last.run();
      whole();
    } else {
      answer(last);
    }
  }

  private void answer(Runnable answer) {
    if (amid == null) {
      answer.run();
    } else {
      waiting.add(answer);
      waitingAnswers = waiting.size();
    }
  }

  /** Sends the responses that had to wait for the last part of a revision. */
  private void whole() {
    amid = null;
    // Before the sink gets them, because it looks at this number when they are read.
    waitingAnswers = 0;
    for (var answer = waiting.poll(); answer != null; answer = waiting.poll()) {
      answer.run();
    }
    watches.roomAgain();
  }

  /** Returns how many responses wait for the last part of a revision. */
  public int waitingAnswers() {
    return waitingAnswers;
  }

  /**
   * Counts the responses in the sink again. The sink must call this when the client has taken some.
   */
  public void taken() {
    count(0);
  }

  /**
   * @param oversizedBytes size of an oversized response that the sink has just got; 0 for none
   */
  private void count(long oversizedBytes) {
    synchronized (counting) {
      long before = held;
      // Set this before hold() wakes other streams: they must see that there is room.
      held = closed ? 0 : Math.max(0, sink.held());
      share.room.hold(held - before);
      long change = Math.min(oversizedBytes, held - heldOversized);
      if (change != 0) {
        heldOversized += change;
        share.room.holdOversized(change);
      }
    }
  }

  /** Returns whether a watch could take events now. Called with the lock held. */
  boolean takes(Watcher watcher) {
    return !blocked
        && (amid == null || amid == watcher)
        && (sink.held() < 0 || (share.room.fits(() -> held) && !awaitsOversizedRoom()));
  }

  /**
   * Returns whether the next response is oversized, and finds no room. Called with the lock held.
   */
  boolean awaitsOversizedRoom() {
    return oversized && !share.room.fitsOversized();
  }

  /**
   * Returns whether a watch got a part of a revision and still has to get the rest. The thread that
   * sends events to this watch can call it without the lock.
   */
  boolean isAmid(Watcher watcher) {
    return amid == watcher;
  }

  /**
   * Sends events to a watch if there is room. Called with the lock held.
   *
   * @param bytes size of the events
   * @param more whether more events of this revision follow
   */
  boolean offer(Watcher watcher, long revision, List<Event> events, long bytes, boolean more) {
    long memoryBytes = bytes + (long) events.size() * sink.eventOverheadBytes();
    oversized = watches.oversized(memoryBytes);
    if (!takes(watcher)) {
      return false;
    }
    blocked =
        watcher.request.unsplit() && (more || amid == watcher)
            ? !offerPiece(watcher, events, more)
            : !sink.events(watcher.id, revision, events, more);
    if (blocked) {
      return false;
    }
    share.usage.charge(Work.ofEvents(events.size(), bytes));
    count(oversized ? memoryBytes : 0);
    oversized = false;
    watcher.told = true;
    if (more) {
      amid = watcher;
      return true;
    }
    if (amid != null) {
      whole();
    }
    return true;
  }

  private boolean offerPiece(Watcher watcher, List<Event> events, boolean more) {
    var large = watcher.large;
    if (!large.agreesWith(events, more)) {
      breakOff();
      return false;
    }
    long responseBytes = amid == watcher ? 0 : large.restBytes();
    boolean taken = sink.piece(watcher.id, large.revision, events, responseBytes);
    if (taken) {
      large.sent(events);
    }
    return taken;
  }

  /**
   * Answers a progress request: tells the client up to which revision all watches of the stream
   * have their events. The answer comes when everything that is applied now has been passed to the
   * watches. So a client that asks after its write was answered gets the events of that write
   * first. Requests that arrive in the meantime share one answer. There is none if a watch lags
   * then, or if the stream has no watches.
   */
  public void progress() {
    synchronized (watches.lock) {
      if (watchers.isEmpty()) {
        return;
      }
      if (asked == NOTHING) {
        asked = watches.now();
      } else {
        askedSince = watches.now();
      }
      if (!answered()) {
        watches.asks(this);
      }
    }
  }

  /**
   * Answers the progress requests that can be answered now. Returns false if others still wait.
   * Called with the lock held.
   */
  boolean answered() {
    long delivered = watches.delivered();
    if (asked > delivered) {
      return false;
    }
    if (!watchers.isEmpty() && watchers.values().stream().allMatch(this::knowsAll)) {
      sink.progress(-1, delivered);
    }
    asked = askedSince > delivered ? askedSince : NOTHING;
    askedSince = NOTHING;
    return asked == NOTHING;
  }

  /**
   * Sends a progress notification to each watch that wants it and had no events since the last
   * call.
   */
  public void progressDue() {
    synchronized (watches.lock) {
      for (var watcher : watchers.values()) {
        if (watcher.request.progress() && !watcher.told && knowsAll(watcher) && takes(watcher)) {
          sink.progress(watcher.id, watches.delivered());
        }
        watcher.told = false;
      }
    }
  }

  private boolean knowsAll(Watcher watcher) {
    long delivered = watches.delivered();
    // As in etcd, a watch reports no progress before its first revision.
    return watcher.synced && delivered >= watcher.next - 1 && delivered >= watcher.request.start();
  }

  /** The sink must call this when it has room again after it refused events. */
  public void room() {
    synchronized (watches.lock) {
      blocked = false;
    }
    watches.roomAgain();
  }

  /** The number of watches. */
  public int size() {
    synchronized (watches.lock) {
      return watchers.size();
    }
  }

  Collection<Watcher> watchers() {
    return watchers.values();
  }

  @Override
  public void close() {
    synchronized (watches.lock) {
      watchers.values().forEach(watches::remove);
      watchers.clear();
      waiting.clear();
      closed = true;
      taken();
      watches.closed(this);
    }
  }
}
