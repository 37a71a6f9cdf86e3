package dev.kelvin.cli.keys;

import dev.kelvin.cli.output.Json;
import dev.kelvin.cli.session.Exit;
import dev.kelvin.cli.session.FailedException;
import dev.kelvin.cli.session.Session;
import dev.kelvin.client.Client;
import dev.kelvin.client.Exchange;
import dev.kelvin.client.Method;
import dev.kelvin.client.NoEndpointException;
import dev.kelvin.client.ServerException;
import dev.kelvin.commandline.Given;
import dev.kelvin.error.ApiError;
import dev.kelvin.proto.etcdserverpb.WatchCreateRequest;
import dev.kelvin.proto.etcdserverpb.WatchRequest;
import dev.kelvin.proto.etcdserverpb.WatchResponse;
import dev.kelvin.proto.mvccpb.Event;
import java.io.IOException;

/**
 * The command {@code watch}. If its node fails, it continues at another node, from the revision
 * after the last one that it showed. If it showed only some of the events of a revision, it
 * requests that revision again and skips as many events as it has shown. The events of a revision
 * have the same order on all nodes.
 */
public final class Watching {
  /** Takes the events of a response that are new. A response without events tells of progress. */
  public interface Reader {
    void take(WatchResponse response) throws IOException;
  }

  private final Keys.Range range;
  private final boolean before;
  private final Client client;
  private final Session session;
  private final Reader reader;

  /** The revision to show next; 0 while it is not known. */
  private long next;

  /** The number of events of that revision that were shown. */
  private long shown;

  /** The number of events of that revision that came over the current connection. */
  private long seen;

  /** Whether a node has accepted the watch. */
  private boolean begun;

  /**
   * @param from the first revision; 0 for the next one
   * @param before whether events have the previous values
   */
  public Watching(
      Keys.Range range, long from, boolean before, Client client, Session session, Reader reader) {
    this.range = range;
    this.before = before;
    this.client = client;
    this.session = session;
    this.reader = reader;
    next = from;
  }

  public static int watch(Given given, Session session) throws IOException {
    return of(given, session.client(), session).run();
  }

  /** Returns a watch that prints its events. Several of them can run at the same time. */
  public static Watching of(Given given, Client client, Session session) {
    return new Watching(
        Keys.Range.of(given),
        given.number("--rev"),
        given.flag("--prev-kv"),
        client,
        session,
        response -> {
          synchronized (session) {
            print(response, given, session);
          }
        });
  }

  private static void print(WatchResponse response, Given given, Session session)
      throws IOException {
    if (session.etcdctl()) {
      EtcdctlEvents.show(response, given, session);
    } else {
      for (var event : response.getEventsList()) {
        show(event, session);
      }
    }
    session.out().flush();
  }

  /** Ends only with an exception. */
  public int run() throws IOException {
    while (true) {
      try (var exchange = client.open(Method.WATCH, request(), false)) {
        follow(exchange);
      } catch (Lost e) {
        if (!begun && session.left().isZero()) {
          throw new FailedException(Exit.NO_ENDPOINT, e.getMessage());
        }
        session.say(e.getMessage() + ", going on");
        client.moveOn();
      } catch (NoEndpointException e) {
        if (!begun) {
          throw e;
        }
        session.say(e.getMessage() + "; trying on");
      }
      session.pause();
    }
  }

  /** Thrown when the watch has to continue at another node. */
  private static final class Lost extends Exception {
    private static final long serialVersionUID = 1;

    Lost(String message, Exception cause) {
      super(message, cause);
    }
  }

  private WatchRequest request() {
    return WatchRequest.newBuilder()
        .setCreateRequest(
            WatchCreateRequest.newBuilder()
                .setKey(range.key())
                .setRangeEnd(range.end())
                .setStartRevision(next)
                .setProgressNotify(true)
                .setFragment(true)
                .setPrevKv(before))
        .build();
  }

