package dev.kelvin.login;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import com.google.protobuf.ByteString;
import dev.kelvin.auth.AuthState;
import dev.kelvin.auth.Principal;
import dev.kelvin.auth.Users;
import dev.kelvin.error.ApiError;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Base64;
import java.util.List;
import java.util.function.Supplier;
import java.util.stream.Stream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

class AuthenticatorTest {
  private static final LoginSettings QUICK = new LoginSettings(null, Duration.ofMinutes(5), 4);

  private final Authenticator node =
      new Authenticator(QUICK, () -> ByteString.EMPTY, System::currentTimeMillis);
  private final Authenticator other =
      new Authenticator(QUICK, () -> ByteString.EMPTY, System::currentTimeMillis);
  private volatile AuthState state;

  AuthenticatorTest() throws Exception {
    state =
        Users.after(
            AuthState.NONE,
            Users.add("root", hash("secret")),
            Users.grant("root", "root"),
            Users.addWithoutPassword("cert"),
            Users.ENABLE);
  }

  @AfterEach
  void close() {
    node.close();
    other.close();
  }

  private String hash(String password) throws Exception {
    var hash = new Received<String>();
    node.hash(password, hash);
    return new String(Base64.getDecoder().decode((String) hash.await()));
  }

  private Received<Caller.LoggedIn> login(String name, String password) {
    return login(node, () -> state, name, password);
  }

  private static Received<Caller.LoggedIn> login(
      Authenticator to, Supplier<AuthState> auth, String name, String password) {
    var login = new Received<Caller.LoggedIn>();
    to.login(auth, name, password, login);
    return login;
  }

  private Object result(String name, String password) throws Exception {
    return login(name, password).await();
  }

  private Received<String> askForToken(Caller.LoggedIn user) {
    var token = new Received<String>();
    node.token(() -> state, user, token);
    return token;
  }

  private String token(Caller.LoggedIn user) throws Exception {
    return (String) askForToken(user).await();
  }

  private Principal root() {
    return new Principal("root", state.revision());
  }

  @Test
  void aTokenIsGoodOnEveryMemberUntilThePasswordChanges() throws Exception {
    var user = (Caller.LoggedIn) result("root", "secret");
    assertEquals(root(), node.identify(user, state));
    var token = new Caller.Token(token(user));
    assertEquals(root(), node.identify(token, state));
    assertEquals(root(), other.identify(token, state));

    state = Users.after(state, Users.changePassword("root", hash("other")));
    for (var authenticator : new Authenticator[] {node, other}) {
      assertEquals(Principal.UNIDENTIFIED, authenticator.identify(token, state));
      assertEquals(Principal.UNIDENTIFIED, authenticator.identify(user, state));
    }
    assertEquals(ApiError.WRONG_PASSWORD, result("root", "secret"));
    assertTrue(result("root", "other") instanceof Caller.LoggedIn);
  }

  @Test
  void aJwtIsOutdatedIfThePasswordHasChangedSinceItsCheck(@TempDir Path dir) throws Exception {
    var secret = Files.writeString(dir.resolve("secret"), "s".repeat(32));
    var jwt = new JwtSettings("HS256", null, secret, Duration.ofMinutes(5));
    try (var signer =
        new Authenticator(
            new LoginSettings(jwt, jwt.ttl(), 4),
            () -> ByteString.EMPTY,
            System::currentTimeMillis)) {
      var user = (Caller.LoggedIn) result("root", "secret");
      state = Users.after(state, Users.addRole("numbers"));
      assertEquals(root(), holderOfNewToken(signer, user));

      state = Users.after(state, Users.changePassword("root", hash("other")));
      assertTrue(holderOfNewToken(signer, user).revision() < state.revision());
    }
  }

  private Principal holderOfNewToken(Authenticator signer, Caller.LoggedIn user) throws Exception {
    var token = new Received<String>();
    signer.token(() -> state, user, token);
    return signer.identify(new Caller.Token((String) token.await()), state);
  }

  @Test
  void aNodeThatLearnsOfANewPasswordDuringTheCheckAcceptsIt() throws Exception {
    var next = Users.after(state, Users.changePassword("root", hash("new")));
    var known = new ArrayDeque<>(List.of(state));
    var login = login(node, () -> known.isEmpty() ? next : known.remove(), "root", "new");
    assertTrue(login.await() instanceof Caller.LoggedIn);
    assertEquals(0, node.meter().wrong());
  }

