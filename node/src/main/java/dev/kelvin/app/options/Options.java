package dev.kelvin.app.options;

import dev.kelvin.compaction.AutoCompaction;
import dev.kelvin.config.AdvertisedAddresses;
import dev.kelvin.config.ClientSettings;
import dev.kelvin.config.DamageSettings;
import dev.kelvin.config.GuardSettings;
import dev.kelvin.config.ReplicationSettings;
import dev.kelvin.config.StorageSettings;
import dev.kelvin.datadir.MemberFolder;
import dev.kelvin.login.LoginSettings;
import dev.kelvin.server.check.Limits;
import dev.kelvin.server.etcd.ConnectionSettings;
import dev.kelvin.server.rest.BrowserRules;
import dev.kelvin.sizing.MemoryShares;
import dev.kelvin.store.snapshot.Restoration;
import dev.kelvin.transport.TlsSettings;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.stream.Collectors;

/**
 * The options of this node. They are checked, complete and immutable.
 *
 * @param dataDir absolute
 * @param httpMetricsOnly offer no keys on the HTTP port
 * @param metricsTokenFile has a token with which a client sees all metrics
 * @param grpcGateway offer etcd's JSON gateway
 * @param bootstrap found a cluster if the disk is empty; never together with {@code join}
 * @param singleNode found a cluster of this node alone if the disk is empty; never together with
 *     {@code bootstrap} or {@code join}
 * @param join peer addresses of a cluster to join if the disk is empty
 * @param initialMembers peer addresses of other new nodes. If the disk is empty, this node founds a
 *     cluster for them.
 * @param exitWhenRemoved end the process when the node is removed from its cluster, instead of
 *     waiting for an admin command
 * @param bumpRevision what {@code forceNewCluster} skips, as in a {@link Restoration}
 * @param memory empty if the sizes follow the machine
 * @param clientTls for all ports but the one for other nodes; empty if they have no TLS
 * @param peerTls for the port for other nodes; empty if it has no TLS
 * @param cacheUser user whose rights the clients of the cache protocol have; empty for nobody
 * @param restoration snapshot file to found the cluster from; only with {@code bootstrap}
 */
