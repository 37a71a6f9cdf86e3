package dev.kelvin.operator.model;

import com.fasterxml.jackson.databind.ObjectMapper;
import dev.kelvin.operator.children.Children;
import dev.kelvin.operator.children.Effective;
import dev.kelvin.operator.children.Names;
import dev.kelvin.operator.crd.KeptStatus;
import dev.kelvin.operator.crd.KvCluster;
import dev.kelvin.operator.crd.KvClusterStatus;
import dev.kelvin.operator.facts.Founding;
import dev.kelvin.operator.facts.Recorded;
import dev.kelvin.operator.facts.Wanted;
import dev.kelvin.operator.observe.UnrecordedVolumes;
import dev.kelvin.operator.report.Records;
import io.fabric8.kubernetes.api.model.ObjectMeta;
import io.fabric8.kubernetes.api.model.PersistentVolumeClaim;
import io.fabric8.kubernetes.api.model.PersistentVolumeClaimBuilder;
import io.fabric8.kubernetes.api.model.Quantity;
import io.fabric8.kubernetes.api.model.apps.StatefulSetBuilder;
import io.fabric8.kubernetes.client.utils.Serialization;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.function.Predicate;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * The fields of a KvCluster that keep their values when they are dropped. The operator's own code
 * tells what they amount to.
 */
final class ModelManifest {
  /** A field that the manifest lacks is null. */
  record Fields(
      @Nullable Long size,
      @Nullable String storageClass,
      @Nullable Boolean allowShrink,
      @Nullable String replaceUnreachableAfter) {}

  private static final ObjectMapper JSON = new ObjectMapper();

  private final ModelKube kube;
  private final List<Fields> applied = new ArrayList<>();
  private @Nullable KeptStatus kept;
  private List<Object> lastInput = List.of();
  private Effective effective;
  private boolean classEdited;
  private boolean lostEdits;

  /** The member that the annotation names; 0 for none. */
  long replacedMember;

  ModelManifest(ModelKube kube) {
    this.kube = kube;
    applied.add(new Fields(kube.wanted.ephemeral() ? null : 10L, null, null, "40s"));
    effective = Effective.of(cluster());
  }

  Fields fields() {
    return applied.getLast();
  }

  List<Fields> history() {
    return applied;
  }

  void apply(Fields next) {
    classEdited |=
        next.storageClass() != null && !next.storageClass().equals(fields().storageClass());
    applied.add(next);
  }

  void setSize(long bytes) {
    var now = fields();
    apply(new Fields(bytes, now.storageClass(), now.allowShrink(), now.replaceUnreachableAfter()));
  }

  void setClass(String name) {
    var now = fields();
    apply(new Fields(now.size(), name, now.allowShrink(), now.replaceUnreachableAfter()));
  }

  /** The last value that anybody has written. */
  Optional<Duration> replaceUnreachableAfter() {
    return applied.reversed().stream()
        .flatMap(fields -> Stream.ofNullable(fields.replaceUnreachableAfter()))
        .findFirst()
        .filter(time -> !time.equals("never"))
        .map(time -> Duration.parse("PT" + time));
  }

  /** Whether the spec asks for another volume than this claim has, because somebody edited it. */
  boolean asksToReplace(ModelKube.Claim claim) {
    var wanted = kube.wanted;
    return (classEdited
            && !wanted.storageClass().isEmpty()
            && !wanted.storageClass().equals(claim.maker.storageClass))
        || (claim.bytes < wanted.volumeBytes() && !claim.canGrow() && wasAsked(_ -> true))
        || (claim.bytes > wanted.volumeBytes()
            && wasAsked(fields -> Boolean.TRUE.equals(fields.allowShrink())));
  }

  private boolean wasAsked(Predicate<Fields> how) {
    return applied.stream()
        .anyMatch(
            fields -> Objects.equals(fields.size(), kube.wanted.volumeBytes()) && how.test(fields));
  }

  /** Whether an edit can have been lost together with its record. */
  boolean hasLostEdits() {
    return lostEdits
        || applied.stream()
            .skip(1)
            .anyMatch(fields -> fields.size() == null || fields.storageClass() == null);
  }

  void wipeStatus() {
    kept = null;
    lostEdits = true;
  }

  /** The operator before this one has left neither record nor marks. */
  void upgradeOperator() {
    wipeStatus();
    kube.claims.values().forEach(claim -> claim.kept = Optional.empty());
    Optional.ofNullable(kube.set).ifPresent(set -> set.kept = Optional.empty());
  }

