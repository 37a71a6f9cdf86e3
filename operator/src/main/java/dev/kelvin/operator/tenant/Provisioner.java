package dev.kelvin.operator.tenant;

import dev.kelvin.operator.admin.AdminException;
import dev.kelvin.operator.children.Effective;
import dev.kelvin.operator.crd.KvCluster;
import dev.kelvin.operator.crd.KvTenant;
import dev.kelvin.operator.crd.Storage.AfterUse;
import dev.kelvin.operator.crd.Tls.ClientCertificates;
import dev.kelvin.operator.report.Words;
import dev.kelvin.operator.tenant.Obstacle.Reason;
import io.fabric8.kubernetes.client.KubernetesClient;
import io.fabric8.kubernetes.client.KubernetesClientException;
import java.net.HttpURLConnection;
import java.time.Instant;
import java.time.temporal.ChronoUnit;
import java.util.Set;

/** Gives or ends the access of single KvTenants, during a round with a cluster that answers. */
final class Provisioner {

  private final KubernetesClient client;
  private final KvCluster cluster;
  private final Admission admission;
  private final Connection connection;
  private final TenantStore store;
  private final Instant now;

  Provisioner(
      KubernetesClient client,
      KvCluster cluster,
      Connection connection,
      TenantStore store,
      Instant now) {
    this.client = client;
    this.cluster = cluster;
    this.admission = new Admission(cluster);
    this.connection = connection;
    this.store = store;
    this.now = now;
  }

  boolean ends(KvTenant tenant) {
    return tenant.isMarkedForDeletion() || admission.denial(tenant).isPresent();
  }

  /**
   * @throws AdminException if the node no longer answers, so that others would wait in vain
   */
  void tend(KvTenant tenant, TenantReport report) throws AdminException {
    Obstacle obstacle;
    try {
      if (ends(tenant)) {
        end(tenant, report);
      } else {
        provide(tenant, report);
      }
      return;
    } catch (Obstacle e) {
      obstacle = e;
    } catch (AdminException e) {
      connection.session().status();
      obstacle =
          e.isFinal()
              ? new Obstacle(Reason.Refused, "the cluster refuses: %s".formatted(Words.of(e)))
              : Clusters.unreachable(Words.of(e));
    } catch (KubernetesClientException e) {
      if (e.getCode() == HttpURLConnection.HTTP_CONFLICT) {
        return;
      }
      obstacle = TenantSecret.unwritten(e);
    }
    if (store.has(TenantName.of(tenant))) {
      report.hindered(obstacle);
    } else {
      report.refused(obstacle);
    }
  }

  private void end(KvTenant tenant, TenantReport report) throws AdminException {
    var owner = TenantName.of(tenant);
    var prefix = tenant.getSpec().prefix();
    var denial = admission.denial(tenant);
    if (denial.isEmpty()
        && tenant.getSpec().whenDeleted() == AfterUse.Delete
        && store.has(owner, prefix)) {
      store.empty(owner, prefix);
    }
    store.remove(owner);
    if (tenant.isMarkedForDeletion()) {
      report.released();
    } else {
      report.refused(denial.orElseThrow());
    }
  }

  private void provide(KvTenant tenant, TenantReport report) throws Obstacle, AdminException {
    var owner = TenantName.of(tenant);
    var prefix = tenant.getSpec().prefix();
    var limits = admission.limits(tenant);
    boolean present = store.has(owner, prefix);
    if (present) {
      // First, so that no obstacle keeps a tenant from getting lower limits.
      store.setLimits(owner, prefix, limits);
      checkCluster();
    } else {
      store.remove(owner);
      checkCluster();
      admission.checkNew(tenant, store);
    }
    var password = TenantSecret.write(client, tenant, connection.secrets(), now);
    if (!present) {
      store.add(owner, prefix, limits, password);
    }
    store.grant(owner, prefix, password);
    var used = store.usage(owner).orElseThrow();
    var effective = Effective.of(cluster);
    report.ready(
        limits,
        new KvTenant.Usage(
            used.getBytes(),
            used.getKeys(),
            used.getLeases(),
            now.truncatedTo(ChronoUnit.SECONDS).toString()),
        !effective.ownAuthority()
            && Set.of(ClientCertificates.User, ClientCertificates.Required)
                .contains(effective.clientCertificates()));
  }

  private void checkCluster() throws Obstacle {
    if (!connection.locked()) {
      throw new Obstacle(
          Reason.AuthDisabled,
          "clients of the KvCluster do not have to log in yet, so no prefix is protected: see its status");
    }
  }
}
