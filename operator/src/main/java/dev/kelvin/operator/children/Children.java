package dev.kelvin.operator.children;

import dev.kelvin.operator.crd.KvCluster;
import dev.kelvin.operator.crd.Storage;
import dev.kelvin.operator.crd.Tls;
import dev.kelvin.operator.crd.Tls.ClientCertificates;
import dev.kelvin.operator.facts.Task;
import io.fabric8.kubernetes.api.model.ConfigMap;
import io.fabric8.kubernetes.api.model.HasMetadata;
import io.fabric8.kubernetes.api.model.ObjectMeta;
import io.fabric8.kubernetes.api.model.ObjectMetaBuilder;
import io.fabric8.kubernetes.api.model.OwnerReference;
import io.fabric8.kubernetes.api.model.OwnerReferenceBuilder;
import io.fabric8.kubernetes.api.model.Pod;
import io.fabric8.kubernetes.api.model.Secret;
import io.fabric8.kubernetes.api.model.SecretBuilder;
import io.fabric8.kubernetes.api.model.ServiceBuilder;
import io.fabric8.kubernetes.api.model.apps.StatefulSet;
import io.fabric8.kubernetes.api.model.networking.v1.NetworkPolicyBuilder;
import io.fabric8.kubernetes.api.model.policy.v1.PodDisruptionBudgetBuilder;
import io.fabric8.kubernetes.client.utils.Serialization;
import java.nio.charset.StandardCharsets;
import java.security.MessageDigest;
import java.security.NoSuchAlgorithmException;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.HexFormat;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;
import java.util.stream.Stream;

/**
 * Builds the Kubernetes objects of a cluster, which are then written with server-side apply. The
 * marks of a founding and of a recovery are not part of them. They have another field manager, so
 * that applying these objects does not remove them.
 *
 * @param repository default image without its tag
 * @param version default tag of the image
 * @param namespace namespace of the operator, from which it calls the nodes; empty if it is unknown
 */
public record Children(String repository, String version, String namespace) {
  /**
   * Annotations of the objects that can outlast a KvCluster. Argo CD prunes objects that have the
   * label of an application and no owner, and Flux those that it has once applied.
   */
  public static final Map<String, String> NO_PRUNING =
      Map.of(
          "argocd.argoproj.io/sync-options", "Prune=false,Delete=false",
          "argocd.argoproj.io/compare-options", "IgnoreExtraneous",
          "kustomize.toolkit.fluxcd.io/prune", "disabled");

  /** Prefix of every digest. */
  private static final String DIGEST = "2-";

  public String image(KvCluster cluster) {
    return Effective.of(cluster).image(repository, version);
  }

  /**
   * The image of tasks. It ignores {@code spec.version}, because an earlier version can lack their
   * commands.
   */
  public String taskImage(KvCluster cluster) {
    return Objects.requireNonNullElse(
        Effective.of(cluster).spec().image(), repository + ":" + version);
  }

  public StatefulSet statefulSet(KvCluster cluster, String image, Shape shape) {
    var names = names(cluster);
    var meta = meta(cluster, names.statefulSet());
    var annotations = new HashMap<>(Objects.requireNonNullElse(meta.getAnnotations(), Map.of()));
    annotations.put(Names.CHILDREN, digest(cluster, image, shape.snapshot()));
    annotations.put(Names.IMAGE, image);
    annotations.put(Names.ACCESS, Effective.of(cluster).access().mark());
    meta.setAnnotations(annotations);
    return Workload.statefulSet(names, Effective.of(cluster), shape, image, meta);
  }

