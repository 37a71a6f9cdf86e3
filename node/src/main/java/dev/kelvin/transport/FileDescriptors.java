package dev.kelvin.transport;

import dev.kelvin.task.RepeatedWarning;
import io.netty.channel.Channel;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.concurrent.Semaphore;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.regex.Pattern;
import org.jboss.logging.Logger;

/**
 * Shares the file descriptors of this process. Clients must not get all of them, because a node
 * ends if its log or store cannot open a file.
 */
public final class FileDescriptors {
  private static final Logger LOG = Logger.getLogger(FileDescriptors.class);
  private static final int LIMIT = limit();

  /** For files and for the other members. */
  private static final int RESERVED = Math.min(1024, LIMIT / 4);

  /** The part of the reserve that is for connections to the peer port. */
  private static final Semaphore FREE_FOR_PEERS = new Semaphore(RESERVED / 4);

  /** The HTTP port has a share of its own, so that probes reach it when the others are full. */
  public static final int HTTP_CONNECTIONS = Math.min(2048, LIMIT / 8);

  private static final Semaphore FREE = new Semaphore(LIMIT - RESERVED - HTTP_CONNECTIONS);
  private static final AtomicInteger HTTP_STREAMS = new AtomicInteger();
  private static final RepeatedWarning NONE_LEFT = new RepeatedWarning();

  private FileDescriptors() {}

  private static int limit() {
    try {
      var limits = Files.readString(Path.of("/proc/self/limits"));
      var limit = Pattern.compile("Max open files +([0-9]{1,9}) ").matcher(limits);
      return limit.find() ? Integer.parseInt(limit.group(1)) : Integer.MAX_VALUE;
    } catch (IOException e) {
      // Only Linux has this file.
      return Integer.MAX_VALUE;
    }
  }

  /** Takes a descriptor until the connection of a client closes. Returns false if none is left. */
  public static boolean take(Channel client) {
    if (take(FREE, client)) {
      return true;
    }
    warn();
    return false;
  }

  private static void warn() {
    if (NONE_LEFT.due()) {
      LOG.warnf(
          "Refusing connections: this process may open only %d files; raise ulimit -n", LIMIT);
    }
  }

  /**
   * Lends the HTTP port a descriptor until {@link #endHttpStream}, for a connection that a stream
   * occupies. Returns false if too few are left for the other ports.
   */
  public static boolean beginHttpStream() {
    if (FREE.availablePermits() > RESERVED && FREE.tryAcquire()) {
      HTTP_STREAMS.incrementAndGet();
      return true;
    }
    warn();
    return false;
  }

  public static void endHttpStream() {
    HTTP_STREAMS.decrementAndGet();
    FREE.release();
  }

  public static int httpStreams() {
    return HTTP_STREAMS.get();
  }

  /** Like {@link #take(Channel)}, for the peer port. It has a share that clients cannot take. */
  public static boolean takeForPeer(Channel peer) {
    return take(FREE_FOR_PEERS, peer) || take(peer);
  }

  private static boolean take(Semaphore free, Channel connection) {
    boolean taken = free.tryAcquire();
    if (taken) {
      connection.closeFuture().addListener(closed -> free.release());
    }
    return taken;
  }
}
