package dev.kelvin.operator.tenant;

import dev.kelvin.operator.admin.AdminAddress;
import dev.kelvin.operator.admin.AdminClient;
import dev.kelvin.operator.admin.AdminException;
import dev.kelvin.operator.admin.AuthSession;
import dev.kelvin.operator.certificates.CertificateFiles;
import dev.kelvin.operator.certificates.ClientSecret;
import dev.kelvin.operator.children.Children;
import dev.kelvin.operator.children.Effective;
import dev.kelvin.operator.children.Names;
import dev.kelvin.operator.children.PodTls;
import dev.kelvin.operator.crd.KvCluster;
import dev.kelvin.operator.crd.KvClusterStatus;
import dev.kelvin.operator.facts.Auth;
import dev.kelvin.operator.facts.Standby;
import dev.kelvin.operator.facts.Tls.Mode;
import dev.kelvin.operator.report.Records;
import dev.kelvin.operator.tenant.Obstacle.Reason;
import io.fabric8.kubernetes.api.model.Pod;
import io.fabric8.kubernetes.api.model.Secret;
import io.fabric8.kubernetes.client.KubernetesClient;
import java.io.IOException;
import java.util.List;
import java.util.Optional;
import java.util.function.Predicate;

/** Finds the clusters that KvTenants name, and connects to them. Thread-safe. */
public final class Clusters {
  private final KubernetesClient client;
  private final AdminClient admin;
  private final Predicate<String> watched;
  private final int clientPort;

  /**
   * Only clusters in watched namespaces are found.
   *
   * @param watched whether the operator manages a namespace
   */
  public Clusters(
      KubernetesClient client, AdminClient admin, Predicate<String> watched, int clientPort) {
    this.client = client;
    this.admin = admin;
    this.watched = watched;
    this.clientPort = clientPort;
  }

  /** Whether the status says that clients can read and write. */
  public static boolean isAvailable(KvCluster cluster) {
    return answers(cluster) && isPrimary(cluster);
  }

  /** Whether the status says that the cluster takes no writes, and that clients have to log in. */
  static boolean isClosedStandby(KvCluster cluster) {
    return answers(cluster)
        && !isPrimary(cluster)
        && String.valueOf(cluster.getStatus().security()).endsWith("Auth");
  }

  private static boolean isPrimary(KvCluster cluster) {
    var role = cluster.getStatus().role();
    return role == null || role.equals(Standby.Role.PRIMARY.word());
  }

  private static boolean answers(KvCluster cluster) {
    return Optional.ofNullable(cluster.getStatus())
        .map(KvClusterStatus::conditions)
        .orElse(List.of())
        .stream()
        .anyMatch(c -> c.getType().equals("Available") && c.getStatus().equals("True"));
  }

  boolean watches(String namespace) {
    return watched.test(namespace);
  }

  /** Reads a KvCluster that is not being deleted. */
  KvCluster read(ClusterName name) throws Obstacle {
    if (!watches(name.namespace())) {
      throw new Obstacle(
          Reason.ClusterNotFound,
          "the operator of this namespace does not watch the namespace %s: add it to watchNamespaces"
              .formatted(name.namespace()));
    }
    var cluster =
        client.resources(KvCluster.class).inNamespace(name.namespace()).withName(name.name()).get();
    if (cluster == null || cluster.isMarkedForDeletion()) {
      throw new Obstacle(Reason.ClusterNotFound, "there is no KvCluster %s".formatted(name));
    }
    if (!cluster.unreadable().isEmpty()) {
      throw unreachable("the spec of the KvCluster cannot be read");
    }
    return cluster;
  }

  /** The caller has to close the session. */
  Connection connect(KvCluster cluster) throws Obstacle, AdminException {
    if (!isAvailable(cluster)) {
      throw new Obstacle(
          Reason.ClusterUnavailable,
          "the KvCluster is starting, down, asleep or a standby: see its status");
    }
    var secrets = secrets(cluster);
    var leader = leader(cluster);
    var address = new AdminAddress(leader.getStatus().getPodIP(), clientPort);
    if (secrets.nodes().isPresent()) {
      var host = Children.names(cluster).host(leader.getMetadata().getName());
      address = secured(address, host, secrets.nodes().get());
    }
    var session = admin.auth(address);
    try {
      return new Connection(session, logIn(session, cluster), secrets);
    } catch (Obstacle | AdminException | RuntimeException e) {
      session.close();
      throw e;
    }
  }

  /** Reads what the Secrets of clients are made from. */
  ClientSecret secrets(KvCluster cluster) throws Obstacle {
    var effective = Effective.of(cluster);
    if (effective.paused()) {
      throw new Obstacle(Reason.ClusterPaused, "nothing changes while the KvCluster is paused");
    }
    var names = Children.names(cluster);
    Optional<CertificateFiles> nodes = Optional.empty();
    if (PodTls.of(leader(cluster)) != Mode.OFF) {
      nodes =
          Optional.of(
              certificate(names, names.nodeCertificate())
                  .orElseThrow(() -> unreachable("the nodes have no usable certificate")));
    } else if (effective.tlsMode() != Mode.OFF) {
      throw unreachable("the leader has no TLS yet");
    }
    var authority =
        nodes
            .filter(_ -> effective.ownAuthority())
            .flatMap(_ -> certificate(names, names.authority()));
    return new ClientSecret(cluster, nodes, authority);
  }

  private Pod leader(KvCluster cluster) throws Obstacle {
    var pods = client.pods().inNamespace(cluster.getMetadata().getNamespace());
    return Optional.ofNullable(cluster.getStatus().leader())
        .filter(name -> !name.isEmpty())
        .map(name -> pods.withName(name).get())
        .filter(pod -> pod.getStatus() != null && pod.getStatus().getPodIP() != null)
        .orElseThrow(() -> unreachable("the leader has no address"));
  }

  private static AdminAddress secured(AdminAddress address, String host, CertificateFiles files)
      throws Obstacle {
    try {
      return new AdminAddress(address.host(), address.port(), host, Optional.of(files.tls()));
    } catch (IOException e) {
      throw unreachable(e.toString());
    }
  }

  /** Returns whether a login was needed. */
  private boolean logIn(AuthSession session, KvCluster cluster) throws Obstacle, AdminException {
    var status = session.status();
    if (!Records.hex(status.getHeader().getClusterId()).equals(cluster.getStatus().clusterId())) {
      throw unreachable("the leader's address belongs to another cluster by now");
    }
    if (status.getEnabled()) {
      var names = Children.names(cluster);
      var password =
          secret(names, names.password(Auth.OPERATOR))
              .flatMap(secret -> ClientSecret.text(secret, ClientSecret.PASSWORD))
              .orElseThrow(() -> unreachable("the operator has no password"));
      session.logIn(Auth.OPERATOR, password);
    }
    return status.getEnabled();
  }

  private Optional<CertificateFiles> certificate(Names names, String name) {
    return secret(names, name).flatMap(CertificateFiles::usable);
  }

  private Optional<Secret> secret(Names names, String name) {
    return Optional.ofNullable(
        client.secrets().inNamespace(names.namespace()).withName(name).get());
  }

  static Obstacle unreachable(String why) {
    return new Obstacle(
        Reason.ClusterUnreachable, "the operator cannot ask the cluster: %s".formatted(why));
  }
}
