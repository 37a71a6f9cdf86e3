package dev.kelvin.watch;

import dev.kelvin.memory.MemoryPlan;
import dev.kelvin.memory.Pool;
import dev.kelvin.memory.Pools;
import dev.kelvin.owner.Ledger;
import dev.kelvin.owner.Owner;
import dev.kelvin.owner.Usage;
import dev.kelvin.store.ChangeReader;
import dev.kelvin.store.model.Change;
import dev.kelvin.store.model.ChangeListener;
import dev.kelvin.task.RepeatedWarning;
import java.util.ArrayList;
import java.util.Collections;
import java.util.Comparator;
import java.util.HashSet;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.Semaphore;
import java.util.concurrent.atomic.LongAdder;
import java.util.function.BooleanSupplier;
import java.util.function.Consumer;
import java.util.stream.Collectors;
import org.jboss.logging.Logger;

/**
 * All watches of one store.
 *
 * <p>A synced watch gets changes when they are applied. An index finds the watches of a key, so the
 * cost of a write depends on the number of watches that match, and not on the number of all
 * watches. A watch lags if it starts at an old revision, or if its client reads too slowly. It then
 * reads its events from the store in batches, until it has caught up. So nothing is kept for a
 * client beyond what its sink takes.
 *
 * <p>The applying thread queues its changes. Two loops do the rest: {@link #dispatch} and {@link
 * #catchUp}. Each of them is run by one thread at a time. The applying thread dispatches a small
 * batch itself, because to wake another thread would cost more.
 */
public final class Watches implements ChangeListener, AutoCloseable {
  private static final Logger LOG = Logger.getLogger("kelvin.watch");

  /** The memory of a stream comes back a moment after its end, so only some end at once. */
  private static final int MAX_SHED_STREAMS = 100;

  /** The most changes, and watches in all, for which the applying thread dispatches. */
  private static final int FEW_CHANGES = 8;

  private static final int FEW_WATCHES = 1000;

  private final ChangeReader reader;
  private final WatchLimits limits;
  private final ChangeQueue queue;
  private final Semaphore dispatchDue = new Semaphore(0);
  private final Semaphore catchUpDue = new Semaphore(0);

  /** Held by the thread that dispatches. It is free only after {@link #start}. */
  private final Semaphore dispatchTurn = new Semaphore(0);

  private final LongAdder events = new LongAdder();

  /** That of the streams that have no owner. */
  private final WatchShare common;

  /** Those of the owners that have streams. Changed with the lock held. */
  private final Map<Owner, WatchShare> shares = new ConcurrentHashMap<>();

  /** Guards the fields below, the streams and their watchers. Never held during I/O. */
  final Object lock = new Object();

  private final WatchIndex<Watcher> synced = new WatchIndex<>(watcher -> watcher);
  private final Set<Watcher> lagging = new LinkedHashSet<>();
  private final Set<WatchStream> streams = new HashSet<>();

  /** Streams with progress requests that wait until more changes are delivered. */
  private final Set<WatchStream> asking = new LinkedHashSet<>();

  /** Synced watches get only the changes of later revisions. */
  private long position;

  /** The sinks of all synced watches have the events up to this revision. */
  private long delivered;

  /**
   * Whether the scan for lagging watches begins at the one that is furthest behind, and not at the
   * one that has waited longest. It gathers the others as it reaches them. Otherwise watches that
   * are far apart would each read the store to its end.
   */
  private boolean fromFurthestBehind;

  private long openedStreams;
  private volatile int count;

  private final RepeatedWarning shedding = new RepeatedWarning();
  private volatile boolean resumes = true;
  private volatile boolean closed;

  /**
   * @param reader reads the store that calls {@link #changed}
   */
  public Watches(ChangeReader reader, WatchLimits limits) {
    this.reader = reader;
    this.limits = limits;

    var eventPool = limits.memory().pool(Pool.EVENTS);
    queue = new ChangeQueue(limits.queued(), eventPool.reserveUrgent());
    common = new WatchShare(Ledger.PROCESS.own(), limits.memory(), catchUpDue::release);
    position = reader.revision();
    delivered = position;
  }

