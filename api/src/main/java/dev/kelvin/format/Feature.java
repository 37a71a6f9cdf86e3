package dev.kelvin.format;

import java.util.Arrays;
import java.util.function.ToIntFunction;
import java.util.stream.IntStream;
import org.jspecify.annotations.NullMarked;

/**
 * What earlier releases cannot read, with the numbers that keep them away from it. Released numbers
 * never change, and a later format has all features of the earlier ones.
 */
@NullMarked
public enum Feature {
  USERS(1, 2, 2),
  JOURNAL(2, 4, 4),
  AUTHORS(3, 6, 8),
  TENANTS(3, 6, 0),
  /**
   * Of tenants. They need no switch of the cluster format, and came with the same release as
   * standbys.
   */
  READ_LIMITS(1, 7, 16),
  STANDBY(4, 8, 16),
  /** A store has them from its first restore, recovery or failover on. */
  SKIPPED_REVISIONS(1, 9, 32),
  /** A cluster knows the record that says who is primary, and takes events in parts. */
  PRIMARY_RECORD(1, 9, 32),
  /** Members notice disks that went back, and a running cluster can skip revisions. */
  RESTORED_VOLUMES(1, 10, 0),
  /** An undo keeps the revision that it reads. */
  UNDO_PINS(1, 10, 0);

  /** The format of new clusters, to which the leader raises all others. */
  public static final int NEWEST_CLUSTER_FORMAT = all(Feature::clusterFormat).max().orElseThrow();

  /** What a member of this release announces that it reads. */
  public static final int NEWEST_COMMAND_VERSION = all(Feature::commandVersion).max().orElseThrow();

  /** What a member of the last release announces. Older ones cannot run beside this release. */
  public static final int OLDEST_COMMAND_VERSION = PRIMARY_RECORD.commandVersion;

  /** What all features together add to the format of a store. */
  public static final int ALL_STORE_FLAGS = all(Feature::storeFlag).distinct().sum();

  private final int clusterFormat;
  private final int commandVersion;
  private final int storeFlag;

  Feature(int clusterFormat, int commandVersion, int storeFlag) {
    this.clusterFormat = clusterFormat;
    this.commandVersion = commandVersion;
    this.storeFlag = storeFlag;
  }

  /** The first cluster format that allows the feature. */
  public int clusterFormat() {
    return clusterFormat;
  }

  /** The version of log entries that all members must read before the feature is used. */
  public int commandVersion() {
    return commandVersion;
  }

  /** What the feature adds to the format of a store that has it: a power of two, or 0. */
  public int storeFlag() {
    return storeFlag;
  }

  /**
   * Tells whether a cluster format allows the feature.
   *
   * @param clusterFormat 0 stands for 1, as in the status of a release without formats
   */
  public boolean isIn(int clusterFormat) {
    return Math.max(1, clusterFormat) >= this.clusterFormat;
  }

  /** The version of log entries that all members must read before a switch to a cluster format. */
  public static int commandVersionOf(int clusterFormat) {
    return Arrays.stream(values())
        .filter(feature -> feature.clusterFormat > 1 && feature.isIn(clusterFormat))
        .mapToInt(Feature::commandVersion)
        .max()
        .orElse(1);
  }

  private static IntStream all(ToIntFunction<Feature> number) {
    return Arrays.stream(values()).mapToInt(number);
  }
}
