package dev.kelvin.operator.act;

import dev.kelvin.operator.children.Children;
import dev.kelvin.operator.children.Effective;
import dev.kelvin.operator.children.Names;
import dev.kelvin.operator.children.PeerToken;
import dev.kelvin.operator.children.PodTls;
import dev.kelvin.operator.children.Shape;
import dev.kelvin.operator.decide.Step.ClaimId;
import dev.kelvin.operator.facts.Facts;
import dev.kelvin.operator.facts.Founding;
import dev.kelvin.operator.facts.Sizes;
import dev.kelvin.operator.facts.Task;
import dev.kelvin.operator.facts.Tls.Mode;
import dev.kelvin.operator.observe.Observation;
import dev.kelvin.operator.observe.Passwords;
import dev.kelvin.operator.report.Words;
import io.fabric8.kubernetes.api.model.DeleteOptions;
import io.fabric8.kubernetes.api.model.DeleteOptionsBuilder;
import io.fabric8.kubernetes.api.model.HasMetadata;
import io.fabric8.kubernetes.api.model.ObjectMeta;
import io.fabric8.kubernetes.api.model.PersistentVolumeClaim;
import io.fabric8.kubernetes.api.model.Pod;
import io.fabric8.kubernetes.api.model.Secret;
import io.fabric8.kubernetes.api.model.SecretBuilder;
import io.fabric8.kubernetes.api.model.apps.StatefulSet;
import io.fabric8.kubernetes.api.model.batch.v1.Job;
import io.fabric8.kubernetes.api.model.policy.v1.EvictionBuilder;
import io.fabric8.kubernetes.client.KubernetesClient;
import io.fabric8.kubernetes.client.KubernetesClientException;
import io.fabric8.kubernetes.client.dsl.base.PatchContext;
import io.fabric8.kubernetes.client.dsl.base.PatchType;
import io.fabric8.kubernetes.client.utils.Serialization;
import java.net.HttpURLConnection;
import java.time.Instant;
import java.util.Collections;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.function.Predicate;
import java.util.stream.Stream;

/**
 * Writes Kubernetes objects. Child objects are written with server-side apply. Marks on objects
 * have another field manager, so that applying a child object does not remove them. A change of an
 * existing object contains its UID, so it has no effect on a successor with the same name.
 */
public final class Objects {
  /** Field manager of the child objects. */
  static final String BUILDER = Names.FIELD_MANAGER;

  /** Field manager of marks, labels and sizes that are set on existing objects. */
  static final String MARKER = "kelvin-operator-marks";

  static final PatchContext MARK =
      new PatchContext.Builder()
          .withPatchType(PatchType.JSON_MERGE)
          .withFieldManager(MARKER)
          .build();

  private static final int INVALID = 422;

  private final KubernetesClient client;
  private final Children children;

  public Objects(KubernetesClient client, Children children) {
    this.client = client;
    this.children = children;
  }

  /**
   * Whether a request failed only because another client has changed, deleted or replaced the
   * object. A patch with the UID of a predecessor is refused as invalid.
   */
  public static boolean hasChanged(Exception failure) {
    return failure instanceof KubernetesClientException e
        && (e.getCode() == HttpURLConnection.HTTP_CONFLICT
            || e.getCode() == HttpURLConnection.HTTP_NOT_FOUND
            || e.getCode() == INVALID && Words.of(e).contains("metadata.uid"));
  }

  /** Applies the StatefulSet. */
  void apply(Observation seen, Shape shape) {
    var set = children.statefulSet(seen.cluster(), seen.image(), shape);
    var live = seen.statefulSet();
    if (PeerToken.isNeeded(shape.tls())) {
      peerToken(seen);
    }
    if (live != null) {
      meanWhatWasSeen(set, live, shape.snapshot());
      // Claim templates cannot be changed in place, and an earlier operator may have built others.
      set.getSpec().setVolumeClaimTemplates(live.getSpec().getVolumeClaimTemplates());
    }
    if (seen.last() != null && seen.hasTemplateOf(set)) {
      set.getSpec().setTemplate(seen.last().getSpec().getTemplate());
    }
    client.resource(set).fieldManager(BUILDER).forceConflicts().serverSideApply();
  }

