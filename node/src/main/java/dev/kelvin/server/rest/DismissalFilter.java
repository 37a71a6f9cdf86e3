package dev.kelvin.server.rest;

import dev.kelvin.membership.NodeState;
import dev.kelvin.proto.care.DrainState;
import dev.kelvin.runtime.Node;
import dev.kelvin.transport.ClientConnection;
import dev.kelvin.transport.ClientDrain;
import dev.kelvin.transport.VertxInternals;
import io.quarkus.vertx.http.runtime.filters.Filters;
import io.vertx.core.http.HttpHeaders;
import io.vertx.core.http.HttpVersion;
import io.vertx.ext.web.RoutingContext;
import jakarta.enterprise.event.Observes;
import jakarta.inject.Inject;
import jakarta.inject.Singleton;
import org.jspecify.annotations.NullMarked;

/**
 * Closes a connection of HTTP/1.1 with its answer if this member has sent it away, is drained or
 * was removed. Its client then reaches another member.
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
    boolean leaves =
        node.state() == NodeState.REMOVED
            || ClientDrain.PROCESS.state() == DrainState.DRAINED
            || ClientConnection.isSentAway(
                VertxInternals.handlerContext(context.request()).channel());
    if (leaves && context.request().version() == HttpVersion.HTTP_1_1) {
      context.response().putHeader(HttpHeaders.CONNECTION, HttpHeaders.CLOSE);
    }
    context.next();
  }
}
