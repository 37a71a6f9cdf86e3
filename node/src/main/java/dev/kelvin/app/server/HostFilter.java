package dev.kelvin.app.server;

import com.google.common.net.InetAddresses;
import dev.kelvin.app.options.Options;
import dev.kelvin.server.RequestHandler;
import dev.kelvin.server.rest.AdmissionFilter;
import io.quarkus.vertx.http.runtime.filters.Filters;
import io.vertx.ext.web.RoutingContext;
import jakarta.enterprise.event.Observes;
import jakarta.inject.Singleton;
import java.util.Locale;
import java.util.function.BiPredicate;
import java.util.regex.Pattern;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.jspecify.annotations.NullMarked;

/**
 * A web page can make its own host name lead to a node, and so pass for one of the node's pages.
 * This keeps it out, as TLS and users do.
 */
@Singleton
@NullMarked
public class HostFilter {
  /** Before every handler that responds. */
  private static final int PRIORITY = 1490;

  private static final int MISDIRECTED = 421;

  /** Names without a dot, and those of this machine and of Kubernetes' services. */
  private static final Pattern NOT_PUBLIC =
      Pattern.compile("[^.]*|.*\\.(localhost|internal|svc|cluster\\.local)");

  void filter(@Observes Filters filters, Launch launch, RequestHandler requests) {
    var options = launch.options();
    var hosts = options.browsers().hosts();
    if (hosts.contains("*")
        || options
            .clientTls()
            .filter(tls -> !tls.optional() && tls.plain().isEmpty())
            .isPresent()) {
      return;
    }
    var admitted =
        hosts.isEmpty()
            ? byDefault(options, requests)
            : (BiPredicate<String, RoutingContext>) (host, _) -> hosts.contains(host);
    filters.register(context -> check(context, admitted), PRIORITY);
  }

  private static BiPredicate<String, RoutingContext> byDefault(
      Options options, RequestHandler requests) {
    var advertised = options.advertisedAddresses();
    var own =
        Stream.concat(advertised.clientUrls().stream(), advertised.peerUrls().stream())
            .map(url -> url.toLowerCase(Locale.ROOT).replaceAll("^\\w+://|\\.?:\\d+$", ""))
            .collect(Collectors.toSet());
    // A member in NAME.svc.DOMAIN tells the domain of its Kubernetes.
    var domains =
        own.stream()
            .filter(name -> name.contains(".svc."))
            .map(name -> name.substring(name.lastIndexOf(".svc.")))
            .toList();
    return (host, context) -> {
      var name = host.endsWith(".") ? host.substring(0, host.length() - 1) : host;
      return isOfProgram(context)
          || requests.access().isOn()
          || InetAddresses.isInetAddress(name)
          || own.contains(name)
          || NOT_PUBLIC.matcher(name).matches()
          || domains.stream().anyMatch(name::endsWith);
    };
  }

  /** The JSON gateway takes only POST, with which browsers name their origin. */
  private static boolean isOfProgram(RoutingContext context) {
    return context.normalizedPath().startsWith("/v3")
        && !context.request().headers().contains("Origin");
  }

  private static void check(RoutingContext context, BiPredicate<String, RoutingContext> admitted) {
    var authority = context.request().authority();
    var host = authority == null ? "" : authority.host().toLowerCase(Locale.ROOT);
    if (admitted.test(host.replaceAll("[\\[\\]]", ""), context)
        || AdmissionFilter.isForEverybody(context)) {
      context.next();
    } else {
      context
          .response()
          .setStatusCode(MISDIRECTED)
          .end(
              "A web page could have the host of this request. If it is yours, list it in --host-whitelist.\n");
    }
  }
}
