package dev.kelvin.server.rest;

import com.google.protobuf.ByteString;
import dev.kelvin.error.ApiError;
import dev.kelvin.proto.etcdserverpb.DeleteRangeRequest;
import dev.kelvin.proto.etcdserverpb.DeleteRangeResponse;
import dev.kelvin.proto.etcdserverpb.PutRequest;
import dev.kelvin.proto.etcdserverpb.RangeRequest;
import dev.kelvin.proto.etcdserverpb.RangeResponse;
import dev.kelvin.proto.etcdserverpb.RequestOp;
import dev.kelvin.proto.etcdserverpb.TxnResponse;
import dev.kelvin.server.RequestHandler;
import dev.kelvin.server.TtlWrites;
import dev.kelvin.server.call.Exchange;
import dev.kelvin.store.model.Outcome;
import io.smallrye.common.annotation.NonBlocking;
import io.smallrye.mutiny.Uni;
import io.vertx.core.http.HttpServerRequest;
import jakarta.inject.Inject;
import jakarta.json.JsonObjectBuilder;
import jakarta.ws.rs.DELETE;
import jakarta.ws.rs.GET;
import jakarta.ws.rs.PUT;
import jakarta.ws.rs.Path;
import jakarta.ws.rs.core.Context;
import jakarta.ws.rs.core.HttpHeaders;
import jakarta.ws.rs.core.MediaType;
import jakarta.ws.rs.core.Response;
import java.util.Arrays;
import java.util.Locale;
import java.util.concurrent.atomic.AtomicLong;
import java.util.function.Consumer;
import java.util.function.Function;

/**
 * Reads, writes and deletes a single key: {@code /v1/kv/{key}}. The key is the rest of the path,
 * percent-decoded. The body is the value, unchanged. The entity tag is the key's modification
 * revision, and conditional writes are transactions. docs/rest.md describes the API.
 */
@Path("/v1/kv/{key: .+}")
@NonBlocking
public class KvResource {
  /** Response header with the store's revision at the time of the request. */
  static final String REVISION = "Kelvin-Revision";

  static final String MOD_REVISION = "Kelvin-Mod-Revision";
  static final String CREATE_REVISION = "Kelvin-Create-Revision";
  static final String VERSION = "Kelvin-Version";

  /** The methods that a key supports, for the header {@code Allow}. */
  static final String METHODS = "GET, HEAD, PUT, DELETE";

  private static final String PATH = "/v1/kv/";

  private final RequestHandler requests;
  private final TtlWrites timedWrites;
  private final RequestBodies bodies;

  @Inject
  KvResource(RequestHandler requests, TtlWrites timedWrites, RequestBodies bodies) {
    this.requests = requests;
    this.bodies = bodies;
    this.timedWrites = timedWrites;
  }

  @GET
  public Uni<Response> get(@Context HttpServerRequest http) {
    var key = key(http, PATH);
    var query = QueryParameters.of(http, "json", "consistency", "serializable", "revision");
    var conditions = Conditions.of(http);
    boolean json = query.flag("json") || wantsJson(http);
    var request =
        RangeRequest.newBuilder()
            .setKey(key)
            .setRevision(query.number("revision", 1, Long.MAX_VALUE, 0))
            .setSerializable(query.serializable())
            .build();
    return ResourceExchange.ask(
        http,
        requests,
        exchange -> requests.reads().range(request, exchange),
        outcome -> got(range(outcome), key, conditions, json));
  }

  /** Whether a path names a single key. */
  static boolean is(String path) {
    return path.startsWith(PATH) && path.length() > PATH.length();
  }

  /**
   * Returns the key: the part of the request's path after {@code path}, percent-decoded. The
   * framework would decode it as text, but a key can hold any bytes.
   */
  static ByteString key(HttpServerRequest http, String path) {
    var raw = http.path();
    var key = raw.startsWith(path) ? PercentCode.path(raw.substring(path.length())) : null;
    if (key == null || key.isEmpty()) {
      throw new Problem(404, "no such resource: " + raw).exception();
    }
    return key;
  }

  /** Whether an {@code Accept} header names JSON with a quality other than 0. */
  private static boolean wantsJson(HttpServerRequest http) {
    return http.headers().getAll(HttpHeaders.ACCEPT).stream()
        .flatMap(line -> Arrays.stream(line.toLowerCase(Locale.ROOT).split(",")))
        .map(accepted -> Arrays.stream(accepted.split(";")).map(String::strip).toList())
        .anyMatch(
            words ->
                words.contains(MediaType.APPLICATION_JSON)
                    && words.stream().noneMatch(word -> word.matches("q=0(\\.0*)?")));
  }

