package dev.kelvin.transport;

import com.google.common.util.concurrent.Uninterruptibles;
import dev.kelvin.proto.care.DrainState;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Collections;
import java.util.Objects;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.atomic.AtomicReference;
import java.util.concurrent.atomic.LongAdder;
import org.jspecify.annotations.NullMarked;

/**
 * Sends the clients of a member away before it stops or is removed, a few at a time. If all left at
 * once, their TLS handshakes and logins would hold up the renewals at the other members.
 * Thread-safe.
 */
@NullMarked
public final class ClientDrain {
  public static final ClientDrain PROCESS = new ClientDrain(ClientConnections.PROCESS);

  private static final Duration MAX_PAUSE = Duration.ofMillis(100);

  /** For so long the streams of a client go on while it connects to another member. */
  private static final Duration OVERLAP = Duration.ofSeconds(5);

  /** So many can leave at once when the process ends. */
  private static final int FEW_CONNECTIONS = 20;

  /** Kubernetes gives a pod 30 s by default. To be killed meanwhile is no worse than no drain. */
  private static final Duration MAX_STOP_TIME = Duration.ofSeconds(20);

  /** The operator's probe fails twice in 4 s, and then the services drop the pod. */
  private static final Duration SERVICE_DELAY = Duration.ofSeconds(6);

  private static final Duration MAX_DRAIN_TIME = Duration.ofSeconds(30);

  /** Whoever has asked for the drain can fail, or change its mind. */
  private static final Duration LAPSE = Duration.ofSeconds(30);

  private final ClientConnections connections;
  private final AtomicReference<DrainState> state = new AtomicReference<>(DrainState.SERVING);
  private final CompletableFuture<Boolean> stopped = new CompletableFuture<>();
  private final LongAdder moved = new LongAdder();
  private volatile boolean stopping;

  private ClientDrain(ClientConnections connections) {
    this.connections = connections;
  }

  public DrainState state() {
    return stopping ? DrainState.DRAINING : Objects.requireNonNull(state.get());
  }

  /** Whether clients should stay away. */
  public boolean isOn() {
    return state() != DrainState.SERVING;
  }

  /** Begins to drain a member that goes on running, unless that has begun. Returns at once. */
  public void begin() {
    if (state.compareAndSet(DrainState.SERVING, DrainState.DRAINING)) {
      Thread.startVirtualThread(
          () -> {
            Uninterruptibles.sleepUninterruptibly(SERVICE_DELAY);
            dismiss(0, MAX_DRAIN_TIME);
            state.set(DrainState.DRAINED);
            Uninterruptibles.sleepUninterruptibly(LAPSE);
            state.set(DrainState.SERVING);
          });
    }
  }

  /**
   * Notes that the process ends.
   *
   * @param gradually whether to return only when all but a few clients are dismissed
   */
  public void stop(boolean gradually) {
    stopping = true;
    if (gradually) {
      dismiss(FEW_CONNECTIONS, MAX_STOP_TIME);
    }
    stopped.complete(true);
  }

  /** Runs an action at the end of {@link #stop}, for the clients that are left. */
  public void whenStopped(Runnable action) {
    var _ = stopped.thenRun(action);
  }

  /** Sends all clients of gRPC away that have made calls, because this member serves no more. */
  public void dismissAtOnce() {
    for (var connection : connections.all()) {
      if (connection.grpc().isPresent() && connection.isDismissible()) {
        connection.goAway();
        connection.endStreams();
        moved.increment();
      }
    }
  }

  public long movedConnections() {
    return moved.sum();
  }

  private void dismiss(int spared, Duration maxTime) {
    var used = new ArrayList<>(connections.all());
    used.removeIf(connection -> !connection.isDismissible());
    // They come by owner, and one application should not move all at once.
    Collections.shuffle(used);
    int leaving = used.size() - spared;
    if (leaving <= 0) {
      return;
    }
    long pauseNanos = Math.min(MAX_PAUSE.toNanos(), maxTime.toNanos() / leaving);
    int ahead = (int) (OVERLAP.toNanos() / pauseNanos);
    long beginNanos = System.nanoTime();
    for (int i = 0; i < leaving + ahead; i++) {
      if (i < leaving) {
        used.get(i).goAway();
        moved.increment();
      }
      if (i >= ahead) {
        used.get(i - ahead).endStreams();
      }
      Uninterruptibles.sleepUninterruptibly(
          Duration.ofNanos(beginNanos + (i + 1) * pauseNanos - System.nanoTime()));
    }
  }
}
