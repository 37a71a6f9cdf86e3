package dev.kelvin.app.etcdflags;

import dev.kelvin.app.options.Address;
import dev.kelvin.app.options.InitialCluster;
import dev.kelvin.app.options.OptionException;
import dev.kelvin.app.options.OptionSources.Value;
import dev.kelvin.app.options.ServerOption;
import dev.kelvin.app.options.UnixSocket;
import dev.kelvin.config.PeerNames;
import dev.kelvin.peer.PeerAddress;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.EnumMap;
import java.util.EnumSet;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.Set;
import java.util.regex.Pattern;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.snakeyaml.engine.v2.api.Load;
import org.snakeyaml.engine.v2.api.LoadSettings;
import org.snakeyaml.engine.v2.exceptions.YamlEngineException;

/** Translates the values of etcd's flags into values for options of {@code kelvin server}. */
public final class EtcdTranslation {
  /** The flags that {@link #setMembers} translates together. */
  private static final Set<EtcdFlag> MEMBERS =
      EnumSet.of(
          EtcdFlag.INITIAL_ADVERTISE_PEER_URLS,
          EtcdFlag.INITIAL_CLUSTER,
          EtcdFlag.INITIAL_CLUSTER_STATE,
          EtcdFlag.DISCOVERY_SRV,
          EtcdFlag.DISCOVERY_SRV_NAME,
          EtcdFlag.ADVERTISE_CLIENT_URLS);

  private static final Pattern CONSOLE =
      Pattern.compile("default|systemd/journal|(/dev/)?std(out|err)|");

  private static final Pattern SCHEME = Pattern.compile("https?://");

  private static final Pattern LOOPBACK = Pattern.compile("//(localhost|127[.0-9]+|\\[::1]):");
  private static final int CLIENT_PORT = 2379;
  private static final int PEER_PORT = 2380;

  private final Map<EtcdFlag, Value> given;
  private final Map<ServerOption, Value> options = new EnumMap<>(ServerOption.class);

  private EtcdTranslation(Map<EtcdFlag, Value> given) {
    this.given = given;
  }

  /**
   * @param member whether the node has the data of a member
   * @throws OptionException for the first value that is not valid, or would do harm if it were
   *     ignored
   */
  public static Map<ServerOption, Value> options(Map<EtcdFlag, Value> given, boolean member) {
    var translation = new EtcdTranslation(given);
    var name = given.getOrDefault(EtcdFlag.NAME, value("default"));
    translation.options.put(ServerOption.NAME, name);
    given.forEach(translation::set);
    translation.setMembers(name.text(), member);
    return translation.options;
  }

  /**
   * Returns the defaults that etcd has and {@code kelvin server} has not.
   *
   * @param given the flags that have a value
   */
  public static Map<ServerOption, Value> defaults(String name, Map<EtcdFlag, Value> given) {
    // The permissions of a socket would protect nothing if a port offered the keys, too.
    boolean socketsOnly = new EtcdTranslation(given).hasOnlySockets();
    // etcd offers no keys at these URLs, so they are often open to more people than its clients.
    boolean metricsOnly =
        (socketsOnly || given.containsKey(EtcdFlag.LISTEN_METRICS_URLS))
            && !given.containsKey(EtcdFlag.LISTEN_CLIENT_HTTP_URLS);
    // Clients find everything that the HTTP port has on the client port, too.
    var defaults = new EnumMap<ServerOption, Value>(ServerOption.class);
    Stream.of(
            ServerOption.MEMBER_FOLDER,
            ServerOption.ALLOW_HTTP_URLS,
            ServerOption.KEEP_PEER_NAME,
            ServerOption.EXIT_WHEN_REMOVED,
            ServerOption.EXIT_ZERO_WHEN_STOPPED,
            ServerOption.STRICT_READINESS)
        .forEach(option -> defaults.put(option, value("true")));
    var data =
        DefaultDataDirectory.choose(Path.of(name + ".etcd"), DefaultDataDirectory.BITNAMI_VOLUME);
    defaults.put(ServerOption.DATA_DIR, value(data.toString()));
    defaults.put(ServerOption.LISTEN_HTTP, value("127.0.0.1:0"));
    defaults.put(ServerOption.HTTP_METRICS_ONLY, value(Boolean.toString(metricsOnly)));
    defaults.put(ServerOption.CLIENT_CERT_AUTH, value("false"));
    defaults.put(ServerOption.BUMP_REVISION, value("0"));
    defaults.put(ServerOption.AUTO_COMPACTION_RETENTION, value("0"));
    defaults.put(ServerOption.RESUME_COMPACTED_WATCHES, value("false"));
    defaults.put(ServerOption.SPREAD_CONNECTIONS, value("false"));
    defaults.put(ServerOption.LOG_FORMAT, value("etcd"));
    defaults.put(ServerOption.LOG_OUTPUT, value("stderr"));
    return defaults;
  }

