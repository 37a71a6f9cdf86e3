package dev.kelvin.app.options;

import dev.kelvin.compaction.AutoCompaction;
import dev.kelvin.config.ClientSettings;
import dev.kelvin.config.DamageSettings;
import dev.kelvin.config.MembershipRules;
import dev.kelvin.config.ReplicationSettings;
import dev.kelvin.datadir.MemberFolder;
import dev.kelvin.server.check.Limits;
import dev.kelvin.sizing.MemoryShares;
import dev.kelvin.sizing.Units;
import dev.kelvin.store.snapshot.Restoration;
import dev.kelvin.store.snapshot.RevisionBump;
import java.nio.file.Path;
import java.time.Duration;
import java.util.Arrays;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Optional;
import java.util.function.Function;

/**
 * Parses the values of all options to {@link Options}, and refuses combinations that are not valid.
 */
public final class OptionParser {
  /**
   * A log entry must fit into a record of the log and into a message between members. Both have a
   * limit of 16 MiB.
   */
  public static final long MAX_REQUEST = 15L << 20;

  private static final Duration MIN_AGE = Duration.ofSeconds(1);

  /** One year. The compactor keeps ten revisions in memory for each hour. */
  private static final Duration MAX_AGE = Duration.ofHours(8760);

  private static final List<String> LEVELS = List.of("error", "warn", "info", "debug", "trace");

  /** Minimum number of heartbeats in an election timeout, as in etcd. */
  private static final int HEARTBEATS_PER_ELECTION = 5;

  private static final int MAX_ELECTION_SECONDS = 60;

  public static final int MAX_COUNT = 1_000_000;

  private static final long KIB = 1024;
  private static final long MIB = 1024 * KIB;
  private static final long GIB = 1024 * MIB;

  private final Map<ServerOption, OptionSources.Value> values;

  private OptionParser(Map<ServerOption, OptionSources.Value> values) {
    this.values = values;
  }

  /**
   * @throws OptionException for the first invalid option
   */
  public static Options parse(Map<ServerOption, OptionSources.Value> values) {
    return new OptionParser(values).options();
  }

  private Options options() {
    var name = get(ServerOption.NAME, OptionParser::name);
    var initial = get(ServerOption.INITIAL_CLUSTER, text -> InitialCluster.parse(text, name));
    var listenAddresses = listenAddresses();
    var tls = new TlsOptionParser(this, listenAddresses);
    var clientTls = tls.client();
    var peerTls = tls.peer();
    boolean bootstrap = get(ServerOption.BOOTSTRAP, OptionParser::bool);
    var join = get(ServerOption.JOIN, OptionParser::addresses);
    if (bootstrap && !join.isEmpty()) {
      throw new OptionException(
          spelling(ServerOption.BOOTSTRAP)
              + " and "
              + spelling(ServerOption.JOIN)
              + " contradict each other: a node either founds a cluster or joins one");
    }
    boolean alone = initial.filter(InitialCluster::isAlone).isPresent();
    if (initial.isPresent() && (bootstrap && !alone || !join.isEmpty())) {
      throw new OptionException(
          spelling(ServerOption.INITIAL_CLUSTER)
              + " decides which node founds the cluster and which ones join it; leave "
              + spelling(bootstrap ? ServerOption.BOOTSTRAP : ServerOption.JOIN)
              + " out");
    }
    boolean httpMetricsOnly = get(ServerOption.HTTP_METRICS_ONLY, OptionParser::bool);
    var sizes = new StorageOptionParser(this);
    var compaction = autoCompaction();
    var storage = sizes.parse(memory(), !compaction.keepsAll());
    return new Options(
        name,
        get(ServerOption.DATA_DIR, OptionParser::path),
        new MemberFolder(
            get(ServerOption.MEMBER_FOLDER, OptionParser::bool),
            get(ServerOption.ETCD_WAL_DIR, OptionParser::optionalPath)),
        listenAddresses,
        httpMetricsOnly,
        get(ServerOption.METRICS_TOKEN_FILE, OptionParser::optionalPath),
        get(ServerOption.ENABLE_GRPC_GATEWAY, OptionParser::bool),
        get(ServerOption.CONSOLE, OptionParser::bool),
        ConnectionOptionParser.grpc(this),
        ConnectionOptionParser.browsers(this),
        new AdvertisedUrlParser(this, listenAddresses)
            .parse(
                initial, clientTls, peerTls.isPresent() && !tls.isPlain(ServerOption.LISTEN_PEER)),
        bootstrap,
        !values.get(ServerOption.SINGLE_NODE).text().isEmpty() || alone && !bootstrap,
        initial.map(InitialCluster::toJoin).orElse(join),
        initial.map(InitialCluster::toFoundFor).orElse(List.of()),
        get(ServerOption.EXIT_WHEN_REMOVED, OptionParser::bool),
        get(ServerOption.EXIT_ZERO_WHEN_STOPPED, OptionParser::bool),
        get(ServerOption.STRICT_READINESS, OptionParser::bool),
        get(ServerOption.FORCE_NEW_CLUSTER, OptionParser::bool),
        get(ServerOption.BUMP_REVISION, OptionParser::bump),
        replication(sizes.logRetentionBytes()),
        limits(storage.quotaBytes()),
        get(ServerOption.WATCH_PROGRESS_NOTIFY_INTERVAL, OptionParser::progressInterval),
        new ClientSettings(
            get(ServerOption.RESUME_COMPACTED_WATCHES, OptionParser::bool),
            get(ServerOption.SPREAD_CONNECTIONS, OptionParser::bool)),
        compaction,
        memory(),
        storage,
        clientTls,
        peerTls,
        LoginOptionParser.parse(this),
        LoginOptionParser.guards(this, new Exposure(listenAddresses, httpMetricsOnly, clientTls)),
        new DamageSettings(
            get(ServerOption.CORRUPT_CHECK_TIME, OptionParser::checkInterval),
            get(ServerOption.WAIT_WHEN_DAMAGED, OptionParser::bool)),
        get(ServerOption.CACHE_USER, text -> text),
        get(ServerOption.LOG_LEVEL, OptionParser::level),
        logFormat(),
        LogTarget.parse(this),
        RequestLogOptions.parse(this),
        restoration(bootstrap));
  }

