package dev.kelvin.config;

import org.jspecify.annotations.NullMarked;

/**
 * What a member does for its clients that etcd does not.
 *
 * @param resumeCompactedWatches accept a watch from a compacted revision if it has missed nothing
 * @param spreadConnections ask clients to connect again while other members have fewer
 */
@NullMarked
public record ClientSettings(boolean resumeCompactedWatches, boolean spreadConnections) {}
