package dev.kelvin.operator.act;

import io.fabric8.kubernetes.api.model.HasMetadata;
import io.fabric8.kubernetes.client.KubernetesClient;
import io.fabric8.kubernetes.client.dsl.base.PatchContext;
import io.fabric8.kubernetes.client.dsl.base.PatchType;
import java.util.HashMap;
import java.util.Map;
import org.jspecify.annotations.NullMarked;

/** Replaces whole fields of an object, which neither a merge patch nor an apply does for a map. */
@NullMarked
public final class Patches {
  private Patches() {}

  /**
   * Fails with a conflict if the object has changed since it was read.
   *
   * @param fields values by their JSON pointers
   */
  public static void set(KubernetesClient client, HasMetadata read, Map<String, Object> fields) {
    var all = new HashMap<>(fields);
    all.put("/metadata/resourceVersion", read.getMetadata().getResourceVersion());
    var operations =
        all.entrySet().stream()
            .map(field -> Map.of("op", "add", "path", field.getKey(), "value", field.getValue()))
            .toList();
    client
        .resource(read)
        .patch(
            PatchContext.of(PatchType.JSON),
            client.getKubernetesSerialization().asJson(operations));
  }
}