  // Called on the applying thread.

  @Override
  public boolean wanted() {
    return count > 0;
  }

  @Override
  public void changed(List<Change> changes, long revision) {
    if (changes == null) {
      synchronized (lock) {
        if (count == 0 && queue.isEmpty()) {
          position = revision;
          delivered(revision);
          return;
        }
      }
    }
    boolean small =
        changes != null && changes.size() <= FEW_CHANGES && count <= FEW_WATCHES && queue.isEmpty();
    queue.add(changes, revision);
    if (small && dispatchTurn.tryAcquire()) {
      dispatchInTurn();
    } else {
      dispatchDue.release();
    }
  }

  private boolean dispatchInTurn() {
    try {
      return !closed && dispatch();
    } finally {
      dispatchTurn.release();
    }
  }

  // The two loops.

  /** Passes one applied batch to the synced watches. Returns false if there was none. */
  public boolean dispatch() {
    var batch = queue.poll();
    if (batch == null) {
      return false;
    }
    var dispatch = new Dispatch(this);
    synchronized (lock) {
      if (batch.changes() == null || !dispatch.match(batch.changes(), synced)) {
        unsyncAll(batch.revision());
        return true;
      }
      // From now on, a watch that starts at an earlier revision reads from the store.
      position = Math.max(position, batch.revision());
    }
    dispatch.prepare(reader);
    synchronized (lock) {
      dispatch.deliver(batch.revision());
      delivered(batch.revision());
    }
    return true;
  }

  private void delivered(long revision) {
    // The number can already be higher: if nobody watches, changed() sets it without waiting for
    // the batch that is being dispatched.
    delivered = Math.max(delivered, revision);
    // Otherwise clients would be told about progress beyond events that they do not have yet.
    assert delivered <= position : "delivered " + delivered + ", position " + position;
    // Copy the set: an answer can close the stream if its client is gone.
    for (var stream : List.copyOf(asking)) {
      if (stream.answered()) {
        asking.remove(stream);
      }
    }
  }

  /** Makes a synced watch lag. Called with the lock held. */
  void unsync(Watcher watcher) {
    LOG.debugf("watch %d lags at revision %d", watcher.id, watcher.next);
    synced.remove(watcher);
    watcher.synced = false;
    lagging.add(watcher);
    checkCount();
    catchUpDue.release();
  }

  /**
   * Makes all watches lag, so that each of them reads the changes up to a revision from the store.
   * Called with the lock held.
   */
  private void unsyncAll(long revision) {
    LOG.debugf("all watches lag at revision %d", position + 1);
    synced.clear();
    for (var stream : streams) {
      for (var watcher : stream.watchers()) {
        if (watcher.synced) {
          watcher.goOn(position + 1, 0);
          watcher.synced = false;
          lagging.add(watcher);
        }
      }
    }
    checkCount();
    catchUpDue.release();
    position = Math.max(position, revision);
    delivered(revision);
  }

  /** Advances some of the lagging watches. Returns false if none of them can take events. */
  public boolean catchUp() {
    List<Watcher> group = new ArrayList<>();
    synchronized (lock) {
      var ready = lagging.stream().filter(watcher -> watcher.stream.takes(watcher)).toList();
      if (ready.isEmpty()) {
        return false;
      }
      fromFurthestBehind = !fromFurthestBehind;
      var due = ofLeastWork(ready);
      var first = fromFurthestBehind ? Collections.min(due, Watcher.BY_POSITION) : due.getFirst();
      group.add(first);
      for (var watcher : ready) {
        if (watcher != first && first.sharesTurnWith(watcher)) {
          group.add(watcher);
        }
      }
    }
    long beginNanos = System.nanoTime();
    if (group.getFirst().scan == null) {
      new CatchUp(this, reader, group).run();
    } else {
      group = resumption().run(group);
    }
    long nanos = (System.nanoTime() - beginNanos) / group.size();
    group.forEach(watcher -> watcher.stream.share.usage.charge(nanos));
    return true;
  }

