package dev.kelvin.operator.observe;

import dev.kelvin.operator.admin.AdminAddress;
import dev.kelvin.operator.admin.AdminClient;
import dev.kelvin.operator.children.Access;
import dev.kelvin.operator.children.Children;
import dev.kelvin.operator.children.Effective;
import dev.kelvin.operator.children.Extension;
import dev.kelvin.operator.children.MemberResources;
import dev.kelvin.operator.children.Names;
import dev.kelvin.operator.children.PeerToken;
import dev.kelvin.operator.children.PodTls;
import dev.kelvin.operator.crd.KeptStatus;
import dev.kelvin.operator.crd.KvCluster;
import dev.kelvin.operator.facts.Answer;
import dev.kelvin.operator.facts.Migration;
import dev.kelvin.operator.facts.NodeStatus;
import dev.kelvin.operator.facts.Recovery;
import dev.kelvin.operator.facts.Tls.Mode;
import dev.kelvin.operator.report.Records;
import dev.kelvin.proto.care.StatusResponse;
import io.fabric8.kubernetes.api.model.Event;
import io.fabric8.kubernetes.api.model.PersistentVolumeClaim;
import io.fabric8.kubernetes.api.model.Pod;
import io.fabric8.kubernetes.api.model.Secret;
import io.fabric8.kubernetes.api.model.Volume;
import io.fabric8.kubernetes.api.model.apps.StatefulSet;
import io.fabric8.kubernetes.api.model.storage.StorageClass;
import io.fabric8.kubernetes.client.KubernetesClient;
import io.fabric8.kubernetes.client.KubernetesClientException;
import java.net.HttpURLConnection;
import java.time.Clock;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.Set;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import java.util.stream.Stream;

/**
 * Fetches everything about one cluster. It reads from the API server and never from the cache of a
 * watch. If an object were missing in an outdated cache, the operator could found the cluster a
 * second time. Watches only trigger rounds.
 *
 * <p>What belongs to the installation and not to the cluster may be some seconds old: the storage
 * classes, the Kubernetes nodes, and the types of other projects. Thread-safe.
 */
public final class Observer {
  private static final Duration SURROUNDINGS_LAST = Duration.ofSeconds(20);

  /**
   * Older events do not count. The StatefulSet's controller tries again about every 15 minutes or
   * more often, and writes an event each time.
   */
  private static final Duration EVENTS_COUNT = Duration.ofMinutes(20);

  private final KubernetesClient client;
  private final AdminClient admin;
  private final AuthObserver users;
  private final TaskObserver tasks;
  private final PlacementObserver placements;
  private final Clock clock;
  private volatile Surroundings surroundings = new Surroundings(Instant.MIN, Set.of(), Set.of());

  private record Surroundings(Instant seen, Set<Extension> extensions, Set<String> expandable) {}

  public Observer(KubernetesClient client, AdminClient admin, Clock clock) {
    this.client = client;
    this.admin = admin;
    this.users = new AuthObserver(client, admin);
    this.tasks = new TaskObserver(client);
    this.placements = new PlacementObserver(client);
    this.clock = clock;
  }

  /**
   * Reads the KvCluster.
   *
   * @return empty if it does not exist or is being deleted
   * @throws KubernetesClientException if the API server refuses or does not answer
   */
  public Optional<KvCluster> read(String namespace, String name) {
    return Optional.ofNullable(
            client.resources(KvCluster.class).inNamespace(namespace).withName(name).get())
        .filter(c -> c.getMetadata().getDeletionTimestamp() == null);
  }

  /**
   * The access that a cluster has now, with the changes that its spec asks for.
   *
   * @throws IllegalArgumentException if a record or a mark cannot be read
   */
  public Access access(KvCluster cluster) {
    return Access.recorded(cluster)
        .orElseGet(() -> UnrecordedAccess.of(cluster, client))
        .with(Effective.of(cluster).spec());
  }

