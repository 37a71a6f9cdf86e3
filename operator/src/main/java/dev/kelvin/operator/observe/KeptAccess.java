package dev.kelvin.operator.observe;

import dev.kelvin.operator.children.AppUser;
import dev.kelvin.operator.children.Effective;
import dev.kelvin.operator.crd.Auth;
import dev.kelvin.operator.crd.TenantNamespace;
import dev.kelvin.operator.facts.Slip;
import io.fabric8.kubernetes.api.model.networking.v1.NetworkPolicyPeer;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.stream.Stream;
import org.jspecify.annotations.NullMarked;
import org.jspecify.annotations.Nullable;

/**
 * Finds the lists that a spec lacks, and whose kept values admit more than the defaults do. Many
 * templates leave an empty list out, so the author of the spec may believe that it is revoked.
 */
@NullMarked
final class KeptAccess {
  private KeptAccess() {}

  static List<Slip> slips(Effective effective) {
    var spec = effective.spec();
    var auth = effective.access().auth();
    var slips = new ArrayList<Slip>();
    if (auth.enabled() && (spec.auth() == null || spec.auth().users() == null)) {
      var users =
          listed(auth.users())
              .filter(user -> !isEmpty(user.roles()) && !AppUser.isDefault(user))
              .map(Auth.User::name);
      ofList("auth.users", "admits the users", users).ifPresent(slips::add);
    }
    if (auth.enabled() && (spec.auth() == null || spec.auth().roles() == null)) {
      var roles =
          listed(auth.roles())
              .filter(role -> !isEmpty(role.permissions()) && !AppUser.replacesDefault(role))
              .map(Auth.Role::name);
      ofList("auth.roles", "has the roles", roles).ifPresent(slips::add);
    }
    if (spec.tenantNamespaces() == null) {
      var namespaces = effective.tenantNamespaces().stream().map(TenantNamespace::name);
      ofList("tenantNamespaces", "admits the KvTenants of the namespaces", namespaces)
          .ifPresent(slips::add);
    }
    if (spec.network() == null || spec.network().from() == null) {
      Optional.ofNullable(effective.network().from())
          .flatMap(KeptAccess::outsiders)
          .map(who -> slip("network.from", "takes connections from " + who, "[{podSelector: {}}]"))
          .ifPresent(slips::add);
    }
    return slips;
  }

  private static Optional<String> outsiders(List<NetworkPolicyPeer> peers) {
    if (peers.isEmpty()) {
      return Optional.of("everywhere");
    }
    return peers.stream().anyMatch(p -> p.getIpBlock() != null || p.getNamespaceSelector() != null)
        ? Optional.of("outside its namespace, as status.access shows")
        : Optional.empty();
  }

  private static Optional<Slip> ofList(String field, String effect, Stream<String> names) {
    return names
        .reduce((first, second) -> first + ", " + second)
        .map(all -> slip(field, effect + " " + all, "[]"));
  }

  private static Slip slip(String field, String effect, String revocation) {
    return new Slip(
        "AccessByOmission",
        "spec.%s is missing, and the cluster still %s: write the list again to keep that, or set spec.%s to %s to revoke it"
            .formatted(field, effect, field, revocation));
  }

  private static boolean isEmpty(@Nullable List<?> field) {
    return field == null || field.isEmpty();
  }

  private static <T> Stream<T> listed(@Nullable List<T> field) {
    return Stream.ofNullable(field).flatMap(List::stream);
  }
}