public record Options(
    String name,
    Path dataDir,
    MemberFolder memberFolder,
    ListenAddresses listenAddresses,
    boolean httpMetricsOnly,
    Optional<Path> metricsTokenFile,
    boolean grpcGateway,
    boolean console,
    ConnectionSettings connections,
    BrowserRules browsers,
    AdvertisedAddresses advertisedAddresses,
    boolean bootstrap,
    boolean singleNode,
    List<Address> join,
    List<Address> initialMembers,
    boolean exitWhenRemoved,
    boolean exitZeroWhenStopped,
    boolean strictReadiness,
    boolean forceNewCluster,
    long bumpRevision,
    ReplicationSettings replication,
    Limits limits,
    Duration watchProgressInterval,
    ClientSettings clients,
    AutoCompaction autoCompaction,
    Optional<MemoryShares> memory,
    StorageSettings storage,
    Optional<TlsSettings> clientTls,
    Optional<TlsSettings> peerTls,
    LoginSettings login,
    GuardSettings guards,
    DamageSettings damage,
    String cacheUser,
    String logLevel,
    LogFormat logFormat,
    LogTarget logTarget,
    RequestLogOptions requestLog,
    Optional<Restoration> restoration) {
  public Options {
    join = List.copyOf(join);
    initialMembers = List.copyOf(initialMembers);
  }

  /** Returns one line for the log, with all options that decide how the node behaves. */
  public String describe() {
    return "name="
        + name
        + " data-dir="
        + dataDir
        + " listen-client="
        + listenAddresses.describeClients()
        + " listen-peer="
        + list(listenAddresses.peers())
        + " listen-http="
        + list(listenAddresses.allHttp())
        + (listenAddresses.metrics().isEmpty()
            ? ""
            : " listen-metrics=" + list(listenAddresses.metrics()))
        + (httpMetricsOnly ? " http-metrics-only" : "")
        + metricsTokenFile.map(file -> " metrics-token-file=" + file).orElse("")
        + (grpcGateway ? "" : " enable-grpc-gateway=false")
        + (console ? "" : " console=false")
        + listenAddresses.cache().map(address -> " listen-cache=" + address).orElse("")
        + listenAddresses.json().map(address -> " listen-json=" + address).orElse("")
        + " advertise-client="
        + String.join(",", advertisedAddresses.clientUrls())
        + " advertise-peer="
        + String.join(",", advertisedAddresses.peerUrls())
        + (advertisedAddresses.keepPeerUrls() ? " keep-peer-url" : "")
        + (bootstrap ? " bootstrap" : "")
        + (singleNode ? " single-node" : "")
        + restoration
            .map(
                from ->
                    " from-snapshot="
                        + from.file()
                        + (from.markCompacted()
                            ? " bump-revision=" + from.bump() + " mark-compacted"
                            : ""))
            .orElse("")
        + (join.isEmpty() ? "" : " join=" + join)
        + (initialMembers.isEmpty() ? "" : " initial-members=" + initialMembers)
        + (exitWhenRemoved ? " exit-when-removed" : "")
        + (exitZeroWhenStopped ? " exit-zero-when-stopped" : "")
        + (strictReadiness ? " strict-readiness" : "")
        + (forceNewCluster ? " force-new-cluster" : "")
        + " heartbeat-interval="
        + replication.heartbeatInterval().toMillis()
        + "ms election-timeout="
        + replication.electionTimeout().toMillis()
        + "ms max-request-bytes="
        + limits.maxRequestBytes()
        + " max-txn-ops="
        + limits.maxTxnOps()
        + " watch-progress-notify-interval="
        + watchProgressInterval.toMillis()
        + "ms auto-compaction="
        + autoCompaction
        + (clients.resumeCompactedWatches() ? "" : " resume-compacted-watches=false")
        + (clients.spreadConnections() ? "" : " spread-connections=false")
        + " quota-backend-bytes="
        + limits.quotaBytes()
        + (replication.shortcuts() ? "" : " raft-shortcuts=false")
        + " max-learners="
        + replication.membership().maxLearners()
        + (replication.membership().strict() ? "" : " strict-reconfig-check=false")
        + " log-segment-size="
        + storage.logSegmentBytes()
        + " log-retention-size="
        + replication.logRetentionBytes()
        + memory.map(sizes -> " memory=" + sizes.totalBytes()).orElse("")
        + " store-cache-size="
        + storage.storeCacheBytes()
        + " store-memtable-size="
        + storage.storeMemtableBytes()
        + " snapshot-rate="
        + replication.snapshotBytesPerSecond()
        + " disk-reserve="
        + (storage.reserve().fixed() ? storage.reserve().baseBytes() : "auto")
        + clientTls.map(tls -> " cert-file=" + tls.own().certificate()).orElse("")
        + peerTls.map(tls -> " peer-cert-file=" + tls.own().certificate()).orElse("")
        + (clientTls.or(() -> peerTls).map(TlsSettings::optional).orElse(false)
            ? " tls-optional"
            : "")
        + " auth-token="
        + (login.jwt() == null ? "simple" : "jwt,sign-method=" + login.jwt().method())
        + " auth-token-ttl="
        + login.tokenTtl().toMillis()
        + "ms bcrypt-cost="
        + login.bcryptCost()
        + guards
        + " corrupt-check-time="
        + damage.checkInterval().toSeconds()
        + "s"
        + (damage.waitWhenDamaged() ? " wait-when-damaged" : "")
        + (cacheUser.isEmpty() ? "" : " cache-user=" + cacheUser);
  }

  private static String list(List<Address> addresses) {
    return addresses.stream().map(Address::toString).collect(Collectors.joining(","));
  }
}
