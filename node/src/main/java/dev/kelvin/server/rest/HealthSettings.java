package dev.kelvin.server.rest;

import org.jspecify.annotations.NullMarked;

/**
 * How a node answers probes.
 *
 * @param strictReadiness whether each request of {@code /readyz} does a linearizable read
 */
@NullMarked
public record HealthSettings(boolean strictReadiness) {}
