package dev.kelvin.login;

import static org.junit.jupiter.api.Assertions.assertEquals;

import com.google.protobuf.ByteString;
import dev.kelvin.auth.AuthState;
import dev.kelvin.auth.Principal;
import dev.kelvin.auth.Users;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.atomic.AtomicLong;
import org.junit.jupiter.api.Test;

class SimpleTokensTest {
  private static final long TTL_MILLIS = 300_000;
  private static final AuthState STATE = Users.rootAndAnn();
  private static final Principal ANN = Users.client(STATE, "ann");

  private final AtomicLong clock = new AtomicLong(1_700_000_000_000L);
  private final SimpleTokens tokens = tokens();
  private final String token = issue("ann", "hash of ann");

  private SimpleTokens tokens() {
    return new SimpleTokens(Duration.ofMillis(TTL_MILLIS), clock::get, () -> ByteString.EMPTY);
  }

  private String issue(String user, String hash) {
    return tokens.issue(
        new Caller.LoggedIn(user, ByteString.copyFromUtf8(hash), 1), STATE.revision());
  }

  @Test
  void eachUseGivesATokenMoreTime() {
    for (int i = 0; i < 3; i++) {
      clock.addAndGet(TTL_MILLIS);
      assertEquals(ANN, tokens.identify(token, STATE));
    }
    assertEquals(Principal.UNIDENTIFIED, tokens().identify(token, STATE), "unknown to this node");
    clock.addAndGet(TTL_MILLIS + 1);
    assertEquals(Principal.UNIDENTIFIED, tokens.identify(token, STATE));
  }

  @Test
  void theUsesOfSixteenThousandTokensAreRemembered() {
    var all = new ArrayList<String>();
    for (int i = 0; i < 16_000; i++) {
      clock.incrementAndGet();
      all.add(issue("ann", "hash of ann"));
    }
    for (int round = 0; round < 4; round++) {
      clock.addAndGet(TTL_MILLIS / 2);
      all.forEach(each -> assertEquals(ANN, tokens.identify(each, STATE)));
    }
  }

  @Test
  void acceptsNothingElse() {
    var changed = (token.charAt(30) == 'A' ? 'B' : 'A') + token.substring(31);
    for (var wrong :
        List.of(
            "",
            "ann",
            "no Base64",
            token.substring(0, 64),
            token + "AAAA",
            token.substring(0, 30) + changed,
            issue("root", "hash of ann"),
            issue("nobody", "hash of ann"))) {
      assertEquals(Principal.UNIDENTIFIED, tokens.identify(wrong, STATE), wrong);
    }
  }

  @Test
  void allTokensEndWhenAuthenticationIsSwitchedOff() {
    assertEquals(ANN, tokens.identify(token, STATE));
    var state = Users.after(STATE, Users.DISABLE, Users.ENABLE);
    assertEquals(Principal.UNIDENTIFIED, tokens.identify(token, state));
    assertEquals(Principal.UNIDENTIFIED, tokens().identify(token, state), "unknown to this node");
  }

  @Test
  void aUserWithoutAPasswordHasNone() {
    var state = Users.after(STATE, Users.addWithoutPassword("cert"));
    assertEquals(Principal.UNIDENTIFIED, tokens.identify(issue("cert", "x"), state));
  }
}
