package dev.kelvin.server.etcd.wire;

import com.google.protobuf.ByteString;
import dev.kelvin.memory.Plans;
import dev.kelvin.owner.Owner;
import dev.kelvin.proto.etcdserverpb.KVGrpc;
import dev.kelvin.proto.etcdserverpb.PutRequest;
import dev.kelvin.proto.etcdserverpb.WatchGrpc;
import dev.kelvin.server.FakeNode;
import dev.kelvin.server.call.Exchange;
import dev.kelvin.store.model.Outcome;
import io.grpc.ManagedChannel;
import io.grpc.Metadata;
import io.grpc.Server;
import io.grpc.ServerCall;
import io.grpc.ServerCallHandler;
import io.grpc.netty.NettyChannelBuilder;
import io.grpc.netty.NettyServerBuilder;
import io.netty.channel.nio.NioEventLoopGroup;
import io.netty.channel.socket.nio.NioServerSocketChannel;
import java.net.InetSocketAddress;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.concurrent.ArrayBlockingQueue;
import java.util.concurrent.BlockingQueue;
import java.util.concurrent.LinkedBlockingQueue;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;

/**
 * A server and a client of grpc-java. The server answers Put with revision 1 if it takes the call
 * directly, and with revision 2 if grpc-java takes it.
 */
public abstract class DirectCallsFixture {
  static final long DIRECT = 1;
  static final long BY_GRPC = 2;
  public static final String PUT = KVGrpc.SERVICE_NAME + "/Put";
  public static final String WATCH = "/" + WatchGrpc.SERVICE_NAME + "/Watch";
  public static final int PATIENCE_SECONDS = 10;
  static final int MAX_UPLOADS = 1_500_000;

  public NioEventLoopGroup loops;
  public final CallMeters meters = new CallMeters();
  final BlockingQueue<String> logLines = new LinkedBlockingQueue<>();

  /** Calls that a handler has received and not answered. */
  final BlockingQueue<Exchange> held = new ArrayBlockingQueue<>(1);

  public volatile Call.Method direct =
      (request, exchange) -> exchange.done(new Outcome.PutDone(DIRECT));
  volatile Call.Method byGrpc = (request, exchange) -> exchange.done(new Outcome.PutDone(BY_GRPC));
  public volatile ServerCallHandler<byte[], byte[]> watch = (call, _) -> new Echo(call);
  Duration uploadPatience = Duration.ofHours(1);
  public Server server;
  public ManagedChannel channel;

  @BeforeEach
  void start() throws Exception {
    loops = new NioEventLoopGroup(1);
    var answers = new ResponseEncoder(new FakeNode());
    Call.Method put = (request, exchange) -> byGrpc.handle(request, exchange);
    var service =
        RawService.bind(
            KVGrpc.getServiceDescriptor(),
            Map.of("Put", put),
            Map.of(),
            answers,
            new EventLoops(loops));
    meters.add(service);
    var streams =
        RawService.bind(
            WatchGrpc.getServiceDescriptor(),
            Map.of(),
            Map.of("Watch", (call, headers) -> watch.startCall(call, headers)),
            answers,
            new EventLoops(loops));
    meters.add(streams);
    var memory = Plans.fixed(MAX_UPLOADS);
    var uploads = new UploadMemory(memory, _ -> memory, uploadPatience, List.of(service, streams));
    var negotiator =
        DirectCalls.negotiator(
            Map.of(PUT, (request, exchange) -> direct.handle(request, exchange)),
            uploads,
            _ -> Owner.MEMBER,
            answers,
            meters,
            new ClientErrorLog(System::nanoTime, logLines::add));
    server =
        negotiator
            .installIn(NettyServerBuilder.forAddress(new InetSocketAddress("127.0.0.1", 0)))
            .channelType(NioServerSocketChannel.class)
            .bossEventLoopGroup(loops)
            .workerEventLoopGroup(loops)
            .directExecutor()
            .addService(service)
            .addService(streams)
            .addStreamTracerFactory(meters)
            .addStreamTracerFactory(uploads)
            .permitKeepAliveTime(1, TimeUnit.HOURS)
            .build()
            .start();
    channel = channel(true);
  }

  /** A stream that answers each message with the same message while the client reads. */
  private static final class Echo extends ServerCall.Listener<byte[]> {
    private final ServerCall<byte[], byte[]> call;
    private boolean begun;

    Echo(ServerCall<byte[], byte[]> call) {
      this.call = call;
      call.request(1);
    }

    @Override
    public void onMessage(byte[] message) {
      if (!begun) {
        begun = true;
        call.sendHeaders(new Metadata());
      }
      call.sendMessage(message);
      if (call.isReady()) {
        call.request(1);
      }
    }

    @Override
    public void onReady() {
      call.request(1);
    }
  }

  ManagedChannel channel(boolean triesAgain) {
    var builder =
        NettyChannelBuilder.forAddress("127.0.0.1", server.getPort())
            .usePlaintext()
            // The window is small, so large responses have to wait for it.
            .flowControlWindow(65_535);
    return (triesAgain ? builder.enableRetry() : builder.disableRetry()).build();
  }

  @AfterEach
  void stop() throws Exception {
    channel.shutdownNow();
    server.shutdownNow().awaitTermination(PATIENCE_SECONDS, TimeUnit.SECONDS);
    loops.shutdownGracefully(0, 1, TimeUnit.SECONDS).sync();
  }

  KVGrpc.KVBlockingStub stub() {
    return KVGrpc.newBlockingStub(channel).withDeadlineAfter(PATIENCE_SECONDS, TimeUnit.SECONDS);
  }

  public static PutRequest put(int valueBytes) {
    return PutRequest.newBuilder()
        .setKey(ByteString.copyFromUtf8("k"))
        .setValue(ByteString.copyFrom(new byte[valueBytes]))
        .build();
  }
}
