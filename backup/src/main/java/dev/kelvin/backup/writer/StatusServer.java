package dev.kelvin.backup.writer;

import com.google.common.base.Throwables;
import com.google.common.net.HostAndPort;
import dev.kelvin.backup.BackupException;
import dev.kelvin.backup.JsonOutput;
import dev.kelvin.backup.Reason;
import io.vertx.core.Vertx;
import io.vertx.core.VertxOptions;
import io.vertx.core.file.FileSystemOptions;
import io.vertx.core.http.HttpServerOptions;
import io.vertx.core.http.HttpServerRequest;
import java.util.concurrent.CompletionException;
import java.util.function.Supplier;
import org.jspecify.annotations.NullMarked;

/** The HTTP port of a writer. It shows neither keys nor secrets. */
@NullMarked
final class StatusServer {
  private static final int IDLE_SECONDS = 120;

  private StatusServer() {}

  static void start(HostAndPort address, Supplier<WriterStatus> status) {
    // With these, Vert.x would need a writable directory.
    var files =
        new FileSystemOptions().setFileCachingEnabled(false).setClassPathResolvingEnabled(false);
    var vertx =
        Vertx.vertx(
            new VertxOptions()
                .setEventLoopPoolSize(1)
                .setUseDaemonThread(true)
                .setFileSystemOptions(files));
    // Unlike [::], 0.0.0.0 also works on a host without IPv6. On others, it has both families.
    var host = address.getHost().matches("[0:]*:[0:]*") ? "0.0.0.0" : address.getHost();
    try {
      vertx
          .createHttpServer(
              new HttpServerOptions().setIdleTimeout(IDLE_SECONDS).setHttp2ClearTextEnabled(false))
          .requestHandler(request -> answer(request, status))
          .listen(address.getPort(), host)
          .toCompletionStage()
          .toCompletableFuture()
          .join();
    } catch (CompletionException e) {
      throw new BackupException(
          Reason.FAILED,
          "cannot listen on " + address + ": " + Throwables.getRootCause(e).getMessage());
    }
  }

  private static void answer(HttpServerRequest request, Supplier<WriterStatus> status) {
    var response = request.response();
    switch (request.path()) {
      case "/livez" -> response.end("ok\n");
      case "/status" ->
          response
              .putHeader("Content-Type", "application/json")
              .end(JsonOutput.of(status.get()) + "\n");
      case "/metrics" ->
          response
              .putHeader("Content-Type", "text/plain; version=0.0.4; charset=utf-8")
              .end(WriterMetrics.of(status.get()));
      default -> response.setStatusCode(404).end("there are /livez, /status and /metrics\n");
    }
  }
}