  /** That operator has taken a class in the spec that the claims do not have. */
  void inheritClass(String name) {
    setClass(name);
    classEdited = false;
    var before = kube.set;
    kube.set = new ModelKube.Set();
    kube.set.replicas = before.replicas;
    kube.set.children = before.children;
    kube.set.tls = before.tls;
    kube.set.founding = before.founding;
    kube.set.volumeBytes = before.volumeBytes;
    kube.set.storageClass = name;
  }

  /** Copies the record to the StatefulSet and the claims, as a round does that waits. */
  void mark() {
    Optional.ofNullable(kube.set).ifPresent(set -> set.kept = Optional.ofNullable(kept));
    kube.claims.values().forEach(claim -> claim.kept = Optional.ofNullable(kept));
  }

  /** Writes the record as a round does at its start, and returns the spec that results. */
  Wanted read() {
    var status = kube.status;
    kept = kept == null ? unrecorded() : status.volumes().map(kept::with).orElse(kept);
    var input = List.of(fields(), kept, status.volumes());
    if (!input.equals(lastInput)) {
      lastInput = List.copyOf(input);
      kept = Effective.of(cluster()).kept();
      var cluster = cluster();
      effective = Effective.of(cluster);
      var volumes = Records.read(cluster.getStatus()).volumes();
      if (!volumes.equals(status.volumes())) {
        kube.writeStatus(
            new Recorded(
                status.founding(),
                status.recovery(),
                status.operation(),
                status.auth(),
                status.position(),
                status.skipped(),
                volumes));
      }
    }
    var w = kube.wanted;
    return new Wanted(
        w.name(),
        w.generation(),
        w.replicas(),
        w.children(),
        w.paused(),
        w.ephemeral(),
        w.ephemeral() ? 0 : effective.storageBytes(),
        w.deleteClaims(),
        w.leaderService(),
        w.founding(),
        w.recovery(),
        w.hibernate(),
        w.slips(),
        w.role(),
        effective.storageClass(),
        effective.replaceUnreachableAfter(),
        effective.allowShrink(),
        replacedMember);
  }

  private KvCluster cluster() {
    var root = JSON.createObjectNode();
    root.putObject("metadata").put("name", "demo").put("namespace", "ns").put("uid", "uid");
    var fields = fields();
    root.putObject("spec")
        .put("replaceUnreachableAfter", fields.replaceUnreachableAfter())
        .putObject("storage")
        .put("size", Objects.toString(fields.size(), null))
        .put("storageClassName", fields.storageClass())
        .put("allowShrink", fields.allowShrink())
        .put("ephemeral", kube.wanted.ephemeral() ? "Disk" : null);
    root.putObject("status").set("kept", JSON.valueToTree(kept));
    return Serialization.unmarshal(root.toString(), KvCluster.class);
  }

  private KeptStatus unrecorded() {
    var cluster = cluster();
    kube.status
        .operation()
        .map(operation -> Map.of("operation", Map.of("kind", operation.kind().word())))
        .ifPresent(status -> cluster.setStatus(JSON.convertValue(status, KvClusterStatus.class)));
    var set =
        Optional.ofNullable(kube.set)
            .map(
                s ->
                    new StatefulSetBuilder()
                        .withMetadata(meta(cluster, "demo", s.founding, s.kept))
                        .withNewSpec()
                        .withVolumeClaimTemplates(
                            kube.wanted.ephemeral()
                                ? List.of()
                                : List.of(claim(new ObjectMeta(), s.volumeBytes, s.storageClass)))
                        .endSpec()
                        .build());
    return UnrecordedVolumes.of(
        cluster,
        set.orElse(null),
        kube.claims.values().stream()
            .map(
                c ->
                    claim(
                        meta(cluster, "data-demo-" + c.ordinal, c.founding, c.kept),
                        c.bytes,
                        c.maker.storageClass))
            .toList());
  }

  private static ObjectMeta meta(
      KvCluster cluster, String name, Optional<Founding> founding, Optional<KeptStatus> kept) {
    var meta = Children.meta(cluster, name);
    founding.ifPresent(f -> meta.getAnnotations().put(Names.FOUNDING, Records.mark(f)));
    kept.ifPresent(k -> meta.getAnnotations().put(Names.KEPT, Serialization.asJson(k)));
    return meta;
  }

  private static PersistentVolumeClaim claim(ObjectMeta meta, long bytes, String storageClass) {
    return new PersistentVolumeClaimBuilder()
        .withMetadata(meta)
        .withNewSpec()
        .withStorageClassName(storageClass)
        .withNewResources()
        .addToRequests("storage", new Quantity(Long.toString(bytes)))
        .endResources()
        .endSpec()
        .build();
  }
}
