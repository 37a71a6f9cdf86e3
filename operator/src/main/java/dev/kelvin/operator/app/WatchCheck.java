package dev.kelvin.operator.app;

import io.javaoperatorsdk.operator.Operator;
import io.javaoperatorsdk.operator.api.reconciler.Constants;
import io.javaoperatorsdk.operator.health.InformerHealthIndicator;
import io.javaoperatorsdk.operator.health.InformerWrappingEventSourceHealthIndicator;
import io.javaoperatorsdk.operator.health.Status;
import jakarta.enterprise.context.ApplicationScoped;
import java.time.Instant;
import java.util.Collection;
import java.util.HashMap;
import java.util.Map;
import java.util.TreeSet;
import org.eclipse.microprofile.health.HealthCheck;
import org.eclipse.microprofile.health.HealthCheckResponse;
import org.eclipse.microprofile.health.Readiness;

/**
 * The readiness check. It succeeds when the operator watches at least one namespace. Its answer
 * names the namespaces that cannot be watched because they do not exist or the operator has no
 * rights there. They do not block a rollout of the operator. Thread-safe.
 */
@Readiness
@ApplicationScoped
class WatchCheck implements HealthCheck {
  private final Operator operator;
  private final WatchOutage outage = new WatchOutage();

  WatchCheck(Operator operator) {
    this.operator = operator;
  }

  @Override
  public HealthCheckResponse call() {
    var runtime = operator.getRuntimeInfo();
    if (!runtime.isStarted()) {
      return HealthCheckResponse.down("watches");
    }
    var byController = new HashMap<>(runtime.unhealthyInformerWrappingEventSourceHealthIndicator());
    // Clusters are also managed without the resource type KvTenant.
    byController.remove(KvTenantReconciler.NAME);
    var ill =
        byController.values().stream()
            .map(Map::values)
            .flatMap(Collection::stream)
            .map(WatchCheck::namespaces)
            .toList();
    var missing = new TreeSet<String>();
    ill.forEach(
        byNamespace ->
            byNamespace.values().stream()
                .filter(n -> n.getStatus() != Status.HEALTHY)
                .map(InformerHealthIndicator::getTargetNamespace)
                .map(name -> name.equals(Constants.WATCH_ALL_NAMESPACES) ? "all namespaces" : name)
                .forEach(missing::add));
    boolean watches =
        ill.stream()
            .allMatch(n -> n.values().stream().anyMatch(i -> i.getStatus() == Status.HEALTHY));
    var response =
        HealthCheckResponse.named("watches").status(outage.isReady(watches, Instant.now()));
    return missing.isEmpty()
        ? response.build()
        : response.withData("not watched", String.join(", ", missing)).build();
  }

  private static Map<String, InformerHealthIndicator> namespaces(
      InformerWrappingEventSourceHealthIndicator<?> source) {
    return source.informerHealthIndicators();
  }
}
