package dev.kelvin.server.rest;

import com.google.protobuf.ByteString;
import dev.kelvin.error.ApiError;
import dev.kelvin.login.Caller;
import dev.kelvin.proto.etcdserverpb.RangeRequest;
import dev.kelvin.proto.etcdserverpb.RangeResponse;
import dev.kelvin.request.KeyPrefix;
import dev.kelvin.runtime.LocalMember;
import dev.kelvin.runtime.Node;
import dev.kelvin.server.RequestHandler;
import dev.kelvin.server.call.Exchange;
import dev.kelvin.server.call.InnerExchange;
import dev.kelvin.store.model.Effort;
import dev.kelvin.store.model.RevisionSkips;
import dev.kelvin.trace.Trace;
import dev.kelvin.transport.ClientDrain;
import dev.kelvin.watch.WatchRequest;
import io.vertx.core.http.HttpServerRequest;
import io.vertx.ext.web.Router;
import io.vertx.ext.web.RoutingContext;
import jakarta.enterprise.event.Observes;
import jakarta.inject.Inject;
import jakarta.inject.Singleton;
import java.util.List;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;

/**
 * Serves watches over HTTP: {@code /v1/watch/{key}} and {@code /v1/watch?prefix=…}. The response is
 * a stream of server-sent events. These are routes of Vert.x and not JAX-RS resources, because
 * {@link EventStream} decides what is written, when, and how much data may wait.
 */
@Singleton
public class WatchRoutes {
  private static final String PATH = "/v1/watch";

  /** The paths as openapi.json names them. */
  static final List<String> PATHS = List.of(PATH, PATH + "/{key}");

  /**
   * Time after which a client that reads nothing is disconnected, if other streams need the memory.
   */
  private static final long STUCK_MILLIS = 20_000;

  private static final int DEFAULT_HEARTBEAT = 15;
  private static final int MAX_HEARTBEAT = 600;

  private final Node node;
  private final RequestHandler requests;
  private final Set<EventStream> streams = ConcurrentHashMap.newKeySet();
  private final EventEncoder encoder = new EventEncoder();
  private volatile boolean stopping;

  @Inject
  WatchRoutes(Node node, RequestHandler requests) {
    this.node = node;
    this.requests = requests;
  }

  void routes(@Observes Router router) {
    router.get(PATH).handler(this::guarded);
    router.get(PATH + "/*").handler(this::guarded);
    router.route(PATH).handler(WatchRoutes::refuseMethod);
    router.route(PATH + "/*").handler(WatchRoutes::refuseMethod);
    // Quarkus waits for open requests to end before it fires its shutdown event, and event streams
    // do not end by themselves.
    ClientDrain.PROCESS.whenStopped(this::stop);
  }

  private static void refuseMethod(RoutingContext context) {
    new Problem(405, "not a method of " + context.request().path())
        .withHeader("Allow", "GET")
        .answer(context.response());
  }

  private void stop() {
    stopping = true;
    streams.forEach(stream -> stream.end(ApiError.STOPPED));
  }

  private void guarded(RoutingContext context) {
    guarded(context, () -> watch(context));
  }

  private static void guarded(RoutingContext context, Runnable action) {
    try {
      action.run();
    } catch (ProblemException e) {
      refuse(context, e.problem());
    }
  }

  /**
   * Responds with an error. An {@code EventSource} never reconnects after a status other than 200.
   * So if another attempt can succeed, it gets a stream that ends at once.
   */
  private static void refuse(RoutingContext context, Problem problem) {
    var accept = context.request().getHeader("Accept");
    boolean eventSource = accept != null && accept.contains(EventStream.TYPE);
    if (eventSource && problem.passes()) {
      EventStream.refuse(context.response(), problem);
    } else {
      problem.answer(context.response());
    }
  }

  private void watch(RoutingContext context) {
    var http = context.request();
    boolean one = http.path().length() > PATH.length() + 1;
    var query =
        one
            ? QueryParameters.of(http, "from", "previous", "heartbeat")
            : QueryParameters.of(http, "prefix", "from", "previous", "heartbeat");
    ByteString key;
    ByteString end;
    if (one) {
      key = KvResource.key(http, PATH + "/");
      end = ByteString.EMPTY;
    } else {
      var prefix = new KeyPrefix(query.bytes("prefix"));
      key = prefix.from();
      end = prefix.end();
    }
    long heard = heard(http);
    long from = query.number("from", 1, Long.MAX_VALUE, 0);
    // Last-Event-ID overrides "from", because an EventSource sends both when it reconnects.
    long start = heard < 0 ? from : heard + 1;
    boolean previous = query.flag("previous");
    long heartbeat = query.number("heartbeat", 1, MAX_HEARTBEAT, DEFAULT_HEARTBEAT);
    var watch =
        new WatchRequest(0, key, end, start, false, false, previous, true, EventStream.PART_BYTES);
    var error = requests.admission().admit(false, false);
    if (error != null) {
      throw Problem.of(error).exception();
    }
    // The client may watch from a revision that does not exist yet, but not go on from one.
    boolean known = start == from || heard <= member().reader().revision();
    var trace = HttpTraces.begin(http).asStream();
    context.addEndHandler(_ -> trace.end());
    new CallerLookup(
            http,
            requests,
            trace,
            RequestEventLoop.current(),
            caller -> check(context, new Wanted(watch, heartbeat, caller, trace), known),
            refusal -> {
              trace.refused(refusal);
              refuse(context, Problem.of(refusal));
            })
        .start();
  }