  @Test
  void saysWhyALoginIsRefused() throws Exception {
    assertEquals(ApiError.WRONG_PASSWORD, result("root", "guess"));
    assertEquals(ApiError.WRONG_PASSWORD, result("nobody", "secret"));
    assertEquals(ApiError.WRONG_PASSWORD, result("", ""));
    assertEquals(ApiError.WRONG_PASSWORD, result("n".repeat(1_000_000), "secret"));
    assertEquals(ApiError.WRONG_PASSWORD, result("root", "secret".repeat(100_000)));
    assertEquals(ApiError.WRONG_PASSWORD, result("cert", ""));
    assertEquals(6, node.meter().wrong());
    state = Users.after(state, Users.DISABLE);
    assertEquals(ApiError.AUTH_NOT_ENABLED, result("root", "secret"));
  }

  @Test
  void theLongestPasswordHas72Bytes() throws Exception {
    var longest = "ä".repeat(36);
    state = Users.after(state, Users.changePassword("root", hash(longest)));
    assertTrue(result("root", longest) instanceof Caller.LoggedIn);
    assertEquals(ApiError.WRONG_PASSWORD, result("root", "ä".repeat(35) + "xx"));
    assertEquals(ApiError.WRONG_PASSWORD, result("nobody", longest));
    assertFalse(Authenticator.isTooLong(longest));
    assertTrue(Authenticator.isTooLong(longest + "x"));
  }

  @Test
  void tenThousandLoginsOfOneUserTakeOneCheck() throws Exception {
    var logins = new ArrayList<Received<Caller.LoggedIn>>();
    for (int i = 0; i < 10_000; i++) {
      logins.add(login("root", "secret"));
    }
    for (var login : logins) {
      assertTrue(login.await() instanceof Caller.LoggedIn);
    }
    assertEquals(10_000, node.meter().accepted());
  }

  @Test
  void clientsWithAnOldPasswordDoNotHoldUpThoseWithTheNewOne() throws Exception {
    var stale = Stream.generate(() -> login("root", "old")).limit(1000).toList();
    assertTrue(result("root", "secret") instanceof Caller.LoggedIn);
    for (var login : stale) {
      assertEquals(ApiError.WRONG_PASSWORD, login.await());
    }
    state = Users.after(state, Users.changePassword("root", hash("old")));
    assertTrue(result("root", "old") instanceof Caller.LoggedIn);
  }

  @Test
  void aTokenDoesNotWaitForThePasswordsOfOthers() throws Exception {
    var user = (Caller.LoggedIn) result("root", "secret");
    for (int i = 0; i < 5_000; i++) {
      login("guest " + i, "secret");
    }
    assertEquals(root(), node.identify(new Caller.Token(token(user)), state));
    assertTrue(node.waiting() > 0);
  }

  @Test
  void aCrowdGetsAThousandTokensASecondAndOtherUsersDoNotWaitForIt() throws Exception {
    var root = (Caller.LoggedIn) result("root", "secret");
    long begin = System.nanoTime();
    var crowd = Stream.generate(() -> askForToken(root)).limit(5_000).toList();
    token(new Caller.LoggedIn("ann", root.passwordHash(), root.revision()));
    assertFalse(crowd.getLast().arrived());
    assertTrue(crowd.get(500).await() instanceof String);
    assertTrue(System.nanoTime() - begin > Duration.ofMillis(400).toNanos());
  }

  @Test
  void tooManyLoginsThatWaitForATokenAreRefused() throws Exception {
    var root = (Caller.LoggedIn) result("root", "secret");
    var crowd = Stream.generate(() -> askForToken(root)).limit(LoginQueue.MAX_WAITING);
    var last = crowd.toList().reversed().stream().filter(Received::arrived).findFirst();
    assertEquals(ApiError.TOO_MANY_REQUESTS, last.orElseThrow().await());
  }

  @Test
  void theTextOfACallerHasNoSecret() throws Exception {
    var user = (Caller.LoggedIn) result("root", "secret");
    assertEquals("root", user.toString());
    var token = token(user);
    assertFalse(new Caller.Token(token).toString().contains(token));
  }
}