  /** Returns a value that the user did not write. */
  private static Value value(String text) {
    return new Value(text, "etcd's default");
  }

  private void set(EtcdFlag flag, Value value) {
    if (flag.advice().isPresent()) {
      throw new OptionException(value.spelling() + ": " + flag.advice().get());
    }
    if (flag == EtcdFlag.WAL_DIR) {
      options.put(ServerOption.ETCD_WAL_DIR, value);
    }
    if (MEMBERS.contains(flag) || flag == EtcdFlag.LOG_ROTATION_CONFIG_JSON) {
      return;
    }
    var translated = new Value(value.parse(text -> translate(flag, text)), value.spelling());
    boolean beside =
        flag == EtcdFlag.LISTEN_METRICS_URLS && given.containsKey(EtcdFlag.LISTEN_CLIENT_HTTP_URLS);
    options.put(beside ? ServerOption.LISTEN_METRICS : flag.option().orElseThrow(), translated);
  }

  private String translate(EtcdFlag flag, String text) {
    return switch (flag) {
      case HEARTBEAT_INTERVAL, ELECTION_TIMEOUT -> text.matches("\\d+") ? text + "ms" : text;
      case WATCH_PROGRESS_NOTIFY_INTERVAL, CORRUPT_CHECK_TIME -> duration(text);
      case GRPC_KEEPALIVE_MIN_TIME, GRPC_KEEPALIVE_INTERVAL, GRPC_KEEPALIVE_TIMEOUT ->
          text.startsWith("-") ? "0" : duration(text);
      // For etcd, 0 is the default.
      case WARNING_UNARY_REQUEST_DURATION, WARNING_APPLY_DURATION ->
          text.matches("0[a-z]*") ? flag.option().orElseThrow().standard() : duration(text);
      case QUOTA_BACKEND_BYTES -> text.startsWith("-") ? "0" : text;
      // For numbers out of range, etcd takes its defaults, which are Kelvin's, too.
      case AUTH_TOKEN_TTL -> text.equals("0") ? ServerOption.AUTH_TOKEN_TTL.standard() : text;
      case BCRYPT_COST ->
          text.matches("[0-3]|3[2-9]|[4-9]\\d|\\d{3,}")
              ? ServerOption.BCRYPT_COST.standard()
              : text;
      case LOG_LEVEL -> text.matches("panic|fatal") ? "error" : text;
      case LOG_OUTPUTS -> logOutputs();
      case ENABLE_LOG_ROTATION ->
          given
              .getOrDefault(EtcdFlag.LOG_ROTATION_CONFIG_JSON, value("{}"))
              .parse(EtcdTranslation::logRotation);
      case LOG_FORMAT ->
          switch (text) {
            case "json" -> "etcd";
            case "console" -> "text";
            default -> throw new IllegalArgumentException("must be json or console");
          };
      default -> text;
    };
  }

  /** Only configuration files have nanoseconds. */
  private static String duration(String text) {
    return text.matches("\\d{7,18}") ? Long.parseLong(text) / 1_000_000 + "ms" : text;
  }

  private String logOutputs() {
    return urls(EtcdFlag.LOG_OUTPUTS).stream()
        .map(EtcdTranslation::logOutput)
        .collect(Collectors.joining(","));
  }

  private static String logOutput(String name) {
    if (CONSOLE.matcher(name).matches()) {
      return name.endsWith("stdout") ? "stdout" : "stderr";
    }
    return name.contains("/") ? name : "./" + name;
  }

  /** etcd takes a size of 0 for its default. */
  private static String logRotation(String json) {
    var problem = "must be like {\"maxsize\": 100, \"maxbackups\": 5, \"maxage\": 7}";
    try {
      if (new Load(LoadSettings.builder().build()).loadFromString(json.toLowerCase(Locale.ROOT))
          instanceof Map<?, ?> fields) {
        var size = Objects.toString(fields.get("maxsize"), "0");
        return "maxsize=%s,maxbackups=%s,maxage=%s"
            .formatted(
                size.equals("0") ? "100" : size,
                Objects.toString(fields.get("maxbackups"), "0"),
                Objects.toString(fields.get("maxage"), "0"));
      }
    } catch (YamlEngineException e) {
      throw new IllegalArgumentException(problem, e);
    }
    throw new IllegalArgumentException(problem);
  }

  private List<String> urls(EtcdFlag flag) {
    var value = given.get(flag);
    return value == null
        ? List.of()
        : Arrays.stream(value.text().split(",")).map(String::strip).toList();
  }

  private boolean hasOnlySockets() {
    return given.containsKey(EtcdFlag.LISTEN_CLIENT_URLS)
        && given(EtcdFlag.LISTEN_CLIENT_URLS).isEmpty();
  }

  private List<Address> given(EtcdFlag flag) {
    var value = given.get(flag);
    return value == null
        ? List.of()
        : value.parse(
            _ ->
                urls(flag).stream()
                    .filter(url -> !UnixSocket.isUrl(url))
                    .map(Address::parseListening)
                    .toList());
  }

