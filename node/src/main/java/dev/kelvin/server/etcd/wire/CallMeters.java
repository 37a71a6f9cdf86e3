package dev.kelvin.server.etcd.wire;

import dev.kelvin.meter.Histogram;
import dev.kelvin.transport.CallTraces;
import io.grpc.Metadata;
import io.grpc.MethodDescriptor;
import io.grpc.ServerServiceDefinition;
import io.grpc.ServerStreamTracer;
import io.grpc.Status;
import java.util.Arrays;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.atomic.LongAdder;

/** Counts calls, messages and bytes of the client port, by method. etcd has the same metrics. */
public final class CallMeters extends ServerStreamTracer.Factory {
  /** The metrics of one method. */
  public static final class Method {
    private final MethodDescriptor<?, ?> descriptor;
    private final LongAdder started = new LongAdder();
    private final LongAdder received = new LongAdder();
    private final LongAdder sent = new LongAdder();
    private final LongAdder[] handled = new LongAdder[Status.Code.values().length];

    /** From 5 ms on, the default buckets of the Prometheus client for Go, which etcd uses. */
    private final Histogram seconds =
        new Histogram(
            .0001, .00025, .0005, .001, .0025, .005, .01, .025, .05, .1, .25, .5, 1, 2.5, 5, 10);

    private Method(MethodDescriptor<?, ?> descriptor) {
      this.descriptor = descriptor;
      Arrays.setAll(handled, _ -> new LongAdder());
    }

    /** Full name of the service. */
    public String service() {
      return descriptor.getServiceName();
    }

    /** Name of the method, without that of the service. */
    public String name() {
      return descriptor.getBareMethodName();
    }

    public MethodDescriptor.MethodType type() {
      return descriptor.getType();
    }

    public long started() {
      return started.sum();
    }

    /** Number of messages from clients. */
    public long received() {
      return received.sum();
    }

    /** Number of messages to clients. */
    public long sent() {
      return sent.sum();
    }

    /** Number of calls that ended with this code. */
    public long handled(Status.Code code) {
      return handled[code.value()].sum();
    }

    /** Durations of unary calls, from arrival to end. */
    public Histogram seconds() {
      return seconds;
    }
  }

  private final Map<MethodDescriptor<?, ?>, Method> methods = new ConcurrentHashMap<>();
  private final LongAdder receivedBytes = new LongAdder();
  private final LongAdder sentBytes = new LongAdder();

  /**
   * Counts the calls of this service from now on. Calls of services that were not added are not
   * counted.
   */
  public void add(ServerServiceDefinition service) {
    for (var method : service.getMethods()) {
      var descriptor = method.getMethodDescriptor();
      methods.put(descriptor, new Method(descriptor));
    }
  }

  /**
   * Returns the metrics of a method, by its full name.
   *
   * @throws IllegalArgumentException if its service was not added
   */
  public Method method(String fullName) {
    return methods.values().stream()
        .filter(method -> method.descriptor.getFullMethodName().equals(fullName))
        .findAny()
        .orElseThrow(() -> new IllegalArgumentException("no such method: " + fullName));
  }

  /** Counts the start of a unary call that grpc-java does not handle, and its request. */
  void begun(Method method, int bytes) {
    method.started.increment();
    method.received.increment();
    receivedBytes.add(bytes);
  }

  /** Counts the response of such a call, and its end. */
  void answered(Method method, int bytes, long begin) {
    method.sent.increment();
    sentBytes.add(bytes);
    ended(method, Status.Code.OK, begin);
  }

  /**
   * Counts the end of such a call.
   *
   * @param begin when the call arrived, by {@link System#nanoTime}
   */
  void ended(Method method, Status.Code code, long begin) {
    method.handled[code.value()].increment();
    method.seconds.recordSince(begin);
  }

  /** All methods, ordered by service and name. */
  public List<Method> methods() {
    return methods.values().stream()
        .sorted(Comparator.comparing(Method::service).thenComparing(Method::name))
        .toList();
  }

  /** Bytes of messages from clients, uncompressed. */
  public long receivedBytes() {
    return receivedBytes.sum();
  }

  /** Bytes of messages to clients, uncompressed. */
  public long sentBytes() {
    return sentBytes.sum();
  }

  @Override
  public ServerStreamTracer newServerStreamTracer(String fullMethodName, Metadata headers) {
    var tracer = new Tracer(GrpcStream.current(), headers);
    GrpcStream.current().tracer(tracer);
    return tracer;
  }

  /** Counts one call that grpc-java handles. */
  final class Tracer extends ServerStreamTracer {
    private final long begin = System.nanoTime();
    private final GrpcStream stream;
    private Method method;

    /** Null once the call has started. */
    private Metadata headers;

    private Tracer(GrpcStream stream, Metadata headers) {
      this.stream = stream;
      this.headers = headers;
    }

    @Override
    public void serverCallStarted(ServerCallInfo<?, ?> call) {
      method = methods.get(call.getMethodDescriptor());
      if (method != null) {
        method.started.increment();
        var trace = Callers.trace(stream.channel(), method.descriptor.getFullMethodName(), headers);
        stream.trace(method.type() == MethodDescriptor.MethodType.UNARY ? trace : trace.asStream());
      }
      headers = null;
    }

    @Override
    public void inboundMessageRead(int number, long wireSize, long size) {
      if (method != null) {
        method.received.increment();
        stream.trace().received(1, 0);
      }
    }

    @Override
    public void inboundUncompressedSize(long bytes) {
      if (method != null) {
        receivedBytes.add(bytes);
        stream.trace().received(0, bytes);
      }
    }

    @Override
    public void outboundMessageSent(int number, long wireSize, long size) {
      sent(1, size);
    }

    /** Counts a response that grpc-java does not know of, and the end of its call. */
    void answered(int bytes) {
      sent(1, bytes);
      streamClosed(Status.OK);
      method = null;
    }

    void sent(int messages, long bytes) {
      if (method != null) {
        method.sent.add(messages);
        stream.trace().sent(bytes);
        sentBytes.add(bytes);
      }
    }

    @Override
    public void streamClosed(Status status) {
      if (method != null) {
        // grpc-java calls a broken connection unavailable, but the node has not failed.
        var code =
            status.isOk() || stream.channel().isActive() ? status.getCode() : Status.Code.CANCELLED;
        CallTraces.end(stream.trace(), code, status.getDescription());
        method.handled[code.value()].increment();
        if (method.type() == MethodDescriptor.MethodType.UNARY) {
          method.seconds.recordSince(begin);
        }
      }
    }
  }
}
