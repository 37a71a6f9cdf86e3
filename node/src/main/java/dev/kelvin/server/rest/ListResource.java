package dev.kelvin.server.rest;

import dev.kelvin.error.ApiError;
import dev.kelvin.proto.etcdserverpb.DeleteRangeRequest;
import dev.kelvin.proto.etcdserverpb.DeleteRangeResponse;
import dev.kelvin.proto.etcdserverpb.RangeRequest;
import dev.kelvin.proto.etcdserverpb.RangeResponse;
import dev.kelvin.request.KeyPrefix;
import dev.kelvin.server.RequestHandler;
import dev.kelvin.store.model.Outcome;
import io.smallrye.common.annotation.NonBlocking;
import io.smallrye.mutiny.Uni;
import io.vertx.core.http.HttpServerRequest;
import jakarta.inject.Inject;
import jakarta.ws.rs.DELETE;
import jakarta.ws.rs.GET;
import jakarta.ws.rs.Path;
import jakarta.ws.rs.core.Context;
import jakarta.ws.rs.core.Response;

/**
 * Lists and deletes many keys: {@code /v1/kv?prefix=…}. All pages of a listing show the data of one
 * revision. The token in {@code continue} holds everything that the next page needs, so no node
 * keeps state between two pages, and any node can answer the next request.
 */
@Path("/v1/kv")
@NonBlocking
public class ListResource {
  private static final int DEFAULT_LIMIT = 100;
  private static final int MAX_LIMIT = 1000;

  /** Bytes of keys and values after which a page gets no further entry. */
  private static final long PAGE_BYTES = 512 << 10;

  private final RequestHandler requests;

  @Inject
  ListResource(RequestHandler requests) {
    this.requests = requests;
  }

  @GET
  public Uni<Response> list(@Context HttpServerRequest http) {
    checkPath(http);
    var query =
        QueryParameters.of(
            http,
            "prefix",
            "limit",
            "continue",
            "keysOnly",
            "consistency",
            "serializable",
            "revision");
    boolean keysOnly = query.flag("keysOnly");
    var from =
        query.has("continue")
            ? PageToken.decode(query.bytes("continue").toStringUtf8())
            : new PageToken(
                query.number("revision", 1, Long.MAX_VALUE, 0),
                query.bytes("prefix"),
                new KeyPrefix(query.bytes("prefix")).from());
    if (query.has("continue") && query.has("revision")) {
      throw Problem.badRequest("continue has a revision: there can be no other").exception();
    }
    if (query.has("prefix") && !query.bytes("prefix").equals(from.prefix())) {
      throw Problem.badRequest("continue is of a listing with another prefix").exception();
    }
    var request =
        RangeRequest.newBuilder()
            .setKey(from.next())
            .setRangeEnd(new KeyPrefix(from.prefix()).end())
            .setRevision(from.revision())
            .setLimit(query.number("limit", 1, MAX_LIMIT, DEFAULT_LIMIT))
            .setKeysOnly(keysOnly)
            .setSerializable(query.serializable())
            .build();
    return ResourceExchange.ask(
        http,
        requests,
        exchange -> requests.reads().page(request, PAGE_BYTES, exchange),
        outcome -> {
          if (outcome instanceof Outcome.Done(RangeResponse page)) {
            return page(page, from, keysOnly);
          }
          throw new IllegalStateException("not a range's: " + outcome);
        },
        error -> refusal(error, from, query.has("continue")));
  }

  /** Refuses other paths that the framework also routes to this resource. */
  private static void checkPath(HttpServerRequest http) {
    var path = http.path();
    if (!path.equals("/v1/kv") && !path.equals("/v1/kv/")) {
      throw new Problem(404, "no such resource: " + path).exception();
    }
  }

  private static Response page(RangeResponse page, PageToken from, boolean keysOnly) {
    long revision = from.revision() > 0 ? from.revision() : page.getHeader().getRevision();
    var items = EntryJson.JSON.createArrayBuilder();
    int count = page.getMore() ? page.getKvsCount() - 1 : page.getKvsCount();
    page.getKvsList().subList(0, count).forEach(kv -> items.add(EntryJson.entry(kv, !keysOnly)));
    var body = EntryJson.JSON.createObjectBuilder().add("items", items);
    if (page.getMore()) {
      var next = PageToken.between(page.getKvs(count - 1).getKey(), page.getKvs(count).getKey());
      body.add("continue", new PageToken(revision, from.prefix(), next).encode());
    }
    return KvResource.answer(revision, body).build();
  }

  private static Response refusal(ApiError error, PageToken from, boolean going) {
    if (going && error.equals(ApiError.COMPACTED)) {
      return new Problem(
              410,
              "revision "
                  + from.revision()
                  + ", which this listing is of, has been compacted: begin again without continue")
          .with("revision", from.revision())
          .response();
    }
    if (going && error.equals(ApiError.FUTURE_REVISION)) {
      return new Problem(503, "this node is not yet at revision " + from.revision())
          .with("revision", from.revision())
          .response();
    }
    return Problem.of(error).response();
  }

  @DELETE
  public Uni<Response> delete(@Context HttpServerRequest http) {
    checkPath(http);
    var query = QueryParameters.of(http, "prefix", "all");
    boolean all = query.flag("all");
    var prefix = query.bytes("prefix");
    if (all == !prefix.isEmpty() || all && query.has("prefix")) {
      throw Problem.badRequest("name a prefix that is not empty, or all=true for every key")
          .exception();
    }
    if (!Conditions.of(http).none()) {
      throw Problem.badRequest("conditions are of one key: there is none for many").exception();
    }
    var range = new KeyPrefix(prefix);
    var request =
        DeleteRangeRequest.newBuilder().setKey(range.from()).setRangeEnd(range.end()).build();
    return ResourceExchange.ask(
        http,
        requests,
        exchange -> requests.writes().delete(request, request.toByteArray(), exchange),
        outcome -> {
          if (outcome instanceof Outcome.Done(DeleteRangeResponse response)) {
            return KvResource.deleted(response.getHeader().getRevision(), response.getDeleted());
          }
          throw new IllegalStateException("not a deletion's: " + outcome);
        });
  }
}
