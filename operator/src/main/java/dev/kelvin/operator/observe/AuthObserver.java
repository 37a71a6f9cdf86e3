package dev.kelvin.operator.observe;

import dev.kelvin.error.ApiError;
import dev.kelvin.operator.admin.AdminAddress;
import dev.kelvin.operator.admin.AdminClient;
import dev.kelvin.operator.admin.AdminException;
import dev.kelvin.operator.admin.AuthSession;
import dev.kelvin.operator.children.AppUser;
import dev.kelvin.operator.children.Effective;
import dev.kelvin.operator.crd.KvCluster;
import dev.kelvin.operator.facts.Auth;
import dev.kelvin.operator.facts.Auth.Access;
import dev.kelvin.operator.facts.Auth.Grants;
import dev.kelvin.operator.facts.Auth.Managed;
import dev.kelvin.operator.facts.Auth.Permission;
import dev.kelvin.operator.facts.Auth.Present;
import dev.kelvin.operator.facts.Auth.Range;
import dev.kelvin.operator.observe.Passwords.App;
import dev.kelvin.operator.report.Records;
import dev.kelvin.operator.report.Words;
import dev.kelvin.proto.authpb.Permission.Type;
import dev.kelvin.proto.etcdserverpb.AuthRoleGetRequest;
import dev.kelvin.proto.etcdserverpb.AuthUserGetRequest;
import io.fabric8.kubernetes.client.KubernetesClient;
import io.fabric8.kubernetes.client.KubernetesClientException;
import io.grpc.Status;
import java.net.HttpURLConnection;
import java.nio.charset.StandardCharsets;
import java.time.Instant;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/**
 * Reads the users of a cluster for which the operator is responsible. It also logs in as each of
 * them, because a cluster does not tell passwords. This is repeated only if users, roles or Secrets
 * have changed. Thread-safe.
 */
final class AuthObserver {
  private final KubernetesClient client;
  private final AdminClient admin;

  AuthObserver(KubernetesClient client, AdminClient admin) {
    this.client = client;
    this.admin = admin;
  }

  /**
   * Everything on which a reading depends.
   *
   * @param revision etcd's revision of users and roles
   * @param names the roles and users that are read
   */
  record Version(
      AdminAddress node,
      long cluster,
      boolean enabled,
      long revision,
      Passwords passwords,
      Managed names) {}

  /**
   * @param leader client port of the leader; empty if it cannot be asked
   * @param migrating whether a migration has yet to bring the users of etcd
   * @param memory memory of this cluster
   */
  AuthReading look(
      KvCluster cluster,
      Optional<AdminAddress> leader,
      boolean migrating,
      Memory memory,
      Instant now) {
    var declared = AuthFacts.declared(cluster);
    var recorded = Records.managed(cluster.getStatus());
    if (declared.isEmpty() && recorded.isEmpty()) {
      return leader
          .filter(node -> !memory.isMute(node, now))
          .map(node -> unmanaged(node, memory, now))
          .orElse(AuthReading.NONE);
    }
    var secrets = client.secrets().inNamespace(cluster.getMetadata().getNamespace());
    Passwords passwords;
    try {
      passwords = Passwords.read(cluster, name -> secrets.withName(name).get());
    } catch (KubernetesClientException e) {
      if (e.getCode() == HttpURLConnection.HTTP_FORBIDDEN) {
        // Everything else can be done for the cluster without its passwords.
        return silent(Passwords.NONE, Words.of(e));
      }
      throw e;
    }
    boolean addsApp = Effective.of(cluster).access().appUser();
    if (addsApp && migrating) {
      passwords = passwords.withoutApp(App.POSTPONED);
    }
    if (leader.isEmpty()) {
      return silent(passwords, "no leader can be asked");
    }
    var node = leader.get();
    var mute = silent(passwords, node + " does not answer");
    if (memory.isMute(node, now)) {
      return mute;
    }
    try (var session = admin.auth(node)) {
      var status = session.status();
      var version =
          new Version(
              node,
              status.getHeader().getClusterId(),
              status.getEnabled(),
              status.getAuthRevision(),
              memory.isRootLocked(status.getEnabled()) ? passwords.withoutRoot() : passwords,
              names(declared, recorded));
      var known = memory.auth(version, now);
      return known.isPresent()
          ? known.get()
          : memory.keep(version, read(session, version, addsApp, memory, now));
    } catch (AdminException e) {
      if (e.code() == Status.Code.DEADLINE_EXCEEDED) {
        memory.mute(node, now);
        return mute;
      }
      return silent(passwords, e.getMessage());
    }
  }

  /** Any client of an open cluster can enable authentication, and the status has to tell. */
  private AuthReading unmanaged(AdminAddress node, Memory memory, Instant now) {
    try (var session = admin.auth(node)) {
      var present = new Present(session.status().getEnabled(), Optional.empty(), Set.of());
      return new AuthReading(
          Optional.of(node), Passwords.NONE, Optional.empty(), Optional.of(present), "");
    } catch (AdminException e) {
      if (e.code() == Status.Code.DEADLINE_EXCEEDED) {
        memory.mute(node, now);
      }
      return AuthReading.NONE;
    }
  }

  private static AuthReading silent(Passwords passwords, String why) {
    return new AuthReading(Optional.empty(), passwords, Optional.empty(), Optional.empty(), why);
  }

