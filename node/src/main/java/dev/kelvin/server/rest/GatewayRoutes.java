package dev.kelvin.server.rest;

import com.google.common.base.Suppliers;
import com.google.protobuf.ByteString;
import dev.kelvin.error.ApiError;
import dev.kelvin.memory.Pools;
import dev.kelvin.proto.etcdserverpb.LeaseGrpc;
import dev.kelvin.server.RequestHandler;
import dev.kelvin.server.Shares;
import dev.kelvin.transport.ClientConnection;
import dev.kelvin.transport.ClientDrain;
import dev.kelvin.transport.LocalCall;
import dev.kelvin.transport.VertxInternals;
import io.grpc.MethodDescriptor;
import io.grpc.Status;
import io.netty.channel.local.LocalAddress;
import io.vertx.core.http.HttpHeaders;
import io.vertx.core.http.HttpMethod;
import io.vertx.core.http.HttpServerRequest;
import io.vertx.ext.web.Router;
import io.vertx.ext.web.RoutingContext;
import jakarta.enterprise.inject.Instance;
import jakarta.inject.Inject;
import jakarta.inject.Singleton;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.function.Supplier;

/**
 * Serves etcd's JSON gateway: {@code /v3/…}. Each path stands for a method of the client port.
 * docs/json-gateway.md describes it.
 */
@Singleton
public class GatewayRoutes {
  private static final String PATH = "/v3/";

  /** The path in etcd 3.3, which etcd still has. */
  private static final String OLD_PATH = "/v3beta/";

  /** Bytes of a body in addition to twice the largest request, for base64 and names of fields. */
  private static final int BODY_OVERHEAD = 64 << 10;

  private final RequestBodies bodies;
  private final Supplier<LocalCall.Direct> direct;
  private final Instance<LocalAddress> services;
  private final int maxBody;
  private final Pools memory;
  private final Shares shares;
  private final BrowserRules browsers;

  /** Calls in progress that can go on forever. */
  private final Set<GatewayCall> endless = ConcurrentHashMap.newKeySet();

  private volatile boolean stopping;

  /**
   * @param services has the services of this node. Their server starts for the first request.
   */
  @Inject
  GatewayRoutes(
      RequestBodies bodies,
      RequestHandler requests,
      Instance<LocalCall.Direct> direct,
      Instance<LocalAddress> services,
      BrowserRules browsers) {
    this.direct = Suppliers.memoize(direct::get);
    this.browsers = browsers;
    this.bodies = bodies;
    this.services = services;
    maxBody = 2 * requests.limits().maxRequestBytes() + BODY_OVERHEAD;
    memory = requests.memory();
    shares = requests.shares();
  }

  /** Whether a path belongs to the gateway, which limits its requests itself. */
  static boolean is(String path) {
    return path.startsWith(PATH) || path.startsWith(OLD_PATH);
  }

  public void addTo(Router router) {
    router.route(PATH + "*").handler(this::answer);
    router.route(OLD_PATH + "*").handler(this::answer);
    // As for WatchRoutes: Quarkus waits for open requests before it fires its shutdown event.
    ClientDrain.PROCESS.whenStopped(this::stop);
  }

  private void stop() {
    stopping = true;
    endless.forEach(call -> call.stop(ApiError.STOPPED));
  }

  private void answer(RoutingContext context) {
    var request = context.request();
    var path = request.path();
    var method = GatewayMethods.BY_PATH.get(path.substring(path.indexOf('/', 1) + 1));
    var origin = request.getHeader(HttpHeaders.ORIGIN);
    boolean invited = origin != null && browsers.origins().contains(origin);
    if (invited) {
      context
          .response()
          .putHeader("Access-Control-Allow-Origin", origin)
          .putHeader("Access-Control-Allow-Methods", "POST")
          .putHeader("Access-Control-Allow-Headers", "accept, content-type, authorization")
          .putHeader("Vary", "Origin");
    }
    if (method == null) {
      refuse(context, Status.NOT_FOUND, "Not Found");
    } else if (invited && request.method().equals(HttpMethod.OPTIONS)) {
      context.response().end();
    } else if (!request.method().equals(HttpMethod.POST)) {
      refuse(context, Status.UNIMPLEMENTED, "Method Not Allowed");
    } else if (!invited && isForeign(request)) {
      refuse(context, Status.PERMISSION_DENIED, "kelvin: the page is not of this server");
    } else {
      bodies.read(
          request,
          maxBody,
          body -> begin(context, method, body),
          problem ->
              refuse(
                  context,
                  problem.passes() ? Status.RESOURCE_EXHAUSTED : Status.INVALID_ARGUMENT,
                  problem.detail()));
    }
  }

  private static void refuse(RoutingContext context, Status status, String reason) {
    GatewayError.answer(context.response(), status.withDescription(reason), false);
  }

  /**
   * Whether a browser sends the request for a page of another server. It does not ask this server
   * before, so every page could write keys.
   */
  private static boolean isForeign(HttpServerRequest request) {
    var origin = request.getHeader(HttpHeaders.ORIGIN);
    // A proxy can change the host. No page can set this header.
    boolean own = "same-origin".equals(request.getHeader("Sec-Fetch-Site"));
    return origin != null && !own && !origin.endsWith("://" + request.getHeader(HttpHeaders.HOST));
  }

  private void begin(RoutingContext context, MethodDescriptor<?, ?> method, ByteString body) {
    if (context.response().closed()) {
      // The client has gone. Vert.x would never call the end handler.
      return;
    }
    var call = new GatewayCall(context.request(), method, memory);
    ClientConnection.identify(
        VertxInternals.handlerContext(context.request()).channel(),
        () -> shares.ownerOf(call.caller()));
    context.addEndHandler(
        _ -> {
          endless.remove(call);
          // While the node drains or stops, callers keep their places in the queues for locks.
          if (!ClientDrain.PROCESS.isOn()) {
            call.left();
          }
        });
    if (GatewayMethods.isEndless(method)) {
      // A renewal ends when it is answered. If it were refused, its client would lose the lease.
      if (method != LeaseGrpc.getLeaseKeepAliveMethod()
          && !HttpStreams.admit(context, shares.of(call.caller()).memory())) {
        call.stop(ApiError.TOO_MANY_REQUESTS);
        return;
      }
      endless.add(call);
    }
    call.begin(body, direct.get(), services::get);
    if (stopping) {
      call.stop(ApiError.STOPPED);
    }
  }
}
