package dev.kelvin.kubectl;

import com.google.gson.JsonElement;
import java.util.ArrayList;
import java.util.List;
import org.jspecify.annotations.NullMarked;

/**
 * What the operator and the pods say about a cluster. The names are those of the JSON output.
 *
 * @param status that of the KvCluster
 */
@NullMarked
record ClusterStatus(
    String name,
    String namespace,
    boolean ready,
    List<Problem> problems,
    List<PodStatus> pods,
    JsonElement status) {
  record Problem(String reason, String message) {}

  record PodStatus(String name, String state, long restarts, String node) {}

  static ClusterStatus of(Cluster cluster, List<Pod> pods) {
    var resource = cluster.resource();
    var problems = new ArrayList<Problem>();
    boolean hibernated = cluster.is("Hibernated");
    boolean podsAreReady =
        hibernated
            || pods.stream().filter(Pod::isReady).count() >= resource.number("spec.replicas");
    boolean stale = cluster.isStale();
    if (stale || !cluster.isObserved() || (cluster.is("Ready") && !podsAreReady)) {
      problems.add(
          new Problem(
              "StatusOutdated",
              (stale
                      ? "no operator has confirmed the status since %s, so it may no longer be true"
                          .formatted(resource.text("status.confirmedAt"))
                      : "the operator has not seen the last change")
                  + ". If it stays so, check that it runs and manages this namespace: kubectl get pods -A -l app.kubernetes.io/name=kelvin-operator"));
    }
    if (resource.is("spec.paused")) {
      problems.add(
          new Problem("Paused", "the operator repairs nothing until spec.paused is false"));
    }
    for (var type : List.of("Degraded", "Stalled", "Available", "Ready", "AtRisk")) {
      var condition = resource.condition(type);
      var message = condition.text("message");
      var bad = type.equals("Available") || type.equals("Ready") ? "False" : "True";
      boolean unknown = type.equals("Available") && condition.text("status").equals("Unknown");
      if ((unknown || condition.text("status").equals(bad))
          && !(hibernated && type.equals("Available"))
          && problems.stream().noneMatch(known -> known.message().contains(message))) {
        problems.add(new Problem(condition.text("reason"), message));
      }
    }
    for (var pod : pods) {
      if (!pod.isReady()) {
        problems.add(
            new Problem(
                pod.state(),
                "%1$s is not ready; see kubectl -n %2$s describe pod %1$s"
                    .formatted(pod.name(), cluster.namespace())));
      }
    }
    return new ClusterStatus(
        cluster.name(),
        cluster.namespace(),
        cluster.is("Ready") && podsAreReady && !stale,
        problems,
        pods.stream()
            .map(
                pod ->
                    new PodStatus(
                        pod.name(),
                        pod.state(),
                        pod.restarts(),
                        pod.resource().text("spec.nodeName")))
            .toList(),
        resource.at("status").json());
  }
}
