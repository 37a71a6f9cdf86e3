package dev.kelvin.datadir;

import dev.kelvin.error.FileErrors;
import java.io.IOException;
import java.nio.file.Path;

/** Thrown when a node cannot start. The message is for the person who started it. */
public final class StartException extends RuntimeException {
  private static final long serialVersionUID = 1;

  public StartException(String message) {
    super(message);
  }

  public StartException(String message, Throwable cause) {
    super(message, cause);
  }

  /**
   * @param action what could not be done with the file, for example "read"
   */
  static StartException cannot(String action, Path file, IOException e) {
    return new StartException(
        "cannot %s %s: %s".formatted(action, file, FileErrors.reason(file, e)), e);
  }
}