  /**
   * What counts for the fields of volumes and replacements that the spec lacks.
   *
   * @throws IllegalArgumentException if a mark cannot be read
   */
  public KeptStatus kept(KvCluster cluster) {
    if (cluster.getStatus() != null && cluster.getStatus().kept() != null) {
      return Effective.of(cluster).kept();
    }
    var names = Children.names(cluster);
    return UnrecordedVolumes.of(
        cluster,
        client
            .apps()
            .statefulSets()
            .inNamespace(names.namespace())
            .withName(names.statefulSet())
            .get(),
        claims(names, List.of(), 0));
  }

  /** The types of other projects that the API server has. */
  public Set<Extension> extensions() {
    return surroundings().extensions;
  }

  /**
   * Fetches the objects that belong to a cluster, and the answers of its nodes.
   *
   * @param children determines the image that the cluster is to run
   * @param memory memory of this cluster
   * @throws KubernetesClientException if the API server refuses or does not answer
   */
  public Observation look(KvCluster cluster, Children children, Memory memory)
      throws InterruptedException {
    var names = Children.names(cluster);
    var namespace = names.namespace();
    var around = surroundings();
    var set =
        client.apps().statefulSets().inNamespace(namespace).withName(names.statefulSet()).get();
    // The StatefulSet of a deleted KvCluster with the same name tells nothing about this one.
    var own = set != null && Children.isOf(cluster, set) ? set : null;
    var pods = client.pods().inNamespace(namespace).withLabels(names.selector()).list().getItems();
    var claims = claims(names, pods, Observation.sizeBeforeHibernation(own));
    cluster.defaultResources(MemberResources.areDefaulted(cluster, own, pods, claims));
    var uncreated = uncreated(set, pods, memory);
    var secrets = secrets(cluster, set, pods, memory);
    var userSecrets =
        UserSecrets.changes(
            cluster,
            secrets,
            name ->
                Optional.ofNullable(client.secrets().inNamespace(namespace).withName(name).get()),
            clock.instant());
    // Before the nodes are asked, whose answers have to be fresh.
    var taskReading =
        tasks.look(cluster, children.taskImage(cluster), pods, memory, clock.instant());
    var placement = placements.look(names.cluster(), pods, claims, clock.instant());
    var said = new HashMap<String, StatusResponse>();
    var answers =
        ask(
            said,
            names,
            pods,
            secrets,
            isToBeRecovered(cluster) ? Set.of() : memory.givenUp(clock.instant()),
            Records.position(cluster.getStatus()),
            memory);
    cluster.memory(MemoryNeeds.of(cluster, own, pods, claims, said));
    return new Observation(
        cluster,
        children.image(cluster),
        set,
        memory.last(own),
        pods,
        claims,
        uncreated,
        around.expandable,
        answers,
        secrets,
        users.look(
            cluster,
            leader(cluster, pods, answers, secrets),
            isMigrating(cluster, answers),
            memory,
            clock.instant()),
        userSecrets,
        taskReading,
        placement);
  }

  /**
   * The client port of the leader. A pod with data of another cluster does not count. If the spec
   * asks for TLS and the leader does not have it yet, this is empty, so that no password is sent
   * without TLS.
   */
  static Optional<AdminAddress> leader(
      KvCluster cluster, List<Pod> pods, Map<String, Answer> answers, Secrets secrets) {
    var id = cluster.getStatus() == null ? null : cluster.getStatus().clusterId();
    boolean plain = Effective.of(cluster).tlsMode() == Mode.OFF;
    return pods.stream()
        .filter(
            p ->
                answers.get(p.getMetadata().getUid()) instanceof NodeStatus node
                    && node.leads()
                    && Records.hex(node.cluster()).equals(id))
        .findFirst()
        .flatMap(p -> secrets.address(Children.names(cluster), p))
        .filter(address -> plain || address.tls().isPresent())
        .map(address -> address.at(Names.CLIENT_PORT));
  }

  private static boolean isMigrating(KvCluster cluster, Map<String, Answer> answers) {
    return Effective.of(cluster).fromEtcd().isPresent()
        && answers.values().stream()
            .noneMatch(
                a ->
                    a instanceof NodeStatus node
                        && node.migration().phase() == Migration.Phase.DONE);
  }

