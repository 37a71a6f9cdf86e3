package dev.kelvin.server.rest;

import dev.kelvin.login.Caller;
import dev.kelvin.proto.etcdserverpb.RangeResponse;
import dev.kelvin.runtime.Node;
import dev.kelvin.server.Health;
import dev.kelvin.server.RequestHandler;
import dev.kelvin.server.call.InnerExchange;
import io.smallrye.common.annotation.NonBlocking;
import io.smallrye.mutiny.Uni;
import jakarta.inject.Inject;
import jakarta.ws.rs.GET;
import jakarta.ws.rs.Path;
import jakarta.ws.rs.PathParam;
import jakarta.ws.rs.QueryParam;
import jakarta.ws.rs.core.Context;
import jakarta.ws.rs.core.MediaType;
import jakarta.ws.rs.core.Response;
import jakarta.ws.rs.core.UriInfo;
import java.util.List;

/**
 * Serves {@code /health}, {@code /livez} and {@code /readyz} with etcd's parameters and texts.
 * {@link Health} decides whether a node is live or ready.
 */
@Path("/")
@NonBlocking
public class HealthResource {
  private static final int UNAVAILABLE = 503;
  private static final String PLAIN = "text/plain; charset=utf-8";

  private final Node node;
  private final RequestHandler requests;
  private final HealthMeter meter;
  private final HealthSettings settings;

  @Inject
  HealthResource(Node node, RequestHandler requests, HealthMeter meter, HealthSettings settings) {
    this.settings = settings;
    this.node = node;
    this.requests = requests;
    this.meter = meter;
  }

  @GET
  @Path("livez")
  public Response live(@QueryParam("exclude") List<String> excluded, @Context UriInfo uri) {
    return all("livez", Health.live(node), excluded, uri);
  }

  @GET
  @Path("livez/{check}")
  public Response live(@PathParam("check") String check, @Context UriInfo uri) {
    return one("livez", Health.live(node), check, uri);
  }

  @GET
  @Path("readyz")
  public Uni<Response> ready(@QueryParam("exclude") List<String> excluded, @Context UriInfo uri) {
    return readiness(!excluded.contains(Health.LINEARIZABLE_READ))
        .map(checks -> all("readyz", checks, excluded, uri));
  }

  @GET
  @Path("readyz/{check}")
  public Uni<Response> ready(@PathParam("check") String check, @Context UriInfo uri) {
    return readiness(check.equals(Health.LINEARIZABLE_READ))
        .map(checks -> one("readyz", checks, check, uri));
  }

  /**
   * @param withRead whether the client asks for the check of a linearizable read
   */
  private Uni<List<Health.Check>> readiness(boolean withRead) {
    if (!withRead || !settings.strictReadiness()) {
      return Uni.createFrom().item(Health.ready(node));
    }
    var error = requests.admission().admit(true, true);
    var trouble = error == null ? read() : Uni.createFrom().item(error.text());
    return trouble
        .map(why -> new Health.Check(Health.LINEARIZABLE_READ, why.isEmpty(), why))
        .map(
            read ->
                Health.ready(node).stream()
                    .map(c -> c.name().equals(read.name()) ? read : c)
                    .toList());
  }

  /** Ignores excluded names that are not the name of a check, as etcd does. */
  private Response all(String type, List<Health.Check> checks, List<String> excluded, UriInfo uri) {
    return answer(type, checks.stream().filter(c -> !excluded.contains(c.name())).toList(), uri);
  }

  private Response one(String type, List<Health.Check> checks, String name, UriInfo uri) {
    var named = checks.stream().filter(c -> c.name().equals(name)).toList();
    return named.isEmpty() ? plain(404, "404 page not found\n").build() : answer(type, named, uri);
  }

  private Response answer(String type, List<Health.Check> checks, UriInfo uri) {
    var text = new StringBuilder();
    boolean well = true;
    for (var check : checks) {
      meter.check(type, check.name(), check.holds());
      well &= check.holds();
      text.append(check.holds() ? "[+]" : "[-]").append(check.name());
      text.append(check.holds() ? " ok" : " failed: " + check.reason()).append('\n');
    }
    if (!well) {
      return plain(UNAVAILABLE, text.append('\n').toString()).build();
    }
    return plain(200, QueryFlags.has(uri, "verbose") ? text.append("ok\n").toString() : "ok\n")
        .build();
  }

  private static Response.ResponseBuilder plain(int status, String text) {
    return Response.status(status)
        .type(PLAIN)
        .header("X-Content-Type-Options", "nosniff")
        .entity(text);
  }

  /**
   * Responds as etcd does. A node is healthy if there is no alarm except excluded ones, the cluster
   * has a leader with disk space, and the node would serve a linearizable read. With {@code
   * serializable=true}, no leader is necessary, and the node must only be able to answer a
   * serializable read.
   */
  @GET
  @Path("health")
  public Uni<Response> health(
      @QueryParam("serializable") String serializable,
      @QueryParam("exclude") List<String> excluded) {
    boolean local = "true".equals(serializable);
    for (var alarm : Health.alarms(node)) {
      if (!excluded.contains(alarm.name())) {
        return Uni.createFrom().item(health(false, "ALARM " + alarm.name()));
      }
    }
    if (!local && node.leaderIsShortOfSpace() && !excluded.contains("NOSPACE")) {
      return Uni.createFrom().item(health(false, "NOSPACE: the leader's disk is short of space"));
    }
    var member = node.member();
    if (!local && member.isPresent() && member.get().replica().status().leader() == 0) {
      return Uni.createFrom().item(health(false, "RAFT NO LEADER"));
    }
    var error = requests.admission().admit(false, local);
    if (error != null) {
      return Uni.createFrom().item(unreadable(error.text()));
    }
    if (local) {
      var read = Health.live(node).getFirst();
      return Uni.createFrom().item(read.holds() ? health(true, "") : unreadable(read.reason()));
    }
    return read().map(trouble -> trouble.isEmpty() ? healthOfRole() : unreadable(trouble));
  }

  /** A load balancer must send no clients to a standby. */
  private Response healthOfRole() {
    var refusal = requests.admission().roleRefusal();
    return refusal == null ? health(true, "") : unreadable(refusal.text());
  }

  /** Does a linearizable read. The result says why it has failed, or is empty. */
  private Uni<String> read() {
    return Uni.createFrom()
        .emitter(
            emitter ->
                requests
                    .admission()
                    .barrier(
                        new InnerExchange<>(
                            RequestEventLoop.current(),
                            Caller.NOBODY,
                            RangeResponse.class,
                            _ -> {},
                            refusal -> emitter.complete(refusal.text())),
                        () -> emitter.complete("")));
  }

  private Response unreadable(String reason) {
    return health(false, "RANGE ERROR:" + reason);
  }

  private Response health(boolean healthy, String reason) {
    meter.health(healthy);
    var body =
        EntryJson.JSON
            .createObjectBuilder()
            .add("health", Boolean.toString(healthy))
            .add("reason", reason)
            .build();
    return Response.status(healthy ? 200 : UNAVAILABLE)
        .type(MediaType.APPLICATION_JSON)
        .entity(body.toString())
        .build();
  }
}
