package dev.kelvin.peer;

import com.google.protobuf.ByteString;
import dev.kelvin.proto.peer.Hello;
import dev.kelvin.proto.peer.Outgoing;
import dev.kelvin.proto.peer.Stamps;
import dev.kelvin.proto.peer.Welcome;
import io.grpc.Status;
import io.grpc.stub.ServerCallStreamObserver;
import io.grpc.stub.StreamObserver;
import java.net.InetSocketAddress;
import java.util.Optional;
import java.util.function.Function;
import java.util.function.Supplier;

/**
 * A message stream that another member opened. This member can send frames back on it. Used only on
 * the transport's event loop.
 */
final class AcceptedStream implements StreamObserver<Outgoing>, FrameStream {
  private final ServerCallStreamObserver<Welcome> answers;
  private final Function<Hello, HelloResult> greet;
  private final MessageDelivery delivery;
  private final Supplier<GrpcTransport> transport;
  private final PeerMeters meters;
  private final InetSocketAddress origin = CallOrigin.ofCall();

  /** Null until a Hello was accepted. */
  private HelloResult greeting;

  private Optional<DirectStream> direct = Optional.empty();
  private PeerMeter meter;
  private boolean open = true;
  private Runnable changed = () -> {};

  AcceptedStream(
      ServerCallStreamObserver<Welcome> answers,
      Function<Hello, HelloResult> greet,
      MessageDelivery delivery,
      Supplier<GrpcTransport> transport,
      PeerMeters meters) {
    this.answers = answers;
    this.greet = greet;
    this.delivery = delivery;
    this.transport = transport;
    this.meters = meters;
    answers.setOnReadyHandler(() -> changed.run());
  }

  @Override
  public void onNext(Outgoing part) {
    if (!open) {
      return;
    }
    if (greeting == null) {
      hello(part.getHello());
    } else {
      delivery
          .deliver(greeting.remote(), greeting.to(), part.getFrame(), part.getStamps(), meter)
          .ifPresent(
              why -> {
                meter.receiveFailed();
                end(why);
              });
    }
  }

  private void hello(Hello hello) {
    var answer = greet.apply(hello);
    if (answer.refusal() != null) {
      end(answer.refusal());
      return;
    }
    greeting = answer;
    meter = meters.of(hello.getFrom());
    direct = DirectStreams.reading();
    direct.ifPresent(stream -> stream.receive(Outgoing.parser(), this::onNext));
    answers.onNext(
        Welcome.newBuilder()
            .setFormat(answer.format())
            .setIncarnation(delivery.gate().incarnation())
            .build());
    var running = transport.get();
    if (running != null) {
      running.met(hello.getFrom(), hello.getPeerUrl(), origin, this);
    }
  }

  /** Sets an action that runs when the stream can take more frames, and when it has ended. */
  void whenChanged(Runnable action) {
    changed = action;
  }

  boolean isOpen() {
    return open;
  }

  @Override
  public boolean isReady() {
    return open && answers.isReady();
  }

  @Override
  public int format() {
    return greeting.format();
  }

  @Override
  public void send(ByteString frame, Stamps stamps) {
    var message = Welcome.newBuilder().setFrame(frame).setStamps(stamps).build();
    direct.ifPresentOrElse(to -> to.send(message, answers::onNext), () -> answers.onNext(message));
  }

  void end(Status why) {
    if (open) {
      open = false;
      answers.onError(why.asException());
      changed.run();
    }
  }

  @Override
  public void onError(Throwable error) {
    if (open) {
      if (meter != null) {
        meter.receiveFailed();
      }
      lost();
    }
  }

  @Override
  public void onCompleted() {
    if (open) {
      answers.onCompleted();
      lost();
    }
  }

  private void lost() {
    open = false;
    changed.run();
    var receiver = delivery.receiver().get();
    if (greeting != null && receiver != null) {
      receiver.unreachable(greeting.remote().member());
    }
  }
}
