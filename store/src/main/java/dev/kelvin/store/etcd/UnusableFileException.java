package dev.kelvin.store.etcd;

import java.io.IOException;
import java.nio.file.Path;

/** A file of etcd that is damaged, or that cannot be taken over. The message is for the user. */
public final class UnusableFileException extends IOException {
  private static final long serialVersionUID = 1;

  UnusableFileException(Path file, String reason) {
    super(file + " " + reason);
  }
}
