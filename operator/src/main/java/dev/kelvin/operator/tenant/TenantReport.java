package dev.kelvin.operator.tenant;

import dev.kelvin.operator.act.Patches;
import dev.kelvin.operator.crd.KvTenant;
import dev.kelvin.operator.crd.KvTenant.Status;
import dev.kelvin.operator.crd.KvTenant.Usage;
import dev.kelvin.operator.crd.TenantLimits;
import dev.kelvin.operator.report.Reporter;
import dev.kelvin.operator.report.Story;
import dev.kelvin.operator.report.Words;
import dev.kelvin.operator.tenant.Obstacle.Reason;
import io.fabric8.kubernetes.api.model.Condition;
import io.fabric8.kubernetes.api.model.ConditionBuilder;
import io.fabric8.kubernetes.client.KubernetesClient;
import io.fabric8.kubernetes.client.KubernetesClientException;
import java.net.HttpURLConnection;
import java.time.Instant;
import java.time.temporal.ChronoUnit;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import org.jboss.logging.Logger;
import org.jspecify.annotations.Nullable;

/**
 * Writes the outcome of a round to one KvTenant, with an event for each condition that has a new
 * reason. A write that fails is logged, and left to the next round.
 */
final class TenantReport {
  private static final Logger LOG = Logger.getLogger("dev.kelvin.operator");
  private static final String READY = "Ready";
  private static final String AT_RISK = "AtRisk";

  /** The same share as in the alert KelvinTenantNearlyFull and in the console. */
  private static final double NEAR_LIMIT = 0.85;

  private final KubernetesClient client;
  private final Reporter reporter;
  private final KvTenant tenant;
  private final Instant now;
  private final Status before;

  TenantReport(KubernetesClient client, Reporter reporter, KvTenant tenant, Instant now) {
    this.client = client;
    this.reporter = reporter;
    this.tenant = tenant;
    this.now = now;
    this.before = Objects.requireNonNullElse(tenant.getStatus(), withoutTenant(List.of()));
  }

  /**
   * @param certificateMissing whether the nodes ask for a certificate that the Secret lacks
   */
  void ready(TenantLimits limits, Usage measured, boolean certificateMissing) {
    var usage = toShow(limits, measured);
    var secret = TenantSecret.name(tenant);
    var ready =
        certificateMissing
            ? condition(
                READY,
                "True",
                "ClientCertificateNeeded",
                "clients need the Secret %s and a certificate of their own, because the operator does not have the cluster's CA"
                    .formatted(secret))
            : condition(READY, "True", "AsSpecified", "clients can use the Secret " + secret);
    write(
        new Status(
            tenant.getMetadata().getGeneration(),
            List.of(ready, risk(limits, usage)),
            TenantName.of(tenant).inCluster(),
            secret,
            limits,
            usage));
  }

  /** A usage that changes the condition AtRisk is shown at once. */
  private Usage toShow(TenantLimits limits, Usage measured) {
    var shown = before.usage();
    return shown == null
            || UsagePace.isOutdated(shown, measured, now)
            || !risk(limits, shown).getReason().equals(risk(limits, measured).getReason())
        ? measured
        : shown;
  }

  /** The cluster has no tenant for the KvTenant. */
  void refused(Obstacle obstacle) {
    write(withoutTenant(List.of(condition(obstacle))));
  }

  /** Keeps what was last known of the tenant. */
  void hindered(Obstacle obstacle) {
    var conditions = new ArrayList<>(List.of(condition(obstacle)));
    previous(AT_RISK).ifPresent(conditions::add);
    write(
        new Status(
            tenant.getMetadata().getGeneration(),
            conditions,
            before.tenantName(),
            before.secretName(),
            before.limits(),
            before.usage()));
  }

  /** Lets the deletion of the KvTenant go on. */
  void released() {
    if (tenant.hasFinalizer(KvTenant.FINALIZER)) {
      var others = tenant.getFinalizers().stream().filter(f -> !f.equals(KvTenant.FINALIZER));
      attempt(() -> Patches.set(client, tenant, Map.of("/metadata/finalizers", others.toList())));
    }
  }

