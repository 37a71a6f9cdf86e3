package dev.kelvin.operator.children;

import dev.kelvin.operator.facts.Task;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.regex.Pattern;

/**
 * The names of a cluster's objects, and of the annotations and labels on them. Pods are called
 * {@code NAME-0}, and volume claims {@code data-NAME-0}. If volume claims were kept when a
 * KvCluster was deleted, a new one with the same name finds them by their names.
 */
public record Names(String cluster, String namespace) {
  /**
   * Annotation of the StatefulSet: the digest of the image and the spec that its pod template was
   * built from.
   */
  public static final String CHILDREN = "kelvin.dev/children";

  /**
   * Annotation of the StatefulSet: the image that the operator asked for. A policy may have
   * replaced it in the pod template.
   */
  public static final String IMAGE = "kelvin.dev/image";

  /**
   * Annotation of the StatefulSet and of each volume claim: cluster ID and incarnation of the
   * founding.
   */
  public static final String FOUNDING = "kelvin.dev/founding";

  /**
   * Annotation of a volume claim that is older than its KvCluster: the UID of the KvCluster that
   * has founded the cluster.
   */
  public static final String FOUNDER = "kelvin.dev/founder";

  /** Annotation of the StatefulSet and of each volume claim: the {@link Access#mark}. */
  public static final String ACCESS = "kelvin.dev/access";

  /** Annotation of the StatefulSet and of each volume claim: {@code status.kept} in JSON. */
  public static final String KEPT = "kelvin.dev/kept";

  /** Annotation of the KvCluster: the ID of a member that is to be replaced. */
  public static final String REPLACE = "kelvin.dev/replace";

  /** Annotation of a volume claim that was made for the spare of a replacement. */
  public static final String SPARE = "kelvin.dev/spare";

  /** Annotation of a volume claim: the ID of the cluster that has given it up for a replacement. */
  public static final String ABANDONED = "kelvin.dev/abandoned";

  /** Annotation of a volume claim: its own UID. A claim that was restored has another one. */
  public static final String CLAIM_UID = "kelvin.dev/claim-uid";

  /** Annotation of the StatefulSet: the last recovery that the spec asked for. */
  public static final String RECOVERY = "kelvin.dev/recovery";

  /** Annotation of the StatefulSet of a hibernating cluster: its size before. */
  public static final String HIBERNATION = "kelvin.dev/hibernation";

  /** Annotation of a Secret with a certificate: digest of what the certificate was made from. */
  public static final String ORIGIN = "kelvin.dev/origin";

  /**
   * Annotation of a Secret with a certificate: digests of the CAs that it came from, separated by
   * commas.
   */
  public static final String ISSUERS = "kelvin.dev/issuers";

  /** Annotation of a pod: when a Secret that it mounts was last changed. */
  public static final String CERTIFIED = "kelvin.dev/certified";

  /** Annotation of the Job of a cutover: its number in the spec. */
  public static final String CUTOVER = "kelvin.dev/cutover";

  /** Label of the leader's pod. Its value is {@link #LEADER}. */
  public static final String ROLE = "kelvin.dev/role";

  public static final String LEADER = "leader";

  /**
   * Label by which the ServiceMonitor finds the headless service. This service has each pod once,
   * whether it is ready or not.
   */
  static final String COMPONENT = "app.kubernetes.io/component";

  static final String PEERS = "peers";

  /** The field manager that applies the child objects. */
  public static final String FIELD_MANAGER = "kelvin-operator";

  /** Name of the container that runs the node. */
  public static final String CONTAINER = "kelvin";

  /** Name of the data volume. The names of volume claims begin with it. */
  public static final String VOLUME = "data";

  /** Name of the volume with a snapshot. */
  public static final String SNAPSHOT = "snapshot";

  /** Path where a pod mounts the volume with a snapshot. */
  public static final String SNAPSHOT_PATH = "/var/lib/kelvin-snapshot";

  /** Name of the container that makes a snapshot from backups before the first node starts. */
  public static final String RESTORE = "kelvin-restore";

  /** Path of that snapshot. */
  public static final String RESTORED_PATH = SNAPSHOT_PATH + "/restored.db";

