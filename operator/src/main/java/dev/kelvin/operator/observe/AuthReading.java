package dev.kelvin.operator.observe;

import dev.kelvin.operator.admin.AdminAddress;
import dev.kelvin.operator.facts.Auth.Present;
import java.util.HashSet;
import java.util.Optional;

/**
 * What was read of the users of a cluster.
 *
 * @param node client port of the node that was asked; empty if none was
 * @param passwords passwords of the users that the spec declares
 * @param login user as which the operator logs in; empty if it does not have to, or if it cannot
 * @param present what the cluster has; empty if this is unknown
 * @param trouble why it is unknown; empty if it is not
 */
public record AuthReading(
    Optional<AdminAddress> node,
    Passwords passwords,
    Optional<String> login,
    Optional<Present> present,
    String trouble) {
  /** For a cluster without users. */
  public static final AuthReading NONE =
      new AuthReading(Optional.empty(), Passwords.NONE, Optional.empty(), Optional.empty(), "");

  /** Returns this reading after a user has got the password of its Secret. */
  AuthReading corrected(String user) {
    var corrected =
        present.map(
            p -> {
              var wrong = new HashSet<>(p.wrong());
              wrong.remove(user);
              return new Present(p.enabled(), p.grants(), wrong);
            });
    return new AuthReading(node, passwords, login, corrected, trouble);
  }

  /** Whether the password of a user was wrong, or was another one than now. */
  boolean isOld(String user, Passwords now) {
    var known = passwords.known().get(user);
    return (known != null && !known.equals(now.known().get(user)))
        || present.filter(p -> p.wrong().contains(user)).isPresent();
  }
}
