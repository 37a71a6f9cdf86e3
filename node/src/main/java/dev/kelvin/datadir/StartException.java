package dev.kelvin.datadir;

import dev.kelvin.error.FileErrors;
import java.io.IOException;
import java.nio.file.Path;

/** Thrown when a node cannot start. The message is for the person who started it. */
public final class StartException extends RuntimeException {
  private static final long serialVersionUID = 1;

  private final boolean damage;

  public StartException(String message) {
    this(message, null);
  }

  public StartException(String message, Throwable cause) {
    this(message, cause, false);
  }

  StartException(String message, Throwable cause, boolean damage) {
    super(message, cause);
    this.damage = damage;
  }

  public static StartException damage(String message) {
    return new StartException(message, null, true);
  }

  /** Whether the member's data is damaged, so that its replacement would help. */
  public boolean isDamage() {
    return damage;
  }

  /**
   * @param action what could not be done with the file, for example "read"
   */
  static StartException cannot(String action, Path file, IOException e) {
    return new StartException(
        "cannot %s %s: %s".formatted(action, file, FileErrors.reason(file, e)), e);
  }
}
