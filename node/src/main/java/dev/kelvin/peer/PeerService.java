package dev.kelvin.peer;

import dev.kelvin.error.ApiError;
import dev.kelvin.proto.peer.Hello;
import dev.kelvin.proto.peer.Outgoing;
import dev.kelvin.proto.peer.PeerGrpc;
import dev.kelvin.proto.peer.PingRequest;
import dev.kelvin.proto.peer.PingResponse;
import dev.kelvin.proto.peer.SnapshotAnswer;
import dev.kelvin.proto.peer.SnapshotPart;
import dev.kelvin.proto.peer.Welcome;
import io.grpc.Status;
import io.grpc.stub.ServerCallStreamObserver;
import io.grpc.stub.StreamObserver;
import java.time.Duration;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.ScheduledExecutorService;
import java.util.function.Consumer;
import java.util.function.Supplier;
import org.jboss.logging.Logger;

/**
 * Receives messages and snapshots from other members, over gRPC on the peer port. A subclass
 * handles requests to join.
 */
public abstract class PeerService extends PeerGrpc.PeerImplBase {
  private static final Logger LOG = Logger.getLogger("kelvin.member");

  /** How long a partial snapshot is kept without a stream. */
  private static final Duration KEEP = Duration.ofSeconds(60);

  private final MessageDelivery delivery;
  private final Supplier<GrpcTransport> transport;
  private final SnapshotInbox inbox;
  private final PeerMeters meters;

  /** The members whose refusal is in the log. */
  private final Set<Long> tooOld = ConcurrentHashMap.newKeySet();

  /**
   * @param transport returns null while this node is not a member
   * @param freshPath returns a new path for an incoming snapshot
   * @param discard deletes the files at such a path
   * @param disk writes snapshots, one task at a time, so that the event loop does not block
   * @param meters the meters of the sending members
   */
  protected PeerService(
      MessageDelivery delivery,
      Supplier<GrpcTransport> transport,
      Supplier<String> freshPath,
      Consumer<String> discard,
      ScheduledExecutorService disk,
      PeerMeters meters) {
    this.meters = meters;
    this.delivery = delivery;
    this.transport = transport;
    var place =
        new SnapshotInbox.Place() {
          @Override
          public String fresh() {
            return freshPath.get();
          }

          @Override
          public void discard(String path) {
            discard.accept(path);
          }
        };
    this.inbox = new SnapshotInbox(this::greet, delivery.receiver(), place, disk, KEEP);
  }

  private HelloResult greet(Hello hello) {
    var remote = new PeerIdentity(hello.getClusterId(), hello.getFrom(), hello.getIncarnation());
    int format = Math.min(hello.getMaxFormat(), MessageCodec.MAX_VERSION);
    Status refusal = null;
    // A member that was removed, or whose cluster was recovered, must learn that without a proof.
    var reason =
        delivery.gate().refuse(remote, hello.getTo()).or(() -> delivery.proofs().refuse(hello));
    if (reason.isPresent()) {
      refusal = reason.get();
    } else if (format < MessageCodec.MIN_VERSION) {
      refusal = Status.FAILED_PRECONDITION.withDescription(ApiError.RELEASE_TOO_OLD.text());
      if (tooOld.add(hello.getFrom())) {
        LOG.warnf("member %016x is refused: %s", hello.getFrom(), refusal.getDescription());
      }
    } else if (format < hello.getMinFormat()) {
      refusal =
          Status.FAILED_PRECONDITION.withDescription(
              "no common peer message format: the sender writes %d to %d, this node reads %d to %d"
                  .formatted(
                      hello.getMinFormat(),
                      hello.getMaxFormat(),
                      MessageCodec.MIN_VERSION,
                      MessageCodec.MAX_VERSION));
    } else if (delivery.receiver().get() == null) {
      refusal = Status.UNAVAILABLE.withDescription("this node is not a member yet");
    }
    return new HelloResult(remote, hello.getTo(), format, refusal);
  }

  @Override
  public StreamObserver<Outgoing> messages(StreamObserver<Welcome> answers) {
    return new AcceptedStream(
        (ServerCallStreamObserver<Welcome>) answers, this::greet, delivery, transport, meters);
  }

  @Override
  public void ping(PingRequest request, StreamObserver<PingResponse> answer) {
    answer.onNext(PingResponse.newBuilder().setTimeMillis(System.currentTimeMillis()).build());
    answer.onCompleted();
  }

  @Override
  public StreamObserver<SnapshotPart> sendSnapshot(StreamObserver<SnapshotAnswer> answer) {
    var incoming = inbox.open(answer);
    return new StreamObserver<>() {
      private PeerMeter meter;

      @Override
      public void onNext(SnapshotPart part) {
        if (part.hasHead()) {
          var greeting = greet(part.getHead().getHello());
          meter = greeting.refusal() == null ? meters.of(greeting.remote().member()) : null;
        } else if (part.hasChunk() && meter != null) {
          meter.received(part.getChunk().getData().size());
        }
        incoming.onNext(part);
      }

      @Override
      public void onError(Throwable error) {
        if (meter != null) {
          meter.receiveFailed();
        }
        incoming.onError(error);
      }

      @Override
      public void onCompleted() {
        incoming.onCompleted();
      }
    };
  }
}
