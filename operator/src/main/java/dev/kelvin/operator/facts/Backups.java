package dev.kelvin.operator.facts;

import java.util.Optional;
import org.jspecify.annotations.NullMarked;

/**
 * The backups of a cluster, and its restore.
 *
 * @param target in words; empty if the spec asks for no backups
 * @param writer empty if it does not answer
 * @param restoring whether the first pod is restoring a backup
 * @param restored the state that it has restored, as long as this pod exists
 * @param restoreFailure why it cannot
 */
@NullMarked
public record Backups(
    Optional<String> target,
    Optional<WriterStatus> writer,
    boolean restoring,
    Optional<WriterStatus.Point> restored,
    Optional<String> restoreFailure,
    Leftover leftover) {
  public static final Backups NONE =
      new Backups(
          Optional.empty(),
          Optional.empty(),
          false,
          Optional.empty(),
          Optional.empty(),
          Leftover.HARMLESS);

  /** What {@code spec.bootstrap.fromBackup} means once the cluster is founded. */
  public enum Leftover {
    /** It is not there, or would bring the newest state back. */
    HARMLESS,
    /** It asks for data that the cluster has not got. */
    NOT_RESTORED,
    /** It names a moment or a timeline. */
    PINNED
  }

  public boolean wanted() {
    return target.isPresent();
  }
}
