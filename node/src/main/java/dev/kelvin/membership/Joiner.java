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
import io.grpc.StatusRuntimeException;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.TimeUnit;
import java.util.function.Consumer;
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
  private static final long FIRST_PAUSE_MILLIS = 250;

  /** A node can wait for days until somebody removes the member whose address it has. */
  private static final long MAX_PAUSE_MILLIS = 1_000;

  private final Supplier<JoinRequest> request;
  private final Consumer<JoinResponse> joined;
  private final Runnable removed;
  private final PeerChannels channels;
  private final CountDownLatch stopped = new CountDownLatch(1);
  private final Map<PeerAddress, String> lastSaid = new HashMap<>();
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
    long pauseMillis = FIRST_PAUSE_MILLIS;
    while (!askAll() && !stopped.await(pauseMillis, TimeUnit.MILLISECONDS)) {
      pauseMillis = Math.min(2 * pauseMillis, MAX_PAUSE_MILLIS);
    }
  }

  /** Asks one member after the other. Returns whether this node has joined. */
  private boolean askAll() throws InterruptedException {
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

  private JoinResponse ask(PeerAddress member, PeerCredentials shown) throws InterruptedException {
    var channel = channels.to(member).build();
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
    } finally {
      channel.shutdownNow();
      channel.awaitTermination(1, TimeUnit.SECONDS);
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
