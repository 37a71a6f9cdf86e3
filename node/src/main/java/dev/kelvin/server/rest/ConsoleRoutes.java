package dev.kelvin.server.rest;

import dev.kelvin.error.ApiError;
import io.vertx.core.buffer.Buffer;
import io.vertx.core.http.HttpHeaders;
import io.vertx.core.http.HttpMethod;
import io.vertx.ext.web.Router;
import io.vertx.ext.web.RoutingContext;
import java.io.IOException;
import java.time.Duration;
import java.util.Map;
import java.util.concurrent.Semaphore;
import java.util.regex.Pattern;
import java.util.zip.CRC32C;
import org.jspecify.annotations.NullMarked;

/**
 * Serves the files of the console. They are read for each request, so they take no memory while
 * nobody looks.
 */
@NullMarked
public final class ConsoleRoutes {
  private static final String PATH = "/ui/";
  private static final Pattern FILE = Pattern.compile("(?:[\\w-]+/){0,3}[\\w.-]{1,64}\\.(\\w+)");
  private static final Map<String, String> TYPES =
      Map.of(
          "html",
          "text/html",
          "css",
          "text/css",
          "js",
          "text/javascript",
          "mjs",
          "text/javascript",
          "svg",
          "image/svg+xml");

  /** With trusted types and no policy for them, the browser takes no text for markup. */
  private static final String POLICY =
      "default-src 'none'; script-src 'self'; style-src 'self'; img-src 'self';"
          + " connect-src 'self'; base-uri 'none'; form-action 'none'; frame-ancestors 'none';"
          + " require-trusted-types-for 'script'; trusted-types 'none'";

  private static final Duration PATIENCE = Duration.ofSeconds(20);

  /** These clients have not logged in, so they must not take from the pools of those that have. */
  private final Semaphore unsentBytes = new Semaphore(4 << 20);

  private ConsoleRoutes() {}

  public static void addTo(Router router) {
    router
        .get("/")
        .handler(
            context -> {
              if (String.valueOf(context.request().getHeader(HttpHeaders.ACCEPT))
                  .contains("text/html")) {
                redirect(context);
              } else {
                context.next();
              }
            });
    router
        .route(PATH + "*")
        .method(HttpMethod.GET)
        .method(HttpMethod.HEAD)
        .handler(new ConsoleRoutes()::find);
  }

  /** Makes the console's address say which option has switched it off. */
  public static void addRefusalTo(Router router, String option) {
    router
        .get(PATH + "*")
        .handler(
            context ->
                new Problem(404, "the console is switched off by " + option + "=false")
                    .answer(context.response()));
  }

  /** The address is relative, for proxies that add a prefix. */
  private static void redirect(RoutingContext context) {
    context.response().setStatusCode(302).putHeader(HttpHeaders.LOCATION, PATH.substring(1)).end();
  }

  private void find(RoutingContext context) {
    var path = context.normalizedPath();
    if (!path.startsWith(PATH)) {
      redirect(context);
      return;
    }
    var name = FILE.matcher(path.equals(PATH) ? "index.html" : path.substring(PATH.length()));
    var type = name.matches() ? TYPES.get(name.group(1)) : null;
    if (type == null) {
      context.next();
      return;
    }
    // Inflating the largest file takes less than a millisecond.
    try (var file = ConsoleRoutes.class.getResourceAsStream("/console/" + name.group())) {
      if (file == null) {
        context.next();
      } else {
        send(context, type, file.readAllBytes());
      }
    } catch (IOException e) {
      context.fail(e);
    }
  }

  private void send(RoutingContext context, String type, byte[] content) {
    var checksum = new CRC32C();
    checksum.update(content);
    var tag = "\"%x\"".formatted(checksum.getValue());
    int bytes = content.length;
    var response =
        context
            .response()
            .putHeader("Content-Security-Policy", POLICY)
            .putHeader("X-Content-Type-Options", "nosniff")
            .putHeader("Referrer-Policy", "same-origin");
    if (tag.equals(context.request().getHeader(HttpHeaders.IF_NONE_MATCH))) {
      response.setStatusCode(304).putHeader(HttpHeaders.ETAG, tag).end();
    } else if (unsentBytes.tryAcquire(bytes)) {
      UnreadResponse.watch(context.request(), PATIENCE, () -> unsentBytes.release(bytes));
      response
          .putHeader(HttpHeaders.ETAG, tag)
          .putHeader(HttpHeaders.CONTENT_TYPE, type + "; charset=utf-8")
          .end(Buffer.buffer(content));
    } else {
      Problem.of(ApiError.TOO_MANY_REQUESTS).answer(response);
    }
  }
}
