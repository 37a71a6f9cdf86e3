package dev.kelvin.server.etcd;

import java.time.Duration;
import org.jspecify.annotations.NullMarked;

/**
 * What the client port allows and expects of a connection.
 *
 * @param minPingInterval a client must not ping more often
 * @param pingInterval time of silence after which the node pings; zero for never
 * @param maxStreams a client that starts more calls queues them itself
 */
@NullMarked
public record ConnectionSettings(
    Duration minPingInterval, Duration pingInterval, Duration pingTimeout, int maxStreams) {}
