package dev.kelvin.server.rest;

import dev.kelvin.error.ApiError;
import dev.kelvin.login.Authenticator;
import dev.kelvin.login.Caller;
import dev.kelvin.memory.Pool;
import dev.kelvin.memory.Reservation;
import dev.kelvin.proto.etcdserverpb.RangeResponse;
import dev.kelvin.proto.users.User;
import dev.kelvin.server.RequestHandler;
import dev.kelvin.server.call.InnerExchange;
import dev.kelvin.trace.Trace;
import dev.kelvin.transport.ClientConnection;
import dev.kelvin.transport.VertxInternals;
import io.vertx.core.http.HttpHeaders;
import io.vertx.core.http.HttpServerRequest;
import java.nio.charset.StandardCharsets;
import java.util.Base64;
import java.util.Objects;
import java.util.concurrent.Executor;
import java.util.function.Consumer;

/**
 * Finds out who the client of an HTTP request says it is. This is in the header {@code
 * Authorization}: a token, with or without {@code Bearer} before it, or {@code Basic} with a name
 * and a password.
 */
final class CallerLookup {
  private static final String BEARER = "Bearer ";
  private static final String BASIC = "Basic ";

  private final HttpServerRequest http;
  private final RequestHandler requests;
  private final Trace trace;
  private final Executor executor;
  private final Consumer<Caller> next;
  private final Consumer<ApiError> refused;

  /** For the body of the request while its password waits to be checked. */
  private Reservation body;

  /**
   * @param executor runs what follows the check of a password
   * @param refused gets the reason if the password cannot be right, or cannot be checked now
   */
  CallerLookup(
      HttpServerRequest http,
      RequestHandler requests,
      Trace trace,
      Executor executor,
      Consumer<Caller> next,
      Consumer<ApiError> refused) {
    this.http = http;
    this.requests = requests;
    this.trace = trace;
    this.executor = executor;
    this.next =
        caller -> {
          ClientConnection.identify(
              VertxInternals.handlerContext(http).channel(),
              () -> requests.shares().ownerOf(caller));
          next.accept(caller.from(trace.host()));
        };
    this.refused = refused;
  }

  /** Passes the client on. A password is checked first. */
  void start() {
    var sent = http.getHeader(HttpHeaders.AUTHORIZATION);
    if (sent == null) {
      next.accept(Caller.NOBODY);
    } else if (!startsWith(sent, BASIC)) {
      next.accept(withToken(sent));
    } else if (requests.access().isOn()) {
      login(sent.substring(BASIC.length()));
    } else {
      next.accept(Caller.NOBODY);
    }
  }

  /** Returns the client that sends a token in a header. */
  static Caller withToken(String sent) {
    var token = startsWith(sent, BEARER) ? sent.substring(BEARER.length()) : sent;
    return new Caller.Token(token.strip());
  }

  /** The names of these schemes have no case (RFC 9110). */
  private static boolean startsWith(String sent, String scheme) {
    return sent.regionMatches(true, 0, scheme, 0, scheme.length());
  }

  private void login(String credentials) {
    String text;
    try {
      text = new String(Base64.getDecoder().decode(credentials.strip()), StandardCharsets.UTF_8);
    } catch (IllegalArgumentException e) {
      refused.accept(ApiError.WRONG_PASSWORD);
      return;
    }
    int colon = text.indexOf(':');
    if (colon < 0) {
      refused.accept(ApiError.WRONG_PASSWORD);
      return;
    }
    requests.access().describeLogin(text.substring(0, colon), trace);
    body = requests.memory().pool(Pool.REQUESTS).reserveSmall();
    if (body.admit(http.bytesRead())) {
      check(text.substring(0, colon), text.substring(colon + 1));
    } else {
      refused.accept(ApiError.TOO_MANY_REQUESTS);
    }
  }

  private void check(String name, String password) {
    var access = requests.access();
    var known = access.state().user(name);
    access
        .authenticator()
        .login(
            access::state,
            name,
            password,
            new Authenticator.Receiver<>() {
              @Override
              public void done(Caller.LoggedIn user) {
                body.close();
                executor.execute(() -> next.accept(user));
              }

              @Override
              public void refused(ApiError refusal) {
                if (refusal.equals(ApiError.WRONG_PASSWORD)) {
                  catchUp(name, password, known);
                } else {
                  refuse(refusal);
                }
              }

              @Override
              public boolean gone() {
                return http.response().closed();
              }
            });
  }

  /**
   * Checks a password again if this node had not applied the latest change of its user.
   *
   * @param known the user as this node knew it; null if it knew none
   */
  private void catchUp(String name, String password, User known) {
    requests
        .admission()
        .barrier(
            new InnerExchange<>(
                executor, Caller.NOBODY, RangeResponse.class, _ -> {}, this::refuse),
            () -> {
              if (Objects.equals(known, requests.access().state().user(name))) {
                refuse(ApiError.WRONG_PASSWORD);
              } else {
                check(name, password);
              }
            });
  }

  /** Ends a login that holds its body. Any thread. */
  private void refuse(ApiError refusal) {
    body.close();
    executor.execute(() -> refused.accept(refusal));
  }
}
