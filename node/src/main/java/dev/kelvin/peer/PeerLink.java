package dev.kelvin.peer;

import com.google.protobuf.ByteString;
import dev.kelvin.proto.peer.Hello;
import dev.kelvin.proto.peer.Outgoing;
import dev.kelvin.proto.peer.PeerGrpc;
import dev.kelvin.proto.peer.PingRequest;
import dev.kelvin.proto.peer.PingResponse;
import dev.kelvin.proto.peer.Stamps;
import dev.kelvin.proto.peer.Welcome;
import io.grpc.CallOptions;
import io.grpc.ClientCall;
import io.grpc.ManagedChannel;
import io.grpc.Metadata;
import io.grpc.Status;
import io.netty.channel.EventLoop;
import java.util.ArrayList;
import java.util.concurrent.ThreadLocalRandom;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.concurrent.atomic.AtomicLong;
import java.util.function.Consumer;
import org.jctools.queues.MpscArrayQueue;

/**
 * Sends messages to one member. It opens a stream to the member, and opens it again, with backoff,
 * when it breaks. It can also use the stream that the other member opened.
 *
 * <p>The methods can be called on any thread. The work is done on one event loop.
 */
final class PeerLink {
  private static final int MAX_MESSAGES = 4096;
  private static final long MAX_BYTES = 64L << 20;
  private static final int MAX_FRAME_BYTES = 1 << 20;
  private static final String LEFT =
      "it stops, or does not count this node among the members any more";
  private static final String MOVED = "it connects again, to another address of this node";
  private static final String ENDED = "it has ended the stream, for example because it stops";
  private static final long FIRST_BACKOFF_MILLIS = 10;
  private static final long MAX_BACKOFF_MILLIS = 1000;

  /** The same interval as in etcd. */
  private static final long PROBE_SECONDS = 4;

  private final Hello hello;
  private final ManagedChannel channel;
  private final EventLoop loop;
  private final MessageDelivery delivery;
  private final Consumer<Status> broken;
  private final PeerMeter meter;
  private final PeerClocks clocks;
  private final MpscArrayQueue<PeerMessage> queue = new MpscArrayQueue<>(MAX_MESSAGES);
  private final AtomicLong queuedBytes = new AtomicLong();
  private final AtomicBoolean drainDue = new AtomicBoolean();
  private ClientCall<Outgoing, Welcome> call;

  /** The stream that this node opened; null until the Welcome has arrived. */
  private FrameStream opened;

  /** The identity of the member that sent the Welcome. */
  private PeerIdentity other;

  /** The newest stream that the other member opened. It may have ended. */
  private AcceptedStream accepted;

  /** Whether {@link #accepted} is newer than {@link #opened}. */
  private boolean acceptedLast;

  private boolean closed;

  /** Whether this attempt answers a challenge. The next one waits, whatever the answer is. */
  private boolean challenged;

  private long backoffMillis = FIRST_BACKOFF_MILLIS;

  /**
   * @param delivery receives the frames that come back on this node's stream
   * @param broken called on the event loop each time this node's stream ends or cannot be opened
   */
  PeerLink(
      Hello hello,
      ManagedChannel channel,
      EventLoop loop,
      MessageDelivery delivery,
      Consumer<Status> broken,
      PeerMeters meters) {
    meter = meters.of(hello.getTo());
    clocks = meters.clocks();
    this.hello = hello;
    this.channel = channel;
    this.loop = loop;
    this.delivery = delivery;
    this.broken = broken;
  }

  long roundTripMicros() {
    return meter.distance.roundTripMicros();
  }

  void start() {
    loop.execute(this::connect);
  }

  /**
   * Sends a message later on the event loop. Drops it if too many messages or bytes are waiting.
   */
  void send(PeerMessage message) {
    int size = MessageCodec.size(message);
    if (queuedBytes.addAndGet(size) > MAX_BYTES || !queue.offer(message)) {
      queuedBytes.addAndGet(-size);
      meter.sendFailed();
      return;
    }
    if (drainDue.compareAndSet(false, true)) {
      loop.execute(this::drain);
    }
  }

  /**
   * @param replaced whether a link to another address of the member takes over
   */
  void close(boolean replaced) {
    loop.execute(
        () -> {
          closed = true;
          meter.connected(false);
          if (!replaced) {
            clocks.forget(hello.getTo());
          }
          if (call != null) {
            call.cancel("member gone or node stopping", null);
          }
          if (accepted != null) {
            accepted.end(Status.UNAVAILABLE.withDescription(replaced ? MOVED : LEFT));
          }
          channel.shutdownNow();
        });
  }

  /** Takes over a stream that the other member opened and on which it reads frames. */
  void accepted(AcceptedStream stream) {
    loop.execute(
        () -> {
          if (closed) {
            stream.end(Status.UNAVAILABLE.withDescription(LEFT));
            return;
          }
          var before = accepted;
          accepted = stream;
          acceptedLast = true;
          meter.distance.reset();
          stream.whenChanged(this::changed);
          changed();
          if (before != null) {
            // The older stream belongs to a process or connection that is gone. This node has not
            // noticed that yet.
            before.end(Status.UNAVAILABLE.withDescription("there is a newer stream"));
          }
        });
  }

  /**
   * Chooses the newest stream, because it certainly leads to the process that runs now. Both
   * members choose the same one, unless the two streams were opened at the same moment. So TCP
   * acknowledgements travel in the same packets as messages.
   */
  private FrameStream stream() {
    if (accepted == null || !accepted.isOpen()) {
      return opened;
    }
    return opened == null || acceptedLast ? accepted : opened;
  }

