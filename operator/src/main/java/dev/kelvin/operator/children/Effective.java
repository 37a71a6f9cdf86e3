package dev.kelvin.operator.children;

import dev.kelvin.operator.crd.Auth;
import dev.kelvin.operator.crd.Backup;
import dev.kelvin.operator.crd.Bootstrap;
import dev.kelvin.operator.crd.FromBackup;
import dev.kelvin.operator.crd.FromEtcd;
import dev.kelvin.operator.crd.InheritedMetadata;
import dev.kelvin.operator.crd.IssuerReference;
import dev.kelvin.operator.crd.KvCluster;
import dev.kelvin.operator.crd.KvClusterSpec;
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
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;

/** The spec of a cluster, with the schema's default values for fields that are not set. */
public final class Effective {
  private static final KvClusterSpec EMPTY =
      new KvClusterSpec(
          null, null, null, null, null, null, null, null, null, null, null, null, null, null, null,
          null, null, null, null, null, null, null, null, null, null);
  private static final Storage STORAGE =
      new Storage("10Gi", null, null, Storage.AfterUse.Retain, Storage.AfterUse.Retain);
  private static final PodExtras POD =
      new PodExtras(
          null, null, null, null, null, null, null, null, null, null, null, null, null, null, null,
          null, null);
  private static final NodeSettings NODE =
      new NodeSettings(
          null, null, null, null, null, null, null, null, null, null, null, null, null, null, null,
          null, null);

  private final KvClusterSpec spec;

  private final boolean defaultResources;

  private Effective(KvClusterSpec spec, boolean defaultResources) {
    this.spec = spec;
    this.defaultResources = defaultResources;
  }

  public static Effective of(KvCluster cluster) {
    return new Effective(
        Objects.requireNonNullElse(cluster.getSpec(), EMPTY), cluster.defaultResources());
  }

  public KvClusterSpec spec() {
    return spec;
  }

  boolean hasDefaultResources() {
    return defaultResources;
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
        // Kubernetes writes 2GiB as 2Gi.
        Objects.requireNonNullElse(s.size(), STORAGE.size()).replace("B", ""),
        s.storageClassName(),
        s.ephemeral(),
        Objects.requireNonNullElse(s.whenScaled(), STORAGE.whenScaled()),
        Objects.requireNonNullElse(s.whenDeleted(), STORAGE.whenDeleted()));
  }

  public boolean ephemeral() {
    return storage().ephemeral() != null;
  }

  public long storageBytes() {
    return Quantity.getAmountInBytes(new Quantity(storage().size())).longValue();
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

  /** The TLS that the nodes are to have. */
  public Mode tlsMode() {
    return spec.tls() == null
        ? Mode.OFF
        : Boolean.TRUE.equals(spec.tls().optional()) ? Mode.OPTIONAL : Mode.REQUIRED;
  }

  /** The Secret with the certificate for the nodes; empty if the spec names none. */
  public Optional<String> certificate() {
    return Optional.ofNullable(spec.tls()).map(Tls::secretName);
  }

  /** The issuer of cert-manager that makes the certificates; empty if there is none. */
  public Optional<IssuerReference> issuer() {
    return Optional.ofNullable(spec.tls()).map(Tls::issuerRef);
  }

  public Tls.ClientCertificates clientCertificates() {
    return Optional.ofNullable(spec.tls())
        .map(Tls::clientCertificates)
        .orElse(Tls.ClientCertificates.User);
  }

  /** Whether the operator itself makes the certificates. */
  public boolean ownAuthority() {
    return certificate().isEmpty() && issuer().isEmpty();
  }

  /** The users that the spec declares; empty if clients are not to log in. */
  public Optional<Auth> auth() {
    return Optional.ofNullable(spec.auth());
  }

  public List<TenantNamespace> tenantNamespaces() {
    return Objects.requireNonNullElse(spec.tenantNamespaces(), List.of());
  }

  /** Who may connect. {@code from} is null if the spec does not set it. */
  public Network network() {
    return Objects.requireNonNullElse(spec.network(), new Network(null));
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

  /** 0 if the spec names none. */
  public int clusterFormat() {
    return Objects.requireNonNullElse(spec.clusterFormat(), 0);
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
