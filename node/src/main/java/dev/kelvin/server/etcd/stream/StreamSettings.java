package dev.kelvin.server.etcd.stream;

import java.time.Duration;

/**
 * Settings for streams.
 *
 * @param progressInterval time without events after which a watch reports its progress, if the
 *     client asked for that
 * @param electionTimeout after three of these without a leader, streams that require one are ended
 */
public record StreamSettings(Duration progressInterval, Duration electionTimeout) {}
