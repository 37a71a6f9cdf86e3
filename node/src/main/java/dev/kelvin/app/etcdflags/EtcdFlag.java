package dev.kelvin.app.etcdflags;

import dev.kelvin.app.options.ServerOption;
import dev.kelvin.commandline.Option;
import java.util.Arrays;
import java.util.Locale;
import java.util.Optional;

/**
 * The flags of etcd 3.7, in the order of {@code etcd --help}. Each one sets an option of {@code
 * kelvin server}, has no effect, or is refused. A flag without effect decides something that Kelvin
 * always does, never does, or does not have.
 */
public enum EtcdFlag {
  // Member
  NAME("NAME", ServerOption.NAME),
  DATA_DIR("DIR", ServerOption.DATA_DIR),
  WAL_DIR("DIR", ServerOption.ETCD_WAL_DIR),
  SNAPSHOT_COUNT("NUMBER"),
  HEARTBEAT_INTERVAL("MILLISECONDS", ServerOption.HEARTBEAT_INTERVAL),
  ELECTION_TIMEOUT("MILLISECONDS", ServerOption.ELECTION_TIMEOUT),
  INITIAL_ELECTION_TICK_ADVANCE(""),
  LISTEN_PEER_URLS("URL,...", ServerOption.LISTEN_PEER),
  LISTEN_CLIENT_URLS("URL,...", ServerOption.LISTEN_CLIENT),
  LISTEN_CLIENT_HTTP_URLS("URL,...", ServerOption.LISTEN_HTTP),
  MAX_SNAPSHOTS("NUMBER"),
  MAX_WALS("NUMBER"),
  MEMORY_MLOCK(""),
  QUOTA_BACKEND_BYTES("NUMBER", ServerOption.QUOTA_BACKEND_BYTES),
  BACKEND_BBOLT_FREELIST_TYPE("TYPE"),
  BACKEND_BATCH_INTERVAL("DURATION"),
  BACKEND_BATCH_LIMIT("NUMBER"),
  MAX_TXN_OPS("NUMBER", ServerOption.MAX_TXN_OPS),
  MAX_REQUEST_BYTES("NUMBER", ServerOption.MAX_REQUEST_BYTES),
  MAX_CONCURRENT_STREAMS("NUMBER", ServerOption.MAX_CONCURRENT_STREAMS),
  GRPC_KEEPALIVE_MIN_TIME("DURATION", ServerOption.GRPC_KEEPALIVE_MIN_TIME),
  GRPC_KEEPALIVE_INTERVAL("DURATION", ServerOption.GRPC_KEEPALIVE_INTERVAL),
  GRPC_KEEPALIVE_TIMEOUT("DURATION", ServerOption.GRPC_KEEPALIVE_TIMEOUT),
  SOCKET_REUSE_PORT(""),
  SOCKET_REUSE_ADDRESS(""),
  ENABLE_GRPC_GATEWAY("", ServerOption.ENABLE_GRPC_GATEWAY),
  RAFT_READ_TIMEOUT("DURATION"),
  RAFT_WRITE_TIMEOUT("DURATION"),
  FEATURE_GATES("NAME=BOOLEAN,..."),

  // Clustering
  INITIAL_ADVERTISE_PEER_URLS("URL,...", ServerOption.ADVERTISE_PEER),
  INITIAL_CLUSTER("NAME=URL,...", ServerOption.INITIAL_CLUSTER),
  INITIAL_CLUSTER_STATE("new|existing", ServerOption.JOIN),
  INITIAL_CLUSTER_TOKEN("TOKEN"),
  ADVERTISE_CLIENT_URLS("URL,...", ServerOption.ADVERTISE_CLIENT),
  DISCOVERY("URL", Refusal.DISCOVERY),
  DISCOVERY_TOKEN("TOKEN", Refusal.DISCOVERY),
  DISCOVERY_ENDPOINTS("URL,...", Refusal.DISCOVERY),
  DISCOVERY_DIAL_TIMEOUT("DURATION"),
  DISCOVERY_REQUEST_TIMEOUT("DURATION"),
  DISCOVERY_KEEPALIVE_TIME("DURATION"),
  DISCOVERY_KEEPALIVE_TIMEOUT("DURATION"),
  DISCOVERY_INSECURE_TRANSPORT(""),
  DISCOVERY_INSECURE_SKIP_TLS_VERIFY(""),
  DISCOVERY_CERT("FILE"),
  DISCOVERY_KEY("FILE"),
  DISCOVERY_CACERT("FILE"),
  DISCOVERY_USER("USER"),
  DISCOVERY_PASSWORD("PASSWORD"),
  DISCOVERY_FALLBACK("exit|proxy"),
  DISCOVERY_PROXY("URL"),
  DISCOVERY_SRV("DOMAIN", ServerOption.INITIAL_CLUSTER),
  DISCOVERY_SRV_NAME("NAME", ServerOption.INITIAL_CLUSTER),
  STRICT_RECONFIG_CHECK("", ServerOption.STRICT_RECONFIG_CHECK),
  PRE_VOTE(""),
  AUTO_COMPACTION_RETENTION("DURATION|NUMBER", ServerOption.AUTO_COMPACTION_RETENTION),
  AUTO_COMPACTION_MODE("periodic|revision", ServerOption.AUTO_COMPACTION_MODE),
  V2_DEPRECATION("PHASE"),

