package dev.kelvin.server.cache;

import dev.kelvin.login.Caller;
import dev.kelvin.memory.MemoryPool;
import dev.kelvin.memory.Pool;
import dev.kelvin.runtime.Node;
import dev.kelvin.server.RequestHandler;
import dev.kelvin.transport.ClientAcceptor;
import dev.kelvin.transport.ClientConnection;
import dev.kelvin.transport.ClientConnections;
import dev.kelvin.transport.PortTls;
import io.netty.bootstrap.ServerBootstrap;
import io.netty.channel.AdaptiveRecvByteBufAllocator;
import io.netty.channel.Channel;
import io.netty.channel.ChannelInitializer;
import io.netty.channel.ChannelOption;
import io.netty.channel.WriteBufferWaterMark;
import io.netty.channel.group.ChannelGroup;
import io.netty.channel.group.DefaultChannelGroup;
import io.netty.channel.nio.NioEventLoopGroup;
import io.netty.channel.socket.SocketChannel;
import io.netty.channel.socket.nio.NioServerSocketChannel;
import io.netty.util.concurrent.DefaultThreadFactory;
import io.netty.util.concurrent.GlobalEventExecutor;
import java.net.InetSocketAddress;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.TimeUnit;
import java.util.function.Function;

/** Opens the ports of the plain TCP protocols. */
public final class TcpServers implements AutoCloseable {
  /**
   * The limits for clients.
   *
   * @param patienceNanos time limit for {@link ConnectionTimeouts}
   */
  record Bounds(ClientConnections connections, long patienceNanos) {
    static final Bounds STANDARD =
        new Bounds(ClientConnections.PROCESS, TimeUnit.SECONDS.toNanos(30));
  }

  private static final long DRAIN_MILLIS = 2_000;

  /**
   * Bytes per read from a connection. Together with {@link #READS}, this limits how much data
   * arrives before a connection can stop reading.
   */
  private static final int MAX_READ = 32 << 10;

  private static final int READS = 2;

  private final Node node;
  private final RequestHandler requests;
  private final NodeInviter joins;
  private final MemoryPool memory;
  private final PortTls tls;
  private final int eventLoops;
  private final Bounds bounds;
  private final List<Channel> ports = new ArrayList<>();
  private final List<TcpServerMeter> meters = new CopyOnWriteArrayList<>();
  private final ChannelGroup connections = new DefaultChannelGroup(GlobalEventExecutor.INSTANCE);

  /** Null until the first port is opened. */
  private NioEventLoopGroup loops;

  /**
   * @param eventLoops number of threads, which start with the first port
   */
  public TcpServers(Node node, RequestHandler requests, PortTls tls, int eventLoops) {
    this(node, requests, tls, eventLoops, Bounds.STANDARD);
  }

  TcpServers(Node node, RequestHandler requests, PortTls tls, int eventLoops, Bounds bounds) {
    this.bounds = bounds;
    this.node = node;
    this.requests = requests;
    this.tls = tls;
    this.eventLoops = eventLoops;
    joins = new NodeInviter(node);
    memory = requests.memory().pool(Pool.REQUESTS);
  }

  /**
   * Opens the port of the binary cache protocol.
   *
   * @param client makes all requests, because the protocol has no word for a login. For nobody, the
   *     certificate of each client counts.
   * @return the address that the port listens on
   * @throws IllegalStateException if the address cannot be used
   */
  public InetSocketAddress openCache(InetSocketAddress address, Caller client) {
    return open(
        "cache",
        address,
        connection -> {
          connection.client(client);
          return new CacheDecoder(connection, requests, joins);
        });
  }

  /** Opens the port for JSON lines, like {@link #openCache}. */
  public InetSocketAddress openJson(InetSocketAddress address) {
    return open("json", address, connection -> new JsonDecoder(connection, node, requests));
  }

  private InetSocketAddress open(
      String name, InetSocketAddress address, Function<Connection, RequestDecoder> protocol) {
    if (loops == null) {
      loops = new NioEventLoopGroup(eventLoops, new DefaultThreadFactory("tcp", true));
    }
    var meter = new TcpServerMeter(name);
    meters.add(meter);
    var bound =
        new ServerBootstrap()
            .group(loops)
            .channelFactory(
                () -> ClientAcceptor.install(new NioServerSocketChannel(), bounds.connections))
            .childHandler(new Entrance(meter, protocol))
            .option(ChannelOption.SO_REUSEADDR, true)
            .childOption(ChannelOption.TCP_NODELAY, true)
            .childOption(ChannelOption.SO_KEEPALIVE, true)
            .childOption(ChannelOption.ALLOW_HALF_CLOSURE, true)
            .childOption(ChannelOption.WRITE_BUFFER_WATER_MARK, WriteBufferWaterMark.DEFAULT)
            .childOption(
                ChannelOption.RCVBUF_ALLOCATOR,
                new AdaptiveRecvByteBufAllocator(64, 2048, MAX_READ).maxMessagesPerRead(READS))
            .bind(address)
            .awaitUninterruptibly();
    if (!bound.isSuccess()) {
      throw new IllegalStateException(
          "cannot listen on " + address + " for the " + name + " protocol", bound.cause());
    }
    ports.add(bound.channel());
    return (InetSocketAddress) bound.channel().localAddress();
  }

  /** Sets up a connection that was accepted. */
  private final class Entrance extends ChannelInitializer<SocketChannel> {
    private final TcpServerMeter meter;
    private final Function<Connection, RequestDecoder> protocol;

    Entrance(TcpServerMeter meter, Function<Connection, RequestDecoder> protocol) {
      this.meter = meter;
      this.protocol = protocol;
    }

    @Override
    protected void initChannel(SocketChannel channel) {
      meter.opened();
      channel.closeFuture().addListener(closed -> meter.closed());
      connections.add(channel);
      tls.tcpEntry().ifPresent(entry -> channel.pipeline().addLast(entry));
      var connection =
          new Connection(
              protocol, requests.shares(), meter, memory.reserveSmall(), bounds.patienceNanos);
      ClientConnection.beforeEviction(channel, connection);
      channel.pipeline().addLast(connection);
    }
  }

  /** Returns the bytes that requests hold. */
  long held() {
    return memory.usedBytes();
  }

  /** Returns the meters of all ports that were opened. */
  public List<TcpServerMeter> meters() {
    return List.copyOf(meters);
  }

  /**
   * Closes the ports, accepts no further requests, and waits for a limited time until the open ones
   * are answered.
   */
  public void drain() {
    ports.forEach(port -> port.close().awaitUninterruptibly());
    for (var channel : connections) {
      var connection = channel.pipeline().get(Connection.class);
      if (connection != null) {
        connection.drainAndClose();
      }
    }
    connections.newCloseFuture().awaitUninterruptibly(DRAIN_MILLIS);
  }

  /** Stops the event loops. Call {@link #drain} first. */
  @Override
  public void close() {
    if (loops != null) {
      loops.shutdownGracefully(0, 2, TimeUnit.SECONDS);
    }
  }
}
