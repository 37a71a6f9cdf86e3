package dev.kelvin.transport;

import com.google.common.util.concurrent.Uninterruptibles;
import java.time.Duration;
import org.jspecify.annotations.NullMarked;

/**
 * Sends the clients of a member away before it stops, a few at a time. If all left at once, their
 * TLS handshakes and logins would hold up the renewals at the other members.
 */
@NullMarked
public final class GradualLeave {
  /** So many can leave at once. */
  private static final int FEW_CONNECTIONS = 20;

  private static final Duration MAX_PAUSE = Duration.ofMillis(40);

  /** Docker kills a process 10 s after SIGTERM. */
  private static final Duration MAX_TIME = Duration.ofSeconds(6);

  private GradualLeave() {}

  /** Returns when all but a few are dismissed. */
  public static void run(ClientConnections connections) {
    connections.stopping();
    var used = connections.ofGrpc().stream().filter(GrpcConnection::isUsed).toList();
    int leaving = used.size() - FEW_CONNECTIONS;
    long beginNanos = System.nanoTime();
    for (int i = 0; i < leaving; i++) {
      used.get(i).dismiss();
      long pauseNanos = Math.min(MAX_PAUSE.toNanos(), MAX_TIME.toNanos() / leaving);
      Uninterruptibles.sleepUninterruptibly(
          Duration.ofNanos(beginNanos + (i + 1) * pauseNanos - System.nanoTime()));
    }
  }
}
