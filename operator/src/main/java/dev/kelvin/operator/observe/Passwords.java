package dev.kelvin.operator.observe;

import com.google.common.base.Predicate;
import com.google.common.collect.Maps;
import com.google.common.collect.Sets;
import dev.kelvin.operator.certificates.ClientSecret;
import dev.kelvin.operator.children.AppUser;
import dev.kelvin.operator.children.Children;
import dev.kelvin.operator.children.Effective;
import dev.kelvin.operator.crd.Auth.PasswordSecret;
import dev.kelvin.operator.crd.KvCluster;
import dev.kelvin.operator.facts.Auth;
import dev.kelvin.operator.facts.Auth.Grants;
import io.fabric8.kubernetes.api.model.Secret;
import java.security.SecureRandom;
import java.util.Base64;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.Set;
import java.util.function.Function;

/**
 * The passwords of the users that a spec declares, from their Secrets. {@link Auth} describes
 * {@code missing} and {@code unmade}.
 *
 * @param known passwords by the name of the user
 * @param app what becomes of the user {@code app}
 */
public record Passwords(
    Map<String, String> known, Map<String, String> missing, Set<String> unmade, App app) {
  /** The operator manages the user only as long as no data has another one of that name. */
  public enum App {
    MANAGED,
    /** A migration may still bring such a user. */
    POSTPONED,
    FOREIGN
  }

  private static final String KEY = "password";

  private static final int PASSWORD_BYTES = 24;
  private static final SecureRandom RANDOM = new SecureRandom();

  /** The users whose Secrets have only a password, which the operator can make. */
  private static final Set<String> OURS = Set.of(Auth.OPERATOR, Auth.ROOT);

  /** For a cluster without users. */
  static final Passwords NONE = new Passwords(Map.of(), Map.of(), Set.of(), App.MANAGED);

  /**
   * Reads each Secret once.
   *
   * @param secrets finds a Secret by its name; null if there is none
   */
  static Passwords read(KvCluster cluster, Function<String, Secret> secrets) {
    var names = Children.names(cluster);
    var auth = Effective.of(cluster).auth();
    Map<String, PasswordSecret> sources = new HashMap<>();
    sources.put(Auth.OPERATOR, new PasswordSecret(names.password(Auth.OPERATOR), KEY));
    sources.put(Auth.ROOT, new PasswordSecret(ofRoot(cluster), KEY));
    auth.map(dev.kelvin.operator.crd.Auth::users)
        .orElse(List.of())
        .forEach(
            u ->
                sources.put(
                    u.name(),
                    Objects.requireNonNullElse(
                        u.passwordSecret(), new PasswordSecret(names.password(u.name()), KEY))));
    var kept = Effective.of(cluster).usersWithOwnSecret();
    Map<String, Optional<Secret>> read = new HashMap<>();
    Map<String, String> known = new HashMap<>();
    Map<String, String> missing = new HashMap<>();
    Set<String> unmade = new HashSet<>();
    sources.forEach(
        (user, source) -> {
          var secret =
              read.computeIfAbsent(source.name(), n -> Optional.ofNullable(secrets.apply(n)));
          var key = Objects.requireNonNullElse(source.key(), KEY);
          var password = secret.flatMap(s -> ClientSecret.text(s, key));
          if (kept.contains(user) && secret.filter(s -> !Children.isOf(cluster, s)).isPresent()) {
            missing.put(
                user,
                "Secret %s is not this cluster's, so declare the user in spec.auth.users with a passwordSecret"
                    .formatted(source.name()));
          } else if (password.isPresent()) {
            known.put(user, password.get());
          } else if (kept.contains(user)) {
            unmade.add(user);
          } else if (secret.isPresent()) {
            missing.put(user, "Secret %s has no %s".formatted(source.name(), key));
          } else if (OURS.contains(user) && source.name().equals(names.password(user))) {
            unmade.add(user);
          } else {
            missing.put(user, "there is no Secret " + source.name());
          }
        });
    return new Passwords(known, missing, unmade, App.MANAGED);
  }

  /** Leaves out the password of root, which cannot get one. */
  Passwords withoutRoot() {
    var others = new HashMap<>(known);
    others.remove(Auth.ROOT);
    var reasons = new HashMap<>(missing);
    reasons.put(
        Auth.ROOT,
        "it was added without one, and gets the one in its Secret only after etcdctl auth disable");
    return new Passwords(others, reasons, unmade, app);
  }

  /** Leaves out the user {@code app}. */
  Passwords withoutApp(App why) {
    Predicate<String> other = user -> !user.equals(AppUser.NAME);
    return new Passwords(
        Maps.filterKeys(known, other),
        Maps.filterKeys(missing, other),
        Sets.filter(unmade, other),
        why);
  }

  /** Leaves out the user {@code app}, unless the operator manages it. */
  Grants managed(Grants grants) {
    return new Grants(
        grants.roles(),
        Maps.filterKeys(grants.users(), user -> app == App.MANAGED || !user.equals(AppUser.NAME)));
  }

  /** The name of the Secret with root's password. */
  static String ofRoot(KvCluster cluster) {
    return Effective.of(cluster)
        .rootSecret()
        .orElseGet(() -> Children.names(cluster).password(Auth.ROOT));
  }

  /** Makes a password or a token. */
  public static String randomText() {
    var password = new byte[PASSWORD_BYTES];
    RANDOM.nextBytes(password);
    return Base64.getUrlEncoder().encodeToString(password);
  }

  /** Leaves the passwords out. */
  @Override
  public String toString() {
    return "passwords of " + known.keySet();
  }
}
