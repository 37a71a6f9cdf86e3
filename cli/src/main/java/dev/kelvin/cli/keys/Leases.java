package dev.kelvin.cli.keys;

import dev.kelvin.cli.output.Durations;
import dev.kelvin.cli.output.Json;
import dev.kelvin.cli.session.Exit;
import dev.kelvin.cli.session.FailedException;
import dev.kelvin.cli.session.Session;
import dev.kelvin.client.Method;
import dev.kelvin.client.NoEndpointException;
import dev.kelvin.commandline.Given;
import dev.kelvin.proto.etcdserverpb.LeaseGrantRequest;
import dev.kelvin.proto.etcdserverpb.LeaseKeepAliveRequest;
import dev.kelvin.proto.etcdserverpb.LeaseKeepAliveResponse;
import dev.kelvin.proto.etcdserverpb.LeaseLeasesRequest;
import dev.kelvin.proto.etcdserverpb.LeaseRevokeRequest;
import dev.kelvin.proto.etcdserverpb.LeaseTimeToLiveRequest;
import dev.kelvin.text.Bytes;
import java.io.IOException;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.locks.LockSupport;
import java.util.stream.Collectors;

/** The command {@code lease}. Its output has the same form as etcdctl's. */
public final class Leases {
  private Leases() {}

  private static boolean json(Session session) {
    return session.form(Session.Form.PLAIN) == Session.Form.JSON;
  }

  public static int grant(Given given, Session session) throws IOException {
    var request =
        LeaseGrantRequest.newBuilder().setTTL(Durations.seconds("TTL", given.parameter(0)));
    if (given.has("--id")) {
      request.setID(Given.id("--id", given.text("--id")));
    }
    var response = session.client().call(Method.GRANT, request.build());
    if (session.dumped(response)) {
      return Exit.OK;
    }
    session.println(
        json(session)
            ? Json.besideHeader(response.getHeader())
                .number("ID", response.getID())
                .number("TTL", response.getTTL())
                .always("Error", response.getError())
                .toString()
            : "lease "
                + Bytes.lease(response.getID())
                + " granted with TTL("
                + response.getTTL()
                + "s)");
    return Exit.OK;
  }

  public static int revoke(Given given, Session session) throws IOException {
    long id = Given.id("ID", given.parameter(0));
    var response =
        session.client().call(Method.REVOKE, LeaseRevokeRequest.newBuilder().setID(id).build());
    session.done("lease " + Bytes.lease(id) + " revoked", response.getHeader());
    return Exit.OK;
  }

  public static int keepAlive(Given given, Session session) throws IOException {
    long id = Given.id("ID", given.parameter(0));
    long ends = System.nanoTime();
    while (true) {
      long asked = System.nanoTime();
      var response = renew(id, ends, session);
      long ttl = response.getTTL();
      ends = asked + TimeUnit.SECONDS.toNanos(ttl);
      if (ttl <= 0) {
        throw new FailedException(
            Exit.NOT_FOUND, "lease " + Bytes.lease(id) + " expired or revoked");
      }
      if (!session.dumped(response)) {
        session.println(
            json(session)
                ? Json.besideHeader(response.getHeader())
                    .number("ID", id)
                    .number("TTL", ttl)
                    .toString()
                : "lease " + Bytes.lease(id) + " keepalived with TTL(" + ttl + ")");
      }
      session.out().flush();
      if (given.flag("--once")) {
        return Exit.OK;
      }
      LockSupport.parkNanos(TimeUnit.SECONDS.toNanos(ttl) / 3);
    }
  }

  /**
   * Renews a lease.
   *
   * @param ends the time until which the lease lasts, and a renewal can still succeed
   */
  private static LeaseKeepAliveResponse renew(long id, long ends, Session session) {
    var request = LeaseKeepAliveRequest.newBuilder().setID(id).build();
    while (true) {
      try {
        return session.client().call(Method.KEEP_ALIVE, request);
      } catch (NoEndpointException e) {
        if (System.nanoTime() >= ends) {
          throw e;
        }
        session.say(e.getMessage() + "; trying on");
      }
    }
  }

  public static int timeToLive(Given given, Session session) throws IOException {
    long id = Given.id("ID", given.parameter(0));
    var response =
        session
            .client()
            .call(
                Method.TIME_TO_LIVE,
                LeaseTimeToLiveRequest.newBuilder()
                    .setID(id)
                    .setKeys(given.flag("--keys"))
                    .build());
    if (session.dumped(response)) {
      return Exit.OK;
    }
    boolean there = response.getTTL() >= 0;
    if (json(session)) {
      var json =
          Json.besideHeader(response.getHeader())
              .number("id", response.getID())
              .always("ttl", response.getTTL())
              .always("granted-ttl", response.getGrantedTTL());
      var keys = response.getKeysList().stream().map(Json::base64).toList();
      session.println((keys.isEmpty() ? json.none("keys") : json.strings("keys", keys)).toString());
    } else if (there) {
      var keys =
          response.getKeysList().stream()
              .map(key -> Keys.cell(key, session))
              .collect(Collectors.joining(" "));
      session.println(
          "lease "
              + Bytes.lease(id)
              + " granted with TTL("
              + response.getGrantedTTL()
              + "s), remaining("
              + response.getTTL()
              + "s)"
              + (given.flag("--keys") ? ", attached keys([" + keys + "])" : ""));
    } else {
      session.println("lease " + Bytes.lease(id) + " already expired");
    }
    return there ? Exit.OK : Exit.NOT_FOUND;
  }

  public static int list(Given given, Session session) throws IOException {
    var response = session.client().call(Method.LEASES, LeaseLeasesRequest.getDefaultInstance());
    if (session.dumped(response)) {
      return Exit.OK;
    }
    if (json(session)) {
      var json = Json.besideHeader(response.getHeader());
      session.println(
          (response.getLeasesCount() == 0
                  ? json.emptyList("leases")
                  : json.objects(
                      "leases",
                      response.getLeasesList(),
                      (lease, l) -> lease.number("id", l.getID())))
              .toString());
      return Exit.OK;
    }
    session.println("found " + response.getLeasesCount() + " leases");
    for (var lease : response.getLeasesList()) {
      session.println(Bytes.lease(lease.getID()));
    }
    return Exit.OK;
  }
}
