package dev.kelvin.backup;

import java.util.List;
import org.jspecify.annotations.NullMarked;

/** A failure with a known reason. The message is one line for the user. */
@NullMarked
public final class BackupException extends RuntimeException {
  private static final long serialVersionUID = 1;

  private final Reason reason;

  public BackupException(Reason reason, String message) {
    super(message);
    this.reason = reason;
  }

  public Reason reason() {
    return reason;
  }

  /** Throws this exception again if it has another reason. */
  public void rethrowUnless(Reason... expected) {
    if (!List.of(expected).contains(reason)) {
      throw this;
    }
  }
}
