package dev.kelvin.operator.facts;

import org.jspecify.annotations.NullMarked;

/**
 * A part of the spec that is valid, and is probably not what its author means.
 *
 * @param reason reason of the condition AtRisk, in CamelCase
 */
@NullMarked
public record Slip(String reason, String message) {}
