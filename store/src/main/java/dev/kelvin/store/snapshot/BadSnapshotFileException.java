package dev.kelvin.store.snapshot;

/** Thrown if no new cluster can be created from a snapshot file. The message tells the user why. */
public final class BadSnapshotFileException extends RuntimeException {
  private static final long serialVersionUID = 1;

  public BadSnapshotFileException(String message) {
    super(message);
  }

  public BadSnapshotFileException(String message, Throwable cause) {
    super(message, cause);
  }
}
