package dev.kelvin.app.server;

import dev.kelvin.error.FileErrors;
import dev.kelvin.server.rest.MetricsAccess;
import dev.kelvin.task.RepeatedWarning;
import io.vertx.core.http.HttpHeaders;
import io.vertx.ext.web.Router;
import io.vertx.ext.web.RoutingContext;
import jakarta.enterprise.event.Observes;
import jakarta.inject.Singleton;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.security.MessageDigest;
import org.jboss.logging.Logger;
import org.jspecify.annotations.NullMarked;

/** Shows all metrics to a client with the token of {@code --metrics-token-file}. */
@NullMarked
@Singleton
public class MetricsToken {
  private static final Logger LOG = Logger.getLogger(MetricsToken.class);

  private final RepeatedWarning warning = new RepeatedWarning();

  void route(@Observes Router router, Launch launch) {
    launch
        .options()
        .metricsTokenFile()
        .ifPresent(
            file ->
                router
                    .get("/metrics")
                    .order(MetricsAccess.ORDER - 1)
                    .handler(context -> check(context, file)));
  }

  private void check(RoutingContext context, Path file) {
    var shown = context.request().getHeader(HttpHeaders.AUTHORIZATION);
    if (shown == null) {
      context.next();
      return;
    }
    var _ =
        context
            .vertx()
            .executeBlocking(() -> matches(shown, file))
            .onComplete(
                match -> {
                  if (match.succeeded() && match.result()) {
                    MetricsAccess.showOwners(context);
                  }
                  context.next();
                });
  }

  /** Reads the file each time, because it can come later or be replaced. */
  private boolean matches(String shown, Path file) {
    try {
      var token = Files.readString(file).replace("\uFEFF", "").strip();
      return !token.isEmpty()
          && MessageDigest.isEqual(
              shown.getBytes(StandardCharsets.UTF_8),
              ("Bearer " + token).getBytes(StandardCharsets.UTF_8));
    } catch (IOException e) {
      if (warning.due()) {
        LOG.warnf("--metrics-token-file: cannot read %s: %s", file, FileErrors.reason(file, e));
      }
      return false;
    }
  }
}
