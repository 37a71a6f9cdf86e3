package dev.kelvin.server.etcd.service;

import dev.kelvin.runtime.Node;
import dev.kelvin.server.LeaseRequests;
import dev.kelvin.server.RequestHandler;
import dev.kelvin.server.etcd.stream.OpenStreams;
import dev.kelvin.server.etcd.stream.StreamSettings;
import dev.kelvin.server.etcd.wire.Call;
import dev.kelvin.server.etcd.wire.EventLoops;
import dev.kelvin.server.etcd.wire.RawService;
import dev.kelvin.server.etcd.wire.ResponseEncoder;
import dev.kelvin.server.lock.LockWaiters;
import io.grpc.ServerCallHandler;
import io.grpc.ServerServiceDefinition;
import io.grpc.ServiceDescriptor;
import io.netty.channel.EventLoopGroup;
import io.netty.channel.nio.NioEventLoopGroup;
import io.netty.util.concurrent.DefaultThreadFactory;
import java.util.List;
import java.util.Map;
import java.util.concurrent.ConcurrentHashMap;
import org.jspecify.annotations.NullMarked;

/**
 * What the services of the client port share: its threads, the checks of requests, and the calls
 * that a stop has to end. {@link dev.kelvin.server.etcd.EtcdServer} stops the threads.
 */
@NullMarked
public final class ServiceContext {
  public final Node node;
  public final RequestHandler requests;
  public final StreamSettings streams;

  /** Accepts connections, and runs the timers. */
  public final EventLoopGroup acceptor =
      new NioEventLoopGroup(1, new DefaultThreadFactory("client-accept", true));

  public final EventLoopGroup workers;
  public final EventLoops eventLoops;
  public final ResponseEncoder answers;
  public final OpenStreams openStreams;
  public final LeaseRequests leases;
  public final LockWaiters lockWaiters;
  private final Map<String, Call.Method> unaryMethods = new ConcurrentHashMap<>();

  public ServiceContext(
      Node node, RequestHandler requests, StreamSettings streams, int eventLoopCount) {
    this.node = node;
    this.requests = requests;
    this.streams = streams;
    workers = new NioEventLoopGroup(eventLoopCount, new DefaultThreadFactory("client", true));
    // Netty starts a thread at its first use. If that failed, the node would seem to be ready.
    for (var group : List.of(acceptor, workers)) {
      group.forEach(loop -> loop.execute(() -> {}));
    }
    eventLoops = new EventLoops(workers);
    answers = new ResponseEncoder(node);
    openStreams = new OpenStreams(node, streams.electionTimeout(), acceptor);
    leases = new LeaseRequests(node, requests, streams.electionTimeout());
    lockWaiters = new LockWaiters(node, requests, leases, answers::header);
  }

  /** Binds the handlers of a service, as {@link RawService} describes it. */
  public ServerServiceDefinition bind(
      ServiceDescriptor service,
      Map<String, Call.Method> unary,
      Map<String, ServerCallHandler<byte[], byte[]>> streaming) {
    unary.forEach((name, method) -> unaryMethods.put(service.getName() + "/" + name, method));
    return RawService.bind(service, unary, streaming, answers, eventLoops);
  }

  /** Returns the handlers of all unary methods that were bound, by their full names. */
  public Map<String, Call.Method> unaryMethods() {
    return Map.copyOf(unaryMethods);
  }
}
