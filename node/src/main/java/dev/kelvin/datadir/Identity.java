package dev.kelvin.datadir;

import dev.kelvin.store.model.ClusterState;
import java.util.Map;
import java.util.TreeMap;
import java.util.stream.Collectors;

/**
 * The identity of the node that owns a data directory. It does not include names and addresses.
 *
 * @param incarnation random number of this directory, created at its first use
 * @param clusterId 0 while the node belongs to no cluster
 * @param memberId 0 while the node belongs to no cluster
 * @param promote whether the member becomes a voter by itself when it has caught up
 * @param removed whether the cluster has removed the member; it can never take part again
 * @param recovering new cluster ID of a recovery that is not complete; 0 if there is none
 * @param bump number of revisions that this recovery skips, or {@code RevisionBump.AUTO}
 * @param seeds peer URLs by member ID from the time of the join; used until the log contains the
 *     members
 * @param initialVoters size of the new cluster that this member has helped to form; 0 for none
 */
public record Identity(
    long incarnation,
    long clusterId,
    long memberId,
    boolean promote,
    boolean removed,
    long recovering,
    long bump,
    Map<Long, String> seeds,
    int initialVoters) {
  /**
   * The format of the data directory that this build writes, and the newest that it reads.
   *
   * <p>The identity is read before the log and the store. A later release raises this number before
   * it writes a log or store that this release cannot read. So this release reports that the data
   * is newer, not that it is damaged.
   */
  static final int FORMAT = 1;

  public Identity {
    seeds = Map.copyOf(seeds);
  }

  public static Identity fresh(long incarnation) {
    return new Identity(incarnation, 0, 0, false, false, 0, 0, Map.of(), 0);
  }

  public static Identity founder(long incarnation, long clusterId, long memberId) {
    return new Identity(incarnation, clusterId, memberId, false, false, 0, 0, Map.of(), 0);
  }

  public Identity asRemoved() {
    return new Identity(incarnation, clusterId, memberId, promote, true, 0, 0, seeds, 0);
  }

  /** Records a decision to recover. The recovery must then be completed, also after a crash. */
  public Identity recoveringTo(long newClusterId, long revisions) {
    return new Identity(
        incarnation, clusterId, memberId, promote, removed, newClusterId, revisions, seeds, 0);
  }

  public Identity recovered() {
    return new Identity(incarnation, recovering, memberId, false, false, 0, 0, Map.of(), 0);
  }

  public Identity withSeeds(Map<Long, String> peerUrls) {
    return new Identity(
        incarnation,
        clusterId,
        memberId,
        promote,
        removed,
        recovering,
        bump,
        peerUrls,
        initialVoters);
  }

  public Identity withInitialVoters(int voters) {
    return new Identity(
        incarnation, clusterId, memberId, promote, removed, recovering, bump, seeds, voters);
  }

  /**
   * Whether the cluster has never had its initial size. A write would then depend on its first
   * member. Removed members count, so that this ends for good.
   */
  public boolean isForming(ClusterState cluster) {
    int voters = 0;
    for (var member : cluster.members()) {
      voters += member.learner() ? 0 : 1;
    }
    return voters + cluster.removed().size() < initialVoters;
  }

  public boolean isMember() {
    return memberId != 0;
  }

  /** Returns lines of the form {@code key=value}, with IDs in hexadecimal. */
  String toText() {
    // %d would write the digits of the locale.
    return """
        format=%s
        incarnation=%016x
        cluster=%016x
        member=%016x
        promote=%s
        removed=%s
        recovering=%016x
        bump=%016x
        seeds=%s
        initial-voters=%x
        """
        .formatted(
            FORMAT,
            incarnation,
            clusterId,
            memberId,
            promote,
            removed,
            recovering,
            bump,
            new TreeMap<>(seeds)
                .entrySet().stream()
                    .map(seed -> "%016x@%s".formatted(seed.getKey(), seed.getValue()))
                    .collect(Collectors.joining(",")),
            initialVoters);
  }

  /**
   * @throws IllegalArgumentException if the text is not an identity in a known format
   */
  static Identity parse(String text) {
    Map<String, String> values = new TreeMap<>();
    for (var line : text.lines().toList()) {
      int equals = line.indexOf('=');
      if (equals > 0) {
        values.put(line.substring(0, equals), line.substring(equals + 1));
      }
    }
    var format = values.get("format");
    if (format == null) {
      throw new IllegalArgumentException(
          text.isBlank() ? "the file is empty" : "the file is garbled, it says no format");
    }
    // Earlier builds wrote the digits of the locale, which may be Arabic or Persian ones.
    if (!format.matches("\\p{Nd}{1,9}") || Integer.parseInt(format) != FORMAT) {
      throw new IllegalArgumentException(
          "identity format is "
              + format
              + ", this build reads "
              + FORMAT
              + "; start the version of Kelvin that wrote it, or a later one");
    }
    Map<Long, String> seeds = new TreeMap<>();
    for (var seed : values.getOrDefault("seeds", "").split(",")) {
      int at = seed.indexOf('@');
      if (at > 0) {
        seeds.put(hex(seed.substring(0, at)), seed.substring(at + 1));
      }
    }
    return new Identity(
        hex(values, "incarnation"),
        hex(values, "cluster"),
        hex(values, "member"),
        Boolean.parseBoolean(values.get("promote")),
        Boolean.parseBoolean(values.get("removed")),
        hex(values.getOrDefault("recovering", "0")),
        hex(values.getOrDefault("bump", "0")),
        seeds,
        (int) hex(values.getOrDefault("initial-voters", "0")));
  }

  private static long hex(Map<String, String> values, String key) {
    var text = values.get(key);
    if (text == null) {
      throw new IllegalArgumentException("the file is garbled, it says no " + key);
    }
    return hex(text);
  }

  private static long hex(String text) {
    try {
      return Long.parseUnsignedLong(text, 16);
    } catch (NumberFormatException e) {
      throw new IllegalArgumentException("the file is garbled, no ID: \"" + text + "\"", e);
    }
  }
}
