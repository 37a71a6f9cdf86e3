package dev.kelvin.config;

import java.time.Duration;
import org.jspecify.annotations.NullMarked;

/**
 * How a node looks for damage in its data, and what it does then.
 *
 * @param checkInterval time between two checks; zero for none
 * @param waitWhenDamaged whether a start with damaged data waits for a replacement and does not
 *     fail
 */
@NullMarked
public record DamageSettings(Duration checkInterval, boolean waitWhenDamaged) {}
