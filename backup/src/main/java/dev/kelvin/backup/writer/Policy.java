package dev.kelvin.backup.writer;

import java.time.Duration;
import java.util.Optional;
import org.jspecify.annotations.NullMarked;

/**
 * What a writer is asked to do.
 *
 * @param tests when to restore the newest backup as a test; empty for never
 */
@NullMarked
public record Policy(
    Schedule snapshots, Optional<Schedule> tests, Duration retention, boolean continuous) {}
