package dev.kelvin.app.options;

import dev.kelvin.commandline.UsageException;

/**
 * Thrown if the program cannot start with its options. The message is one line that names the
 * option.
 */
public final class OptionException extends UsageException {
  private static final long serialVersionUID = 1;

  public OptionException(String message) {
    super(message);
  }
}
