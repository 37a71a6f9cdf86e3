package dev.kelvin.server.etcd;

import io.grpc.ForwardingServerBuilder;
import io.grpc.ManagedChannelBuilder;
import io.grpc.Server;
import io.grpc.ServerBuilder;
import io.grpc.ServerInterceptor;
import io.grpc.ServerMethodDefinition;
import io.grpc.ServerServiceDefinition;
import io.grpc.netty.NettyServerBuilder;
import io.quarkus.arc.Arc;
import io.quarkus.grpc.runtime.GrpcServerRecorder;
import io.quarkus.grpc.runtime.config.GrpcClientConfiguration;
import io.quarkus.grpc.runtime.config.GrpcServerConfiguration;
import io.quarkus.grpc.spi.GrpcBuilderProvider;
import io.quarkus.runtime.LaunchMode;
import io.quarkus.runtime.ShutdownContext;
import io.vertx.core.Vertx;
import java.net.InetSocketAddress;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;

/**
 * Makes {@link EtcdServer} the separate gRPC server of Quarkus, which finds this class through
 * {@code META-INF/services}. Quarkus adds the {@code @GrpcService} beans, and decides when and
 * where the server listens and when it stops. Quarkus 4 has no separate server, so only this class
 * depends on it.
 */
public final class EtcdServerProvider implements GrpcBuilderProvider<EtcdServerProvider.Builder> {
  /** Collects the services of Quarkus for {@link EtcdServer}. */
  public static final class Builder extends ForwardingServerBuilder<Builder> {
    private final EtcdServer etcd;
    private final NettyServerBuilder delegate;
    private final List<ServerServiceDefinition> beans = new ArrayList<>();

    private Builder(EtcdServer etcd, InetSocketAddress address) {
      this.etcd = etcd;
      delegate = NettyServerBuilder.forAddress(address);
    }

    @Override
    protected ServerBuilder<?> delegate() {
      return delegate;
    }

    /**
     * Adds the service as its bean has bound it. The interceptors of Quarkus need an event loop of
     * Vert.x, and this port has event loops of its own.
     */
    @Override
    public Builder addService(ServerServiceDefinition intercepted) {
      var name = intercepted.getServiceDescriptor().getName();
      GrpcServerRecorder.getServices().stream()
          .map(bean -> bean.definition)
          .filter(service -> service.getServiceDescriptor().getName().equals(name))
          .forEach(beans::add);
      return this;
    }

    @Override
    public Server build() {
      return etcd.build(delegate, beans);
    }
  }

  @Override
  public boolean providesServer(GrpcServerConfiguration configuration) {
    return configuration.useSeparateServer();
  }

  @Override
  public ServerBuilder<Builder> createServerBuilder(
      Vertx vertx, GrpcServerConfiguration configuration, LaunchMode launchMode) {
    int port = launchMode == LaunchMode.TEST ? configuration.testPort() : configuration.port();
    var etcd = Arc.container().instance(EtcdServer.class).get();
    return new Builder(etcd, new InetSocketAddress(configuration.host(), port));
  }

  @Override
  public void startServer(Server server) throws Exception {
    server.start();
  }

  @Override
  public void postStartup(Server server, ShutdownContext shutdown) {
    shutdown.addShutdownTask(server::shutdownNow);
  }

  @Override
  public void devModeReload(
      List<ServerServiceDefinition> servicesWithInterceptors,
      Map<String, ServerMethodDefinition<?, ?>> methods,
      List<ServerInterceptor> globalInterceptors,
      ShutdownContext shutdown) {
    throw new UnsupportedOperationException("a node is restarted, not reloaded");
  }

  @Override
  public boolean serverAlreadyExists() {
    return false;
  }

  @Override
  public String serverInfo(String host, int port, GrpcServerConfiguration configuration) {
    return "etcd API on " + host + ":" + port;
  }

  @Override
  public boolean providesChannel(GrpcClientConfiguration configuration) {
    return false;
  }

  @Override
  public String resolver() {
    throw new UnsupportedOperationException("makes no channels");
  }

  @Override
  public ManagedChannelBuilder<?> createChannelBuilder(
      GrpcClientConfiguration configuration, String target) {
    throw new UnsupportedOperationException("makes no channels");
  }

  @Override
  public String channelInfo(GrpcClientConfiguration configuration) {
    throw new UnsupportedOperationException("makes no channels");
  }
}
