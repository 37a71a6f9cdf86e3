package dev.kelvin.operator.tenant;

import dev.kelvin.operator.crd.KvTenant;
import java.util.Objects;

/** Identifies a KvCluster, which need not exist. */
public record ClusterName(String namespace, String name) {
  public static ClusterName of(KvTenant tenant) {
    var reference = tenant.getSpec().cluster();
    return new ClusterName(
        Objects.requireNonNullElse(reference.namespace(), tenant.getMetadata().getNamespace()),
        reference.name());
  }

  @Override
  public String toString() {
    return namespace + "/" + name;
  }
}
