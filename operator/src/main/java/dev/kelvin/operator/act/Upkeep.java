package dev.kelvin.operator.act;

import dev.kelvin.operator.children.Children;
import dev.kelvin.operator.children.DiskSize;
import dev.kelvin.operator.children.Effective;
import dev.kelvin.operator.children.Extension;
import dev.kelvin.operator.children.MemberResources;
import dev.kelvin.operator.children.PeerToken;
import dev.kelvin.operator.children.Policy;
import dev.kelvin.operator.crd.KvCluster;
import dev.kelvin.operator.facts.Refusal;
import dev.kelvin.operator.observe.Passwords;
import dev.kelvin.operator.report.Words;
import io.fabric8.kubernetes.api.model.ConfigMap;
import io.fabric8.kubernetes.api.model.GenericKubernetesResource;
import io.fabric8.kubernetes.api.model.HasMetadata;
import io.fabric8.kubernetes.api.model.IntOrString;
import io.fabric8.kubernetes.api.model.PersistentVolumeClaim;
import io.fabric8.kubernetes.api.model.Pod;
import io.fabric8.kubernetes.api.model.Secret;
import io.fabric8.kubernetes.api.model.Service;
import io.fabric8.kubernetes.api.model.ServiceAccount;
import io.fabric8.kubernetes.api.model.apps.StatefulSet;
import io.fabric8.kubernetes.api.model.networking.v1.NetworkPolicy;
import io.fabric8.kubernetes.api.model.policy.v1.PodDisruptionBudget;
import io.fabric8.kubernetes.client.KubernetesClient;
import io.fabric8.kubernetes.client.KubernetesClientException;
import io.fabric8.kubernetes.client.dsl.base.PatchContext;
import io.fabric8.kubernetes.client.dsl.base.PatchType;
import io.fabric8.kubernetes.client.utils.Serialization;
import java.time.Duration;
import java.time.Instant;
import java.time.InstantSource;
import java.util.Collection;
import java.util.Comparator;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeSet;
import java.util.function.Function;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/**
 * Maintains all child objects except the StatefulSet. Every round applies the objects that are
 * missing or were changed. It writes them one by one, so that a refusal of one object does not
 * affect the others. It also sets the owners of volume claims and pods, and protects claims and
 * Secrets from pruning. An object that belongs to another owner is left alone. Thread-safe.
 */
public final class Upkeep {
  /**
   * How long a watch may lag behind. After a write, an object is not compared with the watch before
   * this time is over.
   */
  private static final Duration LAG = Duration.ofSeconds(2);

  private static final Duration LONGEST_PAUSE = Duration.ofSeconds(10);

  /**
   * A webhook that hangs may delay each write by half a minute. After this time, the rest is left
   * to the next round.
   */
  private static final Duration LONGEST_LOOK = Duration.ofSeconds(10);

  /** There is no watch for Secrets. New ones need no patch. */
  private static final Duration SECRET_LIST_PAUSE = Duration.ofHours(1);

  /**
   * A patch that adds an entry to the list of owners, even if the object has changed in the
   * meantime.
   */
  private static final PatchContext ADD =
      new PatchContext.Builder()
          .withPatchType(PatchType.STRATEGIC_MERGE)
          .withFieldManager(Objects.MARKER)
          .build();

  private final KubernetesClient client;
  private final Children children;

  public Upkeep(KubernetesClient client, Children children) {
    this.client = client;
    this.children = children;
  }

  /**
   * What is kept about the child objects of one cluster from one round to the next. Not
   * thread-safe.
   */
  public static final class Memory {
    private final Map<String, Applied> applied = new HashMap<>();
    private final Map<String, Refused> refused = new HashMap<>();
    private final Map<String, Instant> later = new HashMap<>();
    private final Map<String, Service> services = new HashMap<>();
    private final Set<String> unwritten = new TreeSet<>();
    private boolean open;
    private boolean sizeLimited;
    private String metricsToken = "";
    private Instant nextSecretList = Instant.MIN;

    /** From now on, the nodes refuse writes beyond the size of their volume claims. */
    public void limitSize() {
      sizeLimited = true;
    }

    /** The refused writes that are tried again. */
    public List<Refusal> refusals() {
      return refused.values().stream().map(Refused::refusal).toList();
    }

    /**
     * The child objects that are still to be written and were not refused. Either there was no time
     * for them, or Kubernetes has yet to delete an object with the same name.
     */
    public List<String> unwritten() {
      return List.copyOf(unwritten);
    }

    /** When to try a refused write again; long ago if the last write was not refused. */
    private Instant next(String name) {
      var last = refused.get(name);
      return last == null ? Instant.MIN : last.next;
    }
  }

