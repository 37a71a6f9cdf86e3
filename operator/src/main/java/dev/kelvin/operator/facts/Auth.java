package dev.kelvin.operator.facts;

import java.util.Map;
import java.util.Optional;
import java.util.Set;

/**
 * The users of a cluster.
 *
 * @param declared what the spec declares, with the users {@link #ROOT} and {@link #OPERATOR}; empty
 *     if clients are not to log in
 * @param present what the cluster has; empty if this is unknown
 * @param trouble why it is unknown; empty if it is not, or if nobody asked
 * @param rootSecret name of the Secret with root's password
 * @param missing why the password of a user is not known, by the name of the user
 * @param unmade users for whom the operator is to make a password, because there is no Secret
 * @param outdated users whose Secrets, with address and certificate, have to be written
 */
public record Auth(
    Optional<Grants> declared,
    Optional<Present> present,
    String trouble,
    String rootSecret,
    Map<String, String> missing,
    Set<String> unmade,
    Set<String> outdated) {
  /** The user who may do everything, and the role that allows it. */
  public static final String ROOT = "root";

  /** The operator's own user, which has the role root. */
  public static final String OPERATOR = "kelvin-operator";

  /** For a cluster without users. */
  public static final Auth NONE =
      new Auth(Optional.empty(), Optional.empty(), "", "", Map.of(), Set.of(), Set.of());

  /** The names are those in etcd. */
  public enum Access {
    READ,
    WRITE,
    READWRITE
  }

  /**
   * A range of keys, as in etcd. Each character is one byte, because a key can be any bytes.
   *
   * @param end the first key after the range; empty if the range is one key
   */
  public record Range(String key, String end) {}

  /** The right to read or change the keys of a range. */
  public record Permission(Access access, Range range) {}

  /**
   * Users and what they may do.
   *
   * @param roles permissions by the name of the role
   * @param users roles by the name of the user
   */
  public record Grants(Map<String, Set<Permission>> roles, Map<String, Set<String>> users) {
    public Grants {
      roles = Map.copyOf(roles);
      users = Map.copyOf(users);
    }
  }

  /**
   * What the cluster has.
   *
   * @param enabled whether clients have to log in
   * @param grants those of the users and roles for which the operator is responsible that exist;
   *     empty if it cannot log in
   * @param wrong users whose password is not the one in the Secret. This is known only while
   *     clients have to log in.
   */
  public record Present(boolean enabled, Optional<Grants> grants, Set<String> wrong) {
    public Present {
      wrong = Set.copyOf(wrong);
    }
  }

  /**
   * The names of the roles and users for which the operator is responsible. They were declared, and
   * are not deleted yet.
   */
  public record Managed(Set<String> roles, Set<String> users) {
    public Managed {
      roles = Set.copyOf(roles);
      users = Set.copyOf(users);
    }
  }

  public Auth {
    missing = Map.copyOf(missing);
    unmade = Set.copyOf(unmade);
    outdated = Set.copyOf(outdated);
  }

  /** Whether the password of a user is known. */
  public boolean knows(String user) {
    return !missing.containsKey(user) && !unmade.contains(user);
  }
}