  /**
   * Builds all child objects except the StatefulSet.
   *
   * @param budget {@code minAvailable} of the PodDisruptionBudget; 0 for none
   * @param extensions types that the API server has
   * @param open whether everybody may connect if the spec does not say who may
   */
  public List<HasMetadata> others(
      KvCluster cluster, int budget, Set<Extension> extensions, boolean open) {
    var effective = Effective.of(cluster);
    var names = names(cluster);
    List<HasMetadata> built = new ArrayList<>();
    if (effective.pod().serviceAccountName() == null) {
      built.add(Network.serviceAccount(names, meta(cluster, names.serviceAccount())));
    }
    built.add(Network.peerService(names, effective, meta(cluster, names.peerService())));
    built.add(Network.clientService(names, effective, meta(cluster, names.clientService())));
    if (effective.leaderService().enabled()) {
      built.add(Network.leaderService(names, effective, meta(cluster, names.leaderService())));
    }
    built.add(Policy.of(names, effective, namespace, open, meta(cluster, names.networkPolicy())));
    if (effective.backup().isPresent()) {
      built.add(Policy.ofWriter(names, namespace, meta(cluster, names.task(Task.BACKUP))));
    }
    if (budget > 0) {
      built.add(Network.budget(names, budget, meta(cluster, names.budget())));
    }
    if (extensions.contains(Extension.SERVICE_MONITOR) && effective.metrics().serviceMonitor()) {
      built.add(Network.serviceMonitor(names, effective, meta(cluster, names.serviceMonitor())));
    }
    if (extensions.contains(Extension.CERTIFICATE) && effective.issuer().isPresent()) {
      var issuer = effective.issuer().get();
      built.add(
          CertificateRequest.of(
              names, issuer, hosts(cluster), meta(cluster, names.requestForNodes())));
      built.add(
          CertificateRequest.of(
              names, issuer, List.of(), meta(cluster, names.requestForClients())));
    }
    return built;
  }

  /**
   * Builds the ConfigMap that tells the nodes the size of their volume claims, if they have some.
   *
   * @param limited whether they refuse writes beyond it
   */
  public Optional<ConfigMap> diskSize(KvCluster cluster, boolean limited) {
    return Effective.of(cluster).ephemeral()
        ? Optional.empty()
        : Optional.of(
            DiskSize.configMap(cluster, limited, meta(cluster, names(cluster).diskSize())));
  }

  /**
   * The digest of the image and of everything in the spec that affects the pods. If it differs from
   * the digest on the StatefulSet, the pods get a new template. If another version of the operator
   * builds the same template differently, the digest stays the same, and no pod is replaced.
   *
   * @param snapshot as in {@link Shape}
   */
  public String digest(KvCluster cluster, String image, boolean snapshot) {
    var effective = Effective.of(cluster);
    var spec = effective.spec();
    Map<String, Object> parts = new HashMap<>();
    parts.put("image", image);
    parts.put("snapshot", snapshot ? effective.fromSnapshot().orElse(null) : null);
    if (snapshot && effective.fromBackup().isPresent()) {
      parts.put("backup", effective.fromBackup().get());
      parts.put("taskResources", spec.taskResources());
    }
    parts.put("resources", MemberResources.of(effective));
    parts.put("node", spec.node());
    parts.put("pod", spec.pod());
    parts.put("inheritedMetadata", spec.inheritedMetadata());
    parts.put("doors", OptionalPort.open(effective));
    parts.put("ephemeral", effective.ephemeral() ? effective.storage() : null);
    if (effective.clientCertificates() != ClientCertificates.User) {
      // Without this field, the digest is that of earlier releases.
      parts.put("clientCertificates", effective.clientCertificates());
      if (effective.clientCertificates() != ClientCertificates.Optional) {
        parts.put("rootSecret", effective.auth().map(auth -> auth.rootSecretName()).orElse(null));
      }
    }
    return DIGEST + digest(parts);
  }

  /** Builds a Secret with a certificate. */
  public static Secret certificate(
      KvCluster cluster, String name, Map<String, String> annotations, Map<String, String> data) {
    var meta =
        new ObjectMetaBuilder(
                name.equals(names(cluster).authority())
                    ? lasting(cluster, name)
                    : meta(cluster, name))
            .addToAnnotations(annotations)
            .build();
    return new SecretBuilder()
        .withMetadata(meta)
        .withType("kubernetes.io/tls")
        .withData(data)
        .build();
  }