  private static RangeResponse range(Outcome outcome) {
    if (outcome instanceof Outcome.Done(RangeResponse response)) {
      return response;
    }
    throw new IllegalStateException("not a range's: " + outcome);
  }

  private static Response got(
      RangeResponse response, ByteString key, Conditions conditions, boolean json) {
    long revision = response.getHeader().getRevision();
    if (response.getKvsCount() == 0) {
      return conditions.missed(0) ? failed(response) : notFound(key);
    }
    var kv = response.getKvs(0);
    if (conditions.missed(kv.getModRevision())) {
      return failed(response);
    }
    boolean known = conditions.has(kv.getModRevision(), json);
    var answer = known ? Response.notModified() : Response.ok();
    answer
        .header(HttpHeaders.ETAG, Conditions.tag(kv.getModRevision(), json))
        .header(HttpHeaders.VARY, HttpHeaders.ACCEPT)
        .header(REVISION, revision)
        .header(MOD_REVISION, kv.getModRevision())
        .header(CREATE_REVISION, kv.getCreateRevision())
        .header(VERSION, kv.getVersion());
    if (known) {
      return answer.build();
    }
    return json
        ? answer
            .type(MediaType.APPLICATION_JSON)
            .entity(EntryJson.full(kv).add("revision", revision).build().toString())
            .build()
        : answer
            .type(MediaType.APPLICATION_OCTET_STREAM)
            .entity(kv.getValue().toByteArray())
            .build();
  }

  private static Response notFound(ByteString key) {
    return new Problem(404, "no such key: " + key.toStringUtf8()).response();
  }

  /** Responds with the status 412 and the key's current modification revision. */
  private static Response failed(RangeResponse current) {
    long now = current.getHeader().getRevision();
    if (current.getKvsCount() == 0) {
      return new Problem(412, "the condition does not hold: there is no such key")
          .with("modRevision", 0)
          .with("revision", now)
          .response();
    }
    long mod = current.getKvs(0).getModRevision();
    return new Problem(412, "the condition does not hold: the key is at revision " + mod)
        .with("modRevision", mod)
        .with("revision", now)
        .withHeader(HttpHeaders.ETAG, Conditions.tag(mod))
        .response();
  }

  @PUT
  public Uni<Response> put(@Context HttpServerRequest http) {
    var key = key(http, PATH);
    checkBody(http);
    var query = QueryParameters.of(http, "ttl", "empty");
    long ttl = query.number("ttl", 1, Long.MAX_VALUE, 0);
    var conditions = Conditions.of(http);
    boolean guardsValue = !query.flag("empty") && !conditions.onlyCreates();
    var conditional = conditions.none() ? null : new ConditionalWrite(key, conditions);
    return Uni.createFrom()
        .emitter(
            answer ->
                bodies.read(
                    http,
                    value -> {
                      var put = PutRequest.newBuilder().setKey(key).setValue(value).build();
                      var written =
                          conditional == null
                              ? put(http, put, ttl)
                              : put(http, put, ttl, conditional);
                      var done =
                          value.isEmpty() && guardsValue
                              ? unlessKeyHasValue(http, key, written)
                              : written;
                      done.subscribe().with(answer::complete, answer::fail);
                    },
                    problem -> answer.complete(problem.response())));
  }

  /**
   * An empty body is what a failed pipe or an empty variable sends. A client that may not read the
   * key learns nothing of its value, so its write goes ahead.
   */
  private Uni<Response> unlessKeyHasValue(
      HttpServerRequest http, ByteString key, Uni<Response> write) {
    var read = RangeRequest.newBuilder().setKey(key).build();
    return ResourceExchange.ask(
            http,
            requests,
            exchange -> requests.reads().range(read, exchange),
            outcome ->
                range(outcome).getKvsList().stream().allMatch(kv -> kv.getValue().isEmpty())
                    ? null
                    : Problem.badRequest(
                            "the body is empty, and the key has a value: to replace it, add empty=true")
                        .response(),
            error -> error.equals(ApiError.PERMISSION_DENIED) ? null : Problem.of(error).response())
        .onItem()
        .ifNull()
        .switchTo(write);
  }

  private Uni<Response> put(HttpServerRequest http, PutRequest put, long ttl) {
    return write(
        http,
        put,
        exchange -> {
          if (ttl == 0) {
            requests.writes().put(put, put.toByteArray(), exchange);
          } else {
            requests.writes().put(put, ttl, exchange);
          }
        },
        outcome -> put(outcome, ttl));
  }

