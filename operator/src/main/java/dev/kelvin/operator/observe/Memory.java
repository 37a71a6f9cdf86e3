package dev.kelvin.operator.observe;

import dev.kelvin.error.ApiError;
import dev.kelvin.operator.admin.AdminAddress;
import dev.kelvin.operator.admin.AdminException;
import dev.kelvin.operator.certificates.CertificateFiles;
import dev.kelvin.operator.decide.Step;
import dev.kelvin.tls.ClientTls;
import io.fabric8.kubernetes.api.model.Secret;
import io.fabric8.kubernetes.api.model.apps.StatefulSet;
import java.io.IOException;
import java.time.Duration;
import java.time.Instant;
import java.util.Collection;
import java.util.HashMap;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.function.Supplier;
import java.util.stream.Collectors;

/**
 * What the observation of one cluster keeps from one round to the next. Without it, a new process
 * only waits longer, and never acts sooner. Not thread-safe.
 */
public final class Memory {
  /** If a node has been silent for this time, it gets the full deadline only once in this time. */
  private static final Duration HOPE = Duration.ofSeconds(10);

  /**
   * How long a reason that was found in events is used again. The search is expensive, because the
   * API server goes through all its events.
   */
  private static final Duration EVENTS_COUNT = Duration.ofSeconds(5);

  /** How long a client port that did not answer is left alone. Each try holds up a round. */
  private static final Duration REST = Duration.ofSeconds(30);

  private final Map<String, Instant> silent = new HashMap<>();
  private final BackupObserver backups = new BackupObserver();
  private StatefulSet statefulSet;
  private Secret certificate;
  private Optional<ClientTls> tls = Optional.empty();
  private AuthObserver.Version authVersion;
  private AuthReading auth = AuthReading.NONE;
  private Instant authExpiry = Instant.MAX;
  private boolean rootLocked;
  private boolean mayHaveTasks = true;
  private AdminAddress mute;
  private Instant rested = Instant.MIN;

  private Instant since;
  private Set<String> created = Set.of();
  private String uncreated = "";
  private Instant told = Instant.MIN;
  private Instant waited = Instant.MIN;

  /**
   * Since when the operator has handled the cluster without a break. While the cluster is paused,
   * this is the present time.
   */
  public Instant since(boolean paused, Instant now) {
    if (since == null || paused) {
      since = now;
    }
    return since;
  }

  /**
   * Why the StatefulSet's controller creates no more pods than these. A reason that was found is
   * used again for a short time, as long as the pods stay the same.
   *
   * @param ask finds the reason in the events; empty if there is none
   */
  String uncreated(Set<String> pods, Instant now, Supplier<String> ask) {
    if (uncreated.isEmpty() || !created.equals(pods) || now.isAfter(told.plus(EVENTS_COUNT))) {
      uncreated = ask.get();
      created = pods;
      told = now;
    }
    return uncreated;
  }

  /** UIDs of the pods whose nodes get only a short deadline in this round. */
  Set<String> givenUp(Instant now) {
    var before = now.minus(HOPE);
    if (waited.isBefore(before)) {
      waited = now;
      return Set.of();
    }
    return silent.entrySet().stream()
        .filter(s -> s.getValue().isBefore(before))
        .map(Map.Entry::getKey)
        .collect(Collectors.toSet());
  }

  /**
   * The present StatefulSet, or the last one that was seen if there is none now. Null if none was
   * ever seen.
   */
  StatefulSet last(StatefulSet present) {
    if (present != null) {
      statefulSet = present;
    }
    return statefulSet;
  }

  /**
   * The TLS for calls to nodes. If the Secret is missing or cannot be used, it is the last one that
   * could, because the nodes still use the same.
   *
   * @param nodes Secret with the certificate of the nodes; null if there is none
   */
  Optional<ClientTls> tls(Secret nodes) {
    if (nodes != null && !nodes.equals(certificate)) {
      try {
        tls = Optional.of(CertificateFiles.of(nodes).tls());
        certificate = nodes;
      } catch (IOException e) {
        // The Secret is written again, because nodes cannot use it either.
        return tls;
      }
    }
    return tls;
  }

  /** The last reading of users, if nothing has changed since then. */
  Optional<AuthReading> auth(AuthObserver.Version version, Instant now) {
    if (!now.isBefore(authExpiry)) {
      authExpiry = Instant.MAX;
      authVersion = null;
    }
    return version.equals(authVersion) ? Optional.of(auth) : Optional.empty();
  }

  /** Has the users read again after a while, because a password could not be checked. */
  void doubtAuth(Instant now) {
    authExpiry = now.plus(REST);
  }

  /** The last reading of users, even if something has changed since then. */
  AuthReading users() {
    return auth;
  }

  /** Keeps a reading of users until something changes, and returns it. */
  AuthReading keep(AuthObserver.Version version, AuthReading reading) {
    authVersion = version;
    auth = reading;
    return reading;
  }

  /** Records that a step was carried out. A password that was set again would end all tokens. */
  public void done(Step step) {
    if (step instanceof Step.ApplyUser user && user.password()) {
      auth = auth.corrected(user.name());
    }
  }

  /**
   * Records why a step was refused. If root was added without a password, only this shows it: the
   * cluster does not let the operator delete root and add it again.
   */
  public void refused(Step step, AdminException why) {
    rootLocked |= step instanceof Step.ApplyUser && why.is(ApiError.INVALID_AUTH_MANAGEMENT);
    if (why.is(ApiError.ROLE_NOT_FOUND)) {
      // The other changes of a user are carried out without that role.
      done(step);
    }
  }

  /**
   * Whether root has no password, and can get none because clients have to log in.
   *
   * @param enabled whether clients have to log in now
   */
  boolean isRootLocked(boolean enabled) {
    rootLocked &= enabled;
    return rootLocked;
  }

  /** Records that a client port did not answer in time. */
  void mute(AdminAddress node, Instant now) {
    mute = node;
    rested = now.plus(REST);
  }

  /** Whether a client port is left alone, because it did not answer a short time ago. */
  boolean isMute(AdminAddress node, Instant now) {
    return node.equals(mute) && now.isBefore(rested);
  }

  /**
   * Records that a pod's node did not answer.
   *
   * @return since when it has not answered
   */
  Instant silent(String uid, Instant now) {
    return silent.computeIfAbsent(uid, u -> now);
  }

  BackupObserver backups() {
    return backups;
  }

  boolean mayHaveTasks() {
    return mayHaveTasks;
  }

  void mayHaveTasks(boolean may) {
    mayHaveTasks = may;
  }

  void answered(String uid) {
    silent.remove(uid);
  }

  void keep(Collection<String> uids) {
    silent.keySet().retainAll(uids);
  }
}