  /**
   * The metadata of a Secret that stays when the KvCluster is deleted. If the volumes stay, too,
   * the next cluster with their data has the same passwords and the same CA.
   */
  public static ObjectMeta lasting(KvCluster cluster, String name) {
    return new ObjectMetaBuilder(meta(cluster, name))
        .withOwnerReferences(List.of())
        .addToAnnotations(NO_PRUNING)
        .build();
  }

  /** Builds a Secret with a {@link PeerToken} or a {@link MetricsToken}. */
  public static Secret token(KvCluster cluster, String name, String token) {
    return new SecretBuilder()
        .withMetadata(meta(cluster, name))
        .withStringData(Map.of(PeerToken.KEY, token))
        .build();
  }

  /** Builds a Secret with the password of a user. */
  public static Secret password(KvCluster cluster, String user, String password) {
    return new SecretBuilder()
        .withMetadata(lasting(cluster, names(cluster).password(user)))
        .withType("kubernetes.io/basic-auth")
        .withStringData(Map.of("username", user, "password", password))
        .build();
  }

  /** The host names and IP addresses for which the nodes need a certificate. */
  public static List<String> hosts(KvCluster cluster) {
    var extra = Effective.of(cluster).tls().map(Tls::extraNames).orElse(List.of());
    return Stream.concat(names(cluster).hosts().stream(), extra.stream()).toList();
  }

  /** A digest that is the same for the same content in every process. */
  public static String digest(Object content) {
    try {
      var sum =
          MessageDigest.getInstance("SHA-256")
              .digest(canonical(content).getBytes(StandardCharsets.UTF_8));
      return HexFormat.of().formatHex(sum, 0, 8);
    } catch (NoSuchAlgorithmException e) {
      throw new IllegalStateException("every Java has SHA-256", e);
    }
  }

  /** JSON with sorted keys, because the order of a map's entries differs between processes. */
  static String canonical(Object content) {
    var plain = Serialization.unmarshal(Serialization.asJson(Map.of("", content)), Map.class);
    return Serialization.asJson(sorted(plain));
  }

  private static Object sorted(Object value) {
    return switch (value) {
      case Map<?, ?> map -> {
        var sorted = new TreeMap<String, Object>();
        map.forEach((k, v) -> sorted.put(k.toString(), sorted(v)));
        yield sorted;
      }
      case List<?> list -> list.stream().map(Children::sorted).toList();
      case null -> "";
      default -> value;
    };
  }

  /**
   * Whether an object belongs to this cluster. Either the KvCluster owns it, or it has no owner and
   * the cluster's labels. The latter is the case after {@code kubectl delete --cascade=orphan}, and
   * for objects from a backup.
   */
  public static boolean isOf(KvCluster cluster, HasMetadata object) {
    var meta = object.getMetadata();
    var owners = meta.getOwnerReferences();
    var labels = Objects.requireNonNullElse(meta.getLabels(), Map.<String, String>of());
    return owners.isEmpty()
        ? labels.entrySet().containsAll(names(cluster).labels().entrySet())
        : owners.stream().anyMatch(o -> o.getUid().equals(cluster.getMetadata().getUid()));
  }

  /**
   * Whether an object that does not belong to this cluster belongs to a deleted KvCluster with the
   * same name. Kubernetes then deletes the object.
   */
  public static boolean isLeaving(KvCluster cluster, HasMetadata object) {
    return object.getMetadata().getOwnerReferences().stream()
        .anyMatch(
            o ->
                o.getKind().equals(cluster.getKind())
                    && o.getName().equals(cluster.getMetadata().getName()));
  }

