package dev.kelvin.store.snapshot;

import java.nio.file.Path;

/**
 * Verifies the checksums within a file of a snapshot. Without this, damage on the sender's disk
 * would spread, because receivers check only that they get the same bytes.
 */
@FunctionalInterface
public interface FileCheck {
  /**
   * @throws dev.kelvin.store.rocks.StoreException if the file is damaged or cannot be read
   */
  void verify(Path file);
}
