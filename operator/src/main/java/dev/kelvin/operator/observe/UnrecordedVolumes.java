package dev.kelvin.operator.observe;

import com.fasterxml.jackson.core.JsonProcessingException;
import com.fasterxml.jackson.databind.ObjectMapper;
import dev.kelvin.operator.children.Children;
import dev.kelvin.operator.children.Effective;
import dev.kelvin.operator.children.Names;
import dev.kelvin.operator.crd.KeptStatus;
import dev.kelvin.operator.crd.KvCluster;
import dev.kelvin.operator.crd.KvClusterStatus;
import dev.kelvin.operator.facts.Operation;
import dev.kelvin.operator.facts.VolumeSpec;
import io.fabric8.kubernetes.api.model.HasMetadata;
import io.fabric8.kubernetes.api.model.PersistentVolumeClaim;
import io.fabric8.kubernetes.api.model.apps.StatefulSet;
import java.util.Comparator;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import org.jspecify.annotations.NullMarked;
import org.jspecify.annotations.Nullable;

/**
 * Finds {@code status.kept} for a cluster whose status lacks it. The KvCluster is new, it was
 * created again over its volumes, its status was wiped, or it is from before 0.7.0.
 */
@NullMarked
public final class UnrecordedVolumes {
  private UnrecordedVolumes() {}

  /**
   * Reads it from the StatefulSet, or else from the first volume claim.
   *
   * @throws IllegalArgumentException if a mark cannot be read
   */
  public static KeptStatus of(
      KvCluster cluster, @Nullable StatefulSet set, List<PersistentVolumeClaim> claims) {
    var effective = Effective.of(cluster);
    var kept =
        Optional.ofNullable(set)
            .filter(found -> isFounded(cluster, found))
            .flatMap(found -> mark(found).or(() -> ofTemplate(cluster, found)))
            .or(
                () ->
                    claims.stream()
                        .filter(claim -> isFounded(cluster, claim))
                        .min(Comparator.comparing(claim -> claim.getMetadata().getName()))
                        .map(claim -> ofClaim(cluster, claim)))
            .orElse(effective.kept());
    return new KeptStatus(
        kept.size(),
        kept.storageClassName(),
        kept.unfinishedEdits(),
        Optional.ofNullable(effective.spec().replaceUnreachableAfter())
            .orElse(kept.replaceUnreachableAfter()));
  }

  private static boolean isFounded(KvCluster cluster, HasMetadata object) {
    return !object.isMarkedForDeletion()
        && Children.isOf(cluster, object)
        && Observation.annotation(object, Names.FOUNDING).isPresent();
  }

  private static Optional<KeptStatus> mark(HasMetadata object) {
    return Observation.annotation(object, Names.KEPT)
        .map(
            text -> {
              try {
                return new ObjectMapper().readValue(text, KeptStatus.class);
              } catch (JsonProcessingException e) {
                throw new IllegalArgumentException(
                    "not a value for " + Names.KEPT + ": " + text, e);
              }
            });
  }

  private static Optional<KeptStatus> ofTemplate(KvCluster cluster, StatefulSet set) {
    return set.getSpec().getVolumeClaimTemplates().stream()
        .findFirst()
        .map(template -> unedited(cluster, template));
  }

  /** A restore can give a claim another class than its mark names. */
  private static KeptStatus ofClaim(KvCluster cluster, PersistentVolumeClaim claim) {
    var present = Observation.storageClass(claim);
    return mark(claim)
        .filter(kept -> kept.storageClassName() == null || kept.storageClassName().equals(present))
        .orElseGet(() -> unedited(cluster, claim));
  }

  /**
   * This operator has seen no edit, so the spec counts as reached, and no volume moves. Only a move
   * that is under way goes on.
   */
  private static KeptStatus unedited(KvCluster cluster, PersistentVolumeClaim claim) {
    var effective = Effective.of(cluster);
    boolean moving =
        Optional.ofNullable(cluster.getStatus())
            .map(KvClusterStatus::operation)
            .filter(operation -> Operation.Kind.MOVE.word().equals(operation.kind()))
            .isPresent();
    return effective
        .kept()
        .with(
            new VolumeSpec(
                Math.max(
                    effective.givenSize().map(Effective::bytes).orElse(0L),
                    Observation.bytes(claim)),
                effective.storageClass().isEmpty()
                    ? Observation.storageClass(claim)
                    : effective.storageClass(),
                moving ? Set.of(VolumeSpec.Edit.CLASS, VolumeSpec.Edit.LARGER) : Set.of()));
  }
}
