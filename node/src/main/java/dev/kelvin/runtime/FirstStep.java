package dev.kelvin.runtime;

import dev.kelvin.admin.AdminClient;
import dev.kelvin.admin.Founding;
import dev.kelvin.admin.ManagedNode;
import dev.kelvin.admin.NodeAdmin;
import dev.kelvin.config.NodeConfig;
import dev.kelvin.datadir.DiskFullException;
import dev.kelvin.datadir.Identity;
import dev.kelvin.datadir.Ids;
import dev.kelvin.datadir.StartException;
import dev.kelvin.peer.PeerAddress;
import dev.kelvin.peer.PeerChannels;
import java.time.Duration;
import java.util.Optional;
import org.jboss.logging.Logger;

/** Founds or joins a cluster when a node starts with an empty disk, if its options say so. */
final class FirstStep {
  private static final Logger LOG = Logger.getLogger("kelvin.member");

  /** Interval at which a node without disk space tries again. */
  private static final Duration RETRY = Duration.ofSeconds(1);

  private final ManagedNode node;
  private final NodeConfig config;
  private final NodeAdmin admin;
  private final AdminClient others;
  private final PeerChannels channels;
  private final AdminTasks tasks;

  FirstStep(
      ManagedNode node,
      NodeConfig config,
      NodeAdmin admin,
      AdminClient others,
      PeerChannels channels,
      AdminTasks tasks) {
    this.node = node;
    this.config = config;
    this.admin = admin;
    this.others = others;
    this.channels = channels;
    this.tasks = tasks;
  }

  /**
   * @throws StartException if the options ask a member to found a cluster
   */
  static void check(NodeConfig config, Identity identity) {
    if (config.bootstrap() && identity.isMember()) {
      throw new StartException(
          "--bootstrap refused: %s already holds member %016x of cluster %016x; %s"
              .formatted(
                  config.dataDirectory(),
                  identity.memberId(),
                  identity.clusterId(),
                  config.restoration().isPresent()
                      ? "to restore a snapshot, use an empty directory"
                      : "to restart it, leave --bootstrap away"));
    }
  }

  /** Returns false if the options say nothing. The node then waits for a command. */
  boolean take(String restoredDigest) {
    long incarnation = node.identity().incarnation();
    if (config.restoration().isPresent() && config.bootstrap()) {
      node.restorer().restore(Ids.random(), config.restoration().get(), node.rootHash());
    } else if (config.bootstrap()) {
      long clusterId = Ids.random();
      whenThereIsSpace(
          () -> node.found(clusterId, node.rootHash()),
          () -> admin.bootstrap(clusterId, incarnation, Optional.empty(), ""));
    } else if (!config.initialMembers().isEmpty()) {
      LOG.infof(
          "found an empty disk; founding a cluster as soon as %s ask to join",
          PeerAddress.list(config.initialMembers()));
      new Founding(
              node, others, channels, config.initialMembers(), config.restoration(), restoredDigest)
          .start();
    } else if (!config.join().isEmpty()) {
      LOG.infof("found an empty disk; asking to join at %s", config.join());
      whenThereIsSpace(
          () -> node.ask(config.join(), node.credentials()),
          () -> {
            if (!node.joining()) {
              admin.join(config.join(), incarnation, node.credentials());
            }
          });
    } else {
      return false;
    }
    return true;
  }

  /**
   * Founds or joins a cluster. If the disk has no space for that, the node waits and tries again.
   *
   * @param again does the same through the admin service, which refuses it if the node was told
   *     something else in the meantime
   */
  private void whenThereIsSpace(Runnable step, Runnable again) {
    try {
      step.run();
    } catch (DiskFullException e) {
      LOG.errorf("%s; trying again until there is space", e.getMessage());
      repeat(again);
    }
  }

  private void repeat(Runnable step) {
    tasks.offerAfter(
        RETRY,
        () -> {
          try {
            step.run();
          } catch (DiskFullException e) {
            repeat(step);
          } catch (RuntimeException e) {
            LOG.infof("not trying again: %s", e.getMessage());
          }
        });
  }
}
