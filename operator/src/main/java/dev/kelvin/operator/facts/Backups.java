package dev.kelvin.operator.facts;

import java.util.Optional;
import org.jspecify.annotations.NullMarked;

/**
 * The backups of a cluster, and its restore.
 *
 * @param wanted whether the spec asks for backups
 * @param writer empty if it does not answer
 * @param restoring whether the first pod is restoring a backup
 * @param restored the state that it has restored, as long as this pod exists
 * @param restoreFailure why it cannot
 */
@NullMarked
public record Backups(
    boolean wanted,
    Optional<WriterStatus> writer,
    boolean restoring,
    Optional<WriterStatus.Point> restored,
    Optional<String> restoreFailure) {
  public static final Backups NONE =
      new Backups(false, Optional.empty(), false, Optional.empty(), Optional.empty());
}