  private void attempt(Runnable write) {
    try {
      write.run();
    } catch (KubernetesClientException e) {
      boolean outdated =
          e.getCode() == HttpURLConnection.HTTP_CONFLICT
              || e.getCode() == HttpURLConnection.HTTP_NOT_FOUND;
      LOG.logf(
          outdated ? Logger.Level.DEBUG : Logger.Level.WARN,
          "KvTenant %s/%s: %s",
          tenant.getMetadata().getNamespace(),
          tenant.getMetadata().getName(),
          Words.of(e));
    }
  }

  private Status withoutTenant(List<Condition> conditions) {
    return new Status(tenant.getMetadata().getGeneration(), conditions, null, null, null, null);
  }

  private Condition risk(TenantLimits limits, Usage usage) {
    List<String> near = new ArrayList<>();
    near(usage.bytes(), TenantLimits.inBytes(limits.bytes()), "bytes").ifPresent(near::add);
    near(usage.keys(), limits.keys(), "keys").ifPresent(near::add);
    near(usage.leases(), limits.leases(), "leases").ifPresent(near::add);
    return near.isEmpty()
        ? condition(AT_RISK, "False", "NoRisk", "the tenant is not near a limit")
        : condition(
            AT_RISK,
            "True",
            "NearLimit",
            "the tenant uses %s: delete some, or raise the limit"
                .formatted(String.join(" and ", near)));
  }

  private static Optional<String> near(long used, @Nullable Long limit, String unit) {
    return Optional.ofNullable(limit)
        .filter(max -> max > 0 && used > NEAR_LIMIT * max)
        .map(max -> "%d of %d %s".formatted(used, max, unit));
  }

  private Condition condition(Obstacle obstacle) {
    var reason = obstacle.reason();
    // Clients may well be served in these cases.
    boolean unknown = reason == Reason.ClusterUnreachable || reason == Reason.ClusterPaused;
    return condition(
        READY,
        unknown ? "Unknown" : "False",
        reason.name(),
        (tenant.isMarkedForDeletion() ? "the deletion waits: " : "") + obstacle.getMessage());
  }

  private Condition condition(String type, String status, String reason, String message) {
    return new ConditionBuilder()
        .withType(type)
        .withStatus(status)
        .withReason(reason)
        .withMessage(message)
        .withObservedGeneration(tenant.getMetadata().getGeneration())
        .withLastTransitionTime(
            previous(type)
                .filter(
                    last -> last.getStatus().equals(status) && last.getObservedGeneration() != null)
                .map(Condition::getLastTransitionTime)
                .orElseGet(() -> now.truncatedTo(ChronoUnit.SECONDS).toString()))
        .build();
  }

  private Optional<Condition> previous(String type) {
    return conditions(before).stream().filter(c -> c.getType().equals(type)).findFirst();
  }

  private static List<Condition> conditions(Status status) {
    return Objects.requireNonNullElse(status.conditions(), List.of());
  }

  private void write(Status status) {
    if (!status.equals(before)) {
      attempt(() -> replace(status));
    }
  }

  private void replace(Status status) {
    // The KvTenant that was read belongs to the cache of a watch.
    var written = new KvTenant();
    written.setMetadata(tenant.getMetadata());
    written.setSpec(tenant.getSpec());
    written.setStatus(status);
    client.resource(written).updateStatus();
    for (var condition : conditions(status)) {
      boolean bad = condition.getStatus().equals("True") != condition.getType().equals(READY);
      boolean news =
          previous(condition.getType())
              .map(last -> !last.getReason().equals(condition.getReason()))
              .orElse(bad || condition.getType().equals(READY));
      if (news) {
        reporter.tell(tenant, new Story(condition.getReason(), condition.getMessage(), bad), now);
      }
    }
  }
}
