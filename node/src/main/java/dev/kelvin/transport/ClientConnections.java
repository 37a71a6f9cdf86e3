package dev.kelvin.transport;

import com.google.common.util.concurrent.AtomicLongMap;
import dev.kelvin.memory.MemoryPlan;
import dev.kelvin.memory.MemoryPool;
import dev.kelvin.memory.Pool;
import dev.kelvin.memory.Reservation;
import dev.kelvin.owner.Owner;
import dev.kelvin.task.RepeatedWarning;
import io.netty.channel.Channel;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.SequencedSet;
import java.util.concurrent.atomic.AtomicLong;
import java.util.concurrent.atomic.LongAdder;
import java.util.stream.Stream;
import org.jboss.logging.Logger;
import org.jspecify.annotations.NullMarked;

/**
 * Shares file descriptors and memory among the connections of all ports for clients
 * (docs/limits.md#connections). A new connection is always taken, because only its first call tells
 * whose it is, or that it is a health check. Those with a stream compete only with each other, and
 * leave the others a reserve. Thread-safe.
 */
@NullMarked
public final class ClientConnections {
  public static final ClientConnections PROCESS =
      new ClientConnections(FileDescriptors.FOR_CLIENTS, MemoryPlan.PROCESS);

  private static final Logger LOG = Logger.getLogger(ClientConnections.class);

  /** Bounds the memory of evicted connections that still have calls. */
  private static final int MAX_DRAINING_DESCRIPTORS = 512;

  /** What a node can lack for a connection. */
  public enum Shortage {
    DESCRIPTORS("file descriptors", "raise ulimit -n"),
    MEMORY("memory", "give the node more memory (--memory, or the limit of its container)");

    private final String resource;
    private final String remedy;

    Shortage(String resource, String remedy) {
      this.resource = resource;
      this.remedy = remedy;
    }
  }

  private record Eviction(ClientConnection connection, Shortage shortage, int ownerConnections) {}

  private final long maxDescriptors;
  private final long maxStreamingDescriptors;
  private final long maxClosingDescriptors;
  private final long maxDrainingDescriptors;

  /** Connections without a stream get so much memory even if the pool has none. */
  private final long reserveBytes;

  private final MemoryPool pool;
  private final Reservation memory;
  private final AtomicLong accepted = new AtomicLong();
  private final AtomicLongMap<Shortage> evictions = AtomicLongMap.create();
  private final LongAdder refusedStreams = new LongAdder();
  private final RepeatedWarning evictionWarning = new RepeatedWarning();
  private final RepeatedWarning refusalWarning = new RepeatedWarning();

  // Guarded by this.

  private final ConnectionsByOwner streaming = new ConnectionsByOwner();
  private final ConnectionsByOwner others = new ConnectionsByOwner();

  /** Evicted connections that wait for the ends of their calls. They count as if they stayed. */
  private final SequencedSet<ClientConnection> draining = new LinkedHashSet<>();

  private long drainingDescriptors;

  /** Those of other evicted connections that their event loops have not closed yet. */
  private long closingDescriptors;

  private final List<Runnable> waitingForDescriptors = new ArrayList<>();

  public ClientConnections(int descriptors, MemoryPlan plan) {
    maxClosingDescriptors = descriptors / 64;
    maxDrainingDescriptors = Math.min(descriptors / 16, MAX_DRAINING_DESCRIPTORS);
    maxDescriptors = descriptors - maxClosingDescriptors;
    maxStreamingDescriptors = maxDescriptors - maxDescriptors / 8;
    // Less than what makes the plan overdrawn, which would end watches.
    reserveBytes = plan.plannedBytes() / 16;
    pool = plan.pool(Pool.CLIENTS);
    memory = pool.reserve();
  }

  /** Counts a connection until it is closed, and closes another one if there is no room. */
  void add(Channel channel) {
    var connection = new ClientConnection(this, channel, accepted.incrementAndGet());
    channel.pipeline().addFirst(connection);
    memory.add(connection.heapBytes);
    var evicted = new ArrayList<Eviction>();
    synchronized (this) {
      others.add(connection);
      fitDescriptors(evicted);
      fitMemory(evicted);
    }
    var _ = channel.closeFuture().addListener(_ -> remove(connection));
    evicted.forEach(this::close);
  }

  void addBytes(ClientConnection connection, int bytes) {
    var evicted = new ArrayList<Eviction>();
    synchronized (this) {
      if (connection.closing) {
        return;
      }
      change(connection, () -> connection.heapBytes += bytes);
      fitMemory(evicted);
    }
    memory.add(bytes);
    evicted.forEach(this::close);
  }

  void addDescriptor(ClientConnection connection) {
    var evicted = new ArrayList<Eviction>();
    synchronized (this) {
      change(connection, () -> connection.descriptors++);
      fitDescriptors(evicted);
    }
    evicted.forEach(this::close);
  }

  /** Stops counting one end of a relay, and passes its descriptor to the client's connection. */
  void merge(ClientConnection end, ClientConnection client) {
    remove(end);
    addDescriptor(client);
  }

  synchronized void give(ClientConnection connection, Owner owner) {
    change(connection, () -> connection.owner = owner);
  }

  boolean beginStream(ClientConnection connection) {
    var evicted = new ArrayList<Eviction>();
    boolean room;
    boolean closing;
    synchronized (this) {
      closing = connection.closing;
      room = !closing && (connection.streams > 0 || fitStreaming(connection, evicted));
      if (room) {
        change(connection, () -> connection.streams++);
      }
    }
    evicted.forEach(this::close);
    if (!room && !closing) {
      refusedStreams.increment();
      if (refusalWarning.due()) {
        LOG.warnf(
            "Refusing streams of %s on further connections, for lack of file descriptors. Let it share connections, or raise ulimit -n",
            connection.owner);
      }
    }
    return room;
  }

