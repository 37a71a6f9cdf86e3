package dev.kelvin.server.etcd.stream;

import dev.kelvin.error.ApiError;
import dev.kelvin.membership.NodeState;
import dev.kelvin.runtime.LocalMember;
import dev.kelvin.runtime.Node;
import dev.kelvin.server.etcd.wire.GrpcStream;
import dev.kelvin.task.PeriodicTask;
import dev.kelvin.transport.ClientDrain;
import dev.kelvin.transport.GrpcConnection;
import java.time.Duration;
import java.util.Map;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.ScheduledExecutorService;

/**
 * Ends the open streams of clients. When the node stops, their clients get an error that makes them
 * go to another node. Streams whose clients require a leader also end when there is none, and
 * streams that nobody reads when others need their memory.
 */
public final class OpenStreams {
  /** Number of election timeouts without a leader after which streams are ended, as in etcd. */
  private static final int PATIENCE = 3;

  /**
   * Time after which a client that reads nothing loses its stream, if other streams need the
   * memory.
   */
  private static final long STUCK_MILLIS = 20_000;

  private static final long DISMISS_MILLIS = 200;

  /** An open stream. It can be ended on any thread, and several times. */
  interface Stream {
    void end(ApiError error);

    /** Ends what the client of the stream may no longer get. */
    default void checkRights() {}

    /** Whether the stream ends soon by itself. Such a stream is not ended when the node stops. */
    default boolean brief() {
      return false;
    }

    /**
     * Ends the stream if it holds memory that others need, and its client has read nothing since
     * the last call.
     *
     * @param starved whether watches wait for memory
     */
    default void endIfStuck(boolean starved) {}
  }

  private final Node node;

  /** The open streams, and whether each requires a leader. */
  private final Map<Stream, Boolean> streams = new ConcurrentHashMap<>();

  private volatile boolean stopped;
  private int leaderless;

  public OpenStreams(Node node, Duration electionTimeout, ScheduledExecutorService timer) {
    this.node = node;
    PeriodicTask.start(timer, electionTimeout.toMillis(), "The watch over leadership", this::look);
    PeriodicTask.start(timer, STUCK_MILLIS, "The check for slow readers", this::endStuck);
    PeriodicTask.start(timer, DISMISS_MILLIS, "The dismissal of clients", this::dismissIfRemoved);
  }

  /** Behind a load balancer, a client would otherwise stay here until its leases have expired. */
  private void dismissIfRemoved() {
    if (node.state() == NodeState.REMOVED) {
      ClientDrain.PROCESS.dismissAtOnce();
    }
  }

  public void add(Stream stream, boolean needsLeader) {
    streams.put(stream, needsLeader);
    if (stopped) {
      stop(stream);
    }
  }

  public void remove(Stream stream) {
    streams.remove(stream);
  }

  /**
   * Ends the stream of the call that is beginning when its client is sent away.
   *
   * @return takes that back
   */
  public static Runnable endOnDrain(Stream stream) {
    return GrpcConnection.of(GrpcStream.current().channel())
        .map(connection -> connection.addStream(() -> stream.end(ApiError.MOVED)))
        .orElse(() -> {});
  }

  /** Ends all streams except the brief ones, also those that are opened later. */
  public void stop() {
    stopped = true;
    streams.keySet().forEach(OpenStreams::stop);
  }

  private static void stop(Stream stream) {
    if (!stream.brief()) {
      stream.end(ApiError.STOPPED);
    }
  }

  private void endStuck() {
    var member = node.member();
    boolean starved = member.isPresent() && member.get().watches().starved();
    streams.keySet().forEach(stream -> stream.endIfStuck(starved));
  }

  private void look() {
    streams.keySet().forEach(Stream::checkRights);
    var replica = node.member().map(LocalMember::replica);
    if (replica
        .filter(r -> r.status().leader() != 0 && !r.diskTrouble().leftBehind())
        .isPresent()) {
      leaderless = 0;
    } else if (++leaderless >= PATIENCE) {
      streams.forEach(
          (stream, needsLeader) -> {
            if (needsLeader) {
              stream.end(ApiError.NO_LEADER);
            }
          });
    }
  }
}
