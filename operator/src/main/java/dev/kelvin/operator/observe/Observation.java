package dev.kelvin.operator.observe;

import com.google.common.primitives.Ints;
import dev.kelvin.operator.admin.AdminAddress;
import dev.kelvin.operator.children.Children;
import dev.kelvin.operator.children.Effective;
import dev.kelvin.operator.children.Names;
import dev.kelvin.operator.children.PodTls;
import dev.kelvin.operator.crd.KvCluster;
import dev.kelvin.operator.crd.Storage;
import dev.kelvin.operator.decide.Condition;
import dev.kelvin.operator.facts.Answer;
import dev.kelvin.operator.facts.Claim;
import dev.kelvin.operator.facts.Facts;
import dev.kelvin.operator.facts.Placement;
import dev.kelvin.operator.facts.Pod;
import dev.kelvin.operator.facts.Refusal;
import dev.kelvin.operator.facts.Slip;
import dev.kelvin.operator.facts.Standby;
import dev.kelvin.operator.facts.StatefulSet;
import dev.kelvin.operator.facts.Wanted;
import dev.kelvin.operator.facts.Wanted.RecoveryWish;
import dev.kelvin.operator.report.Records;
import io.fabric8.kubernetes.api.model.Container;
import io.fabric8.kubernetes.api.model.HasMetadata;
import io.fabric8.kubernetes.api.model.ManagedFieldsEntry;
import io.fabric8.kubernetes.api.model.PersistentVolumeClaim;
import io.fabric8.kubernetes.api.model.PersistentVolumeClaimStatus;
import io.fabric8.kubernetes.api.model.Quantity;
import io.fabric8.kubernetes.api.model.Volume;
import io.fabric8.kubernetes.client.utils.Serialization;
import java.time.Instant;
import java.util.Comparator;
import java.util.HexFormat;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.Set;
import java.util.function.Predicate;
import java.util.stream.Stream;

/**
 * What was fetched about one cluster, and the translation of it into facts.
 *
 * @param image image that the cluster is to run
 * @param statefulSet StatefulSet with the cluster's name; null if there is none
 * @param last the same if it belongs to the cluster, otherwise the last one that did; null if none
 *     was ever seen
 * @param pods pods that the cluster's labels select
 * @param claims volume claims with the cluster's labels, and those that its pods use
 * @param uncreated why the StatefulSet's controller cannot create a pod; empty if it can
 * @param expandable storage classes whose volumes can grow
 * @param answers answers of the nodes, by the UID of the pod that was asked
 * @param secrets the certificates of the cluster
 * @param auth the users of the cluster
 * @param userSecrets the Secrets of users that have to be written, by the name of the user
 */
