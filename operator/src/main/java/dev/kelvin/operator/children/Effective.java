package dev.kelvin.operator.children;

import com.google.common.base.Suppliers;
import dev.kelvin.operator.crd.Auth;
import dev.kelvin.operator.crd.Backup;
import dev.kelvin.operator.crd.Bootstrap;
import dev.kelvin.operator.crd.FromBackup;
import dev.kelvin.operator.crd.FromEtcd;
import dev.kelvin.operator.crd.InheritedMetadata;
import dev.kelvin.operator.crd.IssuerReference;
import dev.kelvin.operator.crd.KeptStatus;
import dev.kelvin.operator.crd.KvCluster;
import dev.kelvin.operator.crd.KvClusterSpec;
import dev.kelvin.operator.crd.KvClusterStatus;
import dev.kelvin.operator.crd.MemberMemory;
import dev.kelvin.operator.crd.Metrics;
import dev.kelvin.operator.crd.Network;
import dev.kelvin.operator.crd.NodeSettings;
import dev.kelvin.operator.crd.PodExtras;
import dev.kelvin.operator.crd.Protocols;
import dev.kelvin.operator.crd.Services;
import dev.kelvin.operator.crd.Storage;
import dev.kelvin.operator.crd.TenantNamespace;
import dev.kelvin.operator.crd.Tls;
import dev.kelvin.operator.facts.Tls.Mode;
import io.fabric8.kubernetes.api.model.Quantity;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.function.Supplier;

/**
 * The spec of a cluster. A field that is not set has its default, or the value that is on record in
 * {@link Access} or {@link KeptStatus}.
 */
public final class Effective {
  private static final KvClusterSpec EMPTY =
      new KvClusterSpec(
          null, null, null, null, null, null, null, null, null, null, null, null, null, null, null,
          null, null, null, null, null, null, null, null, null, null);
  private static final Storage STORAGE =
      new Storage(null, null, null, Storage.AfterUse.Retain, Storage.AfterUse.Retain, null);
  private static final PodExtras POD =
      new PodExtras(
          null, null, null, null, null, null, null, null, null, null, null, null, null, null, null,
          null, null);
  private static final NodeSettings NODE =
      new NodeSettings(
          null, null, null, null, null, null, null, null, null, null, null, null, null, null, null,
          null, null);

  /** Until the first round has written the record, the spec counts only for what it says. */
  private static final Access UNRECORDED =
      Access.of(Mode.OFF, Tls.ClientCertificates.User, false, false);

  private final KvClusterSpec spec;
  private final KeptStatus kept;
  private final boolean defaultResources;
  private final MemberMemory memory;
  private final Supplier<Access> access;

  private Effective(KvCluster cluster) {
    spec = Objects.requireNonNullElse(cluster.getSpec(), EMPTY);
    kept =
        Optional.ofNullable(cluster.getStatus()).map(KvClusterStatus::kept).orElse(KeptStatus.NONE);
    defaultResources = cluster.defaultResources();
    memory = cluster.memory();
    access = Suppliers.memoize(() -> Access.recorded(cluster).orElse(UNRECORDED).with(spec));
  }

  public static Effective of(KvCluster cluster) {
    return new Effective(cluster);
  }

  public Access access() {
    return access.get();
  }

  public KvClusterSpec spec() {
    return spec;
  }

  boolean hasDefaultResources() {
    return defaultResources;
  }

  MemberMemory memory() {
    return memory;
  }

  public int replicas() {
    return Objects.requireNonNullElse(spec.replicas(), 3);
  }

  public boolean paused() {
    return Boolean.TRUE.equals(spec.paused());
  }

  public boolean hibernate() {
    return Boolean.TRUE.equals(spec.hibernate());
  }

  public boolean standby() {
    return Boolean.TRUE.equals(spec.standby());
  }

  /** The epoch that a failover is to begin; 0 for none. */
  public long failover() {
    return Objects.requireNonNullElse(spec.failover(), 0L);
  }

  /** The Secret with root's password, under the key {@code password}. */
  public Optional<String> rootSecret() {
    return auth().map(Auth::rootSecretName);
  }

