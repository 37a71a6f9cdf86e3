package dev.kelvin.login;

import dev.kelvin.auth.AuthState;
import dev.kelvin.auth.Principal;
import dev.kelvin.task.FileVersions;
import dev.kelvin.task.PeriodicTask;
import java.io.IOException;
import java.util.concurrent.ScheduledExecutorService;
import java.util.function.LongSupplier;
import org.jboss.logging.Logger;
import org.jose4j.jwa.AlgorithmConstraints;
import org.jose4j.jwa.AlgorithmConstraints.ConstraintType;
import org.jose4j.jws.JsonWebSignature;
import org.jose4j.jwt.JwtClaims;
import org.jose4j.jwt.MalformedClaimException;
import org.jose4j.jwt.NumericDate;
import org.jose4j.jwt.consumer.InvalidJwtException;
import org.jose4j.jwt.consumer.InvalidJwtSignatureException;
import org.jose4j.jwt.consumer.JwtConsumer;
import org.jose4j.jwt.consumer.JwtConsumerBuilder;
import org.jose4j.lang.JoseException;

/**
 * JSON Web Tokens as etcd's. A token is for an auth revision: after a change of users or roles, its
 * user must log in again.
 */
final class JwtTokens implements Tokens {
  private static final Logger LOG = Logger.getLogger("kelvin.auth");
  private static final long PERIOD_MILLIS = 2000;
  private static final String USER = "username";
  private static final String REVISION = "revision";

  /** Number of tokens whose signature is not checked again. */
  private static final int REMEMBERED = 16_384;

  /** Number of tokens with a wrong signature that are not checked again. */
  private static final int REFUSED = 1024;

  /** Longer tokens are checked each time. */
  private static final int MAX_REMEMBERED_CHARS = 1500;

  private record Checked(Principal principal, long endMillis) {}

  private static final Checked FORGED = new Checked(Principal.UNIDENTIFIED, Long.MAX_VALUE);

  /** The keys of one version of the files, and the tokens that were checked with them. */
  private static final class Signer {
    private final JwtKeys keys;
    private final JwtConsumer consumer;
    private final RecentMap<String, Checked> checked = new RecentMap<>(REMEMBERED);

    /** Apart from the others, so that no client can make the node forget them. */
    private final RecentMap<String, Checked> forged = new RecentMap<>(REFUSED);

    private Signer(JwtSettings settings, JwtKeys keys) {
      this.keys = keys;
      consumer =
          new JwtConsumerBuilder()
              .setVerificationKey(keys.checking())
              .setJwsAlgorithmConstraints(
                  new AlgorithmConstraints(ConstraintType.PERMIT, settings.method()))
              .setRelaxVerificationKeyValidation()
              // They would go by the clock of this machine.
              .setSkipAllDefaultValidators()
              .build();
    }
  }

  private final JwtSettings settings;
  private final LongSupplier clock;
  private volatile Signer signer;

  /** The versions of the files that are in use. */
  private Object known;

  /** Why the new files cannot be used, as the log has said it; empty if they can. */
  private String problem = "";

  /**
   * @param clock tells the time in milliseconds since 1970
   * @param timer looks for new keys
   * @throws IOException if the keys cannot be used; the message says what to do
   */
  JwtTokens(JwtSettings settings, LongSupplier clock, ScheduledExecutorService timer)
      throws IOException {
    this.settings = settings;
    this.clock = clock;
    known = FileVersions.of(settings.files());
    signer = load();
    PeriodicTask.start(timer, PERIOD_MILLIS, "The look at the keys for tokens", this::look);
  }

  private Signer load() throws IOException {
    var keys = JwtKeys.read(settings);
    var loaded = new Signer(settings, keys);
    if (keys.signing() != null) {
      try {
        loaded.consumer.processToClaims(sign(keys, "", 0));
      } catch (JoseException | InvalidJwtException e) {
        throw new IOException(
            "priv-key and pub-key do not belong together, or are not for " + settings.method());
      }
    }
    return loaded;
  }

  private void look() {
    var now = FileVersions.of(settings.files());
    if (now.equals(known)) {
      return;
    }
    try {
      signer = load();
      known = now;
      problem = "";
      LOG.info("new keys for tokens");
    } catch (IOException e) {
      // The two files are not replaced at the same time, so the next look tries again.
      if (!problem.equals(e.getMessage())) {
        problem = e.getMessage();
        LOG.warnf("%s; the keys in use stay", problem);
      }
    }
  }

  @Override
  public String issue(Caller.LoggedIn user, long revision) {
    var keys = signer.keys;
    if (keys.signing() == null) {
      return null;
    }
    try {
      return sign(keys, user.user(), revision);
    } catch (JoseException e) {
      throw new IllegalStateException("the keys could sign when they were read", e);
    }
  }

  private String sign(JwtKeys keys, String user, long revision) throws JoseException {
    var claims = new JwtClaims();
    claims.setClaim(USER, user);
    claims.setClaim(REVISION, revision);
    claims.setExpirationTime(
        NumericDate.fromMilliseconds(clock.getAsLong() + settings.ttl().toMillis()));
    var token = new JsonWebSignature();
    token.setHeader("typ", "JWT");
    token.setAlgorithmHeaderValue(settings.method());
    token.setPayload(claims.toJson());
    token.setKey(keys.signing());
    token.setDoKeyValidation(false);
    return token.getCompactSerialization();
  }

  @Override
  public Principal identify(String token, AuthState state) {
    var current = signer;
    var checked = current.checked.get(token);
    if (checked == null) {
      checked = current.forged.get(token);
    }
    if (checked == null) {
      checked = check(current.consumer, token);
      if (checked != null && token.length() <= MAX_REMEMBERED_CHARS) {
        (checked == FORGED ? current.forged : current.checked).put(token, checked);
      }
    }
    return checked == null || clock.getAsLong() >= checked.endMillis
        ? Principal.UNIDENTIFIED
        : checked.principal;
  }

  /** Returns null if a token is not valid for another reason than its signature. */
  private Checked check(JwtConsumer consumer, String token) {
    try {
      var claims = consumer.processToClaims(token);
      var user = claims.getClaimValue(USER, String.class);
      var revision = claims.getClaimValue(REVISION, Number.class);
      var start = claims.getNotBefore();
      if (user == null
          || revision == null
          || start != null && start.getValueInMillis() > clock.getAsLong()) {
        return null;
      }
      var end = claims.getExpirationTime();
      return new Checked(
          new Principal(user, revision.longValue()),
          end == null ? Long.MAX_VALUE : end.getValueInMillis());
    } catch (InvalidJwtSignatureException e) {
      return FORGED;
    } catch (InvalidJwtException | MalformedClaimException e) {
      return null;
    }
  }
}
