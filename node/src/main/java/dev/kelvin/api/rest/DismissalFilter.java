package dev.kelvin.api.rest;

import dev.kelvin.membership.NodeState;
import dev.kelvin.runtime.Node;
import dev.kelvin.transport.ClientDrain;
import io.quarkus.vertx.http.runtime.filters.Filters;
import io.vertx.core.http.HttpHeaders;
import io.vertx.core.http.HttpVersion;
import io.vertx.ext.web.RoutingContext;
import jakarta.enterprise.event.Observes;
import jakarta.inject.Inject;
import jakarta.inject.Singleton;
import org.jspecify.annotations.NullMarked;

/**
 * Keeps no connection of HTTP/1.1 to a draining or removed member, so that its client reaches
 * another one.
 */
@NullMarked
@Singleton
public class DismissalFilter {
  /** Before all filters that respond. */
  private static final int PRIORITY = 3000;

  private final Node node;

  @Inject
  DismissalFilter(Node node) {
    this.node = node;
  }

  void filter(@Observes Filters filters) {
    filters.register(this::dismiss, PRIORITY);
  }

  private void dismiss(RoutingContext context) {
    boolean leaves = node.state() == NodeState.REMOVED || ClientDrain.PROCESS.isOn();
    if (leaves && context.request().version() == HttpVersion.HTTP_1_1) {
      context.response().putHeader(HttpHeaders.CONNECTION, HttpHeaders.CLOSE);
    }
    context.next();
  }
}