  /**
   * Writes a Secret, unless it was created or changed since the others were read. A Secret without
   * an owner gets none.
   */
  void write(Observation seen, Secret secret) {
    var read = seen.secrets().find(secret.getMetadata().getName()).map(Secret::getMetadata);
    if (read.isEmpty()) {
      client.resource(secret).create();
      return;
    }
    if (read.get().getOwnerReferences().isEmpty()) {
      secret.getMetadata().setOwnerReferences(List.of());
    }
    secret.getMetadata().setUid(read.get().getUid());
    secret.getMetadata().setResourceVersion(read.get().getResourceVersion());
    client.resource(secret).fieldManager(BUILDER).forceConflicts().serverSideApply();
  }

  /** Writes the Secret of a user, unless it was created or changed since it was read. */
  void writeUserSecret(Observation seen, String user) {
    var change = seen.userSecrets().get(user);
    if (change.present().isPresent()) {
      Patches.set(client, change.present().get(), Map.of("/data", change.data()));
    } else {
      var meta = Children.lasting(seen.cluster(), Children.names(seen.cluster()).password(user));
      client
          .resource(new SecretBuilder().withMetadata(meta).withData(change.data()).build())
          .create();
    }
  }

  /**
   * Copies what omitted fields keep to the objects that can outlast the status or the KvCluster.
   */
  void markRecords(Observation seen, Facts facts) {
    var founding = facts.recorded().founding().map(Founding::clusterId);
    var names = Children.names(seen.cluster());
    var claims =
        facts.claims().stream()
            .filter(claim -> !claim.deleting() && founding.isPresent())
            .filter(claim -> claim.founding().map(Founding::clusterId).equals(founding))
            .map(claim -> names.claim(claim.ordinal()))
            .toList();
    var effective = Effective.of(seen.cluster());
    var marks =
        Map.of(
            Names.ACCESS,
            effective.access().mark(),
            Names.KEPT,
            Serialization.asJson(effective.kept()));
    Stream.<HasMetadata>concat(
            Stream.ofNullable(seen.statefulSet()).filter(set -> Children.isOf(seen.cluster(), set)),
            seen.claims().stream().filter(claim -> claims.contains(claim.getMetadata().getName())))
        .filter(
            object ->
                !object.getMetadata().getAnnotations().entrySet().containsAll(marks.entrySet()))
        .forEach(
            object ->
                client
                    .resource(object)
                    .patch(MARK, metadata(object.getMetadata().getUid(), "annotations", marks)));
  }

  /**
   * Returns the cluster's token, and makes it if there is none. Empty if the API server forbids
   * that: only a node that is locked needs it, and its refusal says so.
   */
  Optional<String> peerToken(Observation seen) {
    var name = Children.names(seen.cluster()).peerToken();
    var wanted = client.resource(Children.token(seen.cluster(), name, Passwords.randomText()));
    try {
      var secret = wanted.get();
      if (secret == null) {
        secret = wanted.create();
        announce(seen, PeerToken::isMounted, secret.getMetadata().getCreationTimestamp());
      }
      return PeerToken.in(secret);
    } catch (KubernetesClientException e) {
      if (e.getCode() != HttpURLConnection.HTTP_FORBIDDEN) {
        throw e;
      }
      return Optional.empty();
    }
  }

  /** Lets the CA outlast the KvCluster, if an earlier release has made it. */
  void keepAuthority(Observation seen) {
    var lasting = Children.lasting(seen.cluster(), Children.names(seen.cluster()).authority());
    seen.secrets()
        .find(lasting.getName())
        .filter(
            secret ->
                !secret.getMetadata().getOwnerReferences().isEmpty()
                    && Children.isOf(seen.cluster(), secret))
        .map(
            secret ->
                Map.of(
                    "uid",
                    secret.getMetadata().getUid(),
                    "ownerReferences",
                    List.of(),
                    "annotations",
                    lasting.getAnnotations()))
        .ifPresent(
            meta ->
                patch(
                    new Secret(),
                    lasting.getNamespace(),
                    lasting.getName(),
                    Serialization.asJson(Map.of("metadata", meta))));
  }

  void announceCertificates(Observation seen, Instant now) {
    announce(seen, pod -> PodTls.of(pod) != Mode.OFF, now.toString());
  }

