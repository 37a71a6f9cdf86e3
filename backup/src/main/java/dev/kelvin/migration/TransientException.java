package dev.kelvin.migration;

/**
 * Thrown when a step can succeed if it is tried again, from the state that the clusters have then.
 */
final class TransientException extends RuntimeException {
  private static final long serialVersionUID = 1;

  TransientException(String message) {
    super(message);
  }
}