  /**
   * Sets the other members, and the addresses at which others reach this one. Many people tell etcd
   * to advertise 0.0.0.0. Then the address that fits best takes its place.
   */
  private void setMembers(String name, boolean member) {
    var members = given.getOrDefault(EtcdFlag.INITIAL_CLUSTER, value(""));
    var cluster = members.parse(text -> InitialCluster.parse(text, name));

    var peers = new ArrayList<>(given(EtcdFlag.INITIAL_ADVERTISE_PEER_URLS));
    cluster.map(InitialCluster::self).ifPresent(peers::add);
    if (reachable(peers).isEmpty()) {
      // etcd needs these flags only at the first start. A guess must not replace what they said.
      options.put(ServerOption.KEEP_PEER_URL, value("true"));
    }
    peers.addAll(given(EtcdFlag.LISTEN_PEER_URLS));
    var peer = reachable(peers).orElse(new Address("localhost", PEER_PORT));
    // As in etcd, a new member gets the host name that the list has for it.
    var listed = cluster.map(InitialCluster::self).filter(at -> !member && standsFor(at, peer));
    options.put(ServerOption.ADVERTISE_PEER, peerUrls(listed.orElse(peer), peer));

    var clients = new ArrayList<>(given(EtcdFlag.ADVERTISE_CLIENT_URLS));
    clients.addAll(given(EtcdFlag.LISTEN_CLIENT_URLS));
    int port = clients.isEmpty() ? CLIENT_PORT : clients.getFirst().port();
    var client = reachable(clients).orElse(new Address(peer.host(), port));
    options.put(ServerOption.ADVERTISE_CLIENT, clientUrls(client));

    var state = given.getOrDefault(EtcdFlag.INITIAL_CLUSTER_STATE, value("new"));
    if (state.parse(EtcdTranslation::isNew)) {
      options.put(
          ServerOption.INITIAL_CLUSTER, cluster.isPresent() ? members : value(name + "=" + peer));
    } else {
      var others = cluster.map(InitialCluster::others).orElse(List.of());
      var list =
          others.stream()
              .map(other -> url(EtcdFlag.INITIAL_CLUSTER, other).text())
              .collect(Collectors.joining(","));
      options.put(ServerOption.JOIN, new Value(list, members.spelling()));
    }
  }

  /**
   * Returns the URL of an address, with the scheme of the URLs that a flag has. Without the flag,
   * the URL has no scheme, and the certificates of the node decide.
   */
  private Value url(EtcdFlag flag, Address address) {
    var urls = given.getOrDefault(flag, value(""));
    var own =
        Arrays.stream(urls.text().split(","))
            .filter(url -> url.strip().endsWith("://" + address))
            .findFirst();
    var scheme = SCHEME.matcher(own.orElse(urls.text()));
    return new Value((scheme.find() ? scheme.group() : "") + address, urls.spelling());
  }

  private static boolean standsFor(Address named, Address own) {
    return PeerNames.standsFor(
        new PeerAddress(named.host(), named.port()), new PeerAddress(own.host(), own.port()));
  }

  /**
   * Leaves out further URLs on the loopback interface, because no two members may share a URL.
   *
   * @param replaced the address for which the first one stands
   */
  private Value peerUrls(Address first, Address replaced) {
    var main = url(EtcdFlag.INITIAL_ADVERTISE_PEER_URLS, first);
    boolean local = LOOPBACK.matcher(main.text()).find();
    var further =
        reachableUrls(EtcdFlag.INITIAL_ADVERTISE_PEER_URLS)
            .filter(url -> !url.endsWith("//" + replaced))
            .filter(url -> local || !LOOPBACK.matcher(url).find());
    return new Value(
        Stream.concat(Stream.of(main.text()), further).distinct().collect(Collectors.joining(",")),
        main.spelling());
  }

  private Value clientUrls(Address fallback) {
    var single = url(EtcdFlag.ADVERTISE_CLIENT_URLS, fallback);
    var all = reachableUrls(EtcdFlag.ADVERTISE_CLIENT_URLS).collect(Collectors.joining(","));
    return all.isEmpty() && !hasOnlySockets() ? single : new Value(all, single.spelling());
  }

  private Stream<String> reachableUrls(EtcdFlag flag) {
    return urls(flag).stream()
        .filter(url -> UnixSocket.isUrl(url) || isReachable(Address.parseListening(url)));
  }

  private static boolean isReachable(Address address) {
    return !address.wildcard() && address.port() != 0;
  }

  private static Optional<Address> reachable(List<Address> addresses) {
    return addresses.stream().filter(EtcdTranslation::isReachable).findFirst();
  }

  private static boolean isNew(String state) {
    return switch (state) {
      case "new" -> true;
      case "existing" -> false;
      default -> throw new IllegalArgumentException("must be new or existing");
    };
  }
}