  /**
   * Changes an annotation of the pods that mount a Secret. Their kubelets then update the mounted
   * files at once, and not after up to two minutes.
   */
  private void announce(Observation seen, Predicate<Pod> mounting, String time) {
    for (var pod : seen.pods()) {
      if (mounting.test(pod)) {
        var meta = pod.getMetadata();
        patch(
            new Pod(),
            meta.getNamespace(),
            meta.getName(),
            metadata(meta.getUid(), "annotations", Map.of(Names.CERTIFIED, time)));
      }
    }
  }

  /**
   * Restricts the write to the StatefulSet that was read. If the StatefulSet becomes smaller or
   * hibernates, or its nodes get another TLS or mount a snapshot, its version must still be the
   * same. Another replica of the operator may have made it larger in the meantime, and its new pods
   * may have joined. Or there may be new pods to which those of this template could not connect, or
   * the cluster may be founded by now. This can happen if the replica lost the election but still
   * runs.
   */
  private static void meanWhatWasSeen(StatefulSet set, StatefulSet seen, boolean snapshot) {
    set.getMetadata().setUid(seen.getMetadata().getUid());
    if (set.getSpec().getReplicas() < seen.getSpec().getReplicas()
        || set.getSpec().getReplicas() == 0
        || seen.getMetadata().getAnnotations().containsKey(Names.HIBERNATION)
        || PodTls.of(set) != PodTls.of(seen)
        || snapshot) {
      set.getMetadata().setResourceVersion(seen.getMetadata().getResourceVersion());
    }
  }

  private static <T extends HasMetadata> T named(T object, String namespace, String name) {
    var meta = new ObjectMeta();
    meta.setName(name);
    meta.setNamespace(namespace);
    object.setMetadata(meta);
    return object;
  }

  void annotateStatefulSet(Observation seen, Map<String, String> annotations) {
    var meta = seen.statefulSet().getMetadata();
    patch(
        new StatefulSet(),
        meta.getNamespace(),
        meta.getName(),
        metadata(meta.getUid(), "annotations", annotations));
  }

  /**
   * Changes the size of the StatefulSet that was read, together with the mark of a hibernation.
   *
   * @param mark null removes it
   */
  void scale(Observation seen, int size, String mark) {
    var meta = seen.statefulSet().getMetadata();
    var metadata =
        Map.of(
            "resourceVersion",
            meta.getResourceVersion(),
            "annotations",
            Collections.singletonMap(Names.HIBERNATION, mark));
    patch(
        new StatefulSet(),
        meta.getNamespace(),
        meta.getName(),
        Serialization.asJson(Map.of("metadata", metadata, "spec", Map.of("replicas", size))));
  }

  void annotateClaim(Names names, ClaimId claim, Map<String, String> annotations) {
    patchClaim(names, claim, metadata(claim.uid(), "annotations", annotations));
  }

  void markUids(Names names, List<ClaimId> claims) {
    claims.forEach(claim -> annotateClaim(names, claim, Map.of(Names.CLAIM_UID, claim.uid())));
  }

  void growClaim(Names names, ClaimId claim, long bytes) {
    var spec = Map.of("resources", Map.of("requests", Map.of("storage", Sizes.quantity(bytes))));
    patchClaim(
        names,
        claim,
        Serialization.asJson(Map.of("metadata", Map.of("uid", claim.uid()), "spec", spec)));
  }

  private void patchClaim(Names names, ClaimId claim, String patch) {
    patch(new PersistentVolumeClaim(), names.namespace(), names.claim(claim.ordinal()), patch);
  }

  /** Removes the label from all other pods first, so that the service never leads to two pods. */
  void labelLeader(Observation seen, int ordinal) {
    var leader = seen.podAt(ordinal);
    for (var pod : seen.pods()) {
      if (pod.getMetadata().getLabels().containsKey(Names.ROLE)
          && !leader.equals(Optional.of(pod))) {
        label(pod, null);
      }
    }
    leader.ifPresent(pod -> label(pod, Names.LEADER));
  }

  private void label(Pod pod, String role) {
    var meta = pod.getMetadata();
    Map<String, String> labels = new HashMap<>();
    labels.put(Names.ROLE, role);
    patch(
        new Pod(), meta.getNamespace(), meta.getName(), metadata(meta.getUid(), "labels", labels));
  }