  /** What a client asks for. */
  private record Wanted(WatchRequest watch, long heartbeat, Caller caller, Trace trace) {
    /** Returns the request that needs the same right. */
    RangeRequest range() {
      return RangeRequest.newBuilder().setKey(watch.key()).setRangeEnd(watch.rangeEnd()).build();
    }
  }

  /**
   * @param known whether this node has reached the revision from which the client goes on
   */
  private void check(RoutingContext context, Wanted wanted, boolean known) {
    wanted.trace.identify(() -> requests.access().user(wanted.caller));
    wanted.trace.received(1, 0);
    var exchange =
        new InnerExchange<>(
            RequestEventLoop.current(),
            wanted.caller,
            RangeResponse.class,
            _ -> {},
            refusal -> {
              wanted.trace.watch(
                  wanted.range(), requests.shares().of(wanted.caller).usage(), refusal);
              refuse(context, Problem.of(refusal));
            });
    requests
        .admission()
        .require(
            wanted.range(),
            exchange,
            () -> {
              if (known) {
                guarded(context, () -> checkHistory(context, wanted, exchange));
              } else {
                // Either this node lags, or the whole cluster is at an earlier revision than the
                // client. A linearizable read finds out which.
                requests
                    .admission()
                    .barrier(
                        exchange, () -> guarded(context, () -> goOn(context, wanted, exchange)));
              }
            });
  }

  private void goOn(RoutingContext context, Wanted wanted, Exchange exchange) {
    long revision = member().reader().revision();
    if (wanted.watch.start() > revision + 1) {
      throw new Problem(410, "the data are of an earlier time than what was heard of: begin anew")
          .with("revision", revision)
          .exception();
    }
    checkHistory(context, wanted, exchange);
  }

  private void checkHistory(RoutingContext context, Wanted wanted, Exchange exchange) {
    var member = member();
    long first = requests.shares().of(wanted.caller).firstWatchedRevision();
    long start = wanted.watch.start(first);
    var reader = member.reader();
    long kept =
        RevisionSkips.of(reader.journal())
            .endOf(Math.max(start, Math.max(first, reader.compactRevision())));
    if (start == 0 || start == kept) {
      begin(context, wanted, 0);
      return;
    }
    requests
        .store(exchange)
        .inPool(
            Effort.SHORT,
            exchange,
            _ -> member.watches().mayResume(wanted.watch, first),
            resumes -> guarded(context, () -> begin(context, wanted, resumes ? 0 : kept)));
  }

  private LocalMember member() {
    return node.member().orElseThrow(() -> Problem.of(ApiError.STOPPED).exception());
  }

  /**
   * @param compacted the revision from which the client must start again; 0 if it need not
   */
  private void begin(RoutingContext context, Wanted wanted, long compacted) {
    if (context.response().closed()) {
      // The client has gone while its request waited. Vert.x would never call the end handler.
      return;
    }
    var watch = wanted.watch;
    var member = member();
    var reader = member.reader();
    var share = requests.shares().of(wanted.caller);
    if (compacted > 0) {
      throw new Problem(410, EventStream.COMPACTED)
          .with("compactRevision", compacted)
          .with("revision", reader.revision())
          .exception();
    }
    if (stopping) {
      throw Problem.of(ApiError.STOPPED).exception();
    }
    var full = share.watchRefusal(member.watches().watchers(share.tenant()));
    if (full != null) {
      throw Problem.of(full).exception();
    }
    if (!HttpStreams.admit(context, share.memory())) {
      throw new Problem(503, "this node has no room for another event stream").exception();
    }
    var access = requests.access();
    var client = access.ofStream(wanted.caller);
    var range = wanted.range();
    var vertx = context.vertx();
    var events =
        new EventStream(
            context.response(),
            encoder,
            () -> UnreadResponse.disconnect(context.request()),
            RequestEventLoop.current(),
            task -> vertx.setTimer(1, _ -> task.run()),
            () -> access.refusal(range, client),
            wanted.trace::sent,
            watch.start());
    var stream = member.watches().open(events);
    if (stream.isEmpty()) {
      throw Problem.of(ApiError.STOPPED).exception();
    }
    events.begin(stream.get());
    streams.add(events);
    wanted.trace.watch(range, share.usage(), null);
    wanted.trace.countWatches(() -> 1);
    long heartbeats = vertx.setPeriodic(wanted.heartbeat * 1000, _ -> events.heartbeat());
    long checks =
        vertx.setPeriodic(STUCK_MILLIS, _ -> events.endIfStuck(member.watches().starved()));
    context.addEndHandler(
        _ -> {
          vertx.cancelTimer(heartbeats);
          vertx.cancelTimer(checks);
          streams.remove(events);
          stream.get().close();
        });
    var refusal = share.watch(stream.get(), watch);
    if (refusal != null || stopping) {
      events.end(stopping ? ApiError.STOPPED : refusal);
    }
  }

  /** Returns the revision in {@code Last-Event-ID}; -1 if the client starts a new watch. */
  private static long heard(HttpServerRequest http) {
    var heard = http.getHeader("Last-Event-ID");
    if (heard == null) {
      return -1;
    }
    if (!heard.matches("\\d{1,18}")) {
      throw Problem.badRequest("Last-Event-ID must be a revision").exception();
    }
    return Long.parseLong(heard);
  }
}
