package dev.kelvin.app.etcdflags;

import dev.kelvin.app.options.OptionException;
import dev.kelvin.app.options.OptionParser;
import dev.kelvin.app.options.OptionSources;
import dev.kelvin.app.options.OptionSources.Value;
import dev.kelvin.app.options.Options;
import dev.kelvin.app.options.ServerOption;
import dev.kelvin.datadir.DataDirectory;
import dev.kelvin.datadir.MemberFolder;
import dev.kelvin.datadir.StartException;
import dev.kelvin.store.etcd.EtcdFile;
import java.nio.file.Files;
import java.util.EnumMap;
import java.util.HashMap;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.function.Consumer;
import java.util.function.Predicate;
import org.jspecify.annotations.NullMarked;

/**
 * Makes a node's options from etcd's flags. A member that has data knows the other members, so
 * neither the DNS nor a flag for the first start can stop it.
 */
@NullMarked
public final class EtcdOptions {
  /** The flags that a member can do without, in the order in which it gives them up. */
  private static final List<Predicate<EtcdFlag>> DISPENSABLE =
      List.of(EtcdFlag::isForFirstStart, EtcdFlag.INITIAL_ADVERTISE_PEER_URLS::equals);

  private final Map<String, String> environment;
  private final Consumer<String> warn;

  /** An option can name a pipe, which can be read only once. */
  private final Map<Map<ServerOption, Value>, Options> parsed = new HashMap<>();

  public EtcdOptions(Map<String, String> environment, Consumer<String> warn) {
    this.environment = environment;
    this.warn = warn;
  }

  /**
   * Returns the options, and reports what it ignores.
   *
   * @throws OptionException for the first value that is not valid
   */
  public Options of(Map<EtcdFlag, Value> flags) {
    try {
      return withData(flags, EtcdOptions::isMember).orElseGet(() -> ofNewNode(flags));
    } catch (OptionException e) {
      return withData(flags, EtcdOptions::hasDatabase).orElseThrow(() -> e);
    }
  }

  private Optional<Options> withData(Map<EtcdFlag, Value> flags, Predicate<Options> hasData) {
    var kept = new EnumMap<>(flags);
    var problems = new LinkedHashSet<String>();
    for (int dropped = 0; dropped <= DISPENSABLE.size(); dropped++) {
      DISPENSABLE.stream().limit(dropped).forEach(kept.keySet()::removeIf);
      try {
        var options = Optional.of(parse(kept, true)).filter(hasData);
        if (options.isPresent()) {
          problems.forEach(
              text -> warn.accept(text + ". This member has its data, and ignores that"));
        }
        return options;
      } catch (OptionException e) {
        problems.add(String.valueOf(e.getMessage()));
      }
    }
    return Optional.empty();
  }

  private Options ofNewNode(Map<EtcdFlag, Value> flags) {
    SrvDiscovery.apply(flags, SrvDiscovery::lookUp);
    var options = parse(flags, false);
    int others = options.initialMembers().size() + options.join().size();
    var state = flags.get(EtcdFlag.INITIAL_CLUSTER_STATE);
    if (others > 1 && (state == null || state.text().equals("new")) && !hasDatabase(options)) {
      warn.accept(
          "a new cluster serves clients when all %d members have started; etcd would begin with a majority"
              .formatted(1 + others));
    }
    return options;
  }

  private Options parse(Map<EtcdFlag, Value> flags, boolean member) {
    return parsed.computeIfAbsent(
        EtcdTranslation.options(flags, member),
        options -> {
          var name = Objects.requireNonNull(options.get(ServerOption.NAME)).text();
          var defaults = EtcdTranslation.defaults(name, flags);
          return OptionParser.parse(OptionSources.merge(options, defaults, environment, null));
        });
  }

  /** A database that waits for its import knows its members, too. */
  private static boolean hasDatabase(Options options) {
    return Files.exists(options.dataDir().resolve(EtcdFile.DATABASE));
  }

  private static boolean isMember(Options options) {
    try {
      return DataDirectory.holdsMember(MemberFolder.locate(options.dataDir()));
    } catch (StartException e) {
      // The start says what is wrong with the directory.
      return false;
    }
  }
}
