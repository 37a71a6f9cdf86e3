package dev.kelvin.server.rest;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertInstanceOf;

import dev.kelvin.auth.AuthState;
import dev.kelvin.auth.Users;
import dev.kelvin.error.ApiError;
import dev.kelvin.login.Caller;
import dev.kelvin.login.Received;
import dev.kelvin.server.FakeNode;
import dev.kelvin.server.Handlers;
import dev.kelvin.server.call.ReadPool;
import dev.kelvin.server.check.Limits;
import dev.kelvin.trace.Trace;
import io.netty.channel.ChannelInboundHandlerAdapter;
import io.netty.channel.embedded.EmbeddedChannel;
import io.vertx.core.http.HttpServerRequest;
import io.vertx.core.http.HttpServerResponse;
import io.vertx.core.http.impl.HttpServerConnection;
import java.lang.reflect.Proxy;
import java.nio.charset.StandardCharsets;
import java.util.Base64;
import java.util.Map;
import org.junit.jupiter.api.Test;

class CallerLookupTest {
  private final FakeNode node = new FakeNode();

  private static <T> T stub(Class<T> type, Map<String, Object> results) {
    return type.cast(
        Proxy.newProxyInstance(
            type.getClassLoader(),
            new Class<?>[] {type},
            (_, method, _) -> results.get(method.getName())));
  }

  /**
   * Returns the caller or the refusal.
   *
   * @param latest the users that the node has when it has caught up
   */
  private Object lookUp(String authorization, AuthState latest) throws Exception {
    var response = stub(HttpServerResponse.class, Map.of("closed", false));
    var context = new EmbeddedChannel(new ChannelInboundHandlerAdapter()).pipeline().firstContext();
    var connection = stub(HttpServerConnection.class, Map.of("channelHandlerContext", context));
    var http =
        stub(
            HttpServerRequest.class,
            Map.of(
                "getHeader",
                authorization,
                "bytesRead",
                0L,
                "response",
                response,
                "connection",
                connection));
    var result = new Received<Caller>();
    try (var pool = new ReadPool(1, 1)) {
      new CallerLookup(
              http,
              Handlers.of(node, new Limits(1000, 8), pool),
              Trace.NONE,
              task -> {
                if (node.replica.barriers > 0) {
                  node.store.auth = latest;
                }
                task.run();
              },
              result::done,
              result::refused)
          .start();
      return result.await();
    }
  }

  private static String basic(String credentials) {
    return "Basic "
        + Base64.getEncoder().encodeToString(credentials.getBytes(StandardCharsets.UTF_8));
  }

  @Test
  void aNodeThatLagsCatchesUpBeforeItRefusesAPassword() throws Exception {
    var encoded = new Received<String>();
    Handlers.AUTHENTICATOR.hash("secret", encoded);
    var hash =
        new String(Base64.getDecoder().decode((String) encoded.await()), StandardCharsets.UTF_8);
    node.store.auth = Users.rootAndAnn();
    var latest = Users.after(node.store.auth, Users.add("bob", hash));
    assertInstanceOf(Caller.LoggedIn.class, lookUp(basic("bob:secret"), latest));
    assertEquals(ApiError.WRONG_PASSWORD, lookUp(basic("bob:other"), latest));
  }

  @Test
  void aNodeThatDoesNotKnowOfAuthenticationYetKeepsAToken() throws Exception {
    var caller = assertInstanceOf(Caller.Token.class, lookUp("Bearer abc", AuthState.NONE));
    assertEquals("abc", caller.token());
  }
}
