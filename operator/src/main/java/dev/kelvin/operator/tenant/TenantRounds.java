package dev.kelvin.operator.tenant;

import dev.kelvin.operator.admin.AdminException;
import dev.kelvin.operator.crd.KvCluster;
import dev.kelvin.operator.crd.KvTenant;
import dev.kelvin.operator.crd.Storage.AfterUse;
import dev.kelvin.operator.report.Reporter;
import dev.kelvin.operator.report.Words;
import dev.kelvin.operator.tenant.Obstacle.Reason;
import io.fabric8.kubernetes.client.KubernetesClient;
import io.fabric8.kubernetes.client.KubernetesClientException;
import java.net.HttpURLConnection;
import java.time.Clock;
import java.util.Comparator;
import java.util.List;
import java.util.stream.Collectors;
import org.jboss.logging.Logger;

/**
 * Makes the tenants of a cluster what its KvTenants ask for. A round starts from scratch, and may
 * end at any point. Rounds of one cluster must not run at the same time.
 */
public final class TenantRounds {
  private static final Logger LOG = Logger.getLogger("dev.kelvin.operator");

  private final KubernetesClient client;
  private final Clusters clusters;
  private final Reporter reporter;
  private final Clock clock;

  public TenantRounds(KubernetesClient client, Clusters clusters, Reporter reporter, Clock clock) {
    this.client = client;
    this.clusters = clusters;
    this.reporter = reporter;
    this.clock = clock;
  }

  /**
   * Runs one round.
   *
   * @param tenants the KvTenants that name the cluster, as a watch shows them
   * @return whether another round is needed even if neither they nor the KvCluster change
   * @throws KubernetesClientException if the API server refuses or does not answer
   */
  public boolean run(ClusterName name, List<KvTenant> tenants) {
    KvCluster cluster;
    try {
      cluster = clusters.read(name);
    } catch (Obstacle obstacle) {
      for (var tenant : tenants) {
        postpone(tenant, isStranger(tenant, name) ? Admission.notAllowed(tenant) : obstacle);
      }
      return !tenants.isEmpty();
    }
    Obstacle obstacle;
    try {
      if (Clusters.isClosedStandby(cluster)) {
        prepare(cluster, tenants);
      } else {
        serve(name, cluster, tenants);
      }
      return !tenants.isEmpty();
    } catch (Obstacle e) {
      obstacle = e;
    } catch (AdminException e) {
      obstacle = Clusters.unreachable(Words.of(e));
    }
    LOG.debugf("%s: tenants wait: %s", name, obstacle.getMessage());
    var admission = new Admission(cluster);
    for (var tenant : tenants) {
      // A denial is reported only when it is in effect.
      boolean served = obstacle.reason() != Reason.ClusterUnavailable && wasAdded(tenant);
      postpone(tenant, served ? obstacle : admission.denial(tenant).orElse(obstacle));
    }
    return !tenants.isEmpty() || obstacle.reason() == Reason.ClusterUnreachable;
  }

  /**
   * Whether a KvTenant must not learn if the cluster exists. For a namespace that is not watched,
   * the operator does not know that itself.
   */
  private boolean isStranger(KvTenant tenant, ClusterName cluster) {
    return clusters.watches(cluster.namespace())
        && !cluster.namespace().equals(tenant.getMetadata().getNamespace())
        && !wasAdded(tenant);
  }

  /** A standby has the users of its primary, but applications need their Secrets to start. */
  private void prepare(KvCluster cluster, List<KvTenant> tenants) throws Obstacle {
    var secrets = clusters.secrets(cluster);
    var admission = new Admission(cluster);
    var standby =
        new Obstacle(
            Reason.ClusterUnavailable,
            "the KvCluster is no primary; the Secret is ready for its promotion");
    for (var tenant : tenants) {
      var obstacle = admission.denial(tenant).orElse(standby);
      try {
        if (admission.denial(tenant).isEmpty() && !tenant.isMarkedForDeletion()) {
          TenantSecret.write(client, tenant, secrets, clock.instant());
        }
      } catch (Obstacle e) {
        obstacle = e;
      } catch (KubernetesClientException e) {
        obstacle = TenantSecret.unwritten(e);
      }
      postpone(tenant, obstacle);
    }
  }

  private void serve(ClusterName name, KvCluster cluster, List<KvTenant> tenants)
      throws Obstacle, AdminException {
    var connection = clusters.connect(cluster);
    try (var session = connection.session()) {
      var store = new TenantStore(session);
      var admission = new Admission(cluster);
      var known = tenants.stream().map(TenantName::of).collect(Collectors.toSet());
      for (var owner : store.owners()) {
        if (!known.contains(owner)
            && (admission.entry(owner.namespace()).isEmpty() || isGone(owner, name))) {
          store.remove(owner);
          LOG.infof("%s: removed the tenant %s, which has no KvTenant", name, owner.inCluster());
        }
      }
      var provisioner = new Provisioner(client, cluster, connection, store, clock.instant());
      // Those that end free their prefixes first. Of two that want the same one, the older gets it.
      var order =
          Comparator.comparing((KvTenant tenant) -> !provisioner.ends(tenant))
              .thenComparing(tenant -> tenant.getMetadata().getCreationTimestamp());
      for (var tenant : tenants.stream().sorted(order).toList()) {
        provisioner.tend(tenant, report(tenant));
      }
    }
  }

  /** Whether the API server confirms that a cluster has no such KvTenant. A watch may lag. */
  private boolean isGone(TenantName owner, ClusterName cluster) {
    if (!clusters.watches(owner.namespace())) {
      return false;
    }
    try {
      var tenant =
          client
              .resources(KvTenant.class)
              .inNamespace(owner.namespace())
              .withName(owner.name())
              .get();
      return tenant == null || !ClusterName.of(tenant).equals(cluster);
    } catch (KubernetesClientException e) {
      if (e.getCode() == HttpURLConnection.HTTP_FORBIDDEN) {
        return false;
      }
      throw e;
    }
  }

  /**
   * Handles a KvTenant whose cluster cannot be asked. Its deletion waits only while its user may be
   * served, or for keys to be deleted. The next round with the cluster removes what is left.
   */
  private void postpone(KvTenant tenant, Obstacle obstacle) {
    boolean holdsDeletion =
        switch (obstacle.reason()) {
          case ClusterUnreachable, ClusterPaused -> true;
          case ClusterUnavailable -> tenant.getSpec().whenDeleted() == AfterUse.Delete;
          default -> false;
        };
    if (tenant.isMarkedForDeletion() && !(holdsDeletion && wasAdded(tenant))) {
      report(tenant).released();
    } else {
      report(tenant).hindered(obstacle);
    }
  }

  private static boolean wasAdded(KvTenant tenant) {
    return tenant.getStatus() != null && tenant.getStatus().tenantName() != null;
  }

  private TenantReport report(KvTenant tenant) {
    return new TenantReport(client, reporter, tenant, clock.instant());
  }
}
