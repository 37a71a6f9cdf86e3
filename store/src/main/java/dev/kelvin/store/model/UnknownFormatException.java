package dev.kelvin.store.model;

/** Thrown for data in a format, or for a kind of command, that this version does not know. */
public final class UnknownFormatException extends RuntimeException {
  public static final String REMEDY = "; start the version of Kelvin that wrote it, or a later one";

  private static final long serialVersionUID = 1;

  public UnknownFormatException(String message) {
    super(message);
  }
}
