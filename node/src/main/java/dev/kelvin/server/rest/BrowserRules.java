package dev.kelvin.server.rest;

import java.util.Set;
import org.jspecify.annotations.NullMarked;

/**
 * Which web pages may reach the keys.
 *
 * @param origins those of other servers that may use the JSON gateway, in lower case
 * @param hosts the names that requests may have for this node, in lower case; empty for all
 */
@NullMarked
public record BrowserRules(Set<String> origins, Set<String> hosts) {}
