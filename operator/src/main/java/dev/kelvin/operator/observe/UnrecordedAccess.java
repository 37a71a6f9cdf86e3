package dev.kelvin.operator.observe;

import dev.kelvin.operator.children.Access;
import dev.kelvin.operator.children.Children;
import dev.kelvin.operator.children.Effective;
import dev.kelvin.operator.children.Names;
import dev.kelvin.operator.children.PodTls;
import dev.kelvin.operator.crd.KvCluster;
import dev.kelvin.operator.crd.Tls.ClientCertificates;
import dev.kelvin.operator.facts.Tls.Mode;
import dev.kelvin.operator.report.Records;
import io.fabric8.kubernetes.api.model.HasMetadata;
import io.fabric8.kubernetes.api.model.PodTemplateSpec;
import io.fabric8.kubernetes.client.KubernetesClient;
import java.util.Comparator;
import java.util.Optional;
import org.jspecify.annotations.NullMarked;

/**
 * Finds the access of a cluster whose status has no record of it. The KvCluster is new, it was
 * created again over its volumes, its status was wiped, or it is from before 0.6.0.
 */
@NullMarked
final class UnrecordedAccess {
  /** Unmarked volumes can be those of a cluster that has asked every client for a certificate. */
  private static final Access OF_UNKNOWN_VOLUMES =
      Access.of(Mode.REQUIRED, ClientCertificates.User, true, true);

  private UnrecordedAccess() {}

  static Access of(KvCluster cluster, KubernetesClient client) {
    var names = Children.names(cluster);
    var namespace = names.namespace();
    var set =
        Optional.ofNullable(
                client
                    .apps()
                    .statefulSets()
                    .inNamespace(namespace)
                    .withName(names.statefulSet())
                    .get())
            .filter(found -> stays(cluster, found));
    if (set.isPresent()) {
      return mark(set.get()).orElseGet(() -> running(cluster, set.get().getSpec().getTemplate()));
    }
    var claims =
        client
            .persistentVolumeClaims()
            .inNamespace(namespace)
            .withLabels(names.selector())
            .list()
            .getItems()
            .stream()
            .filter(claim -> stays(cluster, claim))
            .filter(claim -> Observation.annotation(claim, Names.FOUNDING).isPresent())
            .sorted(Comparator.comparing(claim -> claim.getMetadata().getName()))
            .toList();
    return claims.stream()
        .flatMap(claim -> mark(claim).stream())
        .findFirst()
        .or(() -> ofPods(cluster, client))
        .orElse(claims.isEmpty() ? Access.OF_NEW_CLUSTER : OF_UNKNOWN_VOLUMES);
  }

  /** What is left of a deleted KvCluster, and goes with it, says nothing about this one. */
  private static boolean stays(KvCluster cluster, HasMetadata object) {
    return !object.isMarkedForDeletion() && Children.isOf(cluster, object);
  }

  private static Optional<Access> mark(HasMetadata object) {
    return Observation.annotation(object, Names.ACCESS).map(Access::parse);
  }

  /** Pods outlast their StatefulSet. */
  private static Optional<Access> ofPods(KvCluster cluster, KubernetesClient client) {
    var names = Children.names(cluster);
    return client
        .pods()
        .inNamespace(names.namespace())
        .withLabels(names.selector())
        .list()
        .getItems()
        .stream()
        .filter(pod -> stays(cluster, pod))
        .findFirst()
        .map(pod -> running(cluster, new PodTemplateSpec(pod.getMetadata(), pod.getSpec())));
  }

  /** A cluster with users does not get {@code app}, because it can have such a user already. */
  private static Access running(KvCluster cluster, PodTemplateSpec pod) {
    var tls = PodTls.of(pod.getMetadata());
    boolean auth =
        Records.managed(cluster.getStatus()).isPresent()
            || Optional.ofNullable(Effective.of(cluster).spec().auth())
                .filter(given -> given.enabled() == null)
                .isPresent();
    return Access.of(
        tls,
        tls == Mode.OFF ? ClientCertificates.Optional : PodTls.demands(pod.getSpec()),
        auth,
        !auth);
  }
}