  /** Returns the watches of the owner that has caused least work lately. */
  private static List<Watcher> ofLeastWork(List<Watcher> watchers) {
    var byShare = watchers.stream().collect(Collectors.groupingBy(watcher -> watcher.stream.share));
    return byShare.get(
        Collections.min(byShare.keySet(), Comparator.comparingDouble(share -> share.usage.rank())));
  }

  /**
   * Decides whether a watch is synced or still lags, after it got events from the store. Called
   * with the lock held.
   *
   * @param first whether this watch was the first of its group
   */
  void forward(Watcher watcher, boolean first) {
    if (first || insync(watcher)) {
      // If it still lags, it goes to the end of the queue.
      lagging.remove(watcher);
      place(watcher);
    }
  }

  void count(int told) {
    events.add(told);
  }

  /**
   * Returns the size in bytes after which a response takes no further revision. The parts of a
   * large revision have this size, too.
   */
  long answerBytes() {
    return common.room.answer(limits.answer());
  }

  /** Returns whether a response is much larger than it would be if it could be cut anywhere. */
  boolean oversized(long bytes) {
    return bytes > 2 * answerBytes();
  }

  /**
   * Sets whether a watch that has missed nothing goes on after a compaction, as it does at first.
   */
  public void allowResumption(boolean allowed) {
    resumes = allowed;
  }

  /** As {@link Resumption#mayResume}. Reads the disk. */
  public boolean mayResume(WatchRequest request, long firstRevision) {
    return resumption().mayResume(request, firstRevision);
  }

  private Resumption resumption() {
    return new Resumption(this, reader);
  }

  boolean resumes() {
    return resumes;
  }

  WatchLimits limits() {
    return limits;
  }

  boolean closed() {
    return closed;
  }

  // Called by streams, with the lock held.

  long now() {
    return reader.revision();
  }

  long delivered() {
    return delivered;
  }

  void add(Watcher watcher) {
    count++;
    watcher.stream.share.count(watcher.request, 1);
    place(watcher);
    if (!watcher.synced) {
      catchUpDue.release();
    }
  }

  private void place(Watcher watcher) {
    watcher.synced = insync(watcher);
    if (watcher.synced) {
      synced.add(watcher);
    } else {
      lagging.add(watcher);
    }
    checkCount();
  }

  /** Each watcher is in exactly one set. Otherwise it would miss events or get them twice. */
  private void checkCount() {
    assert synced.size() + lagging.size() == count
        : synced.size() + " synced, " + lagging.size() + " lagging, " + count + " in all";
  }

  private boolean insync(Watcher watcher) {
    return watcher.next > position && watcher.sub == 0 && watcher.large == null;
  }

  void remove(Watcher watcher) {
    count--;
    watcher.stream.share.count(watcher.request, -1);
    watcher.closed = true;
    if (watcher.synced) {
      synced.remove(watcher);
    } else {
      lagging.remove(watcher);
    }
    checkCount();
  }

  /** Lets a stream answer its progress requests as soon as more changes are delivered. */
  void asks(WatchStream stream) {
    asking.add(stream);
  }

  /** Returns the share of an owner, for one more stream. */
  WatchShare enter(Usage usage, Pools memory) {
    var share =
        usage.owner().equals(Owner.MEMBER)
            ? common
            : shares.computeIfAbsent(
                usage.owner(), _ -> new WatchShare(usage, memory, catchUpDue::release));
    share.streams++;
    return share;
  }

  void leave(WatchShare share) {
    if (--share.streams == 0) {
      shares.remove(share.usage.owner());
    }
  }

  void closed(WatchStream stream) {
    if (streams.remove(stream)) {
      leave(stream.share);
    }
    asking.remove(stream);
  }

  void roomAgain() {
    catchUpDue.release();
  }