  // Security
  CERT_FILE("FILE", ServerOption.CERT_FILE),
  KEY_FILE("FILE", ServerOption.KEY_FILE),
  CLIENT_CERT_AUTH("", ServerOption.CLIENT_CERT_AUTH),
  CLIENT_CERT_FILE("FILE"),
  CLIENT_KEY_FILE("FILE"),
  CLIENT_CRL_FILE("FILE", ServerOption.CLIENT_CRL_FILE),
  CLIENT_CERT_ALLOWED_HOSTNAME("NAME,...", ServerOption.CLIENT_CERT_ALLOWED_HOSTNAME),
  TRUSTED_CA_FILE("FILE", ServerOption.TRUSTED_CA_FILE),
  AUTO_TLS("", ServerOption.AUTO_TLS),
  PEER_CERT_FILE("FILE", ServerOption.PEER_CERT_FILE),
  PEER_KEY_FILE("FILE", ServerOption.PEER_KEY_FILE),
  PEER_CLIENT_CERT_AUTH("", ServerOption.PEER_CLIENT_CERT_AUTH),
  PEER_CLIENT_CERT_FILE("FILE", ServerOption.PEER_CLIENT_CERT_FILE),
  PEER_CLIENT_KEY_FILE("FILE", ServerOption.PEER_CLIENT_KEY_FILE),
  PEER_TRUSTED_CA_FILE("FILE", ServerOption.PEER_TRUSTED_CA_FILE),
  PEER_CERT_ALLOWED_CN("NAME,...", ServerOption.PEER_CERT_ALLOWED_CN),
  PEER_CERT_ALLOWED_HOSTNAME("NAME,...", ServerOption.PEER_CERT_ALLOWED_HOSTNAME),
  PEER_AUTO_TLS("", ServerOption.PEER_AUTO_TLS),
  SELF_SIGNED_CERT_VALIDITY("YEARS", ServerOption.SELF_SIGNED_CERT_VALIDITY),
  PEER_CRL_FILE("FILE", ServerOption.PEER_CRL_FILE),
  CIPHER_SUITES("NAME,...", ServerOption.CIPHER_SUITES),
  CORS("URL,...", ServerOption.CORS),
  HOST_WHITELIST("HOST,...", ServerOption.HOST_WHITELIST),
  TLS_MIN_VERSION("VERSION", ServerOption.TLS_MIN_VERSION),
  TLS_MAX_VERSION("VERSION", ServerOption.TLS_MAX_VERSION),

  // Auth
  AUTH_TOKEN("TYPE", ServerOption.AUTH_TOKEN),
  BCRYPT_COST("NUMBER", ServerOption.BCRYPT_COST),
  AUTH_TOKEN_TTL("SECONDS", ServerOption.AUTH_TOKEN_TTL),

  // Profiling and monitoring
  ENABLE_PPROF(""),
  METRICS("basic|extensive"),
  LISTEN_METRICS_URLS("URL,...", ServerOption.LISTEN_HTTP),

  // Logging
  LOGGER("zap"),
  LOG_OUTPUTS("OUTPUT,...", ServerOption.LOG_OUTPUT),
  LOG_LEVEL("LEVEL", ServerOption.LOG_LEVEL),
  LOG_FORMAT("json|console", ServerOption.LOG_FORMAT),
  ENABLE_LOG_ROTATION("", ServerOption.LOG_ROTATION),
  LOG_ROTATION_CONFIG_JSON("JSON", ServerOption.LOG_ROTATION),
  WARNING_UNARY_REQUEST_DURATION("DURATION", ServerOption.REQUEST_LOG_SLOW),

  // Distributed tracing
  ENABLE_DISTRIBUTED_TRACING(""),
  DISTRIBUTED_TRACING_ADDRESS("HOST:PORT"),
  DISTRIBUTED_TRACING_SERVICE_NAME("NAME"),
  DISTRIBUTED_TRACING_INSTANCE_ID("ID"),
  DISTRIBUTED_TRACING_SAMPLING_RATE("NUMBER"),

