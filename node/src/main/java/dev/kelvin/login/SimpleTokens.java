package dev.kelvin.login;

import com.google.protobuf.ByteString;
import dev.kelvin.auth.AuthState;
import dev.kelvin.auth.Principal;
import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;
import java.security.GeneralSecurityException;
import java.security.MessageDigest;
import java.time.Duration;
import java.util.Arrays;
import java.util.Base64;
import java.util.function.LongSupplier;
import java.util.function.Supplier;
import javax.crypto.Mac;
import javax.crypto.spec.SecretKeySpec;

/**
 * Tokens that every member recognizes, without an entry in the log. A token contains the time of
 * its issue in milliseconds since 1970 (8 bytes), the auth revision at that time (8), a signature
 * (32) and the user's name.
 *
 * <p>The key of the signature is the cluster's secret and the stored hash of the user's password.
 * So a new password ends all tokens of the user, on all members, and so does the end of the user.
 * As in etcd, all tokens end when authentication is switched off.
 *
 * <p>A token is valid for some time after its issue, and after each use on the same node.
 */
final class SimpleTokens implements Tokens {
  private static final int SIGNATURE_BYTES = 32;
  private static final int SIGNATURE_AT = 2 * Long.BYTES;
  private static final int NAME_AT = SIGNATURE_AT + SIGNATURE_BYTES;
  private static final String ALGORITHM = "HmacSHA256";

  /** Uses are noted at most this often, so that threads do not compete for memory. */
  private static final long NOTE_MILLIS = 1000;

  /** Number of tokens whose last use is remembered. */
  private static final int REMEMBERED = 16_384;

  /** A token that was valid at its last use. */
  private static final class Session {
    private final String user;
    private final long revision;
    private final ByteString passwordHash;
    private volatile long used;

    private Session(String user, long revision, ByteString passwordHash, long used) {
      this.user = user;
      this.revision = revision;
      this.passwordHash = passwordHash;
      this.used = used;
    }
  }

  private final long ttlMillis;
  private final LongSupplier clock;
  private final Supplier<ByteString> secret;
  private final RecentMap<String, Session> sessions = new RecentMap<>(2 * REMEMBERED);

  /**
   * @param clock tells the time in milliseconds since 1970
   */
  SimpleTokens(Duration ttl, LongSupplier clock, Supplier<ByteString> secret) {
    this.secret = secret;
    ttlMillis = ttl.toMillis();
    this.clock = clock;
  }

  @Override
  public String issue(Caller.LoggedIn user, long revision) {
    long now = clock.getAsLong();
    var name = user.user().getBytes(StandardCharsets.UTF_8);
    var token =
        ByteBuffer.allocate(NAME_AT + name.length)
            .putLong(now)
            .putLong(revision)
            .put(signature(now, revision, name, user.passwordHash()))
            .put(name);
    return Base64.getUrlEncoder().withoutPadding().encodeToString(token.array());
  }

  private byte[] signature(long issued, long revision, byte[] name, ByteString passwordHash) {
    try {
      var mac = Mac.getInstance(ALGORITHM);
      mac.init(new SecretKeySpec(secret.get().concat(passwordHash).toByteArray(), ALGORITHM));
      mac.update(ByteBuffer.allocate(SIGNATURE_AT).putLong(issued).putLong(revision).flip());
      return mac.doFinal(name);
    } catch (GeneralSecurityException e) {
      throw new IllegalStateException("every Java has " + ALGORITHM, e);
    }
  }

  @Override
  public Principal identify(String token, AuthState state) {
    long now = clock.getAsLong();
    var session = sessions.get(token);
    if (session == null || isOver(session.used, now)) {
      session = open(token, state, now);
      if (session == null) {
        return Principal.UNIDENTIFIED;
      }
      sessions.put(token, session);
    }
    var user = state.user(session.user);
    if (user == null
        || !user.getPasswordHash().equals(session.passwordHash)
        || session.revision < state.enabledRevision()) {
      return Principal.UNIDENTIFIED;
    }
    if (now - session.used >= NOTE_MILLIS) {
      session.used = now;
    }
    return new Principal(session.user, state.revision());
  }

  /** The clocks of two members can differ, so a token can also be from the future. */
  private boolean isOver(long since, long now) {
    return Math.abs(now - since) > ttlMillis;
  }

  /** Returns null if a token is not valid. */
  private Session open(String token, AuthState state, long now) {
    byte[] bytes;
    try {
      bytes = Base64.getUrlDecoder().decode(token);
    } catch (IllegalArgumentException e) {
      return null;
    }
    if (bytes.length <= NAME_AT) {
      return null;
    }
    var times = ByteBuffer.wrap(bytes);
    long issued = times.getLong();
    long revision = times.getLong();
    var name = Arrays.copyOfRange(bytes, NAME_AT, bytes.length);
    var user = state.user(new String(name, StandardCharsets.UTF_8));
    if (user == null || user.getPasswordHash().isEmpty() || isOver(issued, now)) {
      return null;
    }
    var hash = user.getPasswordHash();
    var signature = Arrays.copyOfRange(bytes, SIGNATURE_AT, NAME_AT);
    return MessageDigest.isEqual(signature, signature(issued, revision, name, hash))
        ? new Session(user.getName(), revision, hash, now)
        : null;
  }
}
