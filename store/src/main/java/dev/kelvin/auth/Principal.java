package dev.kelvin.auth;

/**
 * Whoever makes a request.
 *
 * @param user name of the user; empty for nobody
 * @param revision auth revision at which the user was identified; 0 for nobody
 */
public record Principal(String user, long revision) {
  /** A client that has not said who it is, or a node that works on its own behalf. */
  public static final Principal NOBODY = new Principal("", 0);

  /** A client whose token is not valid. */
  public static final Principal UNIDENTIFIED = new Principal("", -1);

  public boolean isNobody() {
    return user.isEmpty();
  }
}