  public Storage storage() {
    var s = Objects.requireNonNullElse(spec.storage(), STORAGE);
    return new Storage(
        size(),
        Optional.ofNullable(s.storageClassName()).orElse(kept.storageClassName()),
        s.ephemeral(),
        Objects.requireNonNullElse(s.whenScaled(), STORAGE.whenScaled()),
        Objects.requireNonNullElse(s.whenDeleted(), STORAGE.whenDeleted()),
        null);
  }

  public boolean allowShrink() {
    return spec.storage() != null && Boolean.TRUE.equals(spec.storage().allowShrink());
  }

  private String size() {
    var size = givenSize();
    if (kept.size() == null) {
      return size.orElse("10Gi");
    }
    return size.filter(s -> allowShrink() || bytes(s) >= bytes(kept.size())).orElse(kept.size());
  }

  /** The size in the spec, which does not count if it would shrink the volumes unasked. */
  public Optional<String> givenSize() {
    // Kubernetes writes 2GiB as 2Gi.
    return Optional.ofNullable(spec.storage()).map(Storage::size).map(s -> s.replace("B", ""));
  }

  public static long bytes(String size) {
    return Quantity.getAmountInBytes(new Quantity(size)).longValue();
  }

  /** The record in the status, with the fields that need no volume to count. */
  public KeptStatus kept() {
    return new KeptStatus(
        ephemeral() ? size() : kept.size(),
        kept.storageClassName(),
        kept.unfinishedEdits(),
        Optional.ofNullable(spec.replaceUnreachableAfter())
            .orElse(Objects.requireNonNullElse(kept.replaceUnreachableAfter(), "10m")));
  }

  public boolean ephemeral() {
    return storage().ephemeral() != null;
  }

  public long storageBytes() {
    return bytes(storage().size());
  }

  /** Empty for the default class. */
  public String storageClass() {
    return Objects.requireNonNullElse(storage().storageClassName(), "");
  }

  /** Empty for never. */
  public Optional<Duration> replaceUnreachableAfter() {
    return Optional.of(kept().replaceUnreachableAfter())
        .filter(time -> !time.equals("never"))
        .map(time -> Duration.parse("PT" + time));
  }

  public PodExtras pod() {
    return Objects.requireNonNullElse(spec.pod(), POD);
  }

  public NodeSettings node() {
    return Objects.requireNonNullElse(spec.node(), NODE);
  }

  public Services.Client clientService() {
    var s = spec.services() == null ? null : spec.services().client();
    return new Services.Client(
        s == null || s.type() == null ? Services.Type.ClusterIP : s.type(),
        s == null || s.annotations() == null ? Map.of() : s.annotations(),
        s == null ? null : s.loadBalancerSourceRanges(),
        s == null ? null : s.loadBalancerClass(),
        s == null ? null : s.externalTrafficPolicy(),
        s == null ? null : s.trafficDistribution());
  }

  public Services.Leader leaderService() {
    var s = spec.services() == null ? null : spec.services().leader();
    return new Services.Leader(
        s == null || !Boolean.FALSE.equals(s.enabled()),
        s == null || s.type() == null ? Services.Type.ClusterIP : s.type(),
        s == null || s.annotations() == null ? Map.of() : s.annotations(),
        s == null ? null : s.loadBalancerSourceRanges(),
        s == null ? null : s.loadBalancerClass(),
        s == null ? null : s.externalTrafficPolicy());
  }

  /** Which protocols are on. No field is null. */
  public Protocols protocols() {
    var p = spec.protocols();
    return new Protocols(
        p == null || !Boolean.FALSE.equals(p.http()),
        p != null && Boolean.TRUE.equals(p.cache()),
        p != null && Boolean.TRUE.equals(p.json()));
  }

  /** Empty if the nodes are to have no TLS. */
  Optional<Tls> tls() {
    return Optional.of(access().tls()).filter(Tls::enabled);
  }

  /** The TLS that the nodes are to have. */
  public Mode tlsMode() {
    return tls()
        .map(tls -> Boolean.TRUE.equals(tls.optional()) ? Mode.OPTIONAL : Mode.REQUIRED)
        .orElse(Mode.OFF);
  }

  /** The Secret with the certificate for the nodes; empty if the spec names none. */
  public Optional<String> certificate() {
    return tls().map(Tls::secretName);
  }

