package dev.kelvin.server.undo;

import dev.kelvin.error.ApiError;

/** Ends a step without a write. */
final class RefusedException extends RuntimeException {
  private static final long serialVersionUID = 1;

  final transient ApiError error;

  RefusedException(ApiError error) {
    super(error.text(), null, false, false);
    this.error = error;
  }

  static void require(boolean valid, String rule) {
    if (!valid) {
      throw new RefusedException(ApiError.invalidArgument(rule));
    }
  }

  /** A client can send any cursor, and that must not lead beyond its request. */
  static void requireCursor(boolean valid) {
    require(valid, "cursor must be that of the last response to the same request");
  }
}
