package dev.kelvin.app.server;

import dev.kelvin.app.options.Address;
import dev.kelvin.app.options.InitialCluster;
import dev.kelvin.app.options.Options;
import dev.kelvin.datadir.DataDirectory;
import dev.kelvin.datadir.EtcdDirectory;
import dev.kelvin.datadir.StartException;
import dev.kelvin.store.snapshot.Restoration;
import java.nio.file.Path;
import java.util.List;
import java.util.Optional;
import org.jboss.logging.Logger;
import org.jspecify.annotations.NullMarked;

/**
 * How a node gets into its first cluster. The options say that, unless the data directory has a
 * database to import. As in etcd, that has its own members, whatever the options list.
 *
 * @param initialMembers the other nodes of a new cluster, if this one is to bootstrap it
 */
@NullMarked
record FirstStart(
    boolean bootstrap,
    List<Address> join,
    List<Address> initialMembers,
    Optional<Restoration> restoration) {
  private static final Logger LOG = Logger.getLogger("kelvin.member");

  /**
   * @param data where the node keeps its own data
   * @throws StartException if the options contradict the directory
   */
  static FirstStart of(Options options, Path data) {
    var found = EtcdDirectory.toImport(options.dataDir(), data);
    if (found.isEmpty()) {
      return new FirstStart(
          options.bootstrap() || (options.singleNode() && !DataDirectory.holdsMember(data)),
          options.join(),
          options.initialMembers(),
          options.restoration());
    }
    var start = ofImport(options, found.get());
    EtcdDirectory.beginImport(options.dataDir(), data);
    return start;
  }

  private static FirstStart ofImport(Options options, EtcdDirectory.Import found) {
    var database = found.restoration().file();
    var restoration = Optional.of(found.restoration());
    var cluster = found.cluster();
    int others = options.join().size() + options.initialMembers().size();
    if (options.restoration().isPresent()) {
      throw new StartException(
          "%s waits for its import: leave --from-snapshot out, or use an empty directory"
              .formatted(database));
    }
    // The flags of etcd stay in a manifest for good. Kelvin's own options were given for this
    // start.
    boolean ignoresOthers = others == 0 || options.memberFolder().used();
    if (options.forceNewCluster() || (cluster.size() == 1 && ignoresOthers)) {
      if (others > 0) {
        LOG.warnf(
            "%s becomes a cluster of this member alone; others can join it with empty directories",
            database);
      }
      return new FirstStart(true, List.of(), List.of(), restoration);
    }
    var self = cluster.self().isEmpty() ? options.name() : cluster.self();
    if (cluster.size() > 1
        && !options.bootstrap()
        && ("," + cluster.list()).contains("," + self + "=")) {
      var members = InitialCluster.parse(cluster.list(), self).orElseThrow();
      return new FirstStart(false, members.toJoin(), members.toFoundFor(), restoration);
    }
    if (1 + others == cluster.size()) {
      return new FirstStart(false, options.join(), options.initialMembers(), restoration);
    }
    // Otherwise each member could bootstrap a cluster of its own.
    throw new StartException(
        "%s is for a cluster of %d: start with an --initial-cluster of that size, alone with --force-new-cluster, or with an empty directory"
            .formatted(database, cluster.size()));
  }
}
