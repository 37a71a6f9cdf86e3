package dev.kelvin.api.rest;

import dev.kelvin.api.Access;
import dev.kelvin.api.MemoryBudget;
import dev.kelvin.error.ApiError;
import dev.kelvin.login.Authenticator;
import dev.kelvin.login.Caller;
import io.vertx.core.http.HttpHeaders;
import io.vertx.core.http.HttpServerRequest;
import java.nio.charset.StandardCharsets;
import java.util.Base64;
import java.util.concurrent.Executor;
import java.util.function.Consumer;

/**
 * Finds out who the client of an HTTP request says it is. This is in the header {@code
 * Authorization}: a token, with or without {@code Bearer} before it, or {@code Basic} with a name
 * and a password.
 */
final class HttpCallers {
  private static final String BEARER = "Bearer ";
  private static final String BASIC = "Basic ";

  /** For the bodies of requests whose passwords wait to be checked. */
  private static final MemoryBudget BODIES = new MemoryBudget(32 << 20);

  private HttpCallers() {}

  /**
   * Passes the client on. A password is checked first.
   *
   * @param executor runs what follows the check of a password
   * @param refused gets the reason if the password cannot be right, or cannot be checked now
   */
  static void find(
      HttpServerRequest http,
      Access access,
      Executor executor,
      Consumer<Caller> next,
      Consumer<ApiError> refused) {
    var sent = http.getHeader(HttpHeaders.AUTHORIZATION);
    if (sent == null || !access.isOn()) {
      next.accept(Caller.NOBODY);
    } else if (startsWith(sent, BASIC)) {
      login(http, sent.substring(BASIC.length()), access, executor, next, refused);
    } else {
      var token = startsWith(sent, BEARER) ? sent.substring(BEARER.length()) : sent;
      next.accept(new Caller.Token(token.strip()));
    }
  }

  /** The names of these schemes have no case (RFC 9110). */
  private static boolean startsWith(String sent, String scheme) {
    return sent.regionMatches(true, 0, scheme, 0, scheme.length());
  }

  private static void login(
      HttpServerRequest http,
      String credentials,
      Access access,
      Executor executor,
      Consumer<Caller> next,
      Consumer<ApiError> refused) {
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
    long body = http.bytesRead();
    if (!BODIES.take(body)) {
      refused.accept(ApiError.TOO_MANY_REQUESTS);
      return;
    }
    access
        .authenticator()
        .login(
            access::state,
            text.substring(0, colon),
            text.substring(colon + 1),
            new Authenticator.Receiver<>() {
              @Override
              public void done(Caller.LoggedIn user) {
                BODIES.giveBack(body);
                executor.execute(() -> next.accept(user));
              }

              @Override
              public void refused(ApiError refusal) {
                BODIES.giveBack(body);
                executor.execute(() -> refused.accept(refusal));
              }

              @Override
              public boolean gone() {
                return http.response().closed();
              }
            });
  }
}
