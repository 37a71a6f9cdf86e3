package dev.kelvin.operator.children;

import static com.google.common.base.Strings.isNullOrEmpty;
import static com.google.common.base.Strings.nullToEmpty;

import com.google.common.primitives.Longs;
import io.fabric8.kubernetes.api.model.Affinity;
import io.fabric8.kubernetes.api.model.LabelSelector;
import io.fabric8.kubernetes.api.model.NodeAffinity;
import io.fabric8.kubernetes.api.model.NodeSelector;
import io.fabric8.kubernetes.api.model.NodeSelectorRequirement;
import io.fabric8.kubernetes.api.model.NodeSelectorTerm;
import io.fabric8.kubernetes.api.model.PodSpec;
import io.fabric8.kubernetes.api.model.Taint;
import io.fabric8.kubernetes.api.model.Toleration;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import org.jspecify.annotations.NullMarked;
import org.jspecify.annotations.Nullable;

/** The scheduler's rules for the Kubernetes nodes that a pod may run on. */
@NullMarked
public final class Scheduling {
  private Scheduling() {}

  /** Considers taints, the node selector and the node affinity, but no resources or other pods. */
  public static boolean allows(
      PodSpec pod, String nodeName, Map<String, String> labels, List<Taint> taints) {
    return taints.stream()
            .filter(taint -> !taint.getEffect().equals("PreferNoSchedule"))
            .allMatch(taint -> tolerates(pod.getTolerations(), taint))
        && selects(pod, nodeName, labels);
  }

  /** Considers the node selector and the node affinity alone. */
  public static boolean selects(PodSpec pod, String nodeName, Map<String, String> labels) {
    return labels.entrySet().containsAll(pod.getNodeSelector().entrySet())
        && Optional.ofNullable(pod.getAffinity())
            .map(Affinity::getNodeAffinity)
            .map(NodeAffinity::getRequiredDuringSchedulingIgnoredDuringExecution)
            .map(required -> selects(required, nodeName, labels))
            .orElse(true);
  }

  public static boolean selects(
      NodeSelector selector, String nodeName, Map<String, String> labels) {
    return selector.getNodeSelectorTerms().stream()
        .anyMatch(term -> matches(term, nodeName, labels));
  }

  /** A missing selector selects nothing. */
  public static boolean selects(@Nullable LabelSelector selector, Map<String, String> labels) {
    return selector != null
        && labels.entrySet().containsAll(selector.getMatchLabels().entrySet())
        && selector.getMatchExpressions().stream()
            .map(
                rule ->
                    new NodeSelectorRequirement(
                        rule.getKey(), rule.getOperator(), rule.getValues()))
            .allMatch(rule -> holds(rule, labels));
  }

  static boolean tolerates(List<Toleration> tolerations, Taint taint) {
    return tolerations.stream()
        .filter(one -> isNullOrEmpty(one.getEffect()) || one.getEffect().equals(taint.getEffect()))
        .filter(one -> isNullOrEmpty(one.getKey()) || one.getKey().equals(taint.getKey()))
        .anyMatch(
            one ->
                "Exists".equals(one.getOperator())
                    || nullToEmpty(one.getValue()).equals(nullToEmpty(taint.getValue())));
  }

  private static boolean matches(
      NodeSelectorTerm term, String nodeName, Map<String, String> labels) {
    return !(term.getMatchExpressions().isEmpty() && term.getMatchFields().isEmpty())
        && term.getMatchExpressions().stream().allMatch(rule -> holds(rule, labels))
        && term.getMatchFields().stream()
            .allMatch(rule -> holds(rule, Map.of("metadata.name", nodeName)));
  }

  private static boolean holds(NodeSelectorRequirement rule, Map<String, String> values) {
    var value = Optional.ofNullable(values.get(rule.getKey()));
    return switch (rule.getOperator()) {
      case "In" -> value.filter(rule.getValues()::contains).isPresent();
      case "NotIn" -> value.filter(rule.getValues()::contains).isEmpty();
      case "Exists" -> value.isPresent();
      case "DoesNotExist" -> value.isEmpty();
      case "Gt" -> compare(value, rule) > 0;
      case "Lt" -> compare(value, rule) < 0;
      default -> false;
    };
  }

  /** Returns 0 unless both are numbers. */
  private static int compare(Optional<String> value, NodeSelectorRequirement rule) {
    var bound = rule.getValues().stream().findFirst().map(Longs::tryParse);
    return value.map(Longs::tryParse).flatMap(number -> bound.map(number::compareTo)).orElse(0);
  }
}
