package dev.kelvin.config;

import org.jspecify.annotations.NullMarked;

/**
 * What a member does for its clients that etcd does not.
 *
 * @param resumeCompactedWatches accept a watch from a compacted revision if it has missed nothing
 * @param spreadConnections send the clients away a few at a time when the process ends
 */
@NullMarked
public record ClientSettings(boolean resumeCompactedWatches, boolean spreadConnections) {}