  synchronized void endStream(ClientConnection connection) {
    change(connection, () -> connection.streams--);
  }

  /**
   * Runs an action that takes another descriptor, on any thread. It waits while many evicted
   * connections still have theirs.
   */
  void whenFree(Runnable action) {
    synchronized (this) {
      if (closingDescriptors > maxClosingDescriptors) {
        waitingForDescriptors.add(action);
        return;
      }
    }
    action.run();
  }

  /**
   * Lets an evicted connection finish its calls, and closes another one in its place. New
   * connections must not wait for that, so if too many do this, the first of them is cut off.
   */
  void drain(ClientConnection connection) {
    var evicted = new ArrayList<Eviction>();
    var overdue = new ArrayList<ClientConnection>();
    List<Runnable> due;
    synchronized (this) {
      if (connection.descriptors == 0) {
        return;
      }
      draining.add(connection);
      drainingDescriptors += connection.descriptors;
      closingDescriptors -= connection.descriptors;
      while (drainingDescriptors > maxDrainingDescriptors) {
        var first = draining.removeFirst();
        drainingDescriptors -= first.descriptors;
        closingDescriptors += first.descriptors;
        overdue.add(first);
      }
      fitDescriptors(evicted);
      due = takeDue();
    }
    overdue.forEach(ClientConnection::cutOff);
    evicted.forEach(this::close);
    due.forEach(Runnable::run);
  }

  private void remove(ClientConnection connection) {
    List<Runnable> due;
    synchronized (this) {
      if (connection.descriptors == 0) {
        return;
      }
      if (draining.remove(connection)) {
        drainingDescriptors -= connection.descriptors;
      } else if (connection.closing) {
        closingDescriptors -= connection.descriptors;
      } else {
        groupOf(connection).remove(connection);
      }
      connection.closing = true;
      connection.descriptors = 0;
      due = takeDue();
    }
    memory.shrink(connection.heapBytes);
    due.forEach(Runnable::run);
  }

  private List<Runnable> takeDue() {
    if (closingDescriptors > maxClosingDescriptors) {
      return List.of();
    }
    var due = List.copyOf(waitingForDescriptors);
    waitingForDescriptors.clear();
    return due;
  }

  private ConnectionsByOwner groupOf(ClientConnection connection) {
    return connection.streams > 0 ? streaming : others;
  }

  private void change(ClientConnection connection, Runnable change) {
    if (!connection.closing) {
      groupOf(connection).remove(connection);
      change.run();
      groupOf(connection).add(connection);
    }
  }

  private void fitDescriptors(List<Eviction> evicted) {
    while (streaming.descriptors() + others.descriptors() + drainingDescriptors > maxDescriptors) {
      evicted.add(takeOut(others.nextToClose(), Shortage.DESCRIPTORS));
    }
  }

  /** The last quarter of the pool is for streams and watches. */
  private void fitMemory(List<Eviction> evicted) {
    if (evicted.isEmpty()
        && others.heapBytes() > reserveBytes
        && pool.usedBytes() > pool.limitBytes() / 4 * 3) {
      evicted.add(takeOut(others.nextToClose(), Shortage.MEMORY));
    }
  }

  /** Takes room only from an owner that keeps as many, so that two do not take turns forever. */
  private boolean fitStreaming(ClientConnection connection, List<Eviction> evicted) {
    while (streaming.descriptors() + connection.descriptors > maxStreamingDescriptors) {
      var next = streaming.nextToClose();
      if (streaming.sizeOf(next.owner) <= streaming.sizeOf(connection.owner) + 1) {
        return false;
      }
      evicted.add(takeOut(next, Shortage.DESCRIPTORS));
    }
    return true;
  }

  private Eviction takeOut(ClientConnection connection, Shortage shortage) {
    var eviction = new Eviction(connection, shortage, sizeOf(connection.owner));
    groupOf(connection).remove(connection);
    connection.closing = true;
    closingDescriptors += connection.descriptors;
    return eviction;
  }

  private void close(Eviction eviction) {
    evictions.incrementAndGet(eviction.shortage);
    if (evictionWarning.due()) {
      LOG.warnf(
          "Closing connections of %s, which has %d, for lack of %s. Let it share connections, or %s",
          eviction.connection.owner,
          eviction.ownerConnections,
          eviction.shortage.resource,
          eviction.shortage.remedy);
    }
    eviction.connection.evict();
  }

  private int sizeOf(Owner owner) {
    return streaming.sizeOf(owner) + others.sizeOf(owner);
  }

  synchronized List<ClientConnection> all() {
    return Stream.concat(streaming.all(), others.all()).toList();
  }

  public synchronized int size() {
    return streaming.size() + others.size();
  }

  /**
   * Returns all connections of so many owners with the most streaming ones, and the most others.
   */
  public synchronized Map<Owner, Integer> largestOwners(int most) {
    var sizes = new LinkedHashMap<Owner, Integer>();
    for (var group : List.of(streaming, others)) {
      group.largestOwners(most).forEach(owner -> sizes.put(owner, sizeOf(owner)));
    }
    return sizes;
  }

  public long evictions(Shortage shortage) {
    return evictions.get(shortage);
  }

  public long refusedStreams() {
    return refusedStreams.sum();
  }
}
