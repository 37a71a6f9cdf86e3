package dev.kelvin.backup.writer;

import dev.kelvin.backup.repository.TargetSettings;
import java.util.Optional;
import org.jspecify.annotations.NullMarked;

/**
 * What a writer is asked to do.
 *
 * @param tests when to restore the newest backup as a test; empty for never
 * @param settings those that were given
 */
@NullMarked
public record Policy(
    Schedule snapshots, Optional<Schedule> tests, TargetSettings settings, boolean continuous) {}
