package dev.kelvin.kubectl;

import com.google.gson.JsonArray;
import com.google.gson.JsonObject;
import java.util.List;
import java.util.Map;
import java.util.stream.Stream;
import org.jspecify.annotations.NullMarked;

/**
 * Adapts the rules that place the pods of a cluster to its copy. A rule that selects the pods of
 * the original would keep the copy off the original's machines, and would not spread the copy.
 */
@NullMarked
record Placement(Cluster original, String copy) {
  private static final String INSTANCE = "app.kubernetes.io/instance";

  /** Changes all label selectors in the {@code spec.pod} of the copy. */
  void adapt(Tree pod) {
    Stream.of("affinity", "topologySpreadConstraints").map(pod::at).forEach(this::visit);
  }

  private void visit(Tree tree) {
    if (tree.json() instanceof JsonArray array) {
      array.forEach(element -> visit(new Tree(element)));
    } else if (tree.json() instanceof JsonObject object) {
      if (object.get("labelSelector") instanceof JsonObject selector) {
        selectCopy(selector);
      }
      object.asMap().values().forEach(value -> visit(new Tree(value)));
    }
  }

  private void selectCopy(JsonObject selector) {
    if (selector.get("matchLabels") instanceof JsonObject labels
        && labels
            .entrySet()
            .removeIf(label -> isOfOriginal(label.getKey(), new Tree(label.getValue())))) {
      labels.addProperty(INSTANCE, copy);
    }
    if (selector.get("matchExpressions") instanceof JsonArray expressions) {
      var ofCopy = Tree.of(Map.of("key", INSTANCE, "operator", "In", "values", List.of(copy)));
      expressions.asList().replaceAll(one -> selectsOriginal(new Tree(one)) ? ofCopy.json() : one);
    }
  }

  private boolean selectsOriginal(Tree expression) {
    return expression.text("operator").equals("In")
        && expression.list("values").stream()
            .anyMatch(value -> isOfOriginal(expression.text("key"), value));
  }

  /** Whether the pods of the original have this label, and those of the copy have not. */
  private boolean isOfOriginal(String key, Tree value) {
    return key.equals(INSTANCE)
        ? value.text().equals(original.name())
        : Stream.of("spec.pod.labels", "spec.inheritedMetadata.labels")
            .anyMatch(labels -> original.resource().at(labels).field(key).equals(value));
  }
}
