package dev.kelvin.app.server;

import io.quarkus.runtime.StartupEvent;
import io.quarkus.vertx.http.runtime.VertxHttpConfig;
import io.quarkus.vertx.http.runtime.VertxHttpRecorder;
import io.vertx.core.Vertx;
import io.vertx.core.http.HttpServerOptions;
import jakarta.enterprise.event.Observes;
import jakarta.inject.Singleton;
import java.util.stream.Stream;
import org.jspecify.annotations.NullMarked;

/** Serves HTTP at all addresses after the first, because Quarkus listens on only one. */
@NullMarked
@Singleton
public class FurtherHttpServers {
  void start(@Observes StartupEvent event, Vertx vertx, VertxHttpConfig http, Launch launch) {
    var addresses = launch.options().listenAddresses();
    var options =
        new HttpServerOptions()
            .setHttp2ClearTextEnabled(false)
            .setMaxInitialLineLength(http.limits().maxInitialLineLength())
            .setMaxHeaderSize(http.limits().maxHeaderSize().asBigInteger().intValueExact())
            .setIdleTimeout(Math.toIntExact(http.idleTimeout().toSeconds()));
    for (var address :
        Stream.concat(addresses.allHttp().stream().skip(1), addresses.metrics().stream())
            .toList()) {
      vertx
          .createHttpServer(options)
          .requestHandler(VertxHttpRecorder.getRootHandler())
          .listen(address.port(), address.socketAddress().getAddress().getHostAddress())
          .toCompletionStage()
          .toCompletableFuture()
          .join();
    }
  }
}
