package dev.kelvin.cli.session;

/** Thrown when a command cannot be carried out. The message is one line for the user. */
public final class FailedException extends RuntimeException {
  private static final long serialVersionUID = 1;

  private final int exit;

  public FailedException(int exit, String message) {
    super(message);
    this.exit = exit;
  }

  public int exit() {
    return exit;
  }
}