  /** The child objects that not every spec needs. Only their types and names are set. */
  public static List<HasMetadata> optional(KvCluster cluster, Set<Extension> extensions) {
    var names = names(cluster);
    List<HasMetadata> optional = new ArrayList<>();
    optional.add(
        new NetworkPolicyBuilder().withMetadata(named(names, names.task(Task.BACKUP))).build());
    optional.add(new ServiceBuilder().withMetadata(named(names, names.leaderService())).build());
    optional.add(
        new PodDisruptionBudgetBuilder().withMetadata(named(names, names.budget())).build());
    if (extensions.contains(Extension.SERVICE_MONITOR)) {
      optional.add(Extension.SERVICE_MONITOR.object(named(names, names.serviceMonitor())));
    }
    if (extensions.contains(Extension.CERTIFICATE)) {
      optional.add(Extension.CERTIFICATE.object(named(names, names.requestForNodes())));
      optional.add(Extension.CERTIFICATE.object(named(names, names.requestForClients())));
    }
    return optional;
  }

  private static ObjectMeta named(Names names, String name) {
    return new ObjectMetaBuilder().withName(name).withNamespace(names.namespace()).build();
  }

  public static Names names(KvCluster cluster) {
    return new Names(cluster.getMetadata().getName(), cluster.getMetadata().getNamespace());
  }

  public static ObjectMeta meta(KvCluster cluster, String name) {
    var inherited = Effective.of(cluster).inheritedMetadata();
    return new ObjectMetaBuilder()
        .withName(name)
        .withNamespace(cluster.getMetadata().getNamespace())
        .withAnnotations(inherited.annotations())
        .withLabels(inherited.labels())
        .addToLabels(names(cluster).labels())
        .withOwnerReferences(owner(cluster))
        .build();
  }

  /**
   * The owners of a volume claim: the KvCluster, if the spec says that the volumes are deleted with
   * it. The StatefulSet never owns a claim, although its own retention policy could ensure that. It
   * may be deleted alone, and is then created again.
   */
  public static List<OwnerReference> owners(KvCluster cluster) {
    return Effective.of(cluster).storage().whenDeleted() == Storage.AfterUse.Delete
        ? List.of(owner(cluster))
        : List.of();
  }

  /**
   * Whether the owners of a volume claim match the spec, or must not be changed. They are not
   * changed if the claim belonged to a deleted KvCluster, because Kubernetes then deletes the
   * claim.
   */
  public static boolean isOwned(KvCluster cluster, HasMetadata set, HasMetadata claim) {
    var there = claim.getMetadata().getOwnerReferences();
    var uid = cluster.getMetadata().getUid();
    var uidOfSet = set.getMetadata().getUid();
    return there.equals(owners(cluster))
        || !there.stream().allMatch(o -> o.getUid().equals(uid) || o.getUid().equals(uidOfSet));
  }

  /**
   * The owner that has to be added to a pod. If the KvCluster owns the pod together with the
   * StatefulSet, the pod stays when somebody deletes the StatefulSet. The next StatefulSet takes
   * the pod over.
   *
   * @return empty if the pod has this owner, or if it does not belong to the StatefulSet
   */
  public static Optional<OwnerReference> missingOwner(KvCluster cluster, HasMetadata set, Pod pod) {
    var there = pod.getMetadata().getOwnerReferences();
    return there.size() == 1 && there.getFirst().getUid().equals(set.getMetadata().getUid())
        ? Optional.of(
            new OwnerReferenceBuilder(owner(cluster))
                .withController(null)
                .withBlockOwnerDeletion(null)
                .build())
        : Optional.empty();
  }

  /** With this reference, Kubernetes deletes an object when the KvCluster is deleted. */
  private static OwnerReference owner(KvCluster cluster) {
    return new OwnerReferenceBuilder()
        .withApiVersion(cluster.getApiVersion())
        .withKind(cluster.getKind())
        .withName(cluster.getMetadata().getName())
        .withUid(cluster.getMetadata().getUid())
        .withController(true)
        .withBlockOwnerDeletion(true)
        .build();
  }
}