  /** The certificates of a cluster that has TLS, or is to have it. */
  private Secrets secrets(KvCluster cluster, StatefulSet set, List<Pod> pods, Memory memory) {
    if (Effective.of(cluster).tlsMode() == Mode.OFF
        && (set == null || PodTls.of(set) == Mode.OFF)
        && pods.stream().allMatch(p -> PodTls.of(p) == Mode.OFF)) {
      return Secrets.NONE;
    }
    var names = Children.names(cluster);
    var effective = Effective.of(cluster);
    boolean issued = effective.issuer().isPresent();
    var source =
        issued
            ? names.issued(names.requestForNodes())
            : effective.certificate().orElse(names.authority());
    var nodes = secret(cluster, names.nodeCertificate());
    return new Secrets(
        secret(cluster, source),
        issued ? secret(cluster, names.issued(names.requestForClients())) : null,
        nodes,
        secret(cluster, names.clientCertificate()),
        extensions().contains(Extension.CERTIFICATE),
        memory.tls(nodes));
  }

  /**
   * Reads a Secret.
   *
   * @return null if there is none, or if it is that of a deleted KvCluster with the same name.
   *     Kubernetes then deletes it, and until that is done, no other one can be created.
   */
  private Secret secret(KvCluster cluster, String name) {
    var namespace = cluster.getMetadata().getNamespace();
    var secret = client.secrets().inNamespace(namespace).withName(name).get();
    return secret == null || Children.isOf(cluster, secret) || !Children.isLeaving(cluster, secret)
        ? secret
        : null;
  }

  /**
   * The volume claims with the cluster's labels, and those that its pods use or have used before a
   * hibernation. The latter may have other labels if a person created them.
   */
  private List<PersistentVolumeClaim> claims(Names names, List<Pod> pods, int stoppedPods) {
    var claims = client.persistentVolumeClaims().inNamespace(names.namespace());
    var found = new ArrayList<>(claims.withLabels(names.selector()).list().getItems());
    var known =
        found.stream()
            .map(c -> c.getMetadata().getName())
            .collect(Collectors.toCollection(HashSet::new));
    for (var pod : pods) {
      var claim = Names.VOLUME + "-" + pod.getMetadata().getName();
      boolean claimed =
          pod.getSpec().getVolumes().stream()
              .map(Volume::getPersistentVolumeClaim)
              .anyMatch(v -> v != null && v.getClaimName().equals(claim));
      if (claimed && known.add(claim)) {
        Optional.ofNullable(claims.withName(claim).get()).ifPresent(found::add);
      }
    }
    IntStream.range(0, stoppedPods)
        .mapToObj(names::claim)
        .filter(claim -> !known.contains(claim))
        .flatMap(claim -> Stream.ofNullable(claims.withName(claim).get()))
        .forEach(found::add);
    return found;
  }

  /**
   * Why a StatefulSet has fewer pods than it is to have; empty if it has all, or if the reason is
   * unknown.
   */
  private String uncreated(StatefulSet set, List<Pod> pods, Memory memory) {
    if (set == null || pods.size() >= Objects.requireNonNullElse(set.getSpec().getReplicas(), 1)) {
      return "";
    }
    var there = pods.stream().map(p -> p.getMetadata().getUid()).collect(Collectors.toSet());
    return memory.uncreated(there, clock.instant(), () -> failures(set, pods));
  }

  /**
   * Finds the reason in events, because nothing else contains it. Events from before the last pod
   * was created no longer apply. Failures that happened only once or twice are ignored too, for
   * example while a webhook restarts: the controller tries again within milliseconds.
   */
  private String failures(StatefulSet set, List<Pod> pods) {
    var since =
        pods.stream()
            .map(p -> Instant.parse(p.getMetadata().getCreationTimestamp()))
            .reduce(clock.instant().minus(EVENTS_COUNT), (a, b) -> a.isAfter(b) ? a : b);
    try {
      return client
          .v1()
          .events()
          .inNamespace(set.getMetadata().getNamespace())
          .withField("involvedObject.uid", set.getMetadata().getUid())
          .withField("reason", "FailedCreate")
          .list()
          .getItems()
          .stream()
          .filter(e -> e.getLastTimestamp() != null && e.getCount() != null && e.getCount() > 2)
          .filter(e -> Instant.parse(e.getLastTimestamp()).isAfter(since))
          .max(Comparator.comparing(Event::getLastTimestamp))
          .map(e -> e.getMessage().strip().replaceAll("\\s+", " "))
          .orElse("");
    } catch (KubernetesClientException e) {
      if (e.getCode() == HttpURLConnection.HTTP_FORBIDDEN) {
        return "";
      }
      throw e;
    }
  }

