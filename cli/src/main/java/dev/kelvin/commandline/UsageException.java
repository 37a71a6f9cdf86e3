package dev.kelvin.commandline;

/** Thrown when the command line or the input is wrong. The message is one line for the user. */
public class UsageException extends RuntimeException {
  private static final long serialVersionUID = 1;

  public UsageException(String message) {
    super(message);
  }
}