  private void follow(Exchange<WatchRequest, WatchResponse> exchange) throws Lost, IOException {
    seen = 0;
    while (true) {
      var response = await(exchange);
      if (response.getCanceled()) {
        ended(response, exchange);
      }
      begun = true;
      show(response);
      long revision = response.getHeader().getRevision();
      if (response.getEventsCount() > 0) {
        if (!response.getFragment()) {
          begin(next + 1);
        }
      } else if (response.getCreated()) {
        if (next == 0) {
          next = revision + 1;
        }
      } else if (revision >= next) {
        // A progress notification: there were no events up to this revision. The earlier ones may
        // be compacted when the watch has to continue elsewhere.
        begin(revision + 1);
      }
    }
  }

  /** Shows the events of a response that were not shown before. */
  private void show(WatchResponse response) throws IOException {
    var fresh = WatchResponse.newBuilder().setHeader(response.getHeader());
    response.getEventsList().forEach(event -> take(event, fresh));
    boolean progress = response.getEventsCount() == 0 && !response.getCreated();
    if (fresh.getEventsCount() > 0 || progress) {
      reader.take(fresh.build());
    }
  }

  private void take(Event event, WatchResponse.Builder fresh) {
    if (event.getKv().getModRevision() != next) {
      begin(event.getKv().getModRevision());
    }
    seen++;
    if (seen > shown) {
      fresh.addEvents(event);
      shown = seen;
    }
  }

  private void begin(long revision) {
    next = revision;
    shown = 0;
    seen = 0;
  }

  private WatchResponse await(Exchange<WatchRequest, WatchResponse> exchange) throws Lost {
    try {
      var response = exchange.next();
      if (response != null) {
        return response;
      }
      throw new Lost(exchange.endpoint() + " ended the watch", null);
    } catch (IOException e) {
      throw new Lost(exchange.endpoint() + " " + e.getMessage(), e);
    } catch (ServerException e) {
      boolean passes =
          e.code() == ServerException.UNAVAILABLE
              || e.code() == ServerException.CANCELLED
              || e.code() == ServerException.RESOURCE_EXHAUSTED
              // A learner serves no watches, but another endpoint can be a voter.
              || (session.endpoints().size() > 1 && ApiError.LEARNER.text().equals(e.getMessage()));
      if (!passes) {
        throw e;
      }
      throw new Lost(exchange.endpoint() + " says \"" + e.getMessage() + "\"", e);
    }
  }

  private void ended(WatchResponse response, Exchange<?, ?> exchange) throws Lost {
    if (response.getCompactRevision() > 0) {
      throw new FailedException(
          Exit.FAILURE,
          "revision "
              + next
              + " is compacted; the first that can be watched is "
              + response.getCompactRevision());
    }
    var reason = exchange.endpoint() + " says \"" + response.getCancelReason() + "\"";
    boolean isNodeFull = response.getCancelReason().contains(ApiError.TOO_MANY_REQUESTS.text());
    if (response.getCreated() && !isNodeFull) {
      throw new FailedException(Exit.FAILURE, reason);
    }
    throw new Lost(reason, null);
  }

  public static void show(Event event, Session session) throws IOException {
    var type = event.getType().name();
    switch (session.form(Session.Form.PLAIN)) {
      case JSON -> {
        var json =
            new Json().string("type", type).object("kv", j -> Json.keyValue(j, event.getKv()));
        if (event.hasPrevKv()) {
          json.object("prev_kv", j -> Json.keyValue(j, event.getPrevKv()));
        }
        session.println(json.toString());
      }
      case TABLE ->
          session.println(
              type
                  + "  "
                  + event.getKv().getModRevision()
                  + "  "
                  + Keys.cell(event.getKv().getKey(), session)
                  + "  "
                  + Keys.cell(event.getKv().getValue(), session));
      default -> {
        session.println(type);
        if (event.hasPrevKv()) {
          Keys.show(event.getPrevKv(), session);
        }
        Keys.show(event.getKv(), session);
      }
    }
  }
}