  // Features
  CORRUPT_CHECK_TIME("DURATION", ServerOption.CORRUPT_CHECK_TIME),
  COMPACT_HASH_CHECK_TIME("DURATION"),
  COMPACTION_BATCH_LIMIT("NUMBER"),
  PEER_SKIP_CLIENT_SAN_VERIFICATION("", ServerOption.PEER_SKIP_CLIENT_SAN_VERIFICATION),
  WATCH_PROGRESS_NOTIFY_INTERVAL("DURATION", ServerOption.WATCH_PROGRESS_NOTIFY_INTERVAL),
  WARNING_APPLY_DURATION("DURATION", ServerOption.REQUEST_LOG_SLOW_APPLY),
  BOOTSTRAP_DEFRAG_THRESHOLD_MEGABYTES("NUMBER"),
  MAX_LEARNERS("NUMBER", ServerOption.MAX_LEARNERS),
  COMPACTION_SLEEP_INTERVAL("DURATION"),
  DOWNGRADE_CHECK_TIME("DURATION"),
  SNAPSHOT_CATCHUP_ENTRIES("NUMBER"),

  // Unsafe features
  FORCE_NEW_CLUSTER("", ServerOption.FORCE_NEW_CLUSTER),
  UNSAFE_NO_FSYNC(""),

  // Only in configuration files
  CLIENT_CERT_ALLOWED_CN("NAME,...", ServerOption.CLIENT_CERT_ALLOWED_CN),

  // Of earlier releases, for which many manifests and examples were written
  COMPACT_HASH_CHECK_ENABLED(""),
  ENABLE_LEASE_CHECKPOINT(""),
  ENABLE_LEASE_CHECKPOINT_PERSIST(""),
  ENABLE_V2(""),
  INITIAL_CORRUPT_CHECK(""),
  PROXY("MODE", Refusal.PROXY),
  STOP_GRPC_SERVICE_ON_DEFRAG(""),
  TXN_MODE_WRITE_WITH_SHARED_BUFFER("");

  /** What to do instead of giving a flag that would do harm if it were ignored. */
  private enum Refusal {
    DISCOVERY(
        "",
        "there is no discovery service here; name all members with --initial-cluster or --discovery-srv"),
    PROXY("off", "there is no proxy here; every member forwards requests to the leader");

    /** A value with which the flag changes nothing in etcd either. */
    private final String harmless;

    private final String advice;

    Refusal(String harmless, String advice) {
      this.harmless = harmless;
      this.advice = advice;
    }
  }

  private final String form;
  private final ServerOption option;
  private final Refusal refusal;

  EtcdFlag(String form) {
    this(form, null, null);
  }

  EtcdFlag(String form, ServerOption option) {
    this(form, option, null);
  }

  EtcdFlag(String form, Refusal refusal) {
    this(form, null, refusal);
  }

  EtcdFlag(String form, ServerOption option, Refusal refusal) {
    this.form = form;
    this.option = option;
    this.refusal = refusal;
  }

  /** Returns the name in configuration files. */
  String key() {
    return name().toLowerCase(Locale.ROOT).replace('_', '-');
  }

  /** Returns the name on the command line. */
  String flag() {
    return "--" + key();
  }

  /** Finds a flag by its name in a configuration file, which may be the one before etcd 3.6. */
  static Optional<EtcdFlag> byKey(String key) {
    var current = key.replaceFirst("^experimental-", "");
    return Arrays.stream(values()).filter(flag -> flag.key().equals(current)).findFirst();
  }

  /** Returns the option of {@code kelvin server} that this flag sets; empty if there is none. */
  Optional<ServerOption> option() {
    return Optional.ofNullable(option);
  }

  /** Whether a node would be the same without the flag. Sample configurations have many. */
  boolean isHarmless(String value) {
    return value.isEmpty()
        || value.equalsIgnoreCase("false")
            && this != CLIENT_CERT_AUTH
            && (option == null || !option.standard().equals("true"))
        || refusal != null && value.equals(refusal.harmless);
  }

  /** Returns what to do instead of giving this flag; empty if it is accepted. */
  Optional<String> advice() {
    return Optional.ofNullable(refusal).map(reason -> reason.advice);
  }

  /** Describes the flag for the parser. The help text has only the flags with an effect. */
  public Option parsed() {
    var help = option == null ? "" : "Sets " + option.option() + " of kelvin server.";
    return Option.value(flag(), form, help);
  }

  boolean isBoolean() {
    return form.isEmpty();
  }

  /** Returns a value with Kelvin's words for yes and no. etcd takes more, such as True and 1. */
  String normalized(String value) {
    if (!isBoolean()) {
      return value;
    }
    return switch (value.toLowerCase(Locale.ROOT)) {
      case "1", "t", "true" -> "true";
      case "0", "f", "false" -> "false";
      default -> value;
    };
  }
}