  private void changed() {
    if (!closed) {
      meter.connected(stream() != null);
      drain();
    }
  }

  private void connect() {
    if (closed) {
      return;
    }
    var attempt = channel.newCall(PeerGrpc.getMessagesMethod(), CallOptions.DEFAULT);
    call = attempt;
    attempt.start(
        new ClientCall.Listener<>() {
          @Override
          public void onMessage(Welcome message) {
            if (attempt != call) {
              return;
            }
            attempt.request(1);
            if (opened == null) {
              welcome(attempt, message);
            } else {
              receive(message);
            }
          }

          @Override
          public void onReady() {
            drain();
          }

          @Override
          public void onClose(Status status, Metadata trailers) {
            loop.execute(() -> closed(attempt, status));
          }
        },
        new Metadata());
    attempt.request(1);

    attempt.sendMessage(Outgoing.newBuilder().setHello(delivery.proofs().sign(hello)).build());
  }

  private void welcome(ClientCall<Outgoing, Welcome> stream, Welcome message) {
    other = new PeerIdentity(hello.getClusterId(), hello.getTo(), message.getIncarnation());
    var direct = DirectStreams.reading();
    direct.ifPresent(from -> from.receive(Welcome.parser(), this::receive));
    opened =
        new FrameStream() {
          @Override
          public boolean isReady() {
            return stream.isReady();
          }

          @Override
          public int format() {
            return message.getFormat();
          }

          @Override
          public void send(ByteString frame, Stamps stamps) {
            var part = Outgoing.newBuilder().setFrame(frame).setStamps(stamps).build();
            direct.ifPresentOrElse(
                to -> to.send(part, stream::sendMessage), () -> stream.sendMessage(part));
          }
        };
    acceptedLast = false;
    meter.distance.reset();
    backoffMillis = FIRST_BACKOFF_MILLIS;
    loop.execute(() -> probe(stream));
    changed();
  }

  private void receive(Welcome message) {
    // If the other member is not admitted any more, it gets the reason on the stream that it opens
    // itself.
    delivery
        .deliver(other, hello.getFrom(), message.getFrame(), message.getStamps(), meter)
        .ifPresent(_ -> meter.receiveFailed());
  }

  /**
   * Measures the round-trip time and the clock every {@link #PROBE_SECONDS} seconds while this
   * stream exists.
   */
  private void probe(ClientCall<Outgoing, Welcome> stream) {
    if (stream != call || closed) {
      return;
    }
    long begin = System.nanoTime();
    long askedMillis = System.currentTimeMillis();
    var ping =
        channel.newCall(
            PeerGrpc.getPingMethod(),
            CallOptions.DEFAULT.withDeadlineAfter(PROBE_SECONDS, TimeUnit.SECONDS));
    ping.start(
        new ClientCall.Listener<>() {
          @Override
          public void onMessage(PingResponse answer) {
            meter.roundTrips().recordSince(begin);
            if (!closed) {
              clocks.told(
                  hello.getTo(), askedMillis, answer.getTimeMillis(), System.currentTimeMillis());
            }
          }
        },
        new Metadata());
    ping.request(1);
    ping.sendMessage(PingRequest.getDefaultInstance());
    ping.halfClose();
    loop.schedule(() -> probe(stream), PROBE_SECONDS, TimeUnit.SECONDS);
  }

  private void closed(ClientCall<Outgoing, Welcome> attempt, Status status) {
    if (attempt != call || closed) {
      return;
    }
    boolean used = stream() == opened;
    call = null;
    if (opened == null && !challenged && delivery.proofs().learn(hello.getTo(), status)) {
      challenged = true;
      connect();
      return;
    }
    challenged = false;
    opened = null;
    meter.sendFailed();
    if (stream() == null) {
      // The waiting messages will be outdated when there is a stream again. The replica sends new
      // ones.
      for (var old = queue.poll(); old != null; old = queue.poll()) {
        queuedBytes.addAndGet(-MessageCodec.size(old));
      }
    }
    changed();
    var receiver = delivery.receiver().get();
    if (used && receiver != null) {
      receiver.unreachable(hello.getTo());
    }
    broken.accept(
        status.getCode() == Status.Code.CANCELLED ? status.withDescription(ENDED) : status);
    long wait = backoffMillis / 2 + ThreadLocalRandom.current().nextLong(backoffMillis / 2 + 1);
    backoffMillis = Math.min(backoffMillis * 2, MAX_BACKOFF_MILLIS);
    loop.schedule(
        () -> {
          // The channel has its own backoff of a second and more. Only the backoff of this class
          // applies.
          channel.resetConnectBackoff();
          connect();
        },
        wait,
        TimeUnit.MILLISECONDS);
  }

  private void drain() {
    drainDue.set(false);
    var stream = stream();
    while (stream != null && stream.isReady()) {
      var batch = new ArrayList<PeerMessage>();
      int bytes = 0;
      for (var next = queue.peek(); next != null; next = queue.peek()) {
        int size = MessageCodec.size(next);
        if (bytes > 0 && bytes + size > MAX_FRAME_BYTES) {
          break;
        }
        queue.poll();
        queuedBytes.addAndGet(-size);
        bytes += size;
        batch.add(next);
      }
      if (batch.isEmpty()) {
        return;
      }
      var frame = MessageCodec.encode(stream.format(), batch);
      meter.sent(frame.size());
      stream.send(frame, stamps());
    }
  }

  private Stamps stamps() {
    var stamps = meter.distance.stamp(System.nanoTime());
    var self = delivery.receiver().get();
    return self != null && self.isShortOfSpace()
        ? stamps.toBuilder().setShortOfSpace(true).build()
        : stamps;
  }
}