  // Called by any thread.

  /**
   * Ends the streams with the most watches while the memory is {@link MemoryPlan#isOverdrawn
   * overdrawn}. Their clients can go on at another member. Locks keep their watches.
   */
  public void fitToMemory() {
    common.room.wakeIfWanted();
    shares.values().forEach(share -> share.room.wakeIfWanted());
    if (!limits.memory().isOverdrawn()) {
      return;
    }
    List<WatchStream> largest;
    synchronized (lock) {
      largest =
          streams.stream()
              .filter(stream -> stream.sink.held() >= 0)
              .sorted(Comparator.comparingInt(stream -> -stream.watchers().size()))
              .limit(MAX_SHED_STREAMS)
              .toList();
    }
    for (var stream : largest) {
      if (limits.memory().isOverdrawn()) {
        if (shedding.due()) {
          LOG.warn(
              "Ending watches, because leases and connections need their memory. Give the node more memory (--memory, or the limit of its container)");
        }
        stream.close();
        stream.sink.ended();
      }
    }
  }

  /** Opens a stream of watches for one client. Returns an empty result if the store is closed. */
  public Optional<WatchStream> open(WatchSink sink) {
    synchronized (lock) {
      if (closed) {
        return Optional.empty();
      }
      var stream =
          new WatchStream(this, sink, openedStreams++, enter(common.usage, limits.memory()));
      streams.add(stream);
      return Optional.of(stream);
    }
  }

  /**
   * Runs each loop in its own thread until {@link #close}.
   *
   * @param fatal gets the exception if a loop fails
   */
  public void start(Consumer<Throwable> fatal) {
    dispatchTurn.release();
    run(
        "kelvin-watch",
        dispatchDue,
        () -> {
          dispatchTurn.acquireUninterruptibly();
          return dispatchInTurn();
        },
        fatal);
    run("kelvin-watch-catch-up", catchUpDue, this::catchUp, fatal);
  }

  private void run(String name, Semaphore due, BooleanSupplier loop, Consumer<Throwable> fatal) {
    Thread.ofPlatform()
        .name(name)
        .daemon()
        .start(
            () -> {
              try {
                while (!closed) {
                  due.acquire();
                  due.drainPermits();
                  while (!closed && loop.getAsBoolean()) {
                    // Repeat until there is nothing to do.
                    continue;
                  }
                }
              } catch (InterruptedException e) {
                Thread.currentThread().interrupt();
              } catch (RuntimeException | Error e) {
                if (!closed) {
                  fatal.accept(e);
                }
              }
            });
  }

  /** Returns the number of watches. */
  public int watchers() {
    return count;
  }

  /** Returns the number of watches of a tenant. */
  public int watchers(String tenant) {
    synchronized (lock) {
      var share = shares.get(new Owner(Owner.Kind.TENANT, tenant));
      return share == null ? 0 : share.watches;
    }
  }

  public int lagging() {
    synchronized (lock) {
      return lagging.size();
    }
  }

  public int streams() {
    synchronized (lock) {
      return streams.size();
    }
  }

  /**
   * Returns the number of applied changes that were not passed to the synced watches yet; 0 if
   * there are no watches.
   */
  public long pending() {
    return queue.size();
  }

  /**
   * Returns whether watches wait for memory because clients of other streams do not read their
   * responses.
   */
  public boolean starved() {
    return common.room.starved()
        || shares.values().stream().anyMatch(share -> share.room.starved());
  }

  /** Returns the number of events that sinks have taken. */
  public long events() {
    return events.sum();
  }

  /**
   * Ends all streams. A loop that is still running can find the store closed. This is not reported.
   */
  @Override
  public void close() {
    List<WatchStream> open;
    synchronized (lock) {
      closed = true;
      queue.close();
      open = List.copyOf(streams);
    }
    open.forEach(
        stream -> {
          stream.close();
          stream.sink.ended();
        });
    dispatchDue.release();
    catchUpDue.release();
  }
}
