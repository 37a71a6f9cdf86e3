package dev.kelvin.membership;

import dev.kelvin.datadir.DiskFullException;
import dev.kelvin.error.ApiError;
import dev.kelvin.peer.PeerAddress;
import dev.kelvin.peer.PeerChannels;
import dev.kelvin.peer.PeerCredentials;
import dev.kelvin.proto.peer.JoinRequest;
import dev.kelvin.proto.peer.JoinResponse;
import dev.kelvin.proto.peer.PeerGrpc;
import dev.kelvin.tls.ChannelSecurity;
import io.grpc.ConnectivityState;
import io.grpc.ManagedChannel;
import io.grpc.StatusRuntimeException;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.TimeUnit;
import java.util.function.Consumer;
import java.util.function.Predicate;
import java.util.function.Supplier;
import org.jboss.logging.Logger;

/**
 * Asks members to admit this node, one after the other, until one does. The request can be
 * repeated, because the cluster recognizes the incarnation of this data directory. On the member's
 * side, {@link JoinService} answers.
 */
public final class Joiner implements AutoCloseable {
  private static final Logger LOG = Logger.getLogger("kelvin.member");
  private static final long ANSWER_SECONDS = 10;

  /** Members that start together soon admit each other. So the first rounds follow quickly. */
  private static final int QUICK_ROUNDS = 20;

  private static final long QUICK_PAUSE_MILLIS = 100;

  /** A node can wait for days until somebody removes the member whose address it has. */
  private static final long PAUSE_MILLIS = 1_000;

  private final Supplier<JoinRequest> request;
  private final Consumer<JoinResponse> joined;
  private final Runnable removed;
  private final PeerChannels channels;
  private final CountDownLatch stopped = new CountDownLatch(1);
  private final Map<PeerAddress, String> lastSaid = new HashMap<>();

  /** Kept during the quick rounds, to save handshakes. Later, a name may lead to another node. */
  private final Map<PeerAddress, ManagedChannel> connections = new HashMap<>();

  private List<PeerAddress> members;
  private PeerCredentials credentials;
  private volatile String refusal = "";

  /**
   * @param request makes the request, which can change between two attempts
   * @param joined called with the answer of the member that admits this node. If it throws a {@link
   *     DiskFullException}, this node asks again.
   * @param removed called if the cluster has admitted this node and removed it again before the
   *     node learned of it. The cluster never admits the same incarnation twice.
   */
  public Joiner(
      List<PeerAddress> members,
      PeerCredentials credentials,
      Supplier<JoinRequest> request,
      Consumer<JoinResponse> joined,
      Runnable removed,
      PeerChannels channels) {
    this.request = request;
    this.joined = joined;
    this.removed = removed;
    this.channels = channels;
    members(members, credentials);
  }

  /** Asks these members from now on. */
  public synchronized void members(List<PeerAddress> others, PeerCredentials shown) {
    credentials = shown;
    members = others.stream().flatMap(member -> channels.ways(member).stream()).toList();
  }

  public void start(Consumer<RuntimeException> failed) {
    Thread.ofPlatform()
        .name("kelvin-join")
        .daemon()
        .start(
            () -> {
              try {
                run();
              } catch (InterruptedException e) {
                Thread.currentThread().interrupt();
              } catch (RuntimeException e) {
                failed.accept(e);
              }
            });
  }

  private void run() throws InterruptedException {
    try {
      for (long round = 1; !askAll(); round++) {
        boolean quick = round < QUICK_ROUNDS;
        disconnect(channel -> !quick || channel.getState(false) != ConnectivityState.READY);
        if (stopped.await(quick ? QUICK_PAUSE_MILLIS : PAUSE_MILLIS, TimeUnit.MILLISECONDS)) {
          return;
        }
      }
    } finally {
      disconnect(_ -> true);
    }
  }

  private void disconnect(Predicate<ManagedChannel> unwanted) {
    connections.values().stream().filter(unwanted).forEach(ManagedChannel::shutdownNow);
    connections.values().removeIf(ManagedChannel::isShutdown);
  }

  /** Asks one member after the other. Returns whether this node has joined. */
  private boolean askAll() {
    List<PeerAddress> asked;
    PeerCredentials shown;
    // Credentials must reach only the addresses that came with them.
    synchronized (this) {
      asked = members;
      shown = credentials;
    }
    for (var member : asked) {
      var response = ask(member, shown);
      if (response != null) {
        return enter(member, response);
      }
    }
    return false;
  }

  /** Returns false if the disk has no space for a new member now. */
  private boolean enter(PeerAddress member, JoinResponse response) {
    try {
      joined.accept(response);
      return true;
    } catch (DiskFullException e) {
      refusal = e.getMessage();
      say(member, member + " lets this node in; asking again until the disk has space");
      return false;
    }
  }

  private JoinResponse ask(PeerAddress member, PeerCredentials shown) {
    var channel = connections.computeIfAbsent(member, to -> channels.to(to).build());
    try {
      return shown
          .attachTo(PeerGrpc.newBlockingStub(channel))
          .withDeadlineAfter(ANSWER_SECONDS, TimeUnit.SECONDS)
          .join(request.get());
    } catch (StatusRuntimeException e) {
      var status = e.getStatus();
      refusal =
          member
              + " did not let this node in: "
              + ChannelSecurity.reason(status)
              + (PeerChannels.isClosedAtOnce(status) ? " (is --peer-cert-file missing?)" : "");
      if (ApiError.MEMBER_EXISTS.text().equals(status.getDescription())) {
        try {
          removed.run();
        } catch (DiskFullException full) {
          refusal = full.getMessage();
        }
      }
      say(member, refusal + "; asking again");
      return null;
    }
  }

  /** The last refusal or failure; empty if there was none. */
  public String refusal() {
    return refusal;
  }

  /** Logs a line about a member, unless it was the last one logged about it. */
  private void say(PeerAddress member, String line) {
    if (!line.equals(lastSaid.put(member, line))) {
      LOG.warn(line);
    }
  }

  @Override
  public void close() {
    stopped.countDown();
  }
}
