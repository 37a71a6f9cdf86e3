package dev.kelvin.log;

/**
 * Thrown when the disk has no space for a file that a write needs. The write had no effect. It can
 * be repeated, and nothing else must be written before it.
 */
public final class LogFullException extends RuntimeException {
  private static final long serialVersionUID = 1;

  LogFullException(Throwable cause) {
    super(cause.getMessage(), cause);
  }
}
