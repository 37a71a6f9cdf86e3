package dev.kelvin.kubernetes;

import java.io.IOException;
import org.jspecify.annotations.NullMarked;

/** A value exceeds a limit or lacks a part. The message has no bytes of it, which may be secret. */
@NullMarked
final class UnreadableException extends IOException {
  UnreadableException(String reason) {
    super(reason);
  }
}
