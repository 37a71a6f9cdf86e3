package dev.kelvin.app.options;

import dev.kelvin.commandline.Similar;
import java.util.Arrays;
import java.util.Locale;
import java.util.Optional;

/**
 * The options of {@code kelvin server}, each in three spellings: {@code --data-dir}, {@code
 * KELVIN_DATA_DIR}, {@code kelvin.data-dir}.
 */
public enum ServerOption {
  NAME("name", "NAME", "kelvin", "Name of the member."),
  DATA_DIR("data-dir", "DIR", "data", "Directory of the log and the store."),
  MEMBER_FOLDER(
      "member-folder",
      "BOOLEAN",
      "false",
      "A new member keeps its data in DIR/member, so that etcd's runbooks work."),
  WAL_DIR(
      "wal-dir",
      "DIR",
      "",
      "Directory on another disk for the Raft log of a new member. Default: the data directory."),
  ETCD_WAL_DIR(
      "etcd-wal-dir",
      "DIR",
      "",
      "Log of the etcd whose data directory is imported. Default: in that directory."),
  LISTEN_CLIENT(
      "listen-client",
      "HOST:PORT,...",
      "127.0.0.1:2379",
      "Addresses for clients: etcd's gRPC API, and all that the HTTP port has. Also unix://PATH."),
  LISTEN_PEER(
      "listen-peer",
      "HOST:PORT,...",
      "127.0.0.1:2380",
      "Addresses for other members and kelvin admin."),
  LISTEN_HTTP(
      "listen-http",
      "HOST:PORT,...",
      "127.0.0.1:2381",
      "Addresses for the HTTP API, health checks and metrics. Port 0: any free port."),
  LISTEN_METRICS(
      "listen-metrics",
      "HOST:PORT,...",
      "",
      "More addresses, only for health checks, metrics and version. Default: none."),
  HTTP_METRICS_ONLY(
      "http-metrics-only",
      "BOOLEAN",
      "false",
      "Offer only health checks, metrics and version on the HTTP port, and no keys."),
  METRICS_TOKEN_FILE(
      "metrics-token-file",
      "FILE",
      "",
      "File with a bearer token for the metrics that name tenants, users and addresses."),
  ENABLE_GRPC_GATEWAY(
      "enable-grpc-gateway",
      "true|false",
      "true",
      "Offer etcd's JSON gateway, /v3/..., on the HTTP port and on the client port."),
  CONSOLE(
      "console",
      "true|false",
      "true",
      "Offer the console for browsers, /ui/. It needs the JSON gateway."),
  CORS(
      "cors",
      "URL,...",
      "",
      "Origins of other web pages that may use the JSON gateway. Default: none."),
  HOST_WHITELIST(
      "host-whitelist",
      "HOST,...",
      "",
      "Without TLS, serve keys over HTTP only for these host names, or * for all. Default: with users"
          + " all, and otherwise those that no web page can have."),
  SPREAD_CONNECTIONS(
      "spread-connections",
      "true|false",
      "true",
      "After SIGTERM, ask the clients to connect to other members a few at a time."),
  GRPC_KEEPALIVE_MIN_TIME(
      "grpc-keepalive-min-time",
      "DURATION",
      "5s",
      "A client that pings more often than this loses its connection."),
  GRPC_KEEPALIVE_INTERVAL(
      "grpc-keepalive-interval",
      "DURATION",
      "2h",
      "Time of silence after which the member pings a client, at least 10s. 0: never."),
  GRPC_KEEPALIVE_TIMEOUT(
      "grpc-keepalive-timeout", "DURATION", "20s", "Time that a client has to answer such a ping."),
  MAX_CONCURRENT_STREAMS(
      "max-concurrent-streams",
      "NUMBER",
      "0",
      "Largest number of calls on one connection. Clients queue further ones. 0: as many as the memory allows."),
  LISTEN_CACHE(
      "listen-cache", "HOST:PORT", "", "Address for the binary cache protocol. Default: none."),
  LISTEN_JSON("listen-json", "HOST:PORT", "", "Address for JSON lines over TCP. Default: none."),
  ADVERTISE_CLIENT(
      "advertise-client",
      "URL,...",
      "",
      "Addresses at which clients reach this member. Default: --listen-client."),
  ADVERTISE_PEER(
      "advertise-peer",
      "URL,...",
      "",
      "Addresses at which other members reach this member. Default: as in --initial-cluster, or"
          + " --listen-peer."),
  KEEP_PEER_URL(
      "keep-peer-url",
      "BOOLEAN",
      "false",
      "Use --advertise-peer only for a new member. Later, keep the address in the member list."),
  KEEP_PEER_NAME(
      "keep-peer-name",
      "BOOLEAN",
      "false",
      "If --advertise-peer is an IP address, keep the host name in the member list, unless that leads elsewhere."),
  BOOTSTRAP(
      "bootstrap",
      "BOOLEAN",
      "false",
      "Bootstrap a new cluster from this member. Its disk must be empty."),
  JOIN(
      "join",
      "HOST:PORT,...",
      "",
      "If the disk is empty, join the cluster of these members (peer addresses). A member"
          + " looks there for others that have moved."),
  INITIAL_CLUSTER(
      "initial-cluster",
      "NAME=URL,...",
      "",
      "If the disk is empty, bootstrap a new cluster of these members, once. They all need the same list"
          + " of names and peer addresses."),
  SINGLE_NODE(
      "single-node",
      "HOST",
      "",
      "Run a cluster of this member alone, for clients on HOST. Create it if the disk is empty."
          + " No effect with --bootstrap, --join, --initial-cluster or --listen-peer."),
  EXIT_WHEN_REMOVED(
      "exit-when-removed",
      "BOOLEAN",
      "false",
      "Exit when the member is removed from its cluster, as etcd does."),
  EXIT_ZERO_WHEN_STOPPED(
      "exit-zero-when-stopped",
      "BOOLEAN",
      "false",
      "Exit with code 0 after SIGTERM or SIGINT, instead of 143 or 130."),
  STRICT_READINESS(
      "strict-readiness",
      "BOOLEAN",
      "false",
      "Do a linearizable read for each request of /readyz, as etcd does."),
  FORCE_NEW_CLUSTER(
      "force-new-cluster",
      "BOOLEAN",
      "false",
      "After a lost quorum: remove all other members, and continue alone. It works again only after a start without it."),
  CORRUPT_CHECK_TIME(
      "corrupt-check-time",
      "DURATION",
      "6h",
      "Time between two checks of all files, and of the keys against other members. 0: never."),
  WAIT_WHEN_DAMAGED(
      "wait-when-damaged",
      "BOOLEAN",
      "false",
      "With damaged data, start and wait to be replaced. The operator sets this."),
  FROM_SNAPSHOT(
      "from-snapshot",
      "FILE",
      "",
      "With --bootstrap: create the cluster from this snapshot (kelvin snapshot save)."),
  BUMP_REVISION(
      "bump-revision",
      "NUMBER",
      "auto",
      "With --from-snapshot or --force-new-cluster: revisions to skip. auto skips all that the old cluster can have used, and keeps the history. 0 skips none. Other numbers need --mark-compacted."),
  MARK_COMPACTED(
      "mark-compacted",
      "BOOLEAN",
      "false",
      "With --bump-revision: mark all revisions up to the new one as compacted."),
  HEARTBEAT_INTERVAL(
      "heartbeat-interval", "DURATION", "100ms", "Time between two heartbeats of the leader."),
  ELECTION_TIMEOUT(
      "election-timeout",
      "DURATION",
      "1s",
      "Time without a heartbeat after which a new leader is elected."),
  RAFT_SHORTCUTS(
      "raft-shortcuts",
      "true|false",
      "true",
      "As the leader of three distant voters, save the followers a round trip."),
  MAX_LEARNERS("max-learners", "NUMBER", "1", "Largest number of learners."),
  STRICT_RECONFIG_CHECK(
      "strict-reconfig-check",
      "true|false",
      "true",
      "Refuse a change of members after which too few voters would run."),
  MAX_REQUEST_BYTES(
      "max-request-bytes", "SIZE", "1.5MiB", "Largest size of a request that changes data."),
  MAX_TXN_OPS("max-txn-ops", "NUMBER", "128", "Largest number of operations in a transaction."),
  WATCH_PROGRESS_NOTIFY_INTERVAL(
      "watch-progress-notify-interval",
      "DURATION",
      "10m",
      "Time between two progress notifications of a watch without events."),
  RESUME_COMPACTED_WATCHES(
      "resume-compacted-watches",
      "true|false",
      "true",
      "Accept a watch from a compacted revision if it has missed no event."),
  AUTO_COMPACTION_MODE(
      "auto-compaction-mode",
      "MODE",
      "periodic",
      "What automatic compaction keeps: a time (periodic), revisions (revision), or what fits beside the live data (space)."),
  AUTO_COMPACTION_RETENTION(
      "auto-compaction-retention",
      "DURATION|NUMBER",
      "auto",
      "History that automatic compaction keeps: 1h30m, hours, or revisions. 0: all. auto: what fits beside the live data, or all in a cluster that was bootstrapped with 0 or before 0.6.0."),
  QUOTA_BACKEND_BYTES(
      "quota-backend-bytes",
      "SIZE",
      "0",
      "Space quota of the store. Beyond it, the alarm NOSPACE is raised. 0: no quota."),
  LOG_SEGMENT_SIZE(
      "log-segment-size",
      "SIZE",
      "auto",
      "Size of one file of the Raft log. auto follows the disk, up to 64MiB."),
  LOG_RETENTION_SIZE(
      "log-retention-size",
      "SIZE",
      "auto",
      "Largest size of the Raft log that is kept for members that lag. auto follows the disk, up to 256MiB."),
  MEMORY(
      "memory",
      "SIZE",
      "auto",
      "Memory of the member, for its heap and its caches. With auto, they follow the container or the host."),
  STORE_CACHE_SIZE(
      "store-cache-size",
      "SIZE",
      "auto",
      "Size of the block cache of the store. Current values take as much again of the Java heap, but at most a quarter of it."),
  STORE_MEMTABLE_SIZE(
      "store-memtable-size",
      "SIZE",
      "auto",
      "Size of the memtables, which hold the data that the store has not flushed."),
  SNAPSHOT_RATE(
      "snapshot-rate",
      "SIZE",
      "100MiB",
      "Largest number of bytes a second for each snapshot to another member."),
  DISK_SIZE(
      "disk-size",
      "SIZE",
      "auto",
      "Space that the data directory may take, if its file system is larger or shared. auto: all that is free."),
  DISK_SIZE_FILE(
      "disk-size-file",
      "FILE",
      "",
      "File with a size or auto, which replaces --disk-size as the limit. It is read again when it changes."),
  DISK_RESERVE(
      "disk-reserve",
      "SIZE",
      "auto",
      "Free space for deletes and compaction. With less, writes that add data are refused. auto follows the disk and the store."),
  CERT_FILE(
      "cert-file", "FILE", "", "Certificate for clients, with its chain, in PEM. Turns TLS on."),
  KEY_FILE("key-file", "FILE", "", "Private key of --cert-file, in PEM."),
  TRUSTED_CA_FILE(
      "trusted-ca-file",
      "FILE",
      "",
      "CAs of clients, in PEM. Each client then needs a certificate of one of them."),
  CLIENT_CERT_AUTH(
      "client-cert-auth",
      "BOOLEAN",
      "",
      "Whether the certificate of a client names its user. Default: true with --trusted-ca-file."),
  CLIENT_CERT_OPTIONAL(
      "client-cert-optional",
      "BOOLEAN",
      "false",
      "With --trusted-ca-file: while authentication is enabled, a password will do without a certificate."),
  CLIENT_CRL_FILE("client-crl-file", "FILE", "", "List of revoked certificates of clients."),
  CLIENT_CERT_ALLOWED_CN(
      "client-cert-allowed-cn", "NAME,...", "", "Common names that clients may have."),
  CLIENT_CERT_ALLOWED_HOSTNAME(
      "client-cert-allowed-hostname",
      "NAME,...",
      "",
      "Host names of which certificates of clients must have one."),
  AUTO_TLS(
      "auto-tls",
      "BOOLEAN",
      "false",
      "Without --cert-file: use TLS with a self-signed certificate."),
  PEER_CERT_FILE("peer-cert-file", "FILE", "", "Like --cert-file, for other members and admin."),
  PEER_KEY_FILE("peer-key-file", "FILE", "", "Private key of --peer-cert-file, in PEM."),
  PEER_TRUSTED_CA_FILE(
      "peer-trusted-ca-file",
      "FILE",
      "",
      "CAs of other members, in PEM. Whoever connects needs a certificate of one of them."),
  PEER_CLIENT_CERT_AUTH(
      "peer-client-cert-auth",
      "BOOLEAN",
      "false",
      "Require certificates of members. --peer-trusted-ca-file does so, too, and is needed."),
  PEER_CLIENT_CERT_FILE(
      "peer-client-cert-file",
      "FILE",
      "",
      "Certificate to present to other members. Default: --peer-cert-file."),
  PEER_CLIENT_KEY_FILE(
      "peer-client-key-file", "FILE", "", "Private key of --peer-client-cert-file, in PEM."),
  PEER_CRL_FILE("peer-crl-file", "FILE", "", "List of revoked certificates of other members."),
  PEER_CERT_ALLOWED_CN(
      "peer-cert-allowed-cn", "NAME,...", "", "Common names that other members may have."),
  PEER_CERT_ALLOWED_HOSTNAME(
      "peer-cert-allowed-hostname",
      "NAME,...",
      "",
      "Host names of which certificates of other members must have one."),
  PEER_SKIP_CLIENT_SAN_VERIFICATION(
      "peer-skip-client-san-verification",
      "true|false",
      "true",
      "false: Other members must connect from an address that their certificate names."),
  PEER_AUTO_TLS(
      "peer-auto-tls",
      "BOOLEAN",
      "false",
      "Like --auto-tls, for other members. They do not check each other's certificates."),
  SELF_SIGNED_CERT_VALIDITY(
      "self-signed-cert-validity",
      "YEARS",
      "1",
      "Time for which certificates of --auto-tls and --peer-auto-tls are valid."),
  TLS_MIN_VERSION("tls-min-version", "VERSION", "TLS1.2", "Lowest version: TLS1.2 or TLS1.3."),
  TLS_MAX_VERSION("tls-max-version", "VERSION", "TLS1.3", "Highest version."),
  CIPHER_SUITES(
      "cipher-suites", "NAME,...", "", "Cipher suites, the best first. Default: modern ones."),
  TLS_OPTIONAL(
      "tls-optional",
      "BOOLEAN",
      "false",
      "Also take connections without TLS, while a cluster changes to it or from it."),
  ALLOW_HTTP_URLS(
      "allow-http-urls",
      "BOOLEAN",
      "false",
      "A port with a certificate may have only http:// URLs, as in etcd. It then needs no TLS."),
  AUTH_TOKEN(
      "auth-token",
      "TYPE",
      "simple",
      "Tokens for users: simple, or jwt,sign-method=RS256,priv-key=FILE as in etcd."),
  AUTH_TOKEN_TTL(
      "auth-token-ttl",
      "DURATION",
      "300s",
      "Time for which a simple token is valid after its last use."),
  BCRYPT_COST("bcrypt-cost", "NUMBER", "10", "Cost of the hashes of new passwords, 4 to 31."),
  ROOT_PASSWORD_FILE(
      "root-password-file",
      "FILE",
      "",
      "Serve no client until authentication is enabled, and enable it with this password for root."),
  ROOT_PASSWORD(
      "root-password",
      "PASSWORD",
      "",
      "The same without a file. Use its variable, because others can see arguments."),
  PEER_TOKEN_FILE(
      "peer-token-file",
      "FILE",
      "",
      "File with a secret that counts as a member's certificate for joins and kelvin admin."),
  OPEN(
      "open",
      "BOOLEAN",
      "false",
      "Let a new member listen beyond loopback without a root password or client certificates."),
  PEER_OPEN(
      "peer-open",
      "BOOLEAN",
      "false",
      "Let everybody join and use kelvin admin, although clients need a credential."),
  CACHE_USER(
      "cache-user",
      "NAME",
      "",
      "User whose rights the clients of --listen-cache have while authentication is enabled."),
  LOG_LEVEL("log-level", "LEVEL", "info", "error, warn, info, debug or trace."),
  LOG_FORMAT(
      "log-format",
      "FORMAT",
      "text",
      "Format of log lines: text, json, or etcd (JSON with etcd's field names)."),
  LOG_JSON("log-json", "BOOLEAN", "false", "The same as --log-format=json."),
  LOG_OUTPUT(
      "log-output",
      "OUTPUT,...",
      "stdout",
      "Where log lines are written: any of stdout, stderr, and files with / in their names."),
  LOG_ROTATION(
      "log-rotation",
      "FIELD=NUMBER,...",
      "",
      "Begin a new log file at maxsize MiB, and keep maxbackups old ones for maxage days. Default: never."),
  REQUEST_LOG(
      "request-log",
      "OUTPUT",
      "log",
      "Where the JSON lines of the audit log are written: log for among the log lines, a file with / in its name, or off."),
  REQUEST_LOG_SLOW(
      "request-log-slow", "DURATION", "300ms", "Log the requests that take longer. 0 logs none."),
  REQUEST_LOG_SLOW_APPLY(
      "request-log-slow-apply",
      "DURATION",
      "100ms",
      "Log the batches of writes that the store takes longer to apply. 0 logs none."),
  REQUEST_LOG_WRITES(
      "request-log-writes",
      "PREFIX,...",
      "",
      "Audit the writes of keys with these prefixes. * stands for all keys, and \\x2c for a comma."),
  REQUEST_LOG_READS(
      "request-log-reads",
      "PREFIX,...",
      "",
      "Audit the reads and watches of keys with these prefixes.");

  private final String key;
  private final String form;
  private final String standard;
  private final String help;

  ServerOption(String key, String form, String standard, String help) {
    this.key = key;
    this.form = form;
    this.standard = standard;
    this.help = help;
  }

  /** Returns the name on the command line, without the dashes in front. */
  String key() {
    return key;
  }

  /** Returns the placeholder for the value in the help text. */
  public String form() {
    return form;
  }

  /** Returns the default value; empty for none. */
  public String standard() {
    return standard;
  }

  public String help() {
    return help;
  }

  public boolean flag() {
    return form.equals("BOOLEAN");
  }

  public String option() {
    return "--" + key;
  }

  public String variable() {
    return "KELVIN_" + key.toUpperCase(Locale.ROOT).replace('-', '_');
  }

  public String property() {
    return "kelvin." + key;
  }

  static Optional<ServerOption> byKey(String key) {
    return Arrays.stream(values()).filter(s -> s.key.equals(key)).findFirst();
  }

  /** Returns the option with the most similar key, if any is similar. */
  static Optional<ServerOption> like(String key) {
    var keys = Arrays.stream(values()).map(ServerOption::key).toList();
    return Similar.closest(key, keys).flatMap(ServerOption::byKey);
  }
}
