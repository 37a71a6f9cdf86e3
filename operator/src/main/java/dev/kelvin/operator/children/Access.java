package dev.kelvin.operator.children;

import com.fasterxml.jackson.annotation.JsonInclude;
import com.fasterxml.jackson.core.JsonProcessingException;
import com.fasterxml.jackson.databind.DeserializationFeature;
import com.fasterxml.jackson.databind.ObjectMapper;
import dev.kelvin.operator.crd.Auth;
import dev.kelvin.operator.crd.KvCluster;
import dev.kelvin.operator.crd.KvClusterSpec;
import dev.kelvin.operator.crd.KvClusterStatus;
import dev.kelvin.operator.crd.Network;
import dev.kelvin.operator.crd.TenantNamespace;
import dev.kelvin.operator.crd.Tls;
import dev.kelvin.operator.crd.Tls.ClientCertificates;
import dev.kelvin.operator.facts.Tls.Mode;
import java.util.List;
import java.util.Optional;
import java.util.stream.Stream;
import org.jspecify.annotations.NullMarked;
import org.jspecify.annotations.Nullable;

/**
 * The parts of a spec that say who gets into a cluster. Tools drop fields by accident, so one that
 * is missing keeps the value that is on record: in the status, and in a mark on the StatefulSet and
 * on the volume claims.
 *
 * @param appUser whether the user {@code app} exists without being declared. Its first declaration
 *     ends that, so that it never gets all keys back by omission.
 */
@NullMarked
@JsonInclude(JsonInclude.Include.NON_NULL)
public record Access(
    Tls tls,
    Auth auth,
    Network network,
    @Nullable List<TenantNamespace> tenantNamespaces,
    boolean appUser) {
  public static final Access OF_NEW_CLUSTER =
      of(Mode.REQUIRED, ClientCertificates.Optional, true, true);

  /** Ignores unknown fields, because a later release may have written them. */
  private static final ObjectMapper JSON =
      new ObjectMapper().disable(DeserializationFeature.FAIL_ON_UNKNOWN_PROPERTIES);

  /** Access without any names or lists. */
  public static Access of(Mode tls, ClientCertificates clients, boolean auth, boolean appUser) {
    return new Access(
        new Tls(tls != Mode.OFF, tls == Mode.OPTIONAL, null, null, null, clients),
        new Auth(auth, null, null, null),
        new Network(null),
        null,
        appUser);
  }

  /** Returns the record in the status; empty before the first round. */
  public static Optional<Access> recorded(KvCluster cluster) {
    return Optional.ofNullable(cluster.getStatus()).map(KvClusterStatus::access).map(Access::parse);
  }

  /**
   * Reads a record or a mark.
   *
   * @throws IllegalArgumentException if {@link #text} cannot have written it
   */
  public static Access parse(String text) {
    try {
      var tree = JSON.readTree(text);
      if (tree.at("/tls/enabled").isBoolean()
          && tree.at("/auth/enabled").isBoolean()
          && tree.path("network").isObject()) {
        return JSON.treeToValue(tree, Access.class);
      }
    } catch (JsonProcessingException e) {
      throw new IllegalArgumentException("not a record of access: " + text, e);
    }
    throw new IllegalArgumentException("not a record of access: " + text);
  }

  public String text() {
    return JSON.valueToTree(this).toString();
  }

  /**
   * The text for an annotation, which has no room for the lists of users and tenants. No user is
   * deleted for lack of them, because {@code status.auth} is then gone, too.
   */
  public String mark() {
    return new Access(
            tls,
            new Auth(auth.enabled(), auth.rootSecretName(), null, null),
            network,
            null,
            appUser)
        .text();
  }

  /** Returns this with the fields that a spec has. */
  public Access with(KvClusterSpec spec) {
    return new Access(
        spec.tls() == null ? tls : with(spec.tls()),
        spec.auth() == null ? auth : with(spec.auth()),
        spec.network() == null || spec.network().from() == null ? network : spec.network(),
        givenOrKept(spec.tenantNamespaces(), tenantNamespaces),
        appUser && (spec.auth() == null || !AppUser.isDeclared(spec.auth())));
  }

  private Tls with(Tls given) {
    var source = given.secretName() == null && given.issuerRef() == null ? tls : given;
    return new Tls(
        !Boolean.FALSE.equals(given.enabled()),
        // TLS is optional on the way to none, and must not be so when it comes back.
        givenOrKept(given.optional(), tls.enabled() && Boolean.TRUE.equals(tls.optional())),
        "".equals(source.secretName()) ? null : source.secretName(),
        source.issuerRef(),
        givenOrKept(given.extraNames(), tls.extraNames()),
        givenOrKept(given.clientCertificates(), tls.clientCertificates()));
  }

  private Auth with(Auth given) {
    return new Auth(
        !Boolean.FALSE.equals(given.enabled()),
        givenOrKept(given.rootSecretName(), auth.rootSecretName()),
        givenOrKept(given.roles(), auth.roles()),
        given.users() == null ? auth.users() : given.users().stream().map(this::with).toList());
  }

  /** A user without its Secret would get another password. */
  private Auth.User with(Auth.User given) {
    var secret =
        Optional.ofNullable(given.passwordSecret())
            .or(
                () ->
                    Stream.ofNullable(auth.users())
                        .flatMap(List::stream)
                        .filter(kept -> kept.name().equals(given.name()))
                        .flatMap(kept -> Stream.ofNullable(kept.passwordSecret()))
                        .findFirst())
            .filter(named -> !named.name().isEmpty());
    return new Auth.User(given.name(), given.roles(), secret.orElse(null));
  }

  private static <T> @Nullable T givenOrKept(@Nullable T given, @Nullable T kept) {
    return given == null ? kept : given;
  }
}