  public static final int CLIENT_PORT = 2379;
  public static final int PEER_PORT = 2380;
  public static final int HTTP_PORT = 2381;
  static final int METRICS_PORT = 2382;
  static final int CACHE_PORT = 2391;
  static final int JSON_PORT = 2392;

  /** Labels that select this cluster's pods. */
  public Map<String, String> selector() {
    return Map.of("app.kubernetes.io/name", "kelvin", "app.kubernetes.io/instance", cluster);
  }

  /** Labels that select the pods of this cluster's tasks, and no node. */
  public Map<String, String> taskSelector() {
    return Map.of("app.kubernetes.io/name", "kelvin-task", "app.kubernetes.io/instance", cluster);
  }

  /** The Deployment or Job of a task. */
  public String task(Task task) {
    return cluster + "-" + task.word();
  }

  /** Labels of every child object. */
  public Map<String, String> labels() {
    return Map.of(
        "app.kubernetes.io/name", "kelvin",
        "app.kubernetes.io/instance", cluster,
        "app.kubernetes.io/managed-by", "kelvin-operator");
  }

  public String statefulSet() {
    return cluster;
  }

  public String serviceAccount() {
    return cluster;
  }

  public String budget() {
    return cluster;
  }

  public String networkPolicy() {
    return cluster + "-peers";
  }

  /** The headless service, which gives each pod a DNS name of its own. */
  public String peerService() {
    return cluster + "-peers";
  }

  public String clientService() {
    return cluster + "-client";
  }

  public String leaderService() {
    return cluster + "-leader";
  }

  public String serviceMonitor() {
    return cluster;
  }

  /** The Secret with the operator's CA for the cluster, and its key. */
  public String authority() {
    return cluster + "-ca-tls";
  }

  /** The Secret with the certificate that all nodes share. */
  public String nodeCertificate() {
    return cluster + "-node-tls";
  }

  /** The Secret with a certificate for applications. */
  public String clientCertificate() {
    return cluster + "-client-tls";
  }

  /** cert-manager's Certificate for the nodes. */
  public String requestForNodes() {
    return cluster + "-node";
  }

  /** cert-manager's Certificate for applications. */
  public String requestForClients() {
    return cluster + "-client";
  }

  /**
   * The Secret that cert-manager writes for a Certificate.
   *
   * @param request name of the Certificate
   */
  public String issued(String request) {
    return request + "-issued-tls";
  }

  /** The Secret with the {@link PeerToken}. */
  public String peerToken() {
    return cluster + "-peer-token";
  }

  /** The Secret with the {@link MetricsToken}. */
  public String metricsToken() {
    return cluster + "-metrics-token";
  }

  /** The ConfigMap with the size of the volumes. */
  public String diskSize() {
    return cluster + "-disk-size";
  }

  /** The Secret that the operator makes for a user. */
  public String password(String user) {
    return cluster + "-" + user;
  }

  /** The host names and IP addresses at which clients and other nodes reach a node. */
  public List<String> hosts() {
    var hosts = new ArrayList<>(List.of("localhost", "127.0.0.1", "::1"));
    var domain = "." + namespace;
    for (var host : List.of(clientService(), leaderService(), "*." + peerService())) {
      for (var end : List.of("", domain, domain + ".svc", domain + ".svc.cluster.local")) {
        hosts.add(host + end);
      }
    }
    return hosts;
  }

  public String pod(int ordinal) {
    return cluster + "-" + ordinal;
  }

  public String claim(int ordinal) {
    return VOLUME + "-" + pod(ordinal);
  }

  /** Whether a volume claim with this name belongs to a pod of the cluster. */
  public boolean isClaim(String name) {
    return name.matches(Pattern.quote(VOLUME + "-" + cluster + "-") + "[0-9]+");
  }

  /**
   * The DNS name of a pod, which stays the same when the pod's address changes.
   *
   * @param pod name of the pod, or a variable that contains it
   */
  public String host(String pod) {
    return "%s.%s.%s.svc".formatted(pod, peerService(), namespace);
  }
}
