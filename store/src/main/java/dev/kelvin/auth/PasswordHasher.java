package dev.kelvin.auth;

import org.jspecify.annotations.NullMarked;

/** Hashes and checks passwords for code that may block. */
@NullMarked
public interface PasswordHasher {
  /**
   * Returns the hash in Base64.
   *
   * @throws IllegalArgumentException if no user can have this password
   */
  String hashNow(String password);

  /** Whether a user has a password. Wrong ones delay further checks, as at a login. */
  boolean matches(AuthState state, String user, String password);
}