  /** A merge patch for the metadata of an object. The value null removes an entry. */
  private static String metadata(String uid, String field, Map<String, String> entries) {
    return Serialization.asJson(Map.of("metadata", Map.of("uid", uid, field, entries)));
  }

  private void patch(HasMetadata object, String namespace, String name, String patch) {
    client.resource(named(object, namespace, name)).patch(MARK, patch);
  }

  void deletePod(Names names, int ordinal, String uid, String version) {
    delete(path(names, ordinal), only(uid, version));
  }

  void forceDeletePod(Names names, int ordinal, String uid) {
    delete(
        path(names, ordinal),
        new DeleteOptionsBuilder(only(uid, null)).withGracePeriodSeconds(0L).build());
  }

  /**
   * Evicts a pod, so that the disruption budget applies. The budget applies to the drain of a
   * Kubernetes node too, so a rolling update and a drain at the same time do not cost the quorum.
   *
   * @throws KubernetesClientException with 429 while the budget does not allow it
   */
  void evictPod(Names names, int ordinal, String uid, String version) {
    var eviction =
        new EvictionBuilder()
            .withNewMetadata()
            .withName(names.pod(ordinal))
            .withNamespace(names.namespace())
            .endMetadata()
            // Without the version, which may change before the eviction. The conflict would look as
            // if the pod was already gone.
            .withDeleteOptions(only(uid, null))
            .build();
    try {
      client.raw(path(names, ordinal) + "/eviction", "POST", eviction);
    } catch (KubernetesClientException e) {
      if (e.getCode() != HttpURLConnection.HTTP_INTERNAL_ERROR
          || !Words.of(e).contains("more than one PodDisruptionBudget")) {
        throw e;
      }
      // Kubernetes does not evict a pod that a second disruption budget selects. Somebody else
      // created that one.
      deletePod(names, ordinal, uid, version);
    }
  }

  private static String path(Names names, int ordinal) {
    return "/api/v1/namespaces/%s/pods/%s".formatted(names.namespace(), names.pod(ordinal));
  }

  void deleteClaim(Names names, ClaimId claim) {
    delete(
        "/api/v1/namespaces/%s/persistentvolumeclaims/%s"
            .formatted(names.namespace(), names.claim(claim.ordinal())),
        only(claim.uid(), null));
  }

  /**
   * Deletes the StatefulSet but keeps its pods. The next StatefulSet has the same selector and
   * takes them over.
   */
  void orphanStatefulSet(Observation seen) {
    var meta = seen.statefulSet().getMetadata();
    delete(
        "/apis/apps/v1/namespaces/%s/statefulsets/%s"
            .formatted(meta.getNamespace(), meta.getName()),
        new DeleteOptionsBuilder(only(meta.getUid(), null))
            .withPropagationPolicy("Orphan")
            .build());
  }

  /** Applies a Deployment. A Job is replaced, because its template cannot be changed. */
  void startTask(Observation seen, Task task) {
    var object = seen.tasks().built().get(task).object();
    var resource = client.resource(object);
    var there = resource.get();
    if (there != null && !Children.isOf(seen.cluster(), there)) {
      throw new IllegalStateException(Upkeep.taken(Upkeep.name(there), there));
    }
    if (object instanceof Job) {
      deleteTask(seen, task);
      resource.create();
    } else {
      resource.fieldManager(BUILDER).forceConflicts().serverSideApply();
    }
  }

  void deleteTask(Observation seen, Task task) {
    var object = seen.tasks().present().get(task);
    if (object != null) {
      var meta = object.getMetadata();
      delete(
          "/apis/%s/namespaces/%s/%s/%s"
              .formatted(
                  object.getApiVersion(), meta.getNamespace(), object.getPlural(), meta.getName()),
          new DeleteOptionsBuilder(only(meta.getUid(), meta.getResourceVersion()))
              .withPropagationPolicy("Background")
              .build());
    }
  }

  static DeleteOptions only(String uid, String version) {
    return new DeleteOptionsBuilder()
        .withApiVersion("v1")
        .withKind("DeleteOptions")
        .withNewPreconditions()
        .withUid(uid)
        .withResourceVersion(version)
        .endPreconditions()
        .build();
  }

  /**
   * Deletes with a raw request, because the client's own method does not support the UID as a
   * precondition.
   */
  private void delete(String path, DeleteOptions options) {
    client.raw(path, "DELETE", options);
  }
}