  /** The issuer of cert-manager that makes the certificates; empty if there is none. */
  public Optional<IssuerReference> issuer() {
    return tls().map(Tls::issuerRef);
  }

  public Tls.ClientCertificates clientCertificates() {
    return tls()
        .map(Tls::clientCertificates)
        // Without users, the certificate is the only credential.
        .filter(clients -> clients != Tls.ClientCertificates.None || access().auth().enabled())
        .orElse(Tls.ClientCertificates.User);
  }

  /** Whether the operator itself makes the certificates. */
  public boolean ownAuthority() {
    return certificate().isEmpty() && issuer().isEmpty();
  }

  /** The users that the spec declares; empty if clients are not to log in. */
  public Optional<Auth> auth() {
    return Optional.of(users()).filter(Auth::enabled);
  }

  private Auth users() {
    return AppUser.complete(access().auth(), access().appUser());
  }

  /**
   * The users whose Secrets the operator keeps. With TLS they get them before they have to log in,
   * so that applications can be ready for that.
   */
  public List<String> usersWithOwnSecret() {
    return users().users().stream()
        .filter(_ -> tls().isPresent() || auth().isPresent())
        .filter(user -> user.passwordSecret() == null)
        .map(Auth.User::name)
        .toList();
  }

  public List<TenantNamespace> tenantNamespaces() {
    return Objects.requireNonNullElse(access().tenantNamespaces(), List.of());
  }

  /** Who may connect. {@code from} is null if no spec has ever set it. */
  public Network network() {
    return access().network();
  }

  /** Neither labels nor annotations are null. */
  public InheritedMetadata inheritedMetadata() {
    var m = spec.inheritedMetadata();
    return new InheritedMetadata(
        m == null || m.labels() == null ? Map.of() : m.labels(),
        m == null || m.annotations() == null ? Map.of() : m.annotations());
  }

  public Metrics metrics() {
    var m = spec.metrics();
    return new Metrics(
        m == null || !Boolean.FALSE.equals(m.serviceMonitor()),
        m == null || m.interval() == null ? "30s" : m.interval(),
        m == null || m.labels() == null ? Map.of() : m.labels(),
        m == null ? null : m.from());
  }

  /** The snapshot to found the cluster from; empty if the cluster begins without data. */
  public Optional<Bootstrap.FromSnapshot> fromSnapshot() {
    return Optional.ofNullable(spec.bootstrap()).map(Bootstrap::fromSnapshot);
  }

  public Optional<Backup> backup() {
    return Optional.ofNullable(spec.backup());
  }

  /** Whether {@code spec.bootstrap} says where the first data come from. */
  public boolean namesOrigin() {
    return spec.bootstrap() != null && !spec.bootstrap().equals(new Bootstrap(null, null, null));
  }

  /**
   * The backups to restore, with the defaults that {@code spec.backup} gives. Without another
   * origin, a cluster comes back with its own backups, if there are some.
   */
  public Optional<FromBackup> fromBackup() {
    var wanted =
        namesOrigin()
            ? Optional.ofNullable(spec.bootstrap().fromBackup())
            : backup().map(_ -> new FromBackup(null, null, null, null, true));
    return wanted
        // A standby copies the backup, and must not begin a timeline of its own.
        .filter(_ -> !standby())
        .map(
            from ->
                new FromBackup(
                    Objects.requireNonNullElseGet(from.target(), () -> spec.backup().target()),
                    from.at(),
                    from.timeline(),
                    Optional.ofNullable(from.identitySecretName())
                        .or(() -> backup().map(Backup::identitySecretName))
                        .orElse(null),
                    from.optional()));
  }

  /** Whether the cluster writes its backups to the destination from which it is restored. */
  public boolean restoresOwnBackups() {
    return backup().isPresent()
        && fromBackup().filter(from -> spec.backup().target().equals(from.target())).isPresent();
  }

  public Optional<FromEtcd> fromEtcd() {
    return Optional.ofNullable(spec.bootstrap()).map(Bootstrap::fromEtcd);
  }

  /**
   * The image that the cluster is to run.
   *
   * @param repository default image without its tag
   * @param version default tag of the image
   */
  public String image(String repository, String version) {
    if (spec.image() != null) {
      return spec.image();
    }
    return repository + ":" + Objects.requireNonNullElse(spec.version(), version);
  }
}
