package dev.kelvin.operator.observe;

import dev.kelvin.operator.children.AppUser;
import dev.kelvin.operator.children.Children;
import dev.kelvin.operator.children.Effective;
import dev.kelvin.operator.children.MemberResources;
import dev.kelvin.operator.crd.KvCluster;
import dev.kelvin.operator.facts.Auth;
import dev.kelvin.operator.facts.Slip;
import dev.kelvin.operator.facts.Tls.Mode;
import io.fabric8.kubernetes.api.model.ResourceRequirements;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import org.jspecify.annotations.NullMarked;
import org.jspecify.annotations.Nullable;

/** Finds the slips in a spec. The schema accepts them, because clusters can run with them. */
@NullMarked
final class Slips {
  private static final long MIB = 1 << 20;

  /** That of a node's smallest disk plan. */
  private static final long MIN_VOLUME_BYTES = 128 * MIB;

  private static final String OPEN = "OpenByOmission";

  private Slips() {}

  static List<Slip> of(KvCluster cluster, AuthReading auth) {
    var effective = Effective.of(cluster);
    var spec = effective.spec();
    var slips = new ArrayList<Slip>();
    tinyRequest("resources", spec.resources()).ifPresent(slips::add);
    tinyRequest("taskResources", spec.taskResources()).ifPresent(slips::add);
    if (effective.storageBytes() < MIN_VOLUME_BYTES) {
      slips.add(
          new Slip(
              "StorageTooSmall",
              "spec.storage.size is %s, and a node needs at least 128Mi: raise it"
                  .formatted(effective.storage().size())));
    }
    if (spec.bootstrap() != null && !effective.namesOrigin() && effective.backup().isEmpty()) {
      slips.add(
          new Slip(
              "EmptyBootstrap",
              "spec.bootstrap is empty, so nothing is restored: set spec.bootstrap.fromBackup.target, or remove spec.bootstrap"));
    }
    if (auth.passwords().app() == Passwords.App.FOREIGN) {
      slips.add(
          new Slip(
              "AppUserTaken",
              "its data has another user app, so the password in the Secret %s does not work: to give that user this password and all keys, add {name: app, roles: [kelvin-app]} to spec.auth.users; to leave it as it is, declare it with its roles and its passwordSecret"
                  .formatted(Children.names(cluster).password(AppUser.NAME))));
    }
    MemberResources.slip(effective).ifPresent(slips::add);
    slips.addAll(KeptAccess.slips(effective));
    boolean locked = auth.present().filter(Auth.Present::enabled).isPresent();
    openByOmission(cluster, locked).ifPresent(slips::add);
    return slips;
  }

  private static Optional<Slip> openByOmission(KvCluster cluster, boolean locked) {
    var effective = Effective.of(cluster);
    var tls = Optional.ofNullable(effective.spec().tls());
    boolean plainIsSaid =
        tls.filter(given -> Boolean.FALSE.equals(given.enabled()) || given.optional() != null)
            .isPresent();
    if (effective.tlsMode() == Mode.REQUIRED) {
      return Optional.empty();
    }
    if (!locked
        && effective.auth().isEmpty()
        && !(plainIsSaid && effective.spec().auth() != null)) {
      return Optional.of(
          new Slip(
              OPEN,
              "it asks clients for no credential, and its spec does not say so. To close it without a failed request: set spec.tls.enabled and spec.tls.optional to true, wait until it is Ready, let the applications connect with the Secret %s, and then set spec.tls.optional to false and spec.auth.enabled to true. To keep it open, set spec.tls.enabled and spec.auth.enabled to false"
                  .formatted(Children.names(cluster).password(AppUser.NAME))));
    }
    return effective.tlsMode() == Mode.OPTIONAL && !plainIsSaid
        ? Optional.of(
            new Slip(
                OPEN,
                "spec.tls.optional is missing, and the cluster still takes connections without TLS: set it to true to keep that, or to false when all applications use TLS"))
        : Optional.empty();
  }

  private static Optional<Slip> tinyRequest(
      String field, @Nullable ResourceRequirements resources) {
    return Optional.ofNullable(resources)
        .map(ResourceRequirements::getRequests)
        .map(requests -> requests.get("memory"))
        .filter(
            memory ->
                memory.getNumericalAmount().signum() > 0
                    && memory.getNumericalAmount().doubleValue() < MIB)
        .map(
            memory ->
                new Slip(
                    "MemoryRequestTooSmall",
                    "spec.%s.requests.memory is %s, which reserves next to nothing: write a unit such as 512Mi"
                        .formatted(field, memory)));
  }
}