  /** The names of all roles and users that are or were declared. */
  private static Managed names(Optional<Grants> declared, Optional<Managed> recorded) {
    var now = declared.map(d -> new Managed(d.roles().keySet(), d.users().keySet()));
    var all = Stream.of(now, recorded).flatMap(Optional::stream).toList();
    return new Managed(
        all.stream().flatMap(m -> m.roles().stream()).collect(Collectors.toSet()),
        all.stream().flatMap(m -> m.users().stream()).collect(Collectors.toSet()));
  }

  private static AuthReading read(
      AuthSession session, Version version, boolean addsApp, Memory memory, Instant now)
      throws AdminException {
    var login =
        version.enabled ? administrator(session, version.passwords) : Optional.<String>empty();
    if (version.enabled && login.isEmpty()) {
      return told(version, version.passwords, login, new Present(true, Optional.empty(), Set.of()));
    }
    var all = grants(session, version.names);
    var passwords =
        addsApp && AppUser.isForeign(all.users().getOrDefault(AppUser.NAME, Set.of()))
            ? version.passwords.withoutApp(App.FOREIGN)
            : version.passwords;
    var grants = passwords.managed(all);
    var wrong =
        version.enabled
            ? wrong(session, grants.users().keySet(), passwords, memory, now)
            : Set.<String>of();
    return told(
        version, passwords, login, new Present(version.enabled, Optional.of(grants), wrong));
  }

  /** Logs in as the first of the operator's users that can. */
  private static Optional<String> administrator(AuthSession session, Passwords passwords)
      throws AdminException {
    for (var user : List.of(Auth.OPERATOR, Auth.ROOT)) {
      if (isAdministrator(session, user, passwords)) {
        return Optional.of(user);
      }
    }
    return Optional.empty();
  }

  private static AuthReading told(
      Version version, Passwords passwords, Optional<String> login, Present present) {
    return new AuthReading(Optional.of(version.node), passwords, login, Optional.of(present), "");
  }

  /**
   * Returns the users that have another password than the one in the Secret. A node checks the
   * passwords of a user one after the other. While many clients try a wrong one, the operator's
   * turn comes too late, and the last reading has to tell.
   */
  private static Set<String> wrong(
      AuthSession session, Set<String> users, Passwords passwords, Memory memory, Instant now)
      throws AdminException {
    var last = memory.users();
    var wrong = new HashSet<String>();
    boolean doubted = false;
    for (var user : users) {
      boolean old = last.isOld(user, passwords);
      boolean wasRight = !old && last.passwords().known().containsKey(user);
      // Each login that comes too late holds up the round.
      if (!passwords.known().containsKey(user) || (wasRight && doubted)) {
        continue;
      }
      try {
        if (!succeeds(() -> logIn(session, user, passwords))) {
          wrong.add(user);
        }
      } catch (AdminException e) {
        if (old) {
          wrong.add(user);
        } else if (wasRight) {
          doubted = true;
          memory.doubtAuth(now);
        } else {
          throw e;
        }
      }
    }
    return wrong;
  }

  /** Whether a user can log in, and may read what others may do. Leaves the session logged in. */
  private static boolean isAdministrator(AuthSession session, String user, Passwords passwords)
      throws AdminException {
    return passwords.known().containsKey(user)
        && succeeds(
            () -> {
              logIn(session, user, passwords);
              session.call(auth -> auth.userGet(request(Auth.ROOT)));
            });
  }

  private static void logIn(AuthSession session, String user, Passwords passwords)
      throws AdminException {
    session.logIn(user, passwords.known().get(user));
  }

  private interface Attempt {
    void run() throws AdminException;
  }

  /**
   * Returns false if the cluster refuses it.
   *
   * @throws AdminException if the cluster did not decide
   */
  private static boolean succeeds(Attempt attempt) throws AdminException {
    try {
      attempt.run();
      return true;
    } catch (AdminException e) {
      if (e.isFinal()) {
        return false;
      }
      throw e;
    }
  }

  private static AuthUserGetRequest request(String user) {
    return AuthUserGetRequest.newBuilder().setName(user).build();
  }

  private static Grants grants(AuthSession session, Managed names) throws AdminException {
    Map<String, Set<Permission>> roles = new HashMap<>();
    for (var name : names.roles()) {
      var request = AuthRoleGetRequest.newBuilder().setRole(name).build();
      session
          .find(ApiError.ROLE_NOT_FOUND, auth -> auth.roleGet(request))
          .ifPresent(
              role ->
                  roles.put(
                      name,
                      AuthFacts.joined(
                          role.getPermList().stream()
                              // Any client can grant a type that etcd does not have. It allows
                              // nothing.
                              .filter(granted -> granted.getPermType() != Type.UNRECOGNIZED)
                              .map(AuthObserver::permission))));
    }
    Map<String, Set<String>> users = new HashMap<>();
    for (var name : names.users()) {
      session
          .find(ApiError.USER_NOT_FOUND, auth -> auth.userGet(request(name)))
          .ifPresent(user -> users.put(name, Set.copyOf(user.getRolesList())));
    }
    return new Grants(roles, users);
  }

  private static Permission permission(dev.kelvin.proto.authpb.Permission granted) {
    return new Permission(
        Access.valueOf(granted.getPermType().name()),
        new Range(
            granted.getKey().toString(StandardCharsets.ISO_8859_1),
            granted.getRangeEnd().toString(StandardCharsets.ISO_8859_1)));
  }
}