  /**
   * Whether the cluster is to be recovered from a lost quorum. All nodes then get the full
   * deadline, because it matters which of them answer.
   */
  private static boolean isToBeRecovered(KvCluster cluster) {
    var wish = Effective.of(cluster).spec().recovery();
    var last = cluster.getStatus() == null ? null : cluster.getStatus().recovery();
    return wish != null
        && (last == null
            || !wish.name().equals(last.name())
            || Recovery.Outcome.BEGUN.name().equals(last.outcome()));
  }

  /** Also puts the statuses into {@code said}, by the UID of their pods. */
  private Map<String, Answer> ask(
      Map<String, StatusResponse> said,
      Names names,
      List<Pod> pods,
      Secrets secrets,
      Set<String> givenUp,
      String position,
      Memory memory)
      throws InterruptedException {
    Map<String, AdminAddress> addresses = new HashMap<>();
    for (var pod : pods) {
      secrets.address(names, pod).ifPresent(a -> addresses.put(pod.getMetadata().getUid(), a));
    }
    said.putAll(admin.statuses(addresses, givenUp, position));
    // A closed node without TLS says little to strangers. Only such nodes get to see the token.
    addresses.keySet().removeIf(uid -> !said.containsKey(uid) || !said.get(uid).getBrief());
    if (!addresses.isEmpty()) {
      var token =
          Optional.ofNullable(
                  client.secrets().inNamespace(names.namespace()).withName(names.peerToken()).get())
              .flatMap(PeerToken::in);
      addresses.replaceAll(
          (_, address) -> token.map(text -> address.showing("Bearer", text)).orElse(address));
      said.putAll(admin.statuses(addresses, Set.of(), position));
    }
    var now = clock.instant();
    Map<String, Answer> answers = new HashMap<>();
    for (var pod : pods) {
      var uid = pod.getMetadata().getUid();
      var since = memory.silent(uid, now);
      var status = said.get(uid);
      var answer =
          status == null
              ? new Answer.Unreachable(since)
              : Nodes.answer(names, pod.getMetadata().getName(), status, since);
      if (!(answer instanceof Answer.Unreachable)) {
        memory.answered(uid);
      }
      answers.put(uid, answer);
    }
    memory.keep(answers.keySet());
    return answers;
  }

  private Surroundings surroundings() {
    var known = surroundings;
    var now = clock.instant();
    if (known.seen.isAfter(now.minus(SURROUNDINGS_LAST))) {
      return known;
    }
    var extensions =
        Stream.of(Extension.values())
            .filter(e -> client.supports(e.apiVersion, e.kind))
            .collect(Collectors.toSet());
    var fresh = new Surroundings(now, extensions, expandable());
    surroundings = fresh;
    return fresh;
  }

  /**
   * The storage classes whose volumes can grow. An operator that manages only some namespaces may
   * have no right to read storage classes. Then no volume grows.
   */
  private Set<String> expandable() {
    try {
      return client.storage().v1().storageClasses().list().getItems().stream()
          .filter(c -> Boolean.TRUE.equals(c.getAllowVolumeExpansion()))
          .map(StorageClass::getMetadata)
          .map(m -> Objects.requireNonNull(m.getName()))
          .collect(Collectors.toCollection(HashSet::new));
    } catch (KubernetesClientException e) {
      if (e.getCode() == HttpURLConnection.HTTP_FORBIDDEN) {
        return Set.of();
      }
      throw e;
    }
  }
}