public record Observation(
    KvCluster cluster,
    String image,
    io.fabric8.kubernetes.api.model.apps.StatefulSet statefulSet,
    io.fabric8.kubernetes.api.model.apps.StatefulSet last,
    List<io.fabric8.kubernetes.api.model.Pod> pods,
    List<PersistentVolumeClaim> claims,
    String uncreated,
    Set<String> expandable,
    Map<String, Answer> answers,
    Secrets secrets,
    AuthReading auth,
    Map<String, UserSecrets.Change> userSecrets,
    TaskReading tasks,
    Placement placement) {

  /** The image that the last StatefulSet was built for; empty if none was ever seen. */
  public Optional<String> presentImage() {
    return Optional.ofNullable(last)
        .flatMap(s -> annotation(s, Names.IMAGE).or(() -> Observation.image(s)));
  }

  /**
   * The image in the pod template. StatefulSets of the first release have no annotation with it.
   */
  private static Optional<String> image(io.fabric8.kubernetes.api.model.apps.StatefulSet set) {
    return set.getSpec().getTemplate().getSpec().getContainers().stream()
        .filter(c -> c.getName().equals(Names.CONTAINER))
        .findFirst()
        .map(Container::getImage);
  }

  /** The same observation, but with another image for the cluster to run. */
  public Observation running(String other) {
    return new Observation(
        cluster,
        other,
        statefulSet,
        last,
        pods,
        claims,
        uncreated,
        expandable,
        answers,
        secrets,
        auth,
        userSecrets,
        tasks,
        placement);
  }

  /**
   * Whether the last StatefulSet has a pod template that was built from the same spec and image as
   * the wanted one. The template is then kept, even if this version of the operator would build it
   * differently, so that no pod is replaced for it.
   */
  public boolean hasTemplateOf(io.fabric8.kubernetes.api.model.apps.StatefulSet wanted) {
    var digest = annotation(wanted, Names.CHILDREN).orElseThrow();
    var applied = annotation(last, Names.CHILDREN).orElse("");
    return PodTls.of(last) == PodTls.of(wanted) && applied.equals(digest);
  }

  /**
   * Whether the StatefulSet has an owner, and keeps the volume claims when it is deleted. Otherwise
   * it has to be applied again. This can be the case for a StatefulSet of the first release.
   */
  private static boolean isAsBuilt(io.fabric8.kubernetes.api.model.apps.StatefulSet set) {
    var retention = set.getSpec().getPersistentVolumeClaimRetentionPolicy();
    return !set.getMetadata().getOwnerReferences().isEmpty()
        && (retention == null || !"Delete".equals(retention.getWhenDeleted()));
  }

  private static boolean showsSnapshot(io.fabric8.kubernetes.api.model.apps.StatefulSet set) {
    return Objects.requireNonNullElse(
            set.getSpec().getTemplate().getSpec().getVolumes(), List.<Volume>of())
        .stream()
        .anyMatch(v -> v.getName().equals(Names.SNAPSHOT));
  }

  /**
   * Translates the observation into facts.
   *
   * @param children builds the child objects of this version of the operator
   * @param refusals writes that were refused recently
   * @param unwritten child objects that are still to be written
   * @param upgrade what the upgrade to another version waits for; empty if it waits for nothing
   * @param since since when the operator has handled the cluster without a break
   * @param freshId a random number, not 0
   * @throws IllegalArgumentException if a record in the status or a mark cannot be read
   */
  public Facts facts(
      Children children,
      List<Refusal> refusals,
      List<String> unwritten,
      String upgrade,
      Instant since,
      long freshId) {
    var names = Children.names(cluster);
    return new Facts(
        wanted(children),
        Records.read(cluster.getStatus()),
        Optional.ofNullable(statefulSet).map(s -> set(s, since)),
        pods.stream()
            .flatMap(p -> pod(names, p).stream())
            .sorted(Comparator.comparingInt(Pod::ordinal))
            .toList(),
        claims.stream()
            .flatMap(c -> claim(names, c).stream())
            .sorted(Comparator.comparingInt(Claim::ordinal))
            .toList(),
        refusals,
        unwritten,
        upgrade,
        since,
        since(Condition.Type.HIBERNATED, _ -> true).orElse(created(cluster)),
        since(Condition.Type.AVAILABLE, "False"::equals),
        TlsFacts.of(this),
        AuthFacts.of(this),
        freshId,
        tasks.facts(),
        placement);
  }

  /** Since when a condition has its status, if that is the one meant. */
  private Optional<Instant> since(Condition.Type type, Predicate<String> meant) {
    return Stream.ofNullable(cluster.getStatus())
        .flatMap(status -> Stream.ofNullable(status.conditions()))
        .flatMap(List::stream)
        .filter(
            condition ->
                type.word().equals(condition.getType()) && meant.test(condition.getStatus()))
        .map(condition -> Instant.parse(condition.getLastTransitionTime()))
        .findFirst();
  }

  /** Returns 0 if there is no StatefulSet, or if it does not hibernate. */
  static int sizeBeforeHibernation(HasMetadata set) {
    return Optional.ofNullable(set)
        .flatMap(s -> annotation(s, Names.HIBERNATION))
        .map(Ints::tryParse)
        .orElse(0);
  }

  public Optional<io.fabric8.kubernetes.api.model.Pod> podAt(int ordinal) {
    var name = Children.names(cluster).pod(ordinal);
    return pods.stream().filter(p -> p.getMetadata().getName().equals(name)).findFirst();
  }

  /** The address at which a pod's node is called; empty while there is none. */
  public Optional<AdminAddress> address(io.fabric8.kubernetes.api.model.Pod pod) {
    return secrets.address(Children.names(cluster), pod);
  }

  private Wanted wanted(Children children) {
    var effective = Effective.of(cluster);
    return new Wanted(
        cluster.getMetadata().getName(),
        Objects.requireNonNullElse(cluster.getMetadata().getGeneration(), 0L),
        effective.replicas(),
        children.digest(cluster, image, false),
        effective.paused(),
        effective.ephemeral(),
        effective.ephemeral() ? 0 : effective.storageBytes(),
        effective.storage().whenScaled() == Storage.AfterUse.Delete,
        effective.leaderService().enabled(),
        effective
            .fromSnapshot()
            .map(from -> from.bumpRevision() == null || from.bumpRevision() > 0)
            .or(() -> effective.fromBackup().map(_ -> true))
            .map(bumped -> new Wanted.FromSnapshot(children.digest(cluster, image, true), bumped)),
        Optional.ofNullable(effective.spec().recovery())
            .map(r -> new RecoveryWish(r.name(), r.survivor())),
        effective.hibernate(),
        Stream.concat(
                Slips.of(cluster, auth).stream(),
                Stream.of(editedImage(), keptSize(effective), TlsFacts.withoutSpare(this))
                    .flatMap(Optional::stream))
            .toList(),
        new Standby.Wish(effective.standby(), effective.failover()),
        effective.storageClass(),
        effective.replaceUnreachableAfter(),
        effective.allowShrink(),
        annotation(cluster, Names.REPLACE)
            .filter(id -> id.matches("\\p{XDigit}{1,16}"))
            .map(HexFormat::fromHexDigitsToLong)
            .orElse(0L));
  }

  private static Optional<Slip> keptSize(Effective effective) {
    var kept = effective.storage().size();
    return effective
        .givenSize()
        .filter(given -> !given.equals(kept))
        .map(
            given ->
                new Slip(
                    "SizeKept",
                    "spec.storage.size is %s, and the members keep their %s: set it to %2$s, or set spec.storage.allowShrink to true"
                        .formatted(given, kept)));
  }

  /** A policy may replace the image too, but then no other field manager has written an image. */
  private Optional<Slip> editedImage() {
    return Optional.ofNullable(statefulSet)
        .filter(
            set ->
                set.getMetadata().getManagedFields().stream().anyMatch(Observation::isForeignImage))
        .flatMap(Observation::image)
        .filter(running -> !presentImage().equals(Optional.of(running)))
        .map(
            running ->
                new Slip(
                    "ImageEdited",
                    "somebody has given its StatefulSet the image %s instead of %s: undo that, or set spec.image"
                        .formatted(running, image)));
  }

  private static boolean isForeignImage(ManagedFieldsEntry fields) {
    return !Names.FIELD_MANAGER.equals(fields.getManager())
        && Serialization.asJson(fields).contains("\"f:image\"");
  }

  private StatefulSet set(io.fabric8.kubernetes.api.model.apps.StatefulSet set, Instant since) {
    var status = set.getStatus();
    var generation = set.getMetadata().getGeneration();
    boolean seen =
        status != null
            && status.getUpdateRevision() != null
            && Objects.equals(status.getObservedGeneration(), generation);
    boolean ours = Children.isOf(cluster, set);
    return new StatefulSet(
        Objects.requireNonNullElse(set.getSpec().getReplicas(), 1),
        seen ? status.getUpdateRevision() : "",
        seen,
        isAsBuilt(set) ? annotation(set, Names.CHILDREN).orElse("") : "",
        annotation(set, Names.FOUNDING).map(Records::founding),
        annotation(set, Names.RECOVERY).map(Records::recovery),
        template(set).map(Observation::bytes).orElse(0L),
        showsSnapshot(set),
        ours,
        Optional.ofNullable(set.getMetadata().getDeletionTimestamp())
            .map(Instant::parse)
            .or(
                () ->
                    ours || !Children.isLeaving(cluster, set)
                        ? Optional.empty()
                        : Optional.of(since)),
        uncreated,
        sizeBeforeHibernation(set),
        template(set).map(Observation::storageClass).orElse(""));
  }

  private Optional<Pod> pod(Names names, io.fabric8.kubernetes.api.model.Pod pod) {
    var meta = pod.getMetadata();
    var labels = Objects.requireNonNullElse(meta.getLabels(), Map.<String, String>of());
    var status = pod.getStatus();
    var answer = Objects.requireNonNull(answers.get(meta.getUid()), "nobody asked " + meta);
    return Ordinals.of(names.cluster(), meta.getName())
        .map(
            ordinal ->
                new Pod(
                    ordinal,
                    meta.getUid(),
                    Objects.requireNonNullElse(meta.getResourceVersion(), ""),
                    labels.getOrDefault("controller-revision-hash", ""),
                    status != null && status.getPodIP() != null,
                    status != null
                        && status.getContainerStatuses().stream()
                            .anyMatch(
                                c ->
                                    Names.CONTAINER.equals(c.getName())
                                        && c.getState() != null
                                        && c.getState().getRunning() != null),
                    status != null
                        && status.getConditions().stream()
                            .anyMatch(
                                c -> c.getType().equals("Ready") && c.getStatus().equals("True")),
                    meta.getDeletionTimestamp() != null || isLeft(pod),
                    Names.LEADER.equals(labels.get(Names.ROLE)),
                    status == null ? "" : Troubles.of(status),
                    answer));
  }

  private Optional<Claim> claim(Names names, PersistentVolumeClaim claim) {
    return Ordinals.of(Names.VOLUME + "-" + names.cluster(), claim.getMetadata().getName())
        .map(
            ordinal ->
                new Claim(
                    ordinal,
                    claim.getMetadata().getUid(),
                    annotation(claim, Names.FOUNDING).map(Records::founding),
                    bytes(claim),
                    capacity(claim),
                    claim.getSpec().getStorageClassName() != null
                        && expandable.contains(claim.getSpec().getStorageClassName()),
                    claim.getMetadata().getDeletionTimestamp() != null || isLeft(claim),
                    statefulSet == null
                        || !isWatched(claim)
                        || Children.isOwned(cluster, statefulSet, claim),
                    isProvided(claim),
                    isInherited(claim),
                    storageClass(claim),
                    origin(claim),
                    created(claim),
                    annotation(claim, "volume.kubernetes.io/storage-provisioner").isPresent(),
                    annotation(claim, Names.SPARE).isPresent(),
                    annotation(claim, Names.ABANDONED)
                        .map(HexFormat::fromHexDigitsToLong)
                        .orElse(0L),
                    uidMark(claim)));
  }

  private static Claim.UidMark uidMark(PersistentVolumeClaim claim) {
    return annotation(claim, Names.CLAIM_UID)
        .map(
            uid ->
                uid.equals(claim.getMetadata().getUid())
                    ? Claim.UidMark.OWN
                    : Claim.UidMark.FOREIGN)
        .orElse(Claim.UidMark.NONE);
  }

  private static Optional<PersistentVolumeClaim> template(
      io.fabric8.kubernetes.api.model.apps.StatefulSet set) {
    return set.getSpec().getVolumeClaimTemplates().stream().findFirst();
  }

  static String storageClass(PersistentVolumeClaim claim) {
    return Objects.requireNonNullElse(claim.getSpec().getStorageClassName(), "");
  }

  private Claim.Origin origin(PersistentVolumeClaim claim) {
    boolean awaitsNamedVolume = claim.getSpec().getVolumeName() != null && capacity(claim) == 0;
    if (statefulSet == null
        || !isWatched(claim)
        || claim.getSpec().getDataSourceRef() != null
        || created(claim).isBefore(created(cluster))
        || awaitsNamedVolume) {
      return Claim.Origin.OTHER;
    }
    // The times have whole seconds, so within one of them only the content tells.
    int order = created(claim).compareTo(created(statefulSet));
    boolean alike =
        template(statefulSet)
            .filter(t -> bytes(t) == bytes(claim))
            .map(Observation::storageClass)
            .filter(named -> named.isEmpty() || named.equals(storageClass(claim)))
            .isPresent();
    return order > 0 || (order == 0 && alike)
        ? Claim.Origin.TEMPLATE
        : Claim.Origin.EARLIER_TEMPLATE;
  }

  /**
   * Whether somebody else than the StatefulSet's controller created a claim. Such a claim lacks the
   * labels, is filled from a copy, or was there before the StatefulSet.
   */
  private boolean isProvided(PersistentVolumeClaim claim) {
    return !isWatched(claim)
        || claim.getSpec().getDataSourceRef() != null
        || (statefulSet != null && created(claim).isBefore(created(statefulSet)));
  }

  private boolean isInherited(PersistentVolumeClaim claim) {
    return annotation(claim, Names.FOUNDING).isPresent()
        && created(claim).isBefore(created(cluster))
        && annotation(claim, Names.FOUNDER)
            .filter(cluster.getMetadata().getUid()::equals)
            .isEmpty();
  }

  private static Instant created(HasMetadata object) {
    return Instant.parse(object.getMetadata().getCreationTimestamp());
  }

  /**
   * Whether a claim has the labels that the watches select. A claim that a person created may lack
   * them. The operator never changes its owners.
   */
  private boolean isWatched(PersistentVolumeClaim claim) {
    var labels =
        Objects.requireNonNullElse(claim.getMetadata().getLabels(), Map.<String, String>of());
    return labels.entrySet().containsAll(Children.names(cluster).labels().entrySet());
  }

  /**
   * Whether a claim or a pod was owned by a deleted KvCluster with the same name, or by its
   * StatefulSet. Kubernetes then deletes the object.
   */
  private boolean isLeft(HasMetadata object) {
    var owners = object.getMetadata().getOwnerReferences();
    return !owners.isEmpty()
        && owners.stream()
            .allMatch(
                o ->
                    o.getName().equals(cluster.getMetadata().getName())
                        && !o.getUid().equals(cluster.getMetadata().getUid())
                        && (statefulSet == null
                            || !o.getUid().equals(statefulSet.getMetadata().getUid())));
  }

  static long bytes(PersistentVolumeClaim claim) {
    var size = claim.getSpec().getResources().getRequests().get("storage");
    return Quantity.getAmountInBytes(size).longValue();
  }

  private static long capacity(PersistentVolumeClaim claim) {
    return Optional.ofNullable(claim.getStatus())
        .map(PersistentVolumeClaimStatus::getCapacity)
        .map(c -> c.get("storage"))
        .map(q -> Quantity.getAmountInBytes(q).longValue())
        .orElse(0L);
  }

  static Optional<String> annotation(HasMetadata object, String name) {
    return Optional.ofNullable(object.getMetadata().getAnnotations()).map(a -> a.get(name));
  }
}