  /**
   * A child object as it was last applied.
   *
   * @param digest digest of the object that was sent
   * @param version resource version of the result
   */
  private record Applied(String digest, String version, Instant when) {}

  /** A refused write. It is not tried again before {@code next}. */
  private record Refused(Refusal refusal, String digest, Instant next) {}

  /**
   * Applies the child objects that are missing or were changed, and deletes those that the spec no
   * longer needs.
   *
   * @param watched child objects of the cluster, as the watches show them
   * @param budget {@code minAvailable} of the disruption budget; 0 for none
   * @param extensions types that the API server has
   * @return names of the objects that were deleted or changed by somebody else, and are now
   *     restored
   */
  public List<String> look(
      KvCluster cluster,
      Collection<? extends HasMetadata> watched,
      int budget,
      Set<Extension> extensions,
      Memory memory,
      InstantSource clock) {
    var end = clock.instant().plus(LONGEST_LOOK);
    Map<String, HasMetadata> live =
        watched.stream().collect(Collectors.toMap(Upkeep::name, Function.identity()));
    memory.sizeLimited |=
        find(ConfigMap.class, Children.names(cluster).diskSize(), watched)
            .filter(map -> Children.isOf(cluster, map) && DiskSize.isLimit(map))
            .isPresent();
    var built =
        Stream.of(
                children.others(cluster, budget, extensions, isOpen(cluster, watched, memory)),
                children.diskSize(cluster, memory.sizeLimited).stream().toList(),
                metricsToken(cluster, memory))
            .<HasMetadata>flatMap(List::stream)
            .collect(Collectors.toMap(Upkeep::name, Function.identity()));
    memory.applied.keySet().retainAll(built.keySet());
    memory.refused.keySet().removeIf(n -> !built.containsKey(n) && !live.containsKey(n));
    for (var optional : Children.optional(cluster, extensions)) {
      if (!built.containsKey(name(optional))) {
        deleteOwn(cluster, optional, live.get(name(optional)), memory, clock);
      }
    }
    own(cluster, live, memory, clock, end);
    memory.unwritten.clear();
    memory.unwritten.addAll(built.keySet());
    // Refused writes come last, because each of them may take all the time.
    var restored =
        built.entrySet().stream()
            .sorted(Comparator.comparing(e -> memory.next(e.getKey())))
            .filter(
                e ->
                    clock.instant().isBefore(end)
                        && tend(cluster, e.getValue(), live.get(e.getKey()), memory, clock))
            .map(Map.Entry::getKey)
            .sorted()
            .toList();
    memory.unwritten.removeAll(memory.refused.keySet());
    if (clock.instant().isBefore(end)) {
      protectSecrets(cluster, memory, clock);
    }
    return restored;
  }

  /**
   * Whether everybody may connect, because the network policy is from the first release. This stays
   * so even if the policy is deleted, but only until the spec says who may connect.
   */
  private boolean isOpen(
      KvCluster cluster, Collection<? extends HasMetadata> watched, Memory memory) {
    var policy =
        find(NetworkPolicy.class, Children.names(cluster).networkPolicy(), watched)
            .or(() -> Optional.ofNullable(memory.applied.isEmpty() ? policy(cluster) : null));
    memory.open =
        Effective.of(cluster).network().from() == null
            && (memory.open || policy.filter(Policy::isOpen).isPresent());
    return memory.open;
  }

  /** The Secret that Prometheus needs in a cluster with users. It keeps the token that it has. */
  private List<Secret> metricsToken(KvCluster cluster, Memory memory) {
    if (Effective.of(cluster).auth().isEmpty()) {
      return List.of();
    }
    var name = Children.names(cluster).metricsToken();
    if (memory.metricsToken.isEmpty()) {
      memory.metricsToken =
          Optional.ofNullable(client.resource(Children.token(cluster, name, "")).get())
              .flatMap(PeerToken::in)
              .orElseGet(Passwords::randomText);
    }
    return List.of(Children.token(cluster, name, memory.metricsToken));
  }

  private NetworkPolicy policy(KvCluster cluster) {
    var names = Children.names(cluster);
    return client
        .network()
        .v1()
        .networkPolicies()
        .inNamespace(names.namespace())
        .withName(names.networkPolicy())
        .get();
  }

  /** {@code minAvailable} of the existing disruption budget; 0 if there is none. */
  public static int budget(KvCluster cluster, Collection<? extends HasMetadata> watched) {
    return find(PodDisruptionBudget.class, Children.names(cluster).budget(), watched)
        .map(b -> b.getSpec().getMinAvailable())
        .map(IntOrString::getIntVal)
        .orElse(0);
  }