  private ListenAddresses listenAddresses() {
    var clients = get(ServerOption.LISTEN_CLIENT, OptionParser::ports);
    var sockets = get(ServerOption.LISTEN_CLIENT, OptionParser::sockets);
    // Other nodes could not be told a port that the system chooses.
    Function<String, Address> peer =
        values.get(ServerOption.ADVERTISE_PEER).text().isEmpty()
            ? Address::parse
            : Address::parseListening;
    var peers = get(ServerOption.LISTEN_PEER, text -> list(text, peer));
    var http = get(ServerOption.LISTEN_HTTP, text -> list(text, Address::parseListening));
    var metrics =
        get(ServerOption.LISTEN_METRICS, OptionParser::addresses).stream()
            .filter(address -> !http.contains(address))
            .toList();
    var cache = get(ServerOption.LISTEN_CACHE, OptionParser::listenOrNot);
    var json = get(ServerOption.LISTEN_JSON, OptionParser::listenOrNot);
    var taken = new LinkedHashMap<Address, ServerOption>();
    clients.forEach(address -> listen(taken, ServerOption.LISTEN_CLIENT, address));
    peers.forEach(address -> listen(taken, ServerOption.LISTEN_PEER, address));
    http.forEach(address -> listen(taken, ServerOption.LISTEN_HTTP, address));
    metrics.forEach(address -> listen(taken, ServerOption.LISTEN_METRICS, address));
    cache.ifPresent(address -> listen(taken, ServerOption.LISTEN_CACHE, address));
    json.ifPresent(address -> listen(taken, ServerOption.LISTEN_JSON, address));
    return new ListenAddresses(clients, sockets, peers, http, metrics, cache, json);
  }

  private ReplicationSettings replication(long logRetentionBytes) {
    var heartbeat =
        get(
            ServerOption.HEARTBEAT_INTERVAL,
            text -> ticks(text, MAX_ELECTION_SECONDS / HEARTBEATS_PER_ELECTION));
    var election = get(ServerOption.ELECTION_TIMEOUT, text -> ticks(text, MAX_ELECTION_SECONDS));
    if (election.toMillis() < HEARTBEATS_PER_ELECTION * heartbeat.toMillis()) {
      throw new OptionException(
          spelling(ServerOption.ELECTION_TIMEOUT)
              + ": must be at least "
              + HEARTBEATS_PER_ELECTION
              + " times "
              + spelling(ServerOption.HEARTBEAT_INTERVAL)
              + ", got "
              + election.toMillis()
              + "ms and "
              + heartbeat.toMillis()
              + "ms");
    }
    return new ReplicationSettings(
        heartbeat,
        election,
        logRetentionBytes,
        size(ServerOption.SNAPSHOT_RATE, MIB, 1024 * GIB),
        get(ServerOption.RAFT_SHORTCUTS, OptionParser::bool),
        new MembershipRules(
            get(ServerOption.MAX_LEARNERS, text -> count(text, MAX_COUNT)),
            get(ServerOption.STRICT_RECONFIG_CHECK, OptionParser::bool)));
  }

  private Limits limits(long quotaBytes) {
    return new Limits(
        (int) size(ServerOption.MAX_REQUEST_BYTES, KIB, MAX_REQUEST),
        get(ServerOption.MAX_TXN_OPS, text -> count(text, MAX_COUNT)),
        quotaBytes);
  }

