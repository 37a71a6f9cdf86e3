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
  WAL_DIR("DIR", ServerOption.WAL_DIR),
  SNAPSHOT_COUNT("NUMBER", Instead.LOG_SIZE),
  HEARTBEAT_INTERVAL("MILLISECONDS", ServerOption.HEARTBEAT_INTERVAL),
  ELECTION_TIMEOUT("MILLISECONDS", ServerOption.ELECTION_TIMEOUT),
  INITIAL_ELECTION_TICK_ADVANCE("", Instead.ELECTIONS),
  LISTEN_PEER_URLS("URL,...", ServerOption.LISTEN_PEER),
  LISTEN_CLIENT_URLS("URL,...", ServerOption.LISTEN_CLIENT),
  LISTEN_CLIENT_HTTP_URLS("URL,...", ServerOption.LISTEN_HTTP),
  MAX_SNAPSHOTS("NUMBER", Instead.LOG_SIZE),
  MAX_WALS("NUMBER", Instead.LOG_SIZE),
  MEMORY_MLOCK("", Instead.MEMORY),
  QUOTA_BACKEND_BYTES("NUMBER", ServerOption.QUOTA_BACKEND_BYTES),
  BACKEND_BBOLT_FREELIST_TYPE("TYPE", Instead.STORE),
  BACKEND_BATCH_INTERVAL("DURATION", Instead.STORE),
  BACKEND_BATCH_LIMIT("NUMBER", Instead.STORE),
  MAX_TXN_OPS("NUMBER", ServerOption.MAX_TXN_OPS),
  MAX_REQUEST_BYTES("NUMBER", ServerOption.MAX_REQUEST_BYTES),
  MAX_CONCURRENT_STREAMS("NUMBER", ServerOption.MAX_CONCURRENT_STREAMS),
  GRPC_KEEPALIVE_MIN_TIME("DURATION", ServerOption.GRPC_KEEPALIVE_MIN_TIME),
  GRPC_KEEPALIVE_INTERVAL("DURATION", ServerOption.GRPC_KEEPALIVE_INTERVAL),
  GRPC_KEEPALIVE_TIMEOUT("DURATION", ServerOption.GRPC_KEEPALIVE_TIMEOUT),
  SOCKET_REUSE_PORT("", Instead.SOCKETS),
  SOCKET_REUSE_ADDRESS("", Instead.SOCKETS),
  ENABLE_GRPC_GATEWAY("", ServerOption.ENABLE_GRPC_GATEWAY),
  RAFT_READ_TIMEOUT("DURATION", Instead.PEER_TIMEOUTS),
  RAFT_WRITE_TIMEOUT("DURATION", Instead.PEER_TIMEOUTS),
  FEATURE_GATES("NAME=BOOLEAN,...", Instead.GATES),

  // Clustering
  INITIAL_ADVERTISE_PEER_URLS("URL,...", ServerOption.ADVERTISE_PEER),
  INITIAL_CLUSTER("NAME=URL,...", ServerOption.INITIAL_CLUSTER),
  INITIAL_CLUSTER_STATE("new|existing", ServerOption.JOIN),
  INITIAL_CLUSTER_TOKEN("TOKEN", Instead.CLUSTER_ID),
  ADVERTISE_CLIENT_URLS("URL,...", ServerOption.ADVERTISE_CLIENT),
  DISCOVERY("URL", Refusal.DISCOVERY),
  DISCOVERY_TOKEN("TOKEN", Refusal.DISCOVERY),
  DISCOVERY_ENDPOINTS("URL,...", Refusal.DISCOVERY),
  DISCOVERY_DIAL_TIMEOUT("DURATION", Instead.DISCOVERY),
  DISCOVERY_REQUEST_TIMEOUT("DURATION", Instead.DISCOVERY),
  DISCOVERY_KEEPALIVE_TIME("DURATION", Instead.DISCOVERY),
  DISCOVERY_KEEPALIVE_TIMEOUT("DURATION", Instead.DISCOVERY),
  DISCOVERY_INSECURE_TRANSPORT("", Instead.DISCOVERY),
  DISCOVERY_INSECURE_SKIP_TLS_VERIFY("", Instead.DISCOVERY),
  DISCOVERY_CERT("FILE", Instead.DISCOVERY),
  DISCOVERY_KEY("FILE", Instead.DISCOVERY),
  DISCOVERY_CACERT("FILE", Instead.DISCOVERY),
  DISCOVERY_USER("USER", Instead.DISCOVERY),
  DISCOVERY_PASSWORD("PASSWORD", Instead.DISCOVERY),
  DISCOVERY_FALLBACK("exit|proxy", Instead.DISCOVERY),
  DISCOVERY_PROXY("URL", Instead.DISCOVERY),
  DISCOVERY_SRV("DOMAIN", ServerOption.INITIAL_CLUSTER),
  DISCOVERY_SRV_NAME("NAME", ServerOption.INITIAL_CLUSTER),
  STRICT_RECONFIG_CHECK("", ServerOption.STRICT_RECONFIG_CHECK),
  PRE_VOTE("", Instead.ELECTIONS),
  AUTO_COMPACTION_RETENTION("DURATION|NUMBER", ServerOption.AUTO_COMPACTION_RETENTION),
  AUTO_COMPACTION_MODE("periodic|revision", ServerOption.AUTO_COMPACTION_MODE),
  V2_DEPRECATION("PHASE", Instead.V2),

  // Security
  CERT_FILE("FILE", ServerOption.CERT_FILE),
  KEY_FILE("FILE", ServerOption.KEY_FILE),
  CLIENT_CERT_AUTH("", ServerOption.CLIENT_CERT_AUTH),
  CLIENT_CERT_FILE("FILE", Instead.CLIENT_CERTIFICATE),
  CLIENT_KEY_FILE("FILE", Instead.CLIENT_CERTIFICATE),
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
  ENABLE_PPROF("", Instead.PROFILES),
  METRICS("basic|extensive", Instead.HISTOGRAMS),
  LISTEN_METRICS_URLS("URL,...", ServerOption.LISTEN_HTTP),

  // Logging
  LOGGER("zap", Instead.LOGGER),
  LOG_OUTPUTS("OUTPUT,...", ServerOption.LOG_OUTPUT),
  LOG_LEVEL("LEVEL", ServerOption.LOG_LEVEL),
  LOG_FORMAT("json|console", ServerOption.LOG_FORMAT),
  ENABLE_LOG_ROTATION("", ServerOption.LOG_ROTATION),
  LOG_ROTATION_CONFIG_JSON("JSON", ServerOption.LOG_ROTATION),
  WARNING_UNARY_REQUEST_DURATION("DURATION", ServerOption.REQUEST_LOG_SLOW),

  // Distributed tracing
  ENABLE_DISTRIBUTED_TRACING("", Instead.TRACING),
  DISTRIBUTED_TRACING_ADDRESS("HOST:PORT", Instead.TRACING),
  DISTRIBUTED_TRACING_SERVICE_NAME("NAME", Instead.TRACING),
  DISTRIBUTED_TRACING_INSTANCE_ID("ID", Instead.TRACING),
  DISTRIBUTED_TRACING_SAMPLING_RATE("NUMBER", Instead.TRACING),

  // Features
  CORRUPT_CHECK_TIME("DURATION", ServerOption.CORRUPT_CHECK_TIME),
  COMPACT_HASH_CHECK_TIME("DURATION", Instead.CHECKS),
  COMPACTION_BATCH_LIMIT("NUMBER", Instead.SPACE),
  PEER_SKIP_CLIENT_SAN_VERIFICATION("", ServerOption.PEER_SKIP_CLIENT_SAN_VERIFICATION),
  WATCH_PROGRESS_NOTIFY_INTERVAL("DURATION", ServerOption.WATCH_PROGRESS_NOTIFY_INTERVAL),
  WARNING_APPLY_DURATION("DURATION", ServerOption.REQUEST_LOG_SLOW_APPLY),
  BOOTSTRAP_DEFRAG_THRESHOLD_MEGABYTES("NUMBER", Instead.SPACE),
  MAX_LEARNERS("NUMBER", ServerOption.MAX_LEARNERS),
  COMPACTION_SLEEP_INTERVAL("DURATION", Instead.SPACE),
  DOWNGRADE_CHECK_TIME("DURATION", Instead.DOWNGRADES),
  SNAPSHOT_CATCHUP_ENTRIES("NUMBER", Instead.LOG_SIZE),

  // Unsafe features
  FORCE_NEW_CLUSTER("", ServerOption.FORCE_NEW_CLUSTER),
  UNSAFE_NO_FSYNC("", Instead.FSYNC),

  // Only in configuration files
  CLIENT_CERT_ALLOWED_CN("NAME,...", ServerOption.CLIENT_CERT_ALLOWED_CN),

  // Of earlier releases, for which many manifests and examples were written
  COMPACT_HASH_CHECK_ENABLED("", Instead.CHECKS),
  ENABLE_LEASE_CHECKPOINT("", Instead.LEASES),
  ENABLE_LEASE_CHECKPOINT_PERSIST("", Instead.LEASES),
  ENABLE_V2("", Instead.V2),
  INITIAL_CORRUPT_CHECK("", Instead.CHECKS),
  PROXY("MODE", Refusal.PROXY),
  STOP_GRPC_SERVICE_ON_DEFRAG("", Instead.SPACE),
  TXN_MODE_WRITE_WITH_SHARED_BUFFER("", Instead.STORE);

  /** What to do instead of giving a flag that would do harm if it were ignored. */
  private enum Refusal {
    DISCOVERY(
        "there is no discovery service here; name all members with --initial-cluster or --discovery-srv"),
    PROXY("there is no proxy here; every member forwards requests to the leader");

    private final String advice;

    Refusal(String advice) {
      this.advice = advice;
    }
  }

  private final String form;
  private final ServerOption option;
  private final Refusal refusal;
  private final Instead instead;

  EtcdFlag(String form, Instead instead) {
    this(form, null, null, instead);
  }

  EtcdFlag(String form, ServerOption option) {
    this(form, option, null, null);
  }

  EtcdFlag(String form, Refusal refusal) {
    this(form, null, refusal, null);
  }

  EtcdFlag(String form, ServerOption option, Refusal refusal, Instead instead) {
    this.instead = instead;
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
        || switch (this) {
          case PRE_VOTE, INITIAL_ELECTION_TICK_ADVANCE -> value.equals("true");
          case SOCKET_REUSE_ADDRESS -> true;
          case LOGGER -> value.equals("zap");
          case METRICS -> value.equals("basic");
          case PROXY -> value.equals("off");
          default ->
              value.equalsIgnoreCase("false")
                  && (option == null || !option.standard().equals("true"));
        };
  }

  /** Returns what happens in place of this flag's effect; empty if it has its effect. */
  Optional<Instead> instead() {
    return Optional.ofNullable(instead);
  }

  /** Whether only a node without data needs this flag. */
  boolean isForFirstStart() {
    return this == INITIAL_CLUSTER
        || this == INITIAL_CLUSTER_STATE
        || key().startsWith("discovery");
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
