package dev.kelvin.operator.children;

import dev.kelvin.operator.crd.KvCluster;
import io.fabric8.kubernetes.api.model.EnvVar;
import io.fabric8.kubernetes.api.model.HasMetadata;
import io.fabric8.kubernetes.api.model.PodSpec;
import io.fabric8.kubernetes.api.model.Service;
import io.fabric8.kubernetes.api.model.apps.StatefulSet;
import io.fabric8.kubernetes.client.utils.Serialization;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.stream.Collectors;

/** Child objects that are built from the spec of a cluster, which is called demo. */
final class Built {
  static final Children CHILDREN =
      new Children("registry.example/kelvin", "1.2.3", "kelvin-system");
  static final Shape SHAPE = new Shape(3, 10L << 30);

  static KvCluster cluster(String spec) {
    return Serialization.unmarshal(
        """
        apiVersion: kelvin.dev/v1alpha1
        kind: KvCluster
        metadata: {name: demo, namespace: shop, uid: u-1}
        spec: %s
        """
            .formatted(spec),
        KvCluster.class);
  }

  /** All children, with a disruption budget of 2. */
  static List<HasMetadata> build(KvCluster cluster, Shape shape, Extension... installed) {
    var all = new ArrayList<>(CHILDREN.others(cluster, 2, Set.of(installed), false));
    all.add(CHILDREN.statefulSet(cluster, CHILDREN.image(cluster), shape));
    return all;
  }

  static <T extends HasMetadata> T one(Class<T> type, String name, String spec) {
    return build(cluster(spec), SHAPE).stream()
        .filter(type::isInstance)
        .map(type::cast)
        .filter(c -> c.getMetadata().getName().equals(name))
        .findFirst()
        .orElseThrow();
  }

  static StatefulSet set(String spec) {
    return one(StatefulSet.class, "demo", spec);
  }

  static PodSpec pod(String spec) {
    return set(spec).getSpec().getTemplate().getSpec();
  }

  static Map<String, String> environment(String spec) {
    return pod(spec).getContainers().getFirst().getEnv().stream()
        .filter(e -> e.getValue() != null && !e.getName().startsWith("OPTIONAL_"))
        .collect(Collectors.toMap(EnvVar::getName, EnvVar::getValue));
  }

  static List<Integer> ports(Service service) {
    return service.getSpec().getPorts().stream().map(p -> p.getPort()).toList();
  }

  static String digest(String spec) {
    return CHILDREN.digest(cluster(spec), CHILDREN.image(cluster(spec)), false);
  }
}