  private Optional<Restoration> restoration(boolean bootstrap) {
    long bump = get(ServerOption.BUMP_REVISION, OptionParser::bump);
    boolean mark = get(ServerOption.MARK_COMPACTED, OptionParser::bool);
    boolean restores = !values.get(ServerOption.FROM_SNAPSHOT).text().isEmpty();
    if ((bump > 0 || mark)
        && !restores
        && !get(ServerOption.FORCE_NEW_CLUSTER, OptionParser::bool)) {
      throw new OptionException(
          spelling(bump > 0 ? ServerOption.BUMP_REVISION : ServerOption.MARK_COMPACTED)
              + ": is about a cluster founded with "
              + spelling(ServerOption.FROM_SNAPSHOT));
    }
    if (restores && !bootstrap) {
      throw new OptionException(
          spelling(ServerOption.FROM_SNAPSHOT)
              + ": founds a cluster, so it needs "
              + spelling(ServerOption.BOOTSTRAP));
    }
    if (bump > 0 != mark) {
      throw new OptionException(
          spelling(ServerOption.BUMP_REVISION)
              + " and "
              + spelling(ServerOption.MARK_COMPACTED)
              + " go together: clients of the old cluster must be told that revisions were skipped");
    }
    return restores
        ? Optional.of(
            new Restoration(get(ServerOption.FROM_SNAPSHOT, OptionParser::path), bump, mark))
        : Optional.empty();
  }

  public static long bump(String text) {
    if (text.equals("auto")) {
      return RevisionBump.AUTO;
    }
    if (!text.matches("\\d{1,15}") || Long.parseLong(text) > RevisionBump.MAX) {
      throw new IllegalArgumentException(
          "must be a number from 0 to " + RevisionBump.MAX + ", or auto");
    }
    return Long.parseLong(text);
  }

  <T> T get(ServerOption setting, Function<String, T> parser) {
    return values.get(setting).parse(parser);
  }

  String spelling(ServerOption setting) {
    return values.get(setting).spelling();
  }

  /** Adds an address to {@code taken}, and refuses a port that this node already uses. */
  private void listen(Map<Address, ServerOption> taken, ServerOption setting, Address address) {
    taken.forEach((at, other) -> differ(other, at, setting, address));
    taken.put(address, setting);
  }

  private static Optional<Address> listenOrNot(String text) {
    return text.isEmpty() ? Optional.empty() : Optional.of(Address.parse(text));
  }

  private void differ(ServerOption one, Address a, ServerOption other, Address b) {
    boolean sameHost = a.host().equals(b.host()) || a.wildcard() || b.wildcard();
    if (sameHost && a.port() == b.port() && a.port() != 0) {
      throw new OptionException(
          spelling(other) + ": port " + b.port() + " is already taken by " + spelling(one));
    }
  }

  private Optional<MemoryShares> memory() {
    return sizeOrAuto(ServerOption.MEMORY, 256 * MIB, 1024 * GIB).map(MemoryShares::new);
  }

  Optional<Long> sizeOrAuto(ServerOption setting, long least, long most) {
    return values.get(setting).text().equalsIgnoreCase("auto")
        ? Optional.empty()
        : Optional.of(size(setting, least, most));
  }

  long size(ServerOption setting, long least, long most) {
    return get(
        setting,
        text -> {
          long size = bytes(text);
          if (size < least || size > most) {
            throw new IllegalArgumentException(
                "must be from " + sizeText(least) + " to " + sizeText(most));
          }
          return size;
        });
  }

  private static String sizeText(long size) {
    return size >= GIB ? size / GIB + "GiB" : size >= MIB ? size / MIB + "MiB" : size / KIB + "KiB";
  }

  static long bytes(String text) {
    return Units.bytes(text)
        .orElseThrow(() -> new IllegalArgumentException("must be " + Units.SIZE_EXAMPLES));
  }

  static Duration duration(String text) {
    return Units.duration(text)
        .orElseThrow(() -> new IllegalArgumentException("must be " + Units.DURATION_EXAMPLES));
  }

  /** Parses the retention as etcd does. A number without a unit means hours or revisions. */
  private AutoCompaction autoCompaction() {
    var mode = get(ServerOption.AUTO_COMPACTION_MODE, OptionParser::compactionMode);
    return get(
        ServerOption.AUTO_COMPACTION_RETENTION,
        text -> {
          if (mode == AutoCompaction.Mode.SPACE) {
            if (!text.equals("auto") && !text.equals("0")) {
              throw new IllegalArgumentException(
                  "has no use with the mode space; leave one of them out");
            }
            return new AutoCompaction(mode, 0);
          }
          if (text.equals("auto")) {
            return AutoCompaction.AUTO;
          }
          return new AutoCompaction(
              mode, mode == AutoCompaction.Mode.PERIODIC ? age(text).toMillis() : revisions(text));
        });
  }