  private static <T extends HasMetadata> Optional<T> find(
      Class<T> type, String name, Collection<? extends HasMetadata> watched) {
    return watched.stream()
        .filter(type::isInstance)
        .map(type::cast)
        .filter(w -> w.getMetadata().getName().equals(name))
        .findFirst();
  }

  /**
   * Applies a child object if it is missing or was changed.
   *
   * @return whether the object had been applied before, and is now restored
   */
  private boolean tend(
      KvCluster cluster, HasMetadata child, HasMetadata seen, Memory memory, InstantSource clock) {
    var now = clock.instant();
    var name = name(child);
    var digest = Children.digest(child);
    var known = memory.applied.get(name);
    var refused = memory.refused.get(name);
    boolean asApplied = known != null && known.digest.equals(digest);
    boolean early = asApplied && now.isBefore(known.when.plus(LAG));
    boolean late = refused != null && refused.digest.equals(digest) && now.isBefore(refused.next);
    if (seen instanceof Service service) {
      memory.services.put(name, service);
    }
    if (asApplied) {
      memory.unwritten.remove(name);
    }
    if (early || late) {
      return false;
    }
    try {
      // There is no watch for Secrets, and for types that are not Kubernetes' own.
      boolean watched = !(child instanceof GenericKubernetesResource || child instanceof Secret);
      var live = watched ? seen : client.resource(child).get();
      if (asApplied && known.version.equals(version(live))) {
        // An earlier change of the spec may have been refused, and is now withdrawn.
        memory.refused.remove(name);
        return false;
      }
      var there = client.resource(child).get();
      if (there != null && !Children.isOf(cluster, there)) {
        if (!Children.isLeaving(cluster, there)) {
          refuse(memory, name, digest, clock, taken(cluster, child), taken(name, there));
        }
        return false;
      }
      var applied = there == null ? restore(child, memory.services.get(name)) : apply(child);
      memory.applied.put(name, new Applied(digest, version(applied), now));
      memory.later.remove(name);
      memory.unwritten.remove(name);
      memory.refused.remove(name);
      return asApplied && !version(applied).equals(version(there));
    } catch (KubernetesClientException e) {
      refuse(memory, name, digest, clock, Refusal.Reason.REFUSED, name + ": " + Words.of(e));
      return false;
    }
  }

  private HasMetadata apply(HasMetadata child) {
    return client.resource(child).fieldManager(Objects.BUILDER).forceConflicts().serverSideApply();
  }

  /**
   * Creates a missing object again. A service gets its earlier addresses if possible, so that
   * clients find it at once.
   */
  private HasMetadata restore(HasMetadata child, Service before) {
    if (child instanceof Service wanted && before != null) {
      try {
        return apply(Addresses.keep(wanted, before));
      } catch (KubernetesClientException e) {
        // Another service has the address by now, or the spec asks for another type of service.
      }
    }
    return apply(child);
  }

  private static void refuse(
      Memory memory,
      String name,
      String digest,
      InstantSource clock,
      Refusal.Reason reason,
      String message) {
    var before = memory.refused.get(name);
    int times = before == null || !before.digest.equals(digest) ? 1 : before.refusal.times() + 1;
    var pause = Duration.ofMillis(250L << Math.min(times, 6));
    memory.refused.put(
        name,
        new Refused(
            new Refusal("", reason, message, times, true),
            digest,
            clock.instant().plus(pause.compareTo(LONGEST_PAUSE) < 0 ? pause : LONGEST_PAUSE)));
  }

  private static Refusal.Reason taken(KvCluster cluster, HasMetadata child) {
    boolean pods =
        child instanceof ServiceAccount
            || child instanceof ConfigMap
            || child.getMetadata().getName().equals(Children.names(cluster).peerService());
    return pods ? Refusal.Reason.PODS_NAME_TAKEN : Refusal.Reason.NAME_TAKEN;
  }

  static String taken(String name, HasMetadata there) {
    var owner =
        there.getMetadata().getOwnerReferences().stream()
            .findFirst()
            .map(o -> " of %s %s".formatted(o.getKind(), o.getName()))
            .orElse("");
    return "%s is there already%s, and is not this cluster's: it is left alone; give the KvCluster another name, or delete that object"
        .formatted(name, owner);
  }