  private Uni<Response> put(
      HttpServerRequest http, PutRequest put, long ttl, ConditionalWrite conditional) {
    // The lease's time to live in seconds, once the lease is granted.
    var granted = new AtomicLong();
    return write(
        http,
        put,
        exchange -> {
          if (ttl == 0) {
            conditional.send(RequestOp.newBuilder().setRequestPut(put), requests, exchange);
          } else {
            timedWrites.write(
                ttl,
                exchange,
                (lease, seconds, inner) -> {
                  granted.set(seconds);
                  var leased = put.toBuilder().setLease(lease);
                  conditional.send(RequestOp.newBuilder().setRequestPut(leased), requests, inner);
                });
          }
        },
        outcome -> {
          var done = txn(outcome);
          return done.getSucceeded()
              ? written(done.getHeader().getRevision(), granted.get())
              : failed(current(done));
        });
  }

  private Uni<Response> write(
      HttpServerRequest http,
      PutRequest put,
      Consumer<Exchange> request,
      Function<Outcome, Response> response) {
    return ResourceExchange.ask(
        http,
        requests,
        exchange -> requests.hold(put.getSerializedSize(), exchange, request),
        response);
  }

  /** Refuses a body that is not the value itself, because the node would store it unchanged. */
  private static void checkBody(HttpServerRequest http) {
    var type = http.getHeader(HttpHeaders.CONTENT_TYPE);
    if (type != null && type.toLowerCase(Locale.ROOT).startsWith("multipart/")) {
      throw new Problem(415, "the body is the value as it is: no " + type).exception();
    }
    var encoding = http.getHeader(HttpHeaders.CONTENT_ENCODING);
    if (encoding != null && !encoding.equalsIgnoreCase("identity")) {
      throw new Problem(415, "the body is the value as it is: no content encoding " + encoding)
          .exception();
    }
    if (http.getHeader("Content-Range") != null) {
      throw Problem.badRequest("the body is the whole value: no Content-Range").exception();
    }
  }

  private static Response put(Outcome outcome, long ttl) {
    if (outcome instanceof Outcome.PutDone(long revision)) {
      return written(revision, ttl);
    }
    throw new IllegalStateException("not a put's: " + outcome);
  }

  private static Response written(long revision, long ttl) {
    var body = EntryJson.JSON.createObjectBuilder();
    if (ttl > 0) {
      body.add("ttl", ttl);
    }
    return answer(revision, body).header(HttpHeaders.ETAG, Conditions.tag(revision)).build();
  }

  static Response.ResponseBuilder answer(long revision, JsonObjectBuilder body) {
    return Response.ok(body.add("revision", revision).build().toString())
        .type(MediaType.APPLICATION_JSON)
        .header(REVISION, revision);
  }

  private static TxnResponse txn(Outcome outcome) {
    if (outcome instanceof Outcome.Done(TxnResponse response)) {
      return response;
    }
    throw new IllegalStateException("not a transaction's: " + outcome);
  }

  private static RangeResponse current(TxnResponse failed) {
    return failed.getResponses(0).getResponseRange().toBuilder()
        .setHeader(failed.getHeader())
        .build();
  }

  @DELETE
  public Uni<Response> delete(@Context HttpServerRequest http) {
    var key = key(http, PATH);
    QueryParameters.of(http);
    var conditions = Conditions.of(http);
    var deletion = DeleteRangeRequest.newBuilder().setKey(key).build();
    if (conditions.none()) {
      return ResourceExchange.ask(
          http,
          requests,
          exchange -> requests.writes().delete(deletion, deletion.toByteArray(), exchange),
          outcome -> {
            if (!(outcome instanceof Outcome.Done(DeleteRangeResponse response))) {
              throw new IllegalStateException("not a deletion's: " + outcome);
            }
            return response.getDeleted() == 0
                ? notFound(key)
                : deleted(response.getHeader().getRevision(), response.getDeleted());
          });
    }
    var conditional = new ConditionalWrite(key, conditions);
    var write = RequestOp.newBuilder().setRequestDeleteRange(deletion);
    return ResourceExchange.ask(
        http,
        requests,
        exchange -> conditional.send(write, requests, exchange),
        outcome -> {
          var done = txn(outcome);
          if (!done.getSucceeded()) {
            return failed(current(done));
          }
          long count = done.getResponses(0).getResponseDeleteRange().getDeleted();
          return count == 0 ? notFound(key) : deleted(done.getHeader().getRevision(), count);
        });
  }

  static Response deleted(long revision, long count) {
    return answer(revision, EntryJson.JSON.createObjectBuilder().add("deleted", count)).build();
  }
}