  private static AutoCompaction.Mode compactionMode(String text) {
    return switch (text) {
      case "periodic" -> AutoCompaction.Mode.PERIODIC;
      case "revision" -> AutoCompaction.Mode.REVISION;
      case "space" -> AutoCompaction.Mode.SPACE;
      default -> throw new IllegalArgumentException("must be periodic, revision or space");
    };
  }

  private static Duration age(String text) {
    var problem = "must be a duration like 30m, 1h or 7d, or hours";
    var age =
        text.matches("\\d{1,9}")
            ? Duration.ofHours(Long.parseLong(text))
            : Units.duration(text).orElseThrow(() -> new IllegalArgumentException(problem));
    if (!age.isZero() && age.compareTo(MIN_AGE) < 0 || age.compareTo(MAX_AGE) > 0) {
      throw new IllegalArgumentException("must be 0, or from 1s to 8760h");
    }
    return age;
  }

  private static long revisions(String text) {
    if (!text.matches("\\d{1,18}")) {
      throw new IllegalArgumentException("must be a number of revisions");
    }
    return Long.parseLong(text);
  }

  private static Duration checkInterval(String text) {
    var interval = duration(text);
    if (!interval.isZero() && interval.compareTo(MIN_AGE) < 0) {
      throw new IllegalArgumentException("must be 0, or at least 1s");
    }
    return interval;
  }

  private static Duration progressInterval(String text) {
    var duration = duration(text);
    if (duration.toMillis() < 100 || duration.compareTo(Duration.ofDays(1)) > 0) {
      throw new IllegalArgumentException("must be from 100ms to 24h");
    }
    return duration;
  }

  private static Duration ticks(String text, int maxSeconds) {
    var duration = duration(text);
    if (duration.compareTo(ReplicationSettings.TICK) < 0
        || duration.compareTo(Duration.ofSeconds(maxSeconds)) > 0
        || duration.toMillis() % ReplicationSettings.TICK.toMillis() != 0) {
      throw new IllegalArgumentException("must be a multiple of 10ms, up to " + maxSeconds + "s");
    }
    return duration;
  }

  static int count(String text, int most) {
    if (!text.matches("\\d{1,9}") || Integer.parseInt(text) < 1 || Integer.parseInt(text) > most) {
      throw new IllegalArgumentException("must be a number from 1 to " + most);
    }
    return Integer.parseInt(text);
  }

  static boolean bool(String text) {
    return switch (text) {
      case "true" -> true;
      case "false" -> false;
      default -> throw new IllegalArgumentException("must be true or false");
    };
  }

  private static String name(String text) {
    if (!text.matches("[A-Za-z0-9][A-Za-z0-9._-]{0,252}")) {
      throw new IllegalArgumentException("must be letters, digits, dots, dashes or underscores");
    }
    return text;
  }

  private static String level(String text) {
    var level = text.toLowerCase(Locale.ROOT);
    if (!LEVELS.contains(level)) {
      throw new IllegalArgumentException("must be one of " + String.join(", ", LEVELS));
    }
    return level;
  }

  private LogFormat logFormat() {
    boolean json = get(ServerOption.LOG_JSON, OptionParser::bool);
    var format = get(ServerOption.LOG_FORMAT, LogFormat::parse);
    return json && format == LogFormat.TEXT ? LogFormat.JSON : format;
  }

  static Path path(String text) {
    if (text.isBlank()) {
      throw new IllegalArgumentException("must not be empty");
    }
    // InvalidPathException is an IllegalArgumentException.
    return Path.of(text).toAbsolutePath().normalize();
  }

  static Optional<Path> optionalPath(String text) {
    return text.isEmpty() ? Optional.empty() : Optional.of(path(text));
  }

  private static List<Address> addresses(String text) {
    if (text.isEmpty()) {
      return List.of();
    }
    return list(text, Address::parse);
  }

  /** Parses a list without its Unix sockets. */
  static List<Address> ports(String text) {
    return list(text, url -> url).stream()
        .filter(url -> !UnixSocket.isUrl(url))
        .map(Address::parse)
        .distinct()
        .toList();
  }

  private static List<UnixSocket> sockets(String text) {
    return list(text, url -> url).stream()
        .filter(UnixSocket::isUrl)
        .map(UnixSocket::parse)
        .distinct()
        .toList();
  }

  static <T> List<T> list(String text, Function<String, T> parser) {
    return Arrays.stream(text.split(",", -1)).map(String::strip).map(parser).distinct().toList();
  }
}