  /** Deletes an object that the spec no longer needs, if it exists and belongs to the cluster. */
  private void deleteOwn(
      KvCluster cluster,
      HasMetadata unwanted,
      HasMetadata seen,
      Memory memory,
      InstantSource clock) {
    var now = clock.instant();
    var name = name(unwanted);
    boolean watched = !(unwanted instanceof GenericKubernetesResource);
    if ((watched && seen == null) || now.isBefore(memory.later.getOrDefault(name, Instant.MIN))) {
      return;
    }
    memory.later.put(name, now.plus(LONGEST_PAUSE));
    try {
      var there = client.resource(unwanted).get();
      if (there != null && Children.isOf(cluster, there)) {
        client.resource(there).lockResourceVersion().delete();
      } else if (!watched) {
        // Nobody but this operator creates such an object for the cluster.
        memory.later.put(name, Instant.MAX);
      }
    } catch (KubernetesClientException e) {
      if (!Objects.hasChanged(e)) {
        refuse(memory, name, "", clock, Refusal.Reason.REFUSED, name + ": " + Words.of(e));
      }
    }
  }

  private void own(
      KvCluster cluster,
      Map<String, HasMetadata> live,
      Memory memory,
      InstantSource clock,
      Instant end) {
    var names = Children.names(cluster);
    var set =
        find(StatefulSet.class, names.statefulSet(), live.values())
            .filter(found -> Children.isOf(cluster, found));
    for (var child : live.values()) {
      if (!clock.instant().isBefore(end)) {
        return;
      }
      if (child instanceof Pod pod) {
        set.flatMap(owner -> Children.missingOwner(cluster, owner, pod))
            .ifPresentOrElse(
                o -> patch(pod, ADD, Map.of("ownerReferences", List.of(o)), memory, clock),
                () -> memory.refused.remove(name(pod)));
      } else if (child instanceof PersistentVolumeClaim claim
          && names.isClaim(claim.getMetadata().getName())) {
        var change = change(cluster, set, claim);
        if (change.isEmpty()) {
          memory.refused.remove(name(claim));
        } else {
          patch(claim, Objects.MARK, change, memory, clock);
        }
      }
    }
  }

  /** The metadata that a claim lacks. The claim template of a StatefulSet cannot be changed. */
  private static Map<String, Object> change(
      KvCluster cluster, Optional<StatefulSet> set, PersistentVolumeClaim claim) {
    Map<String, Object> change = new HashMap<>();
    var annotations = new HashMap<>(Children.NO_PRUNING);
    set.map(MemberResources::claimAnnotations).ifPresent(annotations::putAll);
    if (lacks(claim, annotations)) {
      change.put("annotations", annotations);
    }
    if (set.isPresent() && !Children.isOwned(cluster, set.get(), claim)) {
      change.put("resourceVersion", claim.getMetadata().getResourceVersion());
      change.put("ownerReferences", Children.owners(cluster));
    }
    return change;
  }

  /** Keeps the Secrets without an owner from being pruned, also those of earlier releases. */
  private void protectSecrets(KvCluster cluster, Memory memory, InstantSource clock) {
    if (clock.instant().isBefore(memory.nextSecretList)) {
      return;
    }
    memory.nextSecretList = clock.instant().plus(SECRET_LIST_PAUSE);
    var names = Children.names(cluster);
    try {
      var secrets = client.secrets().inNamespace(names.namespace()).withLabels(names.labels());
      for (var secret : secrets.list().getItems()) {
        if (secret.getMetadata().getOwnerReferences().isEmpty()
            && lacks(secret, Children.NO_PRUNING)) {
          patch(secret, Objects.MARK, Map.of("annotations", Children.NO_PRUNING), memory, clock);
        }
      }
    } catch (KubernetesClientException e) {
      if (!Objects.hasChanged(e)) {
        refuse(memory, "Secrets", "", clock, Refusal.Reason.REFUSED, "Secrets: " + Words.of(e));
      }
    }
  }

  private static boolean lacks(HasMetadata object, Map<String, String> annotations) {
    return !object.getMetadata().getAnnotations().entrySet().containsAll(annotations.entrySet());
  }

  private void patch(
      HasMetadata child,
      PatchContext kind,
      Map<String, Object> change,
      Memory memory,
      InstantSource clock) {
    var now = clock.instant();
    var name = name(child);
    if (now.isBefore(memory.later.getOrDefault(name, Instant.MIN))) {
      return;
    }
    memory.later.put(name, now.plus(LAG));
    Map<String, Object> metadata = new HashMap<>(change);
    metadata.put("uid", child.getMetadata().getUid());
    try {
      client.resource(child).patch(kind, Serialization.asJson(Map.of("metadata", metadata)));
    } catch (KubernetesClientException e) {
      if (!Objects.hasChanged(e)) {
        memory.later.put(name, clock.instant().plus(LONGEST_PAUSE));
        refuse(memory, name, "", clock, Refusal.Reason.REFUSED, name + ": " + Words.of(e));
      }
    }
  }

  static String name(HasMetadata child) {
    return child.getKind() + " " + child.getMetadata().getName();
  }

  private static String version(HasMetadata child) {
    return child == null ? "" : String.valueOf(child.getMetadata().getResourceVersion());
  }
}
